// What the bundle has of undici. Its own entry also loads fetch, WebSocket, mocks and caches, which are more than half of it.
import api from "undici/lib/api/index.js";
import Dispatcher from "undici/lib/dispatcher/dispatcher.js";

// As in that entry: ProxyAgent opens its tunnel with connect().
Object.assign(Dispatcher.prototype, api);

export { default as buildConnector } from "undici/lib/core/connect.js";
export { default as Agent } from "undici/lib/dispatcher/agent.js";
export { default as Pool } from "undici/lib/dispatcher/pool.js";
export { default as ProxyAgent } from "undici/lib/dispatcher/proxy-agent.js";
// For the classes of client-node that the bundle leaves out. Any other missing name fails the build.
export const { fetch } = globalThis;
