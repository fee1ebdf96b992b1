/** The authorization code flow with PKCE, by openid-client. */
import * as client from "openid-client";
import type { Config } from "./config.ts";
import { valueAt } from "../../base/is-record.ts";

/** What the browser keeps between the two steps of a login. */
export interface Attempt {
  state: string;
  nonce: string;
  verifier: string;
}

export type Claims = Readonly<Record<string, unknown>> & { exp: number };

export interface Provider {
  /** @param isAnew the provider asks for the account, even if it has a session */
  begin(isAnew: boolean): Promise<{ url: string; attempt: Attempt }>;
  /** Rejects unless the signature, issuer, audience, nonce and times of the ID token are right. */
  finish(query: URLSearchParams, attempt: Attempt): Promise<Claims>;
}

/** Each is asked for if the provider lists it. Some refuse a scope that they do not know. */
const USUAL_SCOPES = ["email", "profile", "groups"];
const TIMEOUT_SECONDS = 10;
/** How long the provider's metadata is kept, ms. Anybody can begin a login. */
const KEEP_MS = 60_000;

/** SECURITY: only these fields of an error are logged, because its causes hold claims and whole answers of the provider. */
const DETAILS = [
  "message",
  "cause.message",
  "cause.body.issuer",
  "error",
  "error_description",
  "status",
  "cause.status",
];

export function detailsOf(error: unknown): string {
  const details = DETAILS.map((at) => valueAt(error, at)).filter(
    (one) => typeof one === "string" || typeof one === "number",
  );
  const advice = details.includes(401)
    ? ". Check ui.oidc.clientId, and client-secret in ui.existingSecret"
    : "";
  return details.join(": ") + advice;
}

export function openProvider({ url, oidc }: Config, secret: () => string): Provider {
  const callback = `${url}callback`;
  const authenticate: client.ClientAuth = (server, ...rest) => {
    // Providers disagree on how the header is encoded, so the body comes first.
    const takesBody = server.token_endpoint_auth_methods_supported?.includes("client_secret_post");
    return (takesBody ? client.ClientSecretPost : client.ClientSecretBasic)(secret())(
      server,
      ...rest,
    );
  };
  const execute = [
    client.enableNonRepudiationChecks,
    ...(oidc.issuer.startsWith("http:") ? [client.allowInsecureRequests] : []),
  ];
  let known: { until: number; found: Promise<client.Configuration> } | undefined;

  function discover(): Promise<client.Configuration> {
    if (known !== undefined && performance.now() < known.until) return known.found;
    const options = { execute, timeout: TIMEOUT_SECONDS };
    const found = client
      .discovery(new URL(oidc.issuer), oidc.clientId, {}, authenticate, options)
      .catch((error: unknown) => {
        const advice =
          "Write the issuer exactly as the provider states it, and a private authority into ui.oidc.caConfigMap";
        throw new Error(
          `ui.oidc.issuer ${oidc.issuer} cannot be used: ${detailsOf(error)}. ${advice}`,
        );
      });
    known = { until: performance.now() + KEEP_MS, found };
    found.catch(() => (known = undefined));
    return found;
  }

  return {
    async begin(isAnew) {
      const server = await discover();
      const { scopes_supported: offered = USUAL_SCOPES } = server.serverMetadata();
      const scopes = oidc.scopes?.length
        ? oidc.scopes
        : USUAL_SCOPES.filter((one) => offered.includes(one));
      const [state, nonce] = [client.randomState(), client.randomNonce()];
      const verifier = client.randomPKCECodeVerifier();
      const { href } = client.buildAuthorizationUrl(server, {
        redirect_uri: callback,
        scope: [...new Set(["openid", ...scopes])].join(" "),
        code_challenge: await client.calculatePKCECodeChallenge(verifier),
        code_challenge_method: "S256",
        state,
        nonce,
        ...(isAnew && { prompt: "login" }),
      });
      return { url: href, attempt: { state, nonce, verifier } };
    },
    async finish(query, { state, nonce, verifier }) {
      const server = await discover();
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
      const answer = new URL(`${callback}?${query.toString()}`);
      const tokens = await client.authorizationCodeGrant(server, answer, checks);
      const claims = tokens.claims();
      if (claims === undefined) throw new Error("the provider has sent no ID token");
      const isWhole = oidc.nameClaim in claims && oidc.groupsClaim in claims;
      if (isWhole || server.serverMetadata().userinfo_endpoint === undefined) return claims;
      return {
        ...(await client.fetchUserInfo(server, tokens.access_token, claims.sub)),
        ...claims,
      };
    },
  };
}
