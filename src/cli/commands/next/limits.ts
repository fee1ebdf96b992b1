/** What `next -f` refuses before it does the work. */

/** A small manifest needs about 10 kB of memory, so this is more than the default heap of Node holds. */
export const MAX_JOBS = 500_000;

/** Of all jobs together. */
export const MAX_RUNS = 11_000_000;
