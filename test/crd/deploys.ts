/** What a tool that waits for a deploy makes of a LockedCronJob, beside a CronJob. No node takes pods here. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { until } from "../../tools/until.ts";
import { itInAll } from "../harness/long.ts";
import {
  cronJob,
  LASTING,
  locked,
  NEVER,
  openSite,
  reference,
  templateOf,
  type Site,
} from "../takeover/site.ts";

/** Applies the objects, and waits for them. Rejects with the words of the tool. */
export type Deploy = (site: Site, release: string, objects: object[]) => Promise<unknown>;

const problems = async (site: Site) => (await site.command("list", "--problems")).out;
const MENDED = { jobTemplate: templateOf("app:2", {}) };

export function describeDeploys(tool: string, deploy: Deploy): void {
  let site: Site;
  beforeAll(async () => {
    site = await openSite(`deploys-${tool}`);
    await site.replica("a");
  });
  afterAll(() => site?.close());

  async function waitsFor(name: string, reason: string): Promise<void> {
    await until(`${name} exists`, () => site.get(name).catch(() => undefined));
    await site.says(name, "Reconciling", reason);
  }

  describe.concurrent(`a deploy by ${tool}`, () => {
    it("passes while the quota of Jobs is full, and the job shows that", async () => {
      const full = await openSite(`quota-${tool}`);
      try {
        await full.replica("a");
        await full.kubectl("create quota jobs --hard=count/jobs.batch=0");
        const spec = { schedule: NEVER, ...LASTING };
        await deploy(full, "app", [cronJob("native", spec), locked("ours", spec)]);
        expect(await full.says("ours", "Degraded", "TemplateRejected")).toContain("quota");
        expect(await problems(full)).toMatch(/ours.*TemplateRejected/);
        expect(await full.kubectl("get lcj ours")).toMatch(
          /DEGRADED +OPEN\n.*True.*TemplateRejected/,
        );
      } finally {
        await full.close();
      }
    });

    itInAll(
      "passes if Pod Security would refuse the pods, and the job shows the warning",
      async () => {
        const strict = await openSite(`restricted-${tool}`);
        try {
          await strict.kubectl(
            `label namespace ${strict.namespace} pod-security.kubernetes.io/enforce=restricted`,
          );
          await strict.replica("a");
          const spec = { schedule: NEVER, ...LASTING };
          await deploy(strict, "app", [
            locked("ours", spec),
            cronJob("taken", spec),
            reference("taken"),
          ]);
          for (const name of ["ours", "taken"]) {
            await strict.says(name, "TemplateAccepted", "TemplateDoubtful");
            const { out } = await strict.command("status", name, "-o", "short");
            expect(out).toMatch(/^Warning: .*PodSecurity\s+"restricted:latest"/ms);
          }
        } finally {
          await strict.close();
        }
      },
    );

    it("waits for a job in after that comes later", async () => {
      const second = locked("second", { after: [{ name: "first" }], ...LASTING });
      const deployed = deploy(site, "late", [second]);
      await waitsFor("second", "UpstreamNotFound");
      await site.create(locked("first", { schedule: NEVER, ...LASTING }));
      await deployed;
      expect(await problems(site)).not.toContain("second");
      await site.says("second", "TemplateAccepted", "TemplateTaken");
    });

    itInAll("waits for the CronJob of a reference that comes later", async () => {
      const deployed = deploy(site, "reference", [reference("taken")]);
      await waitsFor("taken", "CronJobNotFound");
      await site.create(cronJob("taken", { schedule: NEVER }));
      await deployed;
      expect(await problems(site)).not.toContain("taken");
    });

    itInAll("fails for a wrong template, and does not wait for its time limit", async () => {
      const pod = { restartPolicy: "Never", containers: [{ name: "No Name", image: "app:2" }] };
      const jobTemplate = { spec: { template: { spec: pod } } };
      await deploy(site, "typo", [locked("typo", { schedule: NEVER, ...LASTING })]);
      const wrong = deploy(site, "typo", [locked("typo", { schedule: NEVER, jobTemplate })]);
      await expect(wrong).rejects.toThrow(/status: .?Failed/);
    });

    itInAll("mends a template while a pod of the old one is pending", async () => {
      const both = (template: object) => {
        const spec = { schedule: "@every 5s", concurrencyPolicy: "Forbid", ...template };
        return [cronJob("native", spec), locked("pending", spec)];
      };
      await deploy(site, "pending", both(LASTING));
      await site.says("pending", "Degraded", "PodsPending");
      await deploy(site, "pending", both(MENDED));
      expect((await site.get("pending")).spec.jobTemplate).toMatchObject(MENDED.jobTemplate);
      expect(await problems(site)).toMatch(/^pending .*Unschedulable/m);
    });
  });
}
