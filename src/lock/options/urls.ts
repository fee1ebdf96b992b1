import { LockConfigError } from "../errors.ts";

const FORM = "redis[s]://[user[:password]@]host[:port][/db]";

export interface UrlParts {
  readonly tls: boolean;
  readonly host: string;
  readonly port: number;
  readonly db: number;
  readonly username: string;
  readonly password: string;
}

/** The URL without anything that could be a password, also when it cannot be parsed. */
export function redactUrl(url: string): string {
  const [, scheme = "", rest = ""] = /^([a-z][a-z0-9+.-]*:\/\/)?([\s\S]*)$/i.exec(url) ?? [];
  const address = rest.slice(rest.lastIndexOf("@") + 1).replace(/[?#][\s\S]*$/, "?***");
  const shown = rest.includes("@")
    ? `***@${address}`
    : address.replace(/:(?!\d+(\/|$)).+$/, ":***");
  return scheme + shown;
}

function decode(part: string, field: string, what: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw new LockConfigError(
      field,
      `the ${what} in the URL has a stray "%"; write it as "%25", or use the ${what} option`,
    );
  }
}

/** @throws LockConfigError with the field, and the URL without its password */
export function parseUrl(given: string | URL, field: string, defaultPort: number): UrlParts {
  const text = String(given);
  const refuse = (why: string) =>
    new LockConfigError(field, `"${redactUrl(text)}" ${why}; give ${FORM}`);
  if (!URL.canParse(text)) {
    const hint = " (write special characters of the password as %40 and the like)";
    throw refuse(`is not a URL${text.includes("@") ? hint : ""}`);
  }
  const url = new URL(text);
  if (url.protocol !== "redis:" && url.protocol !== "rediss:") {
    throw refuse(`has the scheme "${url.protocol.slice(0, -1)}", not redis or rediss`);
  }
  if (url.hostname === "") throw refuse("has no host");
  if (url.search !== "" || url.hash !== "") throw refuse("has a query or a fragment");
  if (!/^(\/\d*)?$/.test(url.pathname)) throw refuse("has a path that is not a database number");
  if (url.port === "0") throw refuse("has port 0");
  return {
    tls: url.protocol === "rediss:",
    host: url.hostname.replace(/^\[(.*)\]$/, "$1"),
    port: url.port === "" ? defaultPort : Number(url.port),
    db: Number(url.pathname.slice(1) || "0"),
    username: decode(url.username, field, "username"),
    password: decode(url.password, field, "password"),
  };
}
