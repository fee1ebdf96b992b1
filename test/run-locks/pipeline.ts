/** Jobs that work together, with real pods. */
import { describe, expect, it } from "vitest";
import { lockPrefix } from "../../tools/lab/lab.ts";
import { faultsOfNightly, mostReports, startNightly } from "../../tools/lab/nightly.ts";
import { until } from "../../tools/until.ts";
import { openScene, type Scene } from "./scene.ts";

export function pipeline(scene: () => Scene): void {
  describe("examples/nightly", () => {
    it("tries the import again, runs six reports in two slots, and then the summary", async () => {
      await using own = await openScene({ within: scene(), namespace: "nightly" });
      await using nightly = await startNightly(own.cluster, own.client, "nightly");
      const slots = async () => {
        const prefix = await lockPrefix(own.client);
        const keys = (await own.redis[0]!.command("KEYS", `${prefix}*nightly/db.*`)) as string[];
        const values = await Promise.all(keys.map((key) => own.inRedis(key)));
        // The other keys are marks.
        return values.filter((value) => value?.startsWith("report-"));
      };
      await until("Redis has both slots", slots, (holders) => new Set(holders).size === 2);
      await until("the summary has ended", () => nightly.isOver());
      const { changes } = nightly;
      expect(faultsOfNightly(changes)).toEqual([]);
      expect(mostReports(changes)).toBe(2);
      expect(changes.filter(({ name }) => name === "import").map(({ is }) => is)).toEqual([
        "starts",
        "fails",
        "starts",
        "succeeds",
      ]);
      await until("Redis has no slot", slots, (holders) => holders.length === 0);
    });
  });
}
