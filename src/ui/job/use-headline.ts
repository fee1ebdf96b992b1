/** The state and the next run of a job, for its row and its page. */
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { forecastOf, forecastText } from "../../client/view/forecast.ts";
import { headlineOf, type Headline } from "../../client/view/headline.ts";
import type { Seen } from "../../client/view/runs.ts";
import { stateOf, type State } from "../../client/view/state.ts";
import { ledgerOf, useCluster } from "../cluster/cluster.ts";

interface Told extends Headline {
  readonly state: State;
  /** To stand behind "Next run". */
  readonly next: string;
}

export function useHeadline(object: LockedCronJob, pods: readonly Pod[]): Told {
  const { jobs, ledgers, presenceOf, now: clock } = useCluster();
  const now = clock.value;
  const seenOf = (one: LockedCronJob): Seen => ({
    object: one,
    ledger: ledgerOf(one, ledgers.found.value.objects),
  });
  const named = (name: string): Seen | undefined => {
    const other = jobs.found.value.objects.get(keyOf(object.metadata.namespace, name));
    return other && seenOf(other);
  };
  const [seen, state] = [
    seenOf(object),
    stateOf(object, { pods, warnings: [] }, now, presenceOf(object, now)),
  ];
  return {
    ...headlineOf(seen, state, now, named),
    state,
    next: forecastText(forecastOf(seen, now, named), now),
  };
}
