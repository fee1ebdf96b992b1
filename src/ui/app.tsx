/** The frame of the page, and which view it shows. */
import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { keyOf } from "../api/names.ts";
import type { LockedCronJob } from "../api/types.ts";
import { messageOf } from "../base/text.ts";
import { OpenQuestion } from "./actions/question.tsx";
import { to, view } from "./address.ts";
import { ClusterProvider, useCluster, type Cluster } from "./cluster/cluster.ts";
import { Absence, Connection } from "./cluster/connection.tsx";
import { Grid } from "./grid/grid.tsx";
import { Job } from "./job/job.tsx";
import { Locks } from "./locks/locks.tsx";
import { NextHours } from "./next/next.tsx";
import { Boundary } from "./parts/boundary.tsx";
import { useScrollMemory } from "./parts/scroll.ts";
import { OneRun } from "./run/run.tsx";
import { runIn } from "./runs/runs.ts";
import { useRuns } from "./runs/use-runs.ts";
import { unknownText } from "./why/explain.ts";
import { command } from "../client/reader.ts";

const { timeZone } = Intl.DateTimeFormat().resolvedOptions();

const VIEWS = [
  { path: [], name: "Runs" },
  { path: ["next"], name: "Next 24 hours" },
  { path: ["locks"], name: "Locks" },
];

interface Props {
  cluster: Cluster;
  context: string;
  /** Lets the person choose another namespace. Without it, the command line does that. */
  chooser?: ComponentChildren;
  /** Who is signed in, and the way to sign out. */
  account?: ComponentChildren;
}

export function App({ cluster, context, chooser, account }: Props) {
  const [first] = view.value.path;
  const main = useRef<HTMLElement>(null);
  useScrollMemory(main);
  return (
    <ClusterProvider value={cluster}>
      <header class="top">
        <a class="home" href={to([])}>
          LockedCronJobs
        </a>
        <nav>
          {VIEWS.map(({ path, name }) => (
            <a key={name} href={to(path)} aria-current={path[0] === first ? "page" : undefined}>
              {name}
            </a>
          ))}
        </nav>
        {chooser}
        <span class="context">
          {context}, times in {timeZone}
        </span>
        {account && <div class="account">{account}</div>}
      </header>
      <main ref={main}>
        <Connection
          otherNamespace={chooser ? "Or choose another namespace above." : <ByCommand />}
        />
        <Absence />
        <Boundary>
          <Current otherNamespace={chooser ? "Choose its namespace above." : <ByCommand />} />
        </Boundary>
      </main>
      <OpenQuestion />
    </ClusterProvider>
  );
}

const ByCommand = () => (
  <>
    For another namespace, run{" "}
    <code>{command("lockedcron", "ui", "--namespace", "NAMESPACE")}</code>.
  </>
);

function Current({ otherNamespace }: { otherNamespace: ComponentChildren }) {
  const { jobs, namespace: shown } = useCluster();
  // Connection says why.
  if (!jobs.found.value.isComplete && jobs.health.value?.lastError !== undefined) return null;
  const [first, namespace = "", name = "", , id] = view.value.path;
  if (first === undefined) return <Grid />;
  if (first === "next") return <NextHours />;
  if (first === "locks") return <Locks />;
  const { objects, isComplete } = jobs.found.value;
  const object = first === "jobs" ? objects.get(keyOf(namespace, name)) : undefined;
  if (object !== undefined)
    return id === undefined ? <Job object={object} /> : <RunOf object={object} id={id} />;
  if (!isComplete) return <p>Reading the LockedCronJobs…</p>;
  if (first !== "jobs") return <h1>There is nothing at this address</h1>;
  if (shown !== undefined && shown !== namespace) {
    return (
      <div role="status">
        <h1>This page shows only namespace {shown}</h1>
        <p>
          It has not looked for {namespace}/{name}. {otherNamespace}
        </p>
      </div>
    );
  }
  return (
    <div role="status">
      <h1>This LockedCronJob does not exist</h1>
      <p>
        {namespace}/{name} may have been deleted.
      </p>
    </div>
  );
}

function RunOf({ object, id }: { object: LockedCronJob; id: string }) {
  const run = runIn(useRuns(object), id);
  if (run !== undefined) return <OneRun object={object} run={run} />;
  return <p>{unknownText(object)}</p>;
}

export function Failure({ error }: { error: unknown }) {
  return (
    <main class="failure">
      <h1>The page cannot start</h1>
      <p>{messageOf(error)}.</p>
    </main>
  );
}
