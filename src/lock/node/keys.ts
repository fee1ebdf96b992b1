/** Prefix of the keys that are not locks. All users of a server must have the same, so that they see each other's seats. */
export const PROBE_KEY = "lockedcron:probe";

/** The key of the marker that users of `lockedcron/lock` keep (marker.ts). */
export const markerKeyOf = (probeKey: string): string => `${probeKey}:incarnation`;
