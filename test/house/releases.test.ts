/** The rules and the views know one stored format. What earlier releases have stored comes in through `domain/migrations/`. */
import { readdirSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { importsOf, resolve } from "../../tools/house/layering.ts";
import { committedFiles } from "./files.ts";

const MIGRATIONS = "src/domain/migrations/";
/** The copy of ledgers from Leases. */
const LEASES = "src/upgrade/";

/** Each file with the reason why its reader cannot lie in migrations/. */
const MAY_NAME_A_RELEASE = {
  "src/controller/runs/end.ts": "only a live read shows that a stored Job is a placeholder",
};

/** Each file with the stored data that it opens. */
const MAY_IMPORT_MIGRATIONS = {
  "src/calendars/files.ts": "a calendar in a ConfigMap",
  "src/controller/history/book.ts": "the periods of old lines",
  "src/controller/ledger/cas.ts": "held times whose later results only the History has",
  "src/domain/after/progress.ts": "a request that names the times of another job by a range",
  "src/domain/formats/history.ts": "a History",
  "src/domain/formats/ledger-json.ts": "a ledger",
  "src/domain/formats/mark-json.ts": "a checkpoint",
  "src/domain/requests/annotations.ts": "an annotation that a command has left on a job",
  "src/domain/requests/deploys.ts": "the defaults that a CRD has stored in a spec",
  "src/domain/restore/first.ts": "a status, for a rebuild",
  "src/domain/restore/restore.ts": "a checkpoint without a cursor",
};

const commits = readdirSync(new URL("../compat/stored", import.meta.url)).flatMap(
  (name) => /^([\da-f]{7,})\.json$/.exec(name)?.[1] ?? [],
);
const RELEASE = new RegExp(
  [
    ...commits,
    String.raw`(?<![\d.])0\.[1-9]\d*\.\d+(?!\.?\d)`,
    String.raw`\b(old|older|earlier|previous|former)[\s*/]+(release|build)s?\b`,
    String.raw`\breleases?[\s*/]+(up to|before|since)\b`,
  ].join("|"),
  "i",
);

const sources = committedFiles().filter(
  ({ path }) => /^src\/.*\.tsx?$/.test(path) && !path.startsWith(MIGRATIONS),
);

describe("the name of a release", () => {
  it.each([
    ["Release 75173a8 has it", true],
    ["as in 0.3.0.", true],
    ["for an older\n * release", true],
    ["listens on 127.0.0.1 and 10.0.1.0", false],
    ["a newer release has written it", false],
  ])("is found in %j: %s", (text, isFound) => expect(RELEASE.test(text)).toBe(isFound));

  it("stands only in the migrations, the copy from Leases, and the listed readers", () => {
    const naming = sources.filter(
      ({ path, text }) => !path.startsWith(LEASES) && RELEASE.test(text),
    );
    expect(naming.map(({ path }) => path)).toEqual(Object.keys(MAY_NAME_A_RELEASE));
  });
});

it("only the listed files import a migration", () => {
  const importing = sources.filter(({ path, text }) =>
    importsOf(text).some((one) => one.startsWith(".") && resolve(path, one).startsWith(MIGRATIONS)),
  );
  expect(importing.map(({ path }) => path)).toEqual(Object.keys(MAY_IMPORT_MIGRATIONS));
});
