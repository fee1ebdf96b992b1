/** Prefix of the keys that are not locks. All users of a server must have the same, so that they see each other's seats. */
export const PROBE_KEY = "lockedcron:probe";

/** The key that each vote compares. */
export const SEAT_KEY = `${PROBE_KEY}:seat`;
