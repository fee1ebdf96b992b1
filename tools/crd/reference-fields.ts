/** spec.cronJobRef, and what the status says of that CronJob. */
import { object, type Field } from "./object.ts";
import type { ValidationRule } from "./openapi.ts";

const refused = (field: string, isSet = `has(self.${field})`): ValidationRule => ({
  rule: `!has(self.cronJobRef) || !(${isSet})`,
  message: `remove ${field}: with cronJobRef, it comes from the CronJob`,
  reason: "FieldValueForbidden",
  fieldPath: `.${field}`,
});

/** The API server has filled in the defaults. So a value that equals its default passes. */
export const REFERENCE_RULES: ValidationRule[] = [
  {
    rule: "has(self.jobTemplate) || has(self.cronJobRef)",
    message: "set jobTemplate, or cronJobRef to take over a CronJob",
    reason: "FieldValueRequired",
    fieldPath: ".jobTemplate",
  },
  ...["jobTemplate", "schedule", "schedules", "timeZone", "startingDeadlineSeconds"].map((field) =>
    refused(field),
  ),
  refused("concurrencyPolicy", "self.concurrencyPolicy in ['Allow', 'Replace']"),
  refused("successfulJobsHistoryLimit", "self.successfulJobsHistoryLimit != 3"),
  refused("failedJobsHistoryLimit", "self.failedJobsHistoryLimit != 1"),
];

export const cronJobRefField = (): Field =>
  object(
    "Takes over a CronJob of this namespace, instead of a jobTemplate. The schedule, the template and all other fields of a " +
      "CronJob come from there, after each edit too. Only Queue and Skip replace its concurrencyPolicy. suspend counts in both.",
    {
      name: {
        description: "The name of the CronJob.",
        type: "string",
        mandatory: true,
        maxLength: 52,
        pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$",
      },
    },
  );

const asThere = (type: "string" | "integer" | "boolean"): Field => ({
  description: "As in the CronJob.",
  type,
});

export const cronJobStatusField = (): Field =>
  object("The CronJob of cronJobRef, as the operator has last seen it.", {
    name: asThere("string"),
    generation: asThere("integer"),
    schedule: asThere("string"),
    timeZone: asThere("string"),
    concurrencyPolicy: asThere("string"),
    startingDeadlineSeconds: asThere("integer"),
    suspend: asThere("boolean"),
    images: { description: "Of its containers, separated by commas.", type: "string" },
  });
