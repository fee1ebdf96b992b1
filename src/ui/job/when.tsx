import { useMemo } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { ago } from "../../base/text.ts";
import { here, standsBack } from "../../client/view/fleet.ts";
import { timesFrom, namesAfter } from "../../domain/after/graph.ts";
import { useCluster } from "../cluster/cluster.ts";
import { cityOf } from "../parts/clock.ts";
import { partsOf, timeInWords, type Part } from "./schedule.ts";
import { movesInWords } from "../../client/view/schedule.ts";

/** Its schedules in words, and the next times. */
export function When({ object }: { object: LockedCronJob }) {
  const parts = useMemo(() => partsOf(object), [object]);
  const first = timesFrom(object.spec);
  return (
    <section>
      <h2>When it runs</h2>
      {object.spec.after && (
        <p>
          After {namesAfter(object.spec).join(", ")},{" "}
          {first === undefined ? "at these times" : `with the scheduled times of ${first}`}:
        </p>
      )}
      {parts.length === 0 && <p class="quiet">It has no schedule.</p>}
      <ul class="schedules">
        {parts.map(({ name, expression, words, timeZone }, i) => (
          <li key={i}>
            {name !== undefined && `${name}: `}
            {words !== "" && (
              <>
                <strong>{words}</strong>,{" "}
              </>
            )}
            {cityOf(timeZone)} <code class="quiet">{expression}</code>
          </li>
        ))}
      </ul>
      {object.spec.businessDays && <p>{movesInWords(object.spec.businessDays)}.</p>}
      <NextTimes object={object} parts={parts} />
    </section>
  );
}

function NextTimes({ object, parts }: { object: LockedCronJob; parts: readonly Part[] }) {
  const now = useCluster().now.value;
  const times = object.status?.nextScheduleTimes ?? [];
  const back = standsBack(object);
  if (back !== undefined) return <p class="quiet">This cluster starts no scheduled run: {back}.</p>;
  if (times.length === 0) return <p class="quiet">No run is planned{here(object)}.</p>;
  return (
    <ol class="times">
      {times.map((time) => (
        <li key={time}>
          <time dateTime={time}>{timeInWords(Date.parse(time), now, parts)}</time>{" "}
          <span class="quiet">{ago(time, now)}</span>
        </li>
      ))}
    </ol>
  );
}
