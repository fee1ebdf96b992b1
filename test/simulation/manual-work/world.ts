/** `bill` is a taken-over CronJob that runs daily at 12:01. Time begins on Thursday, 14 January 2027, at 12:00 UTC. */
import type { CronJob } from "../../../src/api/cron-job.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { templateWith } from "../requests/by-hand.ts";
import { skipTo } from "../requests/open-times.ts";
import { jobTemplate, withJobs, type World } from "../requests/world.ts";
import { jobOf } from "../takeover/cron-controller.ts";

export const naming = (...names: string[]) => ({
  args: names.map((name) => `$(LOCKEDCRON_${name})`),
});
export const given = (values: Record<string, string>) => ({
  env: Object.entries(values).map(([name, value]) => ({ name: `LOCKEDCRON_${name}`, value })),
});
export const dated = (day: number) => given({ SCHEDULED_DATE: `2027-01-${day}` });
export const at = (day: number) => `2027-01-${day}T12:01:00Z`;

function withHands(w: World) {
  let count = 0;
  return {
    ...w,
    /** As `kubectl create job --from`, with an edit of the container. */
    start(changes: object = {}) {
      const cronJob = w.api.find("cronjobs", w.keyOf("bill")) as CronJob;
      const job = structuredClone(jobOf(cronJob, `hand-${++count}`, {})) as never as {
        spec: typeof jobTemplate.spec;
      };
      Object.assign(job.spec.template.spec.containers[0]!, changes);
      w.api.create(resources.jobs, job as never);
      return `hand-${count}`;
    },
    /** An annotation is not asked about. */
    trigger: (changes: object = {}) =>
      w.annotate("bill", {
        "lockedcron.io/trigger": JSON.stringify({ id: `run-${++count}`, ...changes }),
      }),
    async night(day: number, fails = false) {
      if (day > 14) await skipTo(w, `2027-01-${day}T12:00:00Z`);
      w.pods("bill", { fails });
      await w.wait((Date.parse(at(day)) - w.stage.time.now) / 1000 + 20);
      w.pods("bill", {});
    },
    states: async (flags = ""): Promise<string[]> =>
      JSON.parse(await w.ask(`history bill --periods -o json ${flags}`.trim())).map(
        ({ scheduled, state }: Record<string, string>) => `${scheduled!.slice(8, 10)} ${state}`,
      ),
    status: () => w.get("bill").status!,
  };
}

export type Hands = ReturnType<typeof withHands>;

export const withBill = (
  { container = {}, schedule = "1 12 * * *", timeZone = "Etc/UTC", spec = {} },
  play: (w: Hands) => Promise<unknown>,
) =>
  withJobs(
    {},
    async (w) => {
      w.api.create(resources.cronJobs, {
        metadata: w.keyOf("bill"),
        spec: {
          schedule,
          timeZone,
          concurrencyPolicy: "Forbid",
          jobTemplate: { spec: { ...jobTemplate.spec, template: templateWith(container) } },
        },
      } as never);
      const reference = { jobTemplate: undefined, cronJobRef: { name: "bill" } };
      w.create("bill", { ...reference, concurrencyPolicy: "Forbid", ...spec });
      await w.wait(5);
      await play(withHands(w)).finally(() => w.replicas.killAll(true));
    },
    { stepMs: 86_400_000 },
  );
