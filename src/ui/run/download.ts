/** Saves all that the node has of a container's log. The view has only its last lines. */
import type { LogSource } from "../../domain/history/container-log.ts";
import type { KubeClient, LogRequest } from "../../kube/verbs.ts";
import { saveFile } from "../parts/save.ts";

/** Rejects, and saves nothing, if the log breaks off. */
export async function downloadLog(
  client: Pick<KubeClient, "log">,
  namespace: string,
  { pod, container, restarts, isPrevious: previous }: LogSource,
): Promise<void> {
  const read = (how: Pick<LogRequest, "onLines" | "tailLines">): Promise<void> =>
    client.log({ namespace, name: pod }, { container, previous, follow: false, ...how });
  // The API server does not tell when the kubelet has broken off. A whole log has the line that was the last one just before.
  let awaited: string | undefined;
  await read({ tailLines: 1, onLines: (lines) => (awaited = lines.at(-1)) });
  // A browser can move a Blob out of its memory.
  const parts: Blob[] = [];
  await read({
    onLines(lines) {
      const text = lines.join("\n");
      if (awaited !== undefined && text.includes(awaited)) awaited = undefined;
      parts.push(new Blob([text, "\n"]));
    },
  });
  if (awaited !== undefined) throw new Error("it broke off before its last line. Try again");
  saveFile(
    `${pod}-${container}${restarts === 0 ? "" : `-restart-${restarts}`}.log`,
    new Blob(parts, { type: "text/plain;charset=utf-8" }),
  );
}
