import type { StandBy } from "../../src/controller/runs/standby.ts";

/** Every step is ours to take, and what is asked for is news. */
export function noStandBy(): StandBy {
  return {
    oursAt: () => 0,
    askedForMs: () => 0,
    keep: () => undefined,
  };
}
