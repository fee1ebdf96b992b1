/** The rows of CSV and of plain text, without titles, comments and footnotes. */
import { parse } from "csv-parse/sync";
import { describe } from "../../../calendars/doubts.ts";
import { quote } from "../../framework/command.ts";
import { isFileLabel, mayBeFileLabel } from "./file-dates.ts";
import type { ListText } from "./input.ts";
import { beginsWithDate, findDate, rangeEnd } from "./spellings.ts";
import { SECTION, tidy, wrongRow, type Row } from "./table.ts";

interface Line {
  number: number;
  cells: string[];
}

const isYear = (text: string): boolean => /^(?:19|20)\d\d$/.test(text);
const filled = ({ cells }: Line): string[] => cells.filter((cell) => cell !== "");
const hasText = (text: string): boolean => /[\p{L}\d]/u.test(text);
const wordsOf = (line: Line): string => filled(line).join(" ");
const hasDateCell = ({ cells }: Line): boolean => cells.some(beginsWithDate);
const COMMENT = /^(?:#|\/\/)/;
/** Begins a footnote, but also a holiday that has one, and each line of a list with bullets or numbers. */
const MARK = /^(?:[*†]+ ?|\(?\d\d?\) )/;
const isComment = (text: string): boolean => COMMENT.test(text) || MARK.test(text);

/** A cell without the quotes or bold of Markdown, and a date without the mark of its footnote. */
function withoutMarks(cell: string): string {
  const text = cell.replace(/^(`|\*\*)(.+)\1$/, "$2");
  const rest = text.replace(MARK, "");
  return rest !== text && findDate(rest)?.text === rest ? rest : text;
}

function split(text: string, delimiter: string): Line[] | undefined {
  const lines: Line[] = [];
  try {
    parse(text, {
      delimiter,
      ltrim: delimiter !== "\t",
      skip_empty_lines: true,
      relax_quotes: true,
      relax_column_count: true,
      on_record(cells: string[], { lines: last }): null {
        const whole = cells.join(delimiter);
        if (!hasText(tidy(whole))) return null;
        const [, ...more] = whole.split("\n");
        // A stray quote would join the next holidays into one name.
        if (more.some(beginsWithDate)) throw new Error("stray quote");
        lines.push({
          number: last - more.length,
          cells: cells.map((cell) => withoutMarks(tidy(cell))),
        });
        return null;
      },
    });
    return lines;
  } catch {
    return undefined;
  }
}

/** Text before the date puts the date into the second column, so that a remark differs from the list. */
function splitAtDate(line: string): string[] {
  const text = tidy(line).replace(/^[-•] /, "");
  const date = findDate(text);
  // Digits beside a date may be more days, as in "24-26 December".
  if (
    date === undefined ||
    /\d(?:\W|st|nd|rd|th|and|to)*$/.test(date.before) ||
    (/^(?:\S?| ?(?:[-–&,]|and|to) ?)\d/.test(date.after) && !rangeEnd(date))
  )
    return [text];
  const { after } = rangeEnd(date) ?? date;
  const cells = [
    date.before.replace(/(?<![-–—:,;" ])[-–—:,;" ]+$/, ""),
    text.slice(date.before.length, text.length - after.length),
    after.replace(/^[-–—:#,;" ]+/, ""),
  ];
  return cells.filter((cell) => cell !== "");
}

/** The separator is the one that gives the most lines a date in a cell of its own. */
function linesOf(text: string): { lines: Line[]; isTable: boolean } {
  const plain = text
    .split("\n")
    .flatMap((line, i) => (hasText(tidy(line)) ? { number: i + 1, cells: splitAtDate(line) } : []));
  const dated = plain.filter(({ cells }) => cells.some(findDate));
  const withYear = new Set(
    dated
      .filter(({ cells }) => cells.some((cell) => findDate(cell)?.hasYear))
      .map(({ number }) => number),
  );
  let best = { lines: plain, score: dated.length / 2 - 0.5 };
  for (const delimiter of ["\t", ";", "|", ","].filter((one) => text.includes(one))) {
    const lines = split(text, delimiter);
    if (
      lines === undefined &&
      text.split(delimiter).length > dated.length &&
      best.lines === plain &&
      delimiter === ","
    )
      throw new Error('its quotes do not pair up. Close each ", or save it as CSV again');
    const score = (lines ?? []).filter(
      ({ number, cells }) =>
        cells.length > 1 &&
        cells.some((cell) => {
          const date = findDate(cell);
          // A comma may be that of "January 1, 2027".
          return (
            date?.before === "" &&
            (date.hasYear || delimiter !== "," || !withYear.has(number)) &&
            /^\W*(?:$|\(|T?\d)/.test(date.after)
          );
        }),
    ).length;
    if (lines !== undefined && score > Math.max(0, best.score)) best = { lines, score };
  }
  return { lines: best.lines, isTable: best.lines !== plain };
}

/** Whether a line tells of the file. "Stand Down;3-5 May 2027" does not: it is a row whose date cannot be read. */
function isAboutFile(line: Line): boolean {
  const words = wordsOf(line);
  const isRow = hasDateCell(line) || (filled(line).length > 1 && findDate(words) !== undefined);
  return isFileLabel(words) || (mayBeFileLabel(words) && !isRow);
}

/**
 * The lines with days. Plain text has no cells that would show a row, so "Published in the Gazette on 1 March 2027" looks like
 * "Stand Down 1 March 2027", and "* Open on 24.12.2027" like "* Christmas Eve 24.12.2027".
 * @throws Error for such a line
 */
function datedLines(lines: readonly Line[], isTable: boolean): Line[] {
  const all = lines.filter((line) => !COMMENT.test(line.cells[0] ?? "") && hasDateCell(line));
  if (isTable) return all;
  const label = all.find((line) => mayBeFileLabel(wordsOf(line)));
  if (label !== undefined)
    throw wrongRow(
      `line ${label.number}`,
      wordsOf(label),
      "may be the date of the file. If it is a day off, write its date first",
    );
  const { marked = [], plain = [] } = Object.groupBy(all, ({ cells }) =>
    MARK.test(cells[0] ?? "") ? "marked" : "plain",
  );
  if (plain.length === 0) return marked;
  // "* If December 25 is a Saturday, …" has its date within a sentence, which is a footnote unless the days have that form too.
  const isWithin = ({ cells }: Line): boolean =>
    cells.length > 2 && hasText(cells[0]?.replace(MARK, "") ?? "");
  const hasSuchDays = plain.some(isWithin);
  const doubtful = marked.find((line) => hasSuchDays || !isWithin(line));
  if (doubtful !== undefined)
    throw wrongRow(
      `line ${doubtful.number}`,
      wordsOf(doubtful),
      "may be a footnote. If it is a day off, remove its mark",
    );
  return plain;
}

/** After a wrong guess of the encoding, "15 août 2027" is "15 aoűt 2027". As the first line, it would pass for a header. */
const GARBLED_DATE = /(?<!\d)\d\d?\.? (?:de )?\S{0,12}\P{ASCII}/u;
const NO_DATE = "has no date that can be read. Write it as 2027-12-24";

export function textRows(
  { text, guess }: ListText,
  skip: readonly string[],
  notes: string[],
): Row[] {
  const { lines, isTable } = linesOf(text.replaceAll(/\r{1,2}\n?/g, "\n"));
  const isLeft = (line: Line): boolean => skip.includes(String(line.number)) || isAboutFile(line);
  const dated = new Set(
    datedLines(
      lines.filter((line) => !isLeft(line)),
      isTable,
    ),
  );
  const [first, last] = [[...dated][0]?.number ?? 0, [...dated].at(-1)?.number ?? 0];
  const [bare, ...more] = [...dated].filter((line) => filled(line).length === 1);
  if (bare && more.length === 0 && dated.size > 2 && [first, last].includes(bare.number))
    throw wrongRow(
      `line ${bare.number}`,
      filled(bare).join(""),
      "may be the date of the file. Give it a name as the others have",
    );
  const above = lines.filter(
    (line) => line.number < first && !isLeft(line) && !line.cells.some(findDate),
  );
  let header = headerOf(
    above.findLast((line) => filled(line).length > 1 && !/\d[-/.]\d/.test(line.cells.join(" "))),
  );
  let [section, year]: [string, string | undefined] = ["", undefined];
  const rows: Row[] = [];
  for (const line of lines) {
    const [place, words] = [`line ${line.number}`, wordsOf(line)];
    if (dated.has(line)) {
      rows.push(...rowsOf(line, header, section, year));
      continue;
    }
    notes.push(`left ${place}: ${quote(words)}`);
    if (isLeft(line)) continue;
    if (guess !== undefined && !isComment(words) && GARBLED_DATE.test(words))
      throw wrongRow(place, words, NO_DATE);
    const isInside = line.number > first && line.number < last;
    if (line.cells.some(isYear) && filled(line).length > 1 && filled(line).slice(1).every(isYear)) {
      [header, section] = [headerOf(line), filled(line).find((cell) => !isYear(cell)) ?? section];
    } else if (words === header.words) continue;
    else if (
      isComment(words) &&
      !describe({ name: words, kinds: [], description: "" }, false).doubt
    )
      continue;
    else if (
      !isComment(words) &&
      line.number > header.number &&
      (findDate(words) || /\d[-/.]\w+[-/.]\d/.test(words) || (isInside && filled(line).length > 1))
    ) {
      throw wrongRow(place, words, NO_DATE);
    } else {
      const years = words.match(/\b(?:19|20)\d\d(?:[-/]\d+)?\b/g) ?? [];
      if (years.length > 0)
        year = isYear(years.join(",")) && !findDate(words) ? years[0] : undefined;
      section = tidy(words.replaceAll(/\b\d{4}\b/g, "")) || section;
    }
  }
  return rows;
}

interface Header {
  number: number;
  words: string;
  /** Empty for a column that goes by its number. */
  names: string[];
  hasYears: boolean;
}

function headerOf(line: Line = { number: 0, cells: [] }): Header {
  const taken = new Set([SECTION]);
  const names: string[] = [];
  for (const cell of line.cells) {
    names.push(taken.has(cell) ? "" : cell);
    taken.add(cell);
  }
  return {
    number: line.number,
    words: wordsOf(line),
    names,
    hasYears: names.some(isYear),
  };
}

/** A table with a column for each year gives a row for each year. */
function rowsOf(line: Line, { names, hasYears }: Header, section: string, year?: string): Row[] {
  const place = `line ${line.number}`;
  const cells = line.cells.map((cell, i): [string, string] => [names[i] || String(i + 1), cell]);
  cells.push([SECTION, section]);
  if (!hasYears) return [{ place, cells: new Map(cells), year }];
  if (line.cells.length !== names.length)
    throw wrongRow(
      place,
      line.cells.join(" "),
      "does not fit the years of the header. Give it as many cells",
    );
  const others = cells.filter(([name]) => !isYear(name));
  return cells
    .filter(([name, cell]) => isYear(name) && !/^\W*(?:n\/a)?$/i.test(cell))
    .map(([name, cell]) => ({ place, cells: new Map([...others, ["date", cell]]), year: name }));
}
