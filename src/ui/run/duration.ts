/** How long a run took, beside the usual. */
import { duration } from "../../base/text.ts";
import type { Run } from "../runs/runs.ts";
import { secondsOf, usualOf, type Usual } from "../runs/usual.ts";

/** Compares a run with the successful ones before it. @returns undefined if there is nothing to compare */
export function durationText(run: Run, runs: readonly Run[], now: number): string | undefined {
  const { state, tick, startedAt = tick, seconds } = run;
  const usual = usualOf(
    secondsOf(runs.filter((one) => one.state === "Succeeded" && one.tick < tick)),
  );
  if (usual === undefined) return undefined;
  const usually = `usually ${range(usual)}`;
  if (state !== "Running") {
    const took = duration(1_000 * (seconds ?? 0));
    // The facts have it already.
    return seconds === undefined || took === range(usual)
      ? undefined
      : `It took ${took}, ${usually}.`;
  }
  const lasts = Math.max(0, now - startedAt);
  const left = 1_000 * usual.middle - lasts;
  const end =
    lasts > 1_000 * usual.most
      ? "This is longer than usual."
      : `It will probably end ${left > 0 ? `in ${duration(left)}` : "soon"}.`;
  return `It has run for ${duration(lasts)}, ${usually}. ${end}`;
}

/** `35 to 40 min`. */
function range({ least, most }: Usual): string {
  // From 90 seconds on, `2 min` is exact enough beside minutes.
  const from = duration(1_000 * (least >= 90 && most >= 120 ? 60 * Math.round(least / 60) : least));
  const to = duration(1_000 * most);
  if (from === to) return to;
  const [number, unit, ...more] = from.split(" ");
  const isSameUnit = more.length === 0 && to.split(" ").slice(1).join(" ") === unit;
  return `${isSameUnit ? number : from} to ${to}`;
}
