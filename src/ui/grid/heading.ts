/** The first words of the overview. Good news needs evidence of each job, of the connection and of the operator. Pure. */
import { shownTime } from "../../client/text/reader.ts";
import type { Row } from "./rows.ts";

export interface Evidence {
  readonly rows: readonly Pick<Row, "problem" | "presence">[];
  /** See Cluster. */
  readonly unknownSince: number | undefined;
  /** The jobs of some namespaces are missing or old. */
  readonly isPartial: boolean;
  readonly isClusterPaused: boolean;
}

export function headingOf({ rows, unknownSince, isPartial, isClusterPaused }: Evidence): string {
  if (unknownSince !== undefined) return `The state is unknown since ${shownTime(unknownSince)}`;
  const wrong = rows.filter(({ problem }) => problem !== undefined).length;
  const jobs = rows.length === 1 ? "1 job" : `${rows.length} jobs`;
  const rest = isPartial ? ", and some are not read" : "";
  const attention = `${wrong} of ${jobs} ${wrong === 1 ? "needs" : "need"} attention${rest}`;
  if (isClusterPaused) return `The cluster is paused${wrong > 0 ? `, and ${attention}` : ""}`;
  if (wrong > 0) return attention;
  if (rows.length === 0) return isPartial ? "No job is known" : "No jobs";
  const isProven = !isPartial && rows.every(({ presence }) => presence === "active");
  return isProven ? `All is well: ${jobs}` : `No problem is known in ${jobs}${rest}`;
}
