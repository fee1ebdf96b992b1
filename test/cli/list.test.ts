/** `lockedcron list` keeps only a part of each job, and prints objects one at a time. */
import { describe, expect, test } from "vitest";
import { SCHEDULED_DATE_ENV } from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { presenceFor } from "../../src/cli/cluster/presence.ts";
import { keptForRow } from "../../src/cli/commands/list/kept.ts";
import { objectList, printedOf } from "../../src/cli/commands/list/object-list.ts";
import { yamlOf } from "../../src/client/yaml/write.ts";
import { needsEachTime } from "../../src/domain/ledger/open-times.ts";
import { statesPolicy } from "../../src/domain/requests/deploys.ts";
import { LAST_APPLIED } from "../../src/domain/requests/managers.ts";
import { aLockedCronJob, at, MINUTE, NOON } from "../../tools/samples/objects.ts";

describe("what list keeps of a job still tells", () => {
  test("that each date has work of its own", () => {
    const containers = [{ name: "main", args: [`$(${SCHEDULED_DATE_ENV})`] }];
    const job = aLockedCronJob({ jobTemplate: { spec: { template: { spec: { containers } } } } });
    expect(needsEachTime(keptForRow(job))).toBe(true);
  });

  test("that the author of a reference has written Forbid", () => {
    const annotations = { [LAST_APPLIED]: '{"spec":{"concurrencyPolicy":"Forbid"}}' };
    const spec = { cronJobRef: { name: "report" } };
    expect(statesPolicy(keptForRow(aLockedCronJob(spec, { annotations })))).toBe(true);
    expect(statesPolicy(keptForRow(aLockedCronJob(spec)))).toBe(false);
  });

  test("for how long no replica has answered", () => {
    const job = aLockedCronJob();
    Object.assign(job.metadata, { managedFields: [{ time: at(NOON) }] });
    expect(presenceFor(keptForRow(job), undefined, NOON)).toBe("unknown");
    expect(presenceFor(keptForRow(job), undefined, NOON + MINUTE)).toBe("unanswered");
  });
});

test.each([0, 1, 2])("the parts for %i objects are the text of one List", (length) => {
  const items = Array.from({ length }, (_, i): LockedCronJob => {
    const job = aLockedCronJob({}, { name: `job-${i}` });
    // Blank lines at the end of an object belong to its last text.
    return { ...job, status: { active: [], tzdata: "a\n []\n\n" } };
  });
  const list = { apiVersion: "v1", items, kind: "List", metadata: { resourceVersion: "" } };
  const textOf = (format: "json" | "yaml"): string =>
    [...objectList(items.map(printedOf), format)].join("");
  expect(textOf("json")).toBe(`${JSON.stringify(list, null, 2)}\n`);
  expect(textOf("yaml")).toBe(yamlOf(list, { indentSeq: false }));
});
