/**
 * LockedCronJobs of a company, with the past that they would have after weeks. Tests of the page, its screenshots and its benchmark use them.
 * The operator of the cluster runs them from then on.
 *
 *   node tools/samples/jobs.ts KUBECONFIG
 */
import { readFile } from "node:fs/promises";
import { keyOf } from "../../src/api/names.ts";
import { Reason } from "../../src/api/reasons.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../src/api/types.ts";
import { present } from "../../src/base/present.ts";
import { addRuns } from "../../src/domain/history/history.ts";
import { EMPTY_HISTORY } from "../../src/domain/formats/history.ts";
import type { Entry } from "../../src/domain/formats/ledger.ts";
import { parseLedger, serializeLedger } from "../../src/domain/formats/ledger-json.ts";
import { lineOf, type PastRun } from "../../src/domain/formats/past-run.ts";
import { asRanges, needsEachTime, withTimesOpen } from "../../src/domain/ledger/open-times.ts";
import type { OpenTimes } from "../../src/domain/formats/open-times.ts";
import { parseSpec } from "../../src/domain/schedule/index.ts";
import { objectWith } from "../../src/kube/history.ts";
import { hasReason, type KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { clientOf } from "../lab/fixture.ts";
import { until } from "../until.ts";

export interface Sample {
  /** `namespace/name`. */
  readonly key: string;
  readonly schedule: string;
  readonly timeZone?: string;
  /** How long its runs usually take, minutes. */
  readonly minutes: number;
  /** Each so-manieth run failed, counted from the newest. */
  readonly failsEach?: number;
  /** So many of the newest runs failed. */
  readonly failing?: number;
  /** How the container of a failed run ended. */
  readonly exit?: Pick<PastRun, "exitCode" | "exitReason">;
  /** The lines that the operator has kept of the newest run. */
  readonly log?: readonly string[];
  /** The newest run was missed for this reason. */
  readonly missed?: Reason;
  readonly spec?: Partial<LockedCronJobSpec>;
  /** In place of the runs that the fields above describe. */
  readonly past?: (sample: Sample, now: number) => PastRun[];
  /** What its pods do. */
  readonly command?: string;
}

const BERLIN = "Europe/Berlin";

export const SAMPLES: readonly Sample[] = [
  {
    key: "billing/invoices",
    schedule: "0 2 * * *",
    timeZone: BERLIN,
    minutes: 42,
    failing: 2,
    command: "invoices --send",
    log: [
      "18,204 of 19,377 invoices sent",
      "mail.billing.svc:587: connection refused",
      "giving up",
    ],
  },
  { key: "billing/payment-reminders", schedule: "30 8 * * 1-5", timeZone: BERLIN, minutes: 6 },
  { key: "billing/currency-rates", schedule: "*/15 * * * *", minutes: 0.4, failsEach: 40 },
  { key: "billing/month-end", schedule: "0 4 L * *", timeZone: BERLIN, minutes: 95 },
  {
    key: "data/warehouse-load",
    schedule: "0 1 * * *",
    minutes: 130,
    missed: Reason.MutexBusy,
    spec: { lock: { mutexes: ["warehouse"], waitSeconds: 3_600 } },
  },
  {
    key: "data/warehouse-vacuum",
    schedule: "30 0 * * *",
    minutes: 115,
    spec: { lock: { mutexes: ["warehouse"] } },
  },
  { key: "data/daily-report", schedule: "0 6 * * *", timeZone: BERLIN, minutes: 18, failsEach: 17 },
  { key: "data/clean-up", schedule: "H H(0-5) * * *", minutes: 3 },
  { key: "ops/database-backup", schedule: "0 3 * * *", minutes: 35 },
  { key: "ops/certificate-check", schedule: "0 */6 * * *", minutes: 0.2 },
  {
    key: "ops/log-rotation",
    schedule: "*/30 * * * *",
    minutes: 1.5,
    spec: { suspend: true },
  },
  { key: "ops/heartbeat", schedule: "* * * * *", minutes: 0.1, command: "echo alive; sleep 5" },
  {
    key: "shop/stock-sync",
    schedule: "*/5 * * * *",
    minutes: 2,
    command: 'for i in $(seq 120); do echo "warehouse $i: 480 products"; sleep 1; done',
  },
  { key: "shop/newsletter", schedule: "0 9 * * 2", timeZone: "America/New_York", minutes: 25 },
  {
    key: "shop/price-import",
    schedule: "*/10 * * * *",
    minutes: 1,
    failing: 5,
    command: "echo 'reading prices.csv'; sleep 2; echo 'line 381: price is missing' >&2; exit 3",
  },
  { key: "shop/sitemap", schedule: "15 */2 * * *", minutes: 4 },
];

/** All of them in one namespace, for a test file. */
export const samplesIn = (namespace: string): Sample[] =>
  SAMPLES.map((sample) => ({ ...sample, key: sample.key.replace(/^[^/]+/, namespace) }));

export function objectOfSample({ key, schedule, timeZone, spec, command }: Sample): LockedCronJob {
  const [namespace = "", name = ""] = key.split("/");
  const object = {
    apiVersion: resources.lockedCronJobs.apiVersion,
    kind: resources.lockedCronJobs.kind,
    metadata: { namespace, name, labels: { team: namespace } },
    spec: {
      // A later job of a pipeline has these times from the first one.
      ...(spec?.after === undefined && present({ schedule, timeZone })),
      ...spec,
      jobTemplate: {
        spec: {
          backoffLimit: 0,
          template: {
            spec: {
              restartPolicy: "Never",
              containers: [
                {
                  name: "main",
                  image: "busybox:1.36",
                  command: ["sh", "-c", command ?? "echo done"],
                },
              ],
            },
          },
        },
      },
    },
  };
  return object as unknown as LockedCronJob;
}

/** Between 0 and 1, always the same for the same number. */
const chance = (n: number): number => Math.abs(Math.sin(n * 12.9898) * 43_758.5453) % 1;

/** The newest runs before now, the oldest first. */
export function pastRuns(sample: Sample, count: number, now: number): PastRun[] {
  const { key, minutes, failing = 0, failsEach = Infinity, missed, exit } = sample;
  const { after: _, ...spec } = sample.spec ?? {};
  const parsed = parseSpec(objectOfSample({ ...sample, spec }).spec, key);
  if (!parsed.ok) throw new Error(parsed.message);
  const from = now - 500 * 86_400_000;
  const ticks: number[] = [];
  for (let last = now; ticks.length < count;) {
    const tick = parsed.schedule.lastFire(from, last - 1);
    if (tick === null) break;
    ticks.push(tick);
    last = tick;
  }
  return ticks
    .map((tick, n): PastRun => {
      const replica = `lockedcron-6d5f8b7c9-${["x2x4k", "m7vqd", "9kzfp"][n % 3]}`;
      if (n === 0 && missed !== undefined)
        return { tick, outcome: "Missed", reason: missed, replica };
      const isFailed = n < failing || (n + 1) % failsEach === 0;
      const failed = { reason: "BackoffLimitExceeded", exitCode: 1, exitReason: "Error", ...exit };
      return {
        tick,
        ...(isFailed ? { outcome: "Failed", ...failed } : { outcome: "Succeeded", reason: "" }),
        startedAt: tick + 1_000,
        seconds: Math.max(1, Math.round(minutes * 60 * (0.8 + 0.4 * chance(tick / 60_000)))),
        attempt: 1,
        token: count - n,
        replica,
        job: `${key.split("/")[1]}-${tick / 60_000}`,
      };
    })
    .toReversed();
}

/** Creates them, and writes their past as the operator would. */
export async function createSamples(
  client: KubeClient,
  samples: readonly Sample[],
  { runs = 100, now = Date.now() } = {},
): Promise<void> {
  for (const namespace of new Set(samples.map(({ key }) => key.split("/")[0] ?? ""))) {
    const body = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } };
    await client.raw({ method: "POST", path: "/api/v1/namespaces", body }).catch(unlessThere);
  }
  await Promise.all(
    samples.map(async (sample) => {
      await client.create(resources.lockedCronJobs, objectOfSample(sample)).catch(unlessThere);
      await writePast(client, sample, sample.past?.(sample, now) ?? pastRuns(sample, runs, now));
    }),
  );
}

