# The mutants of `make mutate` that change no behavior, by the reason for that. List only what you have reasoned through.
# An entry is [before, after] as the tool prints them. A third text, the code around `before`, tells equal ones apart.

- reason: The default is a time before all real ones, and so is 1 ms later.
  mutants:
    src/domain/decide/jobless.ts:
      - ["0", "1", "noneInFlight ? 0"]
    src/domain/decide/claim-end.ts:
      - ["0", "1", "lastLaunched = 0"]
    src/domain/decide/mutex-wait.ts:
      - ["0", "1", "1 : 0"]
    src/domain/decide/past-time.ts:
      - ["0", "1", "lastSuccess = 0"]
    src/domain/decide/runs.ts:
      - ["0", "1", "() => 0"]
    src/domain/decide/gate-input.ts:
      - ["0", "1", "finishedAt = 0"]
    src/domain/decide/timing.ts:
      - ["0", "1", "input.pausedUntil?.(stepId(step)) ?? 0"]
    src/domain/fleet/decide.ts:
      - ["0", "1", "endedAt = 0"]
      - ["0", "1", "isWanted ? 0"]
    src/domain/fleet/hand-over.ts:
      - ["0", "1", "(lastUntil(ledger) ?? 0"]
      - ["0", "1", "lastLaunched = 0"]
      - ["0", "1", "(job.deletedAt ?? 0"]
    src/domain/ledger/backlog.ts:
      - ["0", "1", "lastLaunched = 0"]
    src/domain/runs/end.ts:
      - ["0", "1", "lastFailure = 0"]
    src/domain/ledger/ledger.ts:
      - ["0", "1", "ledger.lastLaunched ?? 0"]
    src/domain/restore/rebuild.ts:
      - ["0", "1", "lastLaunched : 0"]
      - ["0", "1", "inMark.until : 0"]
    src/domain/after/outdated.ts:
      - ["0", "1", "lastFire(0"]
    src/domain/status/overdue.ts:
      - ["0", "1", "(isBeside) return 0"]
      - ["0", "1", "(at) => at ?? 0"]
      - ["0", "1", "sharing?.lastTick ?? 0"]
    src/domain/takeover/follow.ts:
      - ["0", "1", "tick = 0"]
      - ["0", "1", "lastLaunched = 0"]
      - ["0", "1", "lastSuccess = 0"]
      - ["0", "1", "lastFailure = 0"]
      - ["0", "1", "finishedAt = 0"]

- reason: Scheduled times are at least a second apart.
  mutants:
    src/domain/decide/next-run.ts:
      - ["1", "2", "tick - 1"]
    src/domain/takeover/follow.ts:
      - ["1", "2", "next.tick - 1"]

- reason: The caller has a run, so the ledger exists. Where the job is read, it has checked that too.
  mutants:
    src/domain/decide/gate-input.ts:
      - [
          "owner === undefined || ledger === undefined",
          "((owner === undefined) && (ledger === undefined))",
        ]
    src/domain/decide/mutex-wait.ts:
      - ["ledgerOf(input) ?? {}", "(ledgerOf(input))"]
      - ["owner && ledger", "true"]
      - ["owner && ledger", "((owner) || (ledger))"]
      - ["owner && ledger", "(owner)"]
      - ["owner && ledger", "(ledger)"]
      - ["input.owner?.metadata ?? {}", "(input.owner?.metadata)"]
    src/domain/fleet/hand-over.ts:
      - ["ledgerOf(input) ?? {}", "(ledgerOf(input))"]

- reason: checkGates gives each answer but a skip an `until`.
  mutants:
    src/domain/decide/jobless.ts:
      - ["Infinity", "0", "endsAt = Infinity"]
    src/domain/decide/next-run.ts:
      - ["answer.until ?? 0", "(answer.until)"]
      - ["0", "1", "(answer.until ?? 0"]
      - ["answer.until ?? Infinity", "(answer.until)"]
      - ["Infinity", "0", "input.wait(answer.until ?? Infinity"]
    src/domain/decide/gate-input.ts:
      - ["answer.until ?? 0", "(answer.until)"]
      - ["0", "1", "(answer.until ?? 0"]
      - ["answer.until ?? Infinity", "(answer.until)"]
      - ["Infinity", "0", "input.wait(answer.until ?? Infinity"]

- reason: A later time was found before, so the schedule has a next one.
  mutants:
    src/domain/ledger/missed-text.ts:
      - ["schedule.next(from) ?? latest", "(schedule.next(from))"]
    src/domain/ledger/backlog.ts:
      - ["schedule.next(from) ?? last", "(schedule.next(from))"]
    src/domain/status/overdue.ts:
      - ["due.schedule.next(due.from) ?? due.latest", "(due.schedule.next(due.from))"]

