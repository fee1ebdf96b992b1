import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { keepAlive } from "../../src/web/pass.ts";

it("a socket stays while it answers pings, and is closed 50 seconds after its last answer", async () => {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const phone = new WebSocket(`ws://127.0.0.1:${port}`);
  const [[socket]] = await Promise.all([once(server, "connection"), once(phone, "open")]);
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => {
    vi.useRealTimers();
    phone.terminate();
    server.close();
  });
  keepAlive(socket);
  for (let i = 0; i < 3; i++) {
    vi.advanceTimersByTime(25_000);
    expect(socket.readyState).toBe(WebSocket.OPEN);
    await once(socket, "pong");
  }
  phone.pause();
  vi.advanceTimersByTime(50_000);
  expect(socket.readyState).toBe(WebSocket.CLOSING);
});
