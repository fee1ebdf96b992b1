/** One job for each of three customers, and people who pause and rename them without knowing of each other. */
import { diceOf, type Dice } from "../plan.ts";

export const CUSTOMERS = ["acme", "globex", "initech"];
/** One step in each of these minutes, at most. */
export const MINUTES = 14;

export type CustomerStep = {
  /** Seconds after the begin. */
  at: number;
  /** Absent: all of them, by their label. */
  customer?: string;
  /** No replica runs meanwhile. */
  inOutage: boolean;
} & (
  | { do: "suspend"; note: string; inSeconds: number; forSeconds?: number }
  | { do: "resume"; note: string }
  /** `gap`: the new job comes so many seconds after the deletion of the old one, or before it. */
  | { do: "rename" | "rollBack" | "recreate"; gap: number }
  | { do: "fail" | "restart" }
);

export interface CustomerPlan {
  seed: number;
  customers: string[];
  steps: CustomerStep[];
}

function stepOf({ pick, chance, between }: Dice, minute: number): CustomerStep {
  const base = { at: 60 * minute + pick(5, 30, 59), inOutage: chance(0.15) };
  const customer = pick("acme", ...CUSTOMERS);
  const whose = { ...(chance(0.5) && { customer }), note: pick("deploy", "deploy", "unpaid") };
  const verb = pick(
    ...(["suspend", "suspend", "suspend", "resume", "resume"] as const),
    ...(["rename", "rename", "rollBack", "recreate", "fail", "restart"] as const),
  );
  if (verb === "resume") return { ...base, ...whose, do: verb };
  if (verb === "fail" || verb === "restart") return { ...base, customer, do: verb };
  if (verb !== "suspend") return { ...base, customer, do: verb, gap: pick(-8, -1, 0, 1, 8) };
  const end = chance(0.6) && { forSeconds: between(30, 240) };
  return { ...base, ...whose, ...end, do: verb, inSeconds: pick(0, 0, between(20, 180)) };
}

export function customerPlanOf(seed: number): CustomerPlan {
  const dice = diceOf(seed);
  const steps = Array.from({ length: MINUTES }, (_, minute) => stepOf(dice, minute));
  return { seed, customers: CUSTOMERS, steps: steps.filter(() => dice.chance(0.8)) };
}

export const smallerCustomers = (plan: CustomerPlan): CustomerPlan[] =>
  plan.steps.map((_, i) => ({ ...plan, steps: plan.steps.toSpliced(i, 1) }));
