/** The API server is a fake, because a real one neither keeps a status behind nor sends a signal between two requests. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { BACKFILL_ANNOTATION } from "../../src/api/names.ts";
import { addPast } from "../../src/domain/history/past-run.ts";
import { serializeLedger } from "../../src/domain/ledger/json.ts";
import { manualJobName } from "../../src/domain/manual/manual.ts";
import { aLedger, aLockedCronJob, at } from "../../tools/samples/objects.ts";
import { servingRequest } from "../../src/client/requests/repeated.ts";
import { call } from "../../tools/lab/call.ts";

const MAIN = join(import.meta.dirname, "../../src/cli/main.ts");
const hour = (n: number): number => Date.UTC(2024, 0, 1, n);
const annotations = {
  [BACKFILL_ANNOTATION]: JSON.stringify({ id: "old", from: at(hour(1)), to: at(hour(2)) }),
};
const after = [{ name: "load" }];
const { schedule: _, ...timeless } = aLockedCronJob({ after }).spec;
/** No status shows that the old backfill has begun. */
const JOBS = [
  aLockedCronJob({}, { name: "load", annotations }),
  aLockedCronJob({ after }, { name: "bill", annotations }),
  { ...aLockedCronJob({}, { name: "mail" }), spec: timeless },
];

/** Runs `backfill load`. The ledgers have the old backfill at `cursor`. */
function backfill(flags: string[], { cursor = hour(2), hangsUp = false } = {}) {
  const contents = serializeLedger(aLedger({ backfill: { id: "old", cursor } }));
  const ledger = { metadata: { name: "load" }, spec: { contents } };
  const words = ["backfill", "load", "--from", at(hour(5)), "--to", at(hour(5)), ...flags];
  return run(
    words,
    (plural) => (plural === "lockedcronjobs" ? JOBS : plural === "ledgers" ? [ledger] : []),
    { hangsUp },
  );
}

/** @param patch the body of a PATCH */
type ItemsOf = (plural?: string, patch?: string) => { metadata: { name: string } }[];

async function run(words: string[], itemsOf: ItemsOf, { hangsUp = false, now = Date.now } = {}) {
  const requests: string[] = [];
  let child: ChildProcess;
  await using server = createServer((request, response) => void answer(request, response));
  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = "" } = request;
    const path = /\/namespaces\/team\/([^?]*)/.exec(url)?.[1] ?? "";
    const [plural, name] = path.split("/");
    requests.push(`${method} ${path}`);
    if (hangsUp && method === "PATCH") child.kill("SIGHUP");
    const items = itemsOf(plural, method === "PATCH" ? await text(request) : undefined);
    const one = items.find(({ metadata }) => metadata.name === name) ?? items[0];
    const body = name === undefined ? { metadata: { resourceVersion: "1" }, items } : one;
    response.writeHead(body ? 200 : 404, { "content-type": "application/json" });
    response.end(JSON.stringify(body ?? { kind: "Status", code: 404, reason: "NotFound" }));
  }
  await once(server.listen(0, "127.0.0.1"), "listening");
  const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  await using folder = await mkdtempDisposable(join(tmpdir(), "downstream-"));
  const KUBECONFIG = join(folder.path, "config");
  await writeFile(
    KUBECONFIG,
    JSON.stringify({
      "current-context": "a",
      clusters: [{ name: "a", cluster }],
      users: [{ name: "a", user: {} }],
      contexts: [{ name: "a", context: { cluster: "a", user: "a", namespace: "team" } }],
    }),
  );
  async function inProcessOfItsOwn() {
    const env = { KUBECONFIG, NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] };
    child = spawn(process.execPath, [MAIN, ...words], { env });
    const [error, [code]] = await Promise.all([text(child.stderr!), once(child, "exit")]);
    return { code, error };
  }
  const { code, error } = await (hangsUp
    ? inProcessOfItsOwn()
    : call([...words, "--kubeconfig", KUBECONFIG], "", now));
  const patched = requests.filter((one) => one.startsWith("PATCH")).map((one) => one.split("/")[1]);
  return { code, error, requests, patched };
}

it("--downstream requests each job, although the statuses lag and the terminal is closed", async () => {
  expect(await backfill(["--downstream"], { hangsUp: true })).toMatchObject({
    code: 0,
    patched: ["load", "mail", "bill"],
  });
});

it("backfill takes from the ledger whether the last one is over", async () => {
  expect(await backfill([])).toMatchObject({ code: 0, patched: ["load"] });
  expect(await backfill([], { cursor: hour(1) })).toMatchObject({
    error: expect.stringContaining(`has still to start the runs from ${at(hour(2))}`),
    patched: [],
  });
});

