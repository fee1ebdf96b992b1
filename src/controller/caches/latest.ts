/** Watches and answers may come late. These tell what is newer, and what is gone. */
import type { ObjectMeta } from "../../api/types.ts";
import { createRecent } from "../../base/recent.ts";

/** Far more than are deleted while an answer is in flight. */
const REMEMBERED = 10_000;

/**
 * uids of objects that a watch reported as deleted. An answer that was in flight meanwhile still shows the object. Stored, it
 * would stay for ever, because the watch reports nothing more about it.
 */
export const createDeletions = () => createRecent<true>(REMEMBERED);

/**
 * Whether resourceVersion `a` is newer than `b`. Kubernetes documents them as comparable whole numbers since 1.35, and they
 * have always been etcd revisions. A wrong answer costs a conflict, never a second Job.
 */
export function isNewer(a: string, b: string): boolean {
  if (a.length !== b.length) return a.length > b.length;
  return a > b;
}

/** The last finalizer of an object in deletion is gone, and with it the object. */
export function isDeletedWith({ metadata }: { metadata: ObjectMeta }): boolean {
  return metadata.deletionTimestamp !== undefined && (metadata.finalizers ?? []).length === 0;
}
