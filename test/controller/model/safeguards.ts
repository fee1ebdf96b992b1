/** The safeguards of the launch protocol, each taken away by changing what the real code asks of the world. */
import {
  LAUNCH_FINALIZER,
  PLACEHOLDER_ANNOTATION,
  TOKEN_ANNOTATION,
} from "../../../src/api/names.ts";
import type { StoredRecord, ObjectMeta } from "../../../src/api/types.ts";
import { serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import { mustStay } from "../../../src/domain/ledger/ledger.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { parseMark } from "../../../src/domain/formats/mark-json.ts";
import { ledgerOf } from "./describe.ts";
import type { Request, Tamper } from "./types.ts";

/** The Job's launch finalizer is left out of its POST. */
export const jobWithoutFinalizer: Tamper = {
  request(request) {
    if (request.verb !== "create" || request.of !== "job") return request;
    return { ...request, body: { ...request.body, metadata: unheld(request.body.metadata) } };
  },
};

/** As soon as the Job is known, every attempt counts as settled, so the finalizer goes at once. */
export const finalizerDroppedEarly: Tamper = onLedger((ledger) =>
  eachRun(ledger, (run) =>
    run.jobUID === undefined
      ? run
      : { ...run, attempts: run.attempts.map((a) => ({ ...a, settled: true })) },
  ),
);

/** The ledger is written over whatever is there. */
export const ledgerWithoutCas: Tamper = {
  request(request) {
    if (request.verb !== "update") return request;
    const { resourceVersion: _, uid: __, ...metadata } = request.body.metadata;
    return { ...request, body: { ...request.body, metadata: metadata as ObjectMeta } };
  },
};

/** A take-over puts its attempt in the place of the earlier ones. */
export const takeOverForgets: Tamper = onLedger((ledger) =>
  eachRun(ledger, (run) =>
    run.jobUID === undefined ? { ...run, attempts: run.attempts.slice(-1) } : run,
  ),
);

/** An attempt whose answer was lost is sent once more, with no new attempt in the ledger. */
export const attemptSentTwice: Tamper = {
  fate: (fate) => (fate === "inDoubt" ? "unsent" : fate),
};

/** The ledger's own finalizer is left out. */
export const ledgerWithoutFinalizer: Tamper = {
  request(request) {
    if (request.verb !== "update") return request;
    return { ...request, body: { ...request.body, metadata: unheld(request.body.metadata) } };
  },
};

/** A ledger that was deleted goes as soon as no POST of it can arrive, whatever else it knows. */
export const deletedLedgerLetGo: Tamper = onLedger((ledger) => ledger);

/** A ledger that is handed over to a namesake loses the old one's runs. */
export const namesakeForgotten: Tamper = onLedger((ledger) => ({
  ...ledger,
  runs: ledger.runs.filter((r) => r.formerOwner === undefined),
}));

/** A new ledger does not look for pods whose Job is gone. */
export const podsOfNamesakeIgnored: Tamper = {
  request: (request) =>
    request.verb === "list" && request.of === "allPods"
      ? { verb: "list", of: "podsNamed", jobName: "nobody" }
      : request,
};

/** A process that is proven dead counts as past at once, with its requests still on their way. */
export const noRequestBound: Tamper = { impatient: true };

/** A look that meets a foreign Job settles attempts whose POST may still arrive. */
export const refusalSettlesAll: Tamper = onLedger((ledger) =>
  eachRun(ledger, (run) =>
    run.refusal === undefined
      ? run
      : { ...run, attempts: run.attempts.map((a) => ({ ...a, settled: true })) },
  ),
);

const isPlaceholder = (request: Request): boolean =>
  request.verb === "create" && PLACEHOLDER_ANNOTATION in (request.body.metadata.annotations ?? {});

/** The placeholder goes as soon as it is deleted. */
export const placeholderWithoutFinalizer: Tamper = {
  request: (request) =>
    isPlaceholder(request) ? (jobWithoutFinalizer.request?.(request) ?? request) : request,
};

/** The attempts of a run count as settled when it is given up. */
export const givingUpSettlesAll: Tamper = onLedger((ledger) => ({
  ...ledger,
  runs: ledger.runs.filter((run) => run.jobUID?.startsWith("placeholder") !== true),
}));

/** No placeholder is created. */
export const noPlaceholder: Tamper = {
  request: (request) =>
    isPlaceholder(request) ? { verb: "get", of: "job", name: "none" } : request,
};

/** A fence is written over whatever is there. */
export const fenceWithoutCas: Tamper = {
  request(request) {
    if (request.verb !== "update" || request.of !== "fence") return request;
    const { resourceVersion: _, ...metadata } = request.body.metadata;
    return { ...request, body: { ...request.body, metadata: metadata as ObjectMeta } };
  },
};

/** Whoever holds a mutex counts as over. */
export const everyHolderOver: Tamper = { holderOver: () => true };

/** A holder that no ledger knows counts as over, whatever pods of it live. */
export const podsOfHolderIgnored: Tamper = {
  request(request) {
    if (request.verb !== "list" || request.of !== "podsNamed") return request;
    return { ...request, jobName: "nobody" };
  },
};

/** A run is claimed with an attempt, before it holds its mutexes. */
export const attemptBeforeMutexes: Tamper = onLedger((ledger) =>
  eachRun(ledger, ({ waiting, ...run }) =>
    waiting === undefined ? run : { ...run, attempts: [{ n: 1, by: waiting.by, settled: false }] },
  ),
);

/** A try that is claimed still waits for its claim. */
export const tryStays: Tamper = onLedger((ledger) => {
  const { manual, tick = 0 } = ledger.runs.find((run) => run.manual?.kind === "retry") ?? {};
  return manual === undefined ? ledger : { ...ledger, retries: [{ id: manual.id, tick, at: 0 }] };
});

/** Nobody is ever found to be over. */
export const noHolderOver: Tamper = { holderOver: () => false };

/** The token of a mutex begins anew with each holder. */
export const fenceTokenForgotten: Tamper = {
  request(request) {
    if (request.verb !== "update" || request.of !== "fence") return request;
    const spec = { ...request.body.spec, token: 1 };
    return { ...request, body: { ...request.body, spec } };
  },
};

/** A version that allows a POST gets no mark. The next one does. */
export const noRaiseBeforePost: Tamper = {
  request(request) {
    const mark = request.verb === "raise" ? parseMark(request.text) : undefined;
    return mark !== undefined && mark.tried > mark.launched ? NOT_RAISED : request;
  },
};

/** Below every mark, and no mark itself. */
const NOT_RAISED: Request = { verb: "raise", of: "mutexMark", text: "0 0 {}" };

/** The mark of the LockedCronJob is written, and never read. */
export const noRecall: Tamper = {
  request: (request) => (request.verb === "recall" ? { ...request, of: "mutexMark" } : request),
};

/** The mark of the mutex is written, and never read. */
export const noRecallOfMutex: Tamper = {
  request: (request) => (request.verb === "recall" ? { ...request, of: "mark" } : request),
};

// The rest is no safeguard against a second Job, but shows that everything else that is checked can fail.

/** The tick counts as decided, but nobody is to launch it. */
export const claimWithoutRun: Tamper = onLedger((ledger) => ({
  ...ledger,
  runs: ledger.runs.filter((r) => r.jobUID !== undefined),
}));

/** A run leaves the ledger as soon as it has started. */
export const startedRunForgotten: Tamper = onLedger((ledger) => ({
  ...ledger,
  runs: ledger.runs.filter((r) => r.jobUID === undefined),
}));

/** Each mark says that it is of a later version than it is. */
export const markRunsAhead: Tamper = {
  request: (request) =>
    request.verb === "raise" ? { ...request, text: request.text.replace(" ", " 1") } : request,
};

const unreported = onLedger((ledger) => {
  const { restore: _, ...rest } = ledger;
  return rest;
});

/** And no ledger says that it was moved forward. */
export const markRunsAheadSilently: Tamper = {
  request: (request, ...rest) =>
    (request.verb === "raise" ? markRunsAhead : unreported).request!(request, ...rest),
};

export const tokenLost: Tamper = onLedger((ledger) => ({ ...ledger, token: 1 }));

export const tokenStandsStill: Tamper = {
  request(request) {
    if (request.verb !== "create" || request.of !== "job") return request;
    const { metadata } = request.body;
    const annotations = { ...metadata.annotations, [TOKEN_ANNOTATION]: "1" };
    return { ...request, body: { ...request.body, metadata: { ...metadata, annotations } } };
  },
};

/** Nothing is ever known for certain about a POST. */
export const nothingSettled: Tamper = {
  fate: (fate) => (fate === "past" ? "inDoubt" : fate),
};

function onLedger(change: (ledger: Ledger) => Ledger): Tamper {
  return {
    request(request: Request): Request {
      if (request.verb !== "update" || request.of !== "record") return request;
      const ledger = ledgerOf(request.body);
      if (ledger === undefined) return request;
      return { ...request, body: withLedger(request.body, change(ledger)) };
    },
  };
}

function eachRun(ledger: Ledger, change: (run: Run) => Run): Ledger {
  return { ...ledger, runs: ledger.runs.map(change) };
}

/** As the real store would have written it. */
function withLedger(record: StoredRecord, ledger: Ledger): StoredRecord {
  const metadata = unheld(record.metadata);
  return {
    ...record,
    metadata: {
      ...metadata,
      finalizers: [...(metadata.finalizers ?? []), ...(mustStay(ledger) ? [LAUNCH_FINALIZER] : [])],
    },
    spec: { ...record.spec, contents: serializeLedger(ledger) },
  };
}

function unheld(metadata: ObjectMeta): ObjectMeta {
  const finalizers = (metadata.finalizers ?? []).filter((f) => f !== LAUNCH_FINALIZER);
  return { ...metadata, finalizers };
}
