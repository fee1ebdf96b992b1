/** What the operator says, for a reader of the page. */
import { inShownCluster } from "./commands.ts";
import { timeText } from "./time.tsx";

/** The operator writes times in UTC. In a command they stay so. @param timeZone default: that of the reader */
export const withTimes = (message: string, timeZone?: string): string =>
  inShownCluster(message).replaceAll(/(?<!--[a-z]+ )\b\d{4}-\d\d-\d\dT[\d:]+Z/g, (time) =>
    timeText(Date.parse(time), timeZone),
  );

/** The first word may be the name of a field, and stays as it is. */
export function sentence(message: string): string {
  const text = withTimes(message);
  const first = /^[a-z]+[ ,:;]/.test(text) ? text.charAt(0).toUpperCase() : text.charAt(0);
  return `${first}${text.slice(1)}${text.endsWith(".") ? "" : "."}`;
}
