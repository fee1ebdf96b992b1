# Entries of list/ that were removed or changed since the last release. See "Compatibility" in CONTRIBUTING.md.
#
# - step: Words of the upgrade step in CHANGELOG.md.
#   entries:
#     - "the old line, as list/ had it"
#     - "the beginning of several lines*"
# - why: Why no program that follows the manual is harmed.
#   entries:
#     - "the old line"
- step: Install Node.js 26
  entries:
    - "package.json node = >=22.19"
- step: no longer has the state `ScheduleChanged`
  entries:
    - 'restored: entry.times[].state can be "ScheduleChanged"'
- step: The event `SuspensionUndone` and the annotation `lockedcron.io/deployed` are gone
  entries:
    - annotation lockedcron.io/deployed
    - event SuspensionUndone
- why: A selector may stand in place of the name.
  entries:
    - lockedcron cancel = requires OPERAND
    - lockedcron confirm = requires OPERAND
    - lockedcron history = requires OPERAND
    - lockedcron retry = requires OPERAND
    - lockedcron skip = requires OPERAND
    - lockedcron stop = requires OPERAND
- why: The columns show the same values.
  entries:
    - v1alpha1 LockedCronJob column Schedule = ..['spec.schedule','status.cronJob.schedule']
    - v1alpha1 LockedCronJob column Timezone = ..['spec.timeZone','status.cronJob.timeZone']
