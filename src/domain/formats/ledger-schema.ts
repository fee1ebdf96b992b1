/** These schemas check the JSON of a ledger. Only the operator may write a ledger, and still each field is checked. */
import * as v from "valibot";
import { parseJson } from "../../base/json.ts";
import { DNS_LABEL } from "../../api/names.ts";
import type { Reason } from "../../api/reasons.ts";
import { PAUSE } from "./pause.ts";
import { OPEN_TIMES, REQUESTED } from "./open-times-json.ts";
import { MAX_LISTED_TIMES } from "./open-times.ts";
import { CURSOR } from "./cursor-json.ts";
import type { Downstream, RequestProgress, RequestRecord, RunRequest, Rerun } from "./request.ts";
import type { ExternalJob, Manual, Attempt, Run, LockTerms, Waiting, Semaphore } from "./run.ts";
import type { Turn } from "./turn.ts";
import type { Past } from "./past-run.ts";
import { areChanges, type Changes } from "./changes.ts";
import {
  anyName,
  fits,
  flag,
  integer,
  number,
  openObject,
  text,
  texts,
  type Schema,
} from "./schema.ts";
import { type Entry, type Ledger, type Retry } from "./ledger.ts";
import { isRecord } from "../../base/is-record.ts";

/** spec.lock of a run, as the annotation of its Job has it; undefined when it is not valid. */
export function parseTerms(json: string | undefined): LockTerms | undefined {
  // The usual case. Without this line each change of a Job would cost an exception.
  if (json === undefined) return undefined;
  const value = parseJson(json);
  return fits(TERMS, value) ? value : undefined;
}

const DAY_SECONDS = 86_400;
/** How many mutexes a spec may name, and how many semaphores. A run's `mutexes` also has one slot of each semaphore. */
const MAX_NAMES = 8;
const SEMAPHORE = new RegExp(`^${DNS_LABEL}/${DNS_LABEL}$`);
/** The name of a mutex, or of a slot of a semaphore. */
const MUTEX = new RegExp(`^${DNS_LABEL}/${DNS_LABEL}(\\.\\d{1,3})?$`);

/** The limits are those of the CRD. */
const TERMS = openObject<LockTerms>()({
  leaseSeconds: v.optional(integer(5, 3_600)),
  atLeastSeconds: v.optional(integer(0, DAY_SECONDS)),
  atMostSeconds: v.optional(integer(1, 7 * DAY_SECONDS)),
  onLost: v.optional(v.picklist(["Suspend", "Delete"])),
  mutexes: v.optional(v.pipe(v.array(v.pipe(text, v.regex(MUTEX))), v.maxLength(2 * MAX_NAMES))),
  semaphores: v.optional(
    v.pipe(
      v.array(
        openObject<Semaphore>()({ name: v.pipe(text, v.regex(SEMAPHORE)), slots: integer(1, 100) }),
      ),
      v.maxLength(MAX_NAMES),
    ),
  ),
});

const WAITING = openObject<Waiting>()({
  by: text,
  since: number,
  until: number,
  retryMs: number,
  on: v.optional(
    openObject<Waiting["on"]>()({
      mutex: text,
      reason: text,
      message: text,
      isExternal: v.optional(flag),
    }),
  ),
});

const MANUAL = openObject<Manual>()({
  id: text,
  kind: v.picklist(["trigger", "backfill", "retry"]),
  changes: v.optional(v.custom<Changes>(areChanges)),
  requested: v.optional(REQUESTED),
});

const REFUSAL = openObject<Run["refusal"]>()({
  at: v.optional(number),
  retryAt: number,
  count: number,
  reason: text,
  message: text,
});

export const RUN = openObject<Run>()({
  tick: number,
  previous: v.optional(number),
  token: number,
  runId: text,
  jobName: text,
  lockKey: text,
  lockValue: text,
  why: text,
  attempts: v.array(openObject<Attempt>()({ n: number, by: text, settled: v.boolean() })),
  lock: v.optional(TERMS),
  waiting: v.optional(WAITING),
  lockedAt: v.optional(number),
  formerOwner: v.optional(text),
  jobUID: v.optional(text),
  ended: v.optional(v.boolean()),
  overruled: v.optional(flag),
  manual: v.optional(MANUAL),
  mayRetry: v.optional(flag),
  restarts: v.optional(number),
  stop: v.optional(
    openObject<Run["stop"]>()({
      reason: anyName<Reason>(),
      message: text,
      isOutdated: v.optional(flag),
    }),
  ),
  pending: v.optional(text),
  keptUntil: v.optional(number),
  refusal: v.optional(REFUSAL),
});

const hasAttemptOrWaits = v.check(
  ({ attempts, waiting }: Run) => (attempts.length === 0) === (waiting !== undefined),
  "must have either attempts or the field waiting",
);

