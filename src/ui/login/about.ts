/** Asks the page's server what it knows of the cluster and of the person. */
import type { About } from "../../client/text/about.ts";
import { errorOfAnswer } from "../../kube/errors.ts";
import { headersWith } from "../cluster/transport.ts";

/** Rejects with a KubeError if the server refuses. */
export async function askAbout(token?: string): Promise<About> {
  const answer = await fetch("about", { headers: headersWith(token) });
  if (!answer.ok) throw errorOfAnswer(answer.status, {}, await answer.text());
  return (await answer.json()) as About;
}
