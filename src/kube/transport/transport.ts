import type { Dispatcher } from "undici";

import { present } from "../../base/present.ts";
import { type Connections, createConnections, type Lane } from "./connections.ts";
import { createCredentialSource, type Credentials } from "../auth/credentials.ts";
import {
  badAnswer,
  errorOfAnswer,
  hasReason,
  isKubeError,
  KubeError,
  noAnswer,
} from "../errors.ts";
import { type Answer, exchange, type ExchangeRequest } from "./exchange.ts";
import { createGate } from "./gate.ts";
import type { StreamReader } from "./stream-reader.ts";
import { createStreams } from "./streams.ts";
import { JSON_TYPE } from "../resources.ts";
import type { CallOptions, KubeClientOptions } from "../verbs.ts";
import { pause, retryDelayMs } from "./waiting.ts";
import { warningsOf } from "./warnings.ts";
import { within } from "../within.ts";

/**
 * Requests to the API server with credentials, a limit on parallel calls, deadlines, and one rule about repetition: a read
 * is repeated when that can help, a write is sent at most once, whatever happens.
 */
export interface TransportRequest extends CallOptions {
  method: string;
  /** Without the base path of the server. */
  path: string;
  query?: Query;
  /** Default: JSON. */
  accept?: string;
  /** Default: JSON. */
  contentType?: string;
  body?: unknown;
  /** A longer answer fails with AnswerTooLarge, before it is parsed. */
  maxBytes?: number;
  /** Further headers, to impersonate a user. */
  headers?: Credentials["headers"];
}

export type Query = Readonly<Record<string, string | undefined>>;

export interface Transport extends AsyncDisposable {
  /** The parsed body of a 2xx answer. Rejects with KubeError. */
  call(request: TransportRequest): Promise<unknown>;
  /**
   * An answer that the server may continue for hours. `timeoutMs` limits only the wait for its head. Resolves when the server has
   * ended it. Rejects with KubeError, also when the server refuses.
   */
  stream(request: TransportRequest, lane: Lane, reader: StreamReader): Promise<void>;
}

export type { StreamReader };

/** The options of the client, with their defaults. */
export type TransportOptions = Required<Omit<KubeClientOptions, "onCall" | "onServerTime">> &
  Pick<KubeClientOptions, "onServerTime">;

/** A read is sent at most this often, and never after its deadline. */
const MAX_READS = 6;
/**
 * A call without an answer for this long may have met a broken network path. Idle connections use the same path, and each would
 * cost one more call its deadline. New connections cost only a few handshakes.
 */
const SUSPICIOUS_SILENCE_MS = 2000;
/** A connection has half of a call's time to open, and at least this. */
const MIN_CONNECT_MS = 5000;
const READ_BACKOFF = { baseMs: 100, maxMs: 2000 };

export function createTransport(options: TransportOptions): Transport {
  const { clock, maxInFlight } = options;
  const credentials = createCredentialSource(options.config, options);
  const connectMs = Math.max(MIN_CONNECT_MS, options.timeoutMs / 2);
  const streams = createStreams(options);
  const connections = createConnections(maxInFlight, connectMs, streams.withdraw);
  const gate = createGate(maxInFlight);
  let disposed = false;

  /** For everything together: waiting for a place, credentials, connection, answer, repetitions. */
  const deadlineOf = ({ timeoutMs = options.timeoutMs }: CallOptions): number =>
    clock.monotonic() + timeoutMs;

  /** Waits for something that must happen before the request is sent. */
  function before<R>(work: Promise<R>, what: string, request: TransportRequest, deadline: number) {
    const ms = Math.max(0, deadline - clock.monotonic());
    const failure = (why: "late" | "aborted"): KubeError =>
      why === "aborted"
        ? noAnswer("Aborted", "the caller cancelled the request", "rejected")
        : noAnswer("DeadlineExceeded", `time ran out while waiting for ${what}`, "rejected");
    return within(work, { ms, timers: options.timers, signal: request.signal, failure });
  }

  async function login(request: TransportRequest, deadline: number): Promise<Credentials> {
    const found = await before(credentials.current(), "credentials", request, deadline);
    if (disposed) throw noAnswer("Aborted", "this client is closed", "rejected");
    return found;
  }

  /** One attempt. `deadline` in monotonic ms. */
  async function attempt(request: TransportRequest, deadline: number): Promise<unknown> {
    const place = gate.enter(request.priority ?? "normal");
    try {
      if (place.ready !== undefined) {
        await before(place.ready, "other requests to end", request, deadline);
      }
      const user = await login(request, deadline);
      const lane = connections.lane(user, request.isAlone === true ? "logs" : "calls");
      const what = exchangeOf(request, user, options.userAgent, deadline);
      const answer = await send(lane, what, options, connections);
      if (answer.status === 401) credentials.refused(user);
      if (request.onWarning) for (const text of warningsOf(answer)) request.onWarning(text);
      return parse(answer);
    } finally {
      place.leave();
    }
  }

  return {
    async call(request) {
      if (options.isAttended) await credentials.current();
      const deadline = deadlineOf(request);
      const once = (): Promise<unknown> => attempt(request, deadline);
      if (request.method !== "GET") return await once();
      return await repeatRead(once, deadline, request, options);
    },
    async stream(request, lane, reader) {
      if (options.isAttended) await credentials.current();
      const deadline = deadlineOf(request);
      for (let sent = 1; sent <= MAX_READS; sent++) {
        const user = await login(request, deadline);
        const what = exchangeOf(request, user, options.userAgent, deadline);
        const dispatcher = connections.lane(user, repeatsHeader(what) ? "logs" : lane);
        try {
          if ((await streams.read(dispatcher, what, reader)) === "ended") return;
        } catch (error) {
          if (isKubeError(error) && error.status === 401) credentials.refused(user);
          throw error;
        }
      }
      const message = `the API server sent GOAWAY on ${MAX_READS} connections in a row`;
      throw noAnswer("ConnectionLost", message, "unknown");
    },
    async [Symbol.asyncDispose]() {
      disposed = true;
      await connections.destroy();
      streams.abort();
    },
  };
}

