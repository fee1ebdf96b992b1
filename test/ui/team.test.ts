/** The page in the cluster: the chart's account and roles, a real provider, TLS, a path prefix and two replicas. */
import { readFile, writeFile } from "node:fs/promises";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished } from "vitest";
import { CONFIRMED_ANNOTATION, RESUME_ANNOTATION } from "../../src/api/names.ts";
import { requestAnnotation } from "../../src/client/requests/queue.ts";
import { userAnnotations } from "../../src/domain/requests/requested.ts";
import { resources } from "../../src/kube/kinds.ts";
import { MAX_OF_PERSON } from "../../src/web/team/impersonate.ts";
import { openCluster, type ControlPlaneCluster } from "../../tools/cluster/cluster.ts";
import { startBrowser } from "../../tools/lab/browser.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { CLIENT, logIn } from "../../tools/lab/oidc.ts";
import { openTeam, type Team, type UiReplica } from "../../tools/lab/team.ts";
import { until, PATIENCE_MS } from "../../tools/until.ts";
import { operatorIn } from "../crd/operated.ts";
import { excessOf } from "./pages.ts";
import {
  ACCOUNTS,
  askerOf,
  loginOf,
  MANY,
  newPhone,
  replicaHere,
  type Headers,
} from "./team-site.ts";
import { copyOf } from "./kubeconfigs.ts";
import { createKubeTransport, loadKubeConfig } from "../../src/kube/index.ts";
import { itInAll } from "../harness/long.ts";

const [SPACE, OTHER] = ["team-billing", "team-search"];
const HOUR = 3_600_000;
const OWN = `/cluster/apis/lockedcron.io/v1alpha1/namespaces/${SPACE}`;
const CORE = `/cluster/api/v1/namespaces/${SPACE}`;
const REPORT = `${OWN}/lockedcronjobs/report`;
const WATCH = `${OWN}/lockedcronjobs?watch=true`;
const SUSPEND = { spec: { suspend: true } };
const WHO = "/cluster/apis/authentication.k8s.io/v1/selfsubjectreviews";

const site = operatorIn(SPACE);
let cluster: ControlPlaneCluster;
let team: Team;
let browser: Browser;
let replicas: [UiReplica, UiReplica];
const cookies: Record<string, string> = {};

async function create(name: string, namespace = SPACE): Promise<void> {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = name;
    spec.schedule = "@manual";
    Object.assign(spec.jobTemplate.spec, { completions: 0, parallelism: 0 });
  });
  await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, namespace));
}

const ask = (method: string, path: string, headers: Headers, body?: object) =>
  askerOf(team, replicas[0]).ask(method, path, headers, body);

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
  await cluster.kubectl(["create", "namespace", OTHER]);
  const groups = [
    { name: "Büro billing", role: "operate", namespaces: [SPACE] },
    { name: "audit", role: "read", namespaces: ["*"] },
    { name: "search", role: "operate", namespaces: [OTHER] },
    ...MANY.map((name) => ({ name })),
  ];
  const logsUrl = "https://logs.example.com/?q={namespace}/{job}";
  [team, browser] = await Promise.all([
    openTeam(cluster, SPACE, { groups, logsUrl }, ACCOUNTS),
    startBrowser(),
    create("report"),
  ]);
  team.balancer.backends = replicas = await Promise.all([team.startReplica(), team.startReplica()]);
  for (const name of ["onCall", "viewer", "other"])
    cookies[name] = (await loginOf(browser, team, name)).cookie;
  const note = { metadata: { annotations: { note: "a" } } };
  await until(
    "the policies are in force",
    () => ask("PATCH", `${REPORT}?dryRun=All`, { cookie: cookies.onCall }, note),
    ({ said }) => said.includes("your role"),
  );
});
afterAll(async () => {
  await browser?.close();
  await team?.[Symbol.asyncDispose]();
});

