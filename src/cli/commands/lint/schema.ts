/**
 * What a structural schema of a CustomResourceDefinition refuses, in the words of the API server. It knows the keywords
 * that the CRD of LockedCronJob uses. The CEL rules are in rules.ts.
 */
import { isRecord } from "../../../base/is-record.ts";
import type { Path } from "../../manifests/manifests.ts";
import { meantField, patternInWords, secondsAdvice } from "./advice.ts";

export interface Schema {
  type?: "object" | "array" | "string" | "integer" | "number" | "boolean";
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  required?: string[];
  items?: Schema;
  enum?: unknown[];
  minimum?: number;
  maximum?: number;
  minLength?: number;
  maxLength?: number;
  minItems?: number;
  maxItems?: number;
  pattern?: string;
  format?: string;
  not?: { enum?: unknown[] };
  "x-kubernetes-int-or-string"?: boolean;
  "x-kubernetes-preserve-unknown-fields"?: boolean;
  "x-kubernetes-list-type"?: "atomic" | "set" | "map";
  "x-kubernetes-list-map-keys"?: string[];
}

export type Report = (path: Path, message: string) => void;

/** The API server checks these fields of every object itself, so a schema need not name them. */
const OF_EVERY_OBJECT = new Set(["apiVersion", "kind", "metadata"]);
export const MAX_INT32 = 2 ** 31 - 1;
const MAX_INT64 = 2 ** 63;

export function checkSchema(schema: Schema, value: unknown, path: Path, report: Report): void {
  // The API server drops null, as if the field were not there.
  if (value === null || value === undefined) return;
  const wrong = wrongType(schema, value);
  if (wrong !== undefined) {
    const advice = adviceFor(schema, value, wrong, path);
    report(
      path,
      `Invalid value: ${JSON.stringify(typeOf(value))}: must be of type ${wrong}${advice}`,
    );
    return;
  }
  if (schema.enum !== undefined && !schema.enum.includes(value)) {
    const values = schema.enum.map((each) => JSON.stringify(each)).join(", ");
    report(path, `Unsupported value: ${JSON.stringify(value)}: supported values: ${values}`);
  }
  if (typeof value === "string") checkString(schema, value, path, report);
  else if (typeof value === "number") checkNumber(schema, value, path, report);
  else if (Array.isArray(value)) checkList(schema, value, path, report);
  else if (typeof value === "object") checkObject(schema, value as Fields, path, report);
}

function adviceFor(schema: Schema, value: unknown, wanted: string, path: Path): string {
  if (Array.isArray(value) && wanted === "string") return listAdvice(schema, value, path);
  if (typeof value === "object") return "";
  const text = JSON.stringify(value);
  if (wanted === "string") return `. YAML reads ${text} here. Put the value in quotes`;
  const inSeconds = secondsAdvice(path, value);
  if (inSeconds !== undefined) return `. ${inSeconds}`;
  // The objects of a pod have too many fields for a guess, and a wrong one could grant a privilege.
  const mayGuess = !path.includes("jobTemplate") && path.at(-1) !== "spec";
  const meant = formOf(schema, value, mayGuess);
  if (meant !== undefined) return `. Write ${meant}`;
  return mayGuess ? objectAdvice(schema.items ?? schema, value) : "";
}

/** For a list in place of a text that has a pattern. */
function listAdvice(schema: Schema, list: readonly unknown[], path: Path): string {
  const text = list.every((item) => typeof item !== "object") ? list.join() : "";
  const form = patternInWords(path, text, false);
  if (form === undefined) return "";
  return `. It ${form}${fits(schema, text) ? `. Write ${JSON.stringify(text)}` : ""}`;
}

/** For a value that fits no field of the object. */
function objectAdvice({ properties = {} }: Schema, value: unknown): string {
  const names = Object.keys(properties);
  if (names[0] === undefined) return "";
  const choice = value === true ? properties[names[0]]?.enum?.[0] : undefined;
  const example = choice === undefined ? "" : `, as in { ${names[0]}: ${JSON.stringify(choice)} }`;
  return `. Its fields are ${names.join(", ")}${example}`;
}

function fits(schema: Schema, value: unknown): boolean {
  let isValid = true;
  checkSchema(schema, value, [], () => (isValid = false));
  return isValid;
}

/** The optional field that a single value is probably for: the first that takes this text, or the only one that takes this number. */
function fieldFor({ properties = {} }: Schema, value: unknown): string | undefined {
  const takes = (field: Schema): boolean =>
    fits(field, value) &&
    field.format !== "date-time" &&
    // A field for any text would also take a misspelled date.
    (field.type !== "string" || field.pattern !== undefined || /^[a-z]/i.test(String(value)));
  const found = Object.entries(properties).filter(([, field]) => takes(field.items ?? field));
  const isClear = typeof value === "string" || (typeof value === "number" && found.length === 1);
  return isClear ? found[0]?.[0] : undefined;
}

