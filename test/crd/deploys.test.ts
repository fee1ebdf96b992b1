/** What people write in an incident, and the next deploy by Helm, kubectl or Argo CD. Flux is in flux.test.ts. */
import { beforeAll, describe, expect, test } from "vitest";
import { PERSON_MANAGERS } from "../../src/api/managers.ts";
import { BACKFILL_ANNOTATION, TRIGGER_ANNOTATION } from "../../src/api/names.ts";
import { suspended } from "../../src/client/requests/suspend.ts";
import { hasFieldsToDisown } from "../../src/domain/requests/managers.ts";
import { requestedOf } from "../../src/domain/requests/requested.ts";
import { changing } from "../../src/ui/dialog/steps.ts";
import { variants } from "../../tools/ci/scope.ts";
import { until } from "../../tools/until.ts";
import { byApply, byHelm, jobsIn, kubectl, testSuspensions } from "./deploy-tools.ts";
import { operatorIn } from "./operated.ts";
import { describeInAll, itInAll } from "../harness/long.ts";
import { askedBackfills } from "../../src/domain/requests/open.ts";

const OPERATED = "deploys";
/** No operator works here, so the command must do all by itself. */
const ALONE = "deploys-alone";

const site = operatorIn(OPERATED);
beforeAll(() => kubectl(["create", "namespace", ALONE]).then(() => undefined));

const helm = byHelm("helm");
const ARGO = "argocd-controller";

describe("without an operator", () => {
  const jobs = jobsIn(site, ALONE);
  const { inGit, command, read } = jobs;
  // Argo CD applies with the code of kubectl, and these options.
  const tools = [
    ["helm4", helm, true],
    ["helm3", byHelm("helm3"), false],
    ["kubectl", byApply(), true],
    ["kubectl-server", byApply("--server-side"), true],
    ["argo", byApply(`--field-manager=${ARGO}`), true],
    ["argo-server", byApply(`--field-manager=${ARGO}`, "--server-side", "--force-conflicts"), true],
  ] as const;
  for (const [tool, deploy, restores] of variants(tools, ([name]) => name === "helm4")) {
    testSuspensions(jobs, tool, deploy, restores);
  }

  itInAll(
    "Helm 4 undoes a plain kubectl patch only by force, and deploys after resume",
    async () => {
      const patch = JSON.stringify({ spec: { suspend: true } });
      const pause = () =>
        kubectl(["patch", "lcj", "plain", "-n", ALONE, "--type=merge", "-p", patch]);
      const deploy = (tool = helm) => tool(inGit("plain", { suspend: false }));
      await deploy();
      await pause();
      await expect(deploy()).rejects.toThrow(/conflict with .*kubectl-patch.*spec\.suspend/s);
      expect(await jobs.isSuspended("plain")).toBe(true);
      await command("resume", "plain");
      await deploy();
      await pause();
      await deploy(byHelm("helm", "--force-conflicts"));
      expect(await jobs.isSuspended("plain")).toBe(false);
    },
  );

  test.concurrent("a chart with requests of its own deploys after those of a person", async () => {
    const range = { from: "2020-01-01T00:00:00Z", to: "2021-01-01T00:00:00Z" };
    const requests = (id: string) => ({
      [TRIGGER_ANNOTATION]: id,
      [BACKFILL_ANNOTATION]: JSON.stringify({ id, from: range.to, to: range.to }),
    });
    await helm(inGit("requests"));
    expect(await command("trigger", "requests")).toBe("");
    await helm(inGit("requests", {}, requests("v1")));
    const argv = [
      "backfill",
      "requests",
      `--from=${range.from}`,
      `--to=${range.to}`,
      "--id=mine",
      "--yes",
    ];
    expect(await command(...argv)).toBe("");
    expect(requestedOf(await read("requests"), { kind: "backfill", id: "mine" })).toMatchObject({
      tool: PERSON_MANAGERS.commandLine,
    });
    await helm(inGit("requests", {}, requests("v2")));
    expect(askedBackfills(await read("requests")).map(({ id }) => id)).toEqual(["mine", "v2"]);
  });
});

describeInAll("with an operator", () => {
  const { inGit, isSuspended, read } = jobsIn(site, OPERATED);
  const released = (name: string) =>
    until(`no person owns a field of ${name}`, async () => !hasFieldsToDisown(await read(name)));

  test.for([PERSON_MANAGERS.commandLine, PERSON_MANAGERS.kubectl])(
    "Helm 4 deploys over what %s still owns",
    async (manager) => {
      await helm(inGit(manager, { suspend: false }));
      const patch = JSON.stringify([
        { op: "replace", path: "/spec/suspend", value: true },
        {
          op: "replace",
          path: "/spec/jobTemplate/spec/template/spec/containers/0/image",
          value: "a",
        },
      ]);
      const how = [`--field-manager=${manager}`, "--type=json", "-n", OPERATED];
      await kubectl(["patch", "lcj", manager, ...how, "-p", patch]);
      await released(manager);
      await helm(inGit(manager, { suspend: false }));
      expect(await isSuspended(manager)).toBe(false);
    },
  );

  test("a pause from the page outlasts a deploy, and kubectl replace", async () => {
    await helm(inGit("page", { suspend: false }));
    const step = changing(site.admin, await read("page"), (object) =>
      suspended(object, { until: Infinity, id: "from-the-page" }, Date.now()),
    );
    await step();
    await until("the ledger has it", async () => (await read("page")).status?.pauses?.[0]?.from);
    await helm(inGit("page", { suspend: false }));
    await kubectl(["replace", "-f", "-"], JSON.stringify(inGit("page", { suspend: false })));
    expect(await isSuspended("page")).toBe(true);
  });

  test("a reference to a CronJob stays suspended across a deploy", async () => {
    const { command } = jobsIn(site, OPERATED);
    const reference = (pauseAfterFailures: number) => ({
      ...inGit("refers"),
      spec: { cronJobRef: { name: "refers" }, pauseAfterFailures },
    });
    await helm(reference(1));
    expect(await command("suspend", "refers")).toBe("");
    await helm(reference(2));
    expect(await isSuspended("refers")).toBe(true);
  });
});
