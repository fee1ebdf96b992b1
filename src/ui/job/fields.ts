/** The fields of a spec that decide what happens, with the defaults that apply. */
import type { FieldPath, LockedCronJobSpec } from "../../api/types.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";
import { isRecord, valueAt } from "../../base/is-record.ts";
import { duration } from "../../base/text.ts";
import groups from "./fields.json" with { type: "json" };

/** As tools/reference/page.ts writes them. */
interface Fact {
  path: FieldPath;
  default?: string;
  text: string;
  values?: Record<string, string>;
}

export interface Field {
  readonly path: string;
  readonly value: string;
  readonly isDefault: boolean;
  readonly text: string;
}

/** Whether a field has an effect on this spec. All others have. */
const APPLIES: { readonly [Path in FieldPath]?: (spec: LockedCronJobSpec) => boolean } = {
  timeZone: hasSchedule,
  dstPolicy: hasSchedule,
  hashSeed: hasSchedule,
  jitterSeconds: hasSchedule,
  notBefore: hasSchedule,
  notAfter: hasSchedule,
  "businessDays.roll": hasMoves,
  "businessDays.offset": hasMoves,
  "businessDays.weekdays": hasMoves,
  queueLimit: ({ concurrencyPolicy }) => concurrencyPolicy === "Queue",
  "catchUp.limit": (spec) => catchUpOf(spec) === "All",
  maxActiveRuns: ({ maxActiveRuns }) => maxActiveRuns !== undefined,
  "retry.delaySeconds": ({ retry }) => retry !== undefined,
  "retry.maxDelaySeconds": ({ retry }) => retry !== undefined,
  "lock.waitSeconds": hasMutexes,
  "lock.retryIntervalSeconds": hasMutexes,
};

function hasMoves({ businessDays }: LockedCronJobSpec): boolean {
  return businessDays !== undefined;
}

function hasSchedule(spec: LockedCronJobSpec): boolean {
  return !hasInheritedTimes(spec);
}

function hasMutexes({ lock }: LockedCronJobSpec): boolean {
  return (lock?.mutexes ?? []).length + (lock?.semaphores ?? []).length > 0;
}

/** Fields without an effect are left out, and those that have neither a value nor a default. */
export function fieldsOf(spec: LockedCronJobSpec): { heading: string; fields: Field[] }[] {
  // concurrencyPolicy may decide it.
  const applied = { ...spec, catchUp: { ...spec.catchUp, policy: catchUpOf(spec) } };
  return Object.entries(groups as Record<string, Fact[]>).flatMap(([heading, facts]) => {
    const fields = facts
      .filter(({ path }) => APPLIES[path]?.(spec) !== false)
      .flatMap((fact) => fieldOf(applied, fact) ?? []);
    return fields.length === 0 ? [] : [{ heading, fields }];
  });
}

function fieldOf(spec: LockedCronJobSpec, fact: Fact): Field | undefined {
  const { path, default: fallback, text, values = {} } = fact;
  const given = valueAt(spec, path);
  const plain = given === undefined ? fallback : textOf(given);
  if (plain === undefined) return undefined;
  const meaning = values[plain];
  const seconds = path.endsWith("Seconds") ? Number(plain) : 0;
  return {
    path,
    value: seconds >= 120 ? `${plain} (${duration(1_000 * seconds)})` : plain,
    isDefault: plain === fallback,
    text: meaning === undefined ? text : `${text} ${plain}: ${meaning}`,
  };
}

/** Each entry of a list on a line. */
function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join("\n");
  if (!isRecord(value)) return String(value);
  return Object.entries(value)
    .map(([name, one]) => `${name}: ${textOf(one).replaceAll("\n", ", ")}`)
    .join("; ");
}
