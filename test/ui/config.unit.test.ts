/** The settings of `lockedcron ui-server`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { openSecrets, parseConfig } from "../../src/web/team/config.ts";
import { logLink } from "../../src/client/facts/log-link.ts";

const oidc = { issuer: "https://id.example.com", clientId: "a" };
const parse = (more: object) =>
  parseConfig(
    JSON.stringify({ url: "https://a.example.com", oidc, groups: [{ name: "a" }], ...more }),
  );

it.each([
  [{ oidc: undefined }, "ui.oidc is missing"],
  [
    { oidc: { ...oidc, issuer: "http://id.example.com" } },
    'ui.oidc.issuer "http://id.example.com": write an https://',
  ],
  [{ url: "http://localhost.example.com" }, "write an https://"],
  [{ sessionMinutes: 721 }, "ui.sessionMinutes 721: write 1 to 720"],
  [{ groups: [] }, "ui.groups []: list the groups"],
  [{ logsUrl: "data:text/html,a" }, "begins with https://"],
  [{ logsUrl: "https://a/{pod}" }, "{pod} is no placeholder. Use {namespace}"],
])("the server does not start with %j", (more, message) => {
  expect(() => parse(more)).toThrow(message);
});

it.each([
  ["https://A.example.com:443", "https://a.example.com/"],
  ["https://a.example.com/cron", "https://a.example.com/cron/"],
  ["http://localhost:8080/cron/", "http://localhost:8080/cron/"],
])("the address %s is %s", (url, normal) => {
  expect(parse({ url }).url).toBe(normal);
});

it("a missing or short secret is named, and not shown", () => {
  const dir = mkdtempSync(`${tmpdir()}/lockedcron-secrets-`);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  expect(() => openSecrets(dir)).toThrow("the key client-secret of ui.existingSecret is missing");
  writeFileSync(`${dir}/client-secret`, "a");
  writeFileSync(`${dir}/cookie-secret`, "short");
  expect(() => openSecrets(dir)).toThrow(
    /^the key cookie-secret of ui.existingSecret has fewer than 32 characters. Make one with: openssl rand -hex 32$/,
  );
});

it("a link to the log system has encoded values, a margin, and the braces of its query", () => {
  const run = { namespace: "a", name: "b", job: "c&d", from: 120_000, to: 180_000 };
  expect(logLink('https://x/?q={ns="{namespace}"}&n={name}&j={job}&f={fromMs}&t={to}', run)).toBe(
    'https://x/?q={ns="a"}&n=b&j=c%26d&f=60000&t=1970-01-01T00%3A04%3A00.000Z',
  );
});
