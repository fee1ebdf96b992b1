/** The sidebar of the site, from the index of the manual: a group for each reader. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { ROOT } from "../ci/command.ts";
import { siteFileOf } from "./pages.ts";

export interface Group {
  readonly text: string;
  readonly collapsed: boolean;
  readonly items: { text: string; link: string }[];
}

export function sidebar(): Group[] {
  const [, ...sections] = readFileSync(path.join(ROOT, "docs/README.md"), "utf8").split(/^## /m);
  return sections.map((section, index) => ({
    text: section.slice(0, section.indexOf("\n")),
    collapsed: index > 0,
    items: [...section.matchAll(/^\| \[(.+?)\]\((.+?)\)/gm)].map(([, text = "", file = ""]) => ({
      text,
      link: `/${siteFileOf(path.join("docs", file))}`,
    })),
  }));
}
