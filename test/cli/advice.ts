import { call } from "../../tools/lab/call.ts";

/**
 * Runs the command that `status` advises for this purpose, as it is printed.
 * @param job its name, and the flags for its cluster and namespace
 */
export async function followAdvice(purpose: string, ...job: string[]) {
  const { out } = await call(["status", ...job, "-o", "short"], "", Date.now);
  const advice = new RegExp(`To ${purpose}:\\s+lockedcron (.*)`).exec(out)?.[1];
  if (advice === undefined) throw new Error(`no advice to ${purpose} in: ${out}`);
  return call(advice.split(" "), "", Date.now);
}
