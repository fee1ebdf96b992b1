/** Knows only docs/migrate.md and docs/design/extensions.md#takeovers. */
import { blindOf, excusesOf } from "../../judge/faults.ts";
import { type Violation } from "../../judge/seen.ts";
import type { TakeoverPlan } from "../plan.ts";
import { type TakeoverSeen } from "../seen.ts";
import { twice, wrongStart, overlap, cutShort } from "./safety.ts";
import { toldDrops } from "./drops.ts";
import { lost } from "./lost.ts";
import { fallsBack, trueStatus, atRest, asExpected } from "./status.ts";

export function judgeTakeover(plan: TakeoverPlan, seen: TakeoverSeen): Violation[] {
  const faults = seen.sites.flatMap((site) => site.faults);
  const acts = seen.sites.flatMap((site) => site.acts);
  const uninstalledAt = acts.find((act) => act.do === "uninstall")?.at ?? Infinity;
  const excuses = excusesOf(
    faults
      .filter(({ from, kind }) => from < uninstalledAt || kind === "apiAway")
      .map((one) => ({
        ...one,
        to: one.to > uninstalledAt && one.kind === "outage" ? uninstalledAt : one.to,
      })),
  );
  const c = { ...seen, plan, excuses, blind: blindOf(faults), acts, uninstalledAt };
  const rules = plan.expected ? [asExpected] : [lost, atRest, fallsBack, trueStatus];
  return [
    ...seen.errors.map((text) => ({ kind: "error", at: seen.end, text })),
    ...[twice, wrongStart, overlap, cutShort, toldDrops, ...rules].flatMap((rule) => [...rule(c)]),
  ];
}
