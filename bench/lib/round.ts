/** One round of a comparison: the objects of one contender in a new namespace, measured over some scheduled times. */
import type { LockedCronJob } from "../../src/api/types.ts";
import type { KubeObject } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { memoryMb } from "../../tools/lab/limits.ts";
import { measureCpu } from "./cpu.ts";
import { KINDS, type Kind } from "./cron.ts";
import { inParallel, until, watchJobs } from "./jobs.ts";
import { say } from "./out.ts";
import { countRequests, type Requests } from "./requests.ts";
import { processesOf, scaleReplicas, type Setup } from "./setup.ts";
import { quantile, round } from "./stats.ts";

/** The CronJob controller, and the operator with three replicas, with one, and with three that have no Redis. */
export const CONTENDERS = ["native", "ours", "single", "no-redis"] as const;
export type Contender = (typeof CONTENDERS)[number];

const REPLICAS: Readonly<Record<Contender, number>> = {
  native: 0,
  ours: 3,
  single: 1,
  "no-redis": 3,
};

export interface Plan {
  n: number;
  object(kind: Kind, name: string, namespace: string): KubeObject;
  /** Between two scheduled times of the objects. */
  periodMs: number;
  /** So many scheduled times are measured. */
  times: number;
  /** One scheduled time before them is not measured. Otherwise they begin when the operator has nothing left to do. */
  warmsUp?: boolean;
}

export interface Round {
  contender: Contender;
  runs: number;
  /** From the scheduled time until a watch shows the Job. */
  p50_ms: number;
  p99_ms: number;
  /** The mean over the scheduled times. */
  last_ms: number;
  cpu_seconds: Record<string, number>;
  /** The most that one of them has had. */
  replica_mb: number;
  requests: Requests;
}

/** The value of --order. */
export function orderOf<C extends string>(list: string, known: readonly C[]): C[] {
  return list.split(",").map((name) => {
    const contender = known.find((one) => one === name);
    if (contender !== undefined) return contender;
    throw new Error(`--order has "${name}". Use one of ${known.join(", ")}`);
  });
}

export async function playRound(s: Setup, contender: Contender, plan: Plan): Promise<Round> {
  const { n, periodMs, times, warmsUp = false } = plan;
  const namespace = `${contender}-${Date.now().toString(36)}`;
  await prepare(s, contender, namespace, plan);
  if (REPLICAS[contender] > 0 && !warmsUp) await settled(s, namespace);
  const jobs = await watchJobs(s.client, namespace);
  // A measured period begins before its runs, with all that is done ahead of them.
  const aheadMs = warmsUp ? periodMs / 3 : 500;
  const first = Math.ceil((Date.now() + (warmsUp ? periodMs : 3_000)) / periodMs) * periodMs;
  const end = first + times * periodMs;
  say(`${contender}: ${n} objects, measured from ${new Date(first).toISOString()}`);
  await until(first - aheadMs);
  const requests = await countRequests(s.cluster);
  const processes = processesOf(s);
  const cpu = measureCpu(processes);
  s.profileApiServer(namespace, times * periodMs - periodMs / 3);
  await until(end - Math.max(aheadMs, periodMs / 3));
  const used = {
    cpu_seconds: cpu(),
    replica_mb: Math.max(0, ...(processes["replicas"] ?? []).map((pid) => memoryMb(pid, "VmHWM"))),
    requests: await requests(),
  };
  await jobs.stop();
  await s.cluster.kubectl([
    "delete",
    "namespace",
    namespace,
    `--wait=${String(periodMs >= 60_000)}`,
  ]);
  const seen = jobs.seen.filter(({ tick }) => tick >= first && tick < end);
  if (seen.length !== n * times)
    throw new Error(`${contender} has started ${seen.length} of ${n * times} runs`);
  const delays = (some: typeof seen): number[] => some.map(({ at, tick }) => at - tick);
  const lasts = [...Map.groupBy(seen, ({ tick }) => tick).values()].map((some) =>
    quantile(delays(some), 1),
  );
  const result = {
    contender,
    runs: seen.length,
    p50_ms: quantile(delays(seen), 0.5),
    p99_ms: quantile(delays(seen), 0.99),
    last_ms: round(lasts.reduce((a, b) => a + b) / times, 0),
    ...used,
  };
  say(textOf(result));
  return result;
}

/** Each round has new replicas, or none. */
async function prepare(
  s: Setup,
  contender: Contender,
  namespace: string,
  { n, object }: Plan,
): Promise<void> {
  await scaleReplicas(s, 0);
  await scaleReplicas(s, REPLICAS[contender], contender !== "no-redis");
  await s.cluster.kubectl(["create", "namespace", namespace]);
  const kind = contender === "native" ? "native" : "ours";
  await inParallel(n, 16, (i) =>
    s.client.create(KINDS[kind], object(kind, `${contender}-${i}`, namespace)),
  );
}

/** Until each LockedCronJob has its ledger, and its first status with the verdict on its template. */
export async function settled({ client }: Setup, namespace: string): Promise<void> {
  const isKnown = ({ status }: LockedCronJob): boolean =>
    status?.conditions?.some(({ type }) => type === "TemplateAccepted") === true;
  for (;;) {
    const { items } = await client.list(resources.lockedCronJobs, { namespace });
    const ledgers = await client.list(resources.ledgers, { namespace });
    const filled = ledgers.items.filter(({ spec }) => spec.contents !== undefined);
    if (items.every(isKnown) && filled.length === items.length) return;
    await until(Date.now() + 2_000);
  }
}

export function textOf({ requests, ...rest }: Pick<Round, "requests" | "runs">): string {
  const often = Object.entries(requests).filter(([, count]) => count >= rest.runs / 50);
  return `${JSON.stringify(rest)}\n  for each run: ${often.map(([what, count]) => `${round(count / rest.runs, 2)} ${what}`).join(", ")}`;
}

/** The mean of a figure over the rounds of one contender. */
export function meanOf<R extends { contender: string }>(
  rounds: readonly R[],
  contender: R["contender"],
  figure: (one: R) => number,
): number {
  const own = rounds.filter((one) => one.contender === contender);
  return own.reduce((sum, one) => sum + figure(one), 0) / own.length;
}

/** Of all POSTs of a Job by the operator, in percent. */
export function alreadyExists(rounds: readonly Round[]): number {
  const posts = (code: number): number =>
    meanOf(rounds, "ours", ({ requests }) => requests[`POST jobs ${code}`] ?? 0);
  return round((100 * posts(409)) / (posts(409) + posts(201)), 2);
}
