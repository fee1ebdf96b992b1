/** Fields that defeat each other, by the rules of the operator. Some rules need the other jobs, so they run after the last file. */
import { splitKey } from "../../../api/names.ts";
import { present } from "../../../base/present.ts";
import { conflictsIn } from "../../../domain/wiring/conflicts.ts";
import { conflictText } from "../../../domain/conflicts/text.ts";
import type { Spec, NamedSpec } from "../../../domain/conflicts/rule.ts";
import { templateFactsOf, type TemplateFacts } from "../../../domain/conflicts/template.ts";
import { fullName } from "../../../domain/ledger/lock-terms.ts";
import type { Manifest, Path } from "../../manifests/manifests.ts";
import type { Finding } from "./finding.ts";
import { retryNeedOf, type RetryNeed } from "./retries.ts";
import type { Subject } from "./rules.ts";

/** All that is kept of a manifest until the last file is read. */
export interface Outline extends NamedSpec {
  template: TemplateFacts | undefined;
  retryNeed: RetryNeed;
  /** By the path below `spec`, joined with dots. */
  lines: ReadonlyMap<string, number>;
}

/** As in `after.0.waitSeconds`. */
const DEEPEST_FIELD = 3;

function pathsIn(value: unknown, path: Path): Path[] {
  if (typeof value !== "object" || value === null || path.length === DEEPEST_FIELD) return [path];
  return [
    path,
    ...Object.entries(value).flatMap(([name, inner]) => pathsIn(inner, [...path, name])),
  ];
}

/** Only for a valid spec. */
export function outlineOf(
  { key, spec: { jobTemplate, ...spec } }: Subject,
  { lineOf }: Manifest,
): Outline {
  return {
    key,
    spec,
    template: jobTemplate && templateFactsOf(jobTemplate),
    retryNeed: retryNeedOf(present({ jobTemplate })),
    lines: new Map(
      pathsIn({ ...spec, jobTemplate: null }, []).map((path) => [
        path.join("."),
        lineOf(["spec", ...path]),
      ]),
    ),
  };
}

/** @param all of the valid LockedCronJobs of all files */
export function conflictFindings(
  all: readonly Outline[],
  now: number,
): (one: Outline) => Finding[] {
  const specs = new Map<string, Spec>(all.map(({ key, spec }) => [key, spec]));
  const semaphores = new Set(
    all.flatMap(({ key, spec }) =>
      (spec.lock?.semaphores ?? []).map(({ name }) => fullName(splitKey(key).namespace, name)),
    ),
  );
  return ({ key, spec, template, lines }) =>
    conflictsIn({
      key,
      spec,
      written: spec,
      template: () => template,
      specOf: (other) => specs.get(other),
      isSemaphore: (name) => semaphores.has(name),
      year: new Date(now).getUTCFullYear(),
    }).map((conflict) => ({
      line: lines.get(conflict.path.join(".")) ?? 0,
      severity: "warning",
      text: conflictText(conflict),
    }));
}
