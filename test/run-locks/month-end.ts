/** examples/month-end with real pods and PostgreSQL. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { DONE_UNTIL_ANNOTATION } from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import type { call } from "../../tools/lab/call.ts";
import { until } from "../../tools/until.ts";
import { openDatabase, type Database } from "./database.ts";
import type { Scene } from "./scene.ts";

const example = (file: string): string =>
  readFileSync(new URL(`../../examples/month-end/${file}`, import.meta.url), "utf8");

/** Each hour of October and November, with a clock change, and one hour on either side. */
const USAGE = `INSERT INTO usage (customer, used_at, amount)
  SELECT 'a', at, 1 FROM generate_series(timestamptz '2025-09-30 23:00+02', '2025-12-01 00:00+01', '1 hour') at`;

/** In the middle of its rows, October fails and November hangs, until the test removes the trouble. `offer` counts each committed try to book a row. */
const TROUBLE = `CREATE TABLE trouble AS VALUES (300), (1000);
  CREATE TABLE offer (usage_id bigint);
  CREATE FUNCTION disturb() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    WHILE EXISTS (SELECT FROM trouble WHERE column1 = NEW.usage_id) LOOP
      IF NEW.usage_id = 300 THEN RAISE 'the disk is full'; END IF;
      PERFORM pg_sleep(0.2);
    END LOOP;
    INSERT INTO offer VALUES (NEW.usage_id);
    RETURN NEW;
  END $$;
  CREATE TRIGGER disturb BEFORE INSERT ON booking FOR EACH ROW EXECUTE FUNCTION disturb()`;

/** A namespace with all that the example's jobs need. `usage` is the SQL that fills their table. */
const openBilling = (within: Scene, namespace: string, usage: string): Promise<Database> =>
  openDatabase(within, namespace, "billing", {
    sql: [example("schema.sql"), usage, TROUBLE].join(";"),
    manifests: example("bank-holidays.yaml").replace("lockedcron-system", namespace),
  });

/** The first days of seven months in a row, such as `2026-05-01`. The last one is over a month ago, so its third business day has passed. */
function pastMonths(): string[] {
  const now = new Date();
  return Array.from({ length: 7 }, (_, index) => {
    const first = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - 7 + index));
    return first.toISOString().slice(0, "2026-05-01".length);
  });
}

