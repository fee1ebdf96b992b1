/** The life of a login: its refreshes, outages of the provider, and its end. */
import { hash, randomBytes } from "node:crypto";
import { EncryptJWT } from "jose";
import { describe, expect, it } from "vitest";
import { CLIENT } from "../../tools/lab/oidc.ts";
import { until } from "../../tools/until.ts";
import { ann, openLoginSite, ORIGIN, SECRETS } from "./login-site.ts";

async function signedIn(account = ann(["ops"]), values = {}) {
  const site = await openLoginSite(account, values);
  await site.logIn();
  return site;
}

describe("a login with a refresh token", () => {
  it("needs a refresh after five minutes, follows the groups, and ends after 12 hours", async () => {
    const site = await signedIn();
    site.advance(5);
    expect([await site.access(), await site.accessAfter(0)]).toEqual([401, "ops"]);
    site.accounts.ann = ann(["audit"]);
    expect([await site.accessAfter(714), await site.accessAfter(1)]).toEqual(["audit", 401]);
  });

  it.each([
    ["is removed", undefined],
    ["has no listed group", ann(["sales"])],
    ["has no group", ann(undefined)],
    ["becomes another", ann(["ops"], { wrong: { sub: "bob" } })],
  ])("ends when the person %s", async (_, account) => {
    const site = await signedIn();
    Object.assign(site.accounts, { ann: account });
    expect([await site.accessAfter(3), site.jar.size]).toEqual([401, 0]);
  });

  it("uses it once for parallel requests to a replica, and after a lost answer", async () => {
    const site = await signedIn();
    site.advance(3);
    const lose = () => site.ask("POST", "/refresh", { replica: 0, jar: new Map(site.jar) });
    await Promise.all([lose(), lose(), lose()]);
    expect([await site.accessAfter(0), await site.accessAfter(5)]).toEqual(["ops", "ops"]);
  });

  it("follows userinfo if no new ID token comes", async () => {
    const site = await signedIn();
    site.idp.alter = ({ body }) => void delete (body as { id_token?: string }).id_token;
    site.accounts.ann = ann(["audit"]);
    expect(await site.accessAfter(3)).toBe("audit");
    site.accounts.ann = ann(undefined);
    expect(await site.accessAfter(3)).toBe(401);
  });

  it("lasts as one without it if only the first ID token states groups", async () => {
    const site = await signedIn(ann(undefined, { wrong: { groups: ["ops"] } }), {
      sessionMinutes: 20,
    });
    site.idp.alter = ({ body }) => void delete (body as { id_token?: string }).id_token;
    expect([await site.accessAfter(19), await site.accessAfter(1)]).toEqual(["ops", 401]);
  });

  it.each(["/", "/token", "/jwks", "/me"])(
    "outlasts an outage of %s for ui.sessionMinutes, and goes on after it",
    async (path) => {
      const site = await signedIn(ann(["ops"], { isThin: true }), { sessionMinutes: 20 });
      site.idp.fault = { path, status: 503 };
      expect([await site.accessAfter(19), await site.accessAfter(1)]).toEqual(["ops", 401]);
      delete site.idp.fault;
      expect(await site.accessAfter(1)).toBe("ops");
    },
  );

  it.each([
    ["/token", 429, "too_many_requests", ["ops", "ops"]],
    ["/token", 401, "invalid_client", ["ops", "ops"]],
    ["/token", 500, "invalid_request", ["ops", 401]],
    ["/token", 400, "invalid_request", [401, 401]],
    ["/me", 401, "invalid_token", [401, 401]],
  ])("whose %s answers %i %s gives %j after 3 and 5 minutes", async (path, status, error, then) => {
    const site = await signedIn(ann(["ops"], { isThin: true }));
    site.idp.fault = { path, status, error };
    expect([await site.accessAfter(3), await site.accessAfter(2)]).toEqual(then);
  });

  it.each([
    [2_400, 4_096, 401],
    [6_000, 12_288, 401],
    [9_000, 4_096, "ops"],
  ])("of %i characters needs under %i bytes of headers", async (length, bytes, later) => {
    const site = await openLoginSite(ann(["ops"]));
    const token = randomBytes(length * 0.75).toString("base64url");
    site.idp.alter = ({ path, body }) => {
      if (path === "/token") Object.assign(body as object, { refresh_token: token });
    };
    expect((await site.logIn()).headerBytes).toBeLessThan(bytes);
    // The provider does not know this token, so 401 shows that the cookie has kept it.
    expect([await site.access(), await site.accessAfter(5)]).toEqual(["ops", later]);
    expect(site.jar.size).toBe(later === 401 ? 0 : 1);
    expect(site.lines.join().includes("LargeCookie")).toBe(length > 2_400);
  });
});

