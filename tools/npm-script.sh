#!/bin/sh
# `npm test` and `npm run demo -- FLAGS` run the make target of the same name.
set -e
target=$1
shift
command -v make >/dev/null || exec sh tools/prerequisites.sh "$target"
if [ "$target" = test ] && [ $# -gt 0 ]; then
  echo "npm test takes no arguments, and got: $*. For single files, run: npx vitest run $*" >&2
  exit 2
fi
[ $# = 0 ] || export DEMO_FLAGS="$*"
exec make "$target"
