/** examples/recipes with real pods and PostgreSQL. test/simulation/requests/recipes.sim.test.ts has their outages. */
import { readFileSync } from "node:fs";
import { chmod, mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { run } from "../../tools/cluster/run.ts";
import { openDatabase, type Database } from "./database.ts";
import { binDir } from "./postgres-server.ts";
import type { Scene } from "./scene.ts";

const recipe = (file: string): string =>
  readFileSync(new URL(`../../examples/recipes/${file}`, import.meta.url), "utf8");

/** The recipe is suspended, so that only the test starts runs, whatever the time of day is. */
const openRecipe = (within: Scene, name: string): Promise<Database> =>
  openDatabase(within, `recipe-${name}`, "database", {
    sql: recipe("schema.sql"),
    manifests: recipe(`${name}.yaml`).replace("  schedule:", "  suspend: true\n$&"),
  });

export function recipes(scene: () => Scene): void {
  describe.concurrent("examples/recipes", () => {
    it("the backup writes a dump that can be restored, and only then deletes the oldest", async () => {
      await using database = await openRecipe(scene(), "backup");
      const { own, postgres, kubectl, command, outcomes } = database;
      const dir = join(own.cluster.dir, "dumps");
      await mkdir(dir);
      await chmod(dir, 0o777);
      const old = Array.from({ length: 14 }, (_, index) => `2020-01-${10 + index}T020000Z.dump`);
      for (const file of old) await writeFile(join(dir, file), "");
      const volume = {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name: "dumps" },
        spec: {
          accessModes: ["ReadWriteOnce"],
          capacity: { storage: "10Gi" },
          claimRef: { namespace: "recipe-backup", name: "dumps" },
          hostPath: { path: dir },
        },
      };
      await kubectl(["apply", "-f", "-"], JSON.stringify(volume));
      await postgres.sql("INSERT INTO purchase VALUES ('a', '2025-01-01', 7)");
      const connectTo = (name: string) =>
        kubectl(["patch", "secret", "database", `-p={"stringData":{"PGDATABASE":"${name}"}}`]);
      const dumps = async () => (await readdir(dir)).filter((file) => file.endsWith(".dump"));

      // A try would come after ten minutes.
      await kubectl(["patch", "lcj", "backup", "--type=merge", '-p={"spec":{"retry":null}}']);
      await connectTo("missing");
      await command("trigger", "backup");
      expect(await outcomes("backup", 1)).toEqual(["Failed"]);
      expect(await dumps()).toEqual(old);

      await connectTo("postgres");
      await command("trigger", "backup");
      expect(await outcomes("backup", 2)).toEqual(["Failed", "Succeeded"]);
      const kept = await dumps();
      const newest = kept.pop() ?? "";
      expect(kept).toEqual(old.slice(1));

      await postgres.sql("DROP TABLE purchase, session, daily_invoice");
      const server = `host=127.0.0.1 port=${postgres.port} user=postgres`;
      await run(join(await binDir(), "pg_restore"), ["-d", server, join(dir, newest)]);
      expect(await postgres.sql("SELECT customer, amount FROM purchase")).toBe("a|7");
    });

    it("the billing run bills each hour once, through a clock change, failures, a retry and a correction", async () => {
      await using database = await openRecipe(scene(), "billing");
      const { postgres, command, outcomes } = database;
      await postgres.sql(`INSERT INTO purchase
        SELECT 'a', generate_series(timestamptz '2025-10-20', '2025-10-30', '1 hour'), 1;
        ALTER TABLE daily_invoice ADD CONSTRAINT closed CHECK (total <> 24)`);
      const totals = () => postgres.sql("SELECT total FROM daily_invoice ORDER BY period_end");

      await command("backfill", "billing", "--from=2025-10-26", "--to=2025-10-27", "--yes");
      expect(await outcomes("billing", 2)).toEqual(["Failed", "Succeeded"]);
      await postgres.sql("ALTER TABLE daily_invoice DROP CONSTRAINT closed");
      expect(await command("retry", "billing", "--all", "--wait")).toMatchObject({ code: 0 });
      expect(await totals()).toBe("24\n25");

      // The second one belongs to the next night.
      await postgres.sql(`INSERT INTO purchase VALUES
        ('a', '2025-10-27 01:49+01', 100), ('a', '2025-10-27 01:59+01', 1000)`);
      await command("backfill", "billing", "--from=2025-10-27", "--to=2025-10-28", "--yes");
      expect((await outcomes("billing", 5)).at(-1)).toBe("Succeeded");
      expect(await command("trigger", "billing", "--wait")).toMatchObject({ code: 1 });
      expect(await totals()).toBe("24\n125\n1024");
    });

    it("the clean-up deletes all that has expired in one run", async () => {
      await using database = await openRecipe(scene(), "cleanup");
      const { postgres, command } = database;
      await postgres.sql(`INSERT INTO session VALUES
        ('old', now() - interval '3 days'), ('new', now()), ('valid', now() + interval '1 day')`);
      expect(await command("trigger", "cleanup", "--wait")).toMatchObject({ code: 0 });
      expect(await postgres.sql("SELECT id FROM session")).toBe("valid");
    });
  });
}