const ENTRY = openObject<Entry>()({
  at: number,
  tick: number,
  decision: anyName<Entry["decision"]>(),
  reason: text,
  message: text,
  replica: text,
  recordedBy: v.optional(text),
  mayHaveDone: v.optional(number),
  job: v.optional(text),
  outcome: v.optional(anyName<NonNullable<Entry["outcome"]>>()),
});

const EXTERNAL_JOB = openObject<ExternalJob>()({
  name: text,
  uid: text,
  tick: number,
  requested: v.optional(REQUESTED),
  isStopped: v.optional(flag),
  ended: v.optional(flag),
});

const TURN = openObject<Turn>()({
  n: number,
  is: v.picklist(["over", "asked", "ours", "ended"]),
  from: v.optional(number),
  behind: v.optional(flag),
  left: v.optional(number),
  endedAt: v.optional(number),
});

const PROGRESS = openObject<RequestProgress>()({
  id: text,
  state: anyName<RequestProgress["state"]>(),
  reached: v.optional(number),
  to: v.optional(number),
});

const PERIODS = v.array(
  v.tuple([number, integer(0, Number.MAX_SAFE_INTEGER), integer(1, MAX_LISTED_TIMES)]),
);

const REQUEST = openObject<RunRequest>()({
  id: text,
  kind: anyName<RunRequest["kind"]>(),
  source: anyName<RunRequest["source"]>(),
  state: anyName<RunRequest["state"]>(),
  at: number,
  from: number,
  to: number,
  policy: v.picklist(["Forbid", "Allow"]),
  reached: v.optional(number),
  periods: PERIODS,
  later: v.optional(openObject<RunRequest["later"]>()({ schedule: text, count: number })),
  total: number,
  remaining: v.optional(number),
  skipped: v.optional(number),
  reason: v.optional(text),
  message: v.optional(text),
  requested: v.optional(REQUESTED),
  isNamed: v.optional(flag),
  onlyOpen: v.optional(flag),
  unfinished: v.optional(flag),
  token: v.optional(number),
  acceptedToken: v.optional(number),
  decided: v.optional(number),
  claimed: v.optional(texts),
  upstream: v.optional(
    v.pipe(
      v.array(
        openObject<Rerun>()({
          name: text,
          token: number,
          from: number,
          to: number,
          periods: v.optional(PERIODS),
        }),
      ),
      v.readonly(),
    ),
  ),
  downstream: v.optional(
    openObject<Downstream>()({ origin: text, jobs: texts, isCancelled: v.optional(flag) }),
  ),
});

const RECORD: Schema<RequestRecord> = v.lazy((value) =>
  isRecord(value) && "kind" in value ? REQUEST : PROGRESS,
);

export const LEDGER = openObject<Omit<Ledger, "unbooked">>()({
  version: number,
  owner: text,
  formerOwners: v.optional(texts),
  formerNames: v.optional(texts),
  schedule: text,
  anchor: number,
  lastTick: number,
  token: number,
  runs: v.array(v.pipe(RUN, hasAttemptOrWaits)),
  externalJobs: v.optional(v.array(EXTERNAL_JOB)),
  carried: v.optional(v.array(number)),
  retries: v.optional(
    v.array(
      openObject<Retry>()({
        id: text,
        tick: number,
        at: number,
        previous: v.optional(number),
        restarts: v.optional(number),
        isRestart: v.optional(flag),
      }),
    ),
  ),
  moved: v.optional(flag),
  movedTimes: v.optional(v.array(v.tuple([number, number]))),
  unknownUntil: v.optional(number),
  decisions: v.array(ENTRY),
  past: v.optional(openObject<Past>()({ count: number, lines: v.pipe(texts, v.readonly()) })),
  lastLaunched: v.optional(number),
  cursor: v.optional(CURSOR),
  lastSuccess: v.optional(number),
  succeeded: v.optional(openObject<Ledger["succeeded"]>()({ tick: number, at: number })),
  lastFailure: v.optional(number),
  consecutiveFailures: v.optional(number),
  resumes: v.optional(texts),
  triggers: v.optional(texts),
  requests: v.optional(v.array(RECORD)),
  adoptsAfter: v.optional(number),
  lastBackfill: v.optional(text),
  yielded: v.optional(texts),
  unserved: v.optional(texts),
  taken: v.optional(texts),
  restore: v.optional(openObject<Ledger["restore"]>()({ at: number, problem: v.optional(text) })),
  heldBack: v.optional(openObject<Ledger["heldBack"]>()({ at: number, from: number })),
  openTimes: v.optional(OPEN_TIMES),
  editWarning: v.optional(
    openObject<Ledger["editWarning"]>()({
      reason: anyName<"DateRepeated" | "DateDropped">(),
      tick: number,
      span: text,
    }),
  ),
  pauses: v.optional(v.array(PAUSE)),
  suspended: v.optional(v.boolean()),
  suspendedUntil: v.optional(number),
  missed: number,
  lastCluster: v.optional(text),
  handedOver: v.optional(openObject<Ledger["handedOver"]>()({ at: number, count: number })),
  turn: v.optional(TURN),
});
