/** The job counts from five. Its source has each hour, and now runs it a day later. */
import { expect, it } from "vitest";
import { resultsOf } from "../../../src/domain/after/results.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { reopenedAnchor } from "../../../src/domain/restore/moved.ts";
import { specText } from "../../../src/domain/schedule/index.ts";
import { aLedger, aLockedCronJob } from "../../../tools/samples/objects.ts";
import { aScene, hour } from "../../builders/scene.ts";

const { owner, schedule } = aScene(
  aLockedCronJob({ businessDays: { offset: 1, weekdays: "MON-SUN" } }),
);

it.each<[string, Partial<Ledger>, Partial<Ledger>, number | undefined]>([
  ["goes back to before the first time that is not due", {}, {}, hour(3) - 1],
  ["goes back over no time that the job has decided", { lastTick: hour(3) }, {}, hour(3)],
  ["goes back over no time that it has started", { lastLaunched: hour(4) }, {}, hour(4)],
  ["goes back over no time that the source has decided", {}, { lastTick: hour(3) }, hour(3)],
  ["stays if it hides no time", { anchor: hour(2.5) }, {}, undefined],
  ["stays after a restore", { restore: { at: hour(5) } }, {}, undefined],
])("the anchor of a job with the times of another %s", (_, own, theirs, anchor) => {
  const source = resultsOf(
    owner,
    aLedger({ schedule: specText(owner.spec), ...theirs }),
    schedule,
    [],
  );
  const ledger = aLedger({ anchor: hour(5), moved: true, ...own });
  expect(reopenedAnchor(ledger, source, hour(26))).toBe(anchor);
});
