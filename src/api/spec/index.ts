/**
 * The `spec` of a LockedCronJob. Each field is declared once, in a file of this folder. These follow from the declaration:
 *
 *   the type                                LockedCronJobSpec below
 *   the CRD, and the schema of lint         tools/crd/spec.ts
 *   the reference, and the page's texts     tools/reference/generate.ts
 *   the rules of lint                       cli/commands/lint/rules.ts
 *   convert, migrate and migrate --back     cli/commands/convert/fields.ts
 *
 * The operator and the page import only types from this folder, through ../types.ts. So their bundles have no descriptions.
 */
import { COORDINATION_FIELDS, COORDINATION_RULES } from "./coordination.ts";
import type { Field, SpecOf } from "./field.ts";
import { FLEET_FIELDS } from "./fleet.ts";
import { JOB_FIELDS, JOB_RULES } from "./job.ts";
import { LOCK_FIELDS } from "./lock.ts";
import { RUN_FIELDS, RUN_RULES } from "./runs.ts";
import { SCHEDULE_FIELDS, SCHEDULE_RULES } from "./schedule.ts";
import type { Rule, Schema } from "./schema.ts";

const FIELDS = {
  ...SCHEDULE_FIELDS,
  ...RUN_FIELDS,
  ...JOB_FIELDS,
  ...LOCK_FIELDS,
  ...COORDINATION_FIELDS,
  ...FLEET_FIELDS,
};

export interface LockedCronJobSpec extends SpecOf<typeof FIELDS> {}

export type FieldName = keyof LockedCronJobSpec;

/** A `Record` over these names does not compile until it has each new field of that kind. */
export type FieldNameOf<Kind extends Field["kind"]> = {
  [Name in FieldName]: (typeof FIELDS)[Name]["kind"] extends Kind ? Name : never;
}[FieldName];

/** A field, or one of its properties, such as `lock.waitSeconds`. */
export type FieldPath = {
  [Name in FieldName]: Name | `${Name}.${PropertyOf<NonNullable<LockedCronJobSpec[Name]>>}`;
}[FieldName];

type PropertyOf<T> = T extends string | number | boolean | readonly unknown[]
  ? never
  : keyof T & string;

export type NamedField = Field & { readonly name: FieldName };

/** In the order of their declarations. The CRD and the reference keep it. */
export const SPEC_FIELDS: readonly NamedField[] = (Object.keys(FIELDS) as FieldName[]).map(
  (name) => ({ ...FIELDS[name], name }),
);

/** With cronJobRef, the values of these fields come from the CronJob. */
export const FROM_CRON_JOB: readonly NamedField[] = SPEC_FIELDS.filter(
  (field) => field.kind !== "own" && field.withCronJobRef === "refused",
);

/** A value that equals its default passes, because the API server has written it into stored references. */
function refusedWithCronJobRef(field: NamedField): Rule<LockedCronJobSpec> {
  const { name } = field;
  const { nativeValues, implied } = field.kind === "native" ? field : {};
  const refused = nativeValues?.filter((value) => value !== implied);
  let isSet = `has(self.${name})`;
  if (refused !== undefined) isSet += ` && self.${name} in [${refused.map(inCel).join(", ")}]`;
  else if (implied !== undefined) isSet += ` && self.${name} != ${inCel(implied)}`;
  return {
    rule: `!has(self.cronJobRef) || !(${isSet})`,
    message: `remove ${name}: with cronJobRef, it comes from the CronJob`,
    reason: "FieldValueForbidden",
    fieldPath: `.${name}`,
    isBroken(spec) {
      const value = spec[name];
      if (spec.cronJobRef === undefined || value === undefined) return false;
      return refused?.includes(value) ?? value !== implied;
    },
  };
}

const inCel = (value: unknown): string => JSON.stringify(value).replaceAll('"', "'");

export const SPEC: Schema<LockedCronJobSpec> = {
  description: "What to run, and when to run it.",
  type: "object",
  properties: Object.fromEntries(SPEC_FIELDS.map(({ name, schema }) => [name, schema])),
  rules: [
    ...SCHEDULE_RULES,
    ...RUN_RULES,
    ...JOB_RULES,
    ...COORDINATION_RULES,
    // The errors about cronJobRef begin with the template, which it replaces.
    ...FROM_CRON_JOB.filter(({ name }) => name === "jobTemplate").map(refusedWithCronJobRef),
    ...FROM_CRON_JOB.filter(({ name }) => name !== "jobTemplate").map(refusedWithCronJobRef),
  ] satisfies Rule<LockedCronJobSpec>[],
};
