/** What kubectl reads in YAML. test/crd/manifests.test.ts asks it whether that is true. */

/** YAML text, and the value in JSON. */
export const SCALARS: readonly (readonly [text: string, value: unknown])[] = [
  ["0600", 384],
  ["0o600", 384],
  ["-0600", -384],
  ["08", 8],
  ["0x1F", 31],
  ["0b11", 3],
  ["1_000", 1000],
  ["_1", "_1"],
  [".5_0", 0.5],
  ["1e3", 1000],
  ["12e03", 12_000],
  ["1e400", "1e400"],
  ["5.", 5],
  ["+.5", 0.5],
  ["18446744073709551615", 2 ** 64],
  ["0xffffffffffffffff", 2 ** 64],
  // More than 64 bits, as a hash has.
  ["0x10000000000000000", "0x10000000000000000"],
  ["-0xffffffffffffffff", "-0xffffffffffffffff"],
  ["190:20:30", "190:20:30"],
  ["1.2.3", "1.2.3"],
  ["2026-12-21", "2026-12-21"],
  ["2026-12-21T10:00:00Z", "2026-12-21T10:00:00Z"],
  ...["y", "Y", "yes", "Yes", "on", "ON", "true"].map((text) => [text, true] as const),
  ...["n", "No", "NO", "off", "False"].map((text) => [text, false] as const),
  ...["yES", "tRue", "nUll", "inf", "NaN"].map((text) => [text, text] as const),
  ...["~", "null", "Null", "NULL", "", "# only a comment"].map((text) => [text, null] as const),
  ["'0600'", "0600"],
  ['"yes"', "yes"],
  ["|-\n  yes", "yes"],
  ["!!str 0600", "0600"],
  ['!!int "0600"', 384],
  ["!!float 3", 3],
  ['!!bool "yes"', true],
  ["!!binary aGVsbG8=", "hello"],
  ["! 5", "5"],
  ["!unknown 5", "5"],
];

/** Lines of YAML, and their fields in JSON. */
export const FIELDS: readonly (readonly [what: string, lines: string, value: object])[] = [
  ["the last of two equal keys", "a: 1\na: 2", { a: 2 }],
  ["keys as text", "1: a\n0x10: b\nyes: c\n1.10: d", { 1: "a", 16: "b", true: "c", 1.1: "d" }],
  ["an alias", "a: &x [1]\nb: *x", { a: [1], b: [1] }],
  ["the last anchor of a name", "a: &x 1\nb: &x 2\nc: *x", { a: 1, b: 2, c: 2 }],
  ["an alias as a key", "a: &x b\n*x : 1", { a: "b", b: 1 }],
  ["a merged map", "a: &x {b: 1}\nc: {<<: *x, d: 2}", { a: { b: 1 }, c: { b: 1, d: 2 } }],
  ["a merge below a field, which it replaces", "a: 1\n<<: {a: 2}", { a: 2 }],
  ["a merge above a field, which replaces it", "<<: {a: 2}\na: 1", { a: 1 }],
  ["the first of several merged maps", "<<: [{a: 1}, {a: 2, b: 2}]", { a: 1, b: 2 }],
  ["a quoted << as a key", "'<<': 1", { "<<": 1 }],
  ["a key without value", "a:\nb: 1", { a: null, b: 1 }],
  [
    "text in quotes that continues further left",
    'a:\n  b: "c\nd"\n  e: 1',
    { a: { b: "c d", e: 1 } },
  ],
  [
    "a list that continues further left",
    "a:\n  b: [c,\nd\n]\n  e: 1",
    { a: { b: ["c", "d"], e: 1 } },
  ],
  ["a dash as an item", "a: [-, -f, -]", { a: ["-", "-f", "-"] }],
  ["a comment without a blank before it", 'a: "b"#c', { a: "b" }],
  ["an escaped apostrophe", String.raw`a: ["\'", "\\'", b\']`, { a: ["'", "\\'", "b\\'"] }],
  ["__proto__ as a key", "a: 1\n__proto__: 2", JSON.parse('{"a": 1, "__proto__": 2}') as object],
];

/** Lines of YAML that kubectl refuses. */
export const REFUSED: readonly (readonly [what: string, lines: string])[] = [
  ["a number that JSON does not have", "a: .inf"],
  ["no number", "a: .NaN"],
  ["null as a key", "null: 1"],
  ["a list as a key", "[a]: 1"],
  ["an alias without anchor", "a: *x"],
  ["an alias inside its anchor", "a: &x [*x]"],
  ["a merge of text", "<<: a"],
  ["a merge of an aliased list", "a: &x [{b: 1}]\n<<: *x"],
  ["a control character", "a: \u001b"],
  ["a schedule with a star and no quotes", "a: */5 * * * *"],
  ["a tag that does not fit", "a: !!int b"],
  [
    "aliases that stand for a billion fields",
    `a0: &a0 [1, 1]\n${Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`).join("\n")}`,
  ],
];

/** Valid YAML that kubectl refuses, and a word of the warning. */
export const DOUBTFUL: readonly (readonly [what: string, lines: string, word: string])[] = [
  ["a question mark inside of brackets", "a: [curl, http://b/?c]", "quotes"],
  ["a line with only a tab", "a: 1\n\t\nb: 2", "tab"],
  ["an escaped slash", String.raw`a: "\/"`, "escape"],
  ["an emoji as two escapes", String.raw`a: "\ud83d\ude00"`, "escape"],
  ["a line separator", "a: b\u2028c", "invisible"],
];

/** An object that has `lines` as its spec. */
export const withSpec = (lines: string): string =>
  [
    "apiVersion: lockedcron.io/v1alpha1",
    "kind: LockedCronJob",
    "metadata: {name: report}",
    "spec:",
    ...lines.split("\n").map((line) => `  ${line}`),
    "",
  ].join("\n");
