/** Every move that can be made in a state of the world: by a process, by a watch, by a fault, by the rest of the cluster. */
import { ATTEMPT_ANNOTATION, RUN_ID_ANNOTATION, NAME_LABEL } from "../../../src/api/names.ts";
import type { StoredRecord } from "../../../src/api/types.ts";
import { fenceNamed, serve } from "./api-server.ts";
import { describe, ledgerOf } from "./describe.ts";
import { clockMoves, clusterMoves } from "./cluster-moves.ts";
import type { Identities } from "./identity.ts";
import { once } from "./memo.ts";
import { blame, may, type Move } from "./move.ts";
import type { Mind } from "./mind.ts";
import { listedIn, restoreMoves } from "./restore.ts";
import type {
  Answer,
  Cluster,
  Fault,
  Flight,
  Known,
  Process,
  Program,
  Request,
  Scenario,
  Tamper,
  WatchEvent,
} from "./types.ts";

export interface Rules {
  scenario: Scenario;
  tamper: Tamper;
  ids: Identities;
  mind: Mind;
}

/** A process of the operator, where it stands, and the cluster around it: all that its next move depends on. */
interface Place {
  cluster: Cluster;
  process: Process;
  i: number;
}

/** Where moves come from; each is asked for them only when it is its turn. */
export type Source = () => Move[] | Promise<Move[]>;

/** What a process does, and what happens to it. */
export function processSources(place: Place, rules: Rules): Source[] {
  if (place.process.dead) return [() => restart(place, rules)];
  return [
    () => nextSteps(place, rules),
    () => watchMoves(place, rules),
    () => timeMoves(place),
    () => deathMoves(place, rules),
  ];
}

/** What happens without any process. */
export function clusterSources(cluster: Cluster, { scenario, tamper }: Rules): Source[] {
  return [
    () => cluster.dead.map((name) => proveDead(cluster, tamper, name)),
    () => cluster.flights.map((flight) => arrival(cluster, flight)),
    () => clusterMoves(cluster, scenario),
    () => clockMoves(cluster, scenario),
    () => restoreMoves(cluster, scenario, tamper),
  ];
}

async function nextSteps(place: Place, rules: Rules): Promise<Move[]> {
  const { cluster, process, i } = place;
  const { answer } = process.busy ?? {};
  if (answer !== undefined) {
    const next = await rules.mind.answered(process, cluster, answer);
    return [
      { label: `${process.name} has its answer`, by: i, fault: false, cluster, process: next },
    ];
  }
  const moves: Move[] = [];
  const programs: (Program | undefined)[] = [undefined];
  if (process.busy === undefined) {
    if (process.known.fences?.some(({ spec }) => spec.holder !== undefined)) programs.push("sweep");
    if (rules.scenario.markSweep === true) programs.push("markSweep");
  }
  for (const program of programs) {
    const request = await rules.mind.request(process, cluster, program);
    if (request !== undefined) moves.push(...(await stepMoves(place, rules, request, "", program)));
  }
  return moves;
}

/**
 * What can become of the request that a process makes next.
 *
 * Two requests are answered together with the one that follows, which hides nothing: an election touches nothing that
 * others see, and a compare-and-set that has come too late stays too late, however long the next look is put off.
 * So are the requests to Redis that change nothing. A mark that is raised between one of them and the next request is
 * of a version that the API server has, and that request meets it there.
 */
async function stepMoves(
  place: Place,
  rules: Rules,
  request: Request,
  before = "",
  program?: Program,
): Promise<Move[]> {
  const { scenario, mind } = rules;
  const { cluster, process, i } = place;
  const label = before + describe(process, request);
  const after = async (answer: Answer): Promise<Process> =>
    scenario.slowAnswers === true
      ? mind.waiting(process, cluster, request, answer, program)
      : mind.answered(process, cluster, answer, program);
  const list: Move[] = [];
  const add = async (said: string, to: Cluster, answer: Answer, fault?: Fault): Promise<void> => {
    const next = await after(answer);
    // A fault that changes nothing is not worth its place in the bound.
    if (fault !== undefined && next === process && to === cluster) return;
    const blamed = fault === undefined ? to : blame(to, fault);
    list.push({
      label: label + said,
      by: i,
      fault: fault !== undefined,
      cluster: blamed,
      process: next,
    });
  };
  const goOn = async (said: string, answer: Answer): Promise<void> => {
    const next = await after(answer);
    const { busy } = next;
    if (busy === undefined || busy.answer !== undefined) {
      list.push({ label: label + said, by: i, fault: false, cluster, process: next });
    } else {
      const then = { cluster, process: next, i };
      list.push(...(await stepMoves(then, rules, busy.request, `${label}${said}; `)));
    }
  };

  if (request.verb === "elect") {
    for (const elected of scenario.elections) {
      await goOn(
        `: ${elected}`,
        once(NOTHING, elected, () => ({ elected })),
      );
    }
    return list;
  }
  const { answer, cluster: served } = serve(cluster, request);
  if (request.verb === "recall" || request.verb === "raise") {
    await (served === cluster ? goOn("", answer) : add("", served, answer));
    return list;
  }
  if (request.verb === "update" && request.of === "record" && "failed" in answer)
    await goOn(`: ${answer.failed}`, answer);
  else await add("failed" in answer ? `: ${answer.failed}` : "", served, answer);
  if (may(cluster, scenario, "lost")) {
    const flying = isWrite(request) ? fly(cluster, process.name, request) : cluster;
    await add(", no answer", flying, FAILED.lost, "lost");
  }
  if (request.verb === "create" && request.of === "job") {
    if (may(cluster, scenario, "refused")) {
      await add(": quota exceeded", cluster, FAILED.refused, "refused");
    }
    if (may(cluster, scenario, "notSent")) {
      await add(": no connection", cluster, FAILED.notSent, "notSent");
    }
  }
  return list;
}

