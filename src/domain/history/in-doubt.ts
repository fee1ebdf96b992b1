/** A failed run that may have done its work. Only a person starts it again. Pure. */
import { commandFor } from "../../api/commands.ts";
import type { ObjectMeta } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";

/** Its `exitReason` in the history. */
export const MAY_HAVE_FINISHED = "MayHaveFinished";

/** `lockedcron retry` refuses such a run, so this names the command that does not. */
export const repeatCommand = (owner: ObjectMeta, tick: number, isTriggered: boolean): string =>
  isTriggered
    ? commandFor(owner, "trigger")
    : commandFor(owner, "backfill", "--from", rfc3339(tick), "--to", rfc3339(tick));
