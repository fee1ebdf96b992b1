/** The calendar: when a schedule runs (docs/design/scheduling.md#cron). */
export type { DstPolicy, ScheduleSpec } from "../../api/types.ts";
export { atOffsetMismatch, localTime } from "./at-advice.ts";
export { DEFAULT_ROLL, DEFAULT_WEEKDAYS } from "./business-days.ts";
export { dayOfDate, SECONDS_PER_DAY } from "./civil.ts";
export {
  comparePolicies,
  describeClockChange,
  effectText,
  type ClockChange,
} from "./clock-changes.ts";
export { DATE_FORMS, linesOf, readDateLines } from "./dates.ts";
export { doubtOf, doubtsIn } from "./doubts.ts";
export * from "./events.ts";
export { allTimes, excludedTimes, type ExcludedTimes, type Period } from "./excluded.ts";
export { readExclude, type CalendarOf, type CalendarResult, type CalendarUse } from "./excludes.ts";
export { MAX_LENGTH as MAX_EXPRESSION, parseExpression, type CronFields } from "./expression.ts";
export { DST_POLICIES } from "./member.ts";
export { formatInstant, parseInstant } from "./rfc3339.ts";
export { NO_TIMES, parseSchedule, type ParseScheduleResult, type Schedule } from "./schedule.ts";
export { isManual, mayBeMoved, parseSpec, specOfText, specText } from "./spec.ts";
export { tzdataVersion } from "./tz-table.ts";
export { instantOf, loadZone, zoneFrom, type Zone } from "./zone.ts";
