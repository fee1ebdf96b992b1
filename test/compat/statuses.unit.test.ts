/** A restore can bring back the status of any release, also without its Ledger. */
import { describe, expect, it } from "vitest";
import { headlineOf } from "../../src/client/view/headline.ts";
import { stateOf } from "../../src/client/view/state.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { EMPTY_HISTORY } from "../../src/domain/formats/history.ts";
import { firstLedger } from "../../src/domain/restore/first.ts";
import { runsOf } from "../../src/ui/runs/runs.ts";
import { aScene } from "../builders/scene.ts";
import { namesIn, open } from "./open.ts";
import { recordings } from "./stored.ts";

const NOTHING_ELSE = {
  last: undefined,
  namesake: undefined,
  isCopy: false,
  mark: undefined,
  pods: [],
  declaredAt: undefined,
  storedToken: 0,
  runs: [],
  lockPrefix: "",
  sharedMutexNamespaces: [],
};

const decidedIn = ({ decisions }: Ledger) =>
  decisions.map(({ tick, decision, job, outcome }) => ({ tick, decision, job, outcome }));

describe.each(recordings())("a status of $release", (stored) => {
  const names = namesIn(stored);

  // The status of `often` may be a run behind.
  it.each(names.filter((name) => name !== "often"))(
    "%s: gives a rebuilt ledger the decisions of the lost one",
    (name) => {
      const { owner, ledger, now } = open(stored, name);
      const rebuilt = firstLedger(NOTHING_ELSE, aScene(owner, { now }));
      // A rebuild may add entries of its own.
      const added = rebuilt.decisions.filter(({ reason }) => reason === "LedgerMissing").length;
      const kept = decidedIn(rebuilt).slice(0, rebuilt.decisions.length - added);
      expect(kept).toEqual(decidedIn(ledger));
    },
  );

  it.each(names)("%s: has a headline and a list of runs", (name) => {
    const { owner: object, ledger: whole, now } = open(stored, name);
    for (const ledger of [undefined, whole]) {
      const state = stateOf(object, { pods: [], warnings: [] }, now);
      expect(headlineOf({ object, ledger }, state, now).title).not.toBe("");
      const runs = runsOf({ object, ledger, history: EMPTY_HISTORY }, now);
      expect(runs.filter(({ tick }) => Number.isNaN(tick))).toEqual([]);
    }
  });
});
