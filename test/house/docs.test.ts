import { existsSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { anchorsOf, brokenLinks } from "../docs/links.ts";
import { ALLOWANCES } from "../simulation/limits.ts";
import { committedFiles } from "./files.ts";

const ROOT = path.resolve(import.meta.dirname, "../..");
const files = committedFiles();
const pages = files.filter((file) => file.path.endsWith(".md"));
const textOf = (name: string): string => files.find((file) => file.path === name)?.text ?? "";

it("every metric that a page, an alert or a dashboard names is one of ours", () => {
  const namesIn = (text: string): string[] => text.match(/\blockedcron_[a-z]+_[a-z_]+/g) ?? [];
  const listed = textOf("docs/reference/metrics.md");
  const known = new Set(namesIn(listed.split("## What to watch")[0] ?? ""));
  expect(known.size).toBeGreaterThan(30);
  // The upgrade steps name the metrics that are removed.
  const manual = pages.filter((page) => page.path !== "CHANGELOG.md");
  const unknown = [...manual, ...files.filter(({ path: at }) => /^(charts|deploy)\//.test(at))]
    .flatMap((file) => namesIn(file.text).map((name) => ({ file: file.path, name })))
    .filter(
      ({ name }) => !name.endsWith("_") || !known.values().some((one) => one.startsWith(name)),
    )
    .filter(({ name }) => !known.has(name) && !known.has(name.replace(/_(bucket|count|sum)$/, "")));
  expect(unknown).toEqual([]);
});

describe("every link of a page", () => {
  it("leads to a file, and to a heading in it", () => {
    const broken = brokenLinks(pages, (file) => existsSync(path.join(ROOT, file)));
    expect(broken).toEqual([]);
  });

  it("or the check says so", () => {
    const page = { path: "docs/a.md", text: "# A `b`, c\n\n[x](#a-b-c) [y](#d) [z](e.md)" };
    expect(brokenLinks([page], (file) => file === "docs/a.md")).toEqual([
      "docs/a.md: #d",
      "docs/a.md: e.md",
    ]);
  });
});

it("every page that a comment or a text names exists", () => {
  const named = files.flatMap(({ path: at, text }) =>
    [...text.matchAll(/(?<![\w/.])docs\/[\w/-]+\.md\b/g)].map(([name]) => ({ at, name })),
  );
  expect(named.length).toBeGreaterThan(20);
  const missing = named
    .filter(({ at, name }) => !at.startsWith("test/") && !existsSync(path.join(ROOT, name)))
    .map(({ at, name }) => `${at}: ${name}`);
  expect(missing).toEqual([]);
});

it("every section that a comment, a text or an exemption of the simulation names exists", () => {
  const named = files
    .filter(({ path: at }) => !at.endsWith(".md") && at !== "test/house/docs.test.ts")
    .flatMap(({ text }) => text.match(/(?<![\w/.])docs\/[\w/-]+\.md#[\w-]+/g) ?? []);
  expect(named.length).toBeGreaterThan(20);
  const links = [...named, ...Object.values(ALLOWANCES).map(({ page }) => `docs/${page}`)];
  const page = { path: "named.md", text: links.map((link) => `[a](${link})`).join("\n") };
  expect(brokenLinks([page, ...pages], (file) => existsSync(path.join(ROOT, file)))).toEqual([]);
});

it("users meet the commit of each release once, beside its upgrade steps", () => {
  const found = files
    .filter(({ path: at }) => /\.md$|^(charts|crds|deploy|examples)\//.test(at))
    .flatMap(({ path: at, text }) =>
      (
        text.match(/75173a8|d0ec88d|3fed74e7|bd616cb6|e8655f6c|f7d0af7b|182d52b2|bb302f7c/g) ?? []
      ).map(() => at),
    );
  expect(found).toEqual([
    ...Array.from({ length: 4 }, () => "CHANGELOG.md"),
    ...Array.from({ length: 4 }, () => "docs/upgrade.md"),
  ]);
});

it("every alert links to its section of the on-call page", () => {
  const sections = anchorsOf(textOf("docs/on-call.md"));
  const { groups } = parse(textOf("charts/lockedcron/files/alerts.yaml")) as {
    groups: { rules: { alert: string; annotations: { runbook?: string } }[] }[];
  };
  const alerts = groups.flatMap(({ rules }) => rules).filter((rule) => "alert" in rule);
  expect(alerts.length).toBeGreaterThan(10);
  for (const { alert, annotations } of alerts) {
    const section = alert.toLowerCase();
    expect(annotations.runbook).toMatch(new RegExp(`^docs/on-call\\.md#${section}$`));
    expect(sections).toContain(section);
  }
});

it("the index of the manual lists each page, and that of the examples each example", () => {
  const unlisted = (folder: string, pattern: RegExp): string[] => {
    const index = textOf(`${folder}/README.md`);
    const names = files.flatMap(({ path: at }) => pattern.exec(at)?.[1] ?? []);
    expect(names.length).toBeGreaterThan(5);
    return names.filter((name) => name !== "README.md" && !index.includes(`](${name})`));
  };
  expect(unlisted("docs", /^docs\/(.+\.md)$/)).toEqual([]);
  expect(unlisted("examples", /^examples\/(recipes\/.+|[^/]+)/)).toEqual([]);
});

it("each row of a table has the cells of its head, or the last ones would not be shown", () => {
  const cellsIn = (row: string): number => row.split(/(?<!\\)\|/).length;
  const uneven = pages.flatMap(({ path: at, text }) =>
    (text.match(/(^\|.*\n)+/gm) ?? []).flatMap((table) => {
      const [head = "", ...rows] = table.trim().split("\n");
      return rows.filter((row) => cellsIn(row) !== cellsIn(head)).map((row) => `${at}: ${row}`);
    }),
  );
  expect(uneven).toEqual([]);
});

it("pages for users name no test files", () => {
  const readers = pages.filter(({ path: at }) =>
    /^(README|docs\/(?!lock)[\w-]+|docs\/reference\/.*)\.md$/.test(at),
  );
  expect(readers.length).toBeGreaterThan(15);
  const named = readers.flatMap(({ path: at, text }) =>
    (text.replaceAll(/<!--.*?-->/gs, "").match(/\btest\/[\w/.-]+/g) ?? []).map(
      (name) => `${at}: ${name}`,
    ),
  );
  expect(named).toEqual([]);
});
