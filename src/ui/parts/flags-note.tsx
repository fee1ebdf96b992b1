import type { VNode } from "preact";
import { flagsNote } from "../../client/text/reader.ts";

/** Names the flags to add, if one of the operator's messages has a command. */
export function FlagsNote({ texts }: { texts: Parameters<typeof flagsNote>[0] }): VNode | null {
  const note = flagsNote(texts);
  return note ? <p class="quiet">{note}</p> : null;
}
