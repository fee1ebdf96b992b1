/** What the receivers outside of the cluster get to know about a run. */
import { createHash } from "node:crypto";
import { runIdOf } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { KubeObject, LockedCronJob } from "../../api/types.ts";
import { fillIn } from "../../config/receivers.ts";
import { causeOf } from "../../domain/history/cause.ts";
import { countsForHealth } from "../../domain/ledger/health.ts";
import { kindOfMiss } from "../../domain/ledger/misses.ts";
import { resumedAt } from "../../domain/status/last-runs.ts";
import { needsPersonAt } from "../../domain/status/problems/patience.ts";
import type { Outcome, PastRun } from "../../domain/formats/past-run.ts";
import { rfc3339 } from "../../base/text.ts";
import type { Letter } from "./post.ts";
import { LETTERS, type Ping, serviceOf } from "./services.ts";

export interface Notice {
  owner: KubeObject;
  /** When the operator noted it, ms. */
  at: number;
  what: "Started" | Outcome;
  run: Omit<PastRun, "outcome">;
}

/** The id that the run itself has. A run without a Job has its scheduled time there. */
const idOf = ({ owner, run }: Notice): string =>
  runIdOf(run.job ?? `${owner.metadata.name}-${run.tick}`, owner.metadata.uid);

/** Why a person or the policy did not want a run, or its end. That is no failure. */
const UNWANTED: readonly string[] = [
  Reason.Replaced,
  Reason.Superseded,
  Reason.Suspended,
  Reason.ScheduleChanged,
  Reason.StopRequested,
];

export function hasHeartbeat(
  owner: LockedCronJob,
  { what, run, at }: Pick<Notice, "what" | "run" | "at">,
): boolean {
  if (!countsForHealth({ owner, ledger: undefined, schedule: undefined }, run)) return false;
  if (what === "Missed" && run.reason !== Reason.PausedTooLong && run.tick <= resumedAt(owner))
    return false;
  if (what === "Skipped" || UNWANTED.includes(run.reason)) return false;
  if (what === "Missed" && kindOfMiss(run, owner.spec) === "wanted") return false;
  return Object.hasOwn(STATES, what) || needsPersonAt(owner, at);
}

const STATES: { readonly [what in Notice["what"]]?: Ping["state"] } = {
  Started: "start",
  Succeeded: "success",
};

/** A ping, as the service of this URL expects it. */
export function heartbeatOf(template: string, notice: Notice): Letter {
  const { owner, what, run } = notice;
  const url = new URL(fillIn(template, owner.metadata));
  url.hash = "";
  // By the template, so that no name of a LockedCronJob can choose the service.
  return LETTERS[serviceOf(new URL(template))](url, {
    state: STATES[what] ?? "fail",
    id: run.job === undefined ? undefined : uuidOf(idOf(notice)),
    text: textOf(notice),
    seconds: run.seconds,
  });
}

/** Uptime Kuma knows only up and down. A start would end the alert of the run before. */
export const hearsStarts = (template: string): boolean =>
  serviceOf(new URL(template)) !== "uptime-kuma";

function textOf({ what, run }: Notice): string {
  const { job, reason, count = 1, seconds, exitCode, exitReason } = run;
  const time = rfc3339(run.tick);
  if (job === undefined) {
    const which = count === 1 ? `The run of ${time} was` : `${count} runs up to ${time} were`;
    return `${which} missed: ${reason}`;
  }
  const facts = [
    `Job ${job}: ${what}`,
    ...(what === "Failed" && reason !== ""
      ? [causeOf(run)]
      : [reason, exitCode === undefined ? "" : `exit code ${exitCode}`, exitReason]),
    seconds === undefined ? "" : `after ${seconds} s`,
  ];
  return facts.filter(Boolean).join(", ");
}

/** The receiver accepts only UUIDs. */
function uuidOf(id: string): string {
  const hex = createHash("sha256").update(id).digest("hex");
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*$/, "$1-$2-8$3-8$4-$5");
}

/** A CloudEvent 1.0 in structured mode. */
export function cloudEventOf(url: string, cluster: string, notice: Notice): Letter {
  const { owner, at, what, run } = notice;
  const { namespace, name } = owner.metadata;
  // The names of people stay in the cluster.
  const {
    tick,
    startedAt,
    reason,
    requested: _,
    stoppedBy: __,
    intervalSeconds: ___,
    podFailures: _podFailures,
    mayHaveDone: _mayHaveDone,
    told: _told,
    ...facts
  } = run;
  const kind = what.toLowerCase();
  const event = {
    specversion: "1.0",
    id: `${idOf(notice)}.${kind}`,
    source: `/clusters/${cluster}/namespaces/${namespace}/lockedcronjobs/${name}`,
    type: `io.lockedcron.run.${kind}`,
    subject: run.job,
    time: rfc3339(at),
    datacontenttype: "application/json",
    data: {
      namespace,
      name,
      scheduled: rfc3339(tick),
      started: startedAt === undefined ? undefined : rfc3339(startedAt),
      reason: reason === "" ? undefined : reason,
      ...facts,
    },
  };
  return {
    url: new URL(url),
    contentType: "application/cloudevents+json; charset=utf-8",
    body: JSON.stringify(event),
  };
}
