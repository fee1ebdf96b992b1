/** What happened to a run, why, and what to do. */
import type { LockedCronJob } from "../../api/types.ts";
import { isEnding, podTrouble, type Found } from "../../domain/job/pods.ts";
import { useCluster } from "../cluster/cluster.ts";
import type { Run } from "../runs/runs.ts";
import { adviceFor } from "./advice.ts";
import { sentenceOf } from "./explain.ts";
import { factsOf } from "./facts.ts";
import { Offers } from "../actions/offers.tsx";
import { FlagsNote } from "../parts/flags-note.tsx";

interface WhyProps {
  object: LockedCronJob;
  run: Run;
  /** Of an active run. */
  found?: Pick<Found, "pods" | "warnings"> | undefined;
}

export function Why({ object, run, found }: WhyProps) {
  const { now, presenceOf } = useCluster();
  const facts = { object, run, now: now.value, presence: presenceOf(object, now.value) };
  const asked =
    found === undefined || run.job === undefined
      ? facts
      : {
          ...facts,
          trouble: podTrouble(found, run.job, facts.now),
          isEnding: isEnding(found, run.job, facts.now),
        };
  const { text, actions } = adviceFor(asked);
  return (
    <div class="why">
      <div>
        <p class="sentence">{sentenceOf(asked)}</p>
        {text !== undefined && <p>{text}</p>}
        <Offers object={object} actions={actions} />
        <FlagsNote texts={[run.message]} />
      </div>
      <dl>
        {factsOf(asked).map(({ name, value, title, isCode }) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd title={title}>{isCode === true ? <code>{value}</code> : value}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}
