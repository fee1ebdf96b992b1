import { describe, expect, it } from "vitest";

import {
  errorOfAnswer,
  errorOfConnection,
  errorOfStatus,
  hasReason,
  isExpired,
  isUnknown,
} from "../../src/kube/errors.ts";

const status = (body: object): string =>
  JSON.stringify({ kind: "Status", apiVersion: "v1", status: "Failure", ...body });

describe("an answer of the server", () => {
  it.each([
    [400, "rejected"],
    [401, "rejected"],
    [403, "rejected"],
    [404, "rejected"],
    [409, "rejected"],
    [410, "rejected"],
    [422, "rejected"],
    [429, "rejected"],
    [408, "unknown"],
    [500, "unknown"],
    [502, "unknown"],
    [503, "unknown"],
    [504, "unknown"],
    [302, "unknown"],
  ] as const)("status %d: %s", (code, outcome) => {
    expect(errorOfAnswer(code, {}, "").outcome).toBe(outcome);
  });

  it.each([
    ['Internal error occurred: failed calling webhook "policy.example": EOF', "rejected"],
    ['admission webhook "policy.example" denied the request: busy', "rejected"],
    ["Internal error occurred: etcdserver: request timed out", "unknown"],
    ['etcdserver: failed calling webhook "policy.example"', "unknown"],
  ] as const)("status 500 with %s: %s", (message, outcome) => {
    expect(errorOfAnswer(500, {}, status({ code: 500, message })).outcome).toBe(outcome);
  });

  const env = `"env":[${'{"name":"KEY","value":"hunter2"},'.repeat(100)}]`;
  it.each([
    [
      `spec: Invalid value: {${env}}: field is immutable`,
      "spec: Invalid value: {…}: field is immutable",
    ],
    [
      `Invalid value: core.PodTemplateSpec{${env}}: no`,
      "Invalid value: core.PodTemplateSpec{…}: no",
    ],
    [`Invalid value: {${env}`, "Invalid value: {…"],
    ['Invalid value: {"a":1}: too low', 'Invalid value: {"a":1}: too low'],
  ])("leaves out a large object that it quotes: %#", (message, want) => {
    expect(errorOfAnswer(422, {}, status({ code: 422, message })).message).toBe(want);
  });

  it("keeps the server's reason, message and details", () => {
    const body = status({
      code: 422,
      reason: "Invalid",
      message: "Job is invalid",
      details: { kind: "Job", causes: [{ field: "spec", reason: "FieldValueRequired" }] },
    });
    expect(errorOfAnswer(422, {}, body)).toMatchObject({
      status: 422,
      reason: "Invalid",
      message: "Job is invalid",
      details: { causes: [{ field: "spec" }] },
    });
  });

  it("makes do with what a proxy says in its place", () => {
    const error = errorOfAnswer(502, {}, "<html>Bad Gateway</html>");
    expect(error).toMatchObject({ status: 502, reason: "BadGateway" });
    expect(error.message).toContain("Bad Gateway");
    expect(errorOfAnswer(404, {}, "").reason).toBe("NotFound");
    expect(errorOfAnswer(404, {}, "").message).toBe("the server answered with status 404");
  });

  it.each([
    ["the header", { "retry-after": "86400" }, {}],
    ["the details", {}, { retryAfterSeconds: 3_000_000 }],
  ])("does not wait for hours because %s asks for it", (_, header, details) => {
    const body = status({ code: 503, details });
    expect(errorOfAnswer(503, header, body).retryAfterMs).toBe(30_000);
  });

  it("takes Retry-After from the header, else from the details", () => {
    const body = status({ code: 429, details: { retryAfterSeconds: 3 } });
    expect(errorOfAnswer(429, { "retry-after": "1" }, body).retryAfterMs).toBe(1000);
    expect(errorOfAnswer(429, {}, body).retryAfterMs).toBe(3000);
    expect(
      errorOfAnswer(429, { "retry-after": "Wed, 21 Oct 2026 07:28:00 GMT" }, body).retryAfterMs,
    ).toBeUndefined();
  });

  it("bounds the message", () => {
    const message = "x".repeat(100_000);
    expect(errorOfStatus({ code: 500, message }).message.length).toBeLessThan(2100);
  });
});

describe("no answer", () => {
  it.each([
    ["ECONNREFUSED", "ConnectionRefused"],
    ["ENOTFOUND", "UnknownHost"],
    ["EAI_AGAIN", "UnknownHost"],
    ["ECONNRESET", "ConnectionLost"],
    ["UND_ERR_SOCKET", "ConnectionLost"],
    ["UND_ERR_CONNECT_TIMEOUT", "ConnectionLost"],
    ["SELF_SIGNED_CERT_IN_CHAIN", "TLSFailure"],
    ["ERR_TLS_CERT_ALTNAME_INVALID", "TLSFailure"],
    ["CERT_HAS_EXPIRED", "TLSFailure"],
  ])("%s is %s", (code, reason) => {
    const cause = Object.assign(new Error("broken"), { code });
    expect(errorOfConnection(cause, false)).toMatchObject({ reason, outcome: "rejected" });
    expect(errorOfConnection(cause, true)).toMatchObject({ reason, outcome: "unknown" });
  });
});

describe("what callers ask", () => {
  it("strange errors may have happened", () => {
    expect(isUnknown(new TypeError("bug"))).toBe(true);
    expect(isUnknown(errorOfStatus({ code: 409 }))).toBe(false);
  });

  it("expired: by status or by reason", () => {
    expect(isExpired(errorOfStatus({ code: 410, reason: "Gone" }))).toBe(true);
    expect(isExpired(errorOfStatus({ reason: "Expired" }))).toBe(true);
    expect(isExpired(errorOfStatus({ code: 404 }))).toBe(false);
    expect(isExpired(new Error("Expired"))).toBe(false);
  });

  it("reasons", () => {
    expect(hasReason(errorOfStatus({ code: 409 }), "NotFound", "Conflict")).toBe(true);
    expect(hasReason(new Error("Conflict"), "Conflict")).toBe(false);
  });
});
