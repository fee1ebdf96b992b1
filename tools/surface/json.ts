/** The JSON that commands print and the operator sends. `status --output json` prints the status of the CRD. */
import { PERIOD_COLUMNS } from "../../src/client/periods/proof.ts";
import { DAY_COLUMNS } from "../../src/domain/formats/history.ts";
import { isRecord } from "../../src/base/is-record.ts";
import { COLUMNS, OUTCOMES } from "../../src/domain/formats/past-run.ts";
import { cloudEventOf, type Notice } from "../../src/operator/notifier/messages.ts";
import { aLockedCronJob, NOON } from "../samples/objects.ts";
import { call } from "../lab/call.ts";
import { brief, entry, foundIn } from "./entry.ts";
import type { Types } from "./types.ts";

export async function jsonEntries(types: Types): Promise<string[]> {
  const { out } = await call(["next", "--jsonl"], '{"schedule":"@daily"}\n{}\n');
  const about = foundIn("src/web/local/*.ts", /const about = \{(.+)\};/g).join();
  return [
    ...types.ofType("next -f: run", "src/cli/commands/next/output.ts", "RunEntry"),
    ...types.ofType("restored: entry", "src/cli/commands/restored/report.ts", "Entry"),
    ...types.ofType("fleet status: report", "src/cli/commands/fleet/report.ts", "Report"),
    ...types.ofType(
      "annotation lockedcron.io/health: health",
      "src/domain/replicas/replica.ts",
      "ReplicaHealth",
    ),
    ...COLUMNS.map((name, i) => entry(`history: ${name}`, `column ${i + 1}`)),
    ...types.ofType("history: requested", "src/domain/formats/past-run.ts", "Requested"),
    ...types.ofType("history: stoppedBy", "src/domain/formats/past-run.ts", "Requested"),
    ...PERIOD_COLUMNS.map((name, i) => entry(`history --periods: ${name}`, `column ${i + 1}`)),
    ...types.ofType("history --periods: entry", "src/client/periods/proof.ts", "PeriodEntry"),
    ...types.ofType("history of several jobs: entry", "src/client/periods/several.ts", "OfJob"),
    ...DAY_COLUMNS.map((name, i) => entry(`history --days: ${name}`, `column ${i + 1}`)),
    ...foundIn("src/cli/**/*.ts", /= take\("(\w+)"/g).map((field) => `next: question.${field}`),
    ...foundIn("src/cli/commands/next/fields.ts", /given\.(\w+)/g).map(
      (field) => `next: question.${field}`,
    ),
    ...(out.match(/.+/g) ?? []).flatMap((line) =>
      fieldsOf("next: answer", JSON.parse(line), (value) => typeof value),
    ),
    ...(about.match(/(?<=^ |, )\w+/g) ?? []).map((field) => `/about: ${field}`),
    ...fieldsOf("CloudEvent: example", eventOf("Failed"), brief),
    ...(["Started", ...OUTCOMES] as const).map(
      (what) => `CloudEvent: type can be ${eventOf(what).type}`,
    ),
  ];
}

/** `Required`: a new field of a run does not compile until it is here. A confirmation sends no event. */
const RUN: Required<Omit<Notice["run"], "spanFrom">> = {
  tick: NOON,
  reason: "BackoffLimitExceeded",
  startedAt: NOON + 1_000,
  seconds: 5,
  exitCode: 137,
  exitReason: "OOMKilled",
  attempt: 1,
  token: 7,
  replica: "a",
  job: "report-1",
  count: 2,
  intervalSeconds: 60,
  previous: NOON - 60_000,
  requested: { unverifiedUser: "alice", verifiedUser: "alice" },
  stoppedBy: { unverifiedUser: "bob" },
  podFailures: 2,
  mayHaveDone: NOON - 60_000,
  told: { from: NOON - 120_000, to: NOON - 60_000 },
};

function eventOf(what: Notice["what"]): { type: string } {
  const notice = { owner: aLockedCronJob(), at: NOON + 6_000, what, run: RUN };
  return JSON.parse(cloudEventOf("https://example.com", "east", notice).body ?? "") as {
    type: string;
  };
}

function fieldsOf(name: string, value: unknown, tell: (value: unknown) => string): string[] {
  if (Array.isArray(value)) return value.flatMap((one) => fieldsOf(`${name}[]`, one, tell));
  if (!isRecord(value)) return [entry(name, tell(value))];
  return Object.entries(value).flatMap(([field, one]) => fieldsOf(`${name}.${field}`, one, tell));
}
