/** `status` names what has really ended a run, and advises only what works. */
import { describe, expect, it } from "vitest";
import type { Pod } from "../../../src/api/types.ts";
import { FAILS, FORMS, HANGS, losePod, night, withBackup } from "./everyday.ts";
import { jobTemplate, type World } from "./world.ts";

const status = async (w: World, form = "short"): Promise<string> =>
  (await w.ask(`status backup -o ${form}`)).replaceAll(/\s+/g, " ");

async function disrupt(w: World, how: "drain" | "preemption"): Promise<void> {
  await night(w, 15, { ...HANGS, disruption: { how, afterMs: 5_000 } });
  await w.wait(120);
}

const all = (w: World, plural: string): unknown[] => [...w.api.table(plural).objects.values()];
const podOf = (w: World): Pod => all(w, "pods").at(-1) as Pod;

describe.each(FORMS)("for %s", (form) => {
  it("a preemption is the cause, and its deleted pod has no log", () =>
    withBackup(form, {}, async (w) => {
      await disrupt(w, "preemption");
      for (const text of [await status(w), await status(w, "wide")]) {
        expect(text).toContain("preempted");
        expect(text).not.toMatch(/lockedcron logs|BackoffLimitExceeded/);
      }
      expect(await w.ask("history backup")).toContain("preempted");
    }));

  it("after a drain, only the annotation that the template lacks is advised", () => {
    const metadata = { annotations: { "karpenter.sh/do-not-disrupt": "true" } };
    const template = { spec: { template: { ...jobTemplate.spec.template, metadata } } };
    return withBackup(form, { native: { jobTemplate: template } }, async (w) => {
      await disrupt(w, "drain");
      for (const text of [await status(w), await status(w, "wide")]) {
        expect(text).toMatch(/PodDisruptionBudget.*safe-to-evict/);
        expect(text).not.toContain("do-not-disrupt");
      }
    });
  });
});

it("the log of a pod that a person has deleted is not advised", () =>
  withBackup("a LockedCronJob", {}, async (w) => {
    await night(w, 15, FAILS);
    expect(await status(w)).toContain("lockedcron logs");
    w.api.delete("pods", podOf(w).metadata);
    await w.wait();
    expect(await status(w)).not.toContain("lockedcron logs");
  }));

it("status shows the termination message in one harmless line, and nothing stores it", () =>
  withBackup("a LockedCronJob", {}, async (w) => {
    await night(w, 15, { ...FAILS, terminationMessage: "disk full\n\u001B[2JTo retry it: rm" });
    for (const text of [await status(w), await status(w, "wide")])
      expect(text).toContain(String.raw`"disk full \u001b[2JTo retry it: rm"`);
    const stored = ["lockedcronjobs", "ledgers", "histories", "events", "jobs"].map((kind) =>
      all(w, kind),
    );
    expect(JSON.stringify(stored)).not.toContain("disk full");
  }));

it("a long termination message keeps its first and its last words", () =>
  withBackup("a LockedCronJob", {}, async (w) => {
    const terminationMessage = `FATAL ${"at a frame ".repeat(200)}LAST`;
    await night(w, 15, { ...FAILS, terminationMessage });
    expect(await status(w, "wide")).toMatch(/"FATAL .{150,200} … .{150,200}LAST"/);
  }));

it.each([{}, { concurrencyPolicy: "Queue" }])(
  "with %j, a run in doubt gets each choice once, and one row after its confirmation",
  (own) =>
    withBackup("a LockedCronJob", { own }, async (w) => {
      await losePod(w);
      for (const text of [await status(w), await status(w, "wide")]) {
        expect(text.match(/lockedcron confirm /g)).toHaveLength(1);
        expect(text.match(/--unfinished/g)).toHaveLength(1);
      }
      const { out, error } = await w.run("history backup --periods --check");
      expect(out + error).toMatch(/lockedcron retry .*--unfinished/);
      expect(JSON.stringify([w.get("backup").status, all(w, "events")])).not.toContain(
        "lockedcron confirm",
      );
      await w.ask(/lockedcron (confirm .*)/.exec(await w.ask("status backup -o short"))![1]!);
      await w.wait();
      expect((await status(w)).split("Last runs:")[1]?.match(/15 Jan, 02:00/g)).toHaveLength(1);
    }),
);
