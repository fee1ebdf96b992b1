/** The gates that keep the runs of a reference apart from those of the CronJob controller. */
import { Reason } from "../../api/reasons.ts";
import { catchUpOf } from "../gates/lateness.ts";
import { OPEN, waitOn, type Answer, type Candidate, type GateInput } from "../gates/types.ts";
import { isGuarded, settledOf, startedByController } from "./guard.ts";
import { startedBy, type GivingWay } from "./give-way.ts";
import { referenceOf } from "./reference.ts";

/** The controller has started a later time. A job that wants each time has lost a run, and Superseded would raise no alert. */
export const whyPassed = ({ spec }: GateInput["owner"]): Reason =>
  catchUpOf(spec) === "All" ? Reason.CronJobNotHeld : Reason.Superseded;

/** A time that the controller has started gets no Job. */
export function startedByCronJob(
  { source, claim }: Candidate,
  { owner, ledger }: GateInput,
): Answer {
  if (source !== "Schedule" || claim === undefined) return OPEN;
  const { twin }: GivingWay = owner;
  const started = Math.max(startedByController(owner, ledger), startedBy(twin));
  if (claim.tick > started) return OPEN;
  const { name = owner.metadata.name, jobs = [] } = referenceOf(owner) ?? {};
  const isSame = claim.tick === started || jobs.some(({ tick }) => tick === claim.tick);
  const message = `the controller of CronJob ${name} has started ${isSame ? "this run" : "a later run"}`;
  return { is: "skip", reason: isSame ? Reason.StartedByCronJob : whyPassed(owner), message };
}

/** No time is decided while the controller may start it. */
export function cronJobHold({ source }: Candidate, { owner, now }: GateInput): Answer {
  const { cronJob, name = "" } = referenceOf(owner) ?? {};
  if (source !== "Schedule" || cronJob === undefined) return OPEN;
  const settled = isGuarded(owner, now) ? settledOf(owner) : Infinity;
  if (now >= settled) return OPEN;
  return waitOn({ kind: "CronJob", name }, Reason.CronJobNotHeld, notHeldText(name), settled);
}

export const notHeldText = (cronJob: string): string =>
  `the controller of CronJob ${cronJob} may still start a run`;
