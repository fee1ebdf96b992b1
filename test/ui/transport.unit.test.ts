import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { afterEach, expect, it, vi } from "vitest";
import { WebSocketServer } from "ws";
import { createPageTransport, ENDED, linkByToken } from "../../src/ui/cluster/transport.ts";

afterEach(() => void vi.unstubAllGlobals());

it("asks nothing more after lockedcron ui has ended: another program may have its port", async () => {
  let asked = 0;
  const server = new WebSocketServer({ port: 0, handleProtocols: () => "lockedcron" });
  server.on("connection", (socket) => {
    asked++;
    socket.send("", () => socket.terminate());
  });
  await once(server, "listening");
  vi.stubGlobal("location", { href: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
  vi.stubGlobal("fetch", () => Promise.resolve(Response.json({ forged: ++asked })));
  const transport = createPageTransport(linkByToken("token"));
  const request = { method: "GET", path: "/api/v1/pods" };
  const watch = () => transport.stream(request, "watches", { data: () => undefined });
  for (const ask of [watch, watch, () => transport.call(request)]) {
    await expect(ask()).rejects.toMatchObject({ reason: ENDED });
  }
  expect(asked).toBe(1);
  server.close();
});
