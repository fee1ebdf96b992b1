/** The server has the rights of the user's kubeconfig. Each web page and each user of this machine can reach its port. */
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { connect } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isAllowed } from "../../src/web/allowed.ts";
import { until } from "../../tools/until.ts";
import { PODS, SECRET, startSite, TOKEN, type Site } from "./serving.ts";

const JOB = "/cluster/apis/lockedcron.io/v1alpha1/namespaces/team/lockedcronjobs/report";
const MERGE = { "content-type": "application/merge-patch+json" };

let site: Site;
/** The headers that the API server got last. */
let headers: NodeJS.Dict<string | string[]> = {};
beforeAll(async () => {
  site = await startSite((request, response) => {
    headers = request.headers;
    response.end(`{"items":[]}`);
  });
});
afterAll(() => site[Symbol.asyncDispose]());

describe("who may ask", () => {
  const strangers: [who: string, headers: Record<string, string>, status: number][] = [
    ["a site whose name leads to this machine", { host: "evil.example:7700" }, 403],
    ["a site whose name begins like this machine", { host: "localhost.evil.example" }, 403],
    ["another web site", { origin: "https://evil.example" }, 403],
    ["a page on another port of this machine", { origin: "http://127.0.0.1:1" }, 403],
    ["a sandboxed frame, or a file", { origin: "null" }, 403],
    ["an <img> or <script> of another site, without a token", { authorization: "" }, 401],
    ["another user with a guessed token", { authorization: "Bearer token-of-the-cage" }, 401],
  ];

  it.each(strangers)("refuses %s", async (_who, headers, status) => {
    const before = site.asked.length;
    expect(await site.ask({ path: PODS, headers })).toMatchObject({ status });
    const { authorization, ...others } = headers;
    const socket = site.socket(PODS, others, authorization === undefined ? TOKEN : "guessed");
    const [error] = (await once(socket, "error")) as [Error];
    expect(error.message).toContain("403");
    expect(site.asked).toHaveLength(before);
  });

  it("answers the page, also behind a forwarded port", async () => {
    for (const host of [site.host, "localhost:8080"]) {
      const headers = { host, origin: `http://${host}` };
      expect(await site.ask({ path: PODS, headers })).toEqual({
        status: 200,
        said: `{"items":[]}`,
      });
    }
  });

  it("gives only the files of the page without a token", async () => {
    const headers = { authorization: "" };
    expect(await site.ask({ path: "/", headers })).toMatchObject({ status: 200 });
    for (const path of ["/about", "/cluster/", "/../package.json", "//index.html"]) {
      expect(await site.ask({ path, headers })).toMatchObject({ status: 401 });
    }
  });
});

describe("what it passes", () => {
  it.each([
    "GET /api/v1/secrets",
    "GET /api/v1/namespaces/team/secrets/x",
    "GET /api/v1/namespaces/../secrets",
    "GET /api/v1/namespaces/%2e%2e/pods",
    "GET /api/v1/namespaces/team%2Fsecrets%2Fx%3F/pods",
    "GET /api/v1//pods",
    "GET //evil.example/api/v1/pods",
    "GET /api/v1/pods/",
    "GET /api/v1/pods#",
    "GET /api/v1/namespaces/team/pods/a/exec",
    "GET /api/v1/namespaces/team/pods/a/exec/log",
    "GET /api/v1/namespaces/team/pods/../log",
    "GET /api/v1/watch/pods",
    "GET /apis/lockedcron-io/v1alpha1/ledgers",
    "POST /api/v1/pods",
    "DELETE /apis/batch/v1/namespaces/team/jobs",
    "DELETE /apis/batch/v1/namespaces/team/jobs/report-1",
    "PUT /apis/lockedcron.io/v1alpha1/namespaces/team/lockedcronjobs/report",
    "PATCH /apis/lockedcron.io/v1alpha1/namespaces/team/lockedcronjobs/report/status",
  ])("refuses %s", async (call) => {
    const [method = "", path = ""] = call.split(" ");
    expect(isAllowed(method, path)).toBe(false);
    const before = site.asked.length;
    expect(await site.ask({ method, path: `/cluster${path}` })).toMatchObject({ status: 404 });
    expect(site.asked).toHaveLength(before);
  });

  it("sends no header of the page, and the page gets none of the kubeconfig", async () => {
    const given = { "impersonate-user": "admin", "x-remote-user": "admin", cookie: "a=b" };
    const { said } = await site.ask({ path: PODS, headers: given });
    expect(headers).toMatchObject({ authorization: `Bearer ${SECRET}` });
    expect(Object.keys(headers)).not.toEqual(
      expect.arrayContaining([expect.stringMatching(/impersonate|remote|cookie/)]),
    );
    expect(said).not.toContain(SECRET);
  });

  it("lets the page start, suspend and resume runs, and not change what they do", async () => {
    const change = (body: object, headers = MERGE) =>
      site.ask({ method: "PATCH", path: JOB, headers }, JSON.stringify(body));
    const annotations = { "lockedcron.io/trigger": "1" };
    const allowed = {
      metadata: { uid: "1", resourceVersion: "2", annotations },
      spec: { suspend: true },
    };
    expect(await change(allowed)).toMatchObject({ status: 200 });
    const before = site.asked.length;
    for (const body of [
      { spec: { jobTemplate: {} } },
      { metadata: { finalizers: [] } },
      { status: {} },
      [{ op: "replace", path: "/spec/jobTemplate", value: {} }],
    ]) {
      expect(await change(body)).toMatchObject({ status: 403 });
    }
    expect(site.asked).toHaveLength(before);
    // This type would create a LockedCronJob.
    await change(allowed, { "content-type": "application/apply-patch+yaml" });
    expect(headers).toMatchObject(MERGE);
  });

  it("says that a change is too long", async () => {
    const body = JSON.stringify({ metadata: { annotations: { a: "x".repeat(5_000_000) } } });
    const answer = await site.ask({ method: "PATCH", path: JOB, headers: MERGE }, body);
    expect(answer).toMatchObject({
      status: 413,
      said: expect.stringContaining("the change is too long"),
    });
  });
});

