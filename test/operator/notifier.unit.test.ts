import { execFile } from "node:child_process";
import { once } from "node:events";
import type { RequestListener } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { inspect, promisify } from "node:util";
import { afterEach, expect, it } from "vitest";
import type { Condition, LockedCronJob } from "../../src/api/types.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import { createNotifier } from "../../src/operator/notifier/index.ts";
import { heartbeatOf } from "../../src/operator/notifier/messages.ts";
import type { Logger } from "../../src/telemetry/index.ts";
import { aLockedCronJob, HOUR, NOON } from "../../tools/samples/objects.ts";
import { openReceiver } from "../builders/receiver.ts";
import { until } from "../../tools/until.ts";

const KEY = "hush-hush";
/** Resumed at half past eleven. */
const owner: LockedCronJob = {
  ...aLockedCronJob({ heartbeat: true }),
  status: {
    conditions: [
      {
        type: "Suspended",
        status: "False",
        lastTransitionTime: "2026-01-01T11:30:00Z",
      } as Condition,
    ],
  },
};
const run = { tick: NOON, job: "report-1", token: 7, attempt: 1, replica: "a" };
const cleanUp: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of cleanUp.splice(0).toReversed()) await end();
});

async function receiver(answer?: RequestListener) {
  const opened = await openReceiver(answer);
  cleanUp.push(opened[Symbol.dispose]);
  return opened;
}

/** A replica that reports there. `said` has its log lines and events. */
function replica(config: { heartbeatUrl?: string; cloudEventsUrl?: string }) {
  const counts: string[] = [];
  const said: string[] = [];
  const notifier = createNotifier({
    config,
    cluster: "prod",
    log: {
      warn: (...line: unknown[]) => said.push(inspect(line, { depth: 9 })),
    } as unknown as Logger,
    metrics: { notification: ({ kind, outcome }) => counts.push(`${kind} ${outcome}`) },
    events: { event: (_owner, _type, reason, message) => said.push(`${reason}: ${message}`) },
  });
  cleanUp.push(() => notifier.stop(0));
  return {
    counts,
    said,
    stop: notifier.stop,
    started: (of = owner) => notifier.started({ owner: of, run: { ...run, reason: "Due" } }),
    past: (fields: Partial<PastRun>, of = owner, isRetried = false) =>
      notifier.past({
        isRetried,
        key: "team/report",
        owner: of,
        run: { outcome: "Succeeded", reason: "", ...run, ...fields },
      }),
  };
}

const missed = {
  outcome: "Missed",
  reason: "TooLate",
  count: 3,
  job: undefined,
} as unknown as PastRun;

it("a LockedCronJob with a heartbeat pings for the start, the success, the failure and missed runs", async () => {
  const { got, url } = await receiver();
  const { started, past } = replica({ heartbeatUrl: `${url}/${KEY}/{namespace}_{name}?create=1` });
  started(aLockedCronJob());
  started();
  past({ seconds: 12 });
  past({ seconds: 1, requested: { args: true } });
  past({ outcome: "Skipped", reason: "JobAlreadyActive" });
  past({ outcome: "Stopped", reason: "Replaced" });
  past({ ...missed, reason: "Superseded" });
  past({ ...missed, tick: NOON - HOUR });
  past({
    outcome: "Failed",
    reason: "BackoffLimitExceeded",
    exitCode: 137,
    exitReason: "OOMKilled",
  });
  past(missed);
  await until("four pings", () => got.length >= 4);
  const [, rid = ""] = got[0]?.url.split("rid=") ?? [];
  expect(rid).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}$/);
  const base = `/${KEY}/team_report`;
  expect(got.map((ping) => [ping.url, ping.body])).toEqual([
    [`${base}/start?create=1&rid=${rid}`, "Job report-1: Started, Due"],
    [`${base}?create=1&rid=${rid}`, "Job report-1: Succeeded, after 12 s"],
    [`${base}/fail?create=1&rid=${rid}`, "Job report-1: Failed, exit code 137, OOMKilled"],
    [`${base}/fail?create=1`, "3 runs up to 2026-01-01T12:00:00Z were missed: TooLate"],
  ]);
});

it("the heartbeat tells of a failure only if a person must act, and the CloudEvents tell of each", async () => {
  const [pings, events] = [await receiver(), await receiver()];
  const { past } = replica({ heartbeatUrl: `${pings.url}/{name}`, cloudEventsUrl: events.url });
  const inMinutes = (minutes: number) => new Date(Date.now() + minutes * 60_000).toISOString();
  const cleanup = (status = {}): LockedCronJob => ({
    ...owner,
    status: { ...owner.status, nextScheduleTimes: [inMinutes(5), inMinutes(10)], ...status },
  });
  const decisions = [
    {
      time: inMinutes(-26),
      scheduledTime: inMinutes(-26),
      decision: "Finished",
      outcome: "Failed",
    },
  ];
  past({ outcome: "Failed", job: "is-retried" }, owner, true);
  past({ outcome: "Stopped", reason: "StopRequested", job: "is-stopped" });
  past({ outcome: "Failed", job: "next-run-soon" }, cleanup());
  past({ outcome: "Failed", job: "fails-for-long" }, cleanup({ decisions }));
  past({ outcome: "Stopped", reason: "JobGone", job: "has-vanished" });
  await until("all is sent", () => events.got.length >= 5 && pings.got.length >= 2);
  expect(pings.got.map((ping) => [ping.url.split("?")[0], ping.body])).toEqual([
    ["/report/fail", "Job fails-for-long: Failed"],
    ["/report/fail", "Job has-vanished: Stopped, JobGone"],
  ]);
});

