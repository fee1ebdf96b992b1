/** The problems that a client finds itself. All others have the reason that the operator or Kubernetes reports. */
export const ProblemReason = {
  NotSeen: "NotSeen",
  MoveNotFinished: "MoveNotFinished",
  Unanswered: "Unanswered",
  NoOperator: "NoOperator",
  Overdue: "Overdue",
  Failed: "Failed",
  Missed: "Missed",
  Stopped: "Stopped",
  OpenTimes: "OpenTimes",
  LastTimeNotDone: "LastTimeNotDone",
  Repeated: "Repeated",
  UnknownSpan: "UnknownSpan",
  Slow: "Slow",
  LongSuspension: "LongSuspension",
} as const;