it.each([
  [[], ["/load"]],
  [["--downstream"], ["/load", "", "/mail", "/bill"]],
])("the plan with %j reads the jobs that it needs once", async (flags, paths) => {
  const { code, requests } = await backfill(["--dry-run", ...flags]);
  const reads = requests.flatMap((one) => /^GET lockedcronjobs(.*)/.exec(one)?.[1] ?? []);
  expect({ code, reads }).toEqual({ code: 0, reads: paths });
});

it("retry --wait follows a job with inherited times whose status does not show the request", async () => {
  const object = { ...aLockedCronJob({}, { name: "mail" }), spec: timeless };
  const ended = { tick: hour(1), reason: "", replica: "a" };
  let past = addPast(undefined, { ...ended, outcome: "Failed", job: "mail-1" });
  let looks = 0;
  const result = await run(["retry", "mail", "--wait"], (plural, patch) => {
    if (patch !== undefined) Object.assign(object.metadata, JSON.parse(patch).metadata);
    const asked = object.metadata.annotations?.[BACKFILL_ANNOTATION];
    // The History is the last thing that a look reads.
    if (plural === "histories" && asked !== undefined && looks++ === 0) {
      const job = manualJobName("mail", { kind: "backfill", id: JSON.parse(asked).id }, hour(1));
      past = addPast(past, { ...ended, outcome: "Succeeded", job });
    }
    const ledger = {
      metadata: { name: "mail" },
      spec: { contents: serializeLedger(aLedger({ past })) },
    };
    return plural === "lockedcronjobs" ? [object] : plural === "ledgers" ? [ledger] : [];
  });
  expect(result.error).not.toContain("cancelled");
  expect({ code: result.code, looks }).toEqual({ code: 0, looks: 2 });
});

/** A ledger with one failed run. */
function failedMail(more = {}) {
  const past = addPast(undefined, {
    tick: hour(1),
    reason: "",
    replica: "a",
    outcome: "Failed",
    job: "mail-1",
  });
  return {
    metadata: { name: "mail" },
    spec: { contents: serializeLedger(aLedger({ past, ...more })) },
  };
}

it("retry --wait ends if the operator never takes the request", async () => {
  const object = { ...aLockedCronJob({}, { name: "mail" }), spec: timeless };
  const ledger = failedMail();
  let now = Date.now();
  const result = await run(
    ["retry", "mail", "--wait"],
    (plural, patch) => {
      if (patch !== undefined) Object.assign(object.metadata, JSON.parse(patch).metadata);
      return plural === "lockedcronjobs" ? [object] : plural === "ledgers" ? [ledger] : [];
    },
    { now: () => (now += 10_000) },
  );
  expect(result).toMatchObject({
    code: 1,
    error: expect.stringContaining("the operator has not taken the request"),
  });
});

/** The metadata of a job that `--downstream` has asked for one time. */
function requestedAfterLoad(name: string, tick: number) {
  const request = {
    id: "old",
    from: at(tick),
    to: at(tick),
    upstream: [{ name: "load", token: 1 }],
  };
  return { name, annotations: { [BACKFILL_ANNOTATION]: JSON.stringify(request) } };
}

it.each([
  ["serves the next repair", "Failed", undefined, "old"],
  ["does not if a success since then would count", "Succeeded", undefined, undefined],
  ["does not if it has passed the time", "Failed", { id: "old", cursor: hour(1) }, undefined],
] as const)("a follower's request %s", (_name, outcome, progress, expected) => {
  const bill = {
    object: aLockedCronJob({ after }, requestedAfterLoad("bill", hour(1))),
    ledger: aLedger(progress && { backfill: progress }),
    past: [],
  };
  const past = [{ tick: hour(1), token: 2, outcome, reason: "", replica: "a" }];
  const load = {
    records: { object: JOBS[0]!, ledger: aLedger(), past },
    times: [hour(1)],
    token: 2,
  };
  expect(servingRequest(bill, [hour(1)], [load], false)).toBe(expected);
});

it.each([[["retry", "mail"]], [["backfill", "mail", "--from", at(hour(1)), "--to", at(hour(1))]]])(
  "%j does not overwrite a request of --downstream that no status shows yet",
  async (words) => {
    const status = { resolvedSchedules: [{ schedule: "@hourly" }] };
    const object = {
      ...aLockedCronJob({}, requestedAfterLoad("mail", hour(2))),
      spec: timeless,
      status,
    };
    const runWith = (progress: object) =>
      run(words, (plural) =>
        plural === "lockedcronjobs" ? [object] : plural === "ledgers" ? [failedMail(progress)] : [],
      );
    expect(await runWith({})).toMatchObject({
      error: expect.stringContaining("backfill old has not begun"),
      patched: [],
    });
    expect(await runWith({ backfill: { id: "old", cursor: hour(2) } })).toMatchObject({
      patched: ["mail"],
    });
  },
);
