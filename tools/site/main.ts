/** `make docs`. Its argument is SITE_BASE. */
import path from "node:path";
import { ROOT } from "../ci/command.ts";
import { exitWith } from "../cluster/errors.ts";
import { buildSite } from "./build.ts";

const [base = "/"] = process.argv.slice(2);
if (!/^\/([\w.-]+\/)*$/.test(base)) {
  console.error(`SITE_BASE=${base}: write a path with a slash at both ends, such as /manual/`);
  process.exit(2);
}
await buildSite(path.join(ROOT, "dist/site"), base).catch(exitWith);
const flags = base === "/" ? "" : ` -- --base ${base}`;
console.log(`The site is in dist/site. To read it: npm --prefix tools/site run preview${flags}`);
