/** The chart of a release: a copy that knows where its image and its documentation are. */
import { cp, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import type { Addresses } from "./addresses.ts";

const CHART = path.resolve(import.meta.dirname, "../../charts/lockedcron");

export async function copyChart(dir: string, addresses?: Addresses): Promise<void> {
  await cp(CHART, dir, { recursive: true });
  if (addresses === undefined) return;
  const { home, files, image } = addresses;
  const repository = image.slice(image.indexOf("/") + 1);
  const edits = [
    ["Chart.yaml", "\nkeywords:", `\nhome: ${home}\nsources: [${home}]\nkeywords:`],
    ["values.yaml", "repository: lockedcron/lockedcron", `repository: ${repository}`],
    ["files/alerts.yaml", "runbook: ", `runbook_url: ${files}`],
    ["templates/NOTES.txt", "Documentation: ", `Documentation: ${files}`],
    ["README.md", "](../../", `](${files}`],
    ["README.md", '"lockedcron/lockedcron"', `"${repository}"`],
  ] as const;
  for (const [name, from, to] of edits) {
    const file = path.join(dir, name);
    const text = await readFile(file, "utf8");
    if (!text.includes(from)) throw new Error(`${name} of the chart lacks ${JSON.stringify(from)}`);
    await writeFile(file, text.replaceAll(from, to));
  }
}
