/** The random events in the life of a Sentinel group. Two running sentinels never share an id (docs/guarantees.md). */
import type { Dice } from "../history/seeded.ts";
import { knows, type Model, pass, type Sentinel, type Side } from "./model.ts";

export interface History extends Model {
  readonly dice: Dice;
  readonly log: string[];
  readonly ended: Sentinel[];
  starts: number;
  isSplit: boolean;
  settled: Settled;
}

/** The last moment at which all running sentinels knew and reached each other, and what has happened since. */
interface Settled {
  readonly group: readonly Sentinel[];
  readonly startedOrReset: Sentinel[];
  /** How often the sides have changed. */
  partitions: number;
  /** Those of `group` that ran when the last partition began. */
  divided: readonly Sentinel[];
}

const SIDES: readonly Side[] = [0, 1];

/** @param old an ended sentinel, of which the new one keeps what `kept` names */
export function start(history: History, old?: Sentinel, kept?: "id" | "address" | "all"): void {
  const { dice, now } = history;
  const serial = ++history.starts;
  const stored = old !== undefined && kept === "all" ? [...old.peers] : [];
  const one: Sentinel = {
    id: old === undefined || kept === "address" ? `s${serial}` : old.id,
    port: old === undefined || kept === "id" ? serial : old.port,
    side: history.isSplit ? dice.pick(SIDES) : 0,
    peers: new Map(stored.map(([id, { port }]) => [id, { port, repliedAt: now }])),
  };
  // A member that returns on the other side changes the sides.
  if (old !== undefined && old.side !== one.side && history.settled.divided.includes(old)) {
    history.settled.partitions += 1;
  }
  if (dice.below(3) === 0) history.refusing.add(one.port);
  history.running.push(one);
  history.settled.startedOrReset.push(one);
  history.log.push(`start ${one.id}:${one.port} on side ${one.side}, keeping ${kept ?? "nothing"}`);
}

export function end(history: History, one: Sentinel): void {
  history.running = history.running.filter((other) => other !== one);
  history.ended.push(one);
  history.log.push(`end ${one.id}`);
}

export function reset(history: History, one: Sentinel): void {
  one.peers.clear();
  history.settled.startedOrReset.push(one);
  history.log.push(`reset ${one.id}`);
}

function split(history: History): void {
  for (const one of history.running) one.side = history.dice.pick(SIDES);
  history.isSplit = true;
  history.settled.divided = history.settled.group.filter((one) => history.running.includes(one));
  history.settled.partitions += 1;
  history.log.push(`split ${history.running.map(({ id, side }) => `${id}=${side}`).join(" ")}`);
}

export function heal(history: History): void {
  for (const one of history.running) one.side = 0;
  // The sides mix, as in a further partition.
  if (history.isSplit) history.settled.partitions += 1;
  history.isSplit = false;
  history.log.push("heal");
}

/** @param late the share of hellos that do not arrive in this time */
export function wait(history: History, ms: number, late = 0): void {
  const { running, dice } = history;
  pass(history, ms, () => dice.random() < late);
  history.log.push(`wait ${ms} ms, hellos late: ${late}`);
  if (!history.isSplit && running.every((one) => running.every((other) => knows(one, other)))) {
    history.settled = { group: [...running], startedOrReset: [], partitions: 0, divided: [] };
  }
}

/** Starts or ends a sentinel. The number of running ones tends towards `size`. */
function scale(history: History, size: number): void {
  const { dice, running, ended } = history;
  if (running.length > Math.max(1, size + dice.pick([-2, -1, -1, 0, 0, 2]))) {
    end(history, dice.pick(running));
  } else if (ended.length > 0 && dice.below(3) === 0) {
    const [old] = ended.splice(dice.below(ended.length), 1);
    start(history, old, dice.pick(["id", "address", "all"] as const));
  } else start(history);
}

export function drawEvent(history: History, size: number): void {
  const { dice } = history;
  const roll = dice.below(12);
  if (roll < 3) scale(history, size);
  else if (roll < 4) reset(history, dice.pick(history.running));
  else if (roll < 6) split(history);
  else if (roll < 8) heal(history);
  else wait(history, dice.pick([1_000, 6_000, 40_000]), dice.pick([0, 0, 0.5]));
}

/** A group whose sentinels know each other. */
export function beginHistory(dice: Dice, size: number, quorum: number): History {
  const history: History = {
    dice,
    quorum,
    now: 0,
    running: [],
    refusing: new Set(),
    log: [`quorum ${quorum}`],
    ended: [],
    starts: 0,
    isSplit: false,
    settled: { group: [], startedOrReset: [], partitions: 0, divided: [] },
  };
  while (history.running.length < size) start(history);
  wait(history, 2_000);
  return history;
}
