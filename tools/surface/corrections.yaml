# Entries of list/ that were removed or changed on purpose. See "Compatibility" in CONTRIBUTING.md.
#
# - why: What was wrong, or why no program is harmed.
#   entries:
#     - "the old line, as list/ had it"
