#!/bin/sh
# Names all that set-up cannot install by itself, with the command that brings it. It is a shell script because Node.js may be missing.
#   sh tools/prerequisites.sh deps      what `npm ci` needs
#   sh tools/prerequisites.sh tools     and what a local cluster or an image build needs
#   sh tools/prerequisites.sh demo      and what the demo needs
#   sh tools/prerequisites.sh test      and what the tests need
purpose=$1
status=0
packages=

has() { command -v "$1" >/dev/null 2>&1; }
refuse() {
  printf '%s\n' "$@" >&2
  status=1
}
# need COMMAND [PACKAGE]
need() { has "$1" || packages="$packages ${2:-$1}"; }

install_command() {
  sudo="sudo "
  if [ "$(id -u)" = 0 ]; then sudo=; fi
  if has apt-get; then echo "${sudo}apt-get update && ${sudo}apt-get install"
  elif has dnf; then echo "${sudo}dnf install"
  elif has zypper; then echo "${sudo}zypper install"
  elif has pacman; then echo "${sudo}pacman -S"
  elif has brew; then echo "brew install"
  else echo "your package manager, for"
  fi
}

if [ "$purpose" != deps ] && [ "$(uname -s)" != Linux ]; then
  refuse "This target needs Linux, and this is $(uname -s). With Docker, run the demo on kind, or use the dev container:" \
    "  make kind-demo" \
    "  npx @devcontainers/cli up --workspace-folder . && npx @devcontainers/cli exec --workspace-folder . make demo"
  exit 1
fi

case $(ldd --version 2>&1) in
  *musl*) refuse "The pinned Node.js needs glibc, and this system has musl. Use the dev container, or the image node:26-bookworm." ;;
esac

# On older versions, npm silently leaves out the native parts of the bundler and the linter.
node=$(node --version 2>/dev/null) || node=none
has npm || [ "$node" = none ] || node="$node without npm"
case $node in
  none | *npm | v?.* | v1?.* | v20.?.* | v20.1[0-8].* | v21.* | v22.?.* | v22.1[01].*)
    refuse "Node.js 20.19+ or 22.12+ with npm is needed, and this machine has $node." \
      "  Get it from https://nodejs.org/en/download, or run: nvm install 26"
    ;;
esac

# The pinned Node.js does not start without it, and an older one has not brought it.
case $(env LD_PRELOAD=libatomic.so.1 true 2>&1) in
  *libatomic*) if has apt-get || has zypper; then packages=" libatomic1"; else packages=" libatomic"; fi ;;
esac
need make
need bash
if [ "$purpose" != deps ]; then
  [ -w "${TMPDIR:-/tmp}" ] || refuse "${TMPDIR:-/tmp} cannot be written. Set TMPDIR to a folder of your own."
  need flock util-linux
  need tar
  need gzip
  need openssl
  openssl=$(openssl version 2>/dev/null)
  case $openssl in
    "OpenSSL "[01].* | LibreSSL*)
      refuse "OpenSSL 3 is needed, and this machine has $openssl. Use the dev container, or run:" \
        '  micromamba create -p ~/openssl -c conda-forge openssl && export PATH=~/openssl/bin:$PATH'
      ;;
  esac
fi
if [ "$purpose" = demo ] || [ "$purpose" = test ]; then
  # Set-up gets Redis from apt or micromamba, and may have done so before (installedDir in cluster/paths.ts).
  PATH=$PATH:/usr/sbin:${LOCKEDCRON_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/lockedcron}/packages/bin
  has redis-server || has valkey-server || has apt-get || has micromamba ||
    refuse "Redis or Valkey is needed. Run: $(install_command) valkey" \
      "  Without root, put micromamba on the PATH, and set-up installs Valkey into its cache."
fi
if [ "$purpose" = test ]; then
  case ${NO_SKIPS:-0} in
    0 | 1) ;;
    *) refuse "NO_SKIPS=$NO_SKIPS: write 1 to make a skipped test a failure, or 0" ;;
  esac
  need git
  if has git && ! answer=$(git rev-parse --git-dir 2>&1); then
    refuse "The tests need a folder that was made by git clone, and git says:" "$answer"
  fi
fi

[ -z "$packages" ] || refuse "This machine lacks:$packages" "  Run: $(install_command)$packages"
exit $status