it("every LockedCronJob sends CloudEvents, and each replica gives an event the same id", async () => {
  const { got, url } = await receiver();
  for (const { started, past } of [1, 2].map(() => replica({ cloudEventsUrl: `${url}/sink` }))) {
    started(aLockedCronJob());
    past(
      {
        outcome: "Failed",
        reason: "DeadlineExceeded",
        startedAt: NOON,
        seconds: 9,
        requested: { unverifiedUser: "one" },
        stoppedBy: { unverifiedUser: "other" },
      },
      aLockedCronJob(),
    );
  }
  await until("two events of each replica", () => got.length === 4);
  const events = got.map(({ body }) => JSON.parse(body) as { id: string; type: string });
  expect(new Set(events.map(({ id }) => id))).toEqual(
    new Set(["report-1.owner-1.started", "report-1.owner-1.failed"]),
  );
  expect(got[0]).toMatchObject({
    url: "/sink",
    type: "application/cloudevents+json; charset=utf-8",
  });
  expect(events.find(({ type }) => type === "io.lockedcron.run.failed")).toEqual({
    specversion: "1.0",
    id: "report-1.owner-1.failed",
    source: "/clusters/prod/namespaces/team/lockedcronjobs/report",
    type: "io.lockedcron.run.failed",
    subject: "report-1",
    time: expect.stringMatching(/^\d{4}-.*Z$/) as string,
    datacontenttype: "application/json",
    data: {
      namespace: "team",
      name: "report",
      scheduled: "2026-01-01T12:00:00Z",
      started: "2026-01-01T12:00:00Z",
      reason: "DeadlineExceeded",
      seconds: 9,
      job: "report-1",
      token: 7,
      attempt: 1,
      replica: "a",
    },
  });
});

it("a receiver that was away gets the start before the success, and the log does not have its key", async () => {
  let away = 2;
  const { got, url } = await receiver((request, reply) => {
    if (away === 0) return reply.end();
    away--;
    // Once without an answer, and once with an error.
    return away === 1 ? request.socket.destroy() : reply.writeHead(503).end();
  });
  const { started, past, counts, said } = replica({ heartbeatUrl: `${url}/${KEY}/{uid}` });
  started();
  past({});
  await until("both pings were sent", () => counts.length === 2);
  const ends = got.map((ping) => ping.url.replace(/\?.*/, "").replace(`/${KEY}/owner-1`, ""));
  expect(ends).toEqual(["/start", "/start", "/start", ""]);
  expect(counts).toEqual(["heartbeat sent", "heartbeat sent"]);
  expect(said.join()).toContain("heartbeat not sent");
  expect(said.join()).not.toContain(KEY);
});

it("a receiver that never answers holds up neither the other one nor the end of the operator", async () => {
  const silent = await receiver(() => undefined);
  const { got, url } = await receiver();
  const { started, counts, said, stop } = replica({
    heartbeatUrl: silent.url,
    cloudEventsUrl: url,
  });
  started();
  await until("the other receiver has its event", () => got.length === 1 && counts.length === 1);
  await stop(0);
  expect(said.join()).toMatch(/before all heartbeats .*count: 1/s);
});

it("a redirect is not followed, and an event tells that the ping was refused", async () => {
  const inside = await receiver();
  const { url } = await receiver((_, reply) =>
    reply.writeHead(302, { location: inside.url }).end(),
  );
  const { started, counts, said } = replica({ heartbeatUrl: `${url}/${KEY}` });
  started();
  await until("the ping has failed", () => counts.length === 1);
  expect(counts).toEqual(["heartbeat failed"]);
  expect(inside.got).toEqual([]);
  expect(said.join()).toContain(
    "HeartbeatFailed: The heartbeat was refused: the receiver answered with status 302",
  );
  expect(said.join()).not.toContain(KEY);
});

it("without a URL for heartbeats, an event says so", () => {
  const { started, past, said } = replica({});
  started();
  past({});
  expect(said).toEqual([expect.stringMatching(/^HeartbeatFailed: spec.heartbeat has no effect/)]);
});

const named = (name: string, namespace = "team"): LockedCronJob => ({
  ...owner,
  metadata: { ...owner.metadata, namespace, name },
});

/** Where a success would go. Nothing is sent. */
const pingOf = (template: string, of: LockedCronJob): URL =>
  heartbeatOf(template, { owner: of, at: 0, what: "Succeeded", run: { ...run, reason: "" } }).url;

