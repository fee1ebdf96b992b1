import { get } from "node:https";
import { text } from "node:stream/consumers";

/** Ends only what hangs. A busy machine takes its time to answer. */
const ANSWER_MS = 60_000;

/** Credentials of one request. */
export interface Tls {
  readonly ca: string;
  readonly cert?: string;
  readonly key?: string;
}

/** The body of a GET that is answered with 200, on a connection of its own; undefined for another answer, or none. */
export async function bodyOf(url: string, tls: Tls): Promise<string | undefined> {
  return new Promise((resolve) => {
    const none = (): void => resolve(undefined);
    const request = get(url, { ...tls, agent: false, timeout: ANSWER_MS }, (response) => {
      text(response).then((body) => resolve(response.statusCode === 200 ? body : undefined), none);
    });
    request.on("timeout", () => request.destroy(new Error("no answer")));
    request.on("error", none);
  });
}

/** Whether a GET is answered with 200; an unreachable server is a no. */
export async function answersOk(url: string, tls: Tls): Promise<boolean> {
  return (await bodyOf(url, tls)) !== undefined;
}

/** The same for a server that wants no credentials and speaks plain HTTP. */
export async function answersPlainly(url: string): Promise<boolean> {
  return fetch(url, { signal: AbortSignal.timeout(ANSWER_MS) }).then(
    ({ ok }) => ok,
    () => false,
  );
}
