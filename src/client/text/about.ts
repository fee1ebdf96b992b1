/** What the page cannot learn from the cluster. Its server tells it at `/about`. */
import type { Reader } from "./reader.ts";

/** Of `lockedcron ui`. */
export interface AboutLocal {
  where: string;
  /** The first of `namespaces`. */
  namespace?: string | undefined;
  /** undefined: all. */
  namespaces?: readonly string[] | undefined;
  skewMs: number;
  cluster: Reader;
}

/** Of `lockedcron ui-server`. */
export interface AboutLogin {
  where: string;
  user: string;
  /** Those of the user's groups; undefined if the user may see all. */
  namespaces?: readonly string[] | undefined;
  /** The server's time, ms. */
  now: number;
  logsUrl?: string | undefined;
}

export type About = AboutLocal | AboutLogin;

/** The reason of an error for a person who has to sign in. */
export const LOGIN_REQUIRED = "LoginRequired";
