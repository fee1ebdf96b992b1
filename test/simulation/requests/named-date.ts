/** What the tests of programs that book their date share. */
import type { Job, JobTemplate } from "../../../src/api/types.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";

export function naming(...variables: string[]) {
  const named = structuredClone(jobTemplate);
  const args = variables.map((name) => `$(LOCKEDCRON_${name})`);
  Object.assign(named.spec.template.spec.containers[0]!, { args });
  return { jobTemplate: named };
}

/** A nightly job with the default policies. */
export const DATED = {
  schedule: "0 2 * * *",
  concurrencyPolicy: "Forbid",
  ...naming("SCHEDULED_DATE"),
};

export interface Billing extends World {
  /** The dates of a job's Jobs, as `01-15`. */
  dates(name?: string): string[];
  /** As `01-16T02:00 Missed`, one for each range, with its count if that is above 1. */
  open(name?: string): string[];
}

export const withBilling = (
  specs: Record<string, object>,
  play: (w: Billing) => Promise<unknown>,
) =>
  withJobs(
    specs,
    async (w) => {
      const dates: Record<string, string[]> = {};
      w.api.on<Job>("jobs", ({ before, after }) => {
        if (before) return;
        const { env } = (after!.spec as JobTemplate["spec"]).template.spec.containers[0]!;
        const { value } = env!.find(({ name }) => name === "LOCKEDCRON_SCHEDULED_DATE")!;
        (dates[after!.metadata.labels!["lockedcron.io/name"]!] ??= []).push(value!.slice(5));
      });
      await play({
        ...w,
        dates: (name = "bill") => dates[name] ?? [],
        open: (name = "bill") =>
          (w.get(name).status!.openTimes?.ranges ?? []).map(({ first, state, count }) =>
            [first.slice(5, 16), state, ...(count > 1 ? [count] : [])].join(" "),
          ),
      }).finally(() => w.replicas.killAll(true));
    },
    { stepMs: 86_400_000 },
  );
