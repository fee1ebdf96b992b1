/** This file turns the fields of a checkpoint of any release into today's. A checkpoint has no version, so its fields tell. Pure. */
import { withMigratedMarkRequests } from "./requests.ts";

/** The caller checks the result. */
export const migrateMark = (stored: Record<string, unknown>): Record<string, unknown> =>
  withMigratedMarkRequests(stored);
