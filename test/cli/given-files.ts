/** Manifests for the tests of `lint` and `next -f`. */
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { lockedCronJob } from "../../tools/lab/call.ts";

export const job = (name: string, ...spec: string[]): string =>
  lockedCronJob(...spec).replace("report", name);

export const calendar = (days: string, namespace = "lockedcron-system"): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: closed
  namespace: ${namespace}
  labels: { lockedcron.io/calendar: "true" }
data:
  days: ${JSON.stringify(days)}
`;

export const CLOSED = calendar("2026-12-01\n2027-06-01");
export const PAY = job(
  "pay",
  'schedule: "0 0 1 * *"',
  "timeZone: Asia/Tokyo",
  "businessDays: {}",
  "excludes: [{ calendar: closed }]",
  "successDeadlineSeconds: 3600",
);

export const together = (...documents: string[]): string => documents.join("---\n");

export async function folderWith(files: Record<string, string>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "manifests-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}
