/** Plays a calendar plan, and writes down what the containers were told. */
import { lendTime } from "../world/stand-ins.ts";
import { CALENDAR_LABEL, NAME_LABEL, PLACEHOLDER_ANNOTATION } from "../../../src/api/names.ts";
import type { Job, JobTemplate, LockedCronJob } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { mulberry32 } from "../../builders/random.ts";
import type { JobPlan } from "../plan.ts";
import type { Stored } from "../world/api-server.ts";
import { createCluster } from "../world/cluster.ts";
import { NAMESPACE } from "../world/replicas.ts";
import { specOf } from "../world/spec.ts";
import { createStage, type Stage, type Tell } from "../world/stage.ts";
import { BEGIN } from "../world/time.ts";
import { CREATED_MS, noteErrors } from "../world/world.ts";
import { dateOf, DAY_MS, DAYS, OPEN_MS, type CalendarPlan, type Times, type Edit } from "./plan.ts";

export interface Start {
  name: string;
  at: number;
  time: number;
  date: string | undefined;
  /** NaN: the variable is absent. */
  previous: number;
  lastSuccess: number;
  moved: number;
  previousMoved: number;
  try: number;
  succeededAt: number;
}

/** What the schedule and the calendar are from a moment on. */
export interface Version extends Times {
  from: number;
  holidays: number[];
}

export interface CalendarSeen {
  starts: Start[];
  versions: Version[];
  /** At the end, by name. */
  objects: Map<string, LockedCronJob>;
  errors: string[];
}

export const CREATED_AT = BEGIN + DAYS[0]! * DAY_MS + CREATED_MS;
export const SUM_TIMES: Times = { days: [13, 16, 19, 22], second: 25 };
const BILL = { namespace: "team", name: "bill" };
const CALENDAR = { namespace: NAMESPACE, name: "holidays" };

const cronOf = ({ days, second }: Times): string =>
  `${second} 0 12 ${days.map((day) => dateOf(day).getUTCDate()).join()} * *`;

const isEdit = (step: CalendarPlan["steps"][number]): step is Edit =>
  ["toggleHoliday", "editTimes", "hideCalendar", "deleteLedger", "recreate"].includes(step.do);

function jobsOf({ times, fails, followers }: CalendarPlan): JobPlan[] {
  const { businessDays } = times;
  const specs = {
    bill: {
      schedule: cronOf(times),
      excludes: [{ calendar: CALENDAR.name }],
      ...(businessDays && { businessDays }),
      ...(fails && { retry: { limit: 3, delaySeconds: 1 } }),
    },
    mail: { after: [{ name: "bill", waitSeconds: 0 }] },
    sum: {
      schedule: cronOf(SUM_TIMES),
      after: [{ name: "bill", waitSeconds: 0, require: "All" as const }],
    },
  };
  return [...followers, "bill" as const].map((name) => ({
    name,
    every: 60,
    rules: { policy: "Queue", catchUp: "All", onResume: "CatchUp", times: "after" },
    work: [0, 1, 2].map((i) => ({
      lastsMs: 200,
      stopsMs: 100,
      fails: fails && name === "bill" && i === 1,
    })),
    spec: specs[name],
  }));
}

function watchStarts({ api, time, say }: Stage): Start[] {
  const [starts, byUid] = [[] as Start[], new Map<string, Start>()];
  api.on<Job>("jobs", ({ before, after }) => {
    if (after === undefined || after.metadata.annotations?.[PLACEHOLDER_ANNOTATION]) return;
    const known = byUid.get(after.metadata.uid);
    if (known && after.status?.conditions?.some(({ type }) => type === "Complete"))
      known.succeededAt = Math.min(known.succeededAt, time.now);
    if (before !== undefined) return;
    const { env = [] } = (after.spec as JobTemplate["spec"]).template.spec.containers[0]!;
    const valueOf = (name: string) => env.find((one) => one.name === `LOCKEDCRON_${name}`)?.value;
    const start = {
      name: after.metadata.labels![NAME_LABEL]!,
      at: time.now,
      time: Date.parse(valueOf("SCHEDULED_TIME")!),
      date: valueOf("SCHEDULED_DATE"),
      previous: Date.parse(valueOf("PREVIOUS_TIME") ?? ""),
      lastSuccess: Date.parse(valueOf("LAST_SUCCESS_TIME") ?? ""),
      moved: Date.parse(valueOf("MOVED_TIME") ?? ""),
      previousMoved: Date.parse(valueOf("PREVIOUS_MOVED_TIME") ?? ""),
      try: Number(valueOf("TRY") ?? 1),
      succeededAt: Infinity,
    };
    say?.(
      `PERIOD of ${start.name}: ${valueOf("PREVIOUS_TIME")} to ${valueOf("SCHEDULED_TIME")}, moved ${valueOf("PREVIOUS_MOVED_TIME")} to ${valueOf("MOVED_TIME")}`,
    );
    starts.push(start);
    byUid.set(after.metadata.uid, start);
  });
  return starts;
}

