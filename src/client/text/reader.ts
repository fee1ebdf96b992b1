/** Commands and times in our own texts, written for the person who reads them. */
import * as anywhere from "./commands.ts";
import { shellWord } from "../../base/text.ts";
import { localTime } from "../../domain/schedule/at-advice.ts";

export interface Reader {
  /** The flags with which the person has chosen the cluster. */
  readonly context?: string | undefined;
  readonly kubeconfig?: string | undefined;
  readonly operatorNamespace?: string | undefined;
  /** Default: RFC 3339. */
  readonly timeText?: (ms: number, timeZone?: string) => string;
}

let reader = (): Reader => ({});

export function setReader(given: () => Reader): void {
  reader = given;
}

/** For a sentence. A command needs RFC 3339. */
export const shownTime = (ms: number, timeZone?: string): string =>
  reader().timeText?.(ms, timeZone) ?? localTime(ms, timeZone ?? "UTC");

const flag = (name: string, value: string | undefined): string[] =>
  value === undefined ? [] : [`--${name}`, value];
const flags = () => [
  ...flag("context", reader().context),
  ...flag("kubeconfig", reader().kubeconfig),
];

/** A command for the chosen cluster. */
export const command = (...words: string[]): string =>
  [...words, ...flags()].map(shellWord).join(" ");

export const commandFor: typeof anywhere.commandFor = (place, verb, ...words) =>
  anywhere.commandFor(place, verb, ...flags(), ...words);

export const kubectlIn = (namespace: string, ...words: string[]): string =>
  command("kubectl", ...words, "-n", namespace);

export const fleetCommand = (...words: string[]): string =>
  command(
    "lockedcron",
    "fleet",
    ...words,
    ...flag("operator-namespace", reader().operatorNamespace),
  );
