/** The forms that Kubernetes demands of names, labels and annotations. */
import { quote } from "../../framework/command.ts";
import type { Path } from "../../manifests/manifests.ts";
import type { Report } from "./schema.ts";
import { ENDS, OF_OBJECT_NAME, OF_SHORT_NAME } from "./advice.ts";

/** Judges a value whose type is known to be right. */
export type Check<T> = (value: T, path: Path, error: Report) => void;
export type Texts = Readonly<Record<string, string>>;

export const invalid = (value: unknown, why: string): string =>
  `Invalid value: ${quote(value)}: ${why}`;

export function form(pattern: RegExp, most: number, why: string): Check<string> {
  return (text, path, error) => {
    if (text.length > most) error(path, invalid(text, `must be no more than ${most} characters`));
    else if (!pattern.test(text)) error(path, invalid(text, why));
  };
}

/** For Kubernetes, an empty text or 0 is a field that is not set. */
export function optional<T>(check: Check<T>): Check<T> {
  return (value, path, error) => (value ? check(value, path, error) : undefined);
}

export function oneOf(...allowed: string[]): Check<string> {
  return optional((text, path, error) => {
    if (allowed.includes(text)) return;
    const values = allowed.map((each) => quote(each)).join(", ");
    error(path, `Unsupported value: ${quote(text)}: supported values: ${values}`);
  });
}

export function between(least: number, most: number): Check<number> {
  return (value, path, error) => {
    if (value < least || value > most) error(path, invalid(value, `must be ${least} to ${most}`));
  };
}

const WORD = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const DOMAIN = `${WORD}(\\.${WORD})*`;
const LABEL = "[A-Za-z0-9]([-\\w.]{0,61}[A-Za-z0-9])?";
const OF_LABEL = `at most 63 letters, digits, "-", "_" and ".", ${ENDS}`;

export const shortName = form(new RegExp(`^${WORD}$`), 63, OF_SHORT_NAME);
export const OBJECT_NAME = new RegExp(`^${DOMAIN}$`);
export const objectName = form(OBJECT_NAME, 253, OF_OBJECT_NAME);
const KEY = `^((?=[^/]{1,253}/)${DOMAIN}/)?${LABEL}$`;
const OF_KEY = `a key must have ${OF_LABEL}. A domain and "/" may stand before it`;
export const labelKey = form(new RegExp(KEY), 317, OF_KEY);
export const labelValue = form(new RegExp(`^(${LABEL})?$`), 63, `must have ${OF_LABEL}`);
const annotationKey = form(new RegExp(KEY, "i"), 317, OF_KEY);

export const labels: Check<Texts> = (all, path, error) => {
  for (const [key, value] of Object.entries(all)) {
    labelKey(key, [...path, key], error);
    labelValue(value, [...path, key], error);
  }
};

const MAX_ANNOTATIONS = 262_144;

export const annotations: Check<Texts> = (all, path, error) => {
  for (const key of Object.keys(all)) annotationKey(key, [...path, key], error);
  const size = Buffer.byteLength(Object.entries(all).flat().join(""));
  if (size <= MAX_ANNOTATIONS) return;
  error(
    path,
    `Too long: has ${size} bytes, and may have ${MAX_ANNOTATIONS}. Move data to a ConfigMap`,
  );
};
