/**
 * The schemas for stored JSON are built from these parts. A schema only checks: go on with the parsed value, not with the output of
 * valibot. That is a copy without the fields that a newer release has written.
 */
import * as v from "valibot";
import { isRecord } from "../../base/is-record.ts";

export type Schema<T> = v.GenericSchema<unknown, T>;

/** A schema for each field of T, also for the optional ones. */
export type Entries<T> = { [K in keyof Required<T>]: Schema<T[K]> };

/** `never` for an entry that T does not have, or that refuses a value which T allows. */
type Exact<T, E extends Entries<T>> = {
  [K in keyof E]: K extends keyof T
    ? [T[K]] extends [v.InferOutput<E[K]>]
      ? unknown
      : never
    : never;
};

/** valibot would take a list for an object. */
const notAList = <T>(object: v.GenericSchema): Schema<T> =>
  v.pipe(v.custom<unknown>(isRecord), object) as Schema<T>;

type ObjectOf<T> = <E extends Entries<T>>(entries: E & Exact<T, E>) => Schema<T>;

/** `openObject<T>()({ … })` compiles only while it has each field of T, with the same type. Other fields may be there, too. */
export function openObject<T>(): ObjectOf<NonNullable<T>> {
  return (entries) => notAList(v.object(entries as v.ObjectEntries));
}

/** Like `openObject`, but the schema refuses other fields. */
export function closedObject<T>(): ObjectOf<NonNullable<T>> {
  return (entries) => notAList(v.strictObject(entries as v.ObjectEntries));
}

/** A value has to fit each of the schemas. `v.intersect` would also merge their outputs, and refuses what it cannot merge. */
export const allOf = (...schemas: Schema<unknown>[]): Schema<unknown> =>
  v.lazy((value) => schemas.find((schema) => !v.is(schema, value)) ?? v.unknown());

export const text = v.string();
export const texts = v.array(text);
/** `v.number()` would allow 1e999, which is written back as null. */
export const number = v.custom<number>(Number.isFinite);

export const integer = (least: number, most: number): Schema<number> =>
  v.pipe(v.number(), v.integer(), v.minValue(least), v.maxValue(most));

/** A time within the range of `Date`, ms. */
export const instant = integer(-8.64e15, 8.64e15);

/** We write only `true`. A `false` means the same as no field, and is no reason to rebuild a ledger. */
export const flag = v.boolean() as Schema<boolean> as Schema<true>;

/** One of a list of names that a newer release may extend. So any text fits. */
export const anyName = <T extends string>(): Schema<T> => text as Schema<string> as Schema<T>;

/** Unlike `v.is`, it narrows to the type of the record. */
export const fits = <T>(schema: Schema<T>, value: unknown): value is T => v.is(schema, value);

/** Such as `.runs[0].tick`. */
export const pathOf = (path: readonly { key: unknown }[] = []): string =>
  path.map(({ key }) => (typeof key === "number" ? `[${key}]` : `.${String(key)}`)).join("");

/**
 * The first field that does not fit; undefined when all do. It never shows a value, which may be secret.
 *
 * @param name of the whole record
 */
export function problemIn(
  schema: Schema<unknown>,
  value: unknown,
  name: string,
): string | undefined {
  const issue = v.safeParse(schema, value, { abortEarly: true }).issues?.[0];
  if (issue === undefined) return undefined;
  const { path = [], type, expected, kind, message } = issue;
  if (type === "strict_object" && expected === "never") {
    const field = JSON.stringify(String(issue.input).slice(0, 40));
    return `${name}${pathOf(path.slice(0, -1))} has the unknown field ${field}`;
  }
  const field = name + pathOf(path);
  if (kind === "schema") return `${field} is missing or has a wrong type`;
  // Only the message of a `v.check` is ours. Those of valibot have the value.
  return `${field} ${type === "check" ? message : "has a value that is not allowed"}`;
}
