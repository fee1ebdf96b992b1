/** What `next -f` refuses before it does the work. */

export const MAX_JOBS = 50_000;

/** Of all jobs together. */
export const MAX_RUNS = 500_000;
