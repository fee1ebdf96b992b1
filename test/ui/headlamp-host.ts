/** What Headlamp is for a plugin: `pluginLib`, a menu, and a place for the page that was chosen. */
import { createElement, render } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { ApiProxy } from "../../src/ui/headlamp/library.ts";

const ApiProxy: ApiProxy = {
  async clusterRequest(path, { cluster, ...options }) {
    const answer = await fetch(`/clusters/${cluster}${path}`, options);
    if (answer.ok) return answer.json();
    const { message } = (await answer.json()) as { message: string };
    const error = new Error(`${answer.statusText} - ${message}`);
    throw Object.assign(error, { status: answer.status });
  },
  stream(path, onMessage, { cluster }) {
    let socket: WebSocket | null = null;
    // It reads its settings first.
    setTimeout(() => {
      socket = new WebSocket(`/clusters/${cluster}${path}`, ["base64.binary.k8s.io"]);
      socket.addEventListener("message", ({ data }) => onMessage(data as string));
    });
    return { cancel: () => socket?.close(), getSocket: () => socket };
  },
};

/** React's Router hears of the Back button, and of the links of Headlamp. */
function useLocation(): object {
  const [place, setPlace] = useState({});
  useEffect(() => {
    const changed = (): void => setPlace({});
    addEventListener("popstate", changed);
    return () => removeEventListener("popstate", changed);
  }, []);
  return place;
}

const selected = (): string[] => (/^#\/c\/([^/]+)/.exec(location.hash)?.[1] ?? "main").split("+");

const menu = document.querySelector("nav");
const main = document.querySelector("main");

Object.assign(window, {
  pluginLib: {
    ApiProxy,
    K8s: { useCluster: () => selected()[0], useSelectedClusters: selected },
    React: { createElement, useEffect, useRef },
    ReactRouter: { useLocation },
    registerSidebarEntry: ({ label }: { label: string }) => menu?.append(label),
    registerRoute: ({ component }: { component: () => null }) =>
      main && render(createElement(component, {}), main),
  },
});
