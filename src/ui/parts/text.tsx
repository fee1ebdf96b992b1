import { commandFor } from "../../api/commands.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { to } from "../address.ts";
import { inShownCluster } from "./commands.ts";

/** `code`, and Jobs that the operator names: `Job report-29968000`, or `Job load-29968000 of data/load`. */
const PARTS =
  /(`[^`]+`|\bJob [a-z0-9][a-z0-9.]*-[a-z0-9.-]*[a-z0-9](?: of [a-z0-9-]+\/[a-z0-9.-]+[a-z0-9])?)/;

/** A text about a run of this LockedCronJob. The runs that it names are links. */
export function Text({ object, children }: { object: LockedCronJob; children: string }) {
  const text = children.replaceAll(/lockedcron ([a-z]+) NAME\b/g, (_, verb: string) =>
    commandFor(object.metadata, verb),
  );
  return (
    <>
      {inShownCluster(text)
        .split(PARTS)
        .map((part, i) => {
          if (i % 2 === 0) return part;
          if (part.startsWith("`")) return <code key={i}>{part.slice(1, -1)}</code>;
          const [, job = "", , key] = part.split(" ");
          const { namespace, name } = object.metadata;
          const [where = namespace, whose = name] = key?.split("/") ?? [];
          return (
            <a key={i} href={to(["jobs", where, whose, "runs", job])}>
              {part}
            </a>
          );
        })}
    </>
  );
}
