#!/usr/bin/env bash
# The GitHub Action's first step: downloads the executable of the release that has the version of this checkout, and compares its checksum. This
# also works if a workflow names the action by a commit or by `v0`. The output `executable` is its path.
set -euo pipefail

here=$(cd "$(dirname "$0")/../.." && pwd)

fail() {
  printf '::error title=Fairway::%s\n' "$1"
  exit 2
}

version=$(sed -nE 's/^  "version": "([0-9A-Za-z.+-]+)",?$/\1/p' "$here/package.json")
# Some runners leave the repository empty. They unpack an action to _actions/OWNER/NAME/REF.
repository=${ACTION_REPOSITORY:-$(sed -nE 's#^.*/_actions/([^/]+/[^/]+)/.*$#\1#p' <<<"$here/")}
[ -n "$repository" ] || fail 'the action is not used by its repository and tag (uses: OWNER/fairway@v0): give the input executable'
case ${RUNNER_OS:-}-${RUNNER_ARCH:-} in
  Linux-X64) archive=fairway-linux-x64.tar.gz ;;
  Linux-ARM64) archive=fairway-linux-arm64.tar.gz ;;
  *) fail "there is no executable for ${RUNNER_OS:-}-${RUNNER_ARCH:-}: use a runner with Linux, or give the input executable" ;;
esac

folder=$RUNNER_TEMP/fairway-$version
if [ ! -x "$folder/fairway" ]; then
  release=${GITHUB_SERVER_URL:-https://github.com}/$repository/releases/download/v$version
  mkdir -p "$folder"
  cd "$folder"
  for file in SHA256SUMS "$archive"; do
    curl --fail --silent --show-error --location --retry 3 --max-time 300 --output "$file" "$release/$file" ||
      fail "cannot download $release/$file"
  done
  grep -F "  $archive" SHA256SUMS | sha256sum --check --strict --quiet || fail "$release/$archive does not have the checksum in SHA256SUMS"
  tar -xzf "$archive" fairway
  rm "$archive"
fi
"$folder/fairway" version >/dev/null || fail 'the executable does not start: it needs glibc 2.28 and libatomic (the package libatomic1 on Debian and Ubuntu)'
printf 'executable=%s\n' "$folder/fairway" >>"$GITHUB_OUTPUT"
