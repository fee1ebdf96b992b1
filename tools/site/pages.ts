/** The files of the site: each page that the README leads to, and a page for each other file or folder that they link to. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { ROOT } from "../ci/command.ts";

const LINK = /(?<=\]\(|^\[[^\]]+\]: )(?![a-z]+:|#)[^)\s#]+/gm;
const CODE_OR_COMMENT = /(^```.*?^```$|<!--.*?-->)/gms;

const isImage = (file: string): boolean => /\.(png|svg)$/.test(file);
const isFolder = (file: string): boolean => statSync(path.join(ROOT, file)).isDirectory();
const read = (file: string): string => readFileSync(path.join(ROOT, file), "utf8");

/** Where a file of the repository is in the site. A dot would make the address of a page look like that of a download. */
export function siteFileOf(file: string): string {
  if (isImage(file)) return file;
  if (file.endsWith(".md")) return file.replace(/README\.md$/, "index.md");
  return isFolder(file) ? `${file}/files.md` : `${file.replaceAll(".", "-")}.md`;
}

/** The page of a file or folder that is not Markdown. */
function listingOf(file: string): string {
  const name = path.basename(file);
  const body = isFolder(file)
    ? readdirSync(path.join(ROOT, file))
        .map((inner) => `- [${inner}](${name}/${inner})`)
        .join("\n")
    : `\`\`\`${/\.(yaml|sql|json|ts)$/.exec(file)?.[1] ?? "text"}\n${read(file).trimEnd()}\n\`\`\``;
  return `---\nsearch: false\n---\n\n# ${file}\n\n${body}\n`;
}

/** The contents of the site's sources, by their paths. */
export function siteFiles(): Map<string, string | Buffer> {
  const files = new Map<string, string | Buffer>();
  // A set also visits what is added during the loop.
  const reached = new Set(["README.md"]);
  for (const file of reached) {
    const own = siteFileOf(file);
    const follow = (link: string): string => {
      const target = path.join(path.dirname(file), link).replace(/\/$/, "");
      reached.add(target);
      return `./${path.relative(path.dirname(own), siteFileOf(target))}`;
    };
    const adapt = (part: string): string => {
      if (part.startsWith("<!--")) return "";
      return part.startsWith("```") ? part : part.replaceAll(LINK, follow);
    };
    if (isImage(file)) {
      files.set(own, readFileSync(path.join(ROOT, file)));
    } else {
      const text = file.endsWith(".md") ? read(file) : listingOf(file);
      files.set(own, text.split(CODE_OR_COMMENT).map(adapt).join(""));
    }
  }
  return files;
}