/** Of each kind of object the watch tells the oldest news, or how it is now. */
function watchMoves(place: Place, { mind, scenario }: Rules): Move[] {
  const { cluster, process, i } = place;
  if (process.busy !== undefined && scenario.busyWatches !== true) return [];
  const queue = cluster.everyVersion ? (cluster.watches[i] ?? []) : newsFor(process, cluster);
  const list: Move[] = [];
  for (const kind of ["record", "fence", "job", "owner"] as const) {
    const event = queue.find((e) => e.of === kind);
    if (event === undefined) continue;
    const next = mind.told(process, event, cluster.now);
    if (next === process && !cluster.everyVersion) continue;
    const what = kind === "record" ? "ledger" : kind;
    const label = `${process.name} is told of the ${what}${event.gone ? " (gone)" : ""}`;
    list.push({ label, by: i, fault: false, cluster: heard(cluster, i, event), process: next });
  }
  return list;
}

function event(of: WatchEvent["of"], object: object, gone: boolean): WatchEvent {
  return once(object, `watch ${gone}`, () => ({ of, gone, object }) as WatchEvent);
}

/** What the caches of the process do not have as it is now. */
function newsFor({ known }: Process, cluster: Cluster): WatchEvent[] {
  const { record, owner, jobs } = cluster;
  const news: WatchEvent[] = [];
  const end = known.memory && endFor(known, cluster);
  if (end !== undefined) news.push(event("record", end, true));
  else if (known.record !== record || known.memory?.watched !== record?.metadata.uid) {
    if (record !== undefined) news.push(event("record", record, false));
    else if (known.record) news.push(event("record", known.record, true));
  }
  // One watch tells of all of them, in the order of their writes.
  const fences = cluster.fences.filter((fence) => !known.fences?.includes(fence));
  const versionOf = ({ metadata }: StoredRecord): number => Number(metadata.resourceVersion);
  for (const fence of fences.toSorted((a, b) => versionOf(a) - versionOf(b)))
    news.push(event("fence", fence, false));
  for (const job of jobs) {
    const labelled = job.metadata.labels?.[NAME_LABEL] !== undefined;
    if (labelled && !known.jobs.includes(job)) news.push(event("job", job, false));
  }
  for (const job of known.jobs) {
    const there = jobs.some((j) => j.metadata.uid === job.metadata.uid);
    if (!there) news.push(event("job", job, true));
  }
  const isEdited = known.owner?.spec !== owner?.spec;
  if (isEdited || known.owner?.metadata.uid !== owner?.metadata.uid) {
    if (owner !== undefined) news.push(event("owner", owner, false));
    else if (known.owner) news.push(event("owner", known.owner, true));
  }
  return news;
}

/** A ledger that is gone: its last version, or no contents if the watch has had a gap. A mark is made of it. */
function endFor({ record, memory }: Known, cluster: Cluster): StoredRecord | undefined {
  const uid = memory?.watched ?? record?.metadata.uid;
  const { ended } = cluster;
  if (uid === undefined || uid === cluster.record?.metadata.uid || ended === undefined)
    return undefined;
  if (uid === ended.metadata.uid) return ended;
  return once(ended, uid, () => ({
    ...ended,
    metadata: { ...ended.metadata, uid, resourceVersion: "0" },
    spec: {},
  }));
}

function heard(cluster: Cluster, i: number, event: WatchEvent): Cluster {
  if (!cluster.everyVersion) return cluster;
  const watches = cluster.watches.map((queue, j) =>
    i === j ? queue?.filter((e) => e !== event) : queue,
  );
  return { ...cluster, watches };
}

/** A request of the process's own, still unanswered, has been on its way for longer than it can be. */
function timeMoves({ cluster, process, i }: Place): Move[] {
  if (process.busy !== undefined) return [];
  const runs = ledgerOf(cluster.record)?.runs ?? [];
  const open = (runId: string, n: number): boolean =>
    runs.some(
      (r) =>
        r.runId === runId &&
        r.attempts.some((a) => a.n === n && a.by === process.name && !a.settled),
    );
  return process.notes
    .filter((note) => note.state === "sent" && !note.over && open(note.runId, note.n))
    .map((note) => {
      const later = once(process, `${note.runId} ${note.n}`, () => ({
        ...process,
        notes: process.notes.map((n) => (n === note ? { ...n, over: true } : n)),
      }));
      const arrived = cluster.flights.filter(
        ({ by, request }) => by !== process.name || !isPost(request, note.runId, note.n),
      );
      return {
        label: `${process.name}'s attempt ${note.n} can arrive no more`,
        by: i,
        fault: false,
        cluster: { ...cluster, flights: arrived },
        process: later,
      };
    });
}

