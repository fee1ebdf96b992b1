/** A namespace with replicas of its own and one LockedCronJob for each thing that a restore of etcd can break. */
import { BACKFILL_ANNOTATION, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import { runOfLine, type PastRun } from "../../src/domain/formats/past-run.ts";
import { resources } from "../../src/kube/kinds.ts";
import type { Lab, SpecChange, World } from "../../tools/lab/lab.ts";
import { openWitness, type CreatedJob, type Witness } from "../../tools/lab/ticks.ts";
import { call } from "../../tools/lab/call.ts";
import type { Replica } from "../../tools/lab/replica.ts";

export const EVERY_MS = 2_000;
const schedule = `*/${EVERY_MS / 1000} * * * * *`;
/** It starts each time that it takes for missed, so it repeats all that it forgets. */
const OFTEN: SpecChange = {
  schedule,
  concurrencyPolicy: "Allow",
  catchUp: { policy: "All", limit: 1_000 },
};
const ON_REQUEST: SpecChange = { schedule: "0 0 * * *", suspend: true, lock: { mutexes: ["db"] } };
/** A witness that begins late must still meet each Job. */
const KEEP = { successfulJobsHistoryLimit: 1_000 };

const JOBS = {
  often: OFTEN,
  /** After the snapshot. */
  deleted: { schedule },
  /** Its requests run after the snapshot. */
  asked: ON_REQUEST,
  /** It does nothing between the snapshot and the restore, so only the mutex can tell it of the lost tokens. */
  sharer: ON_REQUEST,
} satisfies Record<string, SpecChange>;

export type Name = keyof typeof JOBS | "fresh";

export const BACKFILL = { id: "days", from: "2026-01-01T00:00:00Z", to: "2026-01-02T00:00:00Z" };

export interface Site extends AsyncDisposable {
  readonly lab: Lab;
  /** What happens since the restore. Until then, what happens before it. */
  readonly seen: Witness;
  /** The Jobs that were created before the restore. */
  before(name: Name): readonly CreatedJob[];
  /** The Jobs that were created since. */
  after(name: Name): readonly CreatedJob[];
  start(): Promise<void>;
  kill(): Promise<void>;
  /** Leaves a trigger and a backfill that wait. */
  beforeSnapshot(): Promise<void>;
  /** All that the restore will undo. */
  afterSnapshot(): Promise<void>;
  /** When the API server is back. */
  afterRestore(): Promise<void>;
  /** Resolves when the ledger has taken it. */
  trigger(name: Name, id: string): Promise<void>;
  /** Resolves when its Job was created. */
  run(name: Name, id: string): Promise<CreatedJob>;
  /** What `lockedcron ARGS` prints. */
  command(...args: string[]): Promise<string>;
  history(name: Name): Promise<PastRun[]>;
}

export async function openSite(
  world: World,
  o: { readonly replicas: readonly string[]; readonly redis: readonly string[] },
): Promise<Site> {
  const lab = await world.lab();
  const { namespace } = lab;
  let replicas: Replica[] = [];
  let seen = lab.seen;

  async function annotate(name: Name, annotations: Record<string, string>): Promise<void> {
    const patch = { type: "merge", body: { metadata: { annotations } } } as const;
    await world.client.patch(resources.lockedCronJobs, { namespace, name }, patch);
  }
  const isIdle = (name: Name): boolean => seen.ledger(name)?.runs.length === 0;

  const site: Site = {
    lab,
    get seen() {
      return seen;
    },
    before: (name) => lab.seen.jobs(name),
    after: (name) =>
      seen.jobs(name).filter(({ uid }) => !site.before(name).some((job) => job.uid === uid)),
    async start() {
      replicas = await Promise.all(o.replicas.map((name) => lab.replica(name, { redis: o.redis })));
    },
    async kill() {
      await Promise.all(replicas.map((replica) => replica.kill()));
    },
    async beforeSnapshot() {
      await site.start();
      for (const [name, spec] of Object.entries(JOBS)) await lab.create(name, { ...spec, ...KEEP });
      await site.run("asked", "first");
      await site.run("sharer", "first");
      await Promise.all([seen.created("often", 1), seen.created("deleted", 1)]);
      await seen.until("the mutex is free", () => isIdle("asked") && isIdle("sharer"));
      for (const replica of replicas) replica.pause();
      await annotate("asked", {
        [TRIGGER_ANNOTATION]: "in-snapshot",
        [BACKFILL_ANNOTATION]: JSON.stringify(BACKFILL),
      });
    },
    async afterSnapshot() {
      const now = Date.now();
      const hasRun = (name: Name): boolean =>
        seen.decisions(name).some(({ decision, tick }) => decision === "Launched" && tick > now);
      for (const replica of replicas) replica.resume();
      await seen.created("asked", 4);
      await site.run("asked", "after-snapshot");
      await seen.until("more times have run", () => hasRun("often") && hasRun("deleted"));
      await lab.remove("deleted");
      await seen.until("its ledger is gone", () => seen.ledger("deleted") === undefined);
      // The mark of this launch says that the time before it has run.
      await lab.more("often", 1);
    },
    async afterRestore() {
      seen = await openWitness(world.client, namespace);
      await lab.create("fresh", { schedule, ...KEEP });
    },
    async trigger(name, id) {
      await annotate(name, { [TRIGGER_ANNOTATION]: id });
      await seen.until(`${name} takes ${id}`, () => seen.ledger(name)?.triggers?.includes(id));
    },
    async run(name, id) {
      await site.trigger(name, id);
      return seen.until(`${name} runs ${id}`, () =>
        seen.jobs(name).find(({ manual }) => manual === `trigger/${id}`),
      );
    },
    async command(...args) {
      const where = ["--kubeconfig", world.cluster.kubeconfigPath];
      const { code, out, error } = await call([...args, ...where], "", Date.now);
      if (code !== 0) throw new Error(`lockedcron ${args.join(" ")}: ${error}`);
      return out;
    },
    async history(name) {
      const csv = await site.command("history", name, "--output=csv", "--namespace", namespace);
      return csv.split("\n").flatMap((line) => runOfLine(line) ?? []);
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([lab[Symbol.asyncDispose](), seen[Symbol.asyncDispose]()]);
    },
  };
  return site;
}
