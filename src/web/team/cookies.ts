/** Encrypted cookies, by jose. The server keeps nothing, so each replica knows each login. */
import { hash } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { parseCookie, stringifySetCookie } from "cookie";
import { EncryptJWT, jwtDecrypt } from "jose";
import type { Clock } from "../../base/clock.ts";
import type { Config } from "./config.ts";

export interface Cookies {
  /** @param expiresAt ms */
  write(response: ServerResponse, name: string, contents: object, expiresAt: number): Promise<void>;
  /** undefined unless this installation has written it under this name, and it has not expired. */
  read<T>(request: IncomingMessage, name: string): Promise<(T & { exp: number }) | undefined>;
  remove(response: ServerResponse, name: string): void;
  /** Browsers send the oldest first. */
  namesIn(request: IncomingMessage): string[];
}

const ENCRYPTION = { alg: "dir", enc: "A256GCM" } as const;

const allIn = ({ headers }: IncomingMessage): Record<string, string | undefined> =>
  parseCookie(headers.cookie ?? "");

export function openCookies({ url, oidc }: Config, secret: () => string, clock: Clock): Cookies {
  const { protocol, pathname: path } = new URL(url);
  const secure = protocol === "https:";
  // No other host of the domain can set a __Host- cookie, but it needs the path /.
  const guard = path === "/" ? "__Host-" : "__Secure-";
  const prefix = `${secure ? guard : ""}lockedcron-`;
  const key = (): Buffer => hash("sha256", secret(), "buffer");
  const audience = `${oidc.clientId} ${url}`;

  function set(response: ServerResponse, name: string, value: string, maxAge: number): void {
    const cookie = { name: prefix + name, value, maxAge, path, secure, httpOnly: true };
    response.appendHeader("set-cookie", stringifySetCookie({ ...cookie, sameSite: "lax" }));
  }

  return {
    async write(response, name, contents, expiresAt) {
      const claims = {
        iss: oidc.issuer,
        aud: audience,
        sub: name,
        exp: Math.floor(expiresAt / 1_000),
      };
      const token = new EncryptJWT({ ...contents, ...claims }).setProtectedHeader(ENCRYPTION);
      set(response, name, await token.encrypt(key()), Math.ceil((expiresAt - clock.now()) / 1_000));
    },
    read: <T>(request: IncomingMessage, name: string) =>
      jwtDecrypt<T & { exp: number }>(allIn(request)[prefix + name] ?? "", key(), {
        issuer: oidc.issuer,
        audience,
        subject: name,
        requiredClaims: ["exp"],
        currentDate: new Date(clock.now()),
        keyManagementAlgorithms: [ENCRYPTION.alg],
        contentEncryptionAlgorithms: [ENCRYPTION.enc],
      }).then(
        ({ payload }) => payload,
        () => undefined,
      ),
    remove: (response, name) => set(response, name, "", 0),
    namesIn: (request) =>
      Object.keys(allIn(request))
        .filter((name) => name.startsWith(prefix))
        .map((name) => name.slice(prefix.length)),
  };
}
