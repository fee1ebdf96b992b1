/** What to write in place of a field or a value that the schema refuses. */
import { closest } from "../../../config/closest.ts";
import { parseGoDuration } from "../../../domain/schedule/duration.ts";
import crd from "../../crd-schema.json" with { type: "json" };
import { quote } from "../../framework/command.ts";
import { pathText, type Path } from "../../manifests/manifests.ts";

interface Fields {
  properties?: Readonly<Record<string, Fields>>;
  items?: Fields;
  required?: readonly string[];
}

const fieldsBelow = ({ properties = {} }: Fields, path: readonly string[]): string[][] =>
  Object.entries(properties).flatMap(([name, inner]) =>
    name === "metadata" ? [] : [[...path, name], ...fieldsBelow(inner, [...path, name])],
  );

/** As `spec.jobTemplate.spec.template.spec.restartPolicy`. Deeper names, such as `type`, are too common to suggest. */
const POD_FIELD_DEPTH = 6;

/** The fields outside of lists, the shallow ones first. */
const PLACES = fieldsBelow(crd.properties.spec as Fields, ["spec"])
  .filter((path) => path.length <= POD_FIELD_DEPTH && path.at(-1) !== "name")
  .toSorted((one, other) => one.length - other.length);

/** What other schedulers call a field of `spec`, by stem. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ["dependson", "spec.after"],
  ["dependencies", "spec.after"],
  ["needs", "spec.after"],
  ["retries", "spec.retry.limit"],
  ["retrystrategy", "spec.retry"],
  ["timeout", "spec.lock.atMostSeconds"],
  ["mutex", "spec.lock.mutexes"],
  ["semaphore", "spec.lock.semaphores"],
]);

const UNIT = /(?:seconds|minutes|hours|days)$/i;

/** A name without its case, its separators and its unit. */
const stemOf = (name: string): string =>
  name.replaceAll(/[-_]/g, "").replace(UNIT, "").toLowerCase();

/** Of a text such as `90`, `1h30m` or `2d`; undefined for any other. */
function secondsIn(text: string): number | undefined {
  const inGo = text
    .replace(/^\d+$/, "$&s")
    .replace(/^(\d+)d/, (_, days) => `${24 * Number(days)}h`);
  const parsed = parseGoDuration(inGo);
  const seconds = parsed.ok ? Number(parsed.nanos) / 1e9 : NaN;
  return Number.isInteger(seconds) && seconds >= 0 ? seconds : undefined;
}

/** For a text in a field of seconds; undefined for any other field. */
export function secondsAdvice(path: Path, value: unknown): string | undefined {
  if (typeof value !== "string" || !String(path.at(-1)).endsWith("Seconds")) return undefined;
  return `Write ${secondsIn(value) ?? "a duration in seconds, such as 14400 for four hours"}`;
}

/**
 * The field that an unknown one stands for, with its value if that needs another unit.
 * @param siblings the fields that the object at `parent` may have
 */
export function meantField(
  parent: Path,
  name: string,
  value: unknown,
  siblings: readonly string[],
): string | undefined {
  const stem = stemOf(name);
  const meant =
    siblings.find((sibling) => stemOf(sibling) === stem) ??
    closest(name, siblings) ??
    elsewhere(parent, stem, value);
  if (meant?.endsWith("Seconds") !== true) return meant;
  const unit = UNIT.exec(name)?.[0].charAt(0).toLowerCase() ?? "s";
  const text = typeof value === "number" ? `${value}${unit}` : value;
  const seconds = typeof text === "string" ? secondsIn(text) : undefined;
  return seconds === undefined || seconds === value ? meant : `${meant}: ${seconds}`;
}

/** Inside a list, such as that of the containers, the right place is more likely in the same item. */
function elsewhere(parent: Path, stem: string, value: unknown): string | undefined {
  if (parent[0] !== "spec" || parent.some((step) => typeof step === "number")) return undefined;
  const place = PLACES.find((path) => stemOf(path.at(-1) ?? "") === stem);
  return place === undefined ? (SYNONYMS.get(stem) ?? inList(stem, value)) : pathText(place);
}

/** The list of `spec` whose items may have this field, with such an item. */
function inList(stem: string, value: unknown): string | undefined {
  for (const [list, { items }] of Object.entries(
    (crd.properties.spec as Fields).properties ?? {},
  )) {
    const { properties = {}, required = [] } = items ?? {};
    const name = Object.keys(properties).find((one) => one !== "name" && stemOf(one) === stem);
    if (name === undefined) continue;
    const fields = [...required.map((other) => `${other}: …`), `${name}: ${quote(value)}`];
    return `spec.${list}: [{ ${fields.join(", ")} }]`;
  }
  return undefined;
}

export const ENDS = "and begin and end with a letter or digit";
export const OF_SHORT_NAME = `must have only lower case letters, digits and "-", ${ENDS}`;
export const OF_OBJECT_NAME = `must have only lower case letters, digits, "-" and ".", ${ENDS}`;

const localName = (field: string, value: string): string =>
  value.includes("/")
    ? `${field} cannot cross namespaces. Put both objects into one namespace, and write only the name`
    : OF_OBJECT_NAME;

/** The pattern of a field in words; undefined for a field that people do not write. */
export function patternInWords(path: Path, value: string, isQuantity: boolean): string | undefined {
  if (isQuantity) return "must be a quantity, such as 500m, 2 or 512Mi";
  switch (path.filter((step) => typeof step === "string").join(".")) {
    case "spec.after.name":
      return localName("after", value);
    case "spec.cronJobRef.name":
      return localName("cronJobRef", value);
    case "spec.lock.mutexes":
    case "spec.lock.semaphores.name":
      return `must be name or namespace/name. Each part may have 63 characters, ${OF_SHORT_NAME}`;
    case "spec.schedules.name":
    case "spec.fleet.prefer":
      return OF_SHORT_NAME;
    case "spec.excludes.dates":
    case "excludes.dates":
      return "must be a day such as 2026-12-24, or a range such as 2026-12-24/2027-01-01";
    case "spec.businessDays.weekdays":
    case "businessDays.weekdays":
      return "must be weekdays such as MON-FRI or MON,WED-SAT, without blanks";
    case "spec.manualRuns.env":
      return 'must be the name of a variable: letters, digits, "_", "-" and ".", and no digit first';
    default:
      return undefined;
  }
}
