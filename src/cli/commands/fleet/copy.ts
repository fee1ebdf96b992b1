/** Copies registers from votes that have stopped. */
import type { Key } from "../../../api/names.ts";
import type { FleetState } from "../../../domain/fleet/state.ts";
import { EMPTY, newest, type AcceptorState } from "../../../fleet/paxos/acceptor.ts";
import { registerOf } from "../../../fleet/names.ts";
import { createVote } from "../../../fleet/paxos/vote.ts";
import { resources, undefinedIfGone } from "../../../kube/index.ts";
import { atVote, BUSY, ofEach, registersOf, type StoredRegisters, type Vote } from "./votes.ts";

/** So many registers are written at once. */
const AT_ONCE = 100;

/**
 * @param sources a majority
 * @returns how many
 */
export async function copyRegisters(
  sources: readonly Vote[],
  targets: readonly Vote[],
): Promise<number> {
  const [from, to] = [await ofEach(sources, registersOf), await ofEach(targets, registersOf)];
  const known = new Set(from.flatMap((registers) => [...registers.keys()]));
  const keys = [...known];
  const toEach = (work: (vote: Vote, registers: StoredRegisters) => Promise<unknown>) =>
    Promise.all(targets.map((vote, i) => atVote(vote.name, () => work(vote, to[i] ?? new Map()))));
  for (let i = 0; i < keys.length; i += AT_ONCE) {
    const some = keys.slice(i, i + AT_ONCE).map((key) => {
      const cell = next(cellsOf(from, key), cellsOf(to, key));
      return toEach((vote, registers) => write(vote, key, registers, cell));
    });
    await Promise.all(some);
  }
  // A vote that was in the fleet long ago may have more of them.
  await toEach(async ({ client }, registers) => {
    for (const key of registers.keys()) {
      if (known.has(key)) continue;
      await undefinedIfGone(client.delete(resources.configMaps, registerOf(key)));
    }
  });
  return keys.length;
}

const cellsOf = (votes: readonly StoredRegisters[], key: Key): AcceptorState<FleetState>[] =>
  votes.map((registers) => registers.get(key)?.cell ?? EMPTY);

/** The newest value, with a ballot that no vote has seen. */
function next(
  from: readonly AcceptorState<FleetState>[],
  to: readonly AcceptorState<FleetState>[],
): AcceptorState<FleetState> {
  const seen = [...from, ...to].flatMap(({ promised, accepted }) => [promised, accepted]);
  const ballot = Math.max(Date.now(), ...seen.map((one) => one + 1));
  return { promised: ballot, accepted: ballot, value: newest(from).value };
}

/** The vote is used although it does not count. */
const ALWAYS = { lost: () => undefined, ready: () => Promise.resolve() };

async function write(
  vote: Vote,
  key: Key,
  registers: StoredRegisters,
  cell: AcceptorState<FleetState>,
): Promise<void> {
  const written = await createVote(vote, ALWAYS).write(
    key,
    registers.get(key) ?? { cell: EMPTY },
    cell,
  );
  if (written === undefined) throw new Error(BUSY);
}
