/** `confirm` and `skip` report a success only if the operator has recorded what the person said. */
import { expect, it } from "vitest";
import { confirmRequested } from "../../src/client/requests/confirm.ts";
import { skipRequested, unskipRequested } from "../../src/client/requests/skip.ts";
import type { Records } from "../../src/client/facts/records.ts";
import { runsOfLines } from "../../src/domain/formats/past-run.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import type { Resolution } from "../../src/domain/requests/queued-request.ts";
import { withResolution } from "../../src/domain/requests/resolve.ts";
import { aLedger, aLockedCronJob, at, HOUR, NOON } from "../../tools/samples/objects.ts";
import { booked } from "../domain/booked.ts";

const NOW = NOON + 1_000;
const recordsOf = (ledger: Ledger): Records => ({
  object: {
    ...aLockedCronJob({ concurrencyPolicy: "Queue" }),
    status: { observedGeneration: 1, requests: [] },
  },
  ledger,
  past: runsOfLines(ledger.past?.lines),
});
const BEFORE = recordsOf(
  aLedger({
    lastTick: NOON,
    token: 1,
    openTimes: {
      since: 0,
      ranges: [{ first: NOON, ms: HOUR, count: 1, state: "Failed" }],
      skips: [{ tick: NOON + 2 * HOUR, by: {} }],
    },
  }),
);

it.each([
  ["a confirmation", confirmRequested, { run: at(NOON) }],
  ["the confirmation of a span", confirmRequested, { from: at(NOON - 1_000), to: at(NOON) }],
  [
    "the confirmation of an unknown span",
    confirmRequested,
    { from: at(NOON - 3 * HOUR), to: at(NOON - 2 * HOUR) },
  ],
  ["giving a time up", skipRequested, { run: at(NOON) }],
  ["a skip", skipRequested, { run: at(NOON + HOUR) }],
  ["the undo of a skip", unskipRequested, { run: at(NOON + 2 * HOUR) }],
])("%s counts as recorded only once the ledger has it", (_, request, times) => {
  const { body, isRecorded } = request(BEFORE, { id: "a", ...times }, NOW);
  const asked = JSON.parse(Object.values(body!.annotations)[0]!) as Resolution;
  const { ledger } = withResolution(BEFORE.ledger, asked, { by: {}, now: NOW, replica: "a" });
  expect(
    [BEFORE, recordsOf(booked(BEFORE.ledger, ledger, { owner: BEFORE.object }))].map(isRecorded!),
  ).toEqual([false, true]);
});
