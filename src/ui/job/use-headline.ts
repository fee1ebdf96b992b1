/** The state and the next run of a job, for its row and its page. */
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { forecastOf, forecastText } from "../../client/view/forecast.ts";
import { headlineOf, type Headline } from "../../client/view/headline.ts";
import { stateOf, type State } from "../../client/view/state.ts";
import { ledgerOf, useCluster } from "../cluster/cluster.ts";
import { namedIn } from "../runs/surroundings.ts";

interface Told extends Headline {
  readonly state: State;
  /** To stand behind "Next run". */
  readonly next: string;
}

export function useHeadline(object: LockedCronJob, pods: readonly Pod[]): Told {
  const cluster = useCluster();
  const now = cluster.now.value;
  const seen = { object, ledger: ledgerOf(object, cluster.ledgers.found.value.objects) };
  const named = namedIn(cluster, object);
  const state = stateOf(object, { pods, warnings: [] }, now, cluster.presenceOf(object, now));
  return {
    ...headlineOf(seen, state, now, named),
    state,
    next:
      state.problems[0]?.effect === "Unattended"
        ? "unknown"
        : forecastText(forecastOf(seen, now, named), now),
  };
}
