/** Saves all that the node has of a container's log. The view has only its last lines. */
import type { LogSource } from "../../domain/history/container-log.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { saveFile } from "../parts/save.ts";

/** Rejects, and saves nothing, if the log breaks off. */
export async function downloadLog(
  client: Pick<KubeClient, "log">,
  namespace: string,
  { pod, container, restarts, isPrevious: previous }: LogSource,
): Promise<void> {
  // A browser can move a Blob out of its memory.
  const parts: Blob[] = [];
  const onLines = (lines: readonly string[]): void =>
    void parts.push(new Blob([lines.join("\n"), "\n"]));
  await client.log({ namespace, name: pod }, { container, previous, follow: false, onLines });
  saveFile(
    `${pod}-${container}${restarts === 0 ? "" : `-restart-${restarts}`}.log`,
    new Blob(parts, { type: "text/plain;charset=utf-8" }),
  );
}
