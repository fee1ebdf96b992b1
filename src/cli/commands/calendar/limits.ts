/** What `calendar` refuses before it does the work. The limit of bytes is that of the operator. */

/** Lists and objects inside each other, which the reader follows by recursion. */
export const MAX_JSON_DEPTH = 1_000;
