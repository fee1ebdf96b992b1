# Entries of list/ that were removed or changed since the last release. See "Compatibility" in CONTRIBUTING.md.
#
# - step: Words of the upgrade step in CHANGELOG.md.
#   entries:
#     - "the old line, as list/ had it"
#     - "the beginning of several lines*"
# - why: Why no program that follows the manual is harmed.
#   entries:
#     - "the old line"
- step: Add `--by copy` where a script relies on `lockedcron migrate NAME` to copy.
  entries:
    - "lockedcron migrate --by default = copy; without NAME, reference for each CronJob that a tool owns"
