/** Who may use the page in the cluster. Only the cookie of a verified login counts, and no header that a proxy could set. */
import type { IncomingMessage } from "node:http";
import type { Clock, Timers } from "../../base/clock.ts";
import type { AboutLogin } from "../../client/text/about.ts";
import { seesAll } from "../../client/cluster/ask.ts";
import type { Transport } from "../../kube/index.ts";
import type { Logger } from "../../telemetry/logger.ts";
import type { Access } from "../server.ts";
import type { Config, Secrets } from "./config.ts";
import { openCookies } from "./cookies.ts";
import { createImpersonation, loginRequired } from "./impersonate.ts";
import { loginRoutes, logoutRoute } from "./login.ts";
import type { Provider } from "./provider.ts";
import { refreshRoute } from "./refresh.ts";
import { openSessions, type Session } from "./session.ts";

export interface Parts {
  readonly config: Config;
  readonly secrets: Secrets;
  readonly provider: Provider;
  /** With the server's own account. */
  readonly transport: Transport;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

export function accessByLogin(parts: Parts): Access & { close(): void } {
  const { config, secrets, provider, transport, clock, timers, log } = parts;
  const url = new URL(config.url);
  const cookies = openCookies(config, secrets.cookie, clock);
  const people = createImpersonation({ transport, clock, timers, log });
  const sessions = openSessions({ config, cookies, log, endStreams: people.endStreams });
  const login = { config, provider, cookies, sessions, clock, log };

  async function aboutOf(session: Session): Promise<AboutLogin> {
    // Nobody here may list namespaces. The page tries these, and the API server decides.
    const named = config.groups
      .filter(({ name }) => session.groups.includes(name))
      .flatMap(({ namespaces }) => namespaces.filter((one) => one !== "*"));
    const namespaces = (await seesAll(people.as(session))) ? undefined : [...new Set(named)];
    return {
      where: url.host,
      user: session.name,
      namespaces,
      now: clock.now(),
      logsUrl: config.logsUrl || undefined,
    };
  }

  return {
    prefix: url.pathname.slice(0, -1),
    isRemote: true,
    strangerIn: (request) => strangerIn(request, url),
    routes: new Map([
      ...loginRoutes(login),
      ["POST /refresh", refreshRoute(login)],
      ["POST /logout", logoutRoute(login)],
    ]),
    async admit(request) {
      const session = await sessions.of(request);
      if (session === undefined || session.expiresAt <= clock.now()) throw loginRequired();
      return { transport: people.as(session), about: () => aboutOf(session) };
    },
    close: () => people.close(),
  };
}

/** Browsers also send the cookie for other hosts of the same domain. They name the origin of each change and each socket. */
function strangerIn({ method, headers }: IncomingMessage, url: URL): string | undefined {
  const { host = "", origin, upgrade } = headers;
  if (URL.parse(`${url.protocol}//${host}`)?.href !== `${url.origin}/`) {
    return `open ${url.href}. A proxy must pass the header Host unchanged`;
  }
  const onlyReads = (method === "GET" || method === "HEAD") && upgrade === undefined;
  return origin === url.origin || (origin === undefined && onlyReads)
    ? undefined
    : "another web site sent this";
}
