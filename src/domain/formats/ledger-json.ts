/** This file reads and writes the ledger as JSON. It writes one version, and migrations/ledger.ts turns each older one into that. */
import { parseJson } from "../../base/json.ts";
import { isRecord } from "../../base/is-record.ts";
import { migrateLedger, OLD_LEDGER, type OldLedger } from "../migrations/ledger.ts";
import { LEDGER } from "./ledger-schema.ts";
import { isOutdated, LEDGER_VERSION, type Ledger } from "./ledger.ts";
import { problemIn } from "./schema.ts";

export type ParsedLedger =
  | { ok: true; ledger: Ledger }
  | { ok: false; reason: "empty" | "corrupt" | "newer"; message: string };

const corrupt = (message: string): ParsedLedger => ({ ok: false, reason: "corrupt", message });

/** Reads a ledger; never throws. The caller rebuilds a corrupt one, or stops. */
export function parseLedger(json: string | undefined): ParsedLedger {
  if (json === undefined || json === "") {
    return { ok: false, reason: "empty", message: "there is no ledger in it" };
  }
  const value = parseJson(json);
  if (value === undefined) return corrupt("the ledger is not JSON");
  if (!isRecord(value) || typeof value.version !== "number")
    return corrupt("the ledger has no version");
  if (value.version > LEDGER_VERSION) {
    return {
      ok: false,
      reason: "newer",
      message: `a newer release of the operator wrote the ledger (version ${value.version}; this replica reads up to ${LEDGER_VERSION}). Upgrade this replica`,
    };
  }
  const isOld = isOutdated({ version: value.version });
  const problem = problemIn(isOld ? OLD_LEDGER : LEDGER, value, "ledger");
  if (problem !== undefined) return corrupt(problem);
  const stored: unknown = value;
  return { ok: true, ledger: isOld ? migrateLedger(stored as OldLedger) : (stored as Ledger) };
}

export function serializeLedger(ledger: Ledger): string {
  // A run that is put back may need the carried times, until a time after the anchor is decided.
  const carried = ledger.lastTick > ledger.anchor ? undefined : ledger.carried;
  return JSON.stringify({ ...ledger, version: LEDGER_VERSION, carried });
}
