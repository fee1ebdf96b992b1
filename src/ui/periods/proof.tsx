/** Saves the file of `lockedcron history --periods -o csv`, from records that are read anew. */
import { useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { messageOf } from "../../base/text.ts";
import { periodRows } from "../../client/periods/rows.ts";
import { periodEntry, periodsCsv, periodsSummary } from "../../client/periods/proof.ts";
import { useAfterAction } from "../dialog/finished.ts";
import { useCluster } from "../cluster/cluster.ts";
import { saveFile } from "../parts/save.ts";
import { readRecords } from "../cluster/records.ts";
import type { Slot } from "../books/sheet.ts";

export function ProofButton({
  object,
  first,
  last,
}: {
  object: LockedCronJob;
  first: Slot;
  last: Slot;
}) {
  const { client, now } = useCluster();
  const [said, setSaid] = useState<string>();
  useAfterAction(() => setSaid(undefined));
  const title = [...new Set([first.title, last.title])].join(" to ");
  async function save(): Promise<string> {
    const records = await readRecords(client, object);
    const chosen = { from: first.from, to: last.to };
    const rows = periodRows(records, chosen, now.peek());
    const { namespace, name } = object.metadata;
    const span = [...new Set([first.name, last.name])].join("-to-").replaceAll(":", "");
    saveFile(
      `${namespace}-${name}-${span}.csv`,
      new Blob([periodsCsv(rows.map(periodEntry))], { type: "text/csv;charset=utf-8" }),
    );
    return `Saved the proof of ${title}.\n${periodsSummary(records, rows, chosen, now.peek())}`;
  }
  const start = (): void =>
    void save().then(setSaid, (error: unknown) =>
      setSaid(`Nothing was saved: ${messageOf(error)}`),
    );
  return (
    <>
      <button type="button" onClick={start}>
        Download proof of {title}
      </button>
      {said !== undefined && (
        <p class="hint" role="status">
          {said}
        </p>
      )}
    </>
  );
}
