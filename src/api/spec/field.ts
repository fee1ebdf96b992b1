/** What a field of `spec` declares beside its schema: its group in the reference, and whether a CronJob has it. */
import type { Schema, ValueOf } from "./schema.ts";

/** The headings of docs/reference/api.md and of the page, in their order. */
export const GROUPS = [
  "When it runs",
  "What it runs",
  "Overlap and late runs",
  "Manual runs",
  "Locks",
  "Coordination",
  "Several clusters",
  "Monitoring",
  "Old Jobs",
] as const;

interface Declaration<T> {
  readonly group: (typeof GROUPS)[number];
  readonly schema: Schema<T>;
}

/** Only a LockedCronJob has it. Each conversion to a CronJob removes it, and says what is lost. */
export interface OwnField<T = unknown> extends Declaration<T> {
  readonly kind: "own";
  /** What a CronJob does instead. */
  readonly lost: string;
  /** With this value, nothing is lost. */
  readonly harmless?: NoInfer<T>;
}

/** A CronJob has it with the same meaning. A conversion keeps it. */
export interface NativeField<T = unknown> extends Declaration<T> {
  readonly kind: "native";
  /** `refused`: the value comes from the CronJob, so the API server refuses another one here. */
  readonly withCronJobRef: "refused" | "allowed";
  /** If a CronJob has only some of the values. The others are allowed with cronJobRef. */
  readonly nativeValues?: readonly NoInfer<T>[];
  /** Its default, from ../implied.ts. It is allowed with cronJobRef, because stored references have it. */
  readonly implied?: NoInfer<T>;
}

/** A CronJob lacks it, but cli/commands/convert/kinds.ts can say the same with native fields, or says why not. */
export interface TranslatedField<T = unknown> extends Declaration<T> {
  readonly kind: "translated";
  readonly withCronJobRef: "refused" | "allowed";
}

export type Field = OwnField | NativeField | TranslatedField;

export function ownField<T>(field: Omit<OwnField<T>, "kind">): OwnField<T> {
  return { ...field, kind: "own" };
}

export function nativeField<T>(field: Omit<NativeField<T>, "kind">): NativeField<T> {
  return { ...field, kind: "native" };
}

export function translatedField<T>(field: Omit<TranslatedField<T>, "kind">): TranslatedField<T> {
  return { ...field, kind: "translated" };
}

/** The part of a spec that has these fields. Each is optional. A rule can ask for one. */
export type SpecOf<Fields extends Readonly<Record<string, Field>>> = {
  -readonly [Name in keyof Fields]?: ValueOf<Fields[Name]["schema"]>;
};
