/**
 * What a run costs over its whole life: Job, pod, end, status, and the deletion of an old Job. Pods run on simulated nodes.
 *
 *   node bench/whole-life.ts [--n 200] [--minutes 1] [--order native,ours,ours,native] [--run-for 500ms] [--profile]
 *
 * In --order, "single" is the operator with one replica, and "no-redis" has the lock backend kubernetes.
 * Prints the ratios and writes bench/out/whole-life.json. docs/performance.md has the method.
 */
import { parseArgs } from "node:util";
import { running } from "./lib/cron.ts";
import { writeResult } from "./lib/out.ts";
import {
  alreadyExists,
  CONTENDERS,
  meanOf,
  orderOf,
  playRound,
  type Contender,
  type Plan,
  type Round,
} from "./lib/round.ts";
import { setUp, withoutRateLimit } from "./lib/setup.ts";
import { round } from "./lib/stats.ts";

const { values: flags } = parseArgs({
  options: {
    n: { type: "string", default: "200" },
    minutes: { type: "string", default: "1" },
    order: {
      type: "string",
      default: "native,ours,ours,native,native,ours,ours,native,native,ours",
    },
    "run-for": { type: "string", default: "500ms" },
    profile: { type: "boolean", default: false },
  },
});
const order = orderOf(flags.order, CONTENDERS);
const plan: Plan = {
  n: Number(flags.n),
  object: (kind, name, namespace) => running(kind, name, namespace, "* * * * *", flags["run-for"]),
  periodMs: 60_000,
  times: Number(flags.minutes),
  warmsUp: true,
};

await using s = await setUp({ mode: "simulated", profile: flags.profile });
await withoutRateLimit(s);
const rounds: Round[] = [];
for (const contender of order) rounds.push(await playRound(s, contender, plan));

const cpu = (contender: Contender, part: string): number =>
  meanOf(rounds, contender, (one) => one.cpu_seconds[part] ?? 0);
const ours = (part: string, itsPart = part): number =>
  round(cpu("ours", part) / cpu("native", itsPart), 2);
const statusWrites = ({ requests, runs }: Round): number =>
  (requests["PATCH lockedcronjobs/status 200"] ?? 0) / runs;
const result = {
  api_server_cpu_to_native: ours("apiServer"),
  etcd_cpu_to_native: ours("etcd"),
  replicas_cpu_to_controller_manager: ours("replicas", "controllerManager"),
  ...(order.includes("single") && {
    single_cpu_to_controller_manager: round(
      cpu("single", "replicas") / cpu("native", "controllerManager"),
      2,
    ),
  }),
  ...(order.includes("no-redis") && {
    no_redis_cpu_to_ours: Object.fromEntries(
      ["apiServer", "etcd", "replicas"].map((part) => [
        part,
        round(cpu("no-redis", part) / cpu("ours", part), 2),
      ]),
    ),
  }),
  status_writes_for_a_run: round(meanOf(rounds, "ours", statusWrites), 2),
  already_exists_percent: alreadyExists(rounds),
};
writeResult("whole-life.json", { ...result, rounds });
process.stdout.write(`${JSON.stringify(result, null, 2)}\n`);
