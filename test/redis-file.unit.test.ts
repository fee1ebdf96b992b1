import { describe, expect, it } from "vitest";
import { configSecrets, loadConfig } from "../src/config.ts";

const FILES: Record<string, string> = {
  "/etc/lc/a.password": "word-a\n",
  "/etc/lc/eye.password": "word-eye\n",
  "/etc/lc/empty": "\n",
  "/etc/lc/ca.crt": "PEM",
  "/etc/lc/tls.crt": "PEM",
  "/etc/lc/tls.key": "PEM",
};

function load(text: string, argv: string[] = [], env = {}) {
  const files: Record<string, string> = { ...FILES, "/etc/lc/redis.yaml": text };
  const readFile = (path: string): string => {
    const content = files[path];
    if (content === undefined) throw new Error(`ENOENT: no such file, open '${path}'`);
    return content;
  };
  const loaded = loadConfig({
    argv: ["--redis-config", "/etc/lc/redis.yaml", ...argv],
    env,
    readFile,
    hostname: () => "host-1",
  });
  return { loaded, readFile };
}

function configOf(...given: Parameters<typeof load>) {
  const { loaded, readFile } = load(...given);
  if (loaded.kind !== "config") throw new Error("text" in loaded ? loaded.text : loaded.kind);
  return { config: loaded.config, secrets: configSecrets(loaded.config, readFile) };
}

function problemsOf(...given: Parameters<typeof load>) {
  const { loaded } = load(...given);
  return loaded.kind === "invalid" ? loaded.problems : [];
}

const MIXED = `
nodes:
  - url: rediss://a:7000/2
    username: ann
    passwordFile: a.password
    tls: { caFile: ca.crt, certFile: tls.crt, keyFile: tls.key, serverName: redis }
  - redis://:in-url@b
  - masterName: cron
    name: cron-c
    sentinels: ["rediss://s1", "rediss://s2:5000"]
    username: cid
    password: word-c
    sentinelUsername: eye
    sentinelPasswordFile: /etc/lc/eye.password
    sentinelTls: { caFile: ca.crt }
    tls: {}
    db: 3
    natMap: { "10.0.0.1:6379": "c:6379" }
`;

describe("the file of --redis-config", () => {
  it("says all that a node needs, paths relative to itself", () => {
    const { config, secrets } = configOf(MIXED);
    expect(config.redis).toEqual([
      {
        name: "0/a:7000",
        url: "rediss://a:7000/2",
        username: "ann",
        passwordFile: "/etc/lc/a.password",
        tls: {
          caFile: "/etc/lc/ca.crt",
          certFile: "/etc/lc/tls.crt",
          keyFile: "/etc/lc/tls.key",
          serverName: "redis",
        },
      },
      { name: "1/b:6379", url: "redis://b:6379", password: "in-url" },
      {
        name: "cron-c",
        masterName: "cron",
        sentinels: ["rediss://s1:26379", "rediss://s2:5000"],
        username: "cid",
        password: "word-c",
        sentinelUsername: "eye",
        sentinelPasswordFile: "/etc/lc/eye.password",
        sentinelTls: { caFile: "/etc/lc/ca.crt" },
        tls: {},
        db: 3,
        natMap: { "10.0.0.1:6379": "c:6379" },
      },
    ]);
    expect(new Set(secrets)).toEqual(new Set(["word-a", "in-url", "word-c", "word-eye"]));
  });

  it("may be JSON, and have the list before it", () => {
    const file = { nodes: ["redis://a"], previousNodes: ["redis://b", "redis://c", "redis://d"] };
    const { config } = configOf(JSON.stringify(file));
    expect(config.redis).toHaveLength(1);
    const names = config.redisPrevious?.map(({ name }) => name);
    expect(names).toEqual(["0/b:6379", "1/c:6379", "2/d:6379"]);
  });

  it("leaves to the settings for all nodes what a node does not say", () => {
    const text = `
nodes:
  - rediss://a
  - { url: "redis://b", password: own }
  - { masterName: cron, sentinels: ["rediss://s"], tls: { serverName: x } }
`;
    const argv = ["--redis-username=op", "--redis-password-file=/etc/lc/a.password"];
    const { config } = configOf(text, [...argv, "--redis-ca-file=/etc/lc/ca.crt"]);
    const all = { username: "op", passwordFile: "/etc/lc/a.password" };
    const caFile = "/etc/lc/ca.crt";
    expect(config.redis).toEqual([
      { name: "0/a:6379", url: "rediss://a:6379", ...all, tls: { caFile } },
      { name: "1/b:6379", url: "redis://b:6379", username: "op", password: "own" },
      {
        name: "cron",
        masterName: "cron",
        sentinels: ["rediss://s:26379"],
        ...all,
        tls: { caFile, serverName: "x" },
        sentinelTls: { caFile },
      },
    ]);
  });
});

