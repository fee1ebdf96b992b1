/** What the processes of a history on a network and their test tell each other. */
import type { QuorumLockOptions } from "../../../../src/lock/index.ts";
import type { Answer } from "../../resolver.ts";

export interface Start {
  /** The file of the import under test. */
  readonly entry: string;
  readonly nodes: QuorumLockOptions["nodes"];
  /** A file with the `Zone`. It is read for each look-up, also after a pause. */
  readonly zoneFile: string;
  readonly seed: number;
  readonly handsOver: boolean;
  /** It looks at the signal, and not at `isHeld()`. */
  readonly trustsSignal: boolean;
}

/** By name. */
export type Zone = Record<string, Answer>;

/** A process had a lock at both times, and so in between. Times are milliseconds on the machine's monotonic clock. */
export interface Stay {
  readonly key: string;
  readonly value: string;
  readonly how: "acquired" | "was handed";
  readonly from: number;
  readonly to: number;
  readonly token?: string;
  /** It ended before the process was done with it. */
  readonly isLost: boolean;
}

export interface HandOver {
  readonly key: string;
  readonly value: string;
}

export type ToClient =
  | { readonly work: true }
  | { readonly take: HandOver }
  | { readonly blockMs: number }
  | { readonly end: true };

export type FromClient =
  | { readonly stay: Stay }
  | { readonly give: HandOver }
  | { readonly allVote: boolean; readonly mostLookUps: number };

/** The same in all processes. */
export const now = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000;
