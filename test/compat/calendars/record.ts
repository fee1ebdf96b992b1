/**
 * Reads each form with the code of a release, and keeps the names of those that it accepts, by their results, as stored/calendars/NAME.json.
 * After a new form was added, run it again for each release.
 *
 *   TZ=UTC node test/compat/calendars/record.ts NAME FOLDER     FOLDER is a checkout of the release, with its packages installed
 */
import { writeFileSync } from "node:fs";
import path from "node:path";
import type { readCalendar } from "../../../src/calendars/read.ts";
import { FORMS, NOW, summaryOf } from "./forms.ts";

const [release, folder] = process.argv.slice(2);
if (folder === undefined || process.env["TZ"] !== "UTC") {
  console.error("Usage: TZ=UTC node test/compat/calendars/record.ts NAME FOLDER");
  process.exit(2);
}
const released = (await import(path.resolve(folder, "src/calendars/read.ts"))) as {
  readCalendar: typeof readCalendar;
};
const names: Record<string, string[]> = {};
for (const [name, files] of FORMS) {
  const summary = summaryOf(released.readCalendar(files, NOW));
  if (summary !== undefined) (names[summary] ??= []).push(name);
}
const file = path.join(import.meta.dirname, "../stored/calendars", `${release}.json`);
writeFileSync(file, `${JSON.stringify(names, undefined, 2)}\n`);
