/** What Prometheus scrapes of one side: kube-state-metrics, the controller manager and the operator. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Job } from "../../../src/api/types.ts";
import { NAMESPACE as OPERATOR_NAMESPACE, type Replicas } from "../world/replicas.ts";
import type { Stage } from "../world/stage.ts";
import { hasFailed } from "./books.ts";
import { MINUTE, type Plan } from "./plan.ts";
import type { Product } from "./product.ts";

export interface Scrapes {
  /** When the first one was. */
  begin: number;
  minutes: number;
  /** The values of each series, by minute. */
  series: Map<string, (number | undefined)[]>;
}

interface Side {
  stage: Stage;
  replicas: Replicas;
  plan: Plan;
  product: Product | undefined;
}

const OPERATOR = `namespace="${OPERATOR_NAMESPACE}",pod="lockedcron-5d8f7c9b64-x7k2p"`;

/** In the format of /metrics. The other metrics of the operator tell of faults that no plan has. */
async function scrape({ stage: { api, time }, replicas, plan, product }: Side): Promise<string[]> {
  const isDown = !product && plan.outages.some(({ from, to }) => from <= time.now && time.now < to);
  const lines = [`up{job="kube-controller-manager"} ${Number(!isDown)}`];
  for (const job of api.table("jobs").objects.values() as Iterable<Job>) {
    const labels = `namespace="${job.metadata.namespace}",job_name="${job.metadata.name}"`;
    if (hasFailed(job))
      lines.push(`kube_job_failed{job="kube-state-metrics",${labels},condition="true"} 1`);
  }
  for (const facts of replicas.scraped()) {
    const text = await product!.release.jobMetricsText(facts, Infinity);
    lines.push(`lockedcron_replicas_live{${OPERATOR}} 1`, ...(text.match(/^\w.*/gm) ?? []));
  }
  return lines;
}

export async function scrapeEachMinute(side: Side, end: number): Promise<Scrapes> {
  const { time } = side.stage;
  const scrapes: Scrapes = { begin: time.now, minutes: 0, series: new Map() };
  for (; time.now < end; scrapes.minutes++) {
    for (const line of await scrape(side)) {
      const gap = line.lastIndexOf(" ");
      const values = scrapes.series.getOrInsert(line.slice(0, gap), []);
      values[scrapes.minutes] = Number(line.slice(gap));
    }
    await sleep(MINUTE);
  }
  return scrapes;
}
