/** Each way to save manifests gives the same result. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { call } from "../../tools/lab/call.ts";
import { read } from "./read.ts";

const RUNS = { seed: 20_261_226, numRuns: 100 };

type Fields = Record<string, unknown>;
const NATIVE = { apiVersion: "batch/v1", kind: "CronJob" };
const OURS = { apiVersion: "lockedcron.io/v1alpha1", kind: "LockedCronJob" };

const WORDS = String.raw`a b } { ] " ' \ # a:b - * --- ... 0600 yes 1e3 é 日本 😀`.split(" ");
const text = fc
  .array(fc.constantFrom(...WORDS, " ", "kind: CronJob", "\n", "\n---\n", "\u202b", "\u2067"), {
    maxLength: 6,
  })
  .map((words) => words.join(""));

/** Some have mistakes, so that lint has something to find. */
const job = fc
  .record({
    name: fc.constantFrom("report", "backup", "Wrong"),
    schedule: fc.constantFrom("*/5 * * * *", "@daily", "0 25 * * *"),
    label: fc.constantFrom<unknown>("a", "1.0", "no good", 1),
    policy: fc.constantFrom({}, { concurrencyPolicy: "Replace" }),
    args: fc.array(text, { maxLength: 3 }),
  })
  .map(({ name, schedule, label, policy, args }) => {
    const pod = { restartPolicy: "Never", containers: [{ name: "main", image: "busybox", args }] };
    const spec = { schedule, ...policy, jobTemplate: { spec: { template: { spec: pod } } } };
    return { metadata: { name, labels: { label } }, spec };
  });

const way = fc.record({
  syntax: fc.constantFrom("block", "flow", "quoted", "json", "json in one line", "ascii json"),
  indent: fc.constantFrom(2, 4),
  indentSeq: fc.boolean(),
  wrap: fc.constantFrom("none", "List", "list of the kind"),
  eol: fc.constantFrom("\n", "\r\n"),
  encoding: fc.constantFrom("utf8", "utf8 with a mark", "utf16le", "utf16be"),
  chunk: fc.constantFrom(7, 65_536),
});
type Way = typeof way extends fc.Arbitrary<infer T> ? T : never;

function written(document: Fields, { syntax, indent, indentSeq }: Way): string {
  if (syntax === "json in one line") return JSON.stringify(document);
  const json = `${JSON.stringify(document, null, indent)}\n`;
  if (syntax === "json") return json;
  if (syntax === "ascii json") {
    return json.replaceAll(
      /[^\n -~]/g,
      (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`,
    );
  }
  return stringify(document, {
    version: "1.1",
    indent,
    indentSeq,
    aliasDuplicateObjects: false,
    // The package may fold a line in the middle of an escape.
    lineWidth: 0,
    collectionStyle: syntax === "flow" ? "flow" : "any",
    defaultKeyType: "PLAIN",
    defaultStringType: syntax === "block" ? "PLAIN" : "QUOTE_DOUBLE",
  });
}

/** The bytes, in the pieces in which a pipe brings them. */
function saved(jobs: readonly Fields[], type: typeof NATIVE, how: Way): Uint8Array[] {
  const objects = jobs.map((one) => ({ ...type, ...one }));
  const documents = {
    none: objects,
    List: [{ apiVersion: "v1", kind: "List", items: objects }],
    "list of the kind": [{ ...type, kind: `${type.kind}List`, items: jobs }],
  }[how.wrap];
  const all = documents
    .map((document) => written(document, how))
    .join(how.syntax.includes("json") ? "" : "---\n")
    .replaceAll("\n", how.eol);
  const marked = how.encoding === "utf8" ? all : `\uFEFF${all}`;
  const bytes = Buffer.from(marked, how.encoding.startsWith("utf8") ? "utf8" : "utf16le");
  if (how.encoding === "utf16be") bytes.swap16();
  return Array.from({ length: Math.ceil(bytes.length / how.chunk) }, (_, i) =>
    bytes.subarray(i * how.chunk, (i + 1) * how.chunk),
  );
}

const jobs = fc.array(job, { minLength: 1, maxLength: 3 });

test("convert changes the kind, the policy and the retry, and no other value", async () => {
  const property = fc.property(jobs, way, async (all, how) => {
    const { code, out, error } = await call(["convert", "-"], saved(all, NATIVE, how));
    expect(code).toBe(0);
    expect(error).toMatch(/^(.*: it gets retry: .*\n)+note: scanners .*\n$/);
    const values = all.map(({ metadata, spec }) => ({
      ...OURS,
      metadata,
      spec: { concurrencyPolicy: "Allow", retry: { limit: 6, delaySeconds: 10 }, ...spec },
    }));
    expect(read(out)).toEqual({ values, unreadable: [] });
  });
  await fc.assert(property, RUNS);
});

test("lint finds the same", async () => {
  const verdict = async (input: Parameters<typeof call>[1]) => {
    const { code, out, error } = await call(["lint", "-"], input);
    return {
      code,
      findings: (out + error)
        .replaceAll(/^-:\d+: /gm, "")
        .split("\n")
        .toSorted(),
    };
  };
  const property = fc.property(jobs, way, async (all, how) => {
    const plain = all.map((one) => JSON.stringify({ ...OURS, ...one })).join("\n---\n");
    expect(await verdict(saved(all, OURS, how))).toEqual(await verdict(plain));
  });
  await fc.assert(property, RUNS);
});
