/** `lockedcron backfill`: writes an annotation, and the operator starts the runs of past times. */
import { readAllowed } from "../../client/records.ts";
import { backfillRequested } from "../../client/requests/backfill.ts";
import { backfillAnnotations } from "../../client/requests/queue.ts";
import type { Seen } from "../../client/view/runs.ts";
import type { Backfill } from "../../domain/manual/manual.ts";
import { parseInstant } from "../../domain/schedule/index.ts";
import { withCluster, type Cluster } from "../cluster/cluster.ts";
import {
  quote,
  type Mistake,
  type CommandSpec,
  type Call,
  type ExitCode,
  type Io,
} from "../framework/command.ts";
import { ID, idOf, read, readOrRequest } from "../cluster/request.ts";
import { CLUSTER, NAME } from "../framework/flags.ts";
import { dueUpTo } from "../../client/view/moved.ts";
import { undefinedIfForbidden } from "../../kube/errors.ts";
import { recordsOf } from "./history.ts";
import { FOR_PLAN, needsPlan, PLAN_FLAGS, requestRuns } from "./runs-again.ts";
import { historyIn } from "../../kube/history.ts";

/** A time that is further ahead is a mistake, whatever the job is. */
const YEAR_MS = 366 * 86_400_000;

export const backfill: CommandSpec = {
  example:
    "lockedcron backfill report --namespace team --from 2026-01-01T00:00:00Z --to 2026-01-31T23:59:59Z",
  details:
    "Starts one run for each scheduled time from --from to --to, the oldest first. It does so whether or not these times ran before, and says how many have succeeded. Up to 100 backfills and retries can wait; cancel ends one. A time that the schedule has still to start runs once. With businessDays, these are the unmoved times.",
  operand: NAME,
  flags: [
    {
      name: "from",
      value: "TIME",
      help: "First time, such as 2026-01-01T00:00:00Z.",
      required: true,
    },
    {
      name: "to",
      value: "TIME",
      help: "Last time, such as 2026-01-31T23:59:59Z. A time in the future means now.",
      required: true,
    },
    {
      name: "policy",
      value: "POLICY",
      help: "Forbid runs one at a time, and waits for active runs; on a job with concurrencyPolicy Allow, only until its next scheduled run. Allow starts all at once.",
      oneOf: ["Forbid", "Allow"],
      fallback: "Forbid",
    },
    ...PLAN_FLAGS,
    ID,
    ...CLUSTER,
  ],
  problems({ values: { from = "", to = "" } }, now) {
    const [first, last] = [parseInstant(from), parseInstant(to)];
    const isSwapped = (first ?? -Infinity) > (last ?? Infinity);
    return [
      from !== "" && notATime("from", from),
      to !== "" && notATime("to", to),
      isSwapped
        ? "--to is before --from. Swap them."
        : (first ?? -Infinity) > now + YEAR_MS && inTheFuture(from),
    ];
  },
  run: withCluster(requestBackfill),
};

async function requestBackfill(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const { from = "", to = "", policy = "Forbid" } = call.values;
  const [first, last, now] = [parseInstant(from) ?? NaN, parseInstant(to) ?? NaN, io.now()];
  // With businessDays, a time of the future may have run.
  const stored = last > now ? await undefinedIfForbidden(read(cluster, call)) : undefined;
  const latest = Math.max(now, stored === undefined ? now : dueUpTo(stored, now));
  if (first > latest) {
    io.error(`lockedcron backfill: ${inTheFuture(from)}\n`);
    return 2;
  }
  // The schedule starts the runs that are still to come. A backfill would start them again.
  if (last > latest) io.error(`--to: ${quote(to)} is in the future. Only past times run again.\n`);
  const range = { from: first, to: Math.min(last, latest) };
  const wanted = { id: idOf(call), ...range, policy: policy as Backfill["policy"] };
  const unchecked = backfillAnnotations(wanted);
  if (!needsPlan(call) && !(await readOrRequest(cluster, call, io, { id: wanted.id, unchecked })))
    return 0;
  const named = { ...cluster, name: call.operands[0] ?? "" };
  const downstream = call.switches.has("downstream") && ({ downstream: true } as const);
  const readNewest = async (): Promise<Seen> =>
    needsPlan(call)
      ? recordsOf(named, FOR_PLAN)
      : readAllowed(cluster.client, await read(cluster, call), historyIn);
  await requestRuns(named, call, io, readNewest, (seen) =>
    backfillRequested(
      seen,
      { ...wanted, ...downstream, to: Math.min(wanted.to, dueUpTo(seen.object, now)) },
      now,
    ),
  );
  return 0;
}

const inTheFuture = (from: string): string =>
  `--from: ${quote(from)} is in the future. Use a time that has passed.`;

export const notATime = (flag: string, text: string | undefined): Mistake =>
  parseInstant(text ?? "") === null &&
  `--${flag}: ${quote(text)} is not a time such as 2026-01-31T00:00:00Z.`;