- reason: A run that is not due by the schedule has a request, and each other one has `due`.
  mutants:
    src/domain/decide/next-run.ts:
      - ['id: ""', "...{}", '= { id: ""']
      - ['kind: "trigger"', "...{}"]
      - ["due?.latest ?? 0", "(due?.latest)"]
      - ["0", "1", "rfc3339(due?.latest ?? 0"]
      - ["request && withRequested(owner, request)", "(withRequested(owner, request))"]
      - ['request?.kind ?? "trigger"', "(request?.kind)"]
      - ["manual && { manual }", "({ manual })"]

- reason: The CronJob was found before, and the filter lets only Jobs pass that have a time and an end.
  mutants:
    src/domain/takeover/follow.ts:
      - ["referenceOf(owner) ?? {}", "(referenceOf(owner))", "[] } = referenceOf(owner) ?? {}"]
      - ["cronJob === undefined || !hadIt", "(!hadIt)"]
      - ["referenceOf(owner)?.jobs ?? []", "(referenceOf(owner)?.jobs)"]
      - ["a.finishedAt ?? 0", "(a.finishedAt)"]
      - ["0", "1", "(a.finishedAt ?? 0"]
      - ["b.finishedAt ?? 0", "(b.finishedAt)"]
      - ["0", "1", "(b.finishedAt ?? 0"]
      - ["a.tick ?? 0", "(a.tick)"]
      - ["0", "1", "(a.tick ?? 0"]
      - ["b.tick ?? 0", "(b.tick)"]
      - ["0", "1", "(b.tick ?? 0"]

- reason: With undefined in place of the default, the comparison is false too.
  mutants:
    src/domain/decide/decide.ts:
      - ["withoutFailed.nextRunAt ?? Infinity", "(withoutFailed.nextRunAt)"]
    src/domain/decide/rescue.ts:
      - [
          "input.owner?.spec.pendingTimeoutSeconds ?? Infinity",
          "(input.owner?.spec.pendingTimeoutSeconds)",
        ]
    src/domain/decide/runs.ts:
      - ["job.deletedAt ?? Infinity", "(job.deletedAt)"]
    src/domain/fleet/hand-over.ts:
      - ["lastUntil(ledger) ?? 0", "(lastUntil(ledger))"]
      - ["refusal?.count ?? 0", "(refusal?.count)"]
      - ["attempts.at(-1)?.n ?? 0", "(attempts.at(-1)?.n)"]
    src/domain/runs/claim.ts:
      - ["closedUpTo(record) ?? -Infinity", "(closedUpTo(record))"]

- reason: The check is for the compiler. The field that is read next is absent in each other case.
  mutants:
    src/domain/decide/jobless.ts:
      - [
          'input.ledger.state === "present" && input.ledger.leaving !== undefined',
          "(input.ledger.leaving !== undefined)",
        ]
    src/domain/decide/ledger.ts:
      - [
          'state.state === "present" && state.leaving !== undefined',
          "(state.leaving !== undefined)",
        ]
      - ['state.state !== "orphan" || state.why === "namesake" || !state.held', "(!state.held)"]
      - [
          'state.state !== "orphan" || state.why === "namesake"',
          '((state.state !== "orphan") && (state.why === "namesake"))',
        ]
      - ['state.state !== "orphan" || state.why === "namesake"', '(state.state !== "orphan")']
      - ['state.state !== "orphan" || state.why === "namesake"', '(state.why === "namesake")']
      - [
          'input.ledger.state === "orphan" && input.ledger.why === "namesake"',
          '(input.ledger.why === "namesake")',
        ]
      - ['input.ledger.state === "orphan"', "true"]
    src/domain/decide/steps.ts:
      - ['"isLate" in step && step.isLate', "(step.isLate)"]
    src/domain/decide/types.ts:
      - ['ledger.state === "present"', "true"]
    src/domain/decide/upkeep.ts:
      - [
          'input.ledger.state !== "present" || input.ledger.heldInDeletion !== true',
          "(input.ledger.heldInDeletion !== true)",
        ]
    src/domain/fleet/decide.ts:
      - ['step.do === "launch" && step.manual !== undefined', "(step.manual !== undefined)"]

- reason: The check only saves work.
  mutants:
    src/domain/decide/requests.ts:
      - ["stopped.length === 0", "false"]
    src/domain/decide/upkeep.ts:
      - ["finished.length <= limit", "((finished.length) < (limit))"]
    src/domain/formats/ledger-schema.ts:
      - ["json === undefined", "false"]

- reason: The message is only for a clock that is off by more than 30 seconds.
  mutants:
    src/domain/replicas/clock.ts:
      - ["skewMs > 0", "((skewMs) >= (0))"]
      - ["0", "1", "${skewMs > 0"]

- reason: The type needs the value, and the function that gets it does not read it in this case.
  mutants:
    src/domain/requests/resolve.ts:
      - ['state: "Missed"', "...{}"]
    src/domain/runs/cancel.ts:
      - ["unserved ?? []", "(unserved)"]
