import { PERSON_EXTRA, UI_USER } from "../../api/names.ts";
import { fieldAt, valueAt } from "../../base/is-record.ts";
import { isKubeError } from "../errors.ts";
import type { KubeClient } from "../verbs.ts";

export interface Right {
  /** Empty: all namespaces. */
  readonly namespace: string;
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
}

/** Whether the API server allows it to the user of this client. */
export async function isAllowed(client: KubeClient, right: Right): Promise<boolean> {
  const body = {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SelfSubjectAccessReview",
    spec: { resourceAttributes: right },
  };
  const path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
  const { status } = (await client.raw({ method: "POST", path, body })) as {
    status?: { allowed?: boolean };
  };
  return status?.allowed === true;
}

/** The name that the API server has for the user of this client, or for the person behind the web UI; undefined when it does not tell. */
export async function userOf(client: KubeClient): Promise<string | undefined> {
  const body = { apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview" };
  const path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
  try {
    const review = await client.raw({ method: "POST", path, body });
    const info = valueAt(review, "status.userInfo");
    const [user, person] = [valueAt(info, "username"), fieldAt(info, ["extra", PERSON_EXTRA])];
    const name: unknown = user === UI_USER && Array.isArray(person) ? person[0] : user;
    return typeof name === "string" ? name : undefined;
  } catch (error) {
    if (!isKubeError(error)) throw error;
    return undefined;
  }
}
