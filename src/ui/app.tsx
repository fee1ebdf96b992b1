/** The frame of the page, and which view it shows. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { keyOf } from "../api/names.ts";
import type { LockedCronJob } from "../api/types.ts";
import { messageOf } from "../base/text.ts";
import { OpenQuestion } from "./dialog/question.tsx";
import { to, view } from "./address.ts";
import { ClusterProvider, useCluster, type Cluster } from "./cluster/cluster.ts";
import { Absence, Connection } from "./cluster/connection.tsx";
import { ClusterPause } from "./cluster/pause.tsx";
import { Snapshot } from "./cluster/snapshot.tsx";
import { Grid } from "./grid/grid.tsx";
import { Job } from "./job/job.tsx";
import { Locks } from "./locks/locks.tsx";
import { NextHours } from "./next/next.tsx";
import { Boundary } from "./parts/boundary.tsx";
import { Namespaces } from "./parts/namespace.tsx";
import { useScrollMemory } from "./parts/scroll.ts";
import { OneRun } from "./run/run.tsx";
import { runIn } from "./runs/runs.ts";
import { useRuns } from "./runs/use-runs.ts";
import { unknownText } from "./why/explain.ts";

const VIEWS = [
  { path: [], name: "Jobs" },
  { path: ["next"], name: "Upcoming" },
  { path: ["locks"], name: "Locks" },
];

interface Props {
  cluster: Cluster;
  context: string;
  /** Who is signed in, and the way to sign out. */
  account?: ComponentChildren;
}

export function App({ cluster, context, account }: Props) {
  const [first] = view.value.path;
  const main = useRef<HTMLElement>(null);
  // The first use of Intl is slow, so it waits for the menu.
  const [timeZone, setTimeZone] = useState("");
  const readZone = (): void => setTimeZone(Intl.DateTimeFormat().resolvedOptions().timeZone);
  useScrollMemory(main);
  return (
    <ClusterProvider value={cluster}>
      <header class="top">
        <a class="home" href={to([])} aria-label="LockedCronJobs">
          <Logo /> <span>LockedCronJobs</span>
        </a>
        <nav>
          {VIEWS.map(({ path, name }) => (
            <a key={name} href={to(path)} aria-current={path[0] === first ? "page" : undefined}>
              {name}
            </a>
          ))}
        </nav>
        <Menu context={context} onToggle={readZone}>
          <dl>
            <dt>Cluster</dt>
            <dd>{context}</dd>
            <dt>Your time zone</dt>
            <dd>{timeZone}</dd>
            <dt>Namespaces</dt>
            <dd>{cluster.scope ? <Namespaces scope={cluster.scope} /> : "All"}</dd>
          </dl>
          {account && <div class="account">{account}</div>}
        </Menu>
      </header>
      <main ref={main}>
        <Snapshot>
          <Connection />
          <Absence />
          <ClusterPause />
          <Boundary>
            <Current />
          </Boundary>
        </Snapshot>
      </main>
      <OpenQuestion />
    </ClusterProvider>
  );
}

/** A padlock whose body is a clock. */
const Logo = () => (
  <svg
    class="logo"
    aria-hidden="true"
    viewBox="0 0 24 24"
    width="24"
    height="24"
    fill="none"
    stroke="currentColor"
    stroke-width="2"
    stroke-linecap="round"
    stroke-linejoin="round"
  >
    <circle cx="12" cy="15" r="7.5" />
    <path d="M7.5 9V6a4.5 4.5 0 0 1 9 0v3M12 11.5V15l2.5 1.5" />
  </svg>
);

function Menu({
  context,
  onToggle,
  children,
}: {
  context: string;
  onToggle: () => void;
  children: ComponentChildren;
}) {
  const menu = useRef<HTMLDetailsElement>(null);
  useLayoutEffect(() => (menu.current ? closeOnLeave(menu.current) : undefined), []);
  return (
    <details class="menu" ref={menu} onToggle={onToggle}>
      <summary aria-label={`Menu: ${context}`}>
        <span>{context}</span>
      </summary>
      <div>{children}</div>
    </details>
  );
}

/** Closes the menu on Escape and on a tap outside. @returns what ends that */
function closeOnLeave(menu: HTMLDetailsElement): () => void {
  const ended = new AbortController();
  const onTap = (event: Event): void => {
    // In Headlamp's shadow tree, the event's target is the whole plugin.
    if (!event.composedPath().includes(menu)) menu.open = false;
  };
  const onKey = (event: KeyboardEvent): void => {
    if (event.key !== "Escape" || !menu.open) return;
    // A panel below the menu stays open.
    event.stopPropagation();
    menu.open = false;
    menu.querySelector("summary")?.focus();
  };
  addEventListener("pointerdown", onTap, { capture: true, signal: ended.signal });
  addEventListener("keydown", onKey, { capture: true, signal: ended.signal });
  return () => ended.abort();
}

function Current() {
  const { jobs } = useCluster();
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
  const unread = jobs.gaps.value.find((gap) => gap.namespace === namespace && !gap.wasRead);
  if (unread?.error !== undefined) return null;
  if (!isComplete || unread !== undefined) return <p>Reading the LockedCronJobs…</p>;
  if (first !== "jobs") return <h1>There is nothing at this address</h1>;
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

export function Failure({ error, triesAgain }: { error: unknown; triesAgain: boolean }) {
  return (
    <main class="failure">
      <h1>The page cannot start</h1>
      <p>
        {messageOf(error)}. {triesAgain && "Trying again."}
      </p>
    </main>
  );
}
