/** `retry --wait` for several times, and for the jobs after the first one. */
import { setTimeout as sleep } from "node:timers/promises";
import type { LockedCronJob } from "../../api/types.ts";
import { readSeen } from "../../client/cluster/ask.ts";
import { unknownIn, type RetriedAll } from "../../client/requests/retry-all.ts";
import { notKnownText } from "../../client/requests/retry-coverage.ts";
import { actionsText } from "../../client/advice/actions.ts";
import type { Records, Span } from "../../client/facts/records.ts";
import { giveUpActions, openText } from "../../client/advice/open-times.ts";
import { toListPeriods } from "../../client/periods/rows.ts";
import { knownLedger } from "../../client/facts/requests.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { workUnderWay } from "../../domain/ledger/retries.ts";
import { countOf, openAt } from "../../domain/ledger/open-times.ts";
import { isOpenState, outcomesOf } from "../../domain/history/outcome.ts";
import { isOpenIn } from "../../domain/after/adopt.ts";
import { selectedIn } from "../../domain/requests/open-times.ts";
import { periodsLeft, unacceptedBackfills } from "../../domain/requests/open.ts";
import { findRequest, isCancellable, isOpenRequest } from "../../domain/ledger/request-queue.ts";
import type { Cluster, Named } from "../cluster/cluster.ts";
import { readFollowers } from "../cluster/followers.ts";
import { absenceText, isMissing, presenceFor, workingReplicas } from "../cluster/presence.ts";
import type { ExitCode, Io } from "../framework/command.ts";
import { recordsOf } from "./history.ts";

const LOOK_MS = 1_000;
/** After so many looks, it checks again whether an operator works. */
const LOOKS_PER_CHECK = 15;

/** Says why the job waits, unless it is for its own runs. */
async function untilIdle(
  named: Cluster & Named,
  io: Io,
  isBusy: (object: LockedCronJob, ledger: Ledger) => boolean,
): Promise<Records> {
  const told = new Set<string>();
  const tell = (reason: string, text: string): void => {
    if (!told.has(reason)) io.error(text);
    told.add(reason);
  };
  for (let looks = 1; ; looks++) {
    const { object, ledger } = await readSeen(named.client, named);
    if (ledger === undefined || !isBusy(object, ledger)) return recordsOf(named);
    const wait = object.status?.waiting?.find(({ on }) => on.kind !== "Job");
    if (wait) tell(wait.reason, `Waiting for ${named.name}: ${wait.message}\n`);
    if (looks % LOOKS_PER_CHECK === 0) {
      const presence = presenceFor(object, await workingReplicas(named), io.now());
      if (isMissing(presence))
        tell(presence, absenceText(presence, "The command goes on waiting."));
    }
    await sleep(LOOK_MS);
  }
}

/** @returns 0 when none of the selected times is open any more */
export async function awaitOpenTimes(
  named: Cluster & Named,
  { selection, span, notOpen }: Pick<RetriedAll, "selection" | "span" | "notOpen">,
  io: Io,
): Promise<ExitCode> {
  const records = await untilIdle(named, io, (owner, newest) => {
    const open = { ranges: selectedIn(newest, selection) };
    const requested = (newest.requests ?? [])
      .filter(isOpenRequest)
      .flatMap((request) => periodsLeft(newest, request));
    return (
      unacceptedBackfills(owner, newest).some(({ onlyOpen }) => onlyOpen) ||
      [...workUnderWay(newest), ...requested].some(({ tick }) => openAt(open, tick))
    );
  });
  const { ledger } = records;
  const left = countOf(selectedIn(ledger, selection)) + (unknownIn(ledger, selection)?.count ?? 0);
  return tellResult(records, span, left + notOpen, io);
}

async function tellResult(records: Records, span: Span, left: number, io: Io): Promise<ExitCode> {
  const {
    object,
    ledger: { openTimes, decisions },
  } = records;
  const { name } = object.metadata;
  if (left > 0)
    io.error(
      `${name}: ${openText(left)}. ${toListPeriods(object)}${actionsText(object, giveUpActions(object, openTimes, decisions))}\n`,
    );
  else if (notKnownText(records, span) !== undefined)
    await io.out(
      `${name}: none of these times is open now, but the result of some is not known. ${toListPeriods(object)}\n`,
    );
  else await io.out(`${name}: done. None of these times is open now.\n`);
  return left > 0 ? 1 : 0;
}

/** Follows the requests with `--downstream` that have times of the span. @returns 0 when each later job has done its part */
export async function awaitFollowers(
  named: Cluster & Named,
  { from, to }: Span,
  io: Io,
): Promise<ExitCode> {
  const seen = await readSeen(named.client, named);
  const shared = (knownLedger(seen).requests ?? []).filter(
    (one) => one.downstream && one.from <= to && from <= one.to,
  );
  // An older request may have had other times too, so only the result of the newest one counts.
  const newestRequest = shared.slice(-1);
  const isOfRequest = (ledger: Ledger, tick: number, requests = shared): boolean =>
    requests.some(({ id }) => {
      const part = findRequest(ledger, id);
      return part !== undefined && part.total > 0 && part.from <= tick && tick <= part.to;
    });
  for (const { metadata } of await readFollowers(named, seen.object)) {
    const { object, ledger, past } = await untilIdle(
      { ...named, name: metadata.name },
      io,
      (owner, newest) =>
        shared.some(
          (request) => isCancellable(request) && isOpenIn({ owner, ledger: newest }, request),
        ) || workUnderWay(newest).some(({ tick }) => isOfRequest(newest, tick)),
    );
    const left = [...outcomesOf({ owner: object, ledger, past })].filter(
      ([tick, { state, listed }]) =>
        isOpenState(state) &&
        (isOfRequest(ledger, tick, newestRequest) || (listed && from <= tick && tick <= to)),
    );
    const { remaining = 0 } = findRequest(ledger, shared.at(-1)?.id ?? "") ?? {};
    if (
      (await tellResult({ object, ledger, past }, { from, to }, left.length || remaining, io)) !== 0
    )
      return 1;
  }
  return 0;
}
