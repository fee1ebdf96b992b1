import { describe, expect, it } from "vitest";
import { checkEntry } from "../../src/lock/options/checks.ts";
import { parseNodes } from "../../src/lock/options/node-config.ts";
import { redactUrl } from "../../src/lock/options/urls.ts";
import { createQuorumLock, LockConfigError, type QuorumLockOptions } from "../../src/lock/index.ts";

const THREE = ["redis://a", "redis://b", "redis://c"];
const SECRET = "s3cr@t:/?#";

function refusal(run: () => unknown): LockConfigError {
  try {
    run();
  } catch (error) {
    if (error instanceof LockConfigError) return error;
    throw error;
  }
  throw new Error("was accepted");
}

describe("node URLs", () => {
  it("are taken apart, with defaults", () => {
    const [a, b, c] = parseNodes([
      "redis://r1",
      "rediss://ops:p%40ss@r2.example:7000/3",
      { url: "redis://[::1]:7001", name: "third", username: "u", password: SECRET },
    ]);
    expect(a).toMatchObject({ name: "r1:6379", host: "r1", port: 6379, db: 0, access: {} });
    expect(b).toMatchObject({
      name: "r2.example:7000/3",
      db: 3,
      access: { username: "ops", password: "p@ss", tls: {} },
    });
    expect(c).toMatchObject({
      name: "third",
      host: "::1",
      port: 7001,
      access: { username: "u", password: SECRET },
    });
  });

  it.each([
    ["r1:6379", /scheme "r1"/],
    ["", /is not a URL/],
    ["http://r1", /scheme "http"/],
    ["redis://", /is not a URL|has no host/],
    ["redis://r1:70000", /is not a URL/],
    ["redis://r1:0", /port 0/],
    ["redis://r1/x", /not a database number/],
    ["redis://r1?db=1", /query/],
    ["redis://u:%zz@r1", /stray "%"/],
  ])("refuses %j and names it", (url, text) => {
    const error = refusal(() => parseNodes([url, "redis://b", "redis://c"]));
    expect(error.message).toMatch(text);
    expect(error.message).toMatch(/^nodes\[0\]: /);
  });

  it.each([
    `redis://user:hunter2@r1:70000`,
    `redis://:hunter2@r1/x`,
    `redis://default:hunter2`,
    `user:hunter2@r1`,
    `redis://a@b:hunter2@r1:nope`,
    `redis://r1?password=hunter2`,
    `redis://user:hunter2@r1#x`,
  ])("never shows the password of %s", (url) => {
    const error = refusal(() => parseNodes([url, "redis://b", "redis://c"]));
    expect(error.message).not.toContain("hunter2");
    expect(redactUrl(url)).not.toContain("hunter2");
  });

  it("refuses TLS settings without rediss", () => {
    const error = refusal(() =>
      parseNodes([{ url: "redis://a", tls: {} }, "redis://b", "redis://c"]),
    );
    expect(error.field).toBe("nodes[0].tls");
  });
});

describe("a Sentinel node", () => {
  const good = { sentinels: ["redis://:pw@s1", "redis://s2:5000"], masterName: "main" };

  it("is taken apart, with Sentinel's default port", () => {
    const [node] = parseNodes([{ ...good, password: "x" }]);
    expect(node).toMatchObject({
      name: "main",
      access: { password: "x" },
      sentinel: {
        masterName: "main",
        sentinels: [
          { host: "s1", port: 26379 },
          { host: "s2", port: 5000 },
        ],
        access: { password: "pw" },
      },
    });
  });

  it.each([
    [{ ...good, masterName: "" }, "nodes[0].masterName"],
    [{ ...good, sentinels: [] }, "nodes[0].sentinels"],
    [{ ...good, sentinels: ["http://s1"] }, "nodes[0].sentinels[0]"],
    [{ ...good, password: "x", passwordFile: "/f" }, "nodes[0].passwordFile"],
    [{ ...good, sentinelPasswordFile: "/f" }, "nodes[0].sentinelPasswordFile"],
    [{ ...good, sentinels: ["redis://s1", "rediss://s2"] }, "nodes[0].sentinels[1]"],
  ])("%j is refused", (node, field) => {
    expect(refusal(() => parseNodes([node])).field).toBe(field);
  });
});

describe("masters of one name under different sentinels", () => {
  const group = (letter: string, changes: object = {}) => ({
    sentinels: [`redis://${letter}1`, `redis://${letter}2`],
    masterName: "main",
    ...changes,
  });

  it("are different nodes when each has a name of its own", () => {
    const nodes = ["a", "b", "c"].map((letter) => group(letter, { name: `main-${letter}` }));
    expect(parseNodes(nodes).map(({ name }) => name)).toEqual(["main-a", "main-b", "main-c"]);
  });

  it.each([
    ["without names", [group("a"), group("b"), "redis://c"]],
    ["that share a sentinel", [group("a", { name: "x" }), group("a", { name: "y" }), "redis://c"]],
  ])("%s are refused", (_, nodes) => {
    expect(refusal(() => parseNodes(nodes)).message).toContain("is the same Redis");
  });

  it("log in at the sentinels by a name and a file of their own", () => {
    const [node] = parseNodes([
      group("a", { passwordFile: "/m", sentinelUsername: "eye", sentinelPasswordFile: "/s" }),
    ]);
    expect(node?.access).toEqual({ passwordFile: "/m" });
    expect(node?.sentinel?.access).toEqual({ username: "eye", passwordFile: "/s" });
  });
});

