import { OPERATOR_NAMESPACE } from "../../../api/names.ts";
import { NAMESPACE } from "../../../config/option-kinds.ts";
import { quote, type CommandSpec } from "../../framework/command.ts";
import { ofOperator } from "../../framework/flags.ts";
import { OF_OBJECT_NAME } from "../lint/advice.ts";
import { OBJECT_NAME } from "../lint/forms.ts";
import { MAX_JSON_DEPTH } from "./limits.ts";

export const calendar: CommandSpec = {
  example: "lockedcron calendar holidays.csv --name holidays",
  details: `Reads a list of holidays in CSV, JSON, plain text or iCalendar, and prints its ConfigMap for kubectl apply -f -. The FILE - is standard input. Standard error says which days it took, and which lines it left.

If the file has several meanings, it prints no ConfigMap, and names the flag that decides. A COLUMN is a header, a JSON key, or a number from 1.

Columns are separated by commas, semicolons, tabs or |, and there may be one for each year. Two-digit years are 1969 to 2068, and 01-Feb-27 has the day first. Save Excel, PDF and HTML tables as CSV first. An iCalendar file becomes a list of dates up to ten years ahead, or is stored whole if it has timed events.

The file may have 4 MiB and ${MAX_JSON_DEPTH} levels of JSON.`,
  operand: { value: "FILE", suggest: "file" },
  // oxfmt-ignore
  flags: [
    { name: "name", value: "NAME", required: true, help: "Name of the calendar, as jobs write it in excludes." },
    { ...ofOperator("Only calendars in it count."), fallback: OPERATOR_NAMESPACE },
    { name: "where", value: "COLUMN=TEXT", many: true, help: "Take only the rows with this value, such as a region, and those without one. The column section has the heading or JSON key of a list. * stands for any characters." },
    { name: "only", value: "TEXT", many: true, help: "Take only the days with this name or category. * stands for any characters." },
    { name: "except", value: "TEXT", many: true, help: "Leave out the days with this name or category." },
    { name: "column", value: "COLUMN", many: true, help: "The column with the days off. May be repeated. FIRST..LAST names two columns with the first and the last day of a range." },
    { name: "date-order", value: "ORDER", oneOf: ["DMY", "MDY", "YMD"], help: "Order of day, month and year in dates such as 01/02/27." },
    { name: "year", value: "YEAR", range: [1900, 2399], help: "Year of the dates for which the file names none." },
    { name: "skip", value: "N", many: true, help: "Leave out this line, or this entry of a JSON file." },
    { name: "ignore-weekdays", help: "Take a date also if the weekday beside it is wrong." },
    { name: "encoding", value: "NAME", help: "Encoding of the file, such as windows-1250.", fallback: "detected" },
  ],
  problems: ({
    values: { name, "operator-namespace": namespace },
    lists: { where = [], skip = [] },
  }) => [
    name !== undefined &&
      (!OBJECT_NAME.test(name) || name.length > 253) &&
      `--name ${quote(name)} ${OF_OBJECT_NAME}, in at most 253 characters`,
    namespace !== undefined &&
      !NAMESPACE.test(namespace) &&
      `--operator-namespace ${quote(namespace)} must be a name such as ${OPERATOR_NAMESPACE}`,
    ...where.map(
      (text) => !/^[^=]+=/.test(text) && `--where ${quote(text)} must be like state=NSW`,
    ),
    ...skip.map((text) => !/^[1-9]\d*$/.test(text) && `--skip ${quote(text)} must be one number`),
  ],
  run: async (call, io) => (await import("./print.ts")).printCalendar(call, io),
};
