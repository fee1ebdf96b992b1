/** `lockedcron fleet status`: asks all votes, and shows what is right and wrong. */
import type { LockedCronJob } from "../../../api/types.ts";
import { ago, rfc3339 } from "../../../base/text.ts";
import { isKubeError } from "../../../kube/index.ts";
import { listIn, lockedCronJobs, openCluster, table } from "../../cluster/cluster.ts";
import { explain, type Call, type ExitCode, type Io } from "../../framework/command.ts";
import { reportOn } from "./ask.ts";
import { aheadText, type Report } from "./report.ts";
import { openFleet } from "./config.ts";
import { withReader } from "../../framework/reader.ts";

export async function showStatus(call: Call, io: Io): Promise<ExitCode> {
  await using fleet = await openFleet(call);
  const objects = await objectsOf(call, io);
  const isJson = call.values.output === "json";
  // Output for programs does not depend on the flags of the call.
  const ask = () => reportOn(fleet.votes, io.now(), objects);
  const report = await (isJson ? withReader({}, ask) : ask());
  await io.out(isJson ? `${JSON.stringify(report, undefined, 2)}\n` : textOf(report, io.now()));
  for (const { name, warning } of report.votes) {
    if (warning !== undefined) io.error(`Warning: voter ${name}: ${warning}.\n`);
  }
  const entries = Object.values(report).flat();
  return entries.some(({ problem }) => problem !== undefined) ? 1 : 0;
}

/** The votes know only a hash of each spec. */
async function objectsOf({ values }: Call, io: Io): Promise<LockedCronJob[]> {
  await using cluster = await openCluster(values);
  try {
    return await listIn(cluster.client, lockedCronJobs, [undefined], {});
  } catch (error) {
    if (!isKubeError(error)) throw error;
    io.error(`The names in fleet.prefer are not checked: ${explain(error)}\n`);
    return [];
  }
}

function textOf({ votes, clusters, lockedCronJobs }: Report, now: number): string {
  const parts = [
    [
      ["VOTER", "CLOCK", "PROBLEM"],
      ...votes.map(({ name, clockMs, problem = "-" }) => [
        name,
        clockMs === 0 ? "same" : aheadText(clockMs),
        problem,
      ]),
    ],
    [
      ["CLUSTER", "STATE", "LAST HEARTBEAT", "PROBLEM"],
      ...clusters.map(({ name, state, order, turns, lastSign, problem = "-" }) => [
        name,
        [state, order, order && turns > 0 && `still runs ${turns} ${turns === 1 ? "job" : "jobs"}`]
          .filter(Boolean)
          .join(", "),
        ago(rfc3339(lastSign), now),
        problem,
      ]),
    ],
    [
      ["NAMESPACE", "NAME", "PROBLEM"],
      ...lockedCronJobs.map(({ namespace, name, problem }) => [namespace, name, problem]),
    ],
  ];
  return parts
    .filter((rows) => rows.length > 1)
    .map(table)
    .join("\n");
}