/** Over HTTP/2, undici joins the values with commas, and the API server takes several impersonated groups for one. */
const repeatsHeader = ({ headers }: ExchangeRequest): boolean =>
  Object.values(headers ?? {}).some((value) => Array.isArray(value) && value.length > 1);

async function send(
  calls: Dispatcher,
  request: ExchangeRequest,
  options: TransportOptions,
  connections: Connections,
): Promise<Answer> {
  const { clock, onServerTime } = options;
  const sentAt = clock.monotonic();
  try {
    const answer = await exchange(calls, request, options);
    const date = Date.parse(String(answer.headers["date"]));
    if (!Number.isNaN(date)) onServerTime?.({ date, sentAt, receivedAt: clock.monotonic() });
    return answer;
  } catch (error) {
    const late = hasReason(error, "DeadlineExceeded");
    if (late && clock.monotonic() - sentAt >= SUSPICIOUS_SILENCE_MS) connections.suspect(calls);
    throw error;
  }
}

/** Sends a read again while that can help and there is time. */
async function repeatRead(
  attempt: () => Promise<unknown>,
  deadline: number,
  { signal }: TransportRequest,
  { clock, timers, random }: TransportOptions,
): Promise<unknown> {
  for (let sent = 1; ; sent++) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof KubeError) || !isWorthRepeating(error, sent)) throw error;
      const waitMs = retryDelayMs(error, sent, READ_BACKOFF, random);
      // The server's own message now is better than a time-out without a reason later.
      if (sent >= MAX_READS || clock.monotonic() + waitMs >= deadline) throw error;
      await pause(waitMs, timers, signal);
    }
  }
}

function exchangeOf(
  request: TransportRequest,
  user: Credentials,
  userAgent: string,
  deadline: number,
): ExchangeRequest {
  const { method, path, query = {}, accept = JSON_TYPE, contentType = JSON_TYPE } = request;
  const body = request.body === undefined ? null : Buffer.from(JSON.stringify(request.body));
  return {
    method,
    path: user.basePath + path + textOf(query),
    origin: user.origin,
    headers: {
      accept,
      "user-agent": userAgent,
      ...(body !== null && { "content-type": contentType }),
      ...user.headers,
      ...request.headers,
    },
    body,
    signal: request.signal,
    deadline,
    maxBytes: request.maxBytes,
    reset: request.isAlone === true,
  };
}

function textOf(query: Query): string {
  const text = new URLSearchParams(present(query) as Record<string, string>).toString();
  return text === "" ? "" : `?${text}`;
}

/** 401 only once: by then the credentials were loaded again. */
function isWorthRepeating({ status, reason }: KubeError, sent: number): boolean {
  if (status === 401) return sent === 1;
  if (status !== 0) return status === 429 || status >= 500;
  return ["ConnectionLost", "ConnectionRefused", "UnknownHost"].includes(reason);
}

function parse({ status, headers, body }: Answer): unknown {
  const text = body.toString();
  if (status < 200 || status > 299) throw errorOfAnswer(status, headers, text);
  if (text === "") return undefined;
  if (!String(headers["content-type"]).includes("json")) return text;
  try {
    return JSON.parse(text) as unknown;
  } catch (cause) {
    throw badAnswer(`the server's answer is not JSON: ${text.slice(0, 100)}`, status, cause);
  }
}
