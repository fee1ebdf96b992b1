/** The problems that no condition names. All others have the reason that the operator or Kubernetes reports. */
export const ProblemReason = {
  NotSeen: "NotSeen",
  MoveNotFinished: "MoveNotFinished",
  Unanswered: "Unanswered",
  NoOperator: "NoOperator",
  Overdue: "Overdue",
  Failed: "Failed",
  Missed: "Missed",
  Lost: "Lost",
  Stopped: "Stopped",
  OpenTimes: "OpenTimes",
  LastTimeNotDone: "LastTimeNotDone",
  Repeated: "Repeated",
  UnknownSpan: "UnknownSpan",
  Slow: "Slow",
  LongSuspension: "LongSuspension",
  Deleted: "Deleted",
} as const;
