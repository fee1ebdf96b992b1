/** What `list` keeps of each job until it has read them all. The template and the managedFields are most of a job. */
import type { JobTemplate, LockedCronJob } from "../../../api/types.ts";
import { present } from "../../../base/present.ts";
import { managersOf } from "../../../domain/objects/managed-fields.ts";
import { VARIABLES, variablesOf } from "../../../domain/objects/variables.ts";
import { withStatedPolicy } from "../../../domain/requests/deploys.ts";
import { LAST_APPLIED } from "../../../domain/requests/managers.ts";

/** All that its row, its forecast and its problem depend on. */
export function keptForRow(object: LockedCronJob): LockedCronJob {
  const { metadata, spec } = object;
  // kubectl apply stores the whole manifest there.
  const { [LAST_APPLIED]: _, ...annotations } = metadata.annotations ?? {};
  // `presenceFor` reads the times.
  const managedFields = managersOf(object).map(({ time }) => ({ time }));
  const template = spec.jobTemplate && {
    jobTemplate: withOnlyImages(spec.jobTemplate),
    [VARIABLES]: variablesOf(spec),
  };
  const kept = { ...metadata, annotations, managedFields };
  return { ...withStatedPolicy(object), metadata: kept, spec: { ...spec, ...template } };
}

function withOnlyImages({ spec }: JobTemplate): JobTemplate {
  const containers = spec.template.spec.containers.map(({ name, image }) => ({
    name,
    ...present({ image }),
  }));
  return { spec: { template: { spec: { containers } } } };
}
