/** The API server is a fake, because a real one neither keeps a status behind nor sends a signal between two requests. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { BACKFILL_ANNOTATION } from "../../src/api/names.ts";
import { serializeLedger } from "../../src/domain/ledger/json.ts";
import { aLedger, aLockedCronJob, at } from "../../tools/samples/objects.ts";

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
async function backfill(flags: string[], { cursor = hour(2), hangsUp = false } = {}) {
  const contents = serializeLedger(aLedger({ backfill: { id: "old", cursor } }));
  const ledger = { metadata: { name: "load" }, spec: { contents } };
  const requests: string[] = [];
  await using server = createServer(({ method, url = "" }, response) => {
    const path = /\/namespaces\/team\/([^?]*)/.exec(url)?.[1] ?? "";
    const [plural, name] = path.split("/");
    requests.push(`${method} ${path}`);
    if (hangsUp && method === "PATCH") child.kill("SIGHUP");
    const items = plural === "lockedcronjobs" ? JOBS : plural === "ledgers" ? [ledger] : [];
    const one = items.find(({ metadata }) => metadata.name === name) ?? items[0];
    const body = name === undefined ? { metadata: { resourceVersion: "1" }, items } : one;
    response.writeHead(body ? 200 : 404, { "content-type": "application/json" });
    response.end(JSON.stringify(body ?? { kind: "Status", code: 404, reason: "NotFound" }));
  });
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
  const argv = [MAIN, "backfill", "load", "--from", at(hour(5)), "--to", at(hour(5)), ...flags];
  const child = spawn(process.execPath, argv, { env: { KUBECONFIG } });
  const [error, [code]] = await Promise.all([text(child.stderr), once(child, "exit")]);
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
