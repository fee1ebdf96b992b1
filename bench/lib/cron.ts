import type { Job, LockedCronJob } from "../../src/api/types.ts";
import { systemClock } from "../../src/base/clock.ts";
import { createClocks } from "../../src/controller/ports/clocks.ts";
import { createLedgerStore } from "../../src/controller/ledger/store.ts";
import { newLedger } from "../../src/domain/formats/ledger.ts";
import { specText } from "../../src/domain/schedule/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { resourceType, type KubeClient, type KubeObject } from "../../src/kube/index.ts";
import { RUN_FOR } from "../../tools/cluster/simulation.ts";
import { inParallel } from "./jobs.ts";
import { JOB_TEMPLATE } from "./template.ts";

export const KINDS = {
  ours: resourceType("lockedcron.io/v1alpha1", "LockedCronJob", "lockedcronjobs"),
  native: resourceType("batch/v1", "CronJob", "cronjobs"),
};

export type Kind = keyof typeof KINDS;

/** A cron object of either kind whose Jobs are created suspended, so that no pods disturb. */
export function cron(kind: Kind, name: string, namespace: string, schedule: string) {
  const template = {
    spec: { restartPolicy: "Never", containers: [{ name: "c", image: "busybox" }] },
  };
  return {
    apiVersion: KINDS[kind].apiVersion,
    kind: KINDS[kind].kind,
    metadata: { name, namespace },
    spec: {
      schedule,
      concurrencyPolicy: "Allow",
      jobTemplate: { spec: { suspend: true, template } },
    },
  };
}

/** One with a template of the usual size, whose pods run on simulated nodes. @param runFor a Go duration */
export function running(
  kind: Kind,
  name: string,
  namespace: string,
  schedule: string,
  runFor: string,
  priorityClassName?: string,
): KubeObject & { spec: object } {
  const { template } = JOB_TEMPLATE.spec;
  const metadata = { ...template.metadata, annotations: { [RUN_FOR]: runFor } };
  const jobTemplate = {
    ...JOB_TEMPLATE,
    spec: {
      ...JOB_TEMPLATE.spec,
      template: { metadata, spec: { ...template.spec, priorityClassName } },
    },
  };
  const object = cron(kind, name, namespace, schedule);
  const policies = { concurrencyPolicy: "Forbid", successfulJobsHistoryLimit: 1 };
  return { ...object, spec: { ...object.spec, ...policies, jobTemplate } };
}

/** @returns creates a LockedCronJob with the ledger that the operator would write, so that ten thousand are there soon */
export function creatorFor(client: KubeClient): (object: KubeObject) => Promise<void> {
  const ledgers = createLedgerStore({
    client,
    ...createClocks(systemClock),
    onChange: () => undefined,
  });
  return async (object) => {
    const owner = (await client.create(KINDS.ours, object)) as LockedCronJob;
    const { uid } = owner.metadata;
    const anchor = Date.now();
    await ledgers.write(
      await ledgers.reserve(owner),
      newLedger({ owner: uid, schedule: specText(owner.spec), anchor }),
    );
  };
}

/** The Jobs that such a CronJob creates, as fast as one client can create them. */
export async function createPlainJobs(
  client: KubeClient,
  namespace: string,
  n: number,
): Promise<void> {
  await inParallel(n, 48, (i) => createPlainJob(client, namespace, i));
}

export function createPlainJob(
  client: KubeClient,
  namespace: string,
  i: number,
  { spec }: { spec: object } = cron("native", "plain", namespace, "").spec.jobTemplate,
): Promise<Job> {
  return client.create(resources.jobs, {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: `plain-${i}`, namespace },
    spec,
  } as unknown as Job);
}
