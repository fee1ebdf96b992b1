/** What a move has to know of the cluster, and wait for. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ConditionType } from "../../../api/reasons.ts";
import { conditionOf } from "../../../domain/objects/conditions.ts";
import { viewOf } from "../../../domain/job/job.ts";
import { parseLedger } from "../../../domain/formats/ledger-json.ts";
import { parseTime } from "../../../base/text.ts";
import { handOverAt } from "../../../domain/ledger/backlog.ts";
import { Refusal } from "../../../domain/requests/change.ts";
import type { CronJob } from "../../../api/cron-job.ts";
import type { Condition, LockedCronJob } from "../../../api/types.ts";
import type { ResourceType } from "../../../kube/index.ts";
import { isAllowed } from "../../../kube/auth/rights.ts";
import { cronJobs, jobs, ledgers, lockedCronJobs, type Named } from "../../cluster/cluster.ts";
import type { Io } from "../../framework/command.ts";
import type { Loss } from "../convert/fields.ts";
import type { RetryNote } from "../convert/retries.ts";

export interface Move extends Named {
  io: Pick<Io, "out" | "error" | "now">;
}

/** The two objects of a move, as far as they exist. */
export interface Pair {
  cronJob: CronJob | undefined;
  locked: LockedCronJob | undefined;
}

export interface Step {
  text: string;
  /** A few words for the table of many. */
  effect?: string;
  /** What people should know before they do it. */
  notes?: readonly string[];
  /** What a CronJob cannot do. The notes say it, too. */
  lost?: readonly Loss[];
  /** What becomes of Kubernetes' retries. The notes say it, too. */
  retries?: RetryNote | undefined;
  /** Throws what would keep the move from ending. All checks come before the first act, and change nothing. */
  check?(): Promise<unknown>;
  /** Only for --dry-run: throws what the operator would probably find. */
  trial?(): Promise<unknown>;
  act(): Promise<unknown>;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const LOOK_MS = 1_000;
/** Until then, a replica that watches the namespace has answered. */
const ANSWER_MS = 60_000;

interface Question {
  /** The condition that answers it. */
  type: ConditionType;
  isAnswer(condition: Condition, object: LockedCronJob): boolean;
  /** Ends the sentence "the operator cannot …". */
  what: string;
  /** The condition that explains a failure. */
  why?: ConditionType;
  /** What works without an operator. */
  otherWay?: string;
}

/** Waits until the operator has seen the LockedCronJob as it is, and says what is wanted. */
export async function answerTo(
  { client, namespace, name, io }: Move,
  { type, isAnswer, what, why = type, otherWay }: Question,
): Promise<LockedCronJob> {
  const until = io.now() + ANSWER_MS;
  for (;;) {
    const object = await client.get(lockedCronJobs, { namespace, name });
    const condition = conditionOf(object, type);
    const isSeen =
      condition !== undefined && condition.observedGeneration === object.metadata.generation;
    if (isSeen && isAnswer(condition, object)) return object;
    if (io.now() > until && isSeen) {
      throw new Error(`the operator cannot ${what}: ${conditionOf(object, why)?.message}`);
    }
    if (io.now() > until) {
      throw new Error(
        `no replica of the operator has seen LockedCronJob ${name} for a minute. Does one run, and watch namespace ${namespace}? ` +
          `Start the operator, and repeat this command${otherWay === undefined ? "" : `. ${otherWay}`}`,
      );
    }
    await sleep(LOOK_MS);
  }
}

export const isTrue = ({ status }: Condition): boolean => status === "True";

/** Waits until no replica can start a run any more. A job without a valid schedule must not take the place of a CronJob that runs. */
export const isSuspended = (move: Move): Promise<LockedCronJob> =>
  answerTo(move, {
    type: "Suspended",
    isAnswer: (suspended, object) =>
      isTrue(suspended) && conditionOf(object, "ScheduleValid")?.status !== "False",
    what: `suspend LockedCronJob ${move.name}`,
    why: "Ready",
  });

/** Waits until no run is active. `active` names their Jobs. */
export async function haveEnded({ io }: Move, active: () => Promise<string[]>): Promise<void> {
  const told = new Set<string>();
  for (;;) {
    const names = await active();
    if (names.length === 0) return;
    for (const name of names) {
      if (!told.has(name)) await io.out(`   Job ${name} is still running.\n`);
      told.add(name);
    }
    await sleep(LOOK_MS);
  }
}

export async function activeJobsOf(
  { client, namespace }: Move,
  cronJob: CronJob,
): Promise<string[]> {
  const { items } = await client.list(jobs, { namespace });
  return items
    .filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid }) => uid === cronJob.metadata.uid),
    )
    .map(viewOf)
    .filter(({ outcome }) => outcome === undefined)
    .map(({ name }) => name);
}

/** Also those whose Job is still to be created. */
export async function activeRunsOf(move: Move): Promise<string[]> {
  const { status } = await move.client.get(lockedCronJobs, move);
  return (status?.active ?? []).map(({ name }) => name);
}

/** The last scheduled time of the CronJob, ms. Its status can be older than its newest Job. Without a run, its creation. */
export async function lastTimeOf({ client, namespace, name, io }: Move): Promise<number> {
  const { metadata, status } = await client.get(cronJobs, { namespace, name });
  const { items } = await client.list(jobs, { namespace });
  const times = items
    .filter((job) => job.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))
    .map((job) => Number(job.metadata.name?.slice(name.length + 1)))
    .map((minute) => minute * MINUTE_MS)
    // People create Jobs as well, and may put any number there.
    .filter((time) => time <= io.now() + HOUR_MS);
  return Math.max(
    parseTime(metadata.creationTimestamp),
    parseTime(status?.lastScheduleTime),
    ...times,
  );
}

/** The last scheduled time that the operator has decided, ms; or since when the schedule counts. */
export async function decidedUntil({ client, namespace, name }: Move): Promise<number> {
  const { spec } = await client.get(ledgers, { namespace, name });
  const parsed = parseLedger(spec.contents);
  if (!parsed.ok) throw new Error(`cannot read Ledger ${name}: ${parsed.message}`);
  return handOverAt(parsed.ledger);
}

/** @throws Refusal unless the person may do all of this with the object of the move */
export async function may(
  { client, namespace, name }: Move,
  verbs: readonly string[],
  { apiVersion, plural: resource }: ResourceType,
  subresource?: string,
): Promise<void> {
  const [group = ""] = apiVersion.split("/");
  for (const verb of verbs) {
    const right = { namespace, name, verb, group, resource, ...(subresource && { subresource }) };
    if (await isAllowed(client, right)) continue;
    const what = [resource, subresource].filter(Boolean).join("/");
    throw new Refusal(
      `you may not ${verb} ${what} in namespace ${namespace}. Ask an administrator for this permission`,
    );
  }
}
