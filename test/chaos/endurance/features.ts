/**
 * The jobs of a round that work together, try again, get triggers, or take over a CronJob. The rules of the protocol hold for them as
 * for all others. These are their own rules.
 */
import { QUEUED_TRIGGER_PREFIX } from "../../../src/api/names.ts";
import { LEAD_MS } from "../../../src/domain/takeover/hold.ts";
import type { KubeClient } from "../../../src/kube/index.ts";
import { cronJobs, lockedCronJobs } from "../../../tools/lab/fixture.ts";
import { manifest, type Lab, type SpecChange } from "../../../tools/lab/lab.ts";
import type { CreatedJob } from "../../../tools/lab/ticks.ts";
import { until } from "../../../tools/until.ts";

const every = (seconds: number) => ({ schedule: `*/${seconds} * * * * *` });
/** The Job controller ends it by itself. Its pod waits for a node that never comes. */
const failsAfter = (seconds: number) => ({
  job: { activeDeadlineSeconds: seconds, backoffLimit: 0 },
});
const BOOKS = { ...every(15), ...failsAfter(3), lock: { mutexes: ["books"] } };
const DB = { ...every(15), ...failsAfter(3), lock: { semaphores: [{ name: "db", slots: 2 }] } };

const JOBS: Record<string, SpecChange> = {
  import: every(10),
  report: { ...every(10), after: [{ name: "import" }] },
  "books-a": BOOKS,
  "books-b": BOOKS,
  "db-a": DB,
  "db-b": DB,
  "db-c": DB,
  limited: { ...every(5), ...failsAfter(12), concurrencyPolicy: "Allow", maxActiveRuns: 2 },
  retried: { ...every(30), ...failsAfter(2), retry: { limit: 1, delaySeconds: 5 } },
  triggered: every(30),
};
const REFERENCE = "taken-over";

export async function addFeatures(client: KubeClient, lab: Lab) {
  const { namespace } = lab;
  for (const [name, spec] of Object.entries(JOBS)) await lab.create(name, spec);
  const metadata = { namespace, name: REFERENCE };
  const { spec } = manifest(namespace, REFERENCE, { schedule: "* * * * *" });
  // The CronJob controller may start a time that comes during the takeover, and the rules count only the operator's runs.
  await until("the next minute is far enough", () => Date.now() % 60_000 < 60_000 - LEAD_MS);
  await client.create(cronJobs, { metadata, spec });
  const reference = { metadata, spec: { cronJobRef: { name: REFERENCE } } };
  await client.create(lockedCronJobs, reference);
  const triggers: string[] = [];

  return {
    /** The API server has to be up. */
    async trigger(): Promise<void> {
      const id = `soak-${triggers.length}`;
      const annotations = { [`${QUEUED_TRIGGER_PREFIX}${id}`]: JSON.stringify({ id }) };
      const patch = { type: "merge", body: { metadata: { annotations } } } as const;
      await client.patch(lockedCronJobs, { namespace, name: "triggered" }, patch);
      triggers.push(id);
    },
    /** @param isSettled each trigger has had its time */
    violations(isSettled: boolean): string[] {
      const jobs = (...names: string[]) => names.flatMap((name) => lab.seen.jobs(name));
      const idle = [...Object.keys(JOBS), REFERENCE].filter((name) => jobs(name).length === 0);
      const isTry = ({ manual }: CreatedJob) => manual !== undefined;
      return [
        ...idle.map((name) => `${name}: has had no Job`),
        ...(jobs("retried").some(isTry) ? [] : ["retried: has had no second try"]),
        ...atMost(1, jobs("books-a", "books-b")),
        ...atMost(2, jobs("db-a", "db-b", "db-c")),
        ...atMost(2, jobs("limited")),
        ...atMost(1, jobs("retried")),
        ...onlyAfter(jobs("import"), jobs("report")),
        ...triggers.flatMap((id) => {
          const { length } = jobs("triggered").filter(({ manual }) => manual === `trigger/${id}`);
          const isRight = length === 1 || (length === 0 && !isSettled);
          return isRight ? [] : [`triggered: ${length} Jobs for trigger ${id}`];
        }),
      ];
    },
  };
}

/** By the clock of the control plane, in whole seconds. A Job whose end was not seen counts only at its start. */
function atMost(limit: number, jobs: readonly CreatedJob[]): string[] {
  const spans = jobs.map(({ name, object: { metadata, status } }) => {
    const end = status?.conditions?.find(({ type }) => type === "Failed")?.lastTransitionTime;
    const from = Date.parse(metadata.creationTimestamp);
    return { name, from, to: end === undefined ? from : Date.parse(end) };
  });
  return spans.flatMap((job) => {
    const others = spans.filter((one) => one !== job && one.from <= job.from && job.from < one.to);
    return others.length < limit
      ? []
      : [`${job.name}: began beside ${others.map(({ name }) => name).join(", ")}`];
  });
}

function onlyAfter(upstream: readonly CreatedJob[], jobs: readonly CreatedJob[]): string[] {
  return jobs
    .filter((job) => !upstream.some((one) => one.tick >= job.tick && one.createdAt < job.createdAt))
    .map(({ name }) => `${name}: began before its upstream job`);
}
