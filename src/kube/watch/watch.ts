import { parseJson } from "../../base/json.ts";
import { createBatches } from "./batches.ts";
import { badAnswer, errorOfStatus, KubeError, noAnswer } from "../errors.ts";
import type { Time } from "../transport/exchange.ts";
import type { KubeObject } from "../resources.ts";
import type { StreamReader, Transport, TransportRequest } from "../transport/transport.ts";
import type { WatchEvent, WatchRequest } from "../verbs.ts";

/**
 * A watch without an event for this long counts as dead. A reflector asks the server to end it sooner. Pings find a dead
 * connection sooner; this limit finds a stream that a proxy forgot on a live connection.
 */
export const WATCH_SILENCE_MS = 90_000;

/**
 * When the process stood still for longer than this (SIGSTOP, a frozen VM), the data in the socket is old. It must not pass for
 * news, so the watch ends and is opened again.
 */
const STALL_MS = 5000;
const BEAT_MS = 1000;

export interface WatchTime extends Time {
  /** Replaces STALL_MS. */
  stallMs?: number;
}

/** Resolves when the server ended the watch normally. Rejects with KubeError in any other case. */
export async function runWatch<T extends KubeObject>(
  transport: Transport,
  request: TransportRequest,
  { onOpen, onEvent, batchMs = () => 0 }: Pick<WatchRequest<T>, "onOpen" | "onEvent" | "batchMs">,
  time: WatchTime,
): Promise<void> {
  const linesOf = createLineReader();
  let stopStream: ((error: KubeError) => void) | undefined;
  let failure: KubeError | undefined;
  const fail = (error: KubeError): void => stopStream?.((failure ??= error));
  const lost = (message: string): void => fail(noAnswer("ConnectionLost", message, "unknown"));
  const pulse = createPulse(time, lost);

  function take(line: string): void {
    const event = parseEvent<T>(line);
    if (event.type === "ERROR") throw errorOfStatus(event.object);
    onEvent(event);
  }

  const batches = createBatches(time, batchMs, (chunk) => {
    if (failure !== undefined || !pulse.isNews()) return;
    try {
      for (const line of linesOf(chunk)) take(line);
    } catch (error) {
      if (error instanceof KubeError) fail(error);
      else lost(String(error));
    }
  });
  const reader: StreamReader = {
    open(stop) {
      stopStream = stop;
      pulse.start();
      onOpen?.();
    },
    data(chunk) {
      if (pulse.isNews()) batches.add(chunk);
    },
  };
  try {
    await transport.stream(request, "watches", reader);
    // The last event may be an error.
    batches.flush();
    if (failure !== undefined) throw failure;
  } finally {
    batches.stop();
    pulse.stop();
  }
}

/** Finds a watch that has fallen silent, and data that is old because this process stood still. */
function createPulse(
  { clock, timers, stallMs = STALL_MS }: WatchTime,
  lost: (message: string) => void,
) {
  let lastBeat = 0;
  let lastNews = 0;
  let cancel = (): void => undefined;

  function beat(): void {
    lastBeat = clock.monotonic();
    // All watches have the same moments, so they wake the process once.
    const nextBeat = (Math.round(lastBeat / BEAT_MS) + 1) * BEAT_MS;
    cancel = timers.after(Math.round(nextBeat - lastBeat), beat);
    if (lastBeat - lastNews <= WATCH_SILENCE_MS) return;
    lost(
      `nothing arrived for ${WATCH_SILENCE_MS / 1000} s, not even a bookmark or the end of the watch`,
    );
  }

  return {
    start(): void {
      lastNews = clock.monotonic();
      beat();
    },
    isNews(): boolean {
      lastNews = clock.monotonic();
      if (lastNews - lastBeat <= stallMs) return true;
      lost("this process was stalled, and the data that arrived meanwhile is old");
      return false;
    },
    stop: () => cancel(),
  };
}

type RawEvent<T extends KubeObject> = WatchEvent<T> | { type: "ERROR"; object: object };

function parseEvent<T extends KubeObject>(line: string): RawEvent<T> {
  const event = parseJson(line) as RawEvent<T> | null | undefined;
  if (typeof event?.type === "string" && typeof event.object === "object") return event;
  throw badAnswer(`not a watch event: ${line.slice(0, 100)}`);
}

const NEWLINE = 10;

/** Returns the lines that a chunk completes. A decoder's stream mode would be slower. */
function createLineReader(): (chunk: Uint8Array) => string[] {
  const decoder = new TextDecoder();
  const rest: Uint8Array[] = [];
  return (chunk) => {
    const lines: string[] = [];
    let from = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, from)) {
      const last = chunk.subarray(from, end);
      lines.push(decoder.decode(rest.length === 0 ? last : joined([...rest.splice(0), last])));
      from = end + 1;
    }
    if (from < chunk.length) rest.push(chunk.subarray(from));
    return lines.filter((line) => line.trim() !== "");
  };
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
