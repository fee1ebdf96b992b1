/** The steps that change only the list of open times: see domain/open-times/. */
import { EventReason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import { withResolution } from "../../domain/requests/resolve.ts";
import type { Step, Writes } from "../context/context.ts";
import { recordEvent, warn } from "../context/events.ts";
import { decideAgain } from "../context/step.ts";
import { awaitHistory, writeLedger } from "./cas.ts";
import { personOf } from "./persons.ts";

export const resolve: Step<"resolve", Writes> = async (context, input, { asked }) => {
  const wait = awaitHistory(context, input);
  if (wait !== undefined) return wait;
  const by = { ...(await personOf(context, input.owner, asked)), ...present({ note: asked.note }) };
  const signature = { by, now: context.correctedClock.now(), replica: context.replica };
  // Without the History, the spans are closed only while the ledger has each line since the person looked.
  const past =
    asked.spans &&
    (await context.relations?.readPast(input.key, input.ledger).catch(() => undefined));
  const { ledger, message, isRefused } = withResolution(input.ledger, asked, signature, past);
  const { lost } = await writeLedger(context, input, ledger);
  if (lost !== undefined) return lost;
  if (isRefused) warn(context, input, EventReason.RequestRefused, message);
  else recordEvent(context, input, "Normal", EventReason.TimesResolved, message);
  return decideAgain(isRefused ? "refused" : "recorded");
};
