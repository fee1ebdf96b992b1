/** Which changes of a job wake more than the jobs right after it. */
import { expect, it } from "vitest";
import type { LockedCronJob } from "../../../src/api/types.ts";
import { createUpstreams } from "../../../src/controller/relations/upstreams.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { withEndedElsewhere } from "../../../src/domain/requests/end.ts";
import { parseSpec } from "../../../src/domain/schedule/index.ts";
import { aLedger, aLockedCronJob, NOON } from "../../../tools/samples/objects.ts";
import { present } from "../../builders/snapshot.ts";
import { backfill } from "../../domain/gates/world.ts";

const FIRST = "team/report";

/** `report` has the request `b1` in its annotation. `book` comes after it, and `mail` after `book`. */
function wokenBy(change: { ledger?: Ledger; annotations?: Record<string, string> }): string[] {
  const first = { ledger: aLedger(), annotations: backfill(NOON, NOON) };
  const jobOf = (key: string): LockedCronJob =>
    key === FIRST
      ? aLockedCronJob({}, { annotations: first.annotations })
      : aLockedCronJob({ after: [{ name: key === "team/book" ? "report" : "book" }] });
  const woken: string[] = [];
  const upstreams = createUpstreams(
    {} as never,
    {
      owners: () => ({ cached: jobOf }),
      ledgers: { cached: () => ({ contents: present(first.ledger) }) as never },
      schedules: { of: (key, { spec }) => parseSpec(spec, key) },
    },
    (key) => void woken.push(key),
  );
  for (const key of ["team/mail", "team/book", FIRST]) upstreams.ownerChanged(key);
  woken.length = 0;
  Object.assign(first, change);
  upstreams.ledgerChanged(FIRST);
  return woken;
}

it("a claim wakes only the next job", () => {
  expect(wokenBy({ ledger: aLedger({ lastTick: NOON }) })).toEqual(["team/book"]);
});

it.each<[string, Parameters<typeof wokenBy>[0]]>([
  ["a request without --downstream is withdrawn", { annotations: {} }],
  [
    "a checkpoint ends a request",
    { ledger: withEndedElsewhere(aLedger(), { id: "b1", to: NOON }) },
  ],
  ["a restore keeps a job from adopting requests", { ledger: aLedger({ adoptsAfter: NOON }) }],
])("all later jobs are woken when %s", (_, change) => {
  expect(wokenBy(change)).toEqual(["team/book", "team/mail"]);
});
