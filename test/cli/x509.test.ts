/** What a TLS client makes of the certificates. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { expect, test } from "vitest";
import { selfSigned, type KeyPair } from "../../src/cli/chart-jobs/x509.ts";

const DAY = 86_400_000;
const make = (host: string, from = -DAY, until = DAY): Promise<KeyPair> =>
  selfSigned(host, Date.now() + from, Date.now() + until);

/** Connects to a server that has this certificate. @returns "secure", or the code of the error */
async function shake({ certificate: cert, key }: KeyPair, ca: string, servername: string) {
  const server = createServer({ cert, key }, (socket) => socket.end());
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const socket = connect({ host: "127.0.0.1", port, ca, servername });
  try {
    return await once(socket, "secureConnect").then(
      () => "secure",
      (error: unknown) => (error as NodeJS.ErrnoException).code,
    );
  } finally {
    socket.destroy();
    server.close();
  }
}

test("a client that trusts several certificates accepts a server with any of them", async () => {
  const pairs = await Promise.all([make("*.redis.svc"), make("*.redis.svc"), make("*.redis.svc")]);
  const ca = pairs.map(({ certificate }) => certificate).join("");
  for (const pair of pairs) expect(await shake(pair, ca, "redis-0.redis.svc")).toBe("secure");
  const stranger = await make("*.redis.svc");
  expect(await shake(stranger, ca, "redis-0.redis.svc")).toBe("DEPTH_ZERO_SELF_SIGNED_CERT");
});

test("names of any length are valid, and no other host is", async () => {
  // The lengths in a certificate have three forms: below 128, below 256, and longer ones.
  for (const length of [1, 60, 63]) {
    const domain = `${"a".repeat(length)}.${"b".repeat(length)}.${"c".repeat(length)}.svc`;
    const pair = await make(`*.${domain}`);
    expect(await shake(pair, pair.certificate, `redis-0.${domain}`)).toBe("secure");
    const elsewhere = await shake(pair, pair.certificate, "redis-0.elsewhere.svc");
    expect(elsewhere).toBe("ERR_TLS_CERT_ALTNAME_INVALID");
  }
});

test("a certificate is valid only in its time, also after 2050", async () => {
  const year = 365 * DAY;
  const valid = async (from: number, until: number) => {
    const pair = await make("redis", from, until);
    return shake(pair, pair.certificate, "redis");
  };
  expect(await valid(-DAY, 30 * year)).toBe("secure");
  expect(await valid(-2 * DAY, -DAY)).toBe("CERT_HAS_EXPIRED");
  expect(await valid(30 * year, 31 * year)).toBe("CERT_NOT_YET_VALID");
});
