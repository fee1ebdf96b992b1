import { describe, expect, test } from "vitest";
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