describe("a login", () => {
  it.each<readonly [string, number, string]>([
    ["nameless", 403, "no usable name in the claim email"],
    ["unconfirmed", 403, "has not verified the address new@example.com"],
    ["groupless", 403, "has no claim groups"],
    ["unlisted", 403, "The provider has sent: &#34;system:masters&#34;"],
    ["unlisted", 403, "&#60;b&#62;x@example.com is in no group"],
    ...["audience", "issuer", "nonce", "expired", "signature"].map(
      (one) => [one, 502, "not valid"] as const,
    ),
  ])("gets nothing, and a page that says so: %s", async (account, status, text) => {
    expect(await loginOf(browser, team, account)).toMatchObject({
      status,
      cookie: "",
      said: expect.stringContaining(text),
    });
  });

  it("with 200 listed groups fits into a cookie that no script reads, and leads to no other site", async () => {
    const { cookies: set, cookie, at } = await loginOf(browser, team, "many");
    expect(set).toMatchObject([
      { httpOnly: true, secure: true, sameSite: "Lax", path: "/ops/cron/" },
    ]);
    // nginx takes 4 KB for all headers of an answer.
    expect(cookie.length).toBeLessThan(3_000);
    expect(at).toBe(`${team.url}/#/`);
    const { said } = await ask("POST", WHO, { cookie }, {});
    expect(said.match(/"lockedcron:a/g)).toHaveLength(199);
  });

  itInAll("fails with a wrong issuer or client secret, and the log names the setting", async () => {
    await using wrong = await replicaHere(team, (config) => ({
      ...config,
      oidc: { ...config.oidc, issuer: `${config.oidc.issuer}/realm` },
    }));
    expect((await askerOf(team, wrong).ask("GET", "/login", {})).status).toBe(502);
    expect(wrong.warnings.join()).toMatch(/ui.oidc.issuer \S+realm.*404/);
    const file = `${team.dir}/secrets/client-secret`;
    onTestFinished(() => writeFile(file, CLIENT.secret));
    await writeFile(file, "wrong");
    expect(await loginOf(browser, team, "onCall")).toMatchObject({ status: 502, cookie: "" });
    await until("it is logged", () =>
      replicas.some(({ lines }) => /invalid_client.*client-secret/.test(lines.join("\n"))),
    );
  });

  it("cannot be finished by another browser", async () => {
    const { status, said } = await ask("GET", "/callback?code=a&state=b", {});
    expect([status, said]).toEqual([400, expect.stringContaining("another browser")]);
  });

  it("acts with its listed groups alone, whatever the headers say", async () => {
    const forged = { "impersonate-group": "system:masters", "impersonate-user": "admin" };
    const { said } = await ask("POST", WHO, { cookie: cookies.onCall, ...forged }, {});
    expect(JSON.parse(said).status.userInfo).toEqual({
      username: "lockedcron:ui",
      groups: ["lockedcron:Büro billing", "system:authenticated"],
      extra: { "lockedcron.io/person": ["on-call@example.com"] },
    });
  });

  it("ends after 12 hours, when its group is no longer listed, and with a new cookie secret", async () => {
    const { cookie } = await loginOf(browser, team, "forEver");
    await using later = await replicaHere(team);
    await using fewer = await replicaHere(team, (config) => ({
      ...config,
      groups: config.groups.slice(1),
    }));
    const statusAt = async (replica: { host: string; port: number }) =>
      (await askerOf(team, replica).ask("GET", "/about", { cookie })).status;
    later.advance(11 * HOUR);
    expect([await statusAt(later), await statusAt(fewer)]).toEqual([200, 401]);
    later.advance(HOUR);
    expect(await statusAt(later)).toBe(401);
    const file = `${team.dir}/secrets/cookie-secret`;
    const before = await readFile(file);
    onTestFinished(() => writeFile(file, before));
    await writeFile(file, "n".repeat(32));
    expect(await statusAt(replicas[0])).toBe(401);
  });
});

it("the server's account has no right of its own, and cannot be anybody else", async () => {
  const list = (...as: string[]) =>
    cluster.kubectl(["get", "lcj", "-n", SPACE, ...as], { kubeconfig: `${team.dir}/kubeconfig` });
  expect(await list("--as=lockedcron:ui", "--as-group=lockedcron:audit")).toContain("report");
  for (const as of [
    [],
    ["--as=lockedcron:ui"],
    ["--as=admin", "--as-group=lockedcron:audit"],
    ["--as=lockedcron:ui", "--as-group=system:masters"],
  ]) {
    await expect(list(...as)).rejects.toThrow(/forbidden/i);
  }
});

it("a kubeconfig with several groups in as-groups can watch", async () => {
  const file = await copyOf(cluster, "two-groups", ({ users }) => {
    for (const { user } of users)
      Object.assign(user, { as: "a", "as-groups": ["b", "lockedcron:audit"] });
  });
  await using transport = createKubeTransport({
    config: () => loadKubeConfig({ file }),
    timeoutMs: PATIENCE_MS,
  });
  let said = "";
  const request = { method: "GET", path: REPORT.replace("/cluster", "") };
  await transport.stream(request, "watches", {
    data: (chunk) => void (said += Buffer.from(chunk).toString()),
  });
  expect(JSON.parse(said).metadata.name).toBe("report");
});

describe("each route", () => {
  /** With the answers for the team on call, a viewer of all namespaces, and another team. 404: allowed, but not there. */
  type Route = [method: string, path: string, answers: number[], body?: object];
  const lists = [
    ...["lockedcronjobs", "ledgers", "histories", "mutexes"].map((kind) => `${OWN}/${kind}`),
    `${CORE}/pods`,
    `${CORE}/events`,
  ];
  const missing = [
    `${OWN}/ledgers/none`,
    `${OWN}/histories/none`,
    `${CORE}/pods/none/log`,
    `/cluster/apis/batch/v1/namespaces/${SPACE}/cronjobs/none`,
  ];
  const review = { spec: { resourceAttributes: { verb: "get" } } };
  const ROUTES: Route[] = [
    ["GET", "/about", [200, 200, 200]],
    ...lists.flatMap((path): Route[] => [
      ["GET", path, [200, 200, 403]],
      ["WS", `${path}?watch=true`, [200, 200, 403]],
      ["GET", `${path.replace(`/namespaces/${SPACE}`, "")}?limit=1`, [403, 200, 403]],
    ]),
    ...missing.map((path): Route => ["GET", path, [404, 404, 403]]),
    ["WS", `${CORE}/pods/none/log`, [404, 404, 403]],
    ["GET", "/cluster/apis/coordination.k8s.io/v1/leases", [403, 403, 403]],
    ["GET", `/cluster/apis/batch/v1/namespaces/${SPACE}/jobs`, [200, 200, 403]],
    ["GET", REPORT, [200, 200, 403]],
    ["PATCH", `${REPORT}?dryRun=All`, [200, 403, 403], SUSPEND],
    ["PATCH", REPORT, [403, 403, 403], { spec: { schedule: "@daily" } }],
    ["PATCH", REPORT, [413, 413, 413], { metadata: { annotations: { a: "a".repeat(100_000) } } }],
    ["POST", WHO, [200, 200, 200], {}],
    [
      "POST",
      "/cluster/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
      [200, 200, 200],
      review,
    ],
    ["GET", `${CORE}/secrets`, [404, 404, 404]],
    ["DELETE", REPORT, [404, 404, 404]],
  ];

  async function answersTo(
    headers: Headers,
    replica: { host: string; port: number } = replicas[0],
    routes = ROUTES,
  ) {
    const answers: string[] = [];
    for (const [method, path, , body] of routes) {
      answers.push(
        `${method} ${path} ${(await askerOf(team, replica).ask(method, path, headers, body)).status}`,
      );
    }
    return answers;
  }
  const refused = (code: number, routes = ROUTES) =>
    routes.map(([method, path]) => `${method} ${path} ${method === "WS" ? 403 : code}`);

  // A new API server answers 429 until it has the cache of a kind.
  beforeAll(async () => {
    for (const path of lists) {
      await until(
        `${path} can be watched`,
        () => ask("WS", `${path}?watch=true`, { cookie: cookies.viewer }),
        ({ status }) => status !== 429,
      );
    }
  });

  it.each([
    ["onCall", 0],
    ["viewer", 1],
    ["other", 2],
  ])("gives %s what the API server allows", async (name, i) => {
    expect(await answersTo({ cookie: cookies[name] })).toEqual(
      ROUTES.map(([method, path, answers]) => `${method} ${path} ${answers[i]}`),
    );
  });

  it("refuses plain headers, a changed cookie, an expired login and one for another audience", async () => {
    const cookie = cookies.onCall ?? "";
    await using late = await replicaHere(team);
    await using foreign = await replicaHere(team, (config) => ({
      ...config,
      oidc: { ...config.oidc, clientId: "another" },
    }));
    late.advance(HOUR);
    const plain = {
      "x-forwarded-email": "on-call@example.com",
      "x-forwarded-groups": "audit",
      authorization: "Bearer a",
    };
    expect(await answersTo(plain)).toEqual(refused(401));
    expect(await answersTo({ cookie: `${cookie.slice(0, -10)}AAAAAAAAAA` })).toEqual(refused(401));
    expect(await answersTo({ cookie }, late)).toEqual(refused(401));
    expect(await answersTo({ cookie }, foreign)).toEqual(refused(401));
  });

  it("refuses another Host or Origin, and a change or a socket without an Origin", async () => {
    const cookie = cookies.onCall;
    const all: Route[] = [
      ...ROUTES,
      ["GET", "/", []],
      ["GET", "/login", []],
      ["GET", "/callback", []],
      ["POST", "/refresh", []],
      ["POST", "/logout", []],
    ];
    for (const wrong of [
      { host: "example.com" },
      { origin: "https://localhost" },
      { origin: "null" },
    ]) {
      expect(await answersTo({ cookie, ...wrong }, replicas[0], all)).toEqual(refused(403, all));
    }
    const changes = all.filter(([method]) => method !== "GET");
    expect(await answersTo({ cookie, origin: undefined }, replicas[0], changes)).toEqual(
      refused(403, changes),
    );
  });
});

it("the role operate may send the annotations that confirm, skip and retry open times", async () => {
  const { metadata } = await site.admin.get(resources.lockedCronJobs, {
    namespace: SPACE,
    name: "report",
  });
  const { uid } = metadata;
  const times = { uid, token: 0, from: HOUR, to: HOUR };
  const requests = [
    ...["Confirm", "GiveUp", "Skip", "Unskip"].map((action) => ({ action, note: "by hand" })),
    { policy: "Forbid", onlyOpen: true },
  ];
  for (const request of requests) {
    const asked = {
      [requestAnnotation("a", HOUR)]: JSON.stringify({ ...times, id: "a", ...request }),
    };
    const signed = userAnnotations(
      { metadata: { annotations: asked } },
      "on-call@example.com",
      uid,
    );
    expect(JSON.stringify(signed)).toContain("on-call@example.com");
    const annotations = {
      ...signed,
      [CONFIRMED_ANNOTATION]: "report-1",
      [RESUME_ANNOTATION]: "report-1",
    };
    const sendAs = async (cookie?: string) =>
      (await ask("PATCH", `${REPORT}?dryRun=All`, { cookie }, { metadata: { uid, annotations } }))
        .status;
    expect([await sendAs(cookies.onCall), await sendAs(cookies.viewer)]).toEqual([200, 403]);
  }
});

it("one person's sockets are limited, do not hinder another person, and end with the login", async () => {
  await using replica = await replicaHere(team);
  const { open, ask: askHere } = askerOf(team, replica);
  const opened = Array.from({ length: MAX_OF_PERSON }, () =>
    open(WATCH, { cookie: cookies.onCall }),
  );
  expect(new Set(await Promise.all(opened.map(({ status }) => status)))).toEqual(new Set([200]));
  expect((await askHere("WS", WATCH, { cookie: cookies.onCall })).status).toBe(429);
  expect((await askHere("WS", WATCH, { cookie: cookies.viewer })).status).toBe(200);
  opened[0]?.socket.close();
  await until("a place is free", () => replica.streams() < MAX_OF_PERSON);
  const plain = askHere("GET", WATCH, { cookie: cookies.onCall }).then(
    ({ status }) => status,
    () => "cut",
  );
  await until("a watch without a socket has it", () => replica.streams() === MAX_OF_PERSON);
  replica.advance(HOUR);
  expect(["cut", 401]).toContain(await plain);
  await until("all are closed", () =>
    opened.every(({ socket }) => socket.readyState === socket.CLOSED),
  );
});

describe("on a phone", () => {
  async function open(account: string, view: string): Promise<Page> {
    const context = await newPhone(browser);
    const errors: Error[] = [];
    context.on("weberror", (error) => errors.push(error.error()));
    onTestFinished(async () => {
      await context.close();
      expect(errors).toEqual([]);
    });
    const page = await context.newPage();
    await page.goto(team.url + view, { waitUntil: "commit" });
    await logIn(page, account);
    return page;
  }
  const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
  const menuOf = (page: Page) => page.getByLabel(/^Menu: /);

  it("a link leads through the login to the job, and the history names who has started its run", async () => {
    const page = await open("many", `/#/jobs/${SPACE}/report`);
    await button(page, "Run now").click();
    await page
      .getByRole("dialog")
      .getByRole("button", { name: /^(Run|Start)/ })
      .click();
    await page.getByText("jürgen@example.com (verified) with lockedcron-ui").first().waitFor();
    expect(await excessOf(page)).toBe(0);
    const log = await until(
      "the change is logged",
      () => replicas.flatMap(({ lines }) => lines).join("\n"),
      (text) => /"Changed".*"person":"jürgen/.test(text),
    );
    expect(log).not.toMatch(/eyJ/);
    expect(log).not.toContain(CLIENT.secret);

    const second = await page.context().newPage();
    await second.goto(team.url);
    await menuOf(second).click();
    await button(second, "Sign out").click();
    await page.getByRole("heading", { name: "You have signed out" }).waitFor();
    expect(await page.context().cookies(`${team.url}/`)).toMatchObject([
      { name: "__Secure-lockedcron-signed-out" },
    ]);
    await button(page, "Sign in").click();
    await logIn(page, "other");
    await page.getByText(`may not see the LockedCronJobs in namespace ${SPACE}`).waitFor();
  });

  itInAll(
    "the page starts by itself when the API server no longer refuses its server",
    async () => {
      const page = await open("onCall", "");
      await page.getByRole("link", { name: "report" }).first().waitFor();
      const json = { kind: "Status", code: 403, reason: "Forbidden", message: "not yet" };
      await page.route("**/about", (route) => route.fulfill({ status: 403, json }));
      await page.reload();
      await page.getByText("not yet. Trying again.").waitFor();
      await page.unrouteAll();
      await page.getByRole("link", { name: "report" }).first().waitFor();
    },
  );

  it("one view has both namespaces of a person, and names a third that is forbidden", async () => {
    await create("reindex", OTHER);
    const page = await open("both", "");
    const field = page.getByLabel("Add a namespace");
    await menuOf(page).click();
    await field.fill("Team X");
    await button(page, "Add").click();
    await page.getByText('"Team X" is not the name of a namespace').waitFor();
    await field.fill("team-x ");
    await button(page, "Add").click();
    await page.keyboard.press("Escape");
    expect(await field.isVisible()).toBe(false);
    const notice = page.getByText("Not included: the jobs in namespace team-x. You may not read");
    await page.reload();
    await notice.waitFor();
    for (const name of ["report", "reindex"])
      await page.getByRole("link", { name }).first().waitFor();
    await page.getByRole("link", { name: "Locks", exact: true }).click();
    await page.getByRole("heading", { name: "No run waits" }).waitFor();
    expect(await notice.isVisible()).toBe(true);
    await menuOf(page).click();
    await button(page, "Hide team-x").click();
    await notice.waitFor({ state: "detached" });
    await page.mouse.click(1, 1);
    expect(await field.isVisible()).toBe(false);
  });

  it("two tabs take turns to refresh at two replicas, and a note outlives the login", async () => {
    const page = await open("lasting", `/#/jobs/${SPACE}/report`);
    await button(page, "Suspend").click();
    await page.getByLabel("Note").fill("INC-7");
    const second = await page.context().newPage();
    await second.goto(team.url);
    await second.getByRole("link", { name: "report" }).first().waitFor();
    {
      await using one = await replicaHere(team);
      await using other = await replicaHere(team);
      onTestFinished(() => void (team.balancer.backends = replicas));
      for (const replica of [one, other]) replica.advance(HOUR / 4);
      await page.evaluate(
        `new Promise((held) => navigator.locks.request("lockedcron-refreshing",
          () => new Promise((release) => held(void (window.release = release)))))`,
      );
      team.balancer.backends = [one, other];
      team.balancer.disconnect();
      await until("both tabs wait for their turn", () =>
        page.evaluate("navigator.locks.query().then(({ pending }) => pending.length === 2)"),
      );
      await page.evaluate("release()");
      await create("after-refresh");
      await second.getByRole("link", { name: "after-refresh" }).first().waitFor();
      expect(await page.getByLabel("Note").inputValue()).toBe("INC-7");
      for (const replica of [one, other]) replica.advance(12 * HOUR);
      await page.getByText("Your note is there").waitFor();
      team.balancer.backends = replicas;
    }
    await button(page, "Sign in").click();
    await button(page, "Suspend").click();
    expect(await page.getByLabel("Note").inputValue()).toBe("INC-7");
  });

  itInAll(
    "a tab shows the person's namespace, survives the end of all replicas, and asks to sign in when the login expires",
    async () => {
      const page = await open("onCall", "");
      await page.getByRole("link", { name: "report" }).first().waitFor();
      const fresh = await team.startReplica();
      {
        await using next = await replicaHere(team);
        team.balancer.backends = [next];
        expect(
          await Promise.all([replicas[0].stop("SIGTERM"), replicas[1].stop("SIGKILL")]),
        ).toEqual([0, null]);
        await create("after-rollout");
        await page.getByRole("link", { name: "after-rollout" }).first().click();
        await button(page, "Run now").waitFor();
        next.advance(HOUR);
        await page.getByRole("heading", { name: "Your login has expired" }).waitFor();
        await until("its streams have ended", () => next.streams() === 0);
        team.balancer.backends = replicas = [fresh, fresh];
      }
      await button(page, "Sign in").click();
      await page.getByRole("heading", { name: "after-rollout" }).waitFor();
    },
  );
});
