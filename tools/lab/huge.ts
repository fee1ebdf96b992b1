/** Objects that are as large as an editor of a namespace can make them. */
import { LOCK_TERMS_ANNOTATION, NAME_LABEL } from "../../src/api/names.ts";
import type { JobTemplate } from "../../src/api/types.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { WAITING } from "./minutes.ts";

/** One such character makes the whole text take two bytes for each in memory. */
export const wideText = (length: number, n: number): string => `€${n}`.padEnd(length, "x");

function templateWith(value: string): JobTemplate {
  const containers = [{ name: "c", image: "busybox", env: [{ name: "DATA", value }] }];
  return { spec: { suspend: true, template: { spec: { restartPolicy: "Never", containers } } } };
}

/** A LockedCronJob, a Job with its label, a CronJob, and a reference to that. None is due. @returns the names of the LockedCronJobs */
export async function createHugeObjects(
  client: KubeClient,
  namespace: string,
  n: number,
): Promise<string[]> {
  const [own, native, schedule] = [`own-${n}`, `native-${n}`, WAITING];
  const annotations = {
    [LOCK_TERMS_ANNOTATION]: wideText(120_000, n),
    "lockedcron.io/x": wideText(120_000, n),
  };
  const words = Array.from({ length: 32 }, (_, i) => `${n} ${i}`.padEnd(128, "x"));
  const excludes = Array.from({ length: 8 }, () => ({
    calendar: "none",
    only: words,
    except: words,
  }));
  const metadata = { namespace, name: native, annotations };
  await client.create(resources.lockedCronJobs, {
    metadata: { ...metadata, name: own },
    spec: { schedule, excludes, jobTemplate: templateWith(wideText(255_000, n)) },
  } as never);
  await client.create(resources.cronJobs, {
    metadata,
    spec: { schedule, suspend: true, jobTemplate: templateWith(wideText(700_000, n)) },
  } as never);
  await client.create(resources.lockedCronJobs, {
    metadata: { namespace, name: native },
    spec: { cronJobRef: { name: native } },
  } as never);
  await client.create(resources.jobs, {
    metadata: { ...metadata, labels: { [NAME_LABEL]: own } },
    ...templateWith(""),
  } as never);
  return [own, native];
}
