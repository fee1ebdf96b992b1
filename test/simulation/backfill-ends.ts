/** Lets a backfill finish on virtual time, changes something afterwards, and notes the times that have got a Job. */
import { lendTime } from "./world/stand-ins.ts";
import { BACKFILL_ANNOTATION, TAKEN_ANNOTATION } from "../../src/api/names.ts";
import type { Job, LockedCronJob, StoredRecord } from "../../src/api/types.ts";
import { rfc3339 } from "../../src/base/text.ts";
import { viewOf } from "../../src/domain/job/job.ts";
import { digestOf } from "../../src/domain/requests/taken.ts";
import { resources } from "../../src/kube/kinds.ts";
import type { JobPlan } from "./plan.ts";
import { createCluster } from "./world/cluster.ts";
import { NAMESPACE } from "./world/replicas.ts";
import { specOf } from "./world/spec.ts";
import { createStage } from "./world/stage.ts";

export interface Books {
  /** Of the job `bill`. */
  times: string[];
  cursor: string | undefined;
  warnings: string[];
}

const PLAN: JobPlan = {
  name: "bill",
  every: 60,
  rules: { policy: "Queue", catchUp: "All", onResume: "CatchUp", times: "after" },
  work: [{ lastsMs: 100, stopsMs: 100, fails: false }],
};
const DAILY = { schedule: "0 2 * * *", excludes: [{ calendar: "holidays" }] };
const LATER = { schedule: "0 3 * * *" };
/** Its last day is a holiday. */
const REQUEST = { id: "december", from: "2026-12-01T00:00:00Z", to: "2026-12-03T23:59:59Z" };
const CALENDAR = { namespace: NAMESPACE, name: "holidays" };
const keyOf = (name = "bill") => ({ namespace: "team", name });

function openWorld() {
  const warnings: string[] = [];
  const stage = createStage(1, (_, line) =>
    warnings.push(...line.split(/warns \w+: (?=backfill december)/).slice(1)),
  );
  const { time, api } = stage;
  const { replicas } = createCluster(stage, [PLAN]);
  const times: string[] = [];
  api.on<Job>("jobs", ({ before, after }) => {
    if (!before && after!.metadata.name.startsWith("bill"))
      times.push(rfc3339(viewOf(after!).tick!));
  });
  const labels = { "lockedcron.io/calendar": "true" };
  api.create(resources.configMaps, {
    metadata: { ...CALENDAR, labels },
    data: { days: "2026-12-03" },
  } as never);
  const wait = (seconds = 10) => time.runUntil(time.now + seconds * 1000);
  const annotate = (annotations: object, name?: string) =>
    api.patch("lockedcronjobs", keyOf(name), { metadata: { annotations } });
  const giveBack = lendTime(time, stage.random);
  replicas.start(0);
  return {
    api,
    replicas,
    wait,
    create: (spec: object, name?: string, annotations = {}) =>
      api.create(resources.lockedCronJobs, {
        metadata: { ...keyOf(name), annotations },
        spec: specOf({ ...PLAN, spec }, false),
      } as never),
    edit: (spec: object, name?: string) => api.patch("lockedcronjobs", keyOf(name), { spec }),
    ask: (more = {}, name?: string) =>
      annotate({ [BACKFILL_ANNOTATION]: JSON.stringify({ ...REQUEST, ...more }) }, name),
    async unwatched(change: () => unknown) {
      replicas.killAll(true);
      await change();
      replicas.start(0);
    },
    /** As releases up to 0.2.0 have stored it, without an end. */
    removeEnd() {
      const ledger = JSON.parse((api.find("ledgers", keyOf()) as StoredRecord).spec.contents!);
      const backfill = { id: REQUEST.id, cursor: Date.parse(times.at(-1)!) };
      api.patch("ledgers", keyOf(), {
        spec: {
          contents: JSON.stringify({
            ...ledger,
            version: 5,
            backfill,
            requests: undefined,
            lastBackfill: undefined,
          }),
        },
      });
      annotate({ [TAKEN_ANNOTATION]: digestOf({ kind: "backfill", id: REQUEST.id }) });
    },
    async close(): Promise<Books> {
      await wait(30);
      replicas.killAll(true);
      giveBack();
      return {
        times,
        cursor: (api.find("lockedcronjobs", keyOf()) as LockedCronJob).status?.backfill?.cursor,
        warnings,
      };
    },
  };
}

type Story = (w: ReturnType<typeof openWorld>) => unknown;

const finished =
  (then: Story): Story =>
  async (w) => {
    w.create(DAILY);
    w.ask();
    await w.wait(20);
    await then(w);
  };

const followed =
  (then: Story): Story =>
  async (w) => {
    w.create(DAILY, "load");
    w.create({ after: [{ name: "load" }] });
    w.ask();
    await w.wait();
    w.ask({}, "load");
    await w.wait(20);
    await then(w);
  };

const upgraded =
  (spec: object): Story =>
  (w) =>
    w.unwatched(() => {
      w.removeEnd();
      w.edit(spec);
    });

const STORIES = {
  "another hour": finished((w) => w.edit(LATER)),
  "another zone": finished((w) => w.edit({ timeZone: "America/New_York" })),
  "another calendar": finished((w) =>
    w.api.patch("configmaps", CALENDAR, { data: { days: "2026-12-24" } }),
  ),
  "a longer range with the same id": finished((w) => w.ask({ to: "2026-12-31T00:00:00Z" })),
  "an edit during the upgrade": finished(upgraded(LATER)),
  "an edit after the Ledger and Redis are lost": finished((w) =>
    w.unwatched(() => {
      w.api.delete("ledgers", keyOf());
      w.replicas.wipeRedis();
      w.edit(LATER);
    }),
  ),
  "a deploy that creates the job again with another hour": finished(async (w) => {
    w.api.delete("lockedcronjobs", keyOf());
    await w.wait();
    w.create(LATER, "bill", { [BACKFILL_ANNOTATION]: JSON.stringify(REQUEST) });
  }),
  "a backfill of other times in the job before it": followed((w) => {
    w.edit(LATER, "load");
    w.ask({ id: "again" }, "load");
  }),
  "a schedule of its own during the upgrade": followed(
    upgraded({ ...LATER, after: null, onScheduleChange: "CatchUp" }),
  ),
  "an older replica has applied the edit": finished(async (w) => {
    w.edit(LATER);
    await w.wait();
    await w.unwatched(w.removeEnd);
  }),
  "an edit during the upgrade, with times left": finished((w) =>
    w.unwatched(() => {
      w.removeEnd();
      w.ask({ to: "2026-12-04T23:59:59Z" });
      w.edit({ schedule: "0 1 * * *" });
    }),
  ),
  async "no time"(w) {
    w.create(DAILY);
    w.ask({ from: "2026-12-03T00:00:00Z" });
    await w.wait(70);
    w.edit({ excludes: null });
  },
  async "the job before it is missing"(w) {
    w.create({ after: [{ name: "load" }] });
    w.ask();
    await w.wait(90);
    w.create(DAILY, "load");
    w.ask({}, "load");
  },
  async "only the edited schedule has its times"(w) {
    w.create({ ...DAILY, schedule: "0 2 20 * *" });
    await w.wait();
    await w.unwatched(() => [w.edit(DAILY), w.ask()]);
  },
} satisfies Record<string, Story>;

export async function playStories(): Promise<Record<string, Books>> {
  const books: Record<string, Books> = {};
  for (const [name, story] of Object.entries(STORIES)) {
    const world = openWorld();
    await story(world);
    books[name] = await world.close();
  }
  return books;
}
