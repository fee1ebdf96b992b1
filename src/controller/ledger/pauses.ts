/** The step that puts a request of `suspend` or `resume` into the ledger. */
import { EventReason } from "../../api/reasons.ts";
import { isFull, withPauseRequest } from "../../domain/requests/pauses.ts";
import { MAX_PAUSES } from "../../domain/suspend/commanded.ts";
import type { Step, Writes } from "../context/context.ts";
import { warn } from "../context/events.ts";
import { decideAgain } from "../context/step.ts";
import { writeLedger } from "./cas.ts";
import { personOf } from "./persons.ts";

export const notePause: Step<"notePause", Writes> = async (context, input, { asked }) => {
  const person = asked.begins && (await personOf(context, input.owner, asked));
  const now = context.correctedClock.now();
  const isVerified = person?.verifiedUser !== undefined && person.verifiedUser === asked.user;
  const ledger = withPauseRequest(input.ledger, asked, { now, isVerified });
  const { lost } = await writeLedger(context, input, ledger);
  if (lost !== undefined) return lost;
  if (!isFull(input.ledger.pauses ?? [], asked, now)) return decideAgain("recorded");
  const message = `a pause is refused, because the job has ${MAX_PAUSES} already`;
  warn(context, input, EventReason.RequestRefused, message);
  return decideAgain("refused");
};
