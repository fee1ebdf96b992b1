/** Gives a tape the schedule that its ledger has now. */
import { splitKey } from "../../../src/api/names.ts";
import type { TimeSpan } from "../../../src/domain/formats/span.ts";
import { unitOfWork } from "../../../src/domain/ledger/each-time.ts";
import { isOfEdit } from "../../../src/domain/periods/open-times/skips.ts";
import { objectKey } from "../../../src/kube/resources.ts";
import type { Cluster, Version } from "./cluster.ts";
import { isSameUpstream, withEdit } from "./rules/edit.ts";
import { duePeriods, lastPeriod, periodAt } from "./rules/periods.ts";
import type { Tape } from "./rules/tape.ts";
import { withSkip } from "./rules/times.ts";
import type { Write } from "./step.ts";

const isNeededAfter = (cluster: Cluster, key: string): boolean =>
  cluster
    .all("lockedcronjobs")
    .map(objectKey)
    .some(
      (one) =>
        one !== key && cluster.originOf(one) === key && unitOfWork(cluster.ownerOf(one)!.spec),
    );

/** The times that people have asked to skip. */
export const skipsIn = ({ ledger }: Version): number[] =>
  (ledger.openTimes?.skips ?? []).filter((skip) => !isOfEdit(skip)).map(({ tick }) => tick);

function withSkipAt(tape: Tape, tick: number): Tape {
  const period = periodAt(tape, tick);
  return period?.to === tick ? withSkip(tape, period) : tape;
}

export function withSchedule(cluster: Cluster, before: Version, write: Write): Version {
  const { key, at, ledger, owner } = write;
  if (ledger.schedule === before.schedule && key === before.seed) return before;
  const next = { ...before, schedule: ledger.schedule, seed: key };
  const [from, to] = [before, next].map((one) => cluster.sourceKey(key, one.schedule));
  // Only the ledger of the new upstream job tells whether it continues the old one.
  if (to !== undefined && !cluster.hasLedger(to)) return before;
  const due = cluster.withDue(key, before, at);
  const [waits] = duePeriods(due);
  const begin = (waits ?? lastPeriod(before.tape, at))?.from ?? 0;
  const differsUntil = (end: number): TimeSpan[] => [...before.differs, { from: begin, to: end }];
  if (from !== undefined && to !== undefined) {
    const { formerNames } = cluster.versions.get(to)!.ledger;
    if (from === to || isSameUpstream(splitKey(from).name, !cluster.hasLedger(from), formerNames))
      return waits ? { ...next, differs: differsUntil(at + 1) } : next;
  }
  // Today's edit drops a skip with its time. On a tape, both stay.
  const tape = skipsIn(before).reduce(withSkipAt, due);
  const old = from ? cluster.timesOf(from) : cluster.timesOf(key, before);
  const edited = to ? cluster.timesOf(to) : cluster.timesOf(key, next);
  if (!old || !edited) return { ...next, tape: { ...tape, anchor: at } };
  const edit = {
    old,
    edited,
    now: at,
    created: before.created,
    spec: owner.spec,
    skips: skipsIn(before),
  };
  const isRestored = ledger.restore?.at !== before.ledger.restore?.at;
  return {
    ...next,
    tape: withEdit(tape, { ...edit, isNeededAfter: isNeededAfter(cluster, key) }),
    ...((waits || isRestored) && {
      differs: differsUntil(edited.next(edited.next(at) ?? at) ?? at),
    }),
  };
}
