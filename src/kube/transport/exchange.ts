import type { Dispatcher } from "undici";

import type { Clock, Timers } from "../../base/clock.ts";
import { errorOfConnection, type KubeError, noAnswer, type TransportReason } from "../errors.ts";

/**
 * One HTTP request and its answer. This file keeps the promise "sent at most once". undici may send a request again, whatever
 * its method: after a GOAWAY or a refused stream of HTTP/2, or after a connection broke. Before each start it calls
 * `onRequestStart`. We answer the second such call by aborting the request, before any byte is written. The first call also
 * shows whether anything was sent at all. If not, a failure has no unknown outcome.
 */
export interface ExchangeRequest extends Dispatcher.DispatchOptions {
  /** Monotonic ms by which the answer must be complete. */
  deadline: number;
  /** The deadline is only for the head of the answer. Its body continues until it ends (a watch). */
  streaming?: boolean;
  signal?: AbortSignal | undefined;
  /** How long the answer may be; not for streams. */
  maxBytes?: number | undefined;
}

export interface ExchangeSink {
  head(status: number, headers: Answer["headers"]): void;
  /** The next chunk comes when the promise is resolved, if there is one. */
  data(chunk: Buffer): Promise<void> | void;
  end(): void;
  /** Called at most once. Nothing follows it. */
  fail(error: KubeError): void;
}

export interface Answer {
  status: number;
  headers: Record<string, string | string[] | undefined>;
  body: Buffer;
}

export interface Time {
  clock: Clock;
  timers: Timers;
}

/** Sends the request and feeds the sink. Returns a function that ends it with an error for the sink. */
export function startExchange(
  dispatcher: Dispatcher,
  request: ExchangeRequest,
  sink: ExchangeSink,
  { clock, timers }: Time,
): (error: KubeError) => void {
  const { signal, deadline, streaming = false, maxBytes: _, ...rest } = request;
  // Our own deadline counts. undici's timers would only compete with it.
  // Without `reset: false` it closes the connection after a DELETE with a body.
  const options = { ...rest, headersTimeout: 0, bodyTimeout: 0, reset: rest.reset ?? false };
  let sent = false;
  let over = false;
  let timed = true;
  let controller: Dispatcher.DispatchController | undefined;

  function finish(): boolean {
    if (over) return false;
    over = true;
    cancelTimer();
    signal?.removeEventListener("abort", onAbort);
    return true;
  }

  function fail(error: KubeError): void {
    if (!finish()) return;
    controller?.abort(error);
    sink.fail(error);
  }

  const giveUp = (reason: TransportReason, message: string): void =>
    fail(noAnswer(reason, message, sent ? "unknown" : "rejected"));

  const onLate = (): void => giveUp("DeadlineExceeded", "no answer from the API server in time");
  const onAbort = (): void => giveUp("Aborted", "the caller cancelled the request");
  const cancelTimer = timers.after(Math.max(0, deadline - clock.monotonic()), () => {
    // After a stall of this process the answer may wait in the socket, which is read right after the timers: it wins.
    setImmediate(() => setImmediate(() => timed && onLate()));
  });
  signal?.addEventListener("abort", onAbort, { once: true });
  if (signal?.aborted === true) onAbort();
  else
    dispatcher.dispatch(options, {
      onRequestStart(starting) {
        controller = starting;
        if (over) starting.abort(new Error("cancelled"));
        else if (sent) giveUp("ConnectionLost", "the connection broke; not sent again");
        // ORDER: checked before the first byte. The process may have stood still since the call. The other replicas may count
        // this request as dead by now, so it must not be sent.
        else if (clock.monotonic() >= deadline) onLate();
        else sent = true;
      },
      onResponseStart(_controller, status, headers) {
        if (over || status < 200) return;
        if (streaming) {
          timed = false;
          cancelTimer();
        }
        sink.head(status, headers);
      },
      onResponseData(from, chunk) {
        // After a pause, undici also calls this without data.
        const taken = over || chunk.length === 0 ? undefined : sink.data(chunk);
        if (taken === undefined) return;
        from.pause();
        void taken.then(() => from.resume());
      },
      onResponseEnd: () => void (finish() && sink.end()),
      onResponseError: (_controller, error) => fail(errorOfConnection(error, sent)),
    });
  return fail;
}

/** The beginning of an error says what is wrong. The API server may name each field of a large object. */
const MAX_ERROR_BYTES = 100_000;

/** Resolves with the complete answer of any status. Rejects with KubeError when there is none. */
export function exchange(
  dispatcher: Dispatcher,
  request: ExchangeRequest,
  time: Time,
): Promise<Answer> {
  const { maxBytes = Infinity } = request;
  return new Promise((resolve, reject) => {
    let status = 0;
    let headers: Answer["headers"] = {};
    const chunks: Buffer[] = [];
    let bytes = 0;
    const stop = startExchange(
      dispatcher,
      request,
      {
        head(code, fields) {
          status = code;
          headers = fields;
        },
        data(chunk) {
          chunks.push(chunk);
          bytes += chunk.length;
          if (bytes <= (status < 400 ? maxBytes : MAX_ERROR_BYTES)) return;
          if (status >= 400) resolve({ status, headers, body: Buffer.concat(chunks) });
          chunks.length = 0;
          stop(
            noAnswer("AnswerTooLarge", `the answer is longer than ${maxBytes} bytes`, "unknown"),
          );
        },
        end() {
          const [first, second] = chunks;
          const whole = first !== undefined && second === undefined ? first : Buffer.concat(chunks);
          resolve({ status, headers, body: whole });
        },
        fail: reject,
      },
      time,
    );
  });
}
