/**
 * Loaded into a replica by `--import`: its connections to some ports go to others. So all replicas have the same list of Redis
 * nodes, as the nodes demand, and yet each one has proxies of its own.
 */
import { Socket } from "node:net";

const ports = JSON.parse(process.env["TEST_DETOURS"] ?? "{}") as Record<string, string>;
const connect = Reflect.get(Socket.prototype, "connect") as (...args: unknown[]) => Socket;

Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
  // `net.connect` passes its arguments as one list.
  const [options] = args.flat() as [{ port?: number } | undefined];
  const detour = ports[String(options?.port)];
  if (options !== undefined && detour !== undefined) options.port = Number(detour);
  return connect.apply(this, args);
};
