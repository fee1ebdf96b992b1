import type { Call } from "./command.ts";
import type { NodeContext } from "./context.ts";
import type { NodeFailure } from "../reasons.ts";
import { afterReading } from "./within.ts";

/** After this many time-outs without any answer the connection is closed. */
const TIMEOUTS_BEFORE_RECONNECT = 3;

/** Notices a server that does not answer. Redis answers in order, so one timer for the oldest call is enough. */
export interface Silence {
  /** A call timed out, and there was no answer since. More questions would only pile up in a server that hangs. */
  silent: boolean;
  /** The timer runs. Otherwise the next call must start it. */
  armed: boolean;
  arm(ms: number): void;
  set(silent: boolean): void;
  stop(): void;
}

/** @param inflight the calls without an answer, the oldest first */
export function watchSilence(
  { clock, timers, nodeTimeoutMs }: NodeContext,
  inflight: readonly Call[],
  on: {
    /** The server has not answered in time (true), or answers again (false). */
    readonly silence: (silent: boolean) => void;
    /** This call timed out. */
    readonly late: (call: Call) => void;
    readonly giveUp: (failure: NodeFailure) => void;
  },
): Silence {
  let stopTimer: (() => void) | undefined;
  const silence: Silence = {
    silent: false,
    armed: false,
    arm(ms) {
      silence.armed = true;
      stopTimer = timers.after(ms, () => afterReading(judge));
    },
    set(silent) {
      silence.silent = silent;
      on.silence(silent);
    },
    stop: () => stopTimer?.(),
  };

  function judge(): void {
    silence.armed = false;
    const [oldest] = inflight;
    if (oldest === undefined) return;
    const now = clock.monotonic();
    const giveUpAt = oldest.sentAt + nodeTimeoutMs * TIMEOUTS_BEFORE_RECONNECT;
    if (now >= giveUpAt) {
      const waited = Math.round(now - oldest.sentAt);
      on.giveUp({ reason: "TIMEOUT", message: `no answer in ${waited} ms` });
      return;
    }
    const isLate = (call: Call) => !call.settled && now >= call.sentAt + nodeTimeoutMs;
    for (const call of inflight.filter(isLate)) {
      if (!silence.silent) silence.set(true);
      on.late(call);
    }
    const next = inflight.find(({ settled }) => !settled);
    const wakeAt = Math.min(giveUpAt, (next?.sentAt ?? Infinity) + nodeTimeoutMs);
    // A verdict may have closed the connection, or sent the next call.
    if (inflight.length > 0 && !silence.armed) silence.arm(Math.max(1, wakeAt - now));
  }
  return silence;
}