describe("the node list", () => {
  it.each([
    [[], "is empty"],
    [["redis://a", "redis://b"], "use 1, 3 or 5"],
    [["redis://a", "redis://A:6379/1", "redis://b"], "list it once"],
    [
      [
        { url: "redis://a", name: "x" },
        { url: "redis://b", name: "x" },
      ],
      "use 1, 3 or 5",
    ],
    [
      [{ url: "redis://a", name: "x" }, { url: "redis://b", name: "x" }, "redis://c"],
      "list it once",
    ],
    [["redis://a", undefined, "redis://c"], "is an environment variable missing?"],
    [["redis://a", { host: "b" }, "redis://c"], "nodes[1].url: is missing"],
  ])("%j is refused: %s", (nodes, text) => {
    expect(refusal(() => parseNodes(nodes as string[])).message).toContain(text);
  });

  it("is checked before anything connects", () => {
    expect(refusal(() => createQuorumLock({ nodes: THREE.slice(1) })).field).toBe("nodes");
    expect(refusal(() => createQuorumLock({ nodes: THREE, nodeTimeoutMs: NaN })).field).toBe(
      "nodeTimeoutMs",
    );
  });
});

describe("arguments", () => {
  it.each([NaN, 0, -1, 99, 100.5, Infinity, 2 ** 31])("a lease of %d ms is refused", (leaseMs) => {
    expect(refusal(() => checkEntry("k", "v", leaseMs)).field).toBe("leaseMs");
  });

  it("an empty key or value is refused", () => {
    expect(refusal(() => checkEntry("", "v", 1000)).message).toBe("key: is empty");
    expect(refusal(() => checkEntry("k", "", 1000)).field).toBe("value");
    const missing = undefined as unknown as string;
    expect(refusal(() => checkEntry(missing, "v", 1000)).message).toMatch(/^key: .*undefined/);
  });

  it.each([
    [undefined, "options: has the type undefined, not object"],
    [{ nodes: THREE, maxLeaseMS: 5 }, /^maxLeaseMS: is not an option; .* maxLeaseMs,/],
    [{ nodes: THREE, fenced: "false" }, "fenced: has the type string, not boolean"],
    [{ nodes: "redis://a" }, /^nodes: has the type string, .* give a list/],
  ])("a lock with the options %j is refused", (options, text) => {
    const create = () => createQuorumLock(options as unknown as QuorumLockOptions);
    expect(refusal(create).message).toMatch(text);
  });
});

describe("a client of ioredis", () => {
  const none = { username: null, password: null, sentinels: null, natMap: null };

  it("stands for its master, with its login", () => {
    const options = { ...none, host: "::1", port: 7000, db: 2, password: "x", tls: null };
    expect(parseNodes([{ options }])).toMatchObject([
      { name: "::1:7000/2", host: "::1", port: 7000, db: 2, access: { password: "x" } },
    ]);
  });

  it("of a Sentinel group stands for the group", () => {
    const options = {
      ...none,
      sentinels: [{ host: "s1" }, { host: "s2", port: 5000 }],
      name: "main",
    };
    expect(parseNodes([{ options }])).toMatchObject([
      {
        name: "main",
        sentinel: { masterName: "main", sentinels: [{ port: 26_379 }, { port: 5000 }] },
      },
    ]);
  });

  it.each([
    ["a unix socket", { options: { path: "/run/redis.sock" } }],
    ["a cluster", { options: {}, isCluster: true }],
  ])("of %s is refused", (_, client) => {
    expect(() => parseNodes([client])).toThrow(/nodes\[0\]: is not a client of a master/);
  });
});

describe("another object", () => {
  const secret = { password: "secret" };
  class Client {
    readonly options: object;
    constructor(options: object) {
      this.options = options;
    }
  }

  it.each([
    ["a client of the package redis", new Client({ ...secret, url: "redis://r1" })],
    ["one with a socket", new Client({ ...secret, socket: { host: "r1", port: 6379 } })],
    ["a client of a database", new Client({ ...secret, host: "postgres", port: 5432 })],
    ["options without a server", { options: secret }],
  ])("is not guessed at: %s", (_, client) => {
    const { message } = refusal(() => parseNodes([client]));
    expect(message).toMatch(/^nodes\[0\]: is not a client of ioredis.*give the URL/);
    expect(message).not.toContain("secret");
  });

  it("with a URL is that server, whatever else it has", () => {
    const node = { url: "redis://r1", options: secret };
    expect(parseNodes([node])).toMatchObject([{ host: "r1", access: {} }]);
  });

  it.each([
    [{ url: undefined }, "nodes[0].url: is missing"],
    [{ url: 6379 }, 'nodes[0]: "6379" is not a URL'],
    [{ sentinels: "redis://s1", masterName: "main" }, "nodes[0].sentinels: is not a list"],
    [
      { options: { host: "localhost", Connector: Client } },
      "nodes[0]: is not a client of a master",
    ],
  ])("%j is refused", (node, text) => {
    expect(refusal(() => parseNodes([node as never])).message).toContain(text);
  });
});
