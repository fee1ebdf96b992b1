/**
 * Texts that people without rights can write, put to everything that reads them. None may throw, and none may take long. A pattern
 * that takes quadratic time needs minutes for the longest of them, so their beginnings are read first.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { loadConfig } from "../../src/config.ts";
import { parseLedger } from "../../src/domain/formats/ledger-json.ts";
import { parseTerms } from "../../src/domain/formats/ledger-schema.ts";
import { parseSpec } from "../../src/domain/schedule/index.ts";
import { createRedactor } from "../../src/telemetry/redact.ts";
import { cpuMsOf, MOST_CPU_MS } from "./cpu-time.ts";

const LONGEST = 65_536;
const LENGTHS = [1_024, 8_192, LONGEST];

interface Reader {
  read(text: string): unknown;
  /** What its grammar is made of: random letters never get past its first character. */
  parts: readonly string[];
}

const redactor = createRedactor(["s3cret"]);

export const READERS: Readonly<Record<string, Reader>> = {
  redactor: {
    read: (text) => redactor.text(text),
    parts: [
      ..."a: @/-=.,\"'\n",
      "://",
      "eyJ",
      "authorization",
      "password",
      "id-token",
      "Bearer ",
      "basic ",
      "-----BEGIN ",
      "-----END ",
      "-----",
      "LS0tLS1CRUdJT",
      '"AUTH" ',
      "s3cret",
    ],
  },
  schedule: {
    read: (schedule) => parseSpec({ schedule }, "team/report"),
    parts: [
      ..."*/-,?0159H#LW() ",
      "@every ",
      "@daily",
      "CRON_TZ=UTC ",
      "mon",
      "jan",
      "1h",
      "\u001b[2J",
    ],
  },
  "time zone": {
    read: (timeZone) => parseSpec({ schedule: "0 * * * *", timeZone }, "team/report"),
    parts: [..."/.+-0", "Europe", "Berlin", "Etc", "GMT", "__proto__"],
  },
  moment: {
    read: (notBefore) => parseSpec({ schedule: "0 * * * *", notBefore }, "team/report"),
    parts: [..."0123456789-:T.Z+ ", "2026-12-21"],
  },
  ledger: {
    read: parseLedger,
    parts: [...'{}[]:,"0', '"version":1', '"runs":', '"owner":""', "1e999", "null", "__proto__"],
  },
  "lock terms": {
    read: parseTerms,
    parts: [...'{}[]:,"0-', '"leaseSeconds":', '"mutexes":', "1e999", "null"],
  },
  setting: {
    read: (text) =>
      loadConfig({ argv: [`--redis=${text}`, text], env: { LOCKEDCRON_REDIS: text } }),
    parts: [
      ..."-=:/@,[]0a. ",
      "redis://",
      "rediss://",
      "sentinel",
      "--redis",
      "--watch-namespaces=",
    ],
  },
};

type Pieces = readonly (readonly [parts: string[], times: number])[];

/** A few parts, each of them perhaps thousands of times. */
const piecesOf = (parts: readonly string[]): fc.Arbitrary<Pieces> =>
  fc.array(
    fc.tuple(
      fc.array(fc.constantFrom(...parts), { minLength: 1, maxLength: 4 }),
      fc.oneof(fc.constant(1), fc.nat(LONGEST)),
    ),
    { minLength: 1, maxLength: 4 },
  );

const textOf = (pieces: Pieces): string =>
  pieces.map(([parts, times]) => fill(parts.join(""), times)).join("");

const fill = (text: string, times: number): string => text.repeat(times).slice(0, LONGEST / 4);

export function testReaders(runs: number, seed: number): void {
  describe("whatever is written there, it is read without an exception and in linear time", () => {
    it.each(Object.entries(READERS))("%s", async (_, { read, parts }) => {
      await fc.assert(
        fc.property(piecesOf(parts), (pieces) => {
          const text = textOf(pieces);
          for (const length of LENGTHS) {
            expect(cpuMsOf(() => read(text.slice(0, length)))).toBeLessThan(MOST_CPU_MS);
          }
        }),
        { numRuns: runs, seed, endOnFailure: true },
      );
    });
  });
}
