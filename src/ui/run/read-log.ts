/** Reads the log of one container for as long as its view is open. */
import { signal, type ReadonlySignal, type Signal } from "@preact/signals";
import { systemTimers } from "../../base/clock.ts";
import type { LogSource } from "../../domain/history/container-log.ts";
import { isKubeletError } from "../../domain/history/failed-log.ts";
import { messageOf } from "../../base/text.ts";
import { hasReason } from "../../kube/errors.ts";
import type { KubeClient, LogRequest } from "../../kube/verbs.ts";
import { pause, retryDelayMs } from "../../kube/transport/waiting.ts";
import { REFRESHED } from "../login/refresh.ts";
import {
  addLines,
  ASKED_LINES,
  beginsWith,
  EMPTY,
  firstLineOf,
  lengthOf,
  MAX_LINES,
  type Tail,
} from "./tail.ts";

/** `BrokenOff` and errors pass, because the log is read again. `Gone`: Kubernetes has deleted it before it was read to its end. */
export type LogState = "Reading" | "Ended" | "BrokenOff" | "Gone" | Error;

export interface ContainerLog {
  readonly tail: ReadonlySignal<Tail>;
  readonly state: ReadonlySignal<LogState>;
  close(): void;
}

/** Lines that arrive together are drawn together, ms. */
const DRAW_MS = 200;
/** A log that grows fast must leave time for the reader. The pauses are so many times longer than the drawing. */
const PAUSES = 4;
const MAX_PAUSE_MS = 1_000;
const CATCH_UP_MS = 10_000;
/** The status of a pod tells of the end of a container a moment after its log has ended, ms. */
export const STATUS_LAG_MS = 3_000;
const BACKOFF = { baseMs: 500, maxMs: 10_000 };

/** @returns what plans the next drawing of the newest lines */
function drawing(tail: Signal<Tail>, newest: () => Tail): () => void {
  let isPlanned = false;
  let drawMs = 0;
  const draw = (): void => {
    if (isPlanned) return;
    isPlanned = true;
    setTimeout(
      () => {
        const startedAt = performance.now();
        tail.value = newest();
        setTimeout(() => {
          drawMs = performance.now() - startedAt;
          isPlanned = false;
          if (tail.value !== newest()) draw();
        });
      },
      Math.min(MAX_PAUSE_MS, Math.max(DRAW_MS, drawMs * PAUSES)),
    );
  };
  return draw;
}

/** The lines to show, from one read after another. */
function keeping(tail: Signal<Tail>, onCaughtUp: () => void) {
  let newest = EMPTY;
  const draw = drawing(tail, () => newest);

  /**
   * What was there before an interruption comes again, and replaces it once it is as long. A rotated log may never be.
   * @returns whether this read has brought as much as the reads before
   */
  async function take(read: (onLines: LogRequest["onLines"]) => Promise<void>): Promise<boolean> {
    const before = newest;
    const awaited = Math.min(lengthOf(before), MAX_LINES);
    let fresh = EMPTY;
    let isShown = false;
    const show = (): void => {
      // After a rotation, the node no longer has the lines that were first.
      const isCut = before.isCut || !firstLineOf(fresh).startsWith(firstLineOf(before));
      newest = isCut ? { ...fresh, isCut } : fresh;
      isShown = true;
      onCaughtUp();
      draw();
    };
    const showIfOther = (): void => {
      if (!isShown && !beginsWith(before, fresh)) show();
    };
    const cancel = systemTimers.after(CATCH_UP_MS, showIfOther);
    await read((lines) => {
      // The kubelet sends this with the code 200, in place of the log.
      if (awaited > 0 && fresh === EMPTY && isKubeletError(lines.join("\n"))) return;
      fresh = addLines(fresh, lines);
      if (isShown || lengthOf(fresh) >= awaited) show();
    }).finally(cancel);
    showIfOther();
    tail.value = newest;
    return lengthOf(fresh) >= awaited;
  }
  return take;
}

/**
 * When a kubelet restarts at line 13, the API server ends the stream as if the log were whole. So only a read that has begun after the
 * end of the container is the last one.
 * @param source the container as its pod tells of it now; undefined when the pod no longer has it
 */
export function readLog(
  client: Pick<KubeClient, "log">,
  namespace: string,
  source: () => LogSource | undefined,
): ContainerLog {
  const closed = new AbortController();
  const tail = signal(EMPTY);
  const state = signal<LogState>("Reading");
  const take = keeping(tail, () => (state.value = "Reading"));
  const wait = (ms: number): Promise<void> => pause(ms, systemTimers, closed.signal);

  /** @returns undefined if the container has changed meanwhile, so that the next read can tell */
  async function readOnce(asked: LogSource): Promise<"Ended" | "BrokenOff" | undefined> {
    const { pod: name, container, isPrevious: previous, end } = asked;
    const how = {
      container,
      previous,
      follow: true,
      tailLines: ASKED_LINES,
      signal: closed.signal,
    };
    const hasAll = await take((onLines) => client.log({ namespace, name }, { ...how, onLines }));
    if (end === undefined) {
      await wait(STATUS_LAG_MS);
      const now = source();
      return now !== undefined && now.end === undefined ? "BrokenOff" : undefined;
    }
    // After a restart, the API server has sent the log of the next container.
    if ((source() ?? asked).isPrevious !== previous) return undefined;
    return hasAll ? "Ended" : "BrokenOff";
  }

  async function read(): Promise<void> {
    let failures = 0;
    while (!closed.signal.aborted) {
      const asked = source();
      if (asked === undefined) return void (state.value = "Gone");
      // No error is final. A kubelet that starts does not know its pods yet, and answers 404.
      const result = await readOnce(asked).catch(asError);
      if (closed.signal.aborted || result === undefined || hasReason(result, REFRESHED)) continue;
      state.value = result;
      if (result === "Ended") return;
      await wait(retryDelayMs(result, ++failures, BACKOFF, Math.random));
    }
  }

  void read();
  return { tail, state, close: () => closed.abort() };
}

const asError = (error: unknown): Error =>
  error instanceof Error ? error : new Error(messageOf(error));
