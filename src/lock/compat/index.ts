/** @deprecated `lockedcron/lock`: use the package `lockedcron-lock`. */
export * from "../index.ts";
