/** Puts what real processes do before the judge of the simulation. */
import type { LockedCronJob } from "../../../src/api/types.ts";
import type { KubeClient, KubeObject, ResourceType } from "../../../src/kube/index.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Outage } from "../../../tools/cluster/snapshot.ts";
import { judge } from "../../simulation/judge/judge.ts";
import {
  nothingSeen,
  type Fault,
  type Rules,
  type Seen,
  type Violation,
} from "../../simulation/judge/seen.ts";
import { startWitness } from "../../simulation/world/witness.ts";
import { openStream, type Stream } from "../../../tools/lab/stream.ts";

export interface Trial extends AsyncDisposable {
  /** @param every seconds between two of its times */
  add(object: LockedCronJob, every: number): void;
  /** @param what as `createFaults` names it */
  during(what: string, over: Promise<void>): Promise<void>;
  /** @param restore calls `whileDown` when the API server has ended */
  acrossRestore(
    backupAt: number,
    restore: (whileDown: () => Promise<unknown>) => Promise<Outage>,
  ): Promise<Outage>;
  verdict(): Violation[];
}

/** The first one that fits counts. */
const KINDS: readonly (readonly [RegExp, Fault["kind"]])[] = [
  [/Redis/, "redisAway"],
  [/replica killed/, "crash"],
  [/^replica/, "freeze"],
  [/API server restarted/, "apiAway"],
  [/API server slow/, "unreliable"],
];

/** Until a replica has noticed that its clock was set, it takes that clock for right. */
const BY_A_WRONG_CLOCK = ["starts early", "missed a time that was not due"];

export async function openTrial(client: KubeClient, namespace: string): Promise<Trial> {
  const seen: Seen = { end: 0, subjects: [], faults: [], errors: [] };
  const wrongClocks: Fault[] = [];
  const ledgers = new Map<string | undefined, KubeObject>();
  const openers: (() => Promise<Stream>)[] = [];
  const types: ResourceType[] = Object.values(resources);

  function on<T>(plural: string, tell: (change: { before?: T; after?: T }) => void): void {
    const known = plural === "ledgers" ? ledgers : new Map<string | undefined, KubeObject>();
    const type = types.find((one) => one.plural === plural)!;
    const open = () =>
      openStream(client, type, namespace, (change, object) => {
        const { uid } = object.metadata;
        const before = known.get(uid) as T;
        known.set(uid, object);
        if (before === undefined || change !== "DELETED") tell({ before, after: object as T });
        if (change === "DELETED") tell({ before: object as T });
      });
    openers.push(open);
  }

  const time = {
    get now() {
      return Date.now();
    },
  };
  const witness = startWitness(
    {
      api: { on },
      time,
      // Here only the operator creates and deletes Jobs.
      get sentAt() {
        return time.now;
      },
    },
    seen,
  );
  const openAll = () => Promise.all(openers.map((open) => open()));
  let streams = await openAll();
  const closeAll = () => Promise.all(streams.map((stream) => stream.close()));

  return {
    add({ metadata: { name, uid, creationTimestamp }, spec }, every) {
      // The judge knows no wait for Redis, and no `@every`.
      if (spec.lock?.onQuorumLoss === "Wait" || spec.schedule?.startsWith("@") === true) return;
      const from = Date.parse(creationTimestamp);
      const specs = [{ from, every, suspended: false }];
      seen.subjects.push({ ...nothingSeen(), name, uid, rules: rulesOf(spec), specs });
    },
    async during(what, over) {
      const kind = KINDS.find(([pattern]) => pattern.test(what))![1];
      const fault = { kind, from: Date.now(), to: Infinity };
      seen.faults.push(fault);
      if (what.includes("clock")) wrongClocks.push(fault);
      await over;
      fault.to = Date.now();
    },
    async acrossRestore(backupAt, restore) {
      seen.beforeRestore = structuredClone({ ...seen, end: Date.now() });
      // Their resourceVersions mean nothing to the restored cluster.
      const outage = await restore(closeAll);
      seen.faults.push({ kind: "restore", from: outage.downAt, to: outage.backAt, backupAt });
      witness.restored();
      // A restored ledger counts fewer lines than the lost one, so its new lines would go unseen.
      ledgers.clear();
      streams = await openAll();
      return outage;
    },
    verdict: () =>
      judge({ ...seen, end: Date.now() }).filter(
        ({ kind, at }) =>
          !BY_A_WRONG_CLOCK.includes(kind) ||
          !wrongClocks.some(({ from, to }) => from <= at && at <= to),
      ),
    async [Symbol.asyncDispose]() {
      await closeAll();
    },
  };
}

function rulesOf({ concurrencyPolicy = "Forbid", catchUp }: LockedCronJob["spec"]): Rules {
  return {
    policy: concurrencyPolicy,
    catchUp: concurrencyPolicy === "Queue" ? "All" : (catchUp?.policy ?? "Latest"),
    onResume: "CatchUp",
    ...(catchUp?.limit !== undefined && { limit: catchUp.limit }),
  };
}
