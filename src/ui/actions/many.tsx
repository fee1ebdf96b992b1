/** For all jobs that the filter of the grid shows: retry, suspend, resume, and one proof. */
import type { LockedCronJob } from "../../api/types.ts";
import { useCluster, useSlowNow } from "../cluster/cluster.ts";
import { ManyProofs } from "./many-proofs.tsx";
import { askButton } from "../dialog/question.tsx";
import { RetryMany } from "./retry-many.tsx";
import { mayChange } from "../dialog/rights.ts";
import { notesToResume, Resume, Suspend } from "./suspend.tsx";

export function ManyActions({ objects }: { objects: readonly LockedCronJob[] }) {
  const { client } = useCluster();
  const now = useSlowNow();
  const allowed = objects.filter(({ metadata }) => mayChange(client, metadata.namespace));
  const open = allowed.filter(({ status }) => (status?.openTimes?.count ?? 0) > 0);
  const paused = allowed.filter(
    (object) => notesToResume({ objects: [object], isBulk: true }, now).length > 0,
  );
  if (objects.length === 0) return null;
  return (
    <details class="bulk">
      <summary>Bulk actions</summary>
      <div class="actions">
        {open.length > 0 && askButton(`Retry ${theseJobs(open)}`, <RetryMany objects={open} />)}
        {allowed.length > 0 &&
          askButton(`Suspend ${theseJobs(allowed)}`, <Suspend objects={allowed} isBulk />)}
        {paused.length > 0 &&
          askButton(`Resume ${theseJobs(paused)}`, <Resume objects={paused} isBulk />)}
        {askButton(`Proof of ${theseJobs(objects)}`, <ManyProofs objects={objects} />)}
      </div>
    </details>
  );
}

const theseJobs = ({ length }: readonly LockedCronJob[]): string =>
  length === 1 ? "this job" : `these ${length} jobs`;
