/** What `confirm` and `skip` share: the note, the write, and the answer of the operator. */
import { randomUUID } from "node:crypto";
import { awaitsResolution, type Word, type WordChange } from "../../client/requests/close.ts";
import { pastTimes, runNamed } from "../../client/periods/named-run.ts";
import type { Records } from "../../client/facts/records.ts";
import { toListPeriods } from "../../client/periods/rows.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { MAX_NOTE } from "../../domain/requests/queued-request.ts";
import { objectKey } from "../../kube/resources.ts";
import { tellOpenFollowers } from "../cluster/followers.ts";
import { warnIfUnheard } from "../cluster/presence.ts";
import { writeDecided } from "../cluster/write.ts";
import {
  quote,
  type Call,
  type Cluster,
  type ExitCode,
  type Flag,
  type Io,
  type Mistake,
} from "../framework/command.ts";
import { recordsOf } from "./history.ts";
import { spanProblems } from "./span-flags.ts";

export const NOTE: Flag = {
  name: "note",
  value: "TEXT",
  help: `Why, for the history. One line of at most ${MAX_NOTE} characters.`,
};

export function wordProblems(call: Call, now: number): Mistake[] {
  const { from, to, note = "" } = call.values;
  return [
    ...spanProblems(call, now),
    (from === undefined) !== (to === undefined) &&
      "--from and --to go together. Add the other one.",
    note.length > MAX_NOTE && `--note has ${note.length} characters. Use at most ${MAX_NOTE}.`,
    /\p{Cc}/u.test(note) &&
      `--note: ${quote(note)} has a line break or another control character. Write one line.`,
  ];
}

/**
 * A run may be faster than the request, so the result is printed only after the operator's answer.
 * @param timesOf those that a day may name
 */
export async function recordWord(
  cluster: Cluster,
  { operands: [name = ""], values }: Call,
  io: Io,
  changeOf: (records: Records, word: Word, now: number) => WordChange,
  timesOf = pastTimes,
): Promise<ExitCode> {
  const now = io.now();
  const word: Word = {
    id: randomUUID(),
    run: values.run,
    from: values.from,
    to: values.to,
    note: values.note || undefined,
  };
  const read = (): Promise<Records> =>
    recordsOf({ ...cluster, name }, "The command finds the time in the history");
  const { object, text, body, isRecorded, fallsShort } = await writeDecided(
    cluster.client,
    io,
    read,
    (records) => {
      word.run &&= runNamed(records, word.run, now, timesOf(records, now));
      return changeOf(records, word, now);
    },
  );
  const isUnheard = await warnIfUnheard(cluster, [object], io, awaitsResolution);
  if (isRecorded && !isUnheard && !isRecorded(await read()))
    throw new Refusal(
      `the operator has not recorded all of it, because a run or another person came between. ${toListPeriods(object)}`,
    );
  await io.out(`${objectKey(object)}: ${text}\n`);
  if (body && object.status?.openTimes?.count)
    await tellOpenFollowers({ ...cluster, name }, object, io);
  return fallsShort ? 1 : 0;
}
