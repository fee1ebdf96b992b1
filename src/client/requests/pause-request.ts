/** The one write that begins or ends pauses. */
import { PAUSE_REQUEST_PREFIX } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hash32 } from "../../base/hash.ts";
import type { PauseRequest } from "../../domain/formats/pause.ts";
import { suspendedCronJob, asWritten, withReference } from "../../domain/takeover/reference.ts";
import type { Surroundings } from "../forecast/forecast.ts";
import { knownJob, type KnownJob } from "../forecast/job.ts";

export const pauseAnnotation = (request: PauseRequest): Record<string, string> => ({
  [PAUSE_REQUEST_PREFIX + hash32(request.id).toString(36)]: JSON.stringify(request),
});

/** The job as it will be with these annotations and fields. */
export function changed(
  object: LockedCronJob,
  annotations: Record<string, string>,
  spec: Partial<LockedCronJob["spec"]> = {},
): LockedCronJob {
  const { metadata, ...written } = asWritten(object);
  return withReference({
    ...written,
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...annotations } },
    spec: { ...written.spec, ...spec },
  });
}

/** The job, suspended until then; undefined if its runs depend on other clusters or its CronJob, or it has no status yet. */
export function foreseen(
  object: LockedCronJob,
  { ledger, named }: Surroundings,
  now: number,
  until?: number,
): KnownJob | undefined {
  if (
    object.status?.observedGeneration === undefined ||
    object.spec.fleet ||
    suspendedCronJob(object)
  )
    return undefined;
  return knownJob({ object, ledger }, now, named, until);
}

export const parts = (...texts: (string | false | undefined)[]): string =>
  texts.filter(Boolean).join("; ");
