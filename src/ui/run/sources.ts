/** Which container's log a person wants to see, and where the rest of it is. */
import type { LockedCronJob } from "../../api/types.ts";
import type { LogSource } from "../../domain/history/container-log.ts";
import { kubectlIn } from "../../client/text/reader.ts";
import { logLink } from "../../client/facts/log-link.ts";
import { endOf } from "../../domain/ledger/lines.ts";
import { jobWithLog, type Run } from "../runs/runs.ts";

/** Stays the same when the container starts again. */
export const idOf = ({ pod, container, restarts }: LogSource): string =>
  `${pod}/${container}/${restarts}`;

/** The first container of the template. Empty without a template. */
export function mainOf({ spec }: { spec: Partial<LockedCronJob["spec"]> }): string {
  return spec.jobTemplate?.spec.template.spec.containers[0]?.name ?? "";
}

/**
 * Of the newest pod: the container that failed, or else the main one.
 * @param main the first container of the template
 */
export function firstShown(sources: readonly LogSource[], main: string): LogSource | undefined {
  const newest = sources.findLast(({ isPrevious }) => !isPrevious);
  const its = sources.filter(({ pod, isPrevious }) => pod === newest?.pod && !isPrevious);
  const regular = its.filter(({ isInit }) => !isInit);
  const failed = regular.filter(({ end }) => end !== undefined && end.exitCode !== 0);
  const isMain = ({ container }: LogSource): boolean => container === main;
  return failed.find(isMain) ?? failed[0] ?? regular.find(isMain) ?? regular[0] ?? its.at(-1);
}

/** The names of the pods of a Job begin with its name. */
export const shortOf = (pod: string, job: string): string => pod.replace(`${job}-`, "");

/** `main of pod x7k2p, restart 2, exit code 1`. */
export function nameOf({ pod, container, restarts, end }: LogSource, job: string): string {
  const place = `${container} of pod ${shortOf(pod, job)}`;
  const restart = restarts === 0 ? "" : `, restart ${restarts}`;
  return `${place}${restart}${end === undefined ? "" : `, exit code ${end.exitCode}`}`;
}

/** Prints all of a log. */
export const logCommand = (namespace: string, { pod, container, isPrevious }: LogSource): string =>
  kubectlIn(namespace, "logs", pod, "-c", container, ...(isPrevious ? ["--previous"] : []));

/** undefined for a run that has had no Job. */
export function addressInLogSystem(
  template: string,
  { metadata: { namespace, name } }: LockedCronJob,
  run: Run,
  now: number,
): string | undefined {
  const job = jobWithLog(run);
  const { state, tick, startedAt, seconds } = run;
  if (job === undefined || state === "Waiting") return undefined;
  const from = startedAt ?? Math.min(tick, now);
  const to = startedAt === undefined || seconds === undefined ? now : endOf(run);
  return logLink(template, { namespace, name, job, from, to });
}