/** The list or the object in which a single value fits the schema; undefined when there is none. */
function formOf(schema: Schema, value: unknown, mayGuess: boolean): string | undefined {
  if (wrongType(schema, value) === undefined) return JSON.stringify(value);
  const guessed = mayGuess ? fieldFor(schema, value) : undefined;
  const { items, required: [first = guessed ?? "", ...others] = [], properties = {} } = schema;
  const inner = items ?? properties[first];
  const form = inner && formOf(inner, value, mayGuess);
  if (form === undefined) return undefined;
  const fields = [`${first}: ${form}`, ...others.map((name) => `${name}: …`)];
  return items === undefined ? `{ ${fields.join(", ")} }` : `[${form}]`;
}

type Fields = Record<string, unknown>;

/** As the API server stores it. */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isRecord(value)) return value;
  const fields = Object.entries(value).filter(([, field]) => field !== null);
  return Object.fromEntries(fields.map(([name, field]) => [name, withoutNulls(field)]));
}

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return "array";
  if (typeof value === "number") return Number.isInteger(value) ? "integer" : "number";
  return typeof value;
}

/** The type that it should have; undefined when it has it. */
function wrongType(schema: Schema, value: unknown): string | undefined {
  const is = typeOf(value);
  if (schema["x-kubernetes-int-or-string"] === true) {
    return is === "integer" || is === "string" ? undefined : "integer or string";
  }
  if (schema.not?.enum?.includes(value) === true) return "number or string";
  if (schema.type === undefined || schema.type === is) return undefined;
  return schema.type === "number" && is === "integer" ? undefined : schema.type;
}

function checkString(s: Schema, value: string, path: Path, report: Report): void {
  const quoted = JSON.stringify(value.length > 80 ? `${value.slice(0, 80)}…` : value);
  const { minLength = 0, maxLength = Infinity, pattern } = s;
  const length = [...value].length;
  if (length < minLength) {
    report(path, `Invalid value: ${quoted}: should be at least ${minLength} chars long`);
  }
  if (length > maxLength) {
    report(path, `Too long: may not be more than ${maxLength} bytes`);
  } else if (pattern !== undefined && !new RegExp(pattern, "u").test(value)) {
    // Of the fields with a pattern, only a quantity may also be a number.
    const form = patternInWords(path, value, s.type === undefined) ?? `should match '${pattern}'`;
    report(path, `Invalid value: ${quoted}: ${form}`);
  }
}

function checkNumber(s: Schema, value: number, path: Path, report: Report): void {
  const { minimum = -Infinity, maximum = Infinity } = s;
  if (value < minimum) {
    report(path, `Invalid value: ${value}: should be greater than or equal to ${minimum}`);
  }
  if (value > maximum) {
    report(path, `Invalid value: ${value}: should be less than or equal to ${maximum}`);
  } else if (s.format === "int32" && Math.abs(value) > MAX_INT32) {
    report(path, `Invalid value: ${value}: does not fit 32 bits`);
  } else if (s.format === "int64" && Math.abs(value) >= MAX_INT64) {
    report(path, `Invalid value: ${value}: does not fit 64 bits`);
  }
}

function checkList(s: Schema, value: readonly unknown[], path: Path, report: Report): void {
  const { minItems = 0, maxItems = Infinity, items } = s;
  if (value.length < minItems) {
    report(path, `Invalid value: ${value.length}: should have at least ${minItems} items`);
  }
  if (value.length > maxItems) {
    report(path, `Too many: ${value.length}: must have at most ${maxItems} items`);
  }
  const seen = new Set<string>();
  for (const [i, item] of value.entries()) {
    const key = keyOf(s, item);
    if (key !== undefined && seen.has(key)) report([...path, i], `Duplicate value: ${key}`);
    if (key !== undefined) seen.add(key);
    // Only a field may be null.
    if (item === null) report([...path, i], "Invalid value: an item is empty. Remove it");
    else if (items !== undefined) checkSchema(items, item, [...path, i], report);
  }
}

/** What must be different in each item of the list. */
function keyOf(s: Schema, item: unknown): string | undefined {
  if (s["x-kubernetes-list-type"] === "set") return JSON.stringify(item);
  const keys = s["x-kubernetes-list-map-keys"];
  if (keys === undefined || typeof item !== "object" || item === null) return undefined;
  return JSON.stringify(Object.fromEntries(keys.map((key) => [key, (item as Fields)[key]])));
}

function checkObject(s: Schema, value: Fields, path: Path, report: Report): void {
  for (const name of s.required ?? []) {
    if ((value[name] ?? undefined) === undefined) report([...path, name], "Required value");
  }
  const { properties = {}, additionalProperties } = s;
  const open =
    s["x-kubernetes-preserve-unknown-fields"] === true || (s.properties ?? undefined) === undefined;
  for (const [name, field] of Object.entries(value)) {
    if (path.length === 0 && OF_EVERY_OBJECT.has(name)) continue;
    const own = Object.hasOwn(properties, name) ? properties[name] : undefined;
    if (own !== undefined) checkSchema(own, field, [...path, name], report);
    else if (typeof additionalProperties === "object") {
      checkSchema(additionalProperties, field, [...path, name], report);
    } else if (!open) {
      const meant = meantField(path, name, field, Object.keys(properties));
      const hint = meant === undefined ? "" : `. Did you mean ${meant}?`;
      report([...path, name], `unknown field${hint}`);
    }
  }
}
