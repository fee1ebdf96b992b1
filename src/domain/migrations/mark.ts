/** This file turns a checkpoint of any release into a present one. A checkpoint has no version, so its fields tell. Pure. */
import { present } from "../../base/present.ts";
import type { Mark } from "../formats/mark.ts";
import { fits, type Schema } from "../formats/schema.ts";
import { migratePast } from "./lines.ts";
import { migratePeriodsOfMark, OLD_PERIOD_FIELDS } from "./periods.ts";
import { withMigratedMarkRequests } from "./requests.ts";

/**
 * undefined for what no release has written.
 * @param schema of a present checkpoint
 */
export function migrateMark(
  stored: Record<string, unknown>,
  schema: Schema<Mark>,
): Mark | undefined {
  const old: unknown = withMigratedMarkRequests(stored);
  if (!fits(schema, old) || !fits(OLD_PERIOD_FIELDS, old)) return undefined;
  return { ...migratePeriodsOfMark(old), ...present({ past: old.past && migratePast(old.past) }) };
}
