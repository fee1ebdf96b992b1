/** Commands that messages suggest act on the object and the cluster that were meant. */
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { afterEach, expect, it } from "vitest";
import {
  command,
  commandFor,
  fleetCommand,
  kubectlIn,
  setReader,
} from "../../src/client/text/reader.ts";
import { ROOT } from "../../tools/ci/command.ts";

const JOB = { namespace: "team-a", name: "report.v2" };

afterEach(() => setReader(() => ({})));

it.each([
  [
    "lockedcron logs report.v2 -n team-a --context prod --run a-1",
    () => commandFor(JOB, "logs", "--run", "a-1"),
  ],
  ["kubectl get pods -n team-a --context prod", () => kubectlIn("team-a", "get", "pods")],
  [
    "lockedcron fleet drain eu-1 --lost --operator-namespace cron --context prod",
    () => fleetCommand("drain", "eu-1", "--lost"),
  ],
  ["lockedcron restored -A --context prod", () => command("lockedcron", "restored", "-A")],
])("the chosen cluster is in %s", (expected, build) => {
  expect(build()).not.toContain("--context");
  setReader(() => ({ context: "prod", operatorNamespace: "cron" }));
  expect(build()).toBe(expected);
});

it("a shell reads each word as it was meant", () => {
  const chosen = { context: "arn:aws:eks:eu/a b", kubeconfig: "/home/o'neil/$HOME/$& `id`" };
  setReader(() => chosen);
  const trigger = commandFor(JOB, "trigger", "--id", "a; b");
  const said = execFileSync("sh", ["-c", `lockedcron() { printf '%s\\n' "$@"; }; ${trigger}`]);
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

it("the command line and the page build each command with the flags of the reader", () => {
  const files = globSync("src/{client,cli,ui}/**/*.{ts,tsx}", { cwd: ROOT });
  const withoutFlags = /\b(?:commandFor|kubectlIn)\b[^;]*text\/commands\.ts/;
  // Its command is for another cluster of the fleet.
  expect(
    files.filter((file) => withoutFlags.test(readFileSync(`${ROOT}/${file}`, "utf8"))),
  ).toEqual(["src/cli/commands/trigger.ts"]);
});

it("the operator stores no command in a status, a ledger or an event", () => {
  const files = globSync("src/{domain,controller}/**/*.ts", { cwd: ROOT });
  // A comment or the help of a metric may name one, in backticks.
  const inText = /(?<!`)\b(?:lockedcron (?:[a-z]|\$)|kubectl (?:get|describe|logs|delete) )/;
  const codeOf = (file: string): string =>
    readFileSync(`${ROOT}/${file}`, "utf8").replaceAll(/\/\*[^]*?\*\/|^ *\/\/.*/gm, "");
  expect(files.filter((file) => inText.test(codeOf(file)))).toEqual([]);
});

it("the command line and the page neither parse nor rewrite a message", () => {
  const message = String.raw`(?:\b(?:message|refusal|clauses?|sentence)|messageOf\(\w+\)|[a-z]\.text)`;
  const parsing = new RegExp(
    String.raw`${message}\??\s*\.(?:replace|replaceAll|match|matchAll|search|split|slice|startsWith|endsWith|indexOf)\(|` +
      String.raw`\bmessage\??\.includes\(|\.(?:test|exec)\((?:\w+\.)*${message}\)`,
  );
  const files = globSync("src/{client,cli,ui}/**/*.{ts,tsx}", { cwd: ROOT });
  const found = files.filter((file) => parsing.test(readFileSync(`${ROOT}/${file}`, "utf8")));
  expect(found.toSorted()).toEqual([
    // JSON.parse and the YAML library have these facts only in their messages.
    "src/cli/manifests/documents.ts",
    "src/cli/manifests/yaml.ts",
    // The API server says only in its message that it took a request for anonymous.
    "src/ui/headlamp/transport.ts",
  ]);
});
