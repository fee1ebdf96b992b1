/** Exit code 0 says that what was asked is done, or is going to be. */
import { describe, expect, it } from "vitest";
import { at, failAt, LEAVES_DOUBT, MINUTELY, openOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

describe("retry --all", () => {
  /** 12:01 has failed, and a trigger may have done the work of 12:02. */
  const withDoubt = (play: (w: World) => Promise<unknown>) =>
    withJobs({ load: MINUTELY }, async (w) => {
      await failAt(w, "load", [1, 2], 2);
      await w.ask("suspend load");
      await w.ask("trigger load --wait");
      await w.wait(10);
      expect(openOf(w, "load")).toEqual(["12:01 Failed", "12:02 InDoubt"]);
      await play(w);
    });

  it.each([
    "--all",
    "--all --wait",
    "--all --downstream",
    `--from ${at(1)} --to ${at(2)}`,
    `--run ${at(1)} --run ${at(2)}`,
  ])("requests the others, and fails for a time in doubt: %s", (flags) =>
    withDoubt(async (w) => {
      expect(await w.run(`retry load ${flags}`)).toMatchObject({
        code: 1,
        error: expect.stringContaining("1 scheduled time is not done"),
      });
      await w.wait();
      expect(openOf(w, "load")).toEqual(["12:02 InDoubt"]);
      expect(await w.run("retry load --all")).toMatchObject(LEAVES_DOUBT);
    }),
  );

  it("has the same exit code in a dry run", () =>
    withDoubt(async (w) => {
      expect((await w.run("retry load --all --dry-run")).code).toBe(1);
      await w.ask(`retry load --to ${at(1)} --dry-run`);
      await w.wait();
      expect(openOf(w, "load")).toHaveLength(2);
    }));

  it("succeeds for times that are under way, also for one in doubt", () =>
    withDoubt(async (w) => {
      w.pods("load", { seconds: 20 });
      await w.ask(`retry load --from ${at(1)} --to ${at(2)} --unfinished`);
      expect(await w.ask("retry load --all")).toContain("under way already for 2 open times");
      expect(await w.ask("retry load --all --wait")).toContain("done");
    }));

  it.each(["", " --wait"])(
    "fails for a named time that is given up, and not for a done one%s",
    (wait) =>
      withJobs({ load: MINUTELY }, async (w) => {
        await failAt(w, "load", [1, 2], 3);
        await w.ask(`skip load --run ${at(1)}`);
        expect((await w.run(`retry load --run ${at(1)} --run ${at(2)}${wait}`)).code).toBe(1);
        await w.wait();
        expect(await w.ask(`retry load --run ${at(2)} --run ${at(3)}${wait}`)).toContain(
          "nothing to retry",
        );
      }),
  );
});
