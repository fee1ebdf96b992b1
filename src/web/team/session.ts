/** Who is signed in: a login in its cookie, until it ends. All times are in ms. */
import { hash } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createRecent } from "../../base/recent.ts";
import type { Logger } from "../../telemetry/logger.ts";
import type { Config } from "./config.ts";
import { MAX_COOKIE_BYTES, type Cookies } from "./cookies.ts";
import type { Grant } from "./provider.ts";

export interface Session {
  /** The same after each refresh. */
  readonly id: string;
  readonly name: string;
  /** Only those of ui.groups, and at least one. */
  readonly groups: readonly string[];
  /** From then on, the login gives no access without a refresh. */
  readonly expiresAt: number;
  /** No refresh extends it beyond this. */
  readonly endsAt: number;
  readonly refresh?: {
    readonly grant: Grant;
    readonly dueAt: number;
    /** The end of the access if the provider confirms nothing more. */
    readonly trustedUntil: number;
  };
}

export interface Sessions {
  save(response: ServerResponse, session: Session): Promise<void>;
  /** Also one that has expired, and can be refreshed. */
  of(request: IncomingMessage): Promise<Session | undefined>;
  /** Removes the cookie. With a session, this replica also ends its streams and refuses copies of its cookie. */
  end(response: ServerResponse, session?: Session): void;
}

interface Parts {
  readonly config: Config;
  readonly cookies: Cookies;
  readonly log: Logger;
  readonly endStreams: (id: string) => void;
}

/** What the cookie has. The groups are digests, and the end is the cookie's own. */
type Kept = Omit<Session, "groups" | "endsAt"> & { groups: string };

const COOKIE = "session";
/** Has the id of the login from which this browser has signed out, until its next login. */
export const SIGNED_OUT = "signed-out";
const MAX_ENDED = 10_000;
/** What the other headers of an answer leave of nginx's default buffer of 4 KiB. */
const SMALL_COOKIE_BYTES = 3_200;
const digestOf = (group: string): string => hash("sha256", group, "base64url").slice(0, 8);
const DIGESTS = /.{8}/g;

export function openSessions({ config, cookies, log, endStreams }: Parts): Sessions {
  const listed = new Map(config.groups.map(({ name }) => [digestOf(name), name]));
  const ended = createRecent<true>(MAX_ENDED);

  async function save(response: ServerResponse, session: Session): Promise<void> {
    const { endsAt, refresh, ...rest } = session;
    const kept = { ...rest, refresh, groups: session.groups.map(digestOf).join("") };
    const bytes = await cookies.write(response, COOKIE, kept, endsAt);
    if (bytes <= SMALL_COOKIE_BYTES || refresh === undefined) return;
    const fields = { event: "LargeCookie", person: session.name, bytes };
    if (bytes <= MAX_COOKIE_BYTES)
      return log.warn("The proxy must accept 12 KiB of headers in an answer", fields);
    log.warn("The refresh token fits into no cookie, so ui.sessionMinutes applies", fields);
    const { trustedUntil } = refresh;
    await save(response, { ...rest, expiresAt: trustedUntil, endsAt: trustedUntil });
  }

  return {
    save,
    async of(request) {
      const kept = await cookies.read<Kept>(request, COOKIE);
      const groups = (kept?.groups.match(DIGESTS) ?? []).flatMap((one) => listed.get(one) ?? []);
      if (kept?.id === undefined || groups.length === 0) return undefined;
      const endsAt = kept.exp * 1_000;
      const { name, refresh, id, expiresAt } = kept;
      // The answer to a refresh can bring the cookie back after a sign-out.
      const signedOut = await cookies.read<{ id?: string }>(request, SIGNED_OUT);
      if (ended.has(id) || signedOut?.id === id) return undefined;
      return { id, name, groups, expiresAt, endsAt, ...(refresh && { refresh }) };
    },
    end(response, session) {
      cookies.remove(response, COOKIE);
      if (session === undefined) return;
      ended.set(session.id, true);
      endStreams(session.id);
    },
  };
}
