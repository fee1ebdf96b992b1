import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

it.each([
  ["ioredis alone slows all strings down; if not, fast-strings.ts can go", "ioredis", "false"],
  ["the lock leaves them fast", "./src/lock/index.ts", "true"],
])("%s", (_, module, isFast) => {
  const code = `import("${module}").then(() => console.log(String(%HasFastProperties(String.prototype))))`;
  const output = execFileSync(process.execPath, ["--allow-natives-syntax", "--eval", code]);
  expect(String(output).trim()).toBe(isFast);
});