const ONE = (rest: string) => `nodes: [{ ${rest} }]`;
const SENTINEL = 'masterName: m, sentinels: ["redis://s"]';

describe("what is wrong in the file has one message, with the way out:", () => {
  it.each<[text: string, at: string, says: RegExp, value?: string]>([
    ["nodes: [", "", /not valid YAML or JSON; correct line 1 \(\w+\)/, "/etc/lc/redis.yaml"],
    ["- redis://a", "", /must have a list of nodes; docs/, "/etc/lc/redis.yaml"],
    ["nodes: *x", "", /must have a list of nodes|not valid YAML/, "/etc/lc/redis.yaml"],
    ["{}", "nodes", /must be a list with one entry/],
    ["nodes: [redis://a]\nnode: 1", "node", /does not exist; did you mean nodes\?/],
    ["nodes: [redis://a, redis://b]", "nodes", /two nodes stop working/],
    [
      "nodes: [redis://a, redis://b, 'redis://A:6379/1']",
      "nodes",
      /a:6379 is in the list more than once/,
    ],
    [
      "nodes: [redis://a]\npreviousNodes: [http://b]",
      "previousNodes[0].url",
      /redis:\/\//,
      "http://b",
    ],
    ["nodes: [7]", "nodes[0]", /must be an address, or an object with url/],
    [ONE("url: 7"), "nodes[0].url", /must be an address, such as/, "7"],
    [ONE('url: "redis://a", usernam: b'), "nodes[0].usernam", /did you mean username\?/],
    [ONE('url: "redis://a", masterName: b'), "nodes[0].masterName", /use one of url, username/],
    [ONE('url: "redis://a", tls: {}'), "nodes[0].tls", /when the url starts with rediss:/],
    [
      ONE('url: "rediss://a", tls: true'),
      "nodes[0].tls",
      /must be an object, such as \{caFile/,
      "true",
    ],
    [ONE('url: "rediss://a", tls: {ca: x}'), "nodes[0].tls.ca", /use one of caFile/],
    [
      ONE('url: "rediss://a", tls: {caFile: x}'),
      "nodes[0].tls.caFile",
      /cannot be read .*ENOENT/,
      "x",
    ],
    [
      ONE('url: "rediss://a", tls: {keyFile: tls.key}'),
      "nodes[0].tls.keyFile",
      /together with certFile/,
    ],
    [ONE('url: "redis://a", passwordFile: empty'), "nodes[0].passwordFile", /is empty/, "empty"],
    [ONE('url: "redis://a", username: 7'), "nodes[0].username", /write numbers in quotes/, "7"],
    [ONE('url: "redis://a", password: 1234'), "nodes[0].password", /write numbers in quotes/],
    [ONE('url: "rediss://a", tls: &loop [*loop]'), "nodes[0].tls", /must be an object/],
    [ONE('url: "redis://b@a", username: c'), "nodes[0].username", /is in the url, too/],
    [ONE("masterName: m, sentinels: []"), "nodes[0].sentinels", /address of at least one sentinel/],
    [ONE(`${SENTINEL}, db: -1`), "nodes[0].db", /whole number from 0 to 999/, "-1"],
    [ONE(`${SENTINEL}, natMap: {a: b}`), "nodes[0].natMap", /host:port/, "a"],
    [
      ONE(`${SENTINEL}, sentinelTls: {}`),
      "nodes[0].sentinelTls",
      /when the sentinels start with rediss/,
    ],
    [ONE('sentinels: ["redis://s"]'), "nodes[0].masterName", /is missing; write the name/],
    [ONE("masterName: m"), "nodes[0].sentinels", /address of at least one sentinel/],
    [ONE('masterName: m, sentinels: ["s:1"]'), "nodes[0].sentinels[0]", /redis:\/\//, "s:1"],
    [
      ONE('masterName: m, sentinels: ["redis://s/1"]'),
      "nodes[0].sentinels[0]",
      /has a path/,
      "redis://s/1",
    ],
    [
      ONE('masterName: m, sentinels: ["redis://s", "rediss://t"]'),
      "nodes[0].sentinels",
      /must all start with/,
    ],
    [
      `nodes: [{ ${SENTINEL} }, { ${SENTINEL}, name: n }, redis://c]`,
      "nodes",
      /the master m of redis:\/\/s:26379 is in the list more than once/,
    ],
    [
      `nodes: [{ ${SENTINEL} }, { masterName: m, sentinels: ["redis://t"] }, redis://c]`,
      "nodes[1].name",
      /name of another node, too; give each node/,
      "m",
    ],
  ])("%s", (text, at, message, value) => {
    const field = at === "" ? "--redis-config" : `--redis-config ${at}`;
    const shown = value === undefined ? {} : { value };
    expect(problemsOf(text)).toEqual([
      { field, ...shown, message: expect.stringMatching(message) },
    ]);
  });

  it.each([
    ONE('url: "redis://:hunter2@"'),
    ONE('url: "redis://:hunter2@a", password: hunter2'),
    ONE('url: "redis://:hunter2@a", passwordFile: a.password'),
    ONE('url: "redis://a", password: hunter2, passwordFile: a.password'),
    ONE('url: "redis://a", password: {hunter2: 1}'),
    ONE(`${SENTINEL}, sentinelPassword: hunter2, sentinelPasswordFile: a.password`),
    ONE('masterName: m, sentinels: ["redis://:hunter2@s"]'),
    'nodes: [{ url: "redis://a", password: "hunter2 }]',
    ONE("masterName: m, sentinels: [{ host: s, password: hunter2 }]"),
    ONE('masterName: m, sentinels: [["redis://:hunter2@s"]]'),
    ONE('masterName: m, sentinels: ["s:26379,password=hunter2"]'),
    ONE("url: { host: a, password: hunter2 }"),
    ONE('url: "redis://:hunter2"'),
    ONE('url: "redis://a", username: { name: ann, password: hunter2 }'),
    ONE('url: "redis://a", username: ann hunter2'),
    ONE('url: "redis://a", pasword: hunter2'),
    ONE('url: "redis://a", password:hunter2'),
    ONE('url: "redis://a", password: my,hunter2'),
    ONE('url: "redis://a", passwordFile: "redis://:hunter2@a"'),
    ONE('url: "rediss://a", tls: [{ password: hunter2 }]'),
    ONE(`${SENTINEL}, db: { password: hunter2 }`),
    ONE(`${SENTINEL}, natMap: { password: hunter2 }`),
  ])("no password is in it: %s", (text) => {
    const problems = problemsOf(text);
    expect(problems).toHaveLength(1);
    expect(JSON.stringify(problems)).not.toContain("hunter2");
  });

  it("all wrong fields are named together", () => {
    const first = '{ url: "redis://a", username: 7, tls: {}, x: 1, constructor: 2 }';
    const problems = problemsOf(`nodes: [${first}, { sentinels: [7] }]`);
    expect(problems.map(({ field }) => field.replace("--redis-config ", "")).toSorted()).toEqual([
      ...["constructor", "tls", "username", "x"].map((name) => `nodes[0].${name}`),
      ...["masterName", "sentinels[0]"].map((name) => `nodes[1].${name}`),
    ]);
  });

  it.each<[argv: string[], field: string, says: RegExp]>([
    [["--redis=redis://a"], "--redis", /remove one of them/],
    [
      ["--redis-previous=redis://a"],
      "--redis-previous",
      /file of --redis-config has previousNodes/,
    ],
    [["--lock-backend=kubernetes"], "--redis-config", /uses no Redis/],
  ])("beside %j", (argv, field, message) => {
    expect(problemsOf("nodes: [redis://a]\npreviousNodes: [redis://b]", argv)).toMatchObject([
      { field, message: expect.stringMatching(message) },
    ]);
  });

  it("a file that is not there, by variable", () => {
    const env = { LOCKEDCRON_REDIS_CONFIG: "/absent" };
    const loaded = loadConfig({ argv: [], env, hostname: () => "host-1" });
    expect(loaded.kind === "invalid" && loaded.problems).toMatchObject([
      {
        field: "LOCKEDCRON_REDIS_CONFIG",
        value: "/absent",
        message: expect.stringMatching("cannot be read"),
      },
    ]);
  });
});

it("waitReplicas gets one error that names it", () => {
  const file = "nodes: [{ masterName: m, sentinels: [redis://s], waitReplicas: 1 }]";
  expect(load(file).loaded).toMatchObject({
    kind: "invalid",
    problems: [
      {
        field: expect.stringContaining("waitReplicas"),
        message: expect.stringContaining("does not exist"),
      },
    ],
  });
});
