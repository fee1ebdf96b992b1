import type { Pod } from "./types.ts";

/** With the fields that tell why a pod has ended, or does not. */
export interface DetailedPod extends Pod {
  metadata: Pod["metadata"] & {
    deletionGracePeriodSeconds?: number;
    managedFields?: unknown[] | undefined;
  };
  spec?: NonNullable<Pod["spec"]> & {
    restartPolicy?: string;
    volumes?: { emptyDir?: { sizeLimit?: string } }[];
    containers?: { name: string; image?: string; env?: { name: string }[] }[];
  };
  status?: NonNullable<Pod["status"]> & { reason?: string; message?: string; startTime?: string };
}
