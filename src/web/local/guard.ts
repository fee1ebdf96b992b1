/**
 * Who may use the server. It has the rights of the user's kubeconfig, and every program and every web page on this machine can
 * reach its port. So each request for the cluster needs the token of the printed address, and no request may come from another site.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { refusal } from "../answers.ts";
import type { Access, Visitor } from "../server.ts";

export const newToken = (): string => randomBytes(32).toString("base64url");

/**
 * A web site can give its name the address of this machine, and then its pages reach this server. Their Host is that name. The port may
 * differ from ours behind `ssh -L`.
 */
const OWN_HOST = /^(127\.0\.0\.1|localhost)(:\d+)?$/;

const OPEN = "open the address that lockedcron ui has printed";

/** Why a request comes from elsewhere; undefined for our page. */
function strangerIn({ headers }: IncomingMessage): string | undefined {
  const { host = "", origin } = headers;
  if (!OWN_HOST.test(host)) return OPEN;
  if (origin !== undefined && origin !== `http://${host}`) return "another web site sent this";
  return undefined;
}

/** Takes the same time for each wrong token. */
function isToken(given: string | undefined, token: string): boolean {
  const [a, b] = [Buffer.from(given ?? ""), Buffer.from(token)];
  return a.length === b.length && timingSafeEqual(a, b);
}

/** A browser sets no header of our choice on a socket, so the token is its second protocol. */
const tokenIn = ({ headers }: IncomingMessage): string | undefined =>
  headers["sec-websocket-protocol"]?.split(/, */)[1] ??
  headers.authorization?.replace(/^Bearer /, "");

export const accessByToken = (token: string, visitor: Visitor): Access => ({
  prefix: "",
  isRemote: false,
  strangerIn,
  admit: (request) =>
    isToken(tokenIn(request), token)
      ? Promise.resolve(visitor)
      : Promise.reject(refusal(401, "Unauthorized", OPEN)),
});
