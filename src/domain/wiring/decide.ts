/** The wiring of decisions: decide.ts, with the rules of fleets and takeovers in their places. */
import { giveUpTurn, inTurn, overtaken } from "../fleet/decide.ts";
import { handOverOf, withMove } from "../fleet/hand-over.ts";
import { decideNews } from "../fleet/decide-news.ts";
import type { InSight } from "../fleet/sight.ts";
import { decideExternal } from "../takeover/external.ts";
import { decideFollow } from "../takeover/follow.ts";
import { hasNameOfRun, keepsResult } from "../takeover/jobs.ts";
import { decideWith } from "../decide/decide.ts";
import type { Decision } from "../decide/steps.ts";
import type { DecisionExtensions, Snapshot as CoreSnapshot } from "../decide/types.ts";
import { GATES } from "./gates.ts";

export type Snapshot = CoreSnapshot & InSight;

export const EXTENSIONS: DecisionExtensions = {
  gates: GATES,
  beforeRuns: (input, ledger) => overtaken(input, ledger) ?? decideExternal(input, ledger),
  whenBlocked: giveUpTurn,
  nextRun: (known, decideHere) => inTurn(known, (here) => decideFollow(here) ?? decideHere(here)),
  upkeep: decideNews,
  amend: withMove,
  handOver: (input, run) => ({
    ...handOverOf(input, run),
    isNameTaken: hasNameOfRun(input.owner, run),
  }),
  keepsResult,
};

export const decide = (snapshot: Snapshot): Decision => decideWith(EXTENSIONS, snapshot);
