/** A run may be faster than a confirmation or a skip, so its step ends only with the operator's answer. */
import type { LockedCronJob } from "../../api/types.ts";
import { readSeen } from "../../client/cluster.ts";
import { awaitsResolution } from "../../client/requests/close.ts";
import type { Records } from "../../client/view/may-have-run.ts";
import { ANSWER_MS } from "../../client/view/presence.ts";
import { Refusal, type Change } from "../../domain/manual/change.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { readRecords } from "../pipeline/records.ts";
import { changing, type Step } from "./steps.ts";

const POLL_MS = 250;

/** @param changeOf has no body once the records have what the person wants */
export const recording =
  (client: KubeClient, object: LockedCronJob, changeOf: (records: Records) => Change): Step =>
  async () => {
    const said = await changing(client, object, async (newest) =>
      changeOf(await readRecords(client, newest)),
    )();
    for (const end = Date.now() + ANSWER_MS; Date.now() < end;) {
      const seen = await readSeen(client, object.metadata);
      if (!awaitsResolution(seen)) {
        if (changeOf(await readRecords(client, withReference(seen.object))).body === undefined)
          return said;
        throw new Refusal(
          "The operator has not recorded all of it, because a run or another person came between. Look at the calendar.",
        );
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    return `${said}\nThe operator has not recorded it yet. The request waits.`;
  };
