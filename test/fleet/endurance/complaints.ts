/** Each time that a cluster says of a LockedCronJob that something is wrong. */
import { resources } from "../../../src/kube/kinds.ts";
import { healthOf } from "../../../src/domain/objects/conditions.ts";
import { conditionOf } from "../../../tools/lab/lab.ts";
import { openStream } from "../../../tools/lab/stream.ts";
import { NAMESPACE, type Member } from "../../../tools/lab/fleet.ts";

export const WATCHED = ["Ready", "FleetInSync"];

export interface Complaint {
  readonly cluster: string;
  readonly name: string;
  /** When it was first seen, ms. */
  readonly at: number;
  readonly reason: string;
  readonly message: string;
}

export async function hearComplaints(
  members: readonly Member[],
): Promise<AsyncDisposable & { readonly complaints: readonly Complaint[] }> {
  const complaints: Complaint[] = [];
  const last = new Map<string, string>();
  const opening = members.map(({ name: cluster, client }) =>
    openStream(client, resources.lockedCronJobs, NAMESPACE, (_, object) => {
      const { name, uid } = object.metadata;
      for (const type of WATCHED) {
        const {
          status,
          reason = "",
          message = "",
        } = (type === "Ready" ? healthOf(object) : conditionOf(object, type)) ?? {};
        const isNews = last.get(`${uid} ${type}`) !== `${status} ${message}`;
        last.set(`${uid} ${type}`, `${status} ${message}`);
        if (status === "False" && isNews) {
          complaints.push({ cluster, name, at: Date.now(), reason, message });
        }
      }
    }),
  );
  const streams = await Promise.all(opening);
  return {
    complaints,
    async [Symbol.asyncDispose]() {
      await Promise.all(streams.map((stream) => stream.close()));
    },
  };
}
