import type { VNode } from "preact";
import { clockSkewMessage } from "../../domain/replicas/clock.ts";
import { Mark } from "../parts/mark.tsx";
import { Time } from "../parts/time.tsx";
import type { State } from "../runs/runs.ts";
import { forText } from "./answer.ts";
import type { Installation, Replica, SeenNode } from "./operator.ts";
import { sinceOf, type Party } from "./parties.ts";
import { Title } from "./queues.tsx";

/** More rows would not help a person. */
const MAX_ROWS = 200;

interface TableProps {
  readonly title: string;
  readonly head: readonly string[];
  readonly children: readonly VNode[];
}

function Table({ title, head, children }: TableProps) {
  const more = children.length - MAX_ROWS;
  return (
    <section>
      <h2>{title}</h2>
      <table>
        <thead>
          <tr>
            {head.map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children.slice(0, MAX_ROWS)}</tbody>
      </table>
      {more > 0 && <p class="quiet">And {more} more.</p>}
    </section>
  );
}

/** The runs that have locks, the oldest first. */
export function HeldLocks({ all, now }: { all: readonly Party[]; now: number }) {
  const holders = all.filter(({ wait }) => wait === undefined);
  if (holders.length === 0) return null;
  return (
    <Table title="Who holds what" head={["Run", "Since", "Mutexes"]}>
      {holders.map((party) => (
        <tr key={party.id}>
          <td>
            <Title party={party} />
          </td>
          <td>
            <Time at={sinceOf(party)} /> <span class="quiet">{forText(sinceOf(party), now)}</span>
          </td>
          <td>{party.holds.map(({ name }) => name).join(", ")}</td>
        </tr>
      ))}
    </Table>
  );
}

interface PartsProps {
  readonly installations: readonly Installation[] | undefined;
  /** What the status of the LockedCronJobs says of Redis. */
  readonly backend: string | undefined;
  readonly now: number;
}

export function OperatorParts({ installations, backend, now }: PartsProps) {
  if (installations === undefined) {
    return (
      <p class="quiet">
        {backend && `Locks: ${backend}.`} To see each replica here, you need permission to list
        Leases in all namespaces.
      </p>
    );
  }
  return installations.map(({ namespace, replicas, redis }) => (
    <div key={namespace}>
      <Table title={`Replicas in ${namespace}`} head={["Pod", "State"]}>
        {replicas.map((replica) => (
          <tr key={replica.id}>
            <td>{replica.name}</td>
            <td>
              <ReplicaState replica={replica} now={now} />
            </td>
          </tr>
        ))}
      </Table>
      {redis.length === 0 ? (
        <p class="quiet">{backend}</p>
      ) : (
        <Table title="Redis nodes" head={["Node", "State"]}>
          {redis.map((node) => (
            <tr key={node.node}>
              <td>{node.node}</td>
              <td>
                <NodeState node={node} />
              </td>
            </tr>
          ))}
        </Table>
      )}
    </div>
  ));
}

const REPLICA_MARKS: Readonly<Record<Replica["state"], State>> = {
  Works: "Succeeded",
  ClockWrong: "Failed",
  Silent: "Missed",
  Replaced: "Skipped",
};

function ReplicaState({ replica, now }: { replica: Replica; now: number }) {
  const { state, seen, namespaces, health } = replica;
  const texts = {
    Works: "works",
    ClockWrong: `${clockSkewMessage((health?.clockSkewSeconds ?? 0) * 1000)}.`,
    Silent: `${Number.isNaN(seen) ? "has never reported" : `has been silent for ${forText(seen, now)}`}. Look at its pod. If that is gone, ignore this row.`,
    Replaced: "was silent, and another replica took over its runs",
  };
  return (
    <>
      <Mark state={REPLICA_MARKS[state]} /> {texts[state]}
      {namespaces.length > 0 && <span class="quiet"> for {namespaces.join(", ")}</span>}
    </>
  );
}

/** States of a node as people say them. */
const NODE_TEXTS: Readonly<Record<string, string>> = {
  up: "works",
  down: "does not answer",
  connecting: "is being connected",
  quarantined: "has restarted, and works again within a minute",
  unsafe: "answers, but has a wrong setting",
};

function NodeState({ node: { state, reason, since, by, of } }: { node: SeenNode }) {
  const isUp = state === "up";
  return (
    <>
      <Mark state={isUp ? "Succeeded" : state === "down" ? "Failed" : "Waiting"} />{" "}
      {NODE_TEXTS[state] ?? state}
      {reason !== undefined && ` (${reason})`}
      {by < of && `, as ${by} of ${of} replicas see it`}
      {!Number.isNaN(since) && (
        <span class="quiet">
          {" "}
          since <Time at={since} />
        </span>
      )}
    </>
  );
}
