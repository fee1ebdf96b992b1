/** What can be said without a cluster; the rest is in test/chaos/application-mutex.test.ts. */
import { expect, test } from "vitest";
import { call } from "../../tools/lab/call.ts";

test.each([
  [[], "NAMESPACE/NAME is missing"],
  [["--redis=redis://127.0.0.1:1", "billing/books"], "Write it before the flags"],
  [["books"], '"books" is not NAMESPACE/NAME'],
  [["billing/books"], "exec deployment/lockedcron -- node lockedcron mutex-options billing/books"],
])("mutex-options %j says how to call it", async (argv, text) => {
  const { code, out, error } = await call(["mutex-options", ...argv]);
  expect({ code, out }).toEqual({ code: 2, out: "" });
  expect(error).toContain(text);
});
