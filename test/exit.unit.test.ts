import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";

const EXIT = new URL("../src/base/exit.ts", import.meta.url).href;

it.each([
  ["succeeds", "return 0", 0],
  ["returns a code", "return 2", 2],
  ["never gets its answer", "await new Promise(() => {})", 1],
  [
    "throws, although it has timers and goes on after other rejections,",
    "process.on('unhandledRejection', () => {}); setInterval(() => {}, 1000); throw new Error('no')",
    1,
  ],
])("a program that %s ends with its code", async (_, body, code) => {
  const program = `import { exitWith } from "${EXIT}"; exitWith(async () => { ${body} })`;
  using child = spawn(process.execPath, ["--input-type=module", "-e", program], {
    stdio: "ignore",
  });
  expect(await once(child, "exit")).toEqual([code, null]);
});
