/** A run may be faster than a confirmation or a skip, so its step ends only with the operator's answer. */
import type { LockedCronJob } from "../../api/types.ts";
import { messageOf } from "../../base/text.ts";
import { readSeen } from "../../client/cluster/ask.ts";
import { awaitsResolution, type WordChange } from "../../client/requests/close.ts";
import type { Records } from "../../client/facts/records.ts";
import { ANSWER_MS } from "../../client/view/presence.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { readRecords } from "../cluster/records.ts";
import { changing, type Step } from "./steps.ts";

const POLL_MS = 250;

export function recording(
  client: KubeClient,
  object: LockedCronJob,
  changeOf: (records: Records) => WordChange,
): Step {
  let change: WordChange | undefined;
  const request = changing(client, object, async (newest) => {
    change = changeOf(await readRecords(client, newest));
    return change;
  });
  async function answerTo(said: string): Promise<string> {
    for (const end = Date.now() + ANSWER_MS; Date.now() < end;) {
      const seen = await readSeen(client, object.metadata);
      if (!awaitsResolution(seen)) {
        if (
          !change?.isRecorded ||
          change.isRecorded(await readRecords(client, withReference(seen.object)))
        )
          return said;
        throw new Refusal(
          "The operator has not recorded all of it, because a newer result has come between. Look at the calendar.",
        );
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    return `${said}\nThe operator has not recorded it yet. The request waits.`;
  }
  return async (shown) => {
    const said = await request(shown);
    return answerTo(said).catch((error: unknown) => {
      if (error instanceof Refusal) throw error;
      return `${said}\nThe request is stored. Whether the operator has recorded it is unknown: ${messageOf(error)}`;
    });
  };
}
