/** spec.notAfter on the first job of a pipeline. */
import { expect, it } from "vitest";
import { problemOf } from "../../../src/client/view/problem.ts";
import { isRetired } from "../../../src/domain/objects/retired.ts";
import { withJobs, type World } from "./world.ts";

const NAMES = ["load", "sum", "mail", "own"];
const pipeline = (load: object) => ({
  load,
  sum: { after: [{ name: "load" }] },
  mail: { after: [{ name: "sum" }] },
  own: { after: [{ name: "load" }], schedule: "0 * * * *" },
});
const retired = (w: World) => NAMES.filter((name) => isRetired(w.get(name)));
const problems = (w: World) =>
  NAMES.flatMap((name) => problemOf(w.get(name), w.stage.time.now) ?? []);

it("the jobs that inherit a schedule are retired with it, until it goes on", () =>
  withJobs(pipeline({ schedule: "*/2 * * * *", notAfter: "2027-01-14T12:03:00Z" }), async (w) => {
    await w.until("12:01:00");
    expect(retired(w)).toEqual([]);
    await w.until("12:05:00");
    expect([w.times("mail"), retired(w), problems(w)]).toEqual([
      ["12:02"],
      ["load", "sum", "mail"],
      [],
    ]);
    expect(await w.ask("status mail -o short")).toMatch(/^team\/mail: No further runs\n/);
    await w.ask("suspend mail");
    await w.wait(5);
    expect(retired(w)).toContain("mail");
    w.edit("load", { notAfter: null });
    await w.wait(10);
    expect(retired(w)).toEqual([]);
  }));

it("a mistyped date of the first job retires no job", () =>
  withJobs(pipeline({ schedule: "0 2 31 4 *" }), async (w) => {
    await w.wait();
    expect([retired(w), problems(w)]).toEqual([[], ["NeverFires", "NeverFires", "NeverFires"]]);
  }));
