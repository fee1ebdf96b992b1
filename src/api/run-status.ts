/** What the status of a LockedCronJob says of its runs. */

/** One entry of status.decisions: what happened to a run, and why. Times are RFC 3339. */
export interface DecisionRecord {
  time: string;
  /** A stored status may have only `tick`. `decisionsOf` reads both. */
  scheduledTime?: string;
  /** @deprecated The same as `scheduledTime`. */
  tick?: string;
  decision: "Launched" | "Missed" | "Finished" | "Waiting";
  reason: string;
  message: string;
  replica: string;
  /** Of a run that has started, and of a manual run that was given up. `decisionsOf` adds it to those of older releases. */
  job?: string;
  /** With `Finished`. `decisionsOf` adds it too. */
  outcome?: "Succeeded" | "Failed" | "Stopped";
}

export interface ActiveJobReference {
  apiVersion: string;
  kind: string;
  namespace: string;
  name: string;
  uid?: string;
}

/** The lock of the newest run that is active. */
export interface LockStatus {
  key?: string;
  holder?: string;
  /** Mutexes that the run holds or waits for, `namespace/name`. */
  mutexes?: string[];
  /** A live replica that renews it. */
  renewedBy?: string;
  /** @deprecated The operator removes it, because each renewal makes it wrong. */
  validUntil?: string;
}

/** A restore from a backup that no person has reviewed. Times are RFC 3339. */
export interface RestoreStatus {
  /** When the operator recognised it. */
  time: string;
  problem?: string;
  mayHaveRun?: { first: string; last: string; count: number }[];
}
