/** The alert on a deleted job, from the text of a scrape, by promtool. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { RECEIVER_LABEL, SEVERITY_LABEL } from "../../src/api/names.ts";
import { deletedJobsText } from "../../src/telemetry/job-metrics.ts";
import { complaintOf, type Case } from "./promtool.ts";

const RULES = readFileSync("charts/lockedcron/files/alerts.yaml", "utf8");

function caseOf(labels: Record<string, string>, minute: number, firing?: string): Case {
  const job = { namespace: "team", name: "bill", remains: { labels }, since: 1000 };
  const [series = ""] = deletedJobsText([job], 1).split("\n")[2]!.split(" ");
  const asked = {
    expr: 'count by (lockedcronjob, namespace, severity, receiver) (ALERTS{alertname="LockedCronJobDeleted", alertstate="firing"})',
    eval_time: `${minute}m`,
    exp_samples: firing
      ? [{ labels: `{lockedcronjob="bill",namespace="team",${firing}}`, value: 1 }]
      : [],
  };
  return { series: { [series]: "1x10 stale", lockedcron_replicas_live: "1x20" }, asked };
}

test("it has the severity and the receiver of the job, and ends with its gauge", async () => {
  const own = { [SEVERITY_LABEL]: "critical", [RECEIVER_LABEL]: "billing" };
  const cases = [
    caseOf({}, 1, 'severity="warning"'),
    caseOf(own, 1, 'severity="critical",receiver="billing"'),
    caseOf({}, 15),
  ];
  expect(await complaintOf([RULES], cases)).toBeUndefined();
});
