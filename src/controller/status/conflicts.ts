/** The message of the condition FieldsConflict. The rules run again only when something that they have read has changed. */
import type { Key } from "../../api/names.ts";
import { conflictsIn } from "../../domain/wiring/conflicts.ts";
import { conflictSummary } from "../../domain/conflicts/text.ts";
import type { Spec } from "../../domain/conflicts/rule.ts";
import type { Provided } from "../../domain/job/provider.ts";
import { keptTemplateFacts } from "../caches/templates.ts";
import type { Relations } from "../context/context.ts";
import type { Owners } from "../ports/interfaces.ts";

export type ConflictCheck = (key: Key, owner: Provided, now: number) => string | undefined;

interface Answer {
  message: string | undefined;
  year: number;
  /** One for each fact about other jobs that the rules have read: whether it is still the same. */
  premises: (() => boolean)[];
}

interface Caches {
  owners: Pick<Owners, "cached">;
  relations?: Pick<Relations, "slotsOf"> | undefined;
}

export function createConflictCheck({ owners, relations }: Caches): ConflictCheck {
  const specOf = (key: Key): Spec | undefined => owners.cached(key)?.spec;
  const isSemaphore = (name: string): boolean => relations?.slotsOf(name) !== undefined;
  /** A spec stays the same object until an edit. */
  const answers = new WeakMap<Spec, Answer>();
  return (key, owner, now) => {
    const { spec } = owner;
    const year = new Date(now).getUTCFullYear();
    const known = answers.get(spec);
    if (known?.year === year && known.premises.every((holds) => holds())) return known.message;
    const premises: Answer["premises"] = [];
    const conflicts = conflictsIn({
      key,
      spec,
      year,
      written: owner.written ?? spec,
      template: () => keptTemplateFacts(spec),
      specOf: recording(specOf, premises),
      isSemaphore: recording(isSemaphore, premises),
    });
    const message = conflictSummary(conflicts);
    answers.set(spec, { message, year, premises });
    return message;
  };
}

function recording<Value>(
  read: (name: string) => Value,
  premises: Answer["premises"],
): (name: string) => Value {
  const recorded = new Set<string>();
  return (name) => {
    const value = read(name);
    if (!recorded.has(name)) premises.push(() => read(name) === value);
    recorded.add(name);
    return value;
  };
}
