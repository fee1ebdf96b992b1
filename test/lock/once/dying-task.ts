/** A background task of node-cron whose process dies in the work. */
export function task(): void {
  process.exit(1);
}
