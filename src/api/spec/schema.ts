/**
 * Builders for the schema of a field. Each gives the TypeScript type and the OpenAPI schema together, so the two cannot differ.
 * tools/crd/spec.ts turns the result into the CRD.
 */

/** A validation rule of the CRD, and the same check in code for `lockedcron lint`, which has no API server. */
export interface Rule<T> {
  /** In CEL. It is true for a valid value. */
  readonly rule: string;
  readonly message: string;
  readonly reason?: "FieldValueForbidden" | "FieldValueRequired";
  /** The field that the error names, such as `.catchUp.policy`. */
  readonly fieldPath?: string;
  /** It gets the value as people wrote it, without defaults. undefined: lint has another check for this mistake. */
  readonly isBroken: ((value: T) => boolean) | undefined;
}

/** Parts of the CRD that are too large to write by hand. tools/crd/spec.ts computes them, so no bundle has them. */
export type Generated = "cron" | "cronInList" | "cronList" | "timeZone" | "jobTemplate";

interface Options<T> {
  readonly description: string;
  /** The API server stores it in each object, as if the user had asked for it. So it can never change for those objects. */
  readonly default?: T;
  /** What holds without the field, in words. The code that uses the field applies it. Prefer this to `default`. */
  readonly absent?: string;
  readonly rules?: readonly Rule<T>[];
  readonly generated?: Generated;
}

interface NumberBounds {
  readonly minimum?: number;
  readonly maximum?: number;
}

interface TextBounds {
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly pattern?: string;
}

interface ListBounds {
  readonly minItems?: number;
  /** Without it, the API server estimates that a rule costs too much. */
  readonly maxItems: number;
  /** No item may be there twice. */
  readonly isSet?: true;
}

export interface Schema<T = unknown>
  extends Omit<Options<T>, "rules">, NumberBounds, TextBounds, Partial<ListBounds> {
  readonly type: "string" | "integer" | "boolean" | "array" | "object";
  readonly format?: "int32" | "int64" | "date-time" | undefined;
  readonly enum?: readonly T[];
  readonly items?: Schema;
  readonly properties?: Properties;
  readonly isRequired?: true;
  readonly rules?: readonly Rule<never>[];
}

type Properties = Readonly<Record<string, Schema>>;

/** The type of the values that a schema accepts. */
export type ValueOf<S extends Schema> = NonNullable<S["default"]>;

type RequiredIn<P extends Properties> = {
  [Name in keyof P]: P[Name] extends { isRequired: true } ? Name : never;
}[keyof P];

/** One object type in place of an intersection, so that the compiler shows the fields in its errors. */
type Flat<T> = { [Name in keyof T]: T[Name] } & {};

type ObjectOf<P extends Properties> = Flat<
  { -readonly [Name in keyof P]?: ValueOf<P[Name]> } & { [Name in RequiredIn<P>]: ValueOf<P[Name]> }
>;

export function boolean(options: Options<boolean>): Schema<boolean> {
  return { ...options, type: "boolean" };
}

/** It has 32 bits, unless `format` says that it must hold more. */
export function integer(
  options: Options<number> & NumberBounds & { readonly format?: "int64" | undefined },
): Schema<number> {
  return { format: "int32", ...options, type: "integer" };
}

export function text(options: Options<string> & TextBounds): Schema<string> {
  return { ...options, type: "string" };
}

/** RFC 3339. */
export function time(options: Options<string>): Schema<string> {
  return { ...options, type: "string", format: "date-time" };
}

interface ChoiceOptions<Value extends string> extends Options<NoInfer<Value>> {
  /** Each value, and what it does. They become lines of the description, in this order. */
  readonly values: Readonly<Record<Value, string>>;
  /** A last line of the description. */
  readonly note?: string;
  readonly absent?: NoInfer<Value>;
  /** The `enum` of the CRD, and so each error, has the values in the order of the alphabet. */
  readonly isSorted?: true;
}

export function choice<Value extends string>(options: ChoiceOptions<Value>): Schema<Value> {
  const { description, values, note = [], isSorted = false, ...rest } = options;
  const names = Object.keys(values) as Value[];
  const meanings = names.map((name) => `${name}: ${values[name]}`);
  return {
    ...rest,
    description: [description, meanings, note].flat().join("\n"),
    type: "string",
    enum: isSorted ? names.toSorted() : names,
  };
}

export function list<T>(
  options: Options<readonly NoInfer<T>[]> & ListBounds & { readonly items: Schema<T> },
): Schema<readonly T[]> {
  return { ...options, type: "array" };
}

/** The items of a list of strings. The description of the list explains them. */
export function textItems(bounds: TextBounds): Schema<string> {
  return text({ ...bounds, description: "" });
}

/** Each property is optional, unless it is `required`. */
export function object<P extends Properties>(
  options: Options<ObjectOf<NoInfer<P>>> & { readonly properties: P },
): Schema<ObjectOf<P>> {
  return { ...options, type: "object" };
}

/** For a list of objects, of which some or all have a name. */
export const uniqueNames = (): Rule<readonly { name?: string }[]> => ({
  rule: "self.all(a, !has(a.name) || self.exists_one(b, has(b.name) && b.name == a.name))",
  message: "names must be unique",
  isBroken: (items) => {
    const names = items.flatMap(({ name }) => name ?? []);
    return new Set(names).size < names.length;
  },
});

export function required<T>(schema: Schema<T>): Schema<T> & { readonly isRequired: true } {
  return { ...schema, isRequired: true };
}
