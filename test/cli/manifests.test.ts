import { describe, expect, test } from "vitest";
import { call, lockedCronJob, TEMPLATE } from "../../tools/lab/call.ts";
import { FIELDS, REFUSED, SCALARS, withSpec } from "./kubectl-reads.ts";
import { read } from "./read.ts";

describe("a manifest is read as kubectl reads it:", () => {
  test.each(SCALARS)("%j is %j", (text, value) => {
    const { values, unreadable } = read(withSpec(`a: ${text}`));
    expect(unreadable).toEqual([]);
    expect(values[0]?.spec).toEqual({ a: value });
  });

  test.each(FIELDS)("%s", (_, lines, value) => {
    const { values, unreadable } = read(withSpec(lines));
    expect(unreadable).toEqual([]);
    expect(values[0]?.spec).toEqual(value);
  });

  test.each(REFUSED)("%s is refused", (_, lines) => {
    const { values, unreadable } = read(withSpec(lines));
    expect(values).toEqual([]);
    expect(unreadable).toHaveLength(1);
  });

  test("the refusal names the line", () => {
    const { unreadable } = read(`a: 1\n---\n${withSpec("a: 1\nb: .inf")}`);
    const message = "Kubernetes has no number .inf. If it is text, put it in quotes";
    expect(unreadable).toEqual([{ place: "a.yaml:8", message }]);
  });

  test("several documents and a byte order mark", () => {
    expect(read("\uFEFFa: yes\n--- # next\nb: 010\n...\n---\n").values).toEqual([
      { a: true },
      { b: 8 },
    ]);
  });

  test("an anchor may be used a thousand times", () => {
    const aliases = Array.from({ length: 1_000 }, () => "*x");
    const { values } = read(
      `a: &x 1\nb: [${aliases.join(", ")}]\nc: [${aliases.map(() => 1).join(", ")}]`,
    );
    expect(values[0]?.b).toEqual(values[0]?.c);
  });
});

/** A List in which each object has one behind it, so that the parser passes it. */
const listOf = (...objects: string[]): string =>
  `kind: List\nitems:\n${[...objects, "kind: Last"].map(asItem).join("")}`;
const asItem = (object: string): string =>
  `- ${object.replace(/\n$/, "").replaceAll("\n", "\n  ")}\n`;

describe("an item of a List", () => {
  test.each([...SCALARS.map(([text]) => `a: ${text}`), ...FIELDS.map(([, lines]) => lines)])(
    "reads %j as a document does",
    (lines) => {
      const [alone] = read(withSpec(lines)).values;
      expect(read(listOf(withSpec(lines))).values).toEqual([alone, { kind: "Last" }]);
    },
  );

  test.each(REFUSED)("with %s is refused", (_, lines) => {
    expect(read(listOf(withSpec(lines))).values).toEqual([]);
  });

  test("can use the anchors of another item", () => {
    const { values } = read(listOf("&one\nkind: A\nb: &b {c: 1}", "<<: *one\nd: *b"));
    expect(values[1]).toEqual({ kind: "A", b: { c: 1 }, d: { c: 1 } });
  });

  test("is refused by its line, unless an error comes before the List", () => {
    const list = listOf("a: 1", "a: 1\nb: c: d", "a: b: c");
    expect(read(list).unreadable).toMatchObject([{ place: "a.yaml:5" }]);
    expect(read(`a: b: c\n${list}`).unreadable).toMatchObject([{ place: "a.yaml:1" }]);
  });

  test("is converted as a document is, with its comments and quotes", async () => {
    const job = [
      "&job # the first",
      "apiVersion: 'batch/v1'",
      'kind: "CronJob" # nightly',
      "metadata: {name: a, uid: b}",
      "spec:",
      "  schedule: '@daily'",
      ...TEMPLATE.slice(0, -1),
      "status:",
      "  active: [a]",
    ].join("\n");
    const [alone, inList] = [
      await call(["convert", "-"], job),
      await call(["convert", "-"], listOf(job)),
    ];
    expect(alone.out).toContain('"LockedCronJob" # nightly');
    expect(inList.out).toBe(listOf(alone.out));
  });

  test("gets the warnings of lint with their lines", async () => {
    const job = lockedCronJob("schedule: '@daily'", "suspend: false", "suspend: false");
    const { out } = await call(["lint", "-"], listOf(job, job.replace("report", "other")));
    expect(out.match(/^-:\d+(?=: warning: .*written twice)/gm)).toEqual(["-:11", "-:28"]);
  });
});
