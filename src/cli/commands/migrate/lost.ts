/** The API server drops each field that the CRD does not know. A Kubernetes that is newer than the CRD has such fields in its CronJobs. */
import { isRecord, valueAt } from "../../../base/is-record.ts";
import type { KubeObject } from "../../../kube/index.ts";

/** A Job and its pods get their own. */
const WITHOUT_EFFECT = /\.metadata\.(?!labels$|annotations$|finalizers$)\w+$/;

function missingIn(sent: unknown, stored: unknown, path: string): string[] {
  if (sent === undefined || sent === null || WITHOUT_EFFECT.test(path)) return [];
  if (stored === undefined) return [path];
  if (Array.isArray(sent) && Array.isArray(stored)) {
    // A webhook may have added items, and then the places say nothing.
    if (sent.length !== stored.length) return [];
    return sent.flatMap((item, i) => missingIn(item, stored[i], `${path}[${i}]`));
  }
  if (!isRecord(sent) || !isRecord(stored)) return [];
  return Object.entries(sent).flatMap(([name, value]) =>
    missingIn(value, stored[name], `${path}.${name}`),
  );
}

/** What a LockedCronJob has lost of the Job template that was sent; undefined if nothing. */
export function lostOfTemplate(sent: KubeObject, stored: KubeObject): string | undefined {
  const path = "spec.jobTemplate";
  const lost = missingIn(valueAt(sent, path), valueAt(stored, path), path);
  if (lost.length === 0) return undefined;
  return `the CRD of LockedCronJob does not know ${lost.join(", ")}, so a copy runs without ${lost.length === 1 ? "it" : "them"}`;
}
