/** What the uninstall hook of the chart does for CronJobs, on the API server in memory. */
import type { CronJob } from "../../../src/api/cron-job.ts";
import { continueCronJob, isTakenOver } from "../../../src/cli/chart-jobs/continue-cronjobs.ts";
import type { KubeClient, ResourceType, Selection } from "../../../src/kube/index.ts";
import type { Place } from "../world/api-server.ts";
import { matchOf } from "../world/selectors.ts";
import type { Stage } from "../world/stage.ts";

/** Until its pod runs, and between its tries. */
const START_MS = 15_000;

export function startUninstallHook(stage: Stage): void {
  const { time, api, fault } = stage;
  const list = (plural: string, selection: Selection) =>
    [...api.table(plural).objects.values()].filter(matchOf(selection));
  const client = {
    list: ({ plural }: ResourceType, selection: Selection) =>
      Promise.resolve({ items: list(plural, selection) }),
    patch: ({ plural }: ResourceType, place: Place, { body }: { body: unknown }) =>
      Promise.resolve(api.patch(plural, place, body)),
  } as unknown as KubeClient;
  time.after(START_MS, () => {
    if (fault("apiAway") !== undefined) return startUninstallHook(stage);
    for (const cronJob of (list("cronjobs", {}) as CronJob[]).filter(isTakenOver)) {
      void continueCronJob(client, cronJob, () => time.now);
    }
  });
}
