/** The times that a dialog acts on, with their periods. */
import { useMemo } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { useCluster } from "../cluster/cluster.ts";
import { periodsAt } from "../books/periods.ts";
import { missingPartText, periodText } from "../books/texts.ts";
import { useKept } from "../runs/use-kept.ts";
import { namedIn } from "../runs/surroundings.ts";
import { batchText, type Batch } from "./batches.ts";
import { tryOut } from "../dialog/steps.ts";

const MOST_LISTED = 8;

export function TimeList({ object, ticks }: { object: LockedCronJob; ticks: Batch }) {
  const [cluster, kept] = [useCluster(), useKept(object)];
  const { periods = ticks.map((tick) => ({ tick, missing: undefined })) } = useMemo(
    () =>
      tryOut(() => ({
        periods: kept && periodsAt(kept, ticks, cluster.now.peek(), namedIn(cluster, object)),
      })),
    [kept, ticks.join()],
  );
  const lines = periods.length > MOST_LISTED ? [periods] : periods.map((one) => [one]);
  return (
    <ul class="chosen-times">
      {lines.map((line) => (
        <li key={line[0]?.tick}>
          <strong>
            {batchText(
              object,
              line.map(({ tick }) => tick),
            )}
          </strong>
          <div>{periodText(object, line)}</div>
          <div>{missingPartText(object, line)}</div>
        </li>
      ))}
    </ul>
  );
}
