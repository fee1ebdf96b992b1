/**
 * A witness of everything that happens to Jobs, ledgers and LockedCronJobs in a namespace, from the first moment on. At the
 * end it says whether each tick had exactly one Job, ever, or a recorded miss, and whether the protocol's rules held at
 * every single version that the API server served.
 */
import {
  ATTEMPT_ANNOTATION,
  LAUNCH_FINALIZER,
  MANUAL_ANNOTATION,
  PLACEHOLDER_ANNOTATION,
  RUN_ID_ANNOTATION,
  TICK_ANNOTATION,
  TOKEN_ANNOTATION,
} from "../../src/api/names.ts";
import type { Job, KubeObject, LockedCronJob, StoredRecord } from "../../src/api/types.ts";
import { resources } from "../../src/kube/kinds.ts";
import { parseLedger } from "../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import type { KubeClient, ResourceType } from "../../src/kube/index.ts";
import { violationsOf } from "./rules.ts";
import { PATIENCE_MS } from "../until.ts";
import { openStream, type Gap, type Stream } from "./stream.ts";

/** A Job that was created, whether it is still there or not. */
export interface CreatedJob {
  readonly uid: string;
  readonly name: string;
  /** uid of the LockedCronJob; undefined for a Job that is none of ours. */
  readonly owner: string | undefined;
  readonly runId: string;
  /** Milliseconds. */
  readonly tick: number;
  readonly token: number;
  readonly attempt: number;
  /** What somebody asked for it by. */
  readonly manual: string | undefined;
  /** Why its run was given up, if it only holds the name. */
  readonly placeholder?: string | undefined;
  /** resourceVersion of its creation: the order of all writes of the cluster. */
  readonly createdAt: number;
  /** resourceVersion at which the launch finalizer was first seen to be gone. */
  releasedAt?: number;
  deletedAt?: number;
  /** As last seen. */
  object: Job;
}

export interface LedgerVersion {
  readonly version: number;
  readonly uid: string;
  readonly ledger: Ledger;
}

export interface RecordedEvent extends KubeObject {
  reason: string;
  message: string;
  type: string;
  count?: number;
  involvedObject: { kind: string; name: string; uid: string };
}

export interface Witness extends AsyncDisposable {
  /** LockedCronJobs that are there. */
  names(): Iterable<string>;
  /** Every Job of this LockedCronJob's name that was ever created, in that order. Placeholders are not among them. */
  jobs(name: string): readonly CreatedJob[];
  placeholders(name: string): readonly CreatedJob[];
  /** The newest ledger; undefined when there is none now. */
  ledger(name: string): Ledger | undefined;
  history(name: string): readonly LedgerVersion[];
  /** Every one that a ledger has told; it keeps only the last ones. */
  decisions(name: string): readonly Ledger["decisions"][number][];
  /** As last seen; undefined when it is gone. */
  owner(name: string): LockedCronJob | undefined;
  /** @param name of the object that they are about; default: any */
  events(reason: string, name?: string): readonly RecordedEvent[];
  /** Looks again after each thing that happens. @throws Error with what was seen last when it never comes */
  until<T>(what: string, look: () => T | undefined | false): Promise<T>;
  /** Until so many Jobs were created. */
  created(name: string, count: number): Promise<readonly CreatedJob[]>;
  /** Until no claim is open, no finalizer is left, and the status tells what the ledger does. */
  settled(name: string): Promise<void>;
  isSettled(name: string): boolean;
  /**
   * What broke the rules; empty when nothing did. Every name that was ever seen, if none is given. Around gaps only that is
   * judged which does not need every version.
   */
  violations(name?: string): string[];
  /**
   * The same while ticks go on: up to a moment of which everything was seen, as Jobs and ledgers come by streams of their
   * own; and what is on its way then is nothing broken.
   */
  violationsSoFar(): string[];
  /** What may have gone unseen, as the API server was restarted. */
  gaps(): readonly Gap[];
  /** While this work goes on, others than the operator write: `release-finalizers` does. Around it, the same holds as around gaps. */
  whileOthersWrite(work: () => Promise<void>): Promise<void>;
  /** Ticks that the ledger counts as never run. */
  missed(name: string): number;
}

/** As it was at a resourceVersion. */
function seenBy(job: CreatedJob, upTo: number): CreatedJob[] {
  if (job.createdAt > upTo) return [];
  const { releasedAt = Infinity, ...rest } = job;
  return [releasedAt > upTo ? rest : job];
}

const EVENT = resources.events as ResourceType<RecordedEvent>;

