/** The state and the next run of a job, for its row and its page. */
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { forecastOf, forecastText, type Forecast } from "../../client/view/forecast.ts";
import { headlineOf, type Headline } from "../../client/view/headline.ts";
import { stateOf, type State } from "../../client/view/state.ts";
import { ledgerOf, useCluster, useSlowNow } from "../cluster/cluster.ts";
import { namedIn } from "../runs/surroundings.ts";

interface Told extends Headline {
  readonly state: State;
  readonly forecast: Forecast | undefined;
}

export function useHeadline(object: LockedCronJob, pods: readonly Pod[]): Told {
  const cluster = useCluster();
  // It is computed every few seconds, with the exact time.
  const now = Math.max(useSlowNow(), cluster.now.peek());
  const seen = { object, ledger: ledgerOf(object, cluster.ledgers.found.value.objects) };
  const named = namedIn(cluster, object);
  const state = stateOf(object, { pods, warnings: [] }, now, cluster.presenceOf(object, now));
  return {
    ...headlineOf(seen, state, now, named),
    state,
    forecast: forecastOf(seen, now, named),
  };
}

/** To stand behind "Next run". Only this is drawn again each second. */
export function NextRun({ state, forecast }: Pick<Told, "state" | "forecast">): string {
  const now = useCluster().now.value;
  return state.problems[0]?.effect === "Unattended" ? "unknown" : forecastText(forecast, now);
}