function unlessThere(error: unknown): void {
  if (!hasReason(error, "AlreadyExists")) throw error;
}

/** As the operator would. It has created the ledger. */
export async function writePast(
  client: KubeClient,
  { key, log, spec = {} }: Pick<Sample, "key" | "log" | "spec">,
  runs: readonly PastRun[],
): Promise<void> {
  const [namespace = "", name = ""] = key.split("/");
  const lines = runs.map(lineOf);
  const job = runs.at(-1)?.job ?? "";
  const logs = log === undefined ? [] : [{ job, container: "main", text: log.join("\n") }];
  const consecutive = runs.length - 1 - runs.findLastIndex(({ outcome }) => outcome !== "Failed");
  await until(`the ledger of ${key} has its past`, async () => {
    try {
      const record = await client.get(resources.ledgers, { namespace, name });
      const parsed = parseLedger(record.spec.contents);
      if (!parsed.ok) return false;
      const { ledger } = parsed;
      const past = { count: lines.length, lines: lines.slice(-10) };
      const open = runs.flatMap(({ tick, outcome }, i) =>
        outcome === "Failed" && runs.findLastIndex((run) => run.tick === tick) === i
          ? [{ tick, previous: runs[i - 1]?.tick }]
          : [],
      );
      const list: OpenTimes = { since: (runs[0]?.tick ?? 1) - 1 };
      const contents = serializeLedger({
        ...ledger,
        ...(needsEachTime({ spec }) && {
          openTimes: withTimesOpen(list, asRanges(open, "Failed")),
        }),
        past,
        consecutiveFailures: consecutive,
        decisions: [...ledger.decisions, ...saidOf(runs.at(-1))],
      });
      const kept = { ...addRuns(EMPTY_HISTORY, lines), logs };
      const object = await objectWith(kept, keyOf(namespace, name), ledger.owner, undefined);
      // ORDER: the operator reads the History as soon as the ledger has lines. Without it, all but the last ten runs stay unknown.
      await client.create(resources.histories, object).catch(unlessThere);
      await client.update(resources.ledgers, { ...record, spec: { ...record.spec, contents } });
      return true;
    } catch (error) {
      if (hasReason(error, "NotFound", "Conflict")) return false;
      throw error;
    }
  });
}

/** What the operator says of a run that waited an hour for a mutex. */
function saidOf(run: PastRun | undefined): Entry[] {
  if (run?.reason !== Reason.MutexBusy) return [];
  const { tick, reason, replica } = run;
  const holder = `warehouse-vacuum-${tick / 60_000 - 30}`;
  const message = `mutex data/warehouse is held by Job ${holder} of data/warehouse-vacuum`;
  return [{ at: tick + 3_600_000, tick, decision: "Missed", reason, message, replica }];
}

if (import.meta.main) {
  await using client = clientOf(await readFile(process.argv[2] ?? "", "utf8"));
  await createSamples(client, SAMPLES);
}
