/** Who asked for a manual run and what it changed, in the words of the command line and the page. */
import type { Requested } from "../../domain/formats/past-run.ts";

/** Such as `alice (unverified) with lockedcron-cli`; empty when nothing is known. */
export function requesterText({
  unverifiedUser: user,
  verifiedUser,
  tool,
}: Requested = {}): string {
  // A program names itself, and must not pass for a verified user.
  const program = tool?.replaceAll(/[^\w./:-]/g, "_");
  const proof = verifiedUser === undefined ? "unverified" : "verified";
  return [user && `${user} (${proof})`, program].filter(Boolean).join(" with ");
}

/** Such as `variable MONTH; arguments`; empty when nothing was changed. */
export function changesText({ env = [], args, date, lacksDate }: Requested = {}): string {
  const variables = `${env.length === 1 ? "variable" : "variables"} ${env.join(", ")}`;
  return [
    env.length > 0 && variables,
    args && "arguments",
    date && `date ${date}`,
    lacksDate && "no date",
  ]
    .filter(Boolean)
    .join("; ");
}
