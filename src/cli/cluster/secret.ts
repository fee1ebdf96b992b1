/** Secrets that the chart creates empty, and that a command fills. */
import { resourceType } from "../../kube/resources.ts";
import type { KubeObject } from "../../kube/index.ts";
import { retryConflicts } from "../../client/cluster/ask.ts";
import type { Named } from "./cluster.ts";

export interface Secret extends KubeObject {
  /** Base64. */
  data?: Record<string, string>;
}

export const secrets = resourceType<Secret>("v1", "Secret", "secrets");

type Texts = Readonly<Record<string, string>>;

const recode = (texts: Texts, from: BufferEncoding, to: BufferEncoding): Record<string, string> =>
  Object.fromEntries(
    Object.entries(texts).map(([name, text]) => [name, Buffer.from(text, from).toString(to)]),
  );
export const textsIn = ({ data = {} }: Pick<Secret, "data">): Texts =>
  recode(data, "base64", "utf8");
export const dataOf = (texts: Texts): Record<string, string> => recode(texts, "utf8", "base64");

/** Another Job may change the Secret too, so this is a compare-and-set. `change` returns undefined if nothing is to do. */
export function editSecret(
  { client, namespace, name }: Named,
  change: (secret: Secret) => Secret | undefined | Promise<Secret | undefined>,
): Promise<Secret> {
  return retryConflicts(async () => {
    const secret = await client.get(secrets, { namespace, name });
    const next = await change(secret);
    return next === undefined ? secret : client.update(secrets, next);
  });
}
