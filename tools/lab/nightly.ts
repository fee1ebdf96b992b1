/** examples/nightly in a namespace of its own, with its import started by a trigger, and a witness of its Jobs. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { NAME_LABEL, TICK_ANNOTATION, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import type { Job } from "../../src/api/types.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { until } from "../until.ts";
import { EXAMPLES } from "./fixture.ts";
import { openStream } from "./stream.ts";

const REPORTS = 6;
const SLOTS = 2;

export interface Change {
  /** Of the LockedCronJob. */
  readonly name: string;
  readonly is: "starts" | "succeeds" | "fails";
  /** The scheduled time, as the Job tells it. */
  readonly time: string;
  /** When it was seen, ms. */
  readonly at: number;
}

export interface Nightly extends AsyncDisposable {
  /** In the order of the API server. */
  readonly changes: readonly Change[];
  isOver(): boolean;
}

export async function startNightly(
  cluster: Pick<Cluster, "kubectl">,
  client: KubeClient,
  namespace: string,
): Promise<Nightly> {
  const changes = new Map<string, Change>();
  const stream = await openStream<Job>(client, resources.jobs, namespace, (_, job) => {
    const { uid, labels = {}, annotations = {} } = job.metadata;
    const has = (type: string): boolean =>
      job.status?.conditions?.some((one) => one.type === type && one.status === "True") === true;
    const is = has("Complete") ? "succeeds" : has("Failed") ? "fails" : "starts";
    const [name = "", time = ""] = [labels[NAME_LABEL], annotations[TICK_ANNOTATION]];
    if (!changes.has(uid + is)) changes.set(uid + is, { name, is, time, at: Date.now() });
  });
  const text = await readFile(join(EXAMPLES, "nightly/pipeline.yaml"), "utf8");
  const stdin = text.replace(/^ {2}schedule: .*$/m, '  schedule: "@manual"');
  await cluster.kubectl(["apply", "-n", namespace, "--filename", "-"], { stdin });
  await untilAllFollow(client, namespace);
  await cluster.kubectl(["annotate", "-n", namespace, "lcj/import", `${TRIGGER_ANNOTATION}=night`]);
  return {
    get changes() {
      return [...changes.values()];
    },
    isOver: () =>
      [...changes.values()].some(({ name, is }) => name === "summary" && is !== "starts"),
    [Symbol.asyncDispose]: () => stream.close(),
  };
}

/** A job follows only the runs after its own beginning, and the time of a trigger is rounded down to the second. */
async function untilAllFollow(client: KubeClient, namespace: string): Promise<void> {
  const jobs = await client.list(resources.lockedCronJobs, { namespace });
  await until("each job of the pipeline has a ledger from an earlier second", async () => {
    const { items } = await client.list(resources.ledgers, { namespace });
    const begun = items.filter(
      ({ metadata }) => Date.parse(metadata.creationTimestamp) + 1_000 <= Date.now(),
    );
    return begun.length === jobs.items.length;
  });
}

const isReport = ({ name }: Change): boolean => name.startsWith("report-");

/** The most reports that were active at once. */
export function mostReports(changes: readonly Change[]): number {
  let active = 0;
  return Math.max(
    ...changes.filter(isReport).map(({ is }) => (active += is === "starts" ? 1 : -1)),
  );
}

/** What docs/run-policies.md does not allow. */
export function faultsOfNightly(changes: readonly Change[]): string[] {
  const imported = changes.findIndex(({ name, is }) => name === "import" && is === "succeeds");
  const summary = changes.findIndex(({ name }) => name === "summary");
  const reports = changes.slice(imported, summary).filter(isReport);
  const successes = new Set(reports.filter(({ is }) => is === "succeeds").map(({ name }) => name));
  const rules = {
    "each report runs once, between the import and the summary":
      successes.size === REPORTS && changes.filter(isReport).length === 2 * REPORTS,
    "no report starts before the import has succeeded": changes.findIndex(isReport) > imported,
    [`at most ${SLOTS} reports are active`]: mostReports(changes) <= SLOTS,
    "all Jobs have one scheduled time": new Set(changes.map(({ time }) => time)).size === 1,
    "the summary runs once, and succeeds":
      changes
        .slice(summary)
        .map(({ is }) => is)
        .join() === "starts,succeeds",
  };
  return Object.entries(rules).flatMap(([rule, holds]) => (holds ? [] : [`not true: ${rule}`]));
}
