/** The namespaces that bench/fair.ts puts beside a small job. Their Jobs are suspended, so that no pods disturb. */
import { setTimeout } from "node:timers/promises";
import type { LockedCronJob } from "../../src/api/types.ts";
import { emptyObject } from "../../src/controller/ledger/object.ts";
import { namespaces, type KubeClient, type KubeObject } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { createHugeObjects, wideText } from "../../tools/lab/huge.ts";
import { startWebhook } from "../../tools/lab/webhook.ts";
import { creatorFor, cron, KINDS } from "./cron.ts";
import type { Setup } from "./setup.ts";

export const NEIGHBOUR = "neighbour";

export interface Neighbour {
  count: number;
  /** To create one of them, and for the replicas to read it, ms. Without it, none has a run, and the load begins with the replicas. */
  leadMs?: number;
  create(client: KubeClient, i: number, schedule: string): Promise<unknown>;
  /** Sets up what its objects need. */
  open?(s: Setup): Promise<AsyncDisposable>;
}

/** Of a newer release. */
const UNREADABLE = { token: 0, contents: '{"version":99}' };

function withContainer(i: number, schedule: string, fields: object): KubeObject {
  const object = cron("ours", `job-${i}`, NEIGHBOUR, schedule);
  Object.assign(object.spec.jobTemplate.spec.template.spec.containers[0] ?? {}, fields);
  return object;
}

/** In turn: a schedule that is not valid, a template that the API server refuses, a ledger that no replica can read. */
async function createBroken(client: KubeClient, i: number, schedule: string): Promise<void> {
  const volumeMounts = [{ name: "missing", mountPath: "/missing" }];
  if (i % 3 === 0) return creatorFor(client)(withContainer(i, "@every 9999999h", {}));
  if (i % 3 === 1) return creatorFor(client)(withContainer(i, schedule, { volumeMounts }));
  const owner = (await client.create(KINDS.ours, withContainer(i, schedule, {}))) as LockedCronJob;
  await client.create(resources.ledgers, { ...emptyObject(owner), spec: UNREADABLE });
}

/** Just within the default time-out of a webhook. */
const WEBHOOK_MS = 9_000;

/** So many namespaces behind a webhook that is slow to admit their Jobs. */
function slowNamespaces(length: number): Neighbour {
  const others = Array.from({ length: length - 1 }, (_, i) => `slow-${i}`);
  return {
    count: 600,
    leadMs: 12,
    async open(s) {
      for (const name of others) await s.client.create(namespaces, { metadata: { name } });
      const webhook = await startWebhook(s, NEIGHBOUR, others);
      webhook.impose("job-", ({ resource, dryRun }) =>
        resource.resource === "jobs" && !dryRun ? setTimeout(WEBHOOK_MS, undefined) : undefined,
      );
      return webhook;
    },
    create: (client, i, schedule) =>
      creatorFor(client)(cron("ours", `job-${i}`, others[i % length] ?? NEIGHBOUR, schedule)),
  };
}

export const NEIGHBOURS = {
  none: { count: 0, leadMs: 0, create: () => Promise.resolve() },
  huge: { count: 300, create: (client, i) => createHugeObjects(client, NEIGHBOUR, i) },
  "huge-due": {
    count: 300,
    leadMs: 100,
    create: (client, i, schedule) =>
      creatorFor(client)(
        withContainer(i, schedule, { env: [{ name: "DATA", value: wideText(255_000, i) }] }),
      ),
  },
  due: {
    count: 10_000,
    leadMs: 12,
    create: (client, i, schedule) => creatorFor(client)(withContainer(i, schedule, {})),
  },
  broken: { count: 10_000, leadMs: 12, create: createBroken },
  slow: slowNamespaces(10),
  "many-slow": slowNamespaces(40),
} satisfies Record<string, Neighbour>;
