/** The actions of a problem: a link to what the page shows, a button for what it can do, and otherwise the command. */
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { commandOf, type Action } from "../../client/view/actions.ts";
import { to, toJob } from "../address.ts";
import { useCluster } from "../cluster/cluster.ts";
import { Command } from "../parts/command.tsx";
import { ask } from "./question.tsx";
import { Retry } from "./retry.tsx";
import { mayChange } from "./rights.ts";
import { RunNow } from "./run-now.tsx";
import { Stop } from "./stop.tsx";
import { Resume } from "./suspend.tsx";

export function Offers({ object, actions }: { object: LockedCronJob; actions: readonly Action[] }) {
  const { client, jobs } = useCluster();
  const { namespace } = object.metadata;
  const offers = actions.map((action) => {
    const { purpose, verb, name = object.metadata.name, job } = action;
    const label = purpose.charAt(0).toUpperCase() + purpose.slice(1);
    if (verb === "locks") return <a href={to(["locks"])}>{label}</a>;
    if (verb === "status" || verb === "logs")
      return <a href={toJob({ namespace, name }, job)}>{label}</a>;
    const target = jobs.found.peek().objects.get(keyOf(namespace, name));
    const question = target && questionFor(target, action);
    const command = commandOf(object, action);
    if (question === undefined) return <Command purpose={purpose} text={command} />;
    return (
      mayChange(client, namespace) && (
        <button type="button" title={command} onClick={() => ask(question)}>
          {label}
        </button>
      )
    );
  });
  return <div class="offers">{offers}</div>;
}

function questionFor(object: LockedCronJob, { verb, job, tick, words }: Action) {
  if (words !== undefined) return undefined;
  if (verb === "resume") return <Resume objects={[object]} />;
  if (verb === "trigger") return <RunNow object={object} />;
  if (verb === "stop" && job !== undefined) return <Stop object={object} job={job} />;
  return verb === "retry" && tick !== undefined ? <Retry object={object} tick={tick} /> : undefined;
}
