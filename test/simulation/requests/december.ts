/** A daily job, and the days of the December before its creation. */
import type { World } from "./world.ts";

export const bill = { schedule: "0 2 * * *" };
export const after = (...names: string[]) => ({ after: names.map((name) => ({ name })) });
export const date = (day: number) => `2026-12-${String(day).padStart(2, "0")}`;
export const days = (from: number, to = from) =>
  `--from ${date(from)}T00:00:00Z --to ${date(to)}T23:59:59Z`;
export const runOf = (day: number) => `--run ${date(day)}T02:00:00Z`;
export const daysOf = (w: World, name = "bill") =>
  w.times(name).map((time) => Number(time.slice(3, 5)));
export const states = (w: World, name = "bill") =>
  w
    .requests(name)
    .map(({ id, state }) => `${id} ${state}`)
    .toSorted();

export async function failDays(w: World, last: number) {
  w.pods("bill", { fails: true });
  await w.ask(`backfill bill ${days(1, last)} --id failed --yes`);
  await w.wait();
  w.pods("bill", { seconds: 20 });
}