export async function openWitness(client: KubeClient, namespace: string): Promise<Witness> {
  const created = new Map<string, CreatedJob>();
  /** The same by LockedCronJob. */
  const createdFor = new Map<string, CreatedJob[]>();
  const histories = new Map<string, LedgerVersion[]>();
  const ledgers = new Set<string>();
  const owners = new Map<string, LockedCronJob>();
  const events = new Map<string, RecordedEvent>();
  const forbid = new Set<string>();
  const waiting = new Set<() => void>();
  /** Newest resourceVersion of each stream. */
  const reached = { jobs: 0, ledgers: 0 };

  function takeJob(change: string, job: Job): void {
    const { uid, name, annotations = {}, finalizers = [], resourceVersion } = job.metadata;
    const runId = annotations[RUN_ID_ANNOTATION];
    if (runId === undefined) return;
    const version = Number(resourceVersion);
    reached.jobs = Math.max(reached.jobs, version);
    const known = created.get(uid) ?? {
      uid,
      name,
      owner: job.metadata.ownerReferences?.find((o) => o.controller === true)?.uid,
      runId,
      tick: Date.parse(annotations[TICK_ANNOTATION] ?? ""),
      token: Number(annotations[TOKEN_ANNOTATION]),
      attempt: Number(annotations[ATTEMPT_ANNOTATION]),
      manual: annotations[MANUAL_ANNOTATION],
      placeholder: annotations[PLACEHOLDER_ANNOTATION],
      createdAt: version,
      object: job,
    };
    if (!created.has(uid)) {
      const owner = name.slice(0, name.lastIndexOf("-"));
      createdFor.set(owner, [...(createdFor.get(owner) ?? []), known]);
    }
    created.set(uid, known);
    known.object = job;
    if (!finalizers.includes(LAUNCH_FINALIZER)) known.releasedAt ??= version;
    if (change === "DELETED") known.deletedAt = version;
  }

  function takeLedger(change: string, { metadata, spec }: StoredRecord): void {
    const { name, uid, resourceVersion } = metadata;
    reached.ledgers = Math.max(reached.ledgers, Number(resourceVersion));
    if (change === "DELETED") {
      ledgers.delete(name);
      return;
    }
    ledgers.add(name);
    const parsed = parseLedger(spec.contents);
    if (!parsed.ok) return;
    const history = histories.get(name) ?? [];
    histories.set(name, history);
    history.push({
      version: Number(resourceVersion),
      uid,
      ledger: parsed.ledger,
    });
  }

  function takeOwner(change: string, object: LockedCronJob): void {
    if (object.spec.concurrencyPolicy !== "Allow") forbid.add(object.metadata.uid);
    if (change === "DELETED") owners.delete(object.metadata.name);
    else owners.set(object.metadata.name, object);
  }

  const look = (): void => {
    for (const again of waiting) again();
  };
  const open = <T extends KubeObject>(
    type: ResourceType<T>,
    take: (change: string, object: T) => void,
  ): Promise<Stream> =>
    openStream(client, type, namespace, (change, object) => {
      take(change, object);
      look();
    });
  const streams = await Promise.all([
    open(resources.jobs, takeJob),
    open(resources.ledgers, takeLedger),
    open(resources.lockedCronJobs, takeOwner),
    open(EVENT, (_, event) => void events.set(event.metadata.name ?? "", event)),
  ]);

  const byOthers: Gap[] = [];
  const gapsOf = (): Gap[] => [...streams.flatMap((stream) => stream.gaps()), ...byOthers];
  const revision = async (): Promise<number> =>
    Number((await client.list(resources.jobs, { namespace })).resourceVersion);

  const allOf = (name: string): CreatedJob[] =>
    (createdFor.get(name) ?? []).toSorted((a, b) => a.createdAt - b.createdAt);
  const jobsOf = (name: string) => allOf(name).filter((job) => job.placeholder === undefined);
  const placeholdersOf = (name: string) =>
    allOf(name).filter((job) => job.placeholder !== undefined);

  const ledgerOf = (name: string): Ledger | undefined =>
    ledgers.has(name) ? histories.get(name)?.at(-1)?.ledger : undefined;

  /** Jobs and ledgers come by streams of their own, and one may be far behind the other. */
  function unseen(name: string, ledger: Ledger | undefined): string | undefined {
    if (ledger === undefined) return owners.has(name) ? "its ledger" : undefined;
    const newest = jobsOf(name).at(-1);
    if (newest !== undefined && newest.token > ledger.token) return `the claim of ${newest.name}`;
    if (gapsOf().length > 0) return undefined;
    const [first, ...later] = histories.get(name) ?? [];
    const job = later
      .flatMap((version) => version.ledger.runs)
      .find(
        ({ jobUID }) =>
          jobUID !== undefined &&
          !created.has(jobUID) &&
          !first?.ledger.runs.some((run) => run.jobUID === jobUID),
      );
    return job?.jobName;
  }

  function unsettled(name: string): string | undefined {
    const ledger = ledgerOf(name);
    const missing = unseen(name, ledger);
    if (missing !== undefined) return `not seen yet: ${missing}`;
    for (const run of ledger?.runs ?? []) {
      if (run.jobUID === undefined) return `the claim of ${run.jobName} is open`;
      const open = run.attempts.filter((a) => !a.settled);
      if (open.length > 0) return `${run.jobName} has unsettled attempts by ${open[0]?.by}`;
    }
    for (const { object, deletedAt } of jobsOf(name)) {
      if (deletedAt === undefined && object.metadata.finalizers?.includes(LAUNCH_FINALIZER)) {
        return `${object.metadata.name} has its finalizer`;
      }
    }
    const left = placeholdersOf(name).find(({ deletedAt }) => deletedAt === undefined);
    if (left !== undefined) return `the placeholder ${left.name} is there`;
    const status = owners.get(name)?.status;
    if (ledger !== undefined && owners.has(name) && status?.token !== ledger.token) {
      return `the status says token ${status?.token}, the ledger ${ledger.token}`;
    }
    return undefined;
  }

  const witness: Witness = {
    names: () => owners.keys(),
    jobs: jobsOf,
    placeholders: placeholdersOf,
    ledger: ledgerOf,
    history: (name) => histories.get(name) ?? [],
    decisions: (name) => (histories.get(name) ?? []).flatMap(({ ledger }) => ledger.decisions),
    owner: (name) => owners.get(name),
    events: (reason, name) =>
      [...events.values()].filter(
        (event) =>
          event.reason === reason && (name === undefined || event.involvedObject.name === name),
      ),
    until(what, check) {
      return new Promise((resolve, reject) => {
        const end = (settle: () => void): void => {
          clearTimeout(timer);
          waiting.delete(again);
          settle();
        };
        const again = (): void => {
          try {
            const seen = check();
            if (seen !== undefined && seen !== false) end(() => resolve(seen));
          } catch (error) {
            end(() => reject(error instanceof Error ? error : new Error(String(error))));
          }
        };
        const timer = setTimeout(
          () =>
            end(() =>
              reject(new Error(`not within ${PATIENCE_MS / 1000} s: ${what}\n${summary()}`)),
            ),
          PATIENCE_MS,
        );
        waiting.add(again);
        again();
      });
    },
    created: (name, count) =>
      witness.until(`${count} Jobs of ${name}`, () => {
        const jobs = jobsOf(name);
        // Two watches: the claim of the last one came before it, and may be seen after it.
        const newest = jobs.at(-1)?.token ?? 0;
        const claimed = (histories.get(name) ?? []).some(({ ledger }) => ledger.token >= newest);
        return jobs.length >= count && (claimed || count === 0) ? jobs : undefined;
      }),
    isSettled: (name) => unsettled(name) === undefined,
    async settled(name) {
      try {
        await witness.until(`${name} settled`, () => unsettled(name) === undefined);
      } catch (cause) {
        throw new Error(`${name} never settles: ${unsettled(name)}`, { cause });
      }
    },
    violations(name) {
      const names = name === undefined ? new Set(histories.keys()) : [name];
      const gaps = gapsOf();
      return [...names].flatMap((of) =>
        violationsOf({
          name: of,
          jobs: jobsOf(of),
          placeholders: placeholdersOf(of),
          history: histories.get(of) ?? [],
          gaps,
          forbid,
        }),
      );
    },
    violationsSoFar() {
      const upTo = Math.min(reached.jobs, reached.ledgers);
      return [...histories].flatMap(([name, history]) =>
        violationsOf({
          name,
          jobs: jobsOf(name).flatMap((job) => seenBy(job, upTo)),
          placeholders: placeholdersOf(name).flatMap((job) => seenBy(job, upTo)),
          history: history.filter(({ version }) => version <= upTo),
          gaps: gapsOf(),
          forbid,
          goesOn: true,
        }),
      );
    },
    gaps: gapsOf,
    async whileOthersWrite(work) {
      const after = await revision();
      await work();
      byOthers.push({ after, upTo: await revision() });
    },
    missed: (name) => histories.get(name)?.at(-1)?.ledger.missed ?? 0,
    async [Symbol.asyncDispose]() {
      await Promise.all(streams.map((stream) => stream.close()));
    },
  };

  function summary(): string {
    const names = new Set([...histories.keys(), ...owners.keys()]);
    const lines = [...names].slice(0, 5).map((name) => {
      const list = allOf(name).map(
        (job) => `${job.name}#${job.attempt}${job.deletedAt === undefined ? "" : " (deleted)"}`,
      );
      return `${name}: Jobs ${list.join(", ")}; ledger ${JSON.stringify(ledgerOf(name))}`;
    });
    return lines.join("\n");
  }

  return witness;
}
