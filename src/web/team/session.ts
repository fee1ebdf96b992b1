/** Who is signed in: from the provider's claims into a cookie, and back. */
import { hash } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Clock } from "../../base/clock.ts";
import { fieldAt } from "../../base/is-record.ts";
import { refusal } from "../answers.ts";
import type { Config } from "./config.ts";
import type { Cookies } from "./cookies.ts";
import type { Claims } from "./provider.ts";
import { quote } from "../../base/text.ts";

export interface Session {
  readonly name: string;
  /** Only those of ui.groups, and at least one. */
  readonly groups: readonly string[];
  /** ms */
  readonly expiresAt: number;
}

export interface Sessions {
  /** Rejects with a refusal that tells the person why the login gets nothing. */
  begin(response: ServerResponse, claims: Claims): Promise<Session>;
  of(request: IncomingMessage): Promise<Session | undefined>;
  end(response: ServerResponse): void;
}

const COOKIE = "session";
/** A session cannot be revoked singly, so a token for days does not count for that long. */
const LONGEST_MS = 12 * 3_600_000;
/** A browser keeps 4 KB of a cookie. So it has a digest of each listed group, and at most so many. */
const MAX_GROUPS = 250;
const digestOf = (group: string): string => hash("sha256", group, "base64url").slice(0, 8);
const DIGESTS = /.{8}/g;
/** What a header and the history take unchanged. */
const NAME = /^(?!\s)[^\p{Cc}\p{Cs}]{1,128}(?<!\s)$/u;

const denied = (message: string): Error => refusal(403, "Forbidden", message);

/** Enough to show how the provider writes groups, for example as paths or IDs. */
const SHOWN_GROUPS = 10;
const sampleOf = (groups: readonly unknown[]): string =>
  [
    ...groups.slice(0, SHOWN_GROUPS).map(quote),
    ...(groups.length > SHOWN_GROUPS ? ["…"] : []),
  ].join(", ") || "no group";

function nameIn(claims: Claims, { nameClaim }: Config["oidc"]): string {
  const name = claims[nameClaim];
  if (typeof name !== "string" || !NAME.test(name)) {
    throw denied(
      `Your login has no usable name in the claim ${nameClaim}. Ask your administrator to check ui.oidc.nameClaim.`,
    );
  }
  if (nameClaim === "email" && String(claims.email_verified) === "false") {
    throw denied(`Your provider has not verified the address ${name}. Verify it there.`);
  }
  return name;
}

export function openSessions(config: Config, cookies: Cookies, clock: Clock): Sessions {
  const listed = new Map(config.groups.map(({ name }) => [digestOf(name), name]));
  const { groupsClaim } = config.oidc;

  function groupsIn(claims: Claims, name: string): string[] {
    const claimed = fieldAt(claims, [groupsClaim]);
    if (claimed === undefined) {
      throw denied(
        `The login of ${name} has no claim ${groupsClaim}. Ask your administrator for a group, or to check that the provider sends this claim (ui.oidc.groupsClaim, ui.oidc.scopes).`,
      );
    }
    const own = new Set<unknown>([claimed].flat());
    const groups = [...listed.values()].filter((group) => own.has(group));
    if (groups.length === 0) {
      throw denied(
        `The user ${name} is in no group that may use this page. Ask your administrator to add one to ui.groups. The provider has sent: ${sampleOf([...own])}`,
      );
    }
    if (groups.length > MAX_GROUPS) {
      throw denied(
        `The user ${name} is in ${groups.length} groups of ui.groups, and a login holds ${MAX_GROUPS}. Ask your administrator to list fewer.`,
      );
    }
    return groups;
  }

  return {
    async begin(response, claims) {
      const name = nameIn(claims, config.oidc);
      const groups = groupsIn(claims, name);
      const expiresAt = Math.min(claims.exp * 1_000, clock.now() + LONGEST_MS);
      if (expiresAt <= clock.now()) {
        throw denied(
          "The provider's token has expired already. Ask your administrator to check the clocks.",
        );
      }
      await cookies.write(
        response,
        COOKIE,
        { name, groups: groups.map(digestOf).join("") },
        expiresAt,
      );
      return { name, groups, expiresAt };
    },
    async of(request) {
      const kept = await cookies.read<{ name: string; groups: string }>(request, COOKIE);
      const groups = (kept?.groups.match(DIGESTS) ?? []).flatMap((one) => listed.get(one) ?? []);
      if (kept === undefined || groups.length === 0) return undefined;
      return { name: kept.name, groups, expiresAt: kept.exp * 1_000 };
    },
    end: (response) => cookies.remove(response, COOKIE),
  };
}