export function monthEnd(scene: () => Scene): void {
  describe("examples/month-end", () => {
    it("books each row once, through a failure, a drain, a backfill, a repair of all open months, and runs on the last business day", async () => {
      await using billing = await openBilling(scene(), "month-end", USAGE);
      const { own, postgres, kubectl, command, outcomes } = billing;
      const backfill = async (from: string): Promise<void> => {
        expect(
          await command(
            "backfill",
            "book",
            `--from=${from}`,
            "--to=2025-12-01",
            "--downstream",
            "--yes",
          ),
        ).toMatchObject({ code: 0 });
      };

      // No month comes due by itself, whichever day it is.
      const past = "  notAfter: 2025-12-31T00:00:00Z\n$&";
      await kubectl(["apply", "-f", "-"], example("billing.yaml").replace("  businessDays:", past));

      await backfill("2025-11-01");
      await outcomes("book", 1);
      await postgres.sql("DELETE FROM trouble WHERE column1 = 300");
      await until(
        "November hangs",
        () => postgres.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"),
        (rows) => rows !== "",
      );
      const node = own.nodeOf(await own.running("book")).name;
      await kubectl(["drain", node, "--pod-selector=lockedcron.io/name=book"]);
      await kubectl(["uncordon", node]);
      await postgres.sql("DELETE FROM trouble");
      expect(await outcomes("invoice", 2)).toEqual(["Succeeded", "Succeeded"]);
      expect(await outcomes("book", 4)).toEqual(["Failed", "Failed", "Succeeded", "Succeeded"]);
      // So the periods alone have kept the rows apart, and not the key.
      expect(await postgres.sql("SELECT count(*), count(DISTINCT usage_id) FROM offer")).toBe(
        "1465|1465",
      );

      await postgres.sql(
        "INSERT INTO usage (customer, used_at, amount) VALUES ('a', '2025-11-15', 1000)",
      );
      await backfill("2025-12-01");
      await outcomes("invoice", 3);
      expect(await postgres.sql("SELECT invoice_date, total FROM invoice ORDER BY 1")).toBe(
        "2025-11-01|745\n2025-12-01|1720",
      );

      // June and August fail for good, and July succeeds between them.
      await kubectl(["patch", "lcj", "book", "--type=merge", '-p={"spec":{"retry":null}}']);
      await postgres.sql(`TRUNCATE offer;
        INSERT INTO usage (customer, used_at, amount) VALUES ('a', '2025-06-15', 6), ('a', '2025-07-15', 7), ('a', '2025-08-15', 8);
        ALTER TABLE booking ADD CONSTRAINT closed CHECK (invoice_date NOT IN ('2025-07-01', '2025-09-01'))`);
      await command(
        "backfill",
        "book",
        "--from=2025-07-01T00:00:00+02:00",
        "--to=2025-09-01T00:00:00+02:00",
        "--downstream",
        "--yes",
      );
      await outcomes("invoice", 6);
      const check = (name: string) =>
        command("history", name, "--periods", "--check", "--from=2025-07-01", "--to=2025-09-01");
      expect(await check("book")).toMatchObject({
        code: 1,
        out: expect.stringContaining("3 periods: 2 Failed, 1 Done."),
      });

      await postgres.sql("ALTER TABLE booking DROP CONSTRAINT closed");
      const repair = () => command("retry", "book", "--all", "--downstream", "--wait");
      const results = [await repair(), await repair(), await check("book"), await check("invoice")];
      expect(results).toMatchObject([{ code: 0 }, { code: 0 }, { code: 0 }, { code: 0 }]);
      expect(await postgres.sql("SELECT count(*), count(DISTINCT usage_id) FROM offer")).toBe(
        "3|3",
      );
      expect(await postgres.sql("SELECT total FROM invoice ORDER BY invoice_date LIMIT 3")).toBe(
        "6\n7\n8",
      );

      // On the last business day, the rows of each hour arrive as they would. 31 August 2025 is a Sunday.
      const unbookedBy = async (
        name: string,
        variables: (text: string) => string,
      ): Promise<string> => {
        const [book = ""] = example("billing.yaml").split("---");
        await kubectl(
          ["apply", "-f", "-"],
          variables(book)
            .replace("name: book", `name: ${name}`)
            .replace("0 0 1 * *", "0 18 L * *")
            .replace("Following, offset: 2", "Preceding")
            .replace("  businessDays:", past),
        );
        await postgres.sql("TRUNCATE offer, booking, usage");
        const months = [
          ["2025-08", "2025-07-31 18:00+02", "2025-08-29 17:00+02", "2025-01-01"],
          // The calendar gets the day of the first run afterwards.
          ["2025-09", "2025-08-29 18:00+02", "2025-09-30 17:00+02", "2025-08-29"],
        ];
        for (const [index, [month, first, last, days]] of months.entries()) {
          await kubectl(["patch", "configmap", "bank-holidays", `-p={"data":{"days":"${days}"}}`]);
          await postgres.sql(
            `INSERT INTO usage (customer, used_at, amount) SELECT 'a', generate_series(timestamptz '${first}', '${last}', '1 hour'), 1`,
          );
          await command("backfill", name, `--from=${month}`, `--to=${month}`, "--yes");
          expect((await outcomes(name, index + 1)).at(-1)).toBe("Succeeded");
        }
        expect(await postgres.sql("SELECT count(*) - count(DISTINCT usage_id) FROM offer")).toBe(
          "0",
        );
        return postgres.sql(
          "SELECT count(*) FROM usage WHERE id NOT IN (SELECT usage_id FROM booking)",
        );
      };
      expect(await unbookedBy("unmoved", (text) => text)).toBe("48");
      expect(
        await unbookedBy("moved", (text) =>
          text
            .replaceAll("PREVIOUS_TIME", "PREVIOUS_MOVED_TIME")
            .replace("SCHEDULED_TIME", "MOVED_TIME"),
        ),
      ).toBe("0");
    });

    it("passes --check for just the months that its table has, after a skip, an edit and a failure", async () => {
      const [begin, ...dates] = pastMonths();
      const [, skipped, afterSkipped, dropped, afterDropped, last] = dates;
      const daily = `INSERT INTO usage (customer, used_at, amount)
        SELECT 'a', generate_series(timestamptz '${begin} 12:00Z', '${last} 00:00Z', '24 hours'), 1`;
      await using billing = await openBilling(scene(), "month-proof", daily);
      const { own, postgres, kubectl, command } = billing;
      const edit = (spec: object): Promise<string> =>
        kubectl(["patch", "lcj", "book", "--type=merge", `-p=${JSON.stringify({ spec })}`]);
      const ledgerHas = (text: string): Promise<string> =>
        until(
          `the ledger has ${text}`,
          () => kubectl(["get", "ledgers", "-o=jsonpath={.items[*].spec.contents}"]),
          (contents) => contents.includes(text),
        );
      const check = (from = "", to = from): ReturnType<typeof call> =>
        command("history", "book", "--periods", "--check", `--from=${from}`, `--to=${to}`);

      /** A date stands for the month before it. `offer` also shows a second try to book a row, which the key would hide. */
      async function expectLacking(expected: (string | undefined)[]): Promise<void> {
        const rows =
          await postgres.sql(`SELECT DISTINCT to_char(used_at + interval '1 month', 'YYYY-MM-01') FROM usage
          WHERE id NOT IN (SELECT usage_id FROM booking) OR (SELECT count(*) FROM offer WHERE usage_id = id) <> 1 ORDER BY 1`);
        const lacking = rows.split("\n").filter(Boolean);
        expect(lacking).toEqual(expected);
        for (const date of dates) {
          const { code, out, error } = await check(date);
          expect(code, `${date}\n${out}${error}`).toBe(lacking.includes(date) ? 1 : 0);
        }
        const whole = await check(dates[0], last);
        expect(whole.code, `all months\n${whole.out}`).toBe(lacking.length > 0 ? 1 : 0);
      }

      // The first month hangs, so that the others wait. The runs after the skipped and the dropped month fail.
      await postgres.sql(`INSERT INTO trouble VALUES (1);
        ALTER TABLE booking ADD CONSTRAINT after_skip CHECK (invoice_date <> '${afterSkipped}');
        ALTER TABLE booking ADD CONSTRAINT after_edit CHECK (invoice_date <> '${afterDropped}')`);
      // As after a migration, the job resumes with the months that its CronJob has not run.
      const book = parseAllDocuments(example("billing.yaml"))[0]!.toJS() as LockedCronJob;
      book.metadata.annotations = { [DONE_UNTIL_ANNOTATION]: `${begin}T00:00:00Z` };
      Object.assign(book.spec, { suspend: true, retry: undefined, notAfter: `${last}T12:00:00Z` });
      await kubectl(["apply", "-f", "-"], JSON.stringify(book));
      await ledgerHas('"suspended":true');
      await edit({ suspend: false });
      await own.running("book");

      expect(await command("skip", "book", `--run=${skipped}`)).toMatchObject({
        code: 0,
        error: "",
      });
      const months = dates
        .filter((date) => date !== dropped)
        .map((date) => new Date(date).getUTCMonth() + 1);
      const schedule = `0 0 1 ${months.join()} *`;
      await edit({ schedule });
      await ledgerHas(schedule);
      await expectLacking(dates);

      await postgres.sql("DELETE FROM trouble");
      // The edit has opened the dropped month, and the one that waited before it.
      await until(
        "three runs have ended",
        async () => (await command("history", "book", "-o", "csv")).out,
        (csv) => csv.match(/,(Succeeded|Failed),/g)?.length === 3,
      );
      await expectLacking([skipped, afterSkipped, dropped, afterDropped]);

      await postgres.sql("ALTER TABLE booking DROP CONSTRAINT after_skip");
      expect(await command("retry", "book", "--all", "--wait")).toMatchObject({ code: 1 });
      await expectLacking([afterDropped]);

      await postgres.sql("ALTER TABLE booking DROP CONSTRAINT after_edit");
      expect(await command("retry", "book", "--all", "--wait")).toMatchObject({ code: 0 });
      await expectLacking([]);
    });
  });
}
