/** The warnings that the API server adds to an answer, such as those of Pod Security. */
import type { Answer } from "./exchange.ts";

/** `299 - "text"`. HTTP/2 clients and proxies join several with commas. */
const WARNING = /299 \S+ "((?:[^"\\]|\\.)*)"/g;

export function warningsOf({ headers }: Answer): string[] {
  // Kubernetes writes UTF-8, and undici reads headers as Latin-1.
  const header = Buffer.from(String(headers["warning"] ?? ""), "latin1").toString();
  return [...header.matchAll(WARNING)].map(([, text = ""]) => text.replaceAll(/\\(.)/g, "$1"));
}
