/** `make bench-twin`: an ordinary fleet meets the events of a month, as plain CronJobs and taken over (../README.md#beside-a-cronjob). */
import "../world/stand-ins.ts";
import { parseArgs } from "node:util";

const { judge } = await import("./judge.ts");
const { drawPlan, RATES } = await import("./plan.ts");
const { play } = await import("./play.ts");
const { productOf } = await import("./product.ts");
const { detailsOf, reportOf } = await import("./report.ts");

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: "1" },
    days: { type: "string", default: "3" },
    release: { type: "string" },
    "retry-all": { type: "boolean", default: false },
    details: { type: "boolean", default: false },
  },
});

function numberOf(name: "seed" | "days"): number {
  const number = Number(values[name]);
  if (number > 0 && Number.isFinite(number)) return number;
  throw new Error(`--${name} is "${values[name]}". Write a number above 0.`);
}

// A simulated day costs about 20 seconds, most of them for runs that meet nothing. So the events of a month come in fewer days.
const days = numberOf("days");
const plan = drawPlan({
  seed: numberOf("seed"),
  jobs: 25,
  days,
  rates: RATES,
  roughness: 30 / days,
});
const product = await productOf(values.release, values["retry-all"]);
const plain = judge(plan, await play(plan));
const taken = judge(plan, await play(plan, product));
console.log(reportOf(plan, { plain, taken }));
if (values.details) {
  console.log(`\nCronJob:\n${detailsOf(plan, plain)}`);
  console.log(`Takeover:\n${detailsOf(plan, taken)}`);
}
