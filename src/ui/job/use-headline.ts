/** The state and the next run of a job, for its row and its page. */
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { forecastOf, forecastText, type Forecast } from "../../client/forecast/forecast.ts";
import { headlineOf, type Headline, type Unproven } from "../../client/view/headline.ts";
import { stateOf, type State } from "../../client/view/state.ts";
import { ledgerOf, useCluster, useSlowNow } from "../cluster/cluster.ts";
import { namedIn } from "../runs/surroundings.ts";

interface Told extends Headline {
  readonly state: State;
  readonly forecast: Forecast | undefined;
}

/** @param unproven a list of jobs leaves it out, because a proof for each row would slow it down */
export function useHeadline(
  object: LockedCronJob,
  pods: readonly Pod[],
  unproven: Unproven = () => undefined,
): Told {
  const cluster = useCluster();
  // It is computed every few seconds, with the exact time.
  const now = Math.max(useSlowNow(), cluster.now.peek());
  const seen = { object, ledger: ledgerOf(object, cluster.ledgers.found.value.objects) };
  const named = namedIn(cluster, object);
  const state = stateOf(object, { pods, warnings: [] }, now, cluster.presenceOf(object, now));
  return {
    ...headlineOf(seen, state, now, named, unproven),
    state,
    forecast: forecastOf(seen, now, named),
  };
}

/** To stand behind "Next run". Only this is drawn again each second. */
export function NextRun({ state, forecast }: Pick<Told, "state" | "forecast">): string {
  const now = useCluster().now.value;
  return state.problems[0]?.effect === "Unattended" ? "unknown" : forecastText(forecast, now);
}
