/** The files into which `make mutate` puts faults. */
import fs from "node:fs";
import path from "node:path";
import { mutantsOf, type Mutant } from "./mutants.ts";

export const SOURCES = [
  "src/domain/{decide,after,gates,manual,requests,open-times,periods,legacy}/*.ts",
  "src/domain/fleet/{decide,decide-news,hand-over}.ts",
  "src/domain/ledger/{ledger,end,rebuild,json,claim,backlog,ahead,period,period-ranges,moved-periods,edit-warning}.ts",
  "src/domain/{status/overdue,job/pending,takeover/follow}.ts",
];

export const sourceOf = (root: string, file: string): string =>
  fs.readFileSync(path.join(root, file), "utf8");

export const allMutants = (root: string): Mutant[] =>
  fs.globSync(SOURCES, { cwd: root }).flatMap((file) => mutantsOf(file, sourceOf(root, file)));
