/** Writes a self-signed certificate for a server. Node.js can only read certificates. */
// ORDER: @peculiar/x509 fails to load without it.
import "reflect-metadata";
import { KeyObject, randomUUID } from "node:crypto";
import { SubjectAlternativeNameExtension, X509CertificateGenerator } from "@peculiar/x509";

/** Both as PEM text. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

/** @param host what clients connect to; `*.example.com` is allowed */
export async function selfSigned(
  host: string,
  validFrom: number,
  validUntil: number,
): Promise<KeyPair> {
  const keys = await crypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    // OpenSSL looks for a trusted certificate by this name. So two certificates must not have the same one.
    name: `CN=lockedcron ${randomUUID()}`,
    notBefore: new Date(validFrom),
    notAfter: new Date(validUntil),
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [new SubjectAlternativeNameExtension([{ type: "dns", value: host }])],
  });
  return {
    certificate: `${certificate.toString("pem")}\n`,
    key: KeyObject.from(keys.privateKey).export({ type: "pkcs8", format: "pem" }),
  };
}
