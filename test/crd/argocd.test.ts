/** deploy/argocd: what Argo CD shows of a LockedCronJob, and what its actions change. The scripts run in Argo CD's Lua. */
import { beforeAll, describe, expect, inject, it } from "vitest";
import { parse } from "yaml";
import { TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { isRecord } from "../../src/base/is-record.ts";
import { waitingTriggers } from "../../src/client/view/waiting.ts";
import { resumeOf } from "../../src/domain/suspend/pause.ts";
import { aLedger, aLockedCronJob, aRun, at, NOON } from "../../tools/samples/objects.ts";
import { statusOf } from "../builders/status.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { run } from "../../tools/cluster/run.ts";
import { ensureTools } from "../../tools/cluster/tools.ts";
import { blocksOf } from "../../tools/docs/blocks.ts";

let glua: string;
let settings: Record<string, string>;
let actions: { "discovery.lua": string; definitions: { name: string; "action.lua": string }[] };

beforeAll(async () => {
  ({ glua } = await ensureTools(["glua"], (line) => console.error(`[glua] ${line}`)));
  const { kubectl } = await openCluster(inject("cluster").name);
  await kubectl(["create", "namespace", "argocd"]);
  const configMap = ["configmap", "argocd-cm", "--namespace=argocd"];
  await kubectl(["create", ...configMap]);
  const command = blocksOf("docs/install.md").find(({ text }) => text.includes("argocd-cm"))?.text;
  await kubectl(command?.trim().split(" ").slice(1) ?? []);
  ({ data: settings } = JSON.parse(await kubectl(["get", ...configMap, "--output=json"])));
  actions = parse(settings["resource.customizations.actions.lockedcron.io_LockedCronJob"] ?? "");
});

/** What a script returns. Argo CD opens only a few libraries for it. */
async function resultOf(script: string | undefined, obj: object): Promise<unknown> {
  const program = `
    local write, format, os = io.write, string.format, os
    local function json(value)
      if type(value) == "string" then return format("%q", value) end
      if type(value) ~= "table" then return tostring(value) end
      local isList, parts = #value > 0, {}
      for key, one in pairs(value) do
        parts[#parts + 1] = (isList and "" or json(key) .. ":") .. json(one)
      end
      local text = table.concat(parts, ",")
      return isList and "[" .. text .. "]" or "{" .. text .. "}"
    end
    getmetatable("").__index = nil
    for _, name in ipairs({ "string", "io", "os", "math", "debug", "channel", "coroutine" }) do
      _G[name], package.loaded[name] = nil, nil
    end
    package.preload.os = function() return { date = os.date, time = os.time } end
    obj = ${literalOf(obj)}
    write(json((function() ${script} end)()))`;
  return JSON.parse(await run(glua, ["-e", program]));
}

function literalOf(value: unknown): string {
  if (Array.isArray(value)) return `{${value.map(literalOf).join()}}`;
  if (!isRecord(value)) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, one]) => one !== undefined);
  return `{${fields.map(([key, one]) => `[${JSON.stringify(key)}]=${literalOf(one)}`).join()}}`;
}

