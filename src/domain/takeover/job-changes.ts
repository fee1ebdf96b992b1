/** This file finds what a person has changed in a Job from a CronJob, and which date that Job was told. Pure. */
import { PREVIOUS_TIME_ENV, SCHEDULED_DATE_ENV, SCHEDULED_TIME_ENV } from "../../api/names.ts";
import type { Container, EnvVar, Job, JobTemplate, LockedCronJobSpec } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { clipped, rfc3339 } from "../../base/text.ts";
import type { Requested } from "../formats/past-run.ts";
import { intervalOf } from "../formats/span.ts";
import { namesPeriod } from "../ledger/each-time.ts";
import { managersOf, owns } from "../objects/managed-fields.ts";
import { variablesOf } from "../objects/variables.ts";
import { parseInstant } from "../schedule/rfc3339.ts";

const MOST_VARIABLES = 5;
const MAX_NAME = 63;
/** No schedule is searched beyond it, ms. */
const LATEST_DATE = Date.UTC(2199, 0);
const DATE_VARIABLES: readonly string[] = [
  SCHEDULED_DATE_ENV,
  SCHEDULED_TIME_ENV,
  PREVIOUS_TIME_ENV,
];

/**
 * The tool that has created the Job, and how the Job differs from the present template.
 * @param job undefined if it has vanished before a replica could read it
 */
export function requestedIn(job: Job | undefined, spec: LockedCronJobSpec): Requested | undefined {
  const tool = job && managersOf(job).find((entry) => owns(entry, ["spec"]))?.manager;
  const own = containersOf(job?.spec as JobTemplate["spec"] | undefined);
  const pairs = (job === undefined ? [] : containersOf(spec.jobTemplate?.spec)).map((usual) => ({
    usual,
    own: own.find(({ name }) => name === usual.name),
  }));
  const changed = pairs.flatMap(({ usual, own }) => (own ? changedVariables(usual, own) : []));
  const hasOtherCommand = pairs.some(
    ({ usual, own }) =>
      own === undefined || differs(usual.command, own.command) || differs(usual.args, own.args),
  );
  const lacksDate = !neededDates(spec).every((name) => reachesProgram(own, name));
  const date = lacksDate ? undefined : dateIn(changed, spec);
  const others = changed.filter(({ name }) => date === undefined || !DATE_VARIABLES.includes(name));
  const requested = present({
    tool: typeof tool === "string" ? clipped(tool, MAX_NAME) : undefined,
    env: orNone(
      [...new Set(others.map(({ name }) => clipped(name, MAX_NAME)))].slice(0, MOST_VARIABLES),
    ),
    args: hasOtherCommand || undefined,
    date,
    // Other arguments may have the date themselves.
    lacksDate: (lacksDate && !hasOtherCommand) || undefined,
  });
  return Object.keys(requested).length === 0 ? undefined : requested;
}

/** A further container is no change, because webhooks add sidecars to Jobs that do the usual work. */
const containersOf = (spec: JobTemplate["spec"] | undefined): Container[] => [
  ...(spec?.template.spec.containers ?? []),
  ...(spec?.template.spec.initContainers ?? []),
];

const differs = (a: unknown, b: unknown): boolean => JSON.stringify(a) !== JSON.stringify(b);

/** Those that were added, changed or removed. A removed one has no value. `DRY_RUN=1` is as likely to be added as to be changed. */
function changedVariables(usual: Container, own: Container): EnvVar[] {
  const [before = [], after = []] = [usual.env, own.env];
  return [
    ...after.filter((variable) => before.every((one) => differs(one, variable))),
    ...before
      .filter(({ name }) => after.every((one) => one.name !== name))
      .map(({ name }) => ({ name })),
    ...(differs(usual.envFrom, own.envFrom) ? [{ name: "envFrom" }] : []),
  ];
}

/** Beside LOCKEDCRON_PREVIOUS_TIME, the scheduled time is only the end of a period. */
function neededDates(spec: LockedCronJobSpec): string[] {
  const dates = namesPeriod(spec) ? [SCHEDULED_DATE_ENV] : [SCHEDULED_DATE_ENV, SCHEDULED_TIME_ENV];
  return dates.filter((name) => variablesOf(spec).includes(name));
}

/**
 * Whether each container that names the variable has it. In `env`, Kubernetes expands `$(NAME)` only if NAME stands before it, and
 * `kubectl set env` appends.
 */
function reachesProgram(containers: readonly Container[], name: string): boolean {
  const naming = containers.filter((container) => JSON.stringify(container).includes(name));
  return (
    naming.length > 0 &&
    naming.every(
      ({ env = [] }) =>
        env.find((one) => one.name === name || one.value?.includes(`$(${name})`))?.name === name,
    )
  );
}

/** As in `Requested.date`; undefined if the Job has none of these variables, or if one of them has no single valid value. */
function dateIn(changed: readonly EnvVar[], spec: LockedCronJobSpec): string | undefined {
  const [date, time, previous] = DATE_VARIABLES.map((wanted) => {
    const values = changed.filter(({ name }) => name === wanted).map(({ value = "" }) => value);
    return new Set(values).size > 1 ? "" : values[0];
  });
  const [day, to, from] = [date?.concat("T00:00:00Z"), time, previous].map((text) =>
    text === undefined ? undefined : parseInstant(text),
  );
  if (day === null || to === null || from === null) return undefined;
  if ([day, to, from].some((ms = 0) => ms < 0 || ms > LATEST_DATE)) return undefined;
  if (from === undefined) return date ?? (to === undefined ? undefined : rfc3339(to));
  if (to === undefined || to < from + 1000) return undefined;
  return date === undefined || namesPeriod(spec) ? intervalOf({ from, to }) : date;
}
