import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { expect, it, vi } from "vitest";
import { runProcess } from "../src/process.ts";
import { thisBuild } from "../src/version.ts";

it("the first log line names the build, and a --bind-address that is in use ends the process with one line that names the setting", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const address = `127.0.0.1:${(other.address() as AddressInfo).port}`;
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const code = await runProcess(["--redis=redis://127.0.0.1:1", `--bind-address=${address}`], {});
  const [first, ...lines] = write.mock.calls
    .flatMap(([text]) => String(text).trim().split("\n"))
    .map((line) => JSON.parse(line) as { msg: string });
  write.mockRestore();
  other.close();
  expect(code).toBe(1);
  expect(first).toMatchObject({ event: "Starting", ...thisBuild() });
  expect(lines).toHaveLength(1);
  expect(lines[0]?.msg).toMatch(`cannot serve metrics and health on ${address} (listen EADDRINUSE`);
  expect(lines[0]?.msg).toContain("choose another --bind-address");
});
