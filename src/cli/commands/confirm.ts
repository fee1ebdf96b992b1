/** `lockedcron confirm`: writes an annotation, and the run counts as a success. */
import { confirmRequested } from "../../client/requests/confirm.ts";
import { withCluster } from "../cluster/cluster.ts";
import { warnIfUnheard } from "../cluster/presence.ts";
import type { CommandSpec } from "../framework/command.ts";
import { CLUSTER, NAME, RUN } from "../framework/flags.ts";
import { carryOut } from "../cluster/write.ts";
import { recordsOf } from "./history.ts";

export const confirm: CommandSpec = {
  example: "lockedcron confirm report --namespace team",
  details: `For a run that failed as MayHaveFinished, after you have checked its results. Its alerts end, and the jobs that name this one in spec.after go on. If it was the last failure, a pause after failures ends, too.

If the work is not done, use retry --unfinished.`,
  operand: NAME,
  flags: [{ ...RUN, fallback: "the newest run that may have finished" }, ...CLUSTER],
  run: withCluster(async (cluster, { operands: [name = ""], values }, io) => {
    const named = { ...cluster, name };
    const read = () => recordsOf(named, "confirm finds the run in the history");
    const { object } = await carryOut(named, io, read, (records) =>
      confirmRequested(records, values.run, io.now()),
    );
    await warnIfUnheard(cluster, [object], io);
    return 0;
  }),
};
