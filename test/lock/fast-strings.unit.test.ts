import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

// ioredis has a class that extends String. Unless it undoes the effect, V8 inlines no method of any string in the process.
it("the lock leaves strings fast", () => {
  const code = `import("./src/lock/index.ts").then(() => console.log(String(%HasFastProperties(String.prototype))))`;
  const output = execFileSync(process.execPath, ["--allow-natives-syntax", "--eval", code]);
  expect(String(output).trim()).toBe("true");
});
