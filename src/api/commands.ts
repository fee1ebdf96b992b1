/** The commands that the operator's messages suggest. It knows no kubeconfig, so the command line and the page use client/text/reader.ts. */
import { shellWord } from "../base/text.ts";
import { PERSON_MANAGERS } from "./managers.ts";

interface Place {
  readonly namespace: string;
  readonly name: string;
}

/** @param words flags and their values, each as one word */
export const commandFor = ({ namespace, name }: Place, verb: string, ...words: string[]): string =>
  `lockedcron ${verb} ${[name, "-n", namespace, ...words].map(shellWord).join(" ")}`;

export const kubectlIn = (namespace: string, ...words: string[]): string =>
  `kubectl ${[...words, "-n", namespace].map(shellWord).join(" ")}`;

/** Belongs to each kubectl command that sets a field, so that the next deploy neither removes it nor fails. */
export const AS_PERSON = `--field-manager=${PERSON_MANAGERS.kubectl}`;

/** First among the words of a command for another cluster of a fleet. Pasted as it is, the command fails and does nothing here. */
export const IN_OTHER_CLUSTER = ["--context", "CONTEXT"] as const;
