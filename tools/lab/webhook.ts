/** A real admission webhook on loopback, for the Jobs and ledgers of some namespaces. */
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { GROUP } from "../../src/api/names.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { openCertificates } from "../cluster/certs.ts";
import { until } from "../until.ts";

export interface Admission {
  uid: string;
  operation: "CREATE" | "UPDATE";
  resource: { resource: "jobs" | "ledgers" };
  name?: string;
  dryRun: boolean;
  object: { spec: { template?: { spec: { tolerations?: object[] } } } };
}

/** "down": the connection is cut, so the API server answers 500. undefined: it is admitted as it is. */
export type Verdict = "down" | { deny: string } | { patch: object[] } | undefined;

export type Policy = (request: Admission) => Verdict | Promise<Verdict>;

export interface Webhook extends AsyncDisposable {
  /** Judges the objects whose names begin like this. @returns how to end that */
  impose(prefix: string, policy: Policy): () => void;
}

export const downForJobs: Policy = ({ resource }) =>
  resource.resource === "jobs" ? "down" : undefined;

/** As a policy that also runs on updates. The pod template of a Job cannot be changed, so each update is invalid. */
export const addsToleration: Policy = ({ resource, object }) => {
  if (resource.resource !== "jobs") return undefined;
  const value = [...(object.spec.template?.spec.tolerations ?? []), { operator: "Exists" }];
  return { patch: [{ op: "add", path: "/spec/template/spec/tolerations", value }] };
};

export const DENIAL = "ledgers need a cost center";
/** It is slow, so that the replicas meet in the election, and each of them loses some. */
export const deniesLedgers: Policy = ({ resource }) =>
  resource.resource === "ledgers" ? setTimeout(400, { deny: DENIAL }) : undefined;

const CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations";

/** Resolves when the API server asks it. */
export async function startWebhook(
  { cluster, client }: { cluster: { dir: string }; client: KubeClient },
  namespace: string,
  others: readonly string[] = [],
): Promise<Webhook> {
  const certificates = await openCertificates(join(cluster.dir, `webhook-${namespace}`));
  const pair = await certificates.issue("server", { user: "webhook", hosts: ["127.0.0.1"] });
  const policies = new Map<string, Policy>();
  let isAsked = false;

  const server = createServer({ cert: pair.cert, key: pair.key }, (incoming, outgoing) => {
    const answer = async (review: unknown): Promise<void> => {
      const { request, ...kind } = review as { request: Admission };
      isAsked = true;
      const [, policy] = [...policies].find(([prefix]) => request.name?.startsWith(prefix)) ?? [];
      const verdict = await policy?.(request);
      if (verdict === "down") return void outgoing.destroy();
      const response = { uid: request.uid, ...responseTo(verdict) };
      outgoing.setHeader("content-type", "application/json");
      outgoing.end(JSON.stringify({ ...kind, response }));
    };
    json(incoming).then(answer, () => outgoing.destroy());
  });
  // To close an idle connection could fail a call that the test wants admitted.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, "127.0.0.1"), "listening");

  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const operations = ["CREATE", "UPDATE"];
  const webhook = {
    name: "policy.example.com",
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    failurePolicy: "Fail",
    timeoutSeconds: 30,
    namespaceSelector: {
      matchExpressions: [
        { key: "kubernetes.io/metadata.name", operator: "In", values: [namespace, ...others] },
      ],
    },
    rules: [
      { apiGroups: ["batch"], apiVersions: ["v1"], resources: ["jobs"], operations },
      { apiGroups: [GROUP], apiVersions: ["*"], resources: ["ledgers"], operations },
    ],
    clientConfig: { url, caBundle: btoa(certificates.ca) },
  };
  const body = { metadata: { name: namespace }, webhooks: [webhook] };
  await client.raw({ method: "POST", path: CONFIGURATIONS, body });
  await until("the API server asks the webhook", async () => {
    const path = `/apis/batch/v1/namespaces/${namespace}/jobs?dryRun=All`;
    const spec = { restartPolicy: "Never", containers: [{ name: "a", image: "none.invalid/a" }] };
    const probe = { metadata: { name: "probe" }, spec: { template: { spec } } };
    await client.raw({ method: "POST", path, body: probe });
    return isAsked;
  });

  return {
    impose(prefix, policy) {
      policies.set(prefix, policy);
      return () => void policies.delete(prefix);
    },
    async [Symbol.asyncDispose]() {
      await client.raw({ method: "DELETE", path: `${CONFIGURATIONS}/${namespace}` });
      server.close();
      server.closeAllConnections();
    },
  };
}

function responseTo(verdict: Exclude<Verdict, "down">): object {
  if (verdict === undefined) return { allowed: true };
  if ("deny" in verdict) return { allowed: false, status: { code: 403, message: verdict.deny } };
  return { allowed: true, patchType: "JSONPatch", patch: btoa(JSON.stringify(verdict.patch)) };
}
