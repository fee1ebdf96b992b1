/** This file recognises an object that comes from a backup of Velero. */
import type { LockedCronJob } from "../../api/types.ts";
import { VELERO_LABEL } from "../../api/names.ts";

/** Whether Velero has restored the job, and the operator has not seen it since. */
export const isFromVelero = ({ metadata, status }: LockedCronJob): boolean =>
  metadata.labels?.[VELERO_LABEL] !== undefined && status?.token === undefined;
