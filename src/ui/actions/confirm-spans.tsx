/** The dialog that confirms what is unknown or was done more than once. */
import { useState } from "preact/hooks";
import { spansConfirmed, whyNoSpans } from "../../client/requests/close.ts";
import { manualRunsOf, mayRepeatText } from "../../client/periods/manual-runs.ts";
import type { Records, Span } from "../../client/facts/records.ts";
import { allRows } from "../../client/periods/rows.ts";
import { unprovenSpans } from "../../client/periods/unproven.ts";
import { MAX_CONFIRMED_SPANS } from "../../domain/requests/queued-request.ts";
import { merged } from "../../domain/formats/span.ts";
import { objectKey } from "../../kube/resources.ts";
import { useCluster } from "../cluster/cluster.ts";
import { useNote } from "../login/note.ts";
import { spanTexts } from "../periods/texts.ts";
import { NoteField } from "./fields.tsx";
import { Question } from "./question.tsx";
import { recording } from "./recording.ts";
import { newId } from "./steps.ts";

interface Props {
  /** As they were when the dialog was opened. The word must not count for a run that ends after that. */
  seen: Records;
  chosen: readonly Span[];
}

export function ConfirmSpans({ seen, chosen }: Props) {
  const { object } = seen;
  const { client, now } = useCluster();
  const [id] = useState(newId);
  const [spans] = useState(() =>
    merged(chosen.flatMap((span) => unprovenSpans(seen, span, allRows(seen, span, now.peek())))),
  );
  const [note, setNote] = useNote(`Confirm ${objectKey(object)}`);
  const word = { id, note: note.trim() || undefined };
  const step = recording(client, object, (newest) =>
    spansConfirmed({ ...seen, object: newest.object }, spans, word, now.peek()),
  );
  return (
    <Question
      title={`Confirm as done: ${objectKey(object)}`}
      verb="Confirm as done"
      object={object}
      steps={[step]}
      refusal={
        spans.length === 0
          ? "These periods are part of an open time or an active run."
          : whyNoSpans(object)
      }
    >
      <ul class="chosen-times">
        {spanTexts(object, spans.slice(0, MAX_CONFIRMED_SPANS)).map((text) => (
          <li key={text}>
            <strong>{text}</strong>
          </li>
        ))}
      </ul>
      <p>Nothing runs. Confirm this work only if your data has all of it, and has it once.</p>
      {manualRunsOf(
        seen,
        spans.map(({ from, to }) => ({ tick: to, previous: from })),
      ).map((run) => (
        <p key={run.job}>
          <strong>{mayRepeatText(seen, run)}</strong>
        </p>
      ))}
      <NoteField {...{ note, setNote }} />
    </Question>
  );
}
