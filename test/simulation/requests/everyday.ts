/** A nightly job `backup` with the default policies, on its own or as a reference to a CronJob. */
import { resources } from "../../../src/kube/kinds.ts";
import { skipTo } from "./open-times.ts";
import { jobTemplate, withJobs, type Pods, type World } from "./world.ts";

export const FORMS = ["a LockedCronJob", "a reference"] as const;

export interface Backup {
  /** The fields that a CronJob has too. */
  native?: object;
  own?: object;
}

export function withBackup(
  form: (typeof FORMS)[number],
  { native, own }: Backup,
  play: (w: World) => Promise<unknown>,
): Promise<void> {
  const spec = { schedule: "0 2 * * *", concurrencyPolicy: "Forbid", jobTemplate, ...native };
  const reference = {
    cronJobRef: { name: "backup" },
    concurrencyPolicy: "Forbid",
    jobTemplate: undefined,
  };
  return withJobs(
    {},
    async (w) => {
      if (form === "a reference")
        w.api.create(resources.cronJobs, { metadata: w.keyOf("backup"), spec } as never);
      w.create("backup", { ...(form === "a reference" ? reference : spec), ...own });
      await w.wait();
      await play(w).finally(() => w.replicas.killAll(true));
    },
    { stepMs: 86_400_000 },
  );
}

/** Returns half a minute after the start of that day's run. */
export async function night(w: World, day: number, how: Pods = {}) {
  w.pods("backup", how);
  await skipTo(w, `2027-01-${day}T02:00Z`);
}

export const HANGS = { seconds: 1e7 };
export const FAILS = { fails: true };

/** No node has this label. */
export const UNSCHEDULABLE: Backup = {
  native: {
    jobTemplate: {
      spec: {
        template: { spec: { ...jobTemplate.spec.template.spec, nodeSelector: { disk: "x" } } },
      },
    },
  },
};

/** The pod vanishes while it works, so nobody knows how it has ended. */
export async function losePod(w: World): Promise<void> {
  await night(w, 15, { ...HANGS, disruption: { how: "forceDeleted", afterMs: 5_000 } });
  await w.wait(120);
}

/** Writes what a restore leaves in the ledger. */
export async function restore(w: World): Promise<void> {
  const [at, tick] = [w.stage.time.now, Date.parse("2027-01-14T02:00Z")];
  const openTimes = { ranges: [{ first: tick, ms: 86_400_000, count: 1, state: "MayHaveRun" }] };
  const left = { restore: { at }, heldBack: { at, from: tick }, openTimes };
  const contents = JSON.stringify({ ...JSON.parse(w.ledgerText("backup")), ...left });
  w.api.patch("ledgers", w.keyOf("backup"), { spec: { contents } });
  await w.wait();
}

/** The column PROBLEM of `list --problems`. */
export async function listedProblem(w: World): Promise<string | undefined> {
  const [head = [], ...rows] = (await w.ask("list --problems"))
    .split("\n")
    .map((line) => line.split(/ {2,}/));
  return rows.find(([name]) => name === "backup")?.[head.indexOf("PROBLEM")];
}
