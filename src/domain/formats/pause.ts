/** The pauses that commands set, as a ledger and a checkpoint store them, and the requests that begin and end them. */
import * as v from "valibot";
import type { PauseStatus } from "../../api/status.ts";
import { anyName, flag, openObject, text, texts } from "./schema.ts";

/** It has the form of the status, so one function reads both. Its id is that of the request that has set it. */
export type Pause = PauseStatus & { id: string };

export const PAUSE = openObject<Pause>()({
  id: text,
  scope: anyName<Pause["scope"]>(),
  from: v.optional(text),
  until: v.optional(text),
  note: v.optional(text),
  user: v.optional(text),
  verified: v.optional(flag),
});

/** What `suspend` and `resume` write into an annotation `request.*`. */
export interface PauseRequest {
  id: string;
  /** Without `from`, it begins at once, whatever the clock of the command says. */
  begins?: Pick<Pause, "from" | "until" | "note"> & { scope: "Job" | "Selection" };
  /** The ids of the pauses that end. */
  ends: string[];
  user?: string;
}

const time = v.optional(v.pipe(text, v.maxLength(20), v.isoTimestamp()));

export const PAUSE_REQUEST = openObject<PauseRequest>()({
  id: v.pipe(text, v.maxLength(64)),
  begins: v.optional(
    openObject<PauseRequest["begins"]>()({
      scope: v.picklist(["Job", "Selection"]),
      from: time,
      until: time,
      note: v.optional(text),
    }),
  ),
  ends: texts,
  user: v.optional(text),
});

/** For a source that others than the operator may write. */
export function unverified(pause: Pause): Pause {
  const { verified: _, ...rest } = pause;
  return rest;
}
