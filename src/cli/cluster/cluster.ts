/** What the commands for a cluster share: the client, lists, writes that may meet others, and tables. */
import { PERSON_MANAGERS } from "../../api/managers.ts";
import type { Scopes } from "../../api/names.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { systemClock } from "../../base/clock.ts";
import type { KubeClient, KubeObject, ResourceType, Selection } from "../../kube/index.ts";
import { createSkewMeter } from "../../kube/transport/clock-skew.ts";
import { resources } from "../../kube/kinds.ts";
import {
  quote,
  type Call,
  type Cluster,
  type CommandSpec,
  type ExitCode,
  type Io,
  isMissingObject,
} from "../framework/command.ts";
import { missingText } from "./missing.ts";

export const { lockedCronJobs, ledgers, mutexes, jobs, cronJobs, leases } = resources;

export const FIELD_MANAGER = PERSON_MANAGERS.commandLine;

/** As long as the API server itself may take for an answer (its --request-timeout). */
const TIMEOUT_MS = 60_000;

export type { Cluster };

/** What `list -o name` and kubectl print before a name. */
const OUR_KIND = /^(?:lockedcronjobs?|lcj)(?:\.lockedcron\.io)?\//i;

/** The `run` of a command that needs a client for the cluster of its flags. */
export function withCluster(
  work: (cluster: Cluster, call: Call, io: Io) => Promise<ExitCode>,
): CommandSpec["run"] {
  return async (given, io) => {
    const call = { ...given, operands: given.operands.map((name) => name.replace(OUR_KIND, "")) };
    const wrong = call.operands.find((name) => name.includes("/"));
    if (wrong !== undefined) {
      const name = wrong.slice(wrong.lastIndexOf("/") + 1);
      throw new Error(`${quote(wrong)} is not a name. Write ${name}, and -n for its namespace`);
    }
    await using cluster = io.connect?.(call.values) ?? (await openCluster(call.values));
    try {
      return await work(cluster, call, io);
    } catch (error) {
      if (!isMissingObject(error)) throw error;
      throw new Error(await missingText(cluster, error), { cause: error });
    }
  };
}

export async function openCluster(
  { kubeconfig, context, namespace }: Call["values"],
  timeoutMs = TIMEOUT_MS,
  isAttended = true,
): Promise<Cluster & AsyncDisposable> {
  // Only now: --help and the TAB key load the file of a command, and must not wait for the Kubernetes client.
  const { createKubeClient, loadKubeConfig, withProxies } = await import("../../kube/index.ts");
  const load = () => withProxies(loadKubeConfig({ file: kubeconfig, context }));
  const config = load();
  const current = config.getContextObject(config.getCurrentContext());
  const skew = createSkewMeter(systemClock);
  const client = createKubeClient({
    config: load,
    isAttended,
    userAgent: "lockedcron-cli",
    timeoutMs,
    onServerTime: skew.observe,
  });
  return {
    client,
    now: () => systemClock.now() - skew.skewMs(),
    namespace: namespace ?? current?.namespace ?? "default",
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}

/** The objects in each of these namespaces; undefined means all. */
export async function listIn<T extends KubeObject>(
  client: KubeClient,
  type: ResourceType<T>,
  namespaces: Scopes,
  selection: Selection,
): Promise<T[]> {
  const lists = await Promise.all(
    namespaces.map((namespace) => client.list(type, { ...selection, namespace })),
  );
  return lists.flatMap(({ items }) => items);
}

/** An object of the cluster, of whatever type. */
export interface Named extends Pick<Cluster, "client" | "namespace"> {
  name: string;
}

/** Merges `body` into an object. */
export function change<T extends KubeObject>(
  { client, namespace, name }: Named,
  type: ResourceType<T>,
  body: object,
): Promise<T> {
  const patch = { type: "merge", body } as const;
  return client.patch(type, { namespace, name }, patch, { fieldManager: FIELD_MANAGER });
}

/** Each row gets as wide as the widest one. */
const LONGEST_CELL = 1_000;

/** Columns like those of kubectl: as wide as needed, with three blanks between them. */
export function table(texts: readonly (readonly string[])[]): string {
  // A message with line breaks could look like other lines of the table.
  const rows = texts.map((row) =>
    row.map((cell) => cell.slice(0, LONGEST_CELL).replaceAll(/\s*[\r\n]\s*/g, " ")),
  );
  const widths =
    rows[0]?.map((_, i) => Math.max(...rows.map((row) => (row[i] ?? "").length))) ?? [];
  return rows
    .map((row) =>
      row
        .map((cell, i) => cell.padEnd(widths[i] ?? 0))
        .join("   ")
        .trimEnd(),
    )
    .map((line) => `${line}\n`)
    .join("");
}

/** All schedules in one cell. */
export function scheduleText({ spec }: LockedCronJob): string {
  if (hasInheritedTimes(spec)) return `after ${upstreamNames(spec).join()}`;
  const text = spec.schedule ?? (spec.schedules ?? []).map((one) => one.schedule).join("; ");
  return spec.businessDays === undefined ? text : `${text}, moved`;
}
