/** What shows that an object comes from a backup of Velero. */
import type { LockedCronJob } from "../../api/types.ts";
import { VELERO_LABEL } from "../../api/names.ts";

/** Velero has restored it, and the operator has not seen it before. */
export const isFromVelero = ({ metadata, status }: LockedCronJob): boolean =>
  metadata.labels?.[VELERO_LABEL] !== undefined && status?.token === undefined;
