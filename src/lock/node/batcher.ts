import type { LockScript } from "../scripts.ts";
import type { NodeOp } from "./op.ts";

/** A script blocks the whole server. At about 3 µs per key this stays well under a millisecond. */
const LARGEST_BATCH = 128;

const due: (() => void)[] = [];

/** One process.nextTick for the batchers of all nodes. */
function atEndOfTurn(flush: () => void): void {
  if (due.push(flush) === 1) process.nextTick(flushDue);
}

function flushDue(): void {
  for (const flush of due.splice(0)) flush();
}

/** Spare operations wait for so long for others, milliseconds. Many locks are released before. */
const SPARE_MS = 5;

/**
 * Joins the operations of one event-loop turn into one call per script. So a thousand locks in one second need a few dozen
 * commands per node. A single operation does not wait: the flush runs right after the current callback and its promises.
 * Only spare operations wait.
 * @param dropped called with a spare acquisition that is not needed any more, because its release came first
 */
export function createBatcher(
  send: (script: LockScript, ops: readonly NodeOp[]) => void,
  dropped: (op: NodeOp) => void,
) {
  let waiting: NodeOp[] = [];
  let isDue = false;
  let timer: NodeJS.Timeout | undefined;

  /** Removes and returns the operations that were not sent yet. */
  function drain(): NodeOp[] {
    const ops = waiting;
    waiting = [];
    isDue = false;
    clearTimeout(timer);
    timer = undefined;
    return ops;
  }

  /** Sends what waits. */
  function flush(): void {
    const ops = drain();
    const [first] = ops;
    if (first === undefined) return;
    const { script } = first.request;
    const isGroup = ops.length <= LARGEST_BATCH && ops.every((op) => op.request.script === script);
    if (isGroup) send(script, ops);
    else for (const group of groupsOf(ops)) send(group.script, group.ops);
  }

  /** Whether the release of a spare acquisition came before it was sent. Then only the release is needed, and it can wait. */
  function dropAcquisition({ request: { pair } }: NodeOp): boolean {
    const i = waiting.findLastIndex(({ request }) => request.pair === pair);
    const found = waiting[i];
    if (found?.request.script !== "acquire") return false;
    waiting.splice(i, 1);
    dropped(found);
    return true;
  }

  function add(op: NodeOp): void {
    const isRelease = op.request.script === "release";
    const canWait = op.isSpare === true && (!isRelease || dropAcquisition(op));
    waiting.push(op);
    if (isDue) return;
    if (canWait) {
      timer ??= setTimeout(flush, SPARE_MS);
      return;
    }
    isDue = true;
    atEndOfTurn(flush);
  }

  return { add, flush, drain };
}

interface Group {
  readonly script: LockScript;
  readonly ops: NodeOp[];
}

/** Groups of one script each, with the operations on each key in their order. */
function groupsOf(ops: readonly NodeOp[]): Group[] {
  const groups: Group[] = [];
  const open = new Map<LockScript, Group>();
  const scriptOfKey = new Map<string, LockScript>();
  for (const op of ops) {
    const { key, script } = op.request;
    // ORDER: operations on one key reach the server in the order of submission, so a delete comes after its set.
    const before = scriptOfKey.get(key);
    if (before !== undefined && before !== script) {
      open.clear();
      scriptOfKey.clear();
    }
    scriptOfKey.set(key, script);
    let group = open.get(script);
    if (group === undefined || group.ops.length >= LARGEST_BATCH) {
      group = { script, ops: [] };
      groups.push(group);
      open.set(script, group);
    }
    group.ops.push(op);
  }
  return groups;
}
