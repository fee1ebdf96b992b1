/** Errors of the cluster, as the commands and the page's server tell them. */
import { valueAt } from "../../base/is-record.ts";
import { messageOf } from "../../base/text.ts";
import { hasReason } from "../../kube/errors.ts";
import { command } from "./reader.ts";

/** A 404 names the object that is missing. Without a name, the API server does not serve the path. */
export const isMissingObject = (error: unknown): boolean =>
  hasReason(error, "NotFound") && valueAt(error.details, "name") !== undefined;

/** What went wrong, in words for the user. */
export function explain(error: unknown): string {
  if (hasReason(error, "Unauthorized")) {
    return "the cluster does not accept the credentials of your kubeconfig. Log in again";
  }
  const causes = [error, valueAt(error, "cause")];
  return causes.some((one) => hasReason(one, "NotFound") && !isMissingObject(one))
    ? `LockedCronJob is not installed in this cluster. Install the operator first, or run: ${applyCrds()}`
    : messageOf(error);
}

export const applyCrds = (): string => command("kubectl", "apply", "-f", "crds/");
