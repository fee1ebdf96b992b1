/** Requests to the API server through Headlamp. */
import { errorOfStatus, noAnswer, type KubeError } from "../../kube/errors.ts";
import type { Transport, TransportRequest } from "../../kube/transport/transport.ts";
import { bytesOf } from "../cluster/histories.ts";
import { addressOf, fetchOptions } from "../cluster/transport.ts";
import type { ApiProxy } from "./library.ts";

/** Headlamp makes the socket a moment later, and does not say when. */
const LOOK_AGAIN_MS = 10;
/** By then it has failed to make one. */
const PATIENCE_MS = 30_000;

/** @param onExpired called when the cluster no longer accepts the login */
export function createHeadlampTransport(
  proxy: ApiProxy,
  cluster: string,
  onExpired: () => void,
): Transport {
  const encoder = new TextEncoder();
  async function call(request: TransportRequest): Promise<unknown> {
    const options = { ...fetchOptions(request), cluster };
    return proxy.clusterRequest(addressOf(request), options).catch((error: unknown) => {
      if (isSignedOut(error as ApiError)) onExpired();
      throw kubeErrorOf(error as ApiError);
    });
  }
  return {
    call,
    stream(request, lane, reader) {
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const { signal } = request;
      let isOpen = false;
      const open = (): void => {
        if (isOpen) return;
        isOpen = true;
        reader.open?.(stop);
      };
      /** A log comes in base64, and a watch as text. */
      const take = (message: string): void => {
        open();
        void reader.data(lane === "logs" ? bytesOf(message) : encoder.encode(message));
      };
      const how = { cluster, reconnectOnFailure: false };
      const { cancel, getSocket } = proxy.stream(addressOf(request), take, how);
      const stop = (error: KubeError): void => {
        reject(error);
        cancel();
      };
      const onAbort = (): void => stop(noAnswer("Aborted", "the page cancelled it", "unknown"));
      signal?.addEventListener("abort", onAbort, { once: true });
      const end = (isWell: boolean): void => {
        if (isWell) return resolve();
        reject(lost(isOpen ? BROKEN : REFUSED));
        // Only a request tells whether the login is the cause. Each login may read this path.
        if (!isOpen && signal?.aborted !== true)
          call({ method: "GET", path: "/api" }).catch(() => {});
      };
      const until = performance.now() + PATIENCE_MS;
      const follow = (): void => {
        const socket = getSocket();
        if (socket === null) {
          if (performance.now() > until) stop(lost(REFUSED));
          else setTimeout(follow, LOOK_AGAIN_MS);
          return;
        }
        // Without a socket, the first one had no effect.
        if (signal?.aborted === true) return cancel();
        if (socket.readyState > WebSocket.OPEN) return end(isOpen);
        socket.addEventListener("close", ({ wasClean }) => end(wasClean));
        if (socket.readyState === WebSocket.OPEN) open();
        else socket.addEventListener("open", open);
      };
      follow();
      return promise.finally(() => signal?.removeEventListener("abort", onAbort));
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

type ApiError = Error & { status?: number };

/** When its cookie has expired, Headlamp sends no token at all. */
const isSignedOut = ({ message, status }: ApiError): boolean =>
  status === 401 || (status === 403 && message.includes('User "system:anonymous"'));

const kubeErrorOf = ({ message, status }: ApiError): KubeError =>
  errorOfStatus({ message }, status);

const BROKEN = "Headlamp has lost the connection to the cluster";
/** A browser does not tell why. */
const REFUSED = "the cluster has refused this, or Headlamp cannot reach it";

const lost = (why: string): KubeError => noAnswer("ConnectionLost", why, "unknown");