it.each([
  ["https://hc-ping.com/KEY/{namespace}_{name}", "/KEY/team_a_b?rid="],
  ["https://hc.example/KEY/{namespace}_{name}?create=1", "/KEY/team_a_b?create=1&rid="],
  [`https://hc.example/ping/${"k".repeat(22)}/{name}`, "k/a_b?rid="],
  ["https://hc.example/v1.0/{name}#service=healthchecks", "/v1.0/a_b?rid="],
  ["https://own.example/ping/{namespace}/{name}", "/ping/team/a.b?rid="],
  ["https://own.example/api/push/{name}#service=other", "/api/push/a.b?rid="],
  ["https://cronitor.link/p/KEY/{namespace}_{name}", "/p/KEY/team_a.b?state=complete"],
  ["https://kuma.example/api/push/KEY?status=up&msg=OK&ping=", "/KEY?status=up&msg=Job"],
])("with %s, the LockedCronJob a.b pings %s", (template, part) => {
  expect(pingOf(template, named("a.b")).href).toContain(part);
});

it("each name has its own valid slug at Healthchecks.io, and a valid one stays as it is", () => {
  const [namespace, long] = ["n".repeat(63), "x".repeat(49)];
  const slugOf = (name: string, host = "hc-ping.com") =>
    pingOf(`https://${host}/{namespace}_{name}?create=1`, named(name, namespace)).pathname.slice(1);
  const names = ["a.b", "a-b", "a--b", "ab", "a.b.c"].flatMap((name) => [name, long + name]);
  const slugs = names.map((name) => slugOf(name));
  for (const slug of slugs) expect(slug).toMatch(/^[a-z0-9_-]{1,100}$/);
  expect(new Set(slugs).size).toBe(names.length);
  expect(slugOf("x".repeat(36))).toBe(`${namespace}_${"x".repeat(36)}`);
  expect(slugOf(long, "hc.example")).toBe(`${namespace}_${long}`);
});

/** A service with one path, which accepts only GET. */
async function serviceAt(path: string) {
  const heard: Record<string, string>[] = [];
  const { url } = await receiver((request, reply) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
    if (request.method !== "GET" || pathname !== path) reply.statusCode = 404;
    else heard.push(Object.fromEntries(searchParams));
    reply.end();
  });
  return { url, heard };
}

it("Cronitor hears the state of a run in the query, and one series for its start and end", async () => {
  const { url, heard } = await serviceAt(`/p/${KEY}/team_report`);
  const { started, past, counts } = replica({
    heartbeatUrl: `${url}/p/${KEY}/{namespace}_{name}#service=cronitor`,
  });
  started();
  past({});
  past(missed);
  await until("three pings", () => counts.length === 3);
  expect(heard).toEqual([
    { state: "run", series: expect.any(String) as string, message: "Job report-1: Started, Due" },
    { state: "complete", series: heard[0]?.["series"], message: "Job report-1: Succeeded" },
    { state: "fail", message: "3 runs up to 2026-01-01T12:00:00Z were missed: TooLate" },
  ]);
});

it("Uptime Kuma hears only the end of a run, by the token of its LockedCronJob", async () => {
  const { url, heard } = await serviceAt(`/api/push/${KEY}`);
  const { started, past, counts, said } = replica({
    heartbeatUrl: `${url}/api/push/{token}#team/deleted=${KEY}2&team/report=${KEY}`,
  });
  for (const of of [named("new"), named("deleted"), owner]) {
    started(of);
    past({ seconds: 12 }, of);
  }
  past({ outcome: "Failed" });
  past({ seconds: 7_200 });
  await until("four pings", () => counts.length >= 4);
  expect(heard).toEqual([
    { status: "up", msg: "Job report-1: Succeeded, after 12 s", ping: "12000" },
    { status: "down", msg: "Job report-1: Failed" },
    { status: "up", msg: "Job report-1: Succeeded, after 7200 s", ping: "999999" },
  ]);
  expect(said.join()).toMatch(/add &team\/new=TOKEN.*status 404/s);
  expect(said.join()).not.toContain(KEY);
});

it("with NODE_USE_ENV_PROXY, the operator sends through HTTPS_PROXY", async () => {
  const { host } = new URL((await receiver()).url);
  let asked = "";
  await using proxy = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.once("data", (request) => {
      asked = String(request);
      socket.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
    });
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  // The client for Kubernetes loads another undici, which could replace the proxy of Node's `fetch`.
  const program = `
    import "./src/kube/transport/connections.ts";
    import { createPost } from "./src/operator/notifier/post.ts";
    await createPost({ after: () => () => {} }).send({ url: new URL("https://${host}") }).catch(() => {});`;
  const HTTPS_PROXY = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], {
    env: { NODE_USE_ENV_PROXY: "1", HTTPS_PROXY },
  });
  expect(asked).toContain(`CONNECT ${host}`);
});
