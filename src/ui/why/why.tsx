/** What happened to a run, why, and what to do. */
import type { ComponentChildren } from "preact";
import { needsMessage } from "../../api/reason-texts.ts";
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { isEnding, podTrouble, type Found } from "../../domain/job/pods.ts";
import { useCluster } from "../cluster/cluster.ts";
import { isPending, podFacts } from "./pods.ts";
import type { Run } from "../runs/runs.ts";
import { surroundingsIn } from "../runs/surroundings.ts";
import { adviceFor } from "./advice.ts";
import { sentenceOf } from "./explain.ts";
import { FactList } from "./fact-list.tsx";
import { factsOf } from "./facts.ts";
import { Offers } from "../actions/offers.tsx";

interface WhyProps {
  object: LockedCronJob;
  run: Run;
  found?: Pick<Found, "pods" | "warnings"> | undefined;
  /** The one whose node and image are shown. Default: the last of `found`. */
  pod?: Pod | undefined;
  /** Below the advice. */
  children?: ComponentChildren;
}

export function Why({ object, run, found, pod = found?.pods.at(-1), children }: WhyProps) {
  const cluster = useCluster();
  const { now, presenceOf } = cluster;
  const facts = { object, run, now: now.value, presence: presenceOf(object, now.value) };
  const asked =
    found === undefined || run.job === undefined
      ? facts
      : {
          ...facts,
          trouble: podTrouble(found, run.job, facts.now),
          isPending: run.state === "Running" && isPending(found, run.job, facts.now),
          isEnding: isEnding(found, run.job, facts.now),
        };
  const { text, actions } = adviceFor({ ...asked, ...surroundingsIn(cluster, object) });
  return (
    <div class="why">
      <div>
        <p class="sentence">{sentenceOf(asked)}</p>
        {text !== undefined && <p>{text}</p>}
        <Offers
          object={object}
          actions={actions}
          details={run.message}
          isOpen={needsMessage(run.reason)}
        />

        {children}
      </div>
      <FactList facts={[...factsOf(asked), ...(pod === undefined ? [] : podFacts(pod))]} />
    </div>
  );
}
