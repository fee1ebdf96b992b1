/** Nodes that are cut off or deleted; what a zombie writes from there, a real PostgreSQL refuses by the example's fencing. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import type { LockedCronJob } from "../../src/api/types.ts";
import { KUBECTL_PATIENCE } from "../../tools/cluster/lifecycle.ts";
import { until } from "../../tools/until.ts";
import { psqlImage, startPostgres } from "./postgres-server.ts";
import { held, NAMESPACE, violations, type Scene } from "./scene.ts";
import type { SeenPod, SeenRun } from "./seen.ts";

const EXAMPLE = fileURLToPath(new URL("../../examples/fencing/postgres.yaml", import.meta.url));
const [interest, fees] = parseAllDocuments(readFileSync(EXAMPLE, "utf8")).map(
  (document) => document.toJS() as LockedCronJob,
) as [LockedCronJob, LockedCronJob];

/** Books again and again, and tells each time what came of it: what the zombie of a real program does. After a success it waits to be released. */
const stubborn = (script: string): string => `
while :; do
${script}
code=$?
psql -q -c "INSERT INTO tried VALUES ('$LOCKEDCRON_RUN_ID', $code)"
while test $code = 0 && ! test -e /gate/open; do sleep 0.3; done
sleep 1
done`;

/** psql ended because of an error in its script: the database has refused it. */
const REFUSED = 3;

export function nodesLost(scene: () => Scene): void {
  const kubectl = (...args: string[]) =>
    scene().cluster.kubectl(["--namespace", NAMESPACE, ...args]);

  describe("while a node is cut off", () => {
    it("the lock of a run there stays, though its Job is deleted, until the node confirms that its pod is gone", async () => {
      const run = await scene().begin("unreachable", { job: { backoffLimit: 0 } });
      const pod = await scene().running("unreachable");
      const node = scene().nodeOf(pod);
      await node.cutOff();
      await kubectl("delete", "job", run.run.jobName, "--wait=false");
      await kubectl("wait", "--for=delete", `job/${run.run.jobName}`, KUBECTL_PATIENCE);
      await until("its pod is told to go", () => pod.object.metadata.deletionTimestamp);
      await held(scene(), run);
      await node.heal();
      expect(await violations(scene(), "unreachable")).toEqual([]);
    });

    it("a run there that was force-deleted can book nothing once another has", async () => {
      // The host's end of the cable that all nodes hang on.
      const host = (scene().cluster.nodes[0]?.address ?? "").replace(/\d+$/, "254");
      await using postgres = await startPostgres(host);
      await scene().cluster.loadImage(await psqlImage());
      await postgres.sql(
        `CREATE TABLE book (id text PRIMARY KEY, entries bigint NOT NULL, token bigint NOT NULL);
         CREATE TABLE entry (job text, scheduled_time timestamptz, token bigint NOT NULL, PRIMARY KEY (job, scheduled_time));
         CREATE TABLE tried (run_id text, code int);
         INSERT INTO book VALUES ('main', 0, 0)`,
      );
      const connection = Object.entries({
        PGHOST: host,
        PGPORT: postgres.port,
        PGUSER: "postgres",
        PGDATABASE: "postgres",
      }).map(([name, value]) => `--from-literal=${name}=${value}`);
      await kubectl("create", "secret", "generic", "books", ...connection);
      const booked = async (token: number) =>
        (await postgres.sql(`SELECT count(*) FROM entry WHERE token = ${token}`)) === "1";
      const tried = async (id: string, code: number) =>
        (await postgres.sql(
          `SELECT count(*) FROM tried WHERE run_id = '${id}' AND code = ${code}`,
        )) !== "0";

      const { run } = await scene().beginOnce(exampleOf(interest, stubborn));
      const zombie = await scene().running("interest");
      await until("it has booked", () => tried(run.runId, 0));
      // Else the unique index would refuse it, whatever its token.
      await postgres.sql("DELETE FROM entry");
      const node = scene().nodeOf(zombie);
      // ORDER: before it is cut off. Until it is seen to be so, the next run's pod might be sent there and wait for ever.
      await kubectl("cordon", node.name);
      await node.cutOff();
      await kubectl("delete", "job", run.jobName, "--wait=false");
      await kubectl("delete", "pod", zombie.object.metadata.name, "--force", "--grace-period=0");
      await scene().over("interest");

      const next = await scene().beginOnce(exampleOf(fees));
      await until("another run has booked", () => booked(next.run.token));
      expect(next.run.token).toBeGreaterThan(run.token);
      // ORDER: a kubelet that hears of the deletion kills the zombie within seconds, perhaps before it has tried.
      node.kubelet.pause();
      await node.heal();
      await scene().release("interest");
      await until("the zombie was refused", () => tried(run.runId, REFUSED)).finally(() =>
        node.kubelet.resume(),
      );
      await kubectl("uncordon", node.name);
      expect(await booked(run.token)).toBe(false);
      expect(await postgres.sql("SELECT entries, token FROM book")).toBe(`2|${next.run.token}`);
    });

    it("and deleted, the lock of a run there stays until its pod is taken away", async () => {
      const { run, pod } = await loseNode(scene());
      await held(scene(), run);
      // What the cluster's collector of such pods does after a minute: nodes-lost.soak.ts waits for it.
      await kubectl("delete", "pod", pod.object.metadata.name, "--force", "--grace-period=0");
      expect(await violations(scene(), "nodeless")).toEqual([]);
    });
  });
}

/** Begins the run `nodeless`, cuts its node off and deletes the node's object. */
export async function loseNode(scene: Scene): Promise<{ run: SeenRun; pod: SeenPod }> {
  const run = await scene.begin("nodeless", { job: { backoffLimit: 0 } });
  const pod = await scene.running("nodeless");
  const node = scene.nodeOf(pod);
  await node.cutOff();
  await scene.cluster.kubectl(["delete", "node", node.name]);
  return { run, pod };
}

/** As it is, but for the namespace and what `change` does to its script. */
function exampleOf(object: LockedCronJob, change = (script: string) => script): LockedCronJob {
  const copy = structuredClone(object);
  copy.metadata.namespace = NAMESPACE;
  for (const container of copy.spec.jobTemplate!.spec.template.spec.containers)
    container["args"] = (container["args"] as string[]).map(change);
  return copy;
}
