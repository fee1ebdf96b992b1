/** Commands that messages suggest act on the object and the cluster that were meant. */
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { commandFor, IN_OTHER_CLUSTER, inCluster, kubectlIn } from "../../src/api/commands.ts";
import { ROOT } from "../../tools/ci/command.ts";

const JOB = { namespace: "team-a", name: "report.v2" };
const PROD = { context: "prod", operatorNamespace: "cron" };

it.each([
  [
    `See ${commandFor(JOB, "logs", "--run", "a-1")}.`,
    "See lockedcron logs report.v2 -n team-a --context prod --run a-1.",
  ],
  [
    `${commandFor(JOB, "stop")}, then ${commandFor(JOB, "trigger")}`,
    "lockedcron stop report.v2 -n team-a --context prod, then lockedcron trigger report.v2 -n team-a --context prod",
  ],
  [
    kubectlIn("team-a", "annotate", "lcj", "a", "lockedcron.io/backfill-"),
    "kubectl annotate lcj a lockedcron.io/backfill- -n team-a --context prod",
  ],
  [
    "kubectl -n cron exec deployment/lockedcron -- node lockedcron locks",
    "kubectl -n cron --context prod exec deployment/lockedcron -- node lockedcron locks",
  ],
  [
    "run: lockedcron fleet drain eu-1 --lost",
    "run: lockedcron fleet drain eu-1 --context prod --operator-namespace cron --lost",
  ],
  ["lockedcron restored --all-namespaces", "lockedcron restored --all-namespaces --context prod"],
])("%s gets the context once", (text, expected) => {
  expect(inCluster(text, PROD)).toBe(expected);
  expect(inCluster(expected, PROD)).toBe(expected);
});

it.each([
  commandFor(JOB, "status", ...IN_OTHER_CLUSTER),
  "lockedcron logs: it has not run. For another one, add -n NAMESPACE",
  "kubectl refuses a tab at the beginning of a line",
])("%s stays as it is", (text) => {
  expect(inCluster(text, PROD)).toBe(text);
});

it("a shell reads each word as it was meant", () => {
  const chosen = { context: "arn:aws:eks:eu/a b", kubeconfig: "/home/o'neil/$HOME/$& `id`" };
  const command = inCluster(commandFor(JOB, "trigger", "--id", "a; b"), chosen);
  const said = execFileSync("sh", ["-c", `lockedcron() { printf '%s\\n' "$@"; }; ${command}`]);
  expect(said.toString().trimEnd().split("\n")).toEqual([
    ..."trigger report.v2 -n team-a".split(" "),
    "--context",
    chosen.context,
    "--kubeconfig",
    chosen.kubeconfig,
    "--id",
    "a; b",
  ]);
});

it("no other file puts the name of an object into a command", () => {
  const byHand =
    /\b(?:lockedcron [a-z]+|kubectl (?:-n|get|describe|logs|delete|label|annotate)(?: [\w/-]+)*) (?:job\/)?\$\{(?!shellWord)/;
  const files = globSync("src/**/*.{ts,tsx}", { cwd: ROOT });
  expect(files.filter((file) => byHand.test(readFileSync(`${ROOT}/${file}`, "utf8")))).toEqual([]);
});
