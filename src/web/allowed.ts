/** The calls that the page makes. The server passes nothing else to the API server, whatever the user may do there. */
import { API_VERSION } from "../api/names.ts";
import { isRecord } from "../base/is-record.ts";

const IN = "(/namespaces/NAME)?";
const OWN = `/apis/${API_VERSION}`;

const CALLS: readonly (readonly [method: string, path: string])[] = [
  ["GET", `${OWN}${IN}/(lockedcronjobs|ledgers|histories|mutexes)`],
  ["GET", `${OWN}/namespaces/NAME/(ledgers|histories)/NAME`],
  ["GET", `/api/v1${IN}/(pods|events)`],
  ["GET", "/api/v1/namespaces/NAME/pods/NAME/log"],
  ["GET", `/apis/coordination.k8s.io/v1${IN}/leases`],
  ["POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"],
  // A request for a run names its user.
  ["POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews"],
  // Run, stop, retry, backfill, suspend and resume are changes of a LockedCronJob. The page reads its newest state first.
  ["(GET|PATCH)", `${OWN}/namespaces/NAME/lockedcronjobs/NAME`],
  // A LockedCronJob is not resumed beside an active CronJob of the same name.
  ["GET", `/apis/batch/v1/namespaces/NAME/cronjobs/NAME`],
  // A backfill warns of a Job from the CronJob that the operator has not recorded yet.
  ["GET", `/apis/batch/v1/namespaces/NAME/jobs`],
];

const ALLOWED = CALLS.map(([method, path]) => {
  const pattern = path.replaceAll(".", "\\.").replaceAll("NAME", "[a-z0-9][a-z0-9.-]*");
  return new RegExp(`^${method} ${pattern}$`);
});

/** @param path without the query */
export const isAllowed = (method: string, path: string): boolean =>
  ALLOWED.some((call) => call.test(`${method} ${path}`));

/** They start, stop, suspend and resume runs. With any other field, a stolen address could run its own programs in the cluster. */
const CHANGED = new Map([
  ["metadata", ["uid", "resourceVersion", "annotations"]],
  ["spec", ["suspend", "suspendUntil"]],
]);

/** The first field of a merge patch that the page has no reason to change. */
export function strangeFieldIn(patch: unknown): string | undefined {
  if (!isRecord(patch)) return "the whole object";
  for (const [part, fields] of Object.entries(patch)) {
    const known = CHANGED.get(part);
    if (known === undefined || !isRecord(fields)) return part;
    const strange = Object.keys(fields).find((field) => !known.includes(field));
    if (strange !== undefined) return `${part}.${strange}`;
  }
  return undefined;
}
