/** `--from` and `--to` of the commands that take a day or a time. */
import { parseInstant } from "../../domain/schedule/rfc3339.ts";
import { quote, type Call, type Flag, type Mistake } from "../framework/command.ts";

export const SPAN_FLAGS: readonly Flag[] = [
  {
    name: "from",
    selects: true,
    value: "TIME",
    help: "The open times from this one on: a time, or a day in the job's zone such as 2026-01-01.",
  },
  { name: "to", selects: true, value: "TIME", help: "The open times up to this time or day." },
];

/** A time, or the start of a day in UTC; NaN for another text. */
export const momentOf = (text: string): number =>
  parseInstant(text) ?? parseInstant(`${text}T00:00:00Z`) ?? NaN;

export const notAMoment = (flag: string, text: string | undefined): Mistake =>
  text !== undefined &&
  Number.isNaN(momentOf(text)) &&
  `--${flag}: ${quote(text)} is not a day such as 2026-01-31, or a time such as 2026-01-31T00:00:00Z.`;

export function spanProblems({ values: { from, to, run }, lists }: Call): Mistake[] {
  // Only the job's zone can order a day and a time.
  const isComparable = (parseInstant(from ?? "") === null) === (parseInstant(to ?? "") === null);
  return [
    notAMoment("from", from),
    notAMoment("to", to),
    isComparable &&
      momentOf(from ?? "") > momentOf(to ?? "") &&
      "--to is before --from. Swap them.",
    (from ?? to) !== undefined &&
      (run ?? lists.run) !== undefined &&
      "--run does not go with --from or --to. Remove one.",
  ];
}