it("reads again with a new login when the old one has expired", async () => {
  let asked = 0;
  await using strict = await startSite((_request, response) => {
    response.writeHead(++asked === 1 ? 401 : 200).end("{}");
  });
  expect(await strict.ask({ path: PODS })).toEqual({ status: 200, said: "{}" });
});

describe("what others do to it", () => {
  it("stays when a browser goes away in the middle of anything", async () => {
    const begun = [
      "",
      "GET / HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n",
      `PATCH ${JOB} HTTP/1.1\r\nhost: ${site.host}\r\nauthorization: Bearer ${TOKEN}\r\ncontent-length: 9\r\n\r\n{`,
      `GET ${PODS} HTTP/1.1\r\nhost: ${site.host}\r\nauthorization: Bearer ${TOKEN}\r\n\r\n`,
    ];
    const [host, port] = site.host.split(":");
    for (const text of begun) {
      const socket = connect(Number(port), host);
      await once(socket, "connect");
      await new Promise((resolve) => socket.write(text, resolve));
      socket.resetAndDestroy();
    }
    const wrong = site.socket(PODS);
    await once(wrong, "open");
    // A frame that the protocol does not know.
    (wrong as unknown as { _socket: NodeJS.WritableStream })._socket.write(Buffer.from([0xff, 0]));
    await once(wrong, "close");
    expect(await site.ask({ path: PODS })).toMatchObject({ status: 200 });
  });

  it("ends the watches of a page that was closed", async () => {
    let open = 0;
    await using busy = await startSite((_request, response) => {
      open++;
      response.on("close", () => open--);
      response.flushHeaders();
    });
    const sockets = Array.from({ length: 20 }, () => busy.socket(`${PODS}?watch=true`));
    await until("all watches are open", () => open === 20);
    for (const socket of sockets) socket.terminate();
    expect(
      await until(
        "the API server has none",
        () => open,
        (left) => left === 0,
      ),
    ).toBe(0);
  });

  it("reads a log only as fast as the browser does", async () => {
    const chunk = Buffer.alloc(1_000_000, "x");
    const LOG = 60 * chunk.length;
    let sent = 0;
    const write = (response: ServerResponse): void => {
      for (let isFree = true; isFree && sent < LOG; sent += chunk.length) {
        isFree = response.write(chunk);
      }
      if (sent >= LOG) response.end();
      else response.once("drain", () => write(response));
    };
    await using long = await startSite((_request, response) => write(response));
    const socket = long.socket("/cluster/api/v1/namespaces/team/pods/a/log");
    let read = 0;
    socket.on("message", (data: Buffer) => (read += data.length));
    await once(socket, "message");
    socket.pause();
    await until("nothing more is read from the API server", async () => {
      const before = sent;
      for (let i = 0; i < 30; i++) await long.ask({ path: "/about" });
      return sent === before;
    });
    expect(sent).toBeLessThan(LOG);
    socket.resume();
    await once(socket, "close");
    expect(read).toBe(LOG);
  });

  it("waits for the first line of a log longer than for other answers", async () => {
    const logs: ServerResponse[] = [];
    const answer = (request: IncomingMessage, response: ServerResponse): void => {
      if (request.url?.endsWith("/log") === true) logs.push(response);
    };
    await using silent = await startSite(answer, { timeoutMs: 50 });
    const socket = silent.socket("/cluster/api/v1/namespaces/team/pods/a/log");
    await until("the log is asked for", () => logs.length === 1);
    // It begins later, and has ended.
    expect(await silent.ask({ path: PODS })).toMatchObject({ status: 502 });
    logs[0]?.end("first line\n");
    const [accepted] = (await once(socket, "message")) as [Buffer];
    expect(accepted.toString()).toBe("");
  });
});
