/** The list of `lockedcron restored`. */
import { keyOf } from "../../../api/names.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { present } from "../../../base/present.ts";
import { AWAITS_PERSON } from "../../../client/requests/restored.ts";
import { rfc3339 } from "../../../base/text.ts";
import { timeZoneOf } from "../../../client/time/local.ts";
import { stretchesOf, type TimeState } from "../../../client/view/may-have-run.ts";
import type { Records } from "../../../client/facts/records.ts";
import { rangeText } from "../../../client/advice/requests.ts";
import { needsReview, restoreStatus } from "../../../domain/restore/review.ts";
import { restoredAt } from "../../../domain/ledger/ledger.ts";
import { objectKey } from "../../../kube/resources.ts";
import { table } from "../../cluster/cluster.ts";
import { command as anyCommand, commandFor } from "../../../client/text/reader.ts";

/** One LockedCronJob in `--output json`. Times are RFC 3339. */
export interface Entry {
  namespace: string;
  name: string;
  restoredAt: string;
  /** It has the condition Restored. */
  needsReview: boolean;
  problem?: string;
  times: { first: string; last: string; count: number; state: TimeState }[];
}

/** undefined when there is nothing to show. */
export function entryOf(records: Records): Entry | undefined {
  const { object, ledger } = records;
  const status = restoreStatus(object, ledger);
  const times = stretchesOf(records).map(({ first, last, count, state }) => {
    return { first: rfc3339(first), last: rfc3339(last), count, state };
  });
  if (times.length === 0 && status?.problem === undefined) return undefined;
  return {
    namespace: object.metadata.namespace,
    name: object.metadata.name,
    restoredAt: new Date(restoredAt(ledger)).toISOString(),
    needsReview: needsReview(status),
    ...present({ problem: status?.problem }),
    times,
  };
}

const MEANINGS: Readonly<Record<TimeState, string>> = {
  Open: "it is in doubt since the restore, and does not start by itself",
  Requested: "a retry or a backfill is going to start it",
  Started: "its new run is active",
  Dismissed: "a person chose not to start it",
  Unknown: "it is in doubt, and the list of open runs only counts it. Use lockedcron backfill",
};

/** @param objects give the times their zones */
export function reportText(
  entries: readonly Entry[],
  objects: readonly LockedCronJob[] = [],
): string {
  const byKey = new Map(objects.map((object) => [objectKey(object), object]));
  const rows = entries.flatMap(({ namespace, name, times }) =>
    times.map(({ first, last, count, state }) => {
      const object = byKey.get(keyOf(namespace, name));
      const local =
        object && timeZoneOf(object) !== "UTC" ? rangeText(object, { from: first, to: last }) : "";
      return [namespace, name, first, last, `${count}`, state, local];
    }),
  );
  const localHead = rows.some((row) => row.at(-1)) ? "LOCAL TIME" : "";
  const states = new Set(entries.flatMap(({ times }) => times.map(({ state }) => state)));
  return [
    rows.length === 0
      ? ""
      : table([["NAMESPACE", "NAME", "FIRST", "LAST", "RUNS", "STATE", localHead], ...rows]),
    table([...states].map((state) => [`${state}:`, MEANINGS[state]])),
    table(
      entries.flatMap(({ namespace, name, problem }) =>
        problem === undefined ? [] : [[`Problem of ${keyOf(namespace, name)}: ${problem}`]],
      ),
    ),
    nextSteps(entries.filter((entry) => entry.needsReview)),
  ]
    .filter(Boolean)
    .join("\n");
}

function nextSteps(entries: readonly Entry[]): string {
  const [first] = entries;
  if (first === undefined) return "";
  const which = entries.length === 1 ? first : { name: "NAME", namespace: "NAMESPACE" };
  const command = commandFor(which, "restored");
  const states = entries.flatMap(({ times }) => times.map(({ state }) => state));
  if (!states.some((state) => AWAITS_PERSON.includes(state))) {
    return `No run is left to start. To end the alert: ${command} --dismiss\n`;
  }
  const starts = [
    ["To confirm one that is done:", commandFor(which, "confirm", "--run", "TIME")],
    ["To start one run:", `${command} --start --run TIME`],
    ["To start all open runs:", `${command} --start --all`],
    ...(entries.length > 1
      ? [
          [
            "To start those of all jobs:",
            anyCommand("lockedcron", "restored", "--all-namespaces", "--start"),
          ],
        ]
      : []),
  ];
  return `Look in the data of the job whether the work of these runs is done.\n${table([
    ...(states.includes("Open") ? starts : []),
    ["To start no more, and end the alert:", `${command} --dismiss`],
  ])}`;
}
