/** A replica whose clock and the API server's are far apart takes no ticks, and says so; the others go on. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { until } from "../../tools/until.ts";
import { startDateProxy } from "./date-proxy.ts";
import { nameFor, useWorld } from "./world.ts";

const world = useWorld();
const HOUR = 3_600_000;
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "lockedcron-clock-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.concurrent("a clock an hour ahead takes no tick of the future, until it is mended", async () => {
  await using lab = await world().lab();
  await using proxy = await startDateProxy(world().cluster.kubeconfigPath);
  const kubeconfig = join(folder, "behind-a-proxy.kubeconfig");
  writeFileSync(kubeconfig, proxy.kubeconfig);
  proxy.shift(-HOUR);
  const ahead = await lab.replica("ahead", { kubeconfig });
  // Without its Lease it ranks last, and waits until after the creationTimestamp. The proxy does not shift that one.
  await until("it has its Lease", async () =>
    /^lockedcron_replicas_live 1$/m.test(await ahead.metrics()),
  );
  const name = nameFor(lab.namespace, "job", ["ahead", "right"]);
  await lab.create(name);
  await lab.seen.until("its ledger", () => lab.seen.ledger(name));
  const said = await ahead.line("the clock is wrong", ({ event }) => event === "ClockSkew");
  expect(said.reason).toMatch(/is 3\d\d\d s ahead of the clock of the API server/);
  expect(await ahead.readyz()).toContain("ahead of the clock of the API server");
  expect(await ahead.metrics()).toMatch(/^lockedcron_clock_skew_seconds 3[56]\d\d/m);

  const right = await lab.replica("right");
  await lab.more(name, 2);
  expect(ahead.lines.filter(({ event }) => event === "Launched")).toEqual([]);
  await right.stop();
  proxy.shift(0);
  await ahead.ready();
  await ahead.line("launches", ({ event }) => event === "Launched");
  expect(await lab.violationsAtEnd()).toEqual([]);
  expect(await ahead.stop()).toBe(0);
});

it.concurrent("a replica whose requests all reach the one API server that is ahead starts nothing early", async () => {
  await using lab = await world().lab();
  await using proxy = await startDateProxy(world().cluster.kubeconfigPath);
  const kubeconfig = join(folder, "behind-a-balancer.kubeconfig");
  writeFileSync(kubeconfig, proxy.kubeconfig);
  const probes = new Set<number>();
  // Only each third new connection that asks for the time reaches a right server.
  proxy.shift(20_000, (connection, path) => {
    if (path !== "/version") return true;
    return probes.add(connection).size % 3 !== 0;
  });
  const replica = await lab.replica("a", { kubeconfig });
  await lab.create("job");
  await lab.more("job", 3);
  const launches = replica.lines.filter(({ event }) => event === "Launched");
  expect(launches.length).toBeGreaterThan(0);
  expect(
    launches.filter(({ time = "", tick = "" }) => Date.parse(time) < Date.parse(tick)),
  ).toEqual([]);
  const said = await replica.line(
    "reports the servers",
    ({ event }) => event === "ApiServerClocks",
  );
  expect(said.reason).toMatch(/they are (?:18|19|20) s apart/);
  expect(await replica.metrics()).toMatch(/^lockedcron_clock_skew_seconds 0$/m);
  expect(await lab.violationsAtEnd()).toEqual([]);
});
