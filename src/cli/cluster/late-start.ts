import type { LockedCronJob } from "../../api/types.ts";
import { readTemplate } from "../../client/facts/template.ts";
import { lateStartWarning } from "../../client/facts/late-start.ts";
import type { Cluster, Io } from "../framework/command.ts";

/** The result warns once for each job, although a conflict of the write repeats the decision. */
export function lateStartWarner(
  { client }: Cluster,
  io: Io,
): (object: LockedCronJob, tick: number | undefined) => Promise<void> {
  const told = new Set<string>();
  return async (object, tick) => {
    const text = lateStartWarning(object, await readTemplate(client, object), tick, io.now());
    if (text === undefined || told.has(text)) return;
    told.add(text);
    io.error(`Warning: ${text}\n`);
  };
}
