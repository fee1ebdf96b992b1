/** The files into which `make mutate` puts faults. */
import fs from "node:fs";
import path from "node:path";
import { mutantsOf, type Mutant } from "./mutants.ts";

export const SOURCES = [
  "src/domain/{decide,after,gates,requests,runs,periods,periods/open-times,migrations}/*.ts",
  "src/domain/fleet/{decide,decide-news,hand-over}.ts",
  "src/domain/formats/{ledger-json,ledger-schema,open-times-json,period-ranges,span}.ts",
  "src/domain/ledger/{ledger,backlog,cursor,done-spans,open-times,request-queue,run-kind,missed-text}.ts",
  "src/domain/history/{outcome,cursor-lines,done-lines,last-success}.ts",
  "src/domain/{restore/rebuild,restore/requests,replicas/clock,status/overdue,job/pending,takeover/follow}.ts",
];

export const sourceOf = (root: string, file: string): string =>
  fs.readFileSync(path.join(root, file), "utf8");

export const allMutants = (root: string): Mutant[] =>
  fs.globSync(SOURCES, { cwd: root }).flatMap((file) => mutantsOf(file, sourceOf(root, file)));