export async function playCalendar(plan: CalendarPlan, tell?: Tell): Promise<CalendarSeen> {
  const stage = createStage(plan.seed, tell);
  const { time, api, say } = stage;
  const jobs = jobsOf(plan);
  const { seen, replicas, take } = createCluster(stage, jobs);
  const starts = watchStarts(stage);
  const versions: Version[] = [{ ...plan.times, holidays: plan.holidays, from: 0 }];

  function writeCalendar(): void {
    const days = [...versions.at(-1)!.holidays, 999].map((day) =>
      dateOf(day).toISOString().slice(0, 10),
    );
    const object = {
      metadata: { ...CALENDAR, labels: { [CALENDAR_LABEL]: "true" } },
      data: { days: days.join("\n") },
    };
    if (api.find("configmaps", CALENDAR)) api.patch("configmaps", CALENDAR, object);
    else api.create(resources.configMaps, object as unknown as Stored);
  }

  function edit(step: Edit): void {
    const now = versions.at(-1)!;
    switch (step.do) {
      case "toggleHoliday": {
        const others = now.holidays.filter((day) => day !== step.day);
        const holidays = now.holidays.includes(step.day) ? others : [...others, step.day];
        versions.push({ ...now, holidays, from: time.now });
        return writeCalendar();
      }
      case "editTimes": {
        const { businessDays = null } = step.times;
        versions.push({ ...step.times, holidays: now.holidays, from: time.now });
        return void api.patch("lockedcronjobs", BILL, {
          spec: { schedule: cronOf(step.times), businessDays },
        });
      }
      case "hideCalendar":
        time.after(step.forMs, writeCalendar);
        return api.find("configmaps", CALENDAR) && api.delete("configmaps", CALENDAR);
      case "recreate": {
        const { spec } = api.get("lockedcronjobs", BILL);
        api.delete("lockedcronjobs", BILL);
        return void api.create(resources.lockedCronJobs, { metadata: { ...BILL }, spec } as Stored);
      }
      case "deleteLedger":
        return api.find("ledgers", BILL) && api.delete("ledgers", BILL);
    }
  }

  function act(step: CalendarPlan["steps"][number]): void {
    say?.(`STEP ${JSON.stringify(step)}`);
    if (isEdit(step)) return edit(step);
    if (step.do === "restore") {
      const saved = versions.at(-1)!;
      time.after(step.ageMs + step.downMs, () => versions.push({ ...saved, from: time.now }));
      // The backup may lack the calendar.
      time.after(step.ageMs + step.downMs + 5_000, writeCalendar);
    }
    take(step);
  }

  writeCalendar();
  // The followers come first, as in a deploy that applies its files in any order.
  for (const [i, job] of jobs.entries()) {
    const object = { metadata: { ...BILL, name: job.name }, spec: specOf(job, false) };
    time.after(CREATED_AT - BEGIN + 200 * i, () =>
      api.create(resources.lockedCronJobs, object as Stored),
    );
  }
  for (const step of plan.steps) time.after(step.at, () => act(step));

  const giveBack = lendTime(time, mulberry32(plan.seed));
  await noteErrors(seen.errors, async () => {
    for (const day of DAYS) {
      await time.runUntil(BEGIN + day * DAY_MS);
      say?.(`DAY ${day}: ${dateOf(day).toUTCString()}`);
      if (day === DAYS[0]) for (let slot = 0; slot < plan.replicas; slot++) replicas.start(slot);
      else replicas.startAll();
      await time.runUntil(time.now + OPEN_MS);
      replicas.disarm();
      replicas.killAll(true);
    }
  });
  giveBack();
  const objects = [...api.table("lockedcronjobs").objects.values()] as LockedCronJob[];
  return {
    starts,
    versions,
    errors: seen.errors,
    objects: new Map(objects.map((one) => [one.metadata.name, one])),
  };
}
