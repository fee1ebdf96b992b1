/** Flux removes what kubectl writes under its own name, and Helm 4 conflicts with it. test/crd/flux.test.ts runs the commands. */
import { expect, test } from "vitest";
import { AS_PERSON } from "../../src/client/text/commands.ts";
import { suggestedWrites, writesIn } from "../../tools/docs/kubectl-writes.ts";

/** The commands that need no field manager of ours, or take none. */
const EXCEPTIONS: readonly (readonly [file: string, command: RegExp, why: string])[] = [
  ["docs/kubectl.md", /annotate .*-$/, "a removal leaves no field behind"],
  [
    "src/cli/manifests/crontab.ts",
    /patch --local/,
    "it edits a manifest, and writes to no cluster",
  ],
];

test("each kubectl command that we suggest for a change names our field manager", () => {
  const without = suggestedWrites().filter(({ line }) => !line.includes(AS_PERSON));
  const excuses = without.map(({ file, line }) =>
    EXCEPTIONS.find(([where, command]) => where === file && command.test(line)),
  );
  expect(without.filter((_, index) => excuses[index] === undefined)).toEqual([]);
  expect(EXCEPTIONS.filter((one) => !excuses.includes(one))).toEqual([]);
});

test.each([
  ["kubectl -n a --context=b label lcj c d=e", "kubectl -n a --context=b label lcj c d=e"],
  ["kubectl patch lcj a \\\n  -p '{}'", "kubectl patch lcj a -p '{}'"],
  ["Run `kubectl edit lcj a` now.", "kubectl edit lcj a"],
  [
    'kubectlIn(\n  job.namespace,\n  "annotate",\n  "lcj",\n  name,\n)',
    "kubectl annotate lcj name",
  ],
  ["`kubectl set image` is refused. See kubectl get lcj", undefined],
])("the search reads %j", (text, line) => {
  expect(writesIn(text)).toEqual(line === undefined ? [] : [line]);
});
