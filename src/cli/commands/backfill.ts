/** `lockedcron backfill`: writes an annotation, and the operator starts the runs of past times. */
import type { Backfill } from "../../domain/manual/manual.ts";
import { backfillAnnotations, backfillRequested } from "../../client/requests/manual-runs.ts";
import { parseInstant } from "../../domain/schedule/index.ts";
import { withCluster } from "../cluster/cluster.ts";
import { quote, type Mistake, type CommandSpec } from "../framework/command.ts";
import { ID, idOf, request } from "../cluster/request.ts";
import { CLUSTER, NAME } from "../framework/flags.ts";

export const backfill: CommandSpec = {
  example:
    "lockedcron backfill report --namespace team --from 2026-01-01T00:00:00Z --to 2026-01-31T23:59:59Z",
  details:
    "Starts one run for each scheduled time from --from to --to, the oldest first. It does so whether or not these times ran before. A time that the schedule has still to start runs once.",
  operand: NAME,
  flags: [
    {
      name: "from",
      value: "TIME",
      help: "First time, such as 2026-01-01T00:00:00Z.",
      required: true,
    },
    {
      name: "to",
      value: "TIME",
      help: "Last time, such as 2026-01-31T23:59:59Z. A time in the future means now.",
      required: true,
    },
    {
      name: "policy",
      value: "POLICY",
      help: "Forbid runs one at a time, and waits for active runs; on a job with concurrencyPolicy Allow, only until its next scheduled run. Allow starts all at once.",
      oneOf: ["Forbid", "Allow"],
      fallback: "Forbid",
    },
    ID,
    ...CLUSTER,
  ],
  problems({ values: { from = "", to = "" } }, now) {
    const [first, last] = [parseInstant(from), parseInstant(to)];
    const isSwapped = (first ?? -Infinity) > (last ?? Infinity);
    return [
      from !== "" && notATime("from", from),
      to !== "" && notATime("to", to),
      isSwapped
        ? "--to is before --from. Swap them."
        : (first ?? -Infinity) > now &&
          `--from: ${quote(from)} is in the future. Use a time that has passed.`,
    ];
  },
  run: withCluster(async (cluster, call, io) => {
    const { from = "", to = "", policy = "Forbid" } = call.values;
    const [last, now] = [parseInstant(to) ?? NaN, io.now()];
    // The schedule starts the runs that are still to come. A backfill would start them again.
    if (last > now) io.error(`--to: ${quote(to)} is in the future. Only past times run again.\n`);
    const range = { from: parseInstant(from) ?? NaN, to: Math.min(last, now) };
    const wanted = { id: idOf(call), ...range, policy: policy as Backfill["policy"] };
    const asked = { kind: "backfill", id: wanted.id } as const;
    const unchecked = backfillAnnotations(wanted);
    await request(cluster, call, io, { asked, unchecked }, (object) =>
      backfillRequested(object, wanted, now),
    );
    return 0;
  }),
};

export const notATime = (flag: string, text: string | undefined): Mistake =>
  parseInstant(text ?? "") === null &&
  `--${flag}: ${quote(text)} is not a time such as 2026-01-31T00:00:00Z.`;
