import { expect, it } from "vitest";
import { membersOf, NO_MEMBERS } from "../../src/lock/node/sentinels/members.ts";
import type { View } from "../../src/lock/node/sentinels/view.ts";
import { PROPERTIES } from "./membership/properties.ts";

/** @param tables what each answering sentinel knows: one letter for each id, its own first. All others are down. */
function viewsOf(quorum: number, tables: string): View[] {
  const known = tables.split(" ").map((table) => table.split(""));
  const isDown = (id: string) => known.every(([own]) => own !== id);
  return known.map(([own, ...others]) => ({
    id: own!,
    hasPeerId: true,
    master: undefined,
    count: 1 + others.length,
    quorum,
    peers: others.map((id) => ({ id, host: id, port: 1, isDown: isDown(id), silentMs: 0 })),
  }));
}

it.each([
  ["the dead that all remember", 2, "abcde bacde cabde", 0, 5],
  ["not those that a successor does not know", 2, "abcdef bacdef fab", 0, 3],
  ["the far side, beside a new sentinel", 2, "abcx xa", 0, 4],
  ["the far side of five, beside a new sentinel", 3, "abcdex bacdex xab", 0, 6],
  ["the far side of seven, beside a reset sentinel", 4, "abcdefg bacdefg cab", 0, 7],
  ["the far side of seven with a low quorum, if it was seen", 2, "abcdefg bacdefg cab", 7, 7],
  ["the group that the quorum implies, if all were reset", 3, "ab ba", 0, 5],
  ["only the rest, after two of five were removed and reset", 2, "abc bac cab", 5, 3],
  ["a new sentinel that nobody knows yet", 2, "abc x", 3, 4],
  ["a replaced sentinel until all know its successor", 2, "abcx bac xab", 3, 4],
  ["only the rest, after three of six were removed and reset", 2, "abc bac cab", 6, 3],
  ["what was seen, while new sentinels do not know each other", 2, "x y z", 6, 6],
])("the size of a group counts %s", (_, quorum, tables, size, expected) => {
  expect(membersOf({ ...NO_MEMBERS, size }, viewsOf(quorum, tables), 1, 0).size).toBe(expected);
});

it.each([
  ["each sentinel once", "abc bac", 3],
  ["one more beside a sentinel that knows fewer", "abc x", 4],
  ["none more if all answer", "abc bac c", 3],
])("without SENTINEL MYID, the size counts %s", (_, tables, expected) => {
  const views = viewsOf(2, tables).map((view) => ({
    ...view,
    id: `run-${view.id}`,
    hasPeerId: false,
  }));
  expect(membersOf(NO_MEMBERS, views, 1, 0).size).toBe(expected);
});

it.each([
  ["stays out while it is silent", "abcx xab", 0, []],
  ["counts again if it has replied since", "abcx xab", 60_000, ["c"]],
  ["counts again for a sentinel that was no witness", "yabc xab", 0, ["c"]],
  ["counts again if it answers", "c xab", 0, ["c"]],
])("a replaced sentinel %s", (_, tables, now, back) => {
  const before = membersOf(NO_MEMBERS, viewsOf(2, "abcx bacx xab"), 1, 0);
  const { gone } = membersOf(before, viewsOf(2, tables), 1, now);
  expect([...before.gone.keys()].filter((id) => !gone.has(id))).toEqual(back);
});

it.each(PROPERTIES)("in random histories, %s", (_, property) => {
  for (let seed = 1; seed <= 500; seed++) expect(property(seed), `seed ${seed}`).toBeUndefined();
});
