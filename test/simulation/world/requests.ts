/** People ask for manual runs: with the code of the commands, or with `kubectl annotate`. */
import { TRIGGER_ANNOTATION, QUEUED_REQUEST_PREFIX } from "../../../src/api/names.ts";
import type { LockedCronJob, StoredRecord } from "../../../src/api/types.ts";
import { ownLedger } from "../../../src/client/cluster/ask.ts";
import { backfillRequested } from "../../../src/client/requests/backfill.ts";
import { runRequested } from "../../../src/client/requests/manual-runs.ts";
import { backfillAnnotations } from "../../../src/client/requests/queue.ts";
import { retryRequested } from "../../../src/client/requests/retry.ts";
import { runsOfLines } from "../../../src/domain/formats/past-run.ts";
import { Refusal, type Change } from "../../../src/domain/requests/change.ts";
import { manualJobName } from "../../../src/domain/ledger/run-kind.ts";
import { has } from "../judge/model.ts";
import type { Request, Subject } from "../judge/seen.ts";
import type { Act } from "../plan.ts";
import type { Stage } from "./stage.ts";
import { BEGIN } from "./time.ts";
import { VARIABLE } from "./witness.ts";

type Asking = Extract<Act, { beside: boolean }>;

/** What is written, and what the person expects of it. */
interface Written extends Pick<Request, "kind" | "beside" | "env"> {
  annotations: Record<string, string | null>;
  times: number[];
}

function annotationsOf({ body, text }: Change): Written["annotations"] {
  if (body === undefined) throw new Refusal(text);
  return body.annotations;
}

export function createRequests({ time, api, say }: Stage) {
  /** The request that each annotation of each LockedCronJob had last. */
  const holders = new Map<string, Request>();
  const keyOf = ({ metadata }: LockedCronJob, annotation: string): string =>
    `${metadata.uid} ${annotation}`;

  function trigger(
    object: LockedCronJob,
    { beside, by, env: hasEnv }: Asking,
    id: string,
  ): Written {
    const env = hasEnv === true ? id : undefined;
    const changes = env === undefined ? {} : { env: { [VARIABLE]: env } };
    const asked = { kind: "trigger" as const, times: [NaN], beside, env };
    if (by === "command")
      return {
        ...asked,
        ...runRequested(object, { id, override: beside, changes }, time.now).body,
      };
    const fields = { ...(beside && { policy: "Override" }), ...changes };
    const text = beside || env !== undefined ? JSON.stringify({ id, ...fields }) : id;
    return { ...asked, annotations: { [TRIGGER_ANNOTATION]: text } };
  }

  function backfill(subject: Subject, object: LockedCronJob, step: Asking, id: string): Written {
    const spec = subject.specs.at(-1)!;
    // The clusters of a fleet get one id with one range, whichever of them has an edit already.
    const { every, offsetMs = 0 } = step.id === undefined ? spec : subject.specs[0]!;
    const { beside, by, latest } = step;
    const stepMs = every * 1000;
    const end = latest === undefined ? BEGIN : time.now;
    const to = end - ((end - offsetMs) % stepMs);
    const all = Array.from({ length: latest ?? 2 }, (_, i) => to - i * stepMs).reverse();
    const [from = to] = all;
    const policy = beside ? "Allow" : "Forbid";
    const wanted = { id, from, to, policy } as const;
    // Only the command knows where an `@every` has to begin.
    const annotations =
      by === "command" || offsetMs !== 0
        ? annotationsOf(backfillRequested({ object, ledger: ledgerOf(object) }, wanted, time.now))
        : backfillAnnotations(wanted);
    const seconds = Array.from({ length: (to - from) / 1000 + 1 }, (_, i) => from + i * 1000);
    return {
      kind: "backfill",
      beside,
      annotations,
      times: seconds.filter((one) => has(spec, one)),
    };
  }

  const ledgerOf = (object: LockedCronJob) =>
    ownLedger(object, api.find("ledgers", object.metadata) as StoredRecord | undefined);

  function retry(object: LockedCronJob, id: string): Written {
    const ledger = ledgerOf(object);
    if (ledger === undefined) throw new Refusal("the operator has no record of its runs");
    const change = retryRequested(
      { object, ledger, past: runsOfLines(ledger.past?.lines) },
      { id },
      time.now,
    );
    const beside = change.asked?.policy === "Allow";
    return { kind: "backfill", beside, annotations: annotationsOf(change), times: [change.tick] };
  }

  function write(subject: Subject, object: LockedCronJob, id: string, written: Written): void {
    const { annotations, times, ...asked } = written;
    const runs = times.map((tick) => ({
      time: tick,
      job: manualJobName(subject.name, { id, kind: asked.kind }, tick),
    }));
    const isQueued = Object.keys(annotations).some((name) =>
      name.startsWith(QUEUED_REQUEST_PREFIX),
    );
    const request: Request = { ...asked, isQueued, at: time.now, id, runs };
    subject.requests.push(request);
    for (const annotation of Object.keys(annotations)) {
      const before = holders.get(keyOf(object, annotation));
      holders.set(keyOf(object, annotation), request);
      if (before !== undefined) before.replacedAt = time.now;
    }
    say?.(`       ${id} asks for ${runs.map(({ job }) => job).join(", ")}`);
    api.patch("lockedcronjobs", object.metadata, { metadata: { annotations } });
  }

  return (subject: Subject, object: LockedCronJob, step: Act, fallbackId: string): void => {
    const id = ("id" in step ? step.id : undefined) ?? fallbackId;
    try {
      if (!("beside" in step)) return write(subject, object, id, retry(object, id));
      if (step.do === "backfill")
        return write(subject, object, id, backfill(subject, object, step, id));
      write(subject, object, id, trigger(object, step, id));
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      say?.(`       it is refused: ${error.message.slice(0, 100)}`);
    }
  };
}
