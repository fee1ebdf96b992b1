/** The state and the next run of a job, for its row and its page. */
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { forecastOf, forecastText, type Forecast } from "../../client/forecast/forecast.ts";
import { headlineOf, type Headline, type Unproven } from "../../client/view/headline.ts";
import { stateOf, type State } from "../../client/view/state.ts";
import { ledgerOf, useCluster, useSlowNow } from "../cluster/cluster.ts";
import type { Tone } from "../parts/badge.tsx";
import { namedIn } from "../runs/surroundings.ts";

interface Told extends Pick<Headline, "title" | "statements"> {
  readonly tone: Tone;
  readonly state: State;
  /** "Unknown" while the page gets no news of the job, or no operator acts on it. */
  readonly forecast: Forecast | "Unknown" | undefined;
}

/** @param unproven a list of jobs leaves it out, because a proof for each row would slow it down */
export function useHeadline(
  object: LockedCronJob,
  pods: readonly Pod[],
  unproven: Unproven = () => undefined,
): Told {
  const cluster = useCluster();
  const since = cluster.unknownSince(object.metadata.namespace);
  // It is computed every few seconds, with the exact time.
  const present = Math.max(useSlowNow(), cluster.now.peek());
  const now = since ?? present;
  const seen = { object, ledger: ledgerOf(object, cluster.ledgers.found.value.objects) };
  const named = namedIn(cluster, object);
  const state = stateOf(object, { pods, warnings: [] }, now, cluster.presenceOf(object, now));
  const headline = headlineOf(seen, state, now, named, unproven);
  if (since !== undefined)
    return { ...headline, tone: "Unknown", title: "Unknown", state, forecast: "Unknown" };
  const isUnattended = state.problems[0]?.effect === "Unattended";
  return { ...headline, state, forecast: isUnattended ? "Unknown" : forecastOf(seen, now, named) };
}

/** To stand behind "Next run". Only this is drawn again each second. */
export function NextRun({ forecast }: Pick<Told, "forecast">): string {
  const now = useCluster().now.value;
  return forecast === "Unknown" ? "unknown" : forecastText(forecast, now);
}
