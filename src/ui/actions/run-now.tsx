import { useState } from "preact/hooks";
import { isUnlimited } from "../../domain/ledger/ledger.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { triggeredJob } from "../../domain/ledger/run-kind.ts";
import { present } from "../../base/present.ts";
import { runRequested } from "../../client/requests/manual-runs.ts";
import { activeIn } from "../../client/advice/fleet.ts";
import { clusterPauseOf } from "../../client/facts/pauses.ts";
import { useCluster } from "../cluster/cluster.ts";
import { readForTrigger } from "../../client/cluster/trigger-facts.ts";
import type { Readable } from "../../client/facts/records.ts";
import { historyIn } from "../cluster/histories.ts";
import { useTemplate } from "../cluster/use-template.ts";
import { useKept } from "../runs/use-kept.ts";
import { useRecords } from "../runs/use-runs.ts";
import { Check } from "../dialog/fields.tsx";
import { Question } from "../dialog/question.tsx";
import { useCurrent } from "../dialog/state.ts";
import { changing, newId, tryOut } from "../dialog/steps.ts";
import { objectKey } from "../../kube/resources.ts";

/** What the page has of the facts that `readForTrigger` reads before the write. */
function useShown(object: LockedCronJob): Readable {
  const { ledger } = useRecords(object);
  const past = useKept(object)?.past;
  const spec = { ...object.spec, ...present({ jobTemplate: useTemplate(object) }) };
  return { object: { ...object, spec }, ledger, ...present({ past }) };
}

export function RunNow({ object: opened }: { object: LockedCronJob }) {
  const object = useCurrent(opened);
  const { client, now } = useCluster();
  const shown = useShown(object);
  const [id] = useState(newId);
  const [override, setOverride] = useState(false);
  const [env, setEnv] = useState<Record<string, string>>({});
  const [args, setArgs] = useState("");
  const { metadata, spec, status } = object;
  const given = Object.entries(env).filter(([, value]) => value !== "");
  const lines = args.split("\n").filter((line) => line !== "");
  const changes = present({
    env: given.length === 0 ? undefined : Object.fromEntries(given),
    args: lines.length === 0 ? undefined : lines,
  });
  const changeOf = (seen: Readable) => {
    const change = runRequested(seen.object, { id, override, changes }, Date.now(), seen);
    const text = `run requested: Job ${triggeredJob(metadata.name, id)}.`;
    return { ...change, text: [text, ...change.warnings].join(" ") };
  };
  const request = changing(client, object, async (newest) =>
    changeOf(await readForTrigger(client, newest, Date.now(), historyIn)),
  );
  const { warnings, question, refusal } = tryOut(() => changeOf(shown));
  const hasActive = (status?.activeCount ?? 0) > 0 || activeIn(object) !== undefined;
  const { env: names = [], args: hasArgs = false } = spec.manualRuns ?? {};
  return (
    <Question
      title={`Run ${objectKey(object)} now`}
      verb="Run now"
      object={object}
      job={triggeredJob(metadata.name, id)}
      steps={[request]}
      refusal={refusal}
      repeats={question?.repeats}
    >
      <p>
        One run starts{" "}
        {clusterPauseOf(object, now.peek()) ? "when the pause of the cluster ends" : "now"}. The
        scheduled times do not change.
      </p>
      {warnings?.map((text) => (
        <p key={text}>{text}</p>
      ))}
      {hasActive && !isUnlimited(spec) && (
        <Check label="Start it beside active runs" isOn={override} change={setOverride} />
      )}
      {names.map((name) => (
        <label key={name}>
          {name}
          <input
            autocomplete="off"
            spellcheck={false}
            value={env[name] ?? ""}
            onInput={({ currentTarget }) => setEnv({ ...env, [name]: currentTarget.value })}
          />
        </label>
      ))}
      {hasArgs && (
        <label>
          Arguments, one in each line
          <textarea
            rows={3}
            autocomplete="off"
            spellcheck={false}
            value={args}
            onInput={({ currentTarget }) => setArgs(currentTarget.value)}
          />
        </label>
      )}
      {(names.length > 0 || hasArgs) && (
        <p class="quiet">
          Empty fields change nothing. People who may read this LockedCronJob can see the values, so
          do not write a password here.
        </p>
      )}
    </Question>
  );
}
