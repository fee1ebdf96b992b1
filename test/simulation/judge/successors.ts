/** "A LockedCronJob continues a deleted one of the same name." So the judge takes both for one, which was away for a while. */
import { meets, STEP_MS } from "./faults.ts";
import type { Seen, Subject } from "./seen.ts";

/** A watch or a request that a fault has delayed is over after this time. */
const AFTERMATH_MS = 10_000;

export function withSuccessors({ subjects, faults }: Seen): Subject[] {
  const joined = new Map<string, Subject>();
  for (const next of subjects) {
    const old = joined.get(next.name);
    if (old === undefined) {
      joined.set(next.name, next);
      continue;
    }
    const [from, to] = [old.deletedAt, next.specs[0]!.from];
    const isEdited = old.specs.some(
      ({ every, offsetMs }) =>
        every !== next.specs[0]!.every || offsetMs !== next.specs[0]!.offsetMs,
    );
    const isTroubled = meets(faults, from - AFTERMATH_MS, to + STEP_MS);
    const gone = { at: from, ready: true, reason: "", message: "" };
    joined.set(next.name, {
      ...next,
      gaps: [...(old.gaps ?? []), { from, to, isEdited, isTroubled }],
      specs: [...old.specs, ...next.specs],
      requests: [...old.requests.map((one) => ({ until: from, ...one })), ...next.requests],
      stops: [...old.stops, ...next.stops],
      runs: [...old.runs, ...next.runs].sort((a, b) => a.createdAt - b.createdAt),
      entries: [...old.entries, ...next.entries],
      statuses: [...old.statuses, gone, ...next.statuses],
      warnings: [...old.warnings, ...next.warnings],
      ...(old.alerts && {
        alerts: [
          ...old.alerts.map((alert) => ({ ...alert, to: Math.min(alert.to, from) })),
          ...(next.alerts ?? []),
        ],
      }),
      claims: [...old.claims, ...next.claims],
      waits: [...old.waits, { at: from, entries: [] }, ...next.waits],
      failures: [...old.failures, ...next.failures],
      ledgerDeletions: [...(old.ledgerDeletions ?? []), ...(next.ledgerDeletions ?? [])],
      slotEdits: [...(old.slotEdits ?? []), ...(next.slotEdits ?? [])],
      resumes: [...(old.resumes ?? []), ...(next.resumes ?? [])],
    });
  }
  return [...joined.values()];
}
