/**
 * `lockedcron redis-certificate` creates the certificate of the chart's Redis, and renews it. The Secret also has the next
 * certificate, which the operator trusts already. So all replicas have known a certificate for weeks when Redis starts to
 * use it, and one write is a whole renewal.
 */
import { X509Certificate } from "node:crypto";
import { withCluster, type Cluster } from "../cluster/cluster.ts";
import type { Call, CommandSpec, ExitCode, Io } from "../framework/command.ts";
import { dataOf, editSecret, textsIn } from "../cluster/secret.ts";
import type { KeyPair } from "./x509.ts";
import { CREDENTIALS, OF_SECRET } from "../framework/flags.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** A certificate is the next one for this time, and then in use for this time. */
const RENEWAL_MS = 60 * DAY_MS;
/** Much longer than both, because the renewal may fail for months. */
const VALID_MS = 365 * DAY_MS;

export const redisCertificate: CommandSpec = {
  example:
    "lockedcron redis-certificate --namespace lockedcron-system --secret lockedcron-redis-tls --host '*.lockedcron-redis.lockedcron-system.svc'",
  details:
    "The chart runs this command at the installation, and then once a week. It writes tls.crt, tls.key and ca.crt into an existing Secret. It renews the certificate every two months. Clients trust the next certificate before Redis uses it, because ca.crt has both.",
  flags: [
    ...OF_SECRET,
    {
      name: "host",
      value: "NAME",
      help: "Host name of the Redis nodes. It may begin with *.",
      required: true,
    },
    ...CREDENTIALS,
  ],
  run: withCluster(renewInSecret),
};

async function renewInSecret(cluster: Cluster, { values }: Call, io: Io): Promise<ExitCode> {
  const { secret: name = "", host = "" } = values;
  let isNew = false;
  const stored = await editSecret({ ...cluster, name }, async (secret) => {
    const renewed = await renew(textsIn(secret), host, io.now());
    isNew = renewed !== undefined;
    return renewed && { ...secret, data: dataOf(renewed) };
  });
  const { validTo } = new X509Certificate(textsIn(stored)["tls.crt"] ?? "");
  await io.out(`${isNew ? "new certificate" : "nothing to renew"}, valid until ${validTo}\n`);
  return 0;
}

type Files = Readonly<Record<string, string>>;

/** The files after a renewal, or undefined if it is too early. */
async function renew(files: Files, host: string, now: number): Promise<Files | undefined> {
  const known = nextOf(files, now);
  if (known !== undefined && now < known.validFrom + RENEWAL_MS) return undefined;
  const { selfSigned } = await import("./x509.ts");
  // The clocks of the nodes may be behind ours.
  const create = (): Promise<KeyPair> => selfSigned(host, now - HOUR_MS, now + VALID_MS);
  const [current, next] = [known ?? (await create()), await create()];
  return {
    "tls.crt": current.certificate,
    "tls.key": current.key,
    "next-tls.crt": next.certificate,
    "next-tls.key": next.key,
    // The first one is in use until each Redis node has read this Secret.
    "ca.crt": [files["tls.crt"] ?? "", current.certificate, next.certificate].join(""),
  };
}

function nextOf(files: Files, now: number): (KeyPair & { validFrom: number }) | undefined {
  const { "next-tls.crt": certificate, "next-tls.key": key } = files;
  if (certificate === undefined || key === undefined) return undefined;
  const { validFrom, validTo } = new X509Certificate(certificate);
  if (now > Date.parse(validTo)) return undefined;
  return { certificate, key, validFrom: Date.parse(validFrom) };
}
