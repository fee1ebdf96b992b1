/** What a trigger changes in the containers of its run, as far as spec.manualRuns allows it. */
import type { EnvVar, LockedCronJobSpec } from "../../api/types.ts";
import { type Changes, isOperators } from "../formats/changes.ts";

/** Why the spec does not allow them, and what to do; undefined when it does. */
export function refusalOf(
  { manualRuns = {} }: LockedCronJobSpec,
  { env = {}, args }: Changes = {},
): string | undefined {
  const names = Object.keys(env);
  const ours = names.find(isOperators);
  if (ours !== undefined) return `the operator sets ${ours.slice(0, 80)}. Use another variable`;
  const other = names.find((name) => manualRuns.env?.includes(name) !== true);
  if (other !== undefined) {
    return `variable ${other.slice(0, 80)} is not allowed. Add it to spec.manualRuns.env`;
  }
  return args === undefined || manualRuns.args === true
    ? undefined
    : "arguments are not allowed. Set spec.manualRuns.args to true";
}

/** The variables of a container with these values. They come first, so that the others can refer to them by $(NAME). */
export function withValues(own: readonly EnvVar[], values: Changes["env"] = {}): EnvVar[] {
  const set = Object.entries(values).map(([name, value]) => ({ name, value }));
  return [...set, ...own.filter(({ name }) => !Object.hasOwn(values, name))];
}
