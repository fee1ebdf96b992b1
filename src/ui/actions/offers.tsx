/** The actions of a problem: a link to what the page shows, a button for what it can do, and otherwise the command, behind Details. */
import type { ComponentChildren, VNode } from "preact";
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { commandOf, type Action } from "../../client/advice/actions.ts";
import { to, toJob } from "../address.ts";
import { useCluster, type Cluster } from "../cluster/cluster.ts";
import { Command } from "../parts/command.tsx";
import { FromHere } from "./from-here.tsx";
import { askButton } from "../dialog/question.tsx";
import { Resolve } from "./resolve.tsx";
import { RetryAllButton } from "./retry-open.tsx";
import { Retry } from "./retry.tsx";
import { mayChange } from "../dialog/rights.ts";
import { RunNow } from "./run-now.tsx";
import { Stop } from "./stop.tsx";
import { Resume } from "./suspend.tsx";

interface Props {
  object: LockedCronJob;
  actions: readonly Action[];
  /** The operator's message. */
  details?: string | undefined;
  /** The details have the cause itself. */
  isOpen?: boolean | undefined;
  /** Further buttons and links, which come first. */
  children?: ComponentChildren;
}

export function Offers({ object, actions, details, isOpen, children }: Props) {
  const cluster = useCluster();
  const offers = actions.map((action) => offerOf(cluster, object, action));
  const commands = actions.filter((_, i) => offers[i] === undefined);
  return (
    <div class="offers">
      {children}
      {offers}
      {(details || commands.length > 0) && (
        <details open={Boolean(isOpen && details)}>
          <summary>Details</summary>
          {details && <p class="verbatim">{details}</p>}
          {commands.map((action, i) => (
            <Command key={i} purpose={action.purpose} text={commandOf(object, action)} />
          ))}
        </details>
      )}
    </div>
  );
}

/** undefined if only a command can do it. */
function offerOf(
  { client, jobs }: Cluster,
  object: LockedCronJob,
  action: Action,
): VNode | false | undefined {
  const { namespace } = object.metadata;
  const { purpose, verb, name = object.metadata.name, job } = action;
  const label = purpose.charAt(0).toUpperCase() + purpose.slice(1);
  if (action.isElsewhere) return undefined;
  if (verb === "locks") return <a href={to(["locks"])}>{label}</a>;
  if (["status", "logs", "history"].includes(verb))
    return <a href={toJob({ namespace, name }, job)}>{label}</a>;
  const target = jobs.found.peek().objects.get(keyOf(namespace, name));
  if (target === undefined) return undefined;
  if (isRetryAll(action)) return mayChange(client, namespace) && <RetryAllButton object={target} />;
  const question = questionFor(target, action);
  return question && mayChange(client, namespace) && askButton(label, question);
}

export const isRetryAll = ({ verb, words }: Action): boolean =>
  verb === "retry" && words?.[0] === "--all";

function questionFor(object: LockedCronJob, action: Action): VNode | undefined {
  const { verb, job, tick, words, ticks = tick === undefined ? [] : [tick] } = action;
  if (verb === "retry" && tick !== undefined)
    return words?.includes("--downstream") ? (
      <FromHere {...{ object, ticks }} />
    ) : (
      <Retry {...{ object, tick }} />
    );
  if (verb === "resume") return <Resume objects={[object]} note={words?.[1]} />;
  if (words !== undefined && action.ticks === undefined) return undefined;
  if (verb === "trigger") return <RunNow object={object} />;
  if (verb === "stop" && job !== undefined) return <Stop object={object} job={job} />;
  if (verb === "confirm")
    return (
      <Resolve {...{ object, ticks }} kind="Confirm" job={tick === undefined ? job : undefined} />
    );
  return verb === "skip" ? <Resolve {...{ object, ticks }} kind="GiveUp" /> : undefined;
}
