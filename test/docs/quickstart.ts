/** The steps of docs/quickstart.md between the start of a cluster and its end. */
import { expect } from "vitest";
import { blocksOf, type Block } from "../../tools/docs/blocks.ts";
import { until } from "../../tools/until.ts";
import { fetchingPage, type Shell } from "./shell.ts";

export const QUICKSTART = "docs/quickstart.md";

/** What a reader pastes from the end of `make demo` or `make kind-demo`. */
export function pastedFrom(printed: string): string {
  // Without that line, kubectl would reach the developer's own cluster.
  expect(printed).toContain("export KUBECONFIG=");
  return (printed.match(/^ *(export|alias) .*$/gm) ?? []).join("\n");
}

/** Lines without what differs from one reading to the next: times, ids and the widths of columns. */
const shapesOf = (text: string): string[] =>
  text
    .replaceAll(/[\da-f-]{36}|(?<=token=)\S+/g, "ID")
    .replaceAll(/(Mon|Tue|Wed|Thu|Fri|Sat|Sun) \d+ \w{3}/g, "DAY")
    .replaceAll(/\S*admin( \(unverified\))?/g, "PERSON")
    .replaceAll(/(?<=context )\S+/g, "CONTEXT")
    .replaceAll(/\d+ ?s\b/g, "SECONDS")
    .replaceAll(/\d+/g, "0")
    .split("\n")
    .map((line) => line.trim().replaceAll(/ +/g, " "));

/** It stays until Ctrl+C, so its page is fetched meanwhile. */
const UI = `said=$(mktemp)
  sh -c "exec $(alias lockedcron | sed "s/^[^']*'//; s/'$//") ui" >"$said" & page=$!
  trap 'kill $page; rm "$said"' EXIT
  ${fetchingPage('"$said"')} | grep page.js
  cat "$said"`;

/** Each step must print the lines that the page shows. */
export async function followQuickstart(shell: Shell, pasted: string): Promise<void> {
  const steps = blocksOf(QUICKSTART).filter(({ text }) => !text.startsWith("make "));
  expect(steps.length).toBeGreaterThan(5);
  for (const step of steps) {
    const text = step.text === "lockedcron ui\n" ? UI : step.text;
    const lacking = async (): Promise<string[]> => {
      const printed = await shell(`${pasted}\n${text}`);
      console.error(`[quickstart] ${step.at}\n${printed}`);
      const shapes = shapesOf(printed);
      return shapesOf(step.output!).filter((line) => !shapes.includes(line));
    };
    // The job runs each minute, and a view shows other lines while a run is active.
    if (isView(step)) await until(step.at, lacking, ({ length }) => length === 0);
    else expect({ at: step.at, lacking: await lacking() }).toEqual({ at: step.at, lacking: [] });
  }
  await shell(`${pasted}\nkubectl delete cronjob invoices`);
}

const isView = ({ text }: Block): boolean => /^lockedcron (status|history)/m.test(text);
