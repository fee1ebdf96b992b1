import { parseJson } from "../base/json.ts";
import { clipped, messageOf } from "../base/text.ts";

/**
 * One error type for every failure between us and the API server. The most important field is `outcome`: it says whether the
 * server may have carried out the request.
 */

/** Why there is no usable answer. When there is one, the reason is that of Kubernetes ("Conflict", "NotFound" …). */
export type TransportReason =
  /** Our deadline passed. */
  | "DeadlineExceeded"
  /** The caller's signal aborted. */
  | "Aborted"
  | "ConnectionRefused"
  /** The connection did not open in time, or broke. */
  | "ConnectionLost"
  | "UnknownHost"
  | "TLSFailure"
  /** Longer than the caller allows. */
  | "AnswerTooLarge"
  /** kubeconfig, token file or exec plugin. */
  | "CredentialsFailure"
  /** No API server answers like this: no JSON, cut short, or an unknown status. */
  | "BadAnswer";

/** `rejected`: the server certainly did not do it. `unknown`: it may have done it. */
export type CallOutcome = "rejected" | "unknown";

/** What we read of `details` in a meta/v1 Status. */
export interface StatusDetails {
  causes?: { reason?: string; message?: string; field?: string }[];
  retryAfterSeconds?: number;
}

interface KubeErrorFields {
  /** HTTP status. 0 when there was no answer. */
  status: number;
  /** A reason of Kubernetes or a TransportReason. */
  reason: string;
  message: string;
  outcome: CallOutcome;
  retryAfterMs?: number | undefined;
  details?: StatusDetails | undefined;
  cause?: unknown;
}

const MAX_MESSAGE_LENGTH = 2048;
/**
 * The API server asks for a few seconds. A proxy may ask for hours, and no job would run meanwhile. A timer with more
 * milliseconds than it can hold would even ring at once.
 */
const LONGEST_RETRY_AFTER_S = 30;

export class KubeError extends Error {
  override readonly name = "KubeError";
  readonly status: number;
  readonly reason: string;
  readonly outcome: CallOutcome;
  readonly retryAfterMs: number | undefined;
  readonly details: StatusDetails | undefined;

  constructor({ message, cause, ...fields }: KubeErrorFields) {
    super(clipped(message, MAX_MESSAGE_LENGTH), { cause });
    this.status = fields.status;
    this.reason = fields.reason;
    this.outcome = fields.outcome;
    this.retryAfterMs = fields.retryAfterMs;
    this.details = fields.details;
  }
}

/** There is no answer. */
export function noAnswer(
  reason: TransportReason,
  message: string,
  outcome: CallOutcome,
  cause?: unknown,
): KubeError {
  return new KubeError({ status: 0, reason, message, outcome, cause });
}

/** The server says that it succeeded, but its answer makes no sense. */
export function badAnswer(message: string, status = 200, cause?: unknown): KubeError {
  return new KubeError({ status, reason: "BadAnswer", message, outcome: "unknown", cause });
}

export function isKubeError(error: unknown): error is KubeError {
  return error instanceof KubeError;
}

export function hasReason(error: unknown, ...reasons: string[]): error is KubeError {
  return isKubeError(error) && reasons.includes(error.reason);
}

/** The object that is read; undefined when there is none. */
export const undefinedIfGone = <T>(read: Promise<T>): Promise<T | undefined> =>
  undefinedIf(["NotFound"], read);

/** What is read; undefined without the right to read it. */
export const undefinedIfForbidden = <T>(read: Promise<T>): Promise<T | undefined> =>
  undefinedIf(["Forbidden"], read);

/** The answer; undefined when the call fails for one of these reasons. */
export async function undefinedIf<T>(reasons: string[], call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (hasReason(error, ...reasons)) return undefined;
    throw error;
  }
}

/** Also true for errors of other types: the request may have been carried out. */
export function isUnknown(error: unknown): boolean {
  return !isKubeError(error) || error.outcome === "unknown";
}

/** The server no longer has the requested resource version: list again. */
export function isExpired(error: unknown): error is KubeError {
  return isKubeError(error) && (error.status === 410 || error.reason === "Expired");
}

interface StatusBody {
  kind?: string;
  code?: number;
  reason?: string;
  message?: string;
  details?: StatusDetails | null;
}

