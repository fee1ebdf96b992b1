/** Failed runs that may have done their work. A person either confirms such a run, or repeats it. Pure. */
import { CONFIRMED_ANNOTATION } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import { jobsNamedIn, type Annotated } from "../objects/annotations.ts";
import type { PastRun } from "../formats/past-run.ts";

export const mayHaveFinished = ({ exitReason }: Pick<PastRun, "exitReason">): boolean =>
  exitReason === Reason.MayHaveFinished;

/** Oldest first. */
export const confirmedJobs = (owner: Annotated): string[] =>
  jobsNamedIn(owner, CONFIRMED_ANNOTATION);

export const isConfirmed = (owner: Annotated, run: Pick<PastRun, "exitReason" | "job">): boolean =>
  mayHaveFinished(run) && confirmedJobs(owner).includes(run.job ?? "");

/** The stored line keeps what Kubernetes has said of the Job. */
export const withConfirmation = (owner: Annotated, run: PastRun): PastRun =>
  isConfirmed(owner, run) ? { ...run, outcome: "Succeeded" } : run;
