/** The calendar of a LockedCronJob, as far as the page can know it. */
import type { LockedCronJob } from "../../api/types.ts";
import { hasHiddenTimes, scheduleSpecOf } from "../../client/facts/schedule.ts";
import { parseSpec, type Schedule } from "../../domain/schedule/index.ts";
import { objectKey } from "../../kube/resources.ts";
import { hasHiddenMoves, movedTimeOf } from "../../client/facts/moved.ts";
import { parseTime } from "../../base/text.ts";

/** Its schedule, and the same without spec.excludes. */
type Read = { ok: true; schedule: Schedule; all: Schedule } | { ok: false; message: string };

const schedules = new WeakMap<LockedCronJob["spec"], Read>();

/** Each version of a spec is parsed once. */
export function readSchedules(object: LockedCronJob): Read {
  const spec = scheduleSpecOf(object);
  const known = schedules.get(spec);
  if (known !== undefined) return known;
  const key = objectKey(object);
  const { excludes, ...others } = spec;
  const parsed = parseSpec(spec, key);
  const all =
    excludes === undefined || spec.businessDays !== undefined ? parsed : parseSpec(others, key);
  const read = !all.ok ? all : !parsed.ok ? parsed : { ...parsed, all: all.schedule };
  schedules.set(spec, read);
  return read;
}

/** Also with the times that a calendar of the operator excludes. undefined: it is not valid. */
export function writtenSchedule(object: LockedCronJob): Schedule | undefined {
  const read = readSchedules(object);
  return read.ok ? read.schedule : undefined;
}

/** undefined: it is not valid, or only the operator knows each time. */
export function scheduleOf(object: LockedCronJob): Schedule | undefined {
  return hasHiddenTimes(object) || hasHiddenMoves(object) ? undefined : writtenSchedule(object);
}

/** When a run is due. spec.businessDays and spec.jitterSeconds may move it. */
export const dueAtOf = (object: LockedCronJob, tick: number): number =>
  scheduleOf(object)?.dueAt(tick) ?? (parseTime(movedTimeOf(object, tick)) || tick);

/** The runs of `@every` follow each other. So they are counted from the one that the operator says is next. */
export function chainStart({ status }: LockedCronJob, schedule: Schedule, now: number): number {
  const next = Date.parse(status?.nextScheduleTime ?? "");
  if (schedule.intervalSeconds === null || Number.isNaN(next)) return schedule.unmovedAt(now);
  const start = next - 1000 * schedule.intervalSeconds;
  return schedule.lastFire(start, now) ?? start;
}
