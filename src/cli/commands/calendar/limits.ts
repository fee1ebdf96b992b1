/** What `calendar` refuses before it does the work. The limit of bytes is that of the operator. */

/** After --where. The 1 MiB of a ConfigMap has room for fewer days. */
export const MAX_ROWS = 100_000;

/** Lists and objects inside each other, which the reader follows by recursion. */
export const MAX_JSON_DEPTH = 1_000;
