/** `lockedcron migrate` for many CronJobs, and by reference. */
import { describe, expect, inject, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { HOLD_ANNOTATION } from "../../src/api/names.ts";
import { markOf } from "../../src/domain/objects/move-mark.ts";
import { undefinedIfGone } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { WAITING } from "../../tools/lab/minutes.ts";
import { until } from "../../tools/until.ts";
import { cronJobs, lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { operatorIn } from "./operated.ts";

const NAMESPACE = "migrate-many";
const site = operatorIn(NAMESPACE);

const HELM = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };

const RETRY = { limit: 6, delaySeconds: 10 };
const WRITES = "writes retry: { limit: 6, delaySeconds: 10 }";

const migrate = (...argv: string[]) => site.command("migrate", ...argv, "-n", NAMESPACE);
const keyOf = (name: string) => ({ namespace: NAMESPACE, name });
const locked = (name: string) => undefinedIfGone(site.admin.get(lockedCronJobs, keyOf(name)));
const edit = (name: string, body: object) =>
  site.admin.patch(lockedCronJobs, keyOf(name), { type: "merge", body });

async function create(
  name: string,
  labels: Record<string, string>,
  { namespace = NAMESPACE, finalizers = [] as string[] } = {},
) {
  const object = manifest((m) => {
    m.metadata = { name, labels, finalizers };
    m.spec.schedule = WAITING;
  });
  await site.admin.create(cronJobs, objectOf(cronJobs, object, namespace));
}

const cellsOf = (table: string): string[][] =>
  table
    .split("\n")
    .slice(1, -2)
    .map((line) => line.split(/ {3,}/));

describe.concurrent("migrate", () => {
  test("moves all that it can, each by its way, and back, and can be repeated", async () => {
    const team = { team: "all" };
    await create("all-by-hand", team);
    await create("all-deleted", team, { finalizers: ["example.com/hold"] });
    await site.admin.delete(cronJobs, keyOf("all-deleted"));
    await create("all-of-helm", { ...team, ...HELM });
    await create("all-of-operator", {
      ...team,
      "app.kubernetes.io/part-of": "lockedcron",
      "app.kubernetes.io/component": "credentials",
    });
    await create("all-other-team", { team: "other" });

    const trial = await migrate("-l", "team=all", "--dry-run");
    expect(trial.code).toBe(1);
    expect(cellsOf(trial.out)).toEqual([
      [
        NAMESPACE,
        "all-by-hand",
        "-",
        "copy",
        "runs may overlap",
        `create a LockedCronJob, suspend the CronJob; ${WRITES}`,
      ],
      [
        NAMESPACE,
        "all-deleted",
        "-",
        "copy",
        "runs may overlap",
        expect.stringMatching(/^cannot be moved: .* is being deleted/),
      ],
      [
        NAMESPACE,
        "all-of-helm",
        "Helm",
        "reference",
        "runs may overlap",
        `create a LockedCronJob; ${WRITES}`,
      ],
    ]);
    expect(await locked("all-by-hand")).toBeUndefined();

    const first = await migrate("-l", "team=all");
    expect(first).toEqual({
      code: 1,
      out: expect.stringContaining("\n2 moved, 0 moved already, 1 failed."),
      error: expect.stringMatching(/^\[\d\/3\] migrate-many\/all-deleted: failed: /),
    });
    expect((await locked("all-by-hand"))?.spec).toMatchObject({
      schedule: WAITING,
      suspend: false,
      retry: RETRY,
    });
    const reference = await locked("all-of-helm");
    expect(reference?.spec.cronJobRef).toEqual({ name: "all-of-helm" });
    expect(reference?.metadata.labels).toEqual(team);
    expect((await site.admin.get(resources.takeovers, keyOf("all-of-helm"))).spec.holder).toBe(
      "all-of-helm",
    );
    expect((await migrate("-l", "team=all")).out).toContain("0 moved, 2 moved already, 1 failed.");

    expect((await migrate("all-by-hand", "--by=reference")).error).toMatch(
      /--back, then kubectl delete/,
    );
    expect((await migrate("all-of-helm", "--by=copy")).error).toMatch(/For a copy, run .* --back/);

    expect(await migrate("-l", "team=all", "--back")).toEqual({
      code: 0,
      out: expect.not.stringContaining("retry"),
      error: "",
    });
    expect(await locked("all-of-helm")).toBeUndefined();
    // The ended hold stays until the operator has deleted the Takeover, which the command does not wait for.
    const { metadata } = await until(
      "the hold is removed",
      () => site.admin.get(cronJobs, keyOf("all-of-helm")),
      (one) => one.metadata.annotations?.[HOLD_ANNOTATION] === undefined,
    );
    expect(metadata.generation).toBe(1);
    expect((await site.admin.get(cronJobs, keyOf("all-by-hand"))).spec.suspend).toBe(false);
    expect(await migrate("-l", "team=all", "--back")).toMatchObject({
      code: 0,
      out: expect.stringContaining("0 moved, 1 moved already"),
    });
    expect(await migrate("all-of-helm", "--back")).toMatchObject({ code: 0, error: "" });
    expect(await migrate("all-of-helm", "--by=reference")).toMatchObject({ code: 0, error: "" });
  });

  test("prints manifests that git can apply, before and after the move", async () => {
    await create("git", { team: "git", answer: "no", ...HELM });
    const print = async (): Promise<string> =>
      (await migrate("-l", "team=git", "--dry-run", "-o", "yaml")).out;
    const before = await print();
    expect(parseAllDocuments(before, { version: "1.1" }).map((one) => one.toJS())).toEqual([
      {
        apiVersion: lockedCronJobs.apiVersion,
        kind: lockedCronJobs.kind,
        metadata: { ...keyOf("git"), labels: { team: "git", answer: "no" } },
        spec: { cronJobRef: { name: "git" }, retry: RETRY },
      },
    ]);
    await migrate("git", "--by=reference");
    const after = await print();
    expect(await call(["lint", "--strict", "-"], after)).toMatchObject({ code: 0, out: "" });
    const cluster = await openCluster(inject("cluster").name);
    const stdin = after.replace("team: git", "team: new");
    await cluster.kubectl(["apply", "--server-side", "-f", "-"], { stdin });
    expect((await locked("git"))?.metadata.labels?.team).toBe("new");
  });

  test("--back keeps a paused reference paused, and says what is lost", async () => {
    await create("paused", { ...HELM, "app.kubernetes.io/instance": "paused" });
    await migrate("paused", "--by=reference");
    await edit("paused", { spec: { suspend: true, lock: { mutexes: ["db"] } } });
    const flags = ["-l", "app.kubernetes.io/instance=paused", "--back"];
    expect(cellsOf((await migrate(...flags, "--dry-run")).out)[0]?.at(-1)).toBe(
      "suspend the CronJob, delete the LockedCronJob with its history; loses spec.lock",
    );
    expect((await migrate("paused", "--back", "--dry-run")).out).toContain("with its history");
    expect(await migrate(...flags)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/spec\.lock: .*with its history.*remove it there/s),
    });
    expect((await site.admin.get(cronJobs, keyOf("paused"))).spec.suspend).toBe(true);
    expect(await locked("paused")).toBeUndefined();
  });

  test("--back of a second reference leaves the CronJob to the first one", async () => {
    await create("shared", {});
    await migrate("shared", "--by=reference");
    const spec = { cronJobRef: { name: "shared" }, suspend: true };
    await site.admin.create(lockedCronJobs, { metadata: keyOf("shared-too"), spec });
    await until("it is seen", async () =>
      JSON.stringify((await locked("shared-too"))?.status).includes("CronJobInUse"),
    );
    expect((await migrate("shared-too", "--back")).out).toContain("Another LockedCronJob keeps");
    expect(await locked("shared-too")).toBeUndefined();
    expect((await site.admin.get(cronJobs, keyOf("shared"))).spec.suspend).toBe(false);

    // It has never run, and its status says so again.
    await migrate("shared", "--back");
    expect((await site.admin.get(cronJobs, keyOf("shared"))).status).toEqual({});
  });

  test("--back ends what was interrupted, also under another name, or without the CronJob", async () => {
    await create("halfway", {});
    for (const [name, target] of [
      ["own-name", "halfway"],
      ["dangling", "gone"],
    ] as const) {
      const object = { metadata: { name }, spec: { cronJobRef: { name: target } } };
      await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, NAMESPACE));
    }
    expect(await migrate("halfway")).toMatchObject({ code: 0, error: "" });
    await edit("own-name", { metadata: { annotations: markOf("back") }, spec: { suspend: true } });
    expect((await migrate("halfway")).error).toMatch(/migrate own-name -n .* --back/);
    for (const name of ["halfway", "dangling"]) {
      expect(await migrate(name, "--back")).toMatchObject({ code: 0, error: "" });
    }
    expect([await locked("own-name"), await locked("dangling"), await locked("halfway")]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect((await site.admin.get(cronJobs, keyOf("halfway"))).spec.suspend).toBe(false);
  });

  test("names the right that is missing, in each namespace, before it changes anything", async () => {
    const cluster = await openCluster(inject("cluster").name);
    const other = `${NAMESPACE}-other`;
    await cluster.kubectl(["create", "namespace", other]);
    const reader = ["--verb=get,list", "--resource=cronjobs,lockedcronjobs"];
    await cluster.kubectl(["create", "clusterrole", other, ...reader]);
    await cluster.kubectl([
      "create",
      "clusterrolebinding",
      other,
      `--clusterrole=${other}`,
      `--user=${other}`,
    ]);
    const { path } = await cluster.userKubeconfig({ user: other });
    const read = (...argv: string[]) =>
      call(["migrate", ...argv, "--kubeconfig", path], "", Date.now);
    for (const namespace of [NAMESPACE, other])
      await create("rights", { team: other }, { namespace });
    const { code, out } = await read("-A", "-l", `team=${other}`, "--dry-run");
    expect([code, ...cellsOf(out).map((cells) => cells.at(-1))]).toEqual([
      1,
      ...[NAMESPACE, other].map((one) =>
        expect.stringContaining(`may not create lockedcronjobs in namespace ${one}.`),
      ),
    ]);
    expect(await read("rights", "-n", other, "--dry-run")).toMatchObject({
      code: 0,
      error: expect.stringContaining("Warning: you may not"),
    });
  });
});