function deathMoves({ cluster, process, i }: Place, { scenario, tamper }: Rules): Move[] {
  const { name, busy } = process;
  const corpse = once(NOTHING, name, () => ({ name, dead: true, known: NOTHING, notes: [] }));
  const watches = cluster.watches.map((queue, j) => (i === j ? undefined : queue));
  const death = (label: string, after: Cluster, fault: Fault): Move => {
    const left = blame({ ...after, watches }, fault);
    return { label, by: i, fault: true, dies: true, cluster: left, process: corpse };
  };
  const list: Move[] = [];
  if (may(cluster, scenario, "buried")) {
    list.push(death(`${name} dies and is proven dead`, bury(cluster, tamper, name), "buried"));
  }
  if (may(cluster, scenario, "crashed")) {
    const sent = busy !== undefined && busy.answer === undefined && isWrite(busy.request);
    const after = sent ? fly(cluster, name, busy.request) : cluster;
    list.push(death(`${name} crashes`, { ...after, dead: [...cluster.dead, name] }, "crashed"));
  }
  return list;
}

function proveDead(cluster: Cluster, tamper: Tamper, name: string): Move {
  const dead = cluster.dead.filter((d) => d !== name);
  const buried = bury({ ...cluster, dead }, tamper, name);
  return { label: `${name} is proven dead`, fault: false, cluster: buried };
}

/** Another process of the same replica. */
function restart({ cluster, process, i }: Place, { scenario }: Rules): Move[] {
  if (!may(cluster, scenario, "restarted")) return [];
  const [replica, nonce = ""] = process.name.split("/");
  const name = `${replica}/${Number.parseInt(nonce, 10) + 1}`;
  const born = { name, dead: false, known: listedIn(cluster), notes: [] };
  const watches = cluster.watches.map((queue, j) => (i === j ? [] : queue));
  const next = blame({ ...cluster, watches }, "restarted");
  return [{ label: `${born.name} starts`, by: i, fault: true, cluster: next, process: born }];
}

function bury(cluster: Cluster, tamper: Tamper, name: string): Cluster {
  const flights =
    tamper.impatient === true ? cluster.flights : cluster.flights.filter((f) => f.by !== name);
  return { ...cluster, flights, past: [...cluster.past, name].toSorted() };
}

const FAILED: Record<"lost" | "refused" | "notSent", Answer> = {
  lost: { failed: "Lost" },
  refused: { failed: "Forbidden" },
  notSent: { failed: "NotSent" },
};

const NOTHING = { owner: undefined, record: undefined, jobs: [] };

function arrival(cluster: Cluster, flight: Flight): Move {
  const process = { name: flight.by, dead: false, known: NOTHING, notes: [] };
  const { answer, cluster: served } = serve(cluster, flight.request);
  const what = describe(process, flight.request).slice(flight.by.length + 1);
  const failed = "failed" in answer ? `: ${answer.failed}` : "";
  return {
    label: `late, from ${flight.by}: ${what}${failed}`,
    fault: true,
    cluster: { ...served, flights: served.flights.filter((f) => f !== flight) },
  };
}

function fly(cluster: Cluster, by: string, request: Request): Cluster {
  const flight = once(request, by, () => ({ by, request }));
  if (cluster.flights.includes(flight)) return cluster;
  return { ...cluster, flights: [...cluster.flights, flight] };
}

/** A late write that the server would refuse for ever makes no difference. */
export function withoutLameFlights(cluster: Cluster): Cluster {
  if (cluster.flights.length === 0) return cluster;
  const flights = cluster.flights.filter(({ request }) => {
    if (request.verb === "update" && request.of === "fence") {
      const { uid, resourceVersion } = request.body.metadata;
      const { metadata } = fenceNamed(cluster, request.body.metadata.name) ?? {};
      return uid === metadata?.uid && resourceVersion === metadata?.resourceVersion;
    }
    if (request.verb === "update") {
      const { resourceVersion } = request.body.metadata as { resourceVersion?: string };
      return (
        resourceVersion === undefined ||
        resourceVersion === cluster.record?.metadata.resourceVersion
      );
    }
    if (request.verb !== "unhold" && request.verb !== "delete") return true;
    return cluster.jobs.some((j) => j.metadata.uid === request.uid);
  });
  return flights.length === cluster.flights.length ? cluster : { ...cluster, flights };
}

function isWrite(request: Request): boolean {
  return ["create", "update", "unhold", "delete"].includes(request.verb);
}

function isPost(request: Request, runId: string, n: number): boolean {
  if (request.verb !== "create" || request.of !== "job") return false;
  const { annotations = {} } = request.body.metadata;
  return annotations[RUN_ID_ANNOTATION] === runId && annotations[ATTEMPT_ANNOTATION] === String(n);
}