it.each([
  [0, 60],
  [240, 240],
])(
  "without a refresh token, ui.sessionMinutes %i gives %i minutes",
  async (sessionMinutes, minutes) => {
    const wrong = { exp: Math.floor(Date.now() / 1_000) + 600 };
    const site = await signedIn(ann(["ops"], { refreshes: false, wrong }), { sessionMinutes });
    expect([await site.accessAfter(minutes - 1), await site.accessAfter(1)]).toEqual(["ops", 401]);
  },
);

it("a cookie without the id of a login, which no sign-out could end, does not count", async () => {
  const exp = Math.floor(Date.now() / 1_000) + 3_600;
  const site = await openLoginSite(ann([]));
  const groups = hash("sha256", "ops", "base64url").slice(0, 8);
  const about = { iss: site.issuer, aud: `${CLIENT.id} ${ORIGIN}/`, sub: "session", exp };
  const cookie = await new EncryptJWT({ name: "ann", groups, ...about })
    .setProtectedHeader({ alg: "dir", enc: "A256GCM" })
    .encrypt(hash("sha256", SECRETS.cookie(), "buffer"));
  site.jar.set("__Host-lockedcron-session", cookie);
  expect(await site.accessAfter(1)).toBe(401);
});

describe("a sign-out", () => {
  it("makes the provider ask at the next login, and only then", async () => {
    const site = await signedIn(ann(["ops"], { refreshes: false }));
    await site.ask("POST", "/logout");
    expect([(await site.logIn()).wasAsked, (await site.logIn()).wasAsked]).toEqual([true, false]);
  });

  it("ends the streams of its replica at once, and those of another after five minutes", async () => {
    const site = await signedIn(ann(["ops"], { refreshes: false }));
    const [here, there] = [0, 1].map((replica) =>
      site.ask("GET", "/cluster/api/v1/pods?watch=true", { replica }),
    );
    await until("both are open", () => site.streams() === 2);
    await site.ask("POST", "/logout", { replica: 0 });
    expect(site.streams()).toBe(1);
    site.advance(5);
    await Promise.all([here, there]);
  });

  it("holds against a copy of the cookie, and against the late answer to a refresh", async () => {
    const site = await signedIn();
    const jar = new Map(site.jar);
    await site.ask("POST", "/logout", { replica: 0 });
    expect(await site.access({ replica: 0, jar })).toBe(401);
    expect(await site.access({ replica: 1, jar: new Map([...jar, ...site.jar]) })).toBe(401);
    await until("the token is revoked", () => site.lines.join().includes("SignedOut"));
    site.advance(5);
    expect((await site.ask("POST", "/refresh", { replica: 1, jar })).status).toBe(401);
  });
});

it("GET / at an IP address says ok and no more, and all else needs the right Host", async () => {
  const { ask } = await openLoginSite(ann([]));
  for (const host of ["127.0.0.1", "127.0.0.1:8080", "[::1]:8080"]) {
    expect(await ask("GET", "/", { host })).toMatchObject({ status: 200, said: "ok" });
    expect((await ask("GET", "/about", { host })).status).toBe(403);
  }
  expect((await ask("GET", "/", { host: "127.0.0.1.example.com" })).status).toBe(403);
});
