/** A vote that `lockedcron fleet join` takes out of the fleet. On real servers, the speed of the machine decides whether it answers. */
import { expect, it } from "vitest";
import type { ConfigMap } from "../../src/api/types.ts";
import { moveTo } from "../../src/cli/commands/fleet/move.ts";
import { membersOf, type Vote } from "../../src/cli/commands/fleet/votes.ts";
import { MEMBERS, NUMBER, VOTES } from "../../src/fleet/names.ts";
import { aClient, aKubeError } from "../builders/client.ts";

const OLD = { [VOTES]: "a,b,old", [NUMBER]: "1" };

/** It has no registers. */
function aVote(name: string, data: Record<string, string>, isSilent = false): Vote {
  let members = { metadata: { ...MEMBERS, resourceVersion: "1" }, data } as ConfigMap;
  const client = aClient({
    get: () => (isSilent ? Promise.reject(aKubeError(0, "Timeout")) : Promise.resolve(members)),
    list: () => Promise.resolve({ items: [], resourceVersion: "1" }),
    update: (_: unknown, object: ConfigMap) => Promise.resolve((members = object)),
  });
  return { name, client, skewMs: () => 0, [Symbol.asyncDispose]: () => Promise.resolve() };
}

/** @returns the list that the first vote has afterwards */
async function replace(old: Vote, onWait: () => Promise<unknown>): Promise<string | undefined> {
  const first = aVote("a", OLD);
  await moveTo({
    votes: [first, aVote("b", OLD), aVote("new", {})],
    others: [old],
    told: [],
    settleMs: 0,
    now: 2,
    say: onWait,
    tell: () => Promise.resolve(),
  });
  return (await membersOf(first))[VOTES];
}

it("a vote that leaves has stopped when join begins to wait for the replicas", async () => {
  const old = aVote("old", OLD);
  const counted: boolean[] = [];
  expect(await replace(old, async () => counted.push(VOTES in (await membersOf(old))))).toBe(
    "a,b,new",
  );
  expect(counted).toEqual([false]);
});

it("join goes on when a vote that leaves does not answer", async () => {
  expect(await replace(aVote("old", OLD, true), () => Promise.resolve())).toBe("a,b,new");
});