describe("the health", () => {
  const refused = { accepted: false, message: "Job.batch is invalid" };
  const refusal = { reason: "Forbidden", message: "exceeded quota", retryAt: NOON, count: 1 };
  const SCHEDULED = "runs start as scheduled";
  type Case = [what: string, facts: Parameters<typeof statusOf>[0], status: string, text: string];
  it.each<Case>([
    ["one whose runs start", {}, "Healthy", SCHEDULED],
    [
      "one with a wrong schedule",
      { owner: aLockedCronJob({ schedule: "often" }) },
      "Degraded",
      "often",
    ],
    ["one with a wrong template", { template: refused }, "Degraded", refused.message],
    [
      "one whose last runs failed",
      { ledger: aLedger({ consecutiveFailures: 2 }) },
      "Healthy",
      "the last run failed. Failures in a row: 2",
    ],
    [
      "one that is paused after failures",
      {
        owner: aLockedCronJob({ pauseAfterFailures: 2 }),
        ledger: aLedger({ consecutiveFailures: 2 }),
      },
      "Healthy",
      "because the last 2 runs failed",
    ],
    [
      "one whose Job is refused for now",
      { ledger: aLedger({ runs: [aRun({ refusal })], consecutiveFailures: 1 }) },
      "Healthy",
      refusal.message,
    ],
    [
      "one in a cluster without a fleet",
      { owner: aLockedCronJob({ fleet: {} }) },
      "Progressing",
      "fleet",
    ],
    [
      "a suspended one",
      { owner: aLockedCronJob({ suspend: true }) },
      "Healthy",
      "no scheduled run starts",
    ],
  ])("of %s", async (_, facts, status, text) => {
    const owner = facts.owner ?? aLockedCronJob();
    const health = await healthOf({ ...owner, status: statusOf(facts) });
    expect(health).toEqual({ status, message: expect.stringContaining(text) });
  });

  it("waits for the operator, after a creation and after an edit", async () => {
    const edited = { ...aLockedCronJob({}, { generation: 2 }), status: statusOf({}) };
    const created = { ...aLockedCronJob(), status: { observedGeneration: 0 } };
    for (const unseen of [aLockedCronJob(), created, edited]) {
      expect(await healthOf(unseen)).toMatchObject({ status: "Progressing" });
    }
  });

  const healthOf = (owner: LockedCronJob): Promise<unknown> =>
    resultOf(settings["resource.customizations.health.lockedcron.io_LockedCronJob"], owner);
});

describe("the actions", () => {
  const offered = (owner: LockedCronJob): Promise<unknown> =>
    resultOf(actions["discovery.lua"], owner);
  const after = (name: string, owner: LockedCronJob): Promise<unknown> =>
    resultOf(actions.definitions.find((one) => one.name === name)?.["action.lua"], owner);

  it("request a run, and change nothing else", async () => {
    const others = { team: "a" };
    const owners = [aLockedCronJob(), aLockedCronJob({}, { annotations: others })];
    for (const owner of owners) {
      const changed = (await after("trigger", owner)) as LockedCronJob;
      const id = waitingTriggers({ object: changed })[0]?.id;
      expect(Date.parse(id ?? "")).toBeGreaterThan(NOON);
      const annotations = { ...(owner.metadata.annotations && others), [TRIGGER_ANNOTATION]: id };
      expect(changed).toEqual({ ...owner, metadata: { ...owner.metadata, annotations } });
    }
  });

  it("suspend and resume", async () => {
    const [active, suspended] = [aLockedCronJob(), aLockedCronJob({ suspend: true })];
    expect(await offered(active)).toEqual({ trigger: { displayName: "Run now" }, suspend: {} });
    expect(await after("suspend", active)).toEqual(suspended);
    expect(await offered(suspended)).toEqual({ trigger: { displayName: "Run now" }, resume: {} });
    expect(await after("resume", suspended)).toEqual(active);
    const timed = aLockedCronJob({ suspendUntil: at(NOON) });
    expect(await offered(timed)).toMatchObject({ resume: {} });
    expect(await after("resume", timed)).toEqual(active);
  });

  it("resume one that is paused after failures", async () => {
    const owner = aLockedCronJob({ pauseAfterFailures: 2 });
    const failed = (consecutiveFailures: number): LockedCronJob => ({
      ...owner,
      status: statusOf({ owner, ledger: aLedger({ consecutiveFailures }) }),
    });
    expect(await offered(failed(1))).not.toHaveProperty("resume");
    expect(await offered(failed(2))).toHaveProperty("resume");
    expect(resumeOf((await after("resume", failed(1))) as LockedCronJob)).toBeUndefined();
    const resumed = resumeOf((await after("resume", failed(2))) as LockedCronJob);
    expect(Date.parse(resumed ?? "")).toBeGreaterThan(NOON);
  });
});
