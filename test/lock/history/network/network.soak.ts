/** LOCK_HISTORY_MINUTES is the length of all mixed histories together. LOCK_HISTORY_SEED is the first seed. */
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ROOT } from "../../../../tools/ci/command.ts";
import { LAST_RELEASE, type ReleasedSource, sourceOf } from "../../stored/source.ts";
import { DNS_FAULTS, PROCESS_FAULTS, SERVER_FAULTS } from "./faults.ts";
import { type Client, runNetworkHistory } from "./run.ts";

const MINUTES = Number(process.env["LOCK_HISTORY_MINUTES"] ?? 60);
const FIRST = Number(process.env["LOCK_HISTORY_SEED"] ?? 1);
/** They wait most of the time, so they run side by side. */
const SEEDS = [0, 1, 2, 3].map((i) => FIRST + i);
const ALL_FAULTS = [DNS_FAULTS, SERVER_FAULTS, PROCESS_FAULTS];

let release: ReleasedSource;
beforeAll(() => {
  release = sourceOf(LAST_RELEASE);
});
afterAll(() => release[Symbol.dispose]());

const library = (name: string, root = ROOT): Client => ({
  name,
  entry: path.join(root, "src/lock/index.ts"),
  recovers: true,
  handsOver: true,
  trustsSignal: true,
});
const released = (): Client => library("release", release.dir);

it.concurrent.each(SEEDS)(
  "names, pauses and hand-overs never give a lock to two, also beside the last release, seed %i",
  async (seed) => {
    const { violations, stays, faults, mostLookUps } = await runNetworkHistory({
      seed,
      clients: [library("a"), library("b"), released(), library("c")],
      pods: seed % 2 === 0 ? 4 : 2,
      faults: ALL_FAULTS,
      durationMs: (MINUTES * 60_000) / SEEDS.length,
    });
    const count = (fact: (stay: (typeof stays)[number]) => boolean) => stays.filter(fact).length;
    const handed = count(({ how }) => how === "was handed");
    const ofRelease = count(({ client, token }) => client === "release" && token !== undefined);
    console.log(
      `seed ${seed}: ${faults} faults, ${stays.length} holds, ${handed} handed over, ${ofRelease} tokens of the release`,
    );
    expect(violations).toEqual([]);
    expect(Math.min(handed, ofRelease)).toBeGreaterThan(0);
    expect(mostLookUps).toMatchObject({ a: 1, b: 1 });
  },
);

it.concurrent("DNS alone takes no lock away", async () => {
  const clients = [library("a"), library("b")].map((one) => ({ ...one, handsOver: false }));
  const { violations, stays } = await runNetworkHistory({
    seed: FIRST,
    clients,
    pods: 0,
    faults: [DNS_FAULTS],
    durationMs: 120_000,
  });
  expect([violations, stays.filter(({ isLost }) => isLost)]).toEqual([[], []]);
  expect(stays.length).toBeGreaterThan(0);
});

it.each([
  ["a lock that was handed over is deleted", { handsOver: true }, /twice: \S+ was handed it/],
  [
    "the signal is late after a blocked event loop",
    { trustsSignal: true },
    /twice: \S+ acquired it/,
  ],
])("the histories find in 3fed74e7 that %s", async (_, use, violation) => {
  using faulty = sourceOf("3fed74e7");
  const avoiding = { handsOver: false, trustsSignal: false };
  const clients = ["a", "b", "c"].map((name) => ({
    ...library(name, faulty.dir),
    recovers: false,
    ...avoiding,
    ...use,
  }));
  const found: string[] = [];
  for (let seed = FIRST; found.length === 0 && seed < FIRST + 10; seed += 1) {
    const history = { seed, clients, pods: 2, faults: ALL_FAULTS, durationMs: 40_000 };
    found.push(...(await runNetworkHistory(history)).violations);
  }
  expect(found[0]).toMatch(violation);
});