/**
 * How a webhook refuses a request, and how the API server says that it could not call one. Both may have any status, and come
 * before the write (k8s.io/apiserver, pkg/admission/plugin/webhook).
 */
const ADMISSION = /^(Internal error occurred: )?(failed calling|admission) webhook "/u;

/** The server answers 4xx before it stores anything. 408 and 5xx may follow a request that was carried out. */
function outcomeOf(status: number, { message = "" }: StatusBody): CallOutcome {
  const isRefused = status >= 400 && status < 500 && status !== 408;
  return isRefused || ADMISSION.test(message) ? "rejected" : "unknown";
}

/** An error from the server's answer: from its Status object, or from the text in its place. */
export function errorOfAnswer(
  status: number,
  headers: Readonly<Record<string, string | string[] | undefined>>,
  body: string,
): KubeError {
  const answer = parseStatus(body) ?? { message: beginningOf(body) };
  return errorOfStatus(answer, status, headers["retry-after"]);
}

const REASON_OF_STATUS: Record<number, string> = {
  400: "BadRequest",
  401: "Unauthorized",
  403: "Forbidden",
  404: "NotFound",
  405: "MethodNotAllowed",
  408: "RequestTimeout",
  409: "Conflict",
  410: "Gone",
  413: "RequestEntityTooLarge",
  415: "UnsupportedMediaType",
  422: "Invalid",
  429: "TooManyRequests",
  500: "InternalServerError",
  502: "BadGateway",
  503: "ServiceUnavailable",
  504: "GatewayTimeout",
};

/** An error from a Status object. The ERROR event of a watch has one, too. */
export function errorOfStatus(
  body: StatusBody,
  httpStatus = 0,
  retryAfter?: string | string[],
): KubeError {
  const status = body.code ?? httpStatus;
  const details = body.details ?? undefined;
  const seconds = retryAfter === undefined ? details?.retryAfterSeconds : Number(retryAfter);
  return new KubeError({
    status,
    // An answer of a proxy has no reason.
    reason: body.reason || (REASON_OF_STATUS[status] ?? "BadAnswer"),
    message: withoutObjects(body.message ?? "") || `the server answered with status ${status}`,
    outcome: outcomeOf(status, body),
    details,
    retryAfterMs:
      seconds !== undefined && seconds >= 0
        ? Math.min(seconds, LONGEST_RETRY_AFTER_S) * 1000
        : undefined,
  });
}

/** Shorter values help to find a mistake. */
const LONG_VALUE = 120;

/**
 * The API server quotes a whole Job template when it refuses a change of it, and says why at the end. Its variables may be secret,
 * and no event has room for it.
 */
function withoutObjects(message: string): string {
  const start = /Invalid value: [\w.&]*\{/u.exec(message);
  if (start === null) return message;
  const from = start.index + start[0].length;
  const end = message.lastIndexOf("}: ");
  const to = end < from ? message.length : end;
  return to - from < LONG_VALUE ? message : `${message.slice(0, from)}…${message.slice(to)}`;
}

/** Of a text that is no Status, or only its beginning. */
function beginningOf(body: string): string {
  const name = '"message":"';
  const from = body.startsWith('{"kind":"Status"') ? body.indexOf(name) + name.length : 0;
  return body.trim().slice(from, from + 200);
}

function parseStatus(body: string): StatusBody | undefined {
  const parsed = parseJson(body) as StatusBody | null | undefined;
  return parsed?.kind === "Status" ? parsed : undefined;
}

const REASON_OF_CODE: Record<string, TransportReason> = {
  ECONNREFUSED: "ConnectionRefused",
  ENOTFOUND: "UnknownHost",
  EAI_AGAIN: "UnknownHost",
};

const TLS_CODE = /^(ERR_TLS_|ERR_SSL_|CERT_|DEPTH_ZERO_|SELF_SIGNED_|UNABLE_TO_|EPROTO$)/u;

/** An error of the connection. `sent`: the request, or a part of it, may have reached the server. */
export function errorOfConnection(error: unknown, sent: boolean): KubeError {
  const code = (error as { code?: string } | null)?.code ?? "";
  const reason = REASON_OF_CODE[code] ?? (TLS_CODE.test(code) ? "TLSFailure" : "ConnectionLost");
  const text = messageOf(error) || code;
  return noAnswer(
    reason,
    `no answer from the API server: ${text}`,
    sent ? "unknown" : "rejected",
    error,
  );
}
