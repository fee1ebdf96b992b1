/** An npm registry on loopback with trusted publishing. As on the public one, only a package that exists can get a trusted publisher. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

export const MAINTAINER_TOKEN = "maintainer";
export const ID_TOKEN = "workflow";

export interface Packument {
  versions: Record<string, object>;
}

export interface NpmRegistry extends AsyncDisposable {
  readonly host: string;
  readonly packages: Map<string, Packument>;
  /** The packages that trust the workflow. */
  readonly trusting: Set<string>;
  /** The packages whose upload fails. */
  readonly failing: Set<string>;
}

export async function startNpmRegistry(): Promise<NpmRegistry> {
  const packages = new Map<string, Packument>();
  const [trusting, failing] = [new Set<string>(), new Set<string>()];

  async function answer(request: IncomingMessage): Promise<[status: number, body?: object]> {
    const { method, url = "", headers } = request;
    const token = headers.authorization?.replace("Bearer ", "");
    const name = /lockedcron[\w-]*/.exec(url)?.[0] ?? "";
    const known = packages.get(name);
    if (method === "PUT") {
      if (token !== MAINTAINER_TOKEN && token !== `for-${name}`) return [403];
      if (failing.has(name)) return [503];
      const sent = (await json(request)) as Packument;
      packages.set(name, { ...sent, versions: { ...known?.versions, ...sent.versions } });
      return [200];
    }
    if (known === undefined) return [404];
    if (url.includes("/oidc/token/exchange/")) {
      return token === ID_TOKEN && trusting.has(name) ? [201, { token: `for-${name}` }] : [404];
    }
    if (url.endsWith("/trust") && token === MAINTAINER_TOKEN) {
      trusting.add(name);
      return [201, (await json(request)) as object];
    }
    return [200, { name, ...known }];
  }

  const server = createServer((request, response) => {
    void answer(request).then(([status, body = {}]) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body)),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    host,
    packages,
    trusting,
    failing,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
