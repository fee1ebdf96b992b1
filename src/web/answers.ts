/** The headers of each answer of the UI's server, and the form of its errors. */
import type { ServerResponse } from "node:http";
import { isKubeError, KubeError } from "../kube/index.ts";
import { explain } from "../client/text/explain.ts";

export const HEADERS = {
  "cache-control": "no-store",
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
};

export function say(
  response: ServerResponse,
  status: number,
  body: string | Buffer,
  type = "application/json",
): void {
  response.writeHead(status, { ...HEADERS, "content-type": type }).end(body);
}

export function redirect(response: ServerResponse, location: string): void {
  response.writeHead(303, { ...HEADERS, location }).end();
}

/** An error of this server, whose message needs no explanation. */
class Refused extends KubeError {}

export const refusal = (status: number, reason: string, message: string): KubeError =>
  new Refused({ status, reason, message, outcome: "rejected" });

/** As the API server says it, so that the page reads both in the same way. Without an answer from there, the code is 0. */
export function statusOf(error: unknown): {
  kind: string;
  code: number;
  reason: string;
  message: string;
} {
  const { status, reason } = isKubeError(error) ? error : { status: 0, reason: "Error" };
  const message = error instanceof Refused ? error.message : explain(error);
  return { kind: "Status", code: status, reason, message };
}
