/** Reports on each LockedCronJob, in its status. They wait while runs of its namespace are due. */
import type { Key } from "../../api/names.ts";
import type { Context } from "../context/context.ts";
import type { JobState } from "../caches/job-state.ts";
import type { SharedOptions } from "../context/options.ts";
import { createAgenda } from "../queue/agenda.ts";
import { createReports } from "../queue/reports.ts";
import type { ScheduleCache } from "../caches/schedules.ts";
import type { Setbacks } from "../health/setbacks.ts";
import type { MarkRefusals } from "../marks/refusals.ts";
import { createLingeringPods } from "./lingering.ts";
import { createTemplateCheck } from "./template-check.ts";
import { RUN_MS } from "./timing.ts";
import { createStatusWriter, type StatusExtensions, type WriterContext } from "./writer.ts";
import { largeSizeOf } from "../caches/size.ts";

/** An edit is answered soon, ms. */
const EDIT_MS = 300;
/**
 * The first status follows the first reconcile, which creates the ledger, but waits no longer than this, ms. If a deploy brings a
 * thousand jobs, many would otherwise get one status before their ledger and another one after it.
 */
const FIRST_RECONCILE_MS = 30_000;

export interface StatusReports {
  /** The LockedCronJob has changed. */
  edited(key: Key): void;
  /** Its runs may have changed. */
  ran(key: Key): void;
  /** All of them, spread over some seconds. */
  allChanged(): void;
  /** When its status was last made, a pod had outlived the Job of a run. */
  hasPods(key: Key): boolean;
  /** Once a second. */
  beat(): void;
  stop(graceMs: number): Promise<unknown>;
}

export function createStatusReports(
  o: Pick<
    SharedOptions,
    "client" | "correctedClock" | "timers" | "random" | "lockBackend" | "hooks"
  >,
  context: WriterContext & Pick<Context, "jobs">,
  more: {
    jobState: JobState;
    schedules: ScheduleCache;
    setbacks: Pick<Setbacks, "of" | "electionWait">;
    markRefusals?: Pick<MarkRefusals, "look">;
    extensions?: StatusExtensions;
    /** Runs are due and have to start first, or a status would be made from old caches. */
    busy(namespace?: string): boolean;
    burstMs?(key: Key): number;
    keys(): Iterable<Key>;
  },
): StatusReports {
  const { client, correctedClock } = o;
  const { jobState } = more;
  const alarms = createAgenda();
  const pods = createLingeringPods({ jobState, ledgers: context.ledgers, jobs: context.jobs });
  const { reconcile, standsBy } = createStatusWriter(context, {
    client,
    lockBackend: o.lockBackend,
    pods,
    schedules: more.schedules,
    setbacks: more.setbacks,
    markRefusals: more.markRefusals,
    extensions: more.extensions,
    burstMs: more.burstMs,
    jobState,
    alarms,
    templates: createTemplateCheck({ client, correctedClock, events: context.events, jobState }),
  });
  const queue = createReports(o, {
    busy: more.busy,
    largeSizeOf: (key) => largeSizeOf(context.owners.cached(key)),
    reconcile,
    failed: (key, error) => o.hooks.statusFailed(key, error),
  });
  function allChanged(): void {
    for (const key of more.keys()) queue.addAfter(key, 2_000 + o.random() * 3_000);
  }
  function isNew(key: Key): boolean {
    const owner = context.owners.cached(key);
    return owner !== undefined && owner.status?.conditions === undefined;
  }
  let replicas: readonly string[] = [];
  return {
    edited: (key) => queue.addAfter(key, isNew(key) ? FIRST_RECONCILE_MS : EDIT_MS),
    ran: (key) => void (standsBy(key) || queue.addAfter(key, isNew(key) ? EDIT_MS : RUN_MS)),
    allChanged,
    hasPods: pods.has,
    beat() {
      // A status names replicas, and has the view of the first one in rank. No object of a job changes when one of them goes.
      const live = context.members.live();
      if (replicas.some((replica) => !live.includes(replica))) allChanged();
      replicas = live;
      for (const key of alarms.due(correctedClock.now())) queue.addAfter(key, 0);
    },
    stop: (graceMs) => queue.drain(graceMs),
  };
}
