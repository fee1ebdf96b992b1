/** Prints the ConfigMap of a holiday list, and reports the days that the operator's reader finds in it. */
import { stringify } from "yaml";
import { CALENDAR_LABEL, OPERATOR_NAMESPACE } from "../../../api/names.ts";
import { messageOf, shellWord } from "../../../base/text.ts";
import { readInWorker } from "../../../calendars/in-worker.ts";
import { periodText, refusalText, runsOut, warningsOf } from "../../../calendars/report.ts";
import {
  choose,
  DOUBTS,
  REPAIRS,
  SECONDS_PER_DAY,
  type CalendarEvent,
} from "../../../domain/schedule/index.ts";
import { quote, type Call, type ExitCode, type Io } from "../../framework/command.ts";
import { eventsOf } from "./days.ts";
import { readText, type ListText } from "./input.ts";
import { jsonRows } from "./json-rows.ts";
import { distinct, listed, tidy, type Row } from "./table.ts";
import { textRows } from "./text-rows.ts";

type Events = readonly CalendarEvent[];
type Files = Record<string, string>;

/** With `^\s*`, each blank line would read all blank lines after it. */
const ICS = /^[^\S\r\n\u2028\u2029]*BEGIN:VCALENDAR/im;
const JSON_START = /^[^\S\r\n\u2028\u2029]*(?:\{|\[\s*["[{\]]|\[\s*\d{8})/m;
const TABLE_FLAGS = ["where", "column", "date-order", "year", "skip"];
/** `kubectl apply` copies the object into an annotation, and those hold 256 KiB. */
const MAX_APPLIED_BYTES = 250 * 1024;

export async function printCalendar(call: Call, io: Io): Promise<ExitCode> {
  const [file = ""] = call.operands;
  const { name, encoding, "operator-namespace": namespace = OPERATOR_NAMESPACE } = call.values;
  const [notes, now]: [string[], number] = [[], io.now()];
  let guess: string | undefined;
  try {
    const list = await readText(file, io.stdin, encoding);
    guess = list.guess;
    if (guess !== undefined) notes.push(guess);
    const data = await dataOf(list, call, now, notes);
    const size = Buffer.byteLength(JSON.stringify(data));
    if (size > 2 ** 20)
      throw new Error("its days exceed the 1 MiB of a ConfigMap. Export fewer years");
    const events = await read(data, now);
    const warnings = [
      ...warningsOf(events, {}, now, () => 'Jobs warn of that unless they have only: ["*"]'),
      runsOut(choose(events, {}).endsAt, now) ?? [],
      size > MAX_APPLIED_BYTES ? "is so large that it needs kubectl apply --server-side" : [],
    ].flat();
    const metadata = { name, namespace, labels: { [CALENDAR_LABEL]: "true" } };
    // kubectl reads YAML 1.1, in which Norway's "no" needs quotes.
    await io.out(
      stringify(
        { apiVersion: "v1", kind: "ConfigMap", metadata, data },
        { compat: "yaml-1.1", lineWidth: 0 },
      ),
    );
    const report = [
      ...linesOf(events).map((line) => `took ${line}`),
      ...distinct(notes),
      ...warnings.map((text) => `warning: the calendar ${text}`),
    ];
    io.error(`${report.join("\n")}\n`);
    return 0;
  } catch (error) {
    // After a wrong guess, "1. März" is no date, and --except matches no name.
    const hint = guess === undefined ? "" : `\nThe file was ${guess}`;
    throw new Error(`${file === "-" ? "standard input" : file}: ${messageOf(error)}${hint}`, {
      cause: error,
    });
  }
}

async function read(files: Files, now: number): Promise<Events> {
  const result = await readInWorker(files, now);
  if (!result.ok) throw new Error(refusalText(result));
  return result.events ?? [];
}

async function dataOf(list: ListText, call: Call, now: number, notes: string[]): Promise<Files> {
  const { text } = list;
  const isIcs = ICS.test(text);
  const flag = TABLE_FLAGS.find((one) => call.values[one] ?? call.lists[one]?.length);
  if (isIcs && flag) throw new Error(`--${flag} is not for iCalendar. Use --only or --except`);
  const ics = { "holidays.ics": text.replaceAll(/(?<!\r)\r+\n/g, "\n") };
  const { skip = [] } = call.lists;
  const rows = (): Row[] =>
    JSON_START.test(text) ? jsonRows(text, skip, notes) : textRows(list, skip, notes);
  const all = isIcs ? await read(ics, now) : eventsOf(rows(), call, notes);
  const events = chosen(all, call, notes);
  const timed = events.find(
    ({ times }) =>
      times.instants.length > 0 ||
      times.readings.some(({ from, to }) => from % SECONDS_PER_DAY || to % SECONDS_PER_DAY),
  );
  if (timed === undefined) return { dates: `${linesOf(events).join("\n")}\n` };
  if (events.length === all.length) return ics;
  throw new Error(
    `${quote(timed.name)} has a time of day, which needs the whole file. Leave it out with --except, or give just --only '*' and choose the events in each job`,
  );
}

/** What the operator would only warn of is refused here, while a person can still decide. */
function chosen(all: Events, { lists }: Call, notes: string[]): Events {
  const [only, except] = [lists.only?.length ? lists.only : undefined, lists.except];
  const [unmatched] = warningsOf(all, { only, except }, Infinity, () => "");
  if (unmatched !== undefined) throw new Error(`it ${unmatched}`);
  const { events, doubts } = choose(all, { only, except });
  const [kind] = doubts.keys();
  if (kind !== undefined) {
    const found = events.filter(({ doubt }) => doubt?.kind === kind);
    const flags = distinct(found.map(({ doubt }) => `--except=${shellWord(doubt?.text ?? "")}`));
    const cure = REPAIRS[kind] ?? `Leave them out with ${flags.slice(0, 5).join(" ")}`;
    throw new Error(
      `it has events that ${DOUBTS[kind]}: ${listed(distinct(found.map(({ name }) => name)), 3)}. ${cure}, or take all with --only '*'`,
    );
  }
  if (linesOf(events).length === 0)
    throw new Error("no day remains. Check its events, --only and --except");
  const taken = new Set(events);
  for (const line of linesOf(all.filter((event) => !taken.has(event)))) notes.push(`left ${line}`);
  return events;
}

function linesOf(events: Events): string[] {
  const lines = events.flatMap(({ name, times: { readings, instants } }) =>
    [
      ...readings.map((one) => periodText(one, true)),
      ...instants.map((one) => periodText(one, false)),
    ].map((days) => (tidy(name) === "" ? days : `${days} # ${tidy(name)}`)),
  );
  return distinct(lines).toSorted();
}
