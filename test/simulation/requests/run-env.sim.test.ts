/** `next --run DATE -o env` beside the Job that the operator builds. */
import { expect, it } from "vitest";
import { API_VERSION, KIND } from "../../../src/api/names.ts";
import type { Job, JobTemplate } from "../../../src/api/types.ts";
import { call } from "../../../tools/lab/call.ts";
import { skipTo } from "./open-times.ts";
import { jobTemplate, withJobs } from "./world.ts";

const NIGHTLY = { schedule: "30 0 * * *", timeZone: "Europe/Berlin", concurrencyPolicy: "Queue" };

function envOf(spec: object, run: string) {
  const manifest = { apiVersion: API_VERSION, kind: KIND, metadata: { name: "bill" } };
  const text = JSON.stringify({ ...manifest, spec: { ...spec, jobTemplate } });
  return call(["next", "-f", "-", "--run", run, "-o", "env"], text);
}

/** Only a cluster has these. */
const blanked = (text: string) => text.replaceAll(/(?<=(RUN_ID|TOKEN|LOCK_KEY)=).*/g, "");

it.for([
  ["a nightly job", NIGHTLY, "2027-01-16"],
  ["a job with tries", { ...NIGHTLY, retry: { limit: 1 } }, "2027-01-16T00:30"],
  ["a moved time", { ...NIGHTLY, schedule: "30 0 15,16 * *", businessDays: {} }, "2027-01-16"],
] as const)("has the variables that the run of %s gets", ([, spec, run]) =>
  withJobs(
    { bill: spec },
    async (w) => {
      let real = "";
      w.api.on<Job>("jobs", ({ before, after }) => {
        if (before) return;
        const { env } = (after!.spec as JobTemplate["spec"]).template.spec.containers[0]!;
        real = env!.map(({ name, value }) => `${name}=${value}\n`).join("");
      });
      await skipTo(w, "2027-01-15T09:00Z");
      await skipTo(w, "businessDays" in spec ? "2027-01-18T09:00Z" : "2027-01-16T09:00Z");
      expect(real).toContain("LOCKEDCRON_SCHEDULED_DATE=2027-01-16\n");
      expect(blanked((await envOf(spec, run)).out)).toBe(blanked(real));
    },
    { stepMs: 86_400_000 },
  ),
);

it.for([
  [{ schedule: "0 * * * *" }, "has several scheduled times"],
  [{ schedule: "0 2 * * 1" }, "has no scheduled time. The next one is 2027-01-18"],
  [{ schedule: "@every 1h" }, "names no run"],
  [{ schedule: "@manual" }, "the job has no scheduled run"],
] as const)("refuses a day that names no single run: %j", async ([spec, text]) => {
  expect(await envOf(spec, "2027-01-16")).toEqual({
    code: 1,
    out: "",
    error: expect.stringContaining(text),
  });
});
