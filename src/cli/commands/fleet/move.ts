/**
 * Gives a fleet another list of votes, and copies its registers to them. The command may stop at any moment, and be repeated:
 * until the votes have decided that the new list comes next, the registers of the old one are the newest.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { votesText } from "../../../fleet/names.ts";
import { NoMajority } from "../../../fleet/paxos/poll.ts";
import { copyRegisters } from "./copy.ts";
import { copied, holds, isReady, listOf, ordersOf, started, stopped, type List } from "./lists.ts";
import { changeNext } from "./next.ts";
import { BUSY, editMembers, membersOf, ofEach, answeredMembers, type Vote } from "./votes.ts";

export interface Move {
  /** All that the fleet shall have. They answer. */
  votes: readonly Vote[];
  /** Others that it has now, or had. */
  others: readonly Vote[];
  /** What the operators know until now. */
  told: readonly List[];
  /** Until no request of a replica can be under way, ms. */
  settleMs: number;
  now: number;
  say(text: string): Promise<unknown>;
  /** Tells the operators of the new votes. */
  tell(list: List): Promise<unknown>;
}

/** @returns whether the fleet had other votes before */
export async function moveTo(o: Move): Promise<boolean> {
  const names = votesText(o.votes.map(({ name }) => name));
  const from = await newestOf(o);
  const members = await ofEach(o.votes, membersOf);
  const isThere = from?.votes === names && members.every((data) => isReady(data, from));
  const list = isThere ? from : await replace(o, from, names);
  // An earlier command had decided something else, and was interrupted.
  if (list === undefined) return moveTo(o);
  await o.tell(list);
  // ORDER: last. Nothing changes a register until then.
  for (const vote of o.votes) await editMembers(vote, (data) => started(data, list));
  return from !== undefined && from.votes !== names;
}

/** @returns undefined when there is no fleet yet */
async function newestOf(o: Move): Promise<List | undefined> {
  const all = [...o.votes, ...o.others];
  const found = (await answeredMembers(all)).flatMap((data) => listOf(data) ?? []);
  const [newest] = [...found, ...o.told].toSorted((a, b) => b.number - a.number);
  for (let list = newest; ;) {
    if (list === undefined) return undefined;
    const next = await changeNext(list, all, (seen) => seen).catch(explainLoss);
    if (next?.list === undefined) return list;
    list = next.list;
  }
}

function explainLoss(error: unknown): never {
  if (!(error instanceof NoMajority)) throw error;
  throw new Error(
    `${error.message}. Most voters must have their data. Repeat the command when they are back. ` +
      "If they are lost for ever, delete the namespace lockedcron-fleet in the others, and the Secret lockedcron-fleet beside each operator. Then the fleet forgets which runs have started",
    { cause: error },
  );
}

/**
 * Stops the fleet, and copies all that it knows to the votes of a new list.
 *
 * @returns the new list; undefined when another one came next
 */
async function replace(o: Move, from: List | undefined, names: string): Promise<List | undefined> {
  const { votes, now: by } = o;
  const list = { number: Math.max(by, (from?.number ?? 0) + 1), votes: names };
  const sources = from === undefined ? votes : await stop(o, from);
  if (from !== undefined) {
    // ORDER: before the copies. What an interrupted command wanted to decide may have no copies any more.
    const next = await changeNext(from, sources, (seen) =>
      seen?.list !== undefined || seen?.by === by ? seen : { by },
    ).catch(explainLoss);
    if (next?.list !== undefined) return undefined;
    const seconds = Math.ceil(o.settleMs / 1000);
    await o.say(`The fleet starts no runs now. Waiting ${seconds} s until each replica knows.\n`);
    await sleep(o.settleMs);
  }
  const count = await copyRegisters(sources, votes);
  if (count > 0) await o.say(`Copied registers: ${count}.\n`);
  const orders = ordersOf(await ofEach(sources, membersOf));
  for (const vote of votes) await editMembers(vote, (data) => copied(data, list, orders));
  if (from === undefined) return list;
  const next = await changeNext(from, sources, (seen) =>
    seen?.by === by && seen.list === undefined ? { by, list } : seen,
  );
  if (next?.list?.number !== list.number) throw new Error(BUSY);
  return list;
}

/** @returns the votes that have registers of the list, and do not count any more */
async function stop(o: Move, list: List): Promise<Vote[]> {
  const sources: Vote[] = [];
  for (const vote of [...o.votes, ...o.others]) {
    try {
      await editMembers(vote, (data) => stopped(data, list));
      if (holds(await membersOf(vote), list)) sources.push(vote);
    } catch (error) {
      if (o.votes.includes(vote)) throw error;
    }
  }
  return sources;
}
