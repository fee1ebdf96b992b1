/** Commands without the flags of a reader, which reader.ts adds. */
import { PERSON_MANAGERS } from "../../api/managers.ts";
import { shellWord } from "../../base/text.ts";

interface Place {
  readonly namespace: string;
  readonly name: string;
}

/** @param words flags and their values, each as one word */
export const commandFor = ({ namespace, name }: Place, verb: string, ...words: string[]): string =>
  `lockedcron ${verb} ${[name, "-n", namespace, ...words].map(shellWord).join(" ")}`;

/** Belongs to each kubectl command that sets a field, so that the next deploy neither removes it nor fails. */
export const AS_PERSON = `--field-manager=${PERSON_MANAGERS.kubectl}`;

/** First among the words of a command for another cluster of a fleet. Pasted as it is, the command fails and does nothing here. */
export const IN_OTHER_CLUSTER = ["--context", "CONTEXT"] as const;
