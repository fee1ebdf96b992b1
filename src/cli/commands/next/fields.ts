/** `businessDays` and `excludes` in a question of `lockedcron next`. They are checked as in a manifest. */
import crd from "../../crd-schema.json" with { type: "json" };
import { pathText } from "../../manifests/manifests.ts";
import { checkSchema, withoutNulls, type Schema } from "../lint/schema.ts";
import type { DayFields } from "./question.ts";

/** The dates of a question stand in for a calendar, so their number has no limit. */
const SCHEMAS = JSON.parse(
  JSON.stringify(crd.properties.spec.properties, (key, value: unknown) =>
    key === "maxItems" ? undefined : value,
  ),
) as Record<keyof DayFields, Schema>;

export function readDayFields(given: Record<string, unknown>): {
  fields: DayFields;
  problems: string[];
} {
  const problems: string[] = [];
  const fields = withoutNulls({
    businessDays: given.businessDays ?? null,
    excludes: given.excludes ?? null,
  }) as DayFields;
  for (const name of Object.keys(fields) as (keyof DayFields)[]) {
    checkSchema(SCHEMAS[name], fields[name], [name], (path, message) =>
      problems.push(`${pathText(path)}: ${message}`),
    );
  }
  return { fields, problems };
}
