#!/usr/bin/env bash
# The GitHub Action's second step: runs `fairway plan`, `mutate` or `validate`, and shows the result in the job's summary, at the lines of the
# files, and (plan) in a comment of the pull request. Inputs are environment variables, so that a file name cannot become a command. The exit code
# is 0, 1 if manifests lack their label, and 2 if a file or an input is invalid.
set -euo pipefail

summary=${GITHUB_STEP_SUMMARY:-/dev/null}
mode=${MODE:-plan}

fail() {
  local text=${1//'%'/%25}
  text=${text//$'\r'/%0D}
  printf '::error title=Fairway %s::%s\n' "$mode" "${text//$'\n'/%0A}"
  exit 2
}

# Runs Fairway with the arguments. Its output is in $work/out, its messages in $work/log.
run_fairway() {
  status=0
  env -u GH_TOKEN FAIRWAY_CHECKOUT="$PWD" "$FAIRWAY" "$@" >"$work/out" 2>"$work/log" || status=$?
  # The log quotes names from the pull request. The runner must not read commands (`::add-mask::`, `##[...]`) in it.
  local pause
  pause=$(head -c 16 /dev/urandom | od -An -tx1 | tr -d ' \n')
  { printf '::stop-commands::%s\n' "$pause"; cat "$work/log"; printf '\n::%s::\n' "$pause"; } >&2
  annotate_problems
}

# Shows `FILE:LINE:COLUMN: error: MESSAGE` at this line of the pull request.
annotate_problems() {
  sed -nE -e 's/%/%25/g; s/^([^:,]+):([0-9]+):([0-9]+): (error|warning): (.*)$/::\4 title=Fairway,file=\1,line=\2,col=\3::\5/p' \
    -e 's/^([^:,]+):([0-9]+): (error|warning): (.*)$/::\3 title=Fairway,file=\1,line=\2::\4/p' "$work/log"
}

# Shows each line that a diff adds at the line before it, which the pull request has. For the runner, a carriage return also ends a line.
# A file whose name the diff quotes appears only in the summary.
annotate_diff() {
  awk '
    /^\+\+\+ b\// { file = substr($0, 7); gsub(/%/, "%25", file); gsub(/\r/, "%0D", file); gsub(/:/, "%3A", file); gsub(/,/, "%2C", file); next }
    /^\+\+\+ "b\// { file = "" }
    file == "" { next }
    /^@@ / { split($2, range, ","); line = -range[1] - 1; next }
    /^[ -]/ { line++ }
    /^\+/ { text = substr($0, 2); gsub(/%/, "%25", text); sub(/\r$/, "", text); gsub(/\r/, "%0D", text); sub(/^ +/, "", text)
            printf "::error title=Fairway,file=%s,line=%d::`fairway mutate --write` adds %s\n", file, line, text }
  ' "$work/out"
}

# Prints a file as a block of code that none of its lines can end.
code_block() {
  local text fence='```'
  text=$(head -c 30000 "$1")
  while [[ $text == *"$fence"* ]]; do fence+=$fence; done
  printf '%s%s\n%s\n%s\n' "$fence" "$2" "$text" "$fence"
}

# By default, actions/checkout fetches one commit. The merge base needs the history of both branches.
merge_base() {
  local depth=()
  [ "$(git rev-parse --is-shallow-repository)" = false ] || depth=(--unshallow)
  git fetch --quiet --no-tags "${depth[@]}" origin "+refs/heads/$GITHUB_BASE_REF:refs/fairway/base" "$(git rev-parse HEAD)" ||
    git fetch --quiet --no-tags origin "+refs/heads/$GITHUB_BASE_REF:refs/fairway/base" ||
    # Without credentials, a complete checkout still has the branch.
    { [ ${#depth[@]} -eq 0 ] && git update-ref refs/fairway/base "refs/remotes/origin/$GITHUB_BASE_REF"; } || return
  git merge-base refs/fairway/base HEAD
}

known() { git rev-parse --verify --quiet --end-of-options "$1^{commit}" >/dev/null; }

find_base() {
  base=${BASE:-}
  if [ -n "$base" ]; then
    case $base in -*) fail "base is not a Git revision: $base" ;; esac
    if ! known "$base"; then
      # With a depth, a complete checkout would lose its history.
      local depth=()
      [ "$(git rev-parse --is-shallow-repository)" = false ] || depth=(--depth 1)
      git fetch --quiet --no-tags ${depth[@]+"${depth[@]}"} origin "${base#origin/}" || fail "there is no base $base"
      base=$(git rev-parse FETCH_HEAD)
    fi
  elif [ -z "${GITHUB_BASE_REF:-}" ]; then
    fail 'not a pull request: give the input base, for example HEAD^ (with fetch-depth: 2)'
  else
    base=$(merge_base) || fail "no merge base with $GITHUB_BASE_REF: check out with fetch-depth: 0, and without a path"
  fi
}

# Whether Git has an object of this type at REVISION:PATH. It follows the links of that revision.
has_object() {
  [ "$(git cat-file --batch-check='%(objecttype)' --follow-symlinks <<<"$2" 2>/dev/null)" = "$1" ]
}

# Whether a partial clone has not fetched the file or its folder. `fairway plan` reports that. The mode of a regular file starts with 100.
lacks_content() {
  local entry
  [[ $2 != ./../* ]] || return 1
  ! entry=$(git ls-tree "$1" -- "$2" 2>/dev/null) || [[ $entry == 100* ]]
}

plan() {
  find_base
  local from commit old note=
  # The commit id is needed: a pull request could add a file called `main:./rollouts.yml`, and plan would read that instead.
  commit=$(git rev-parse --verify --end-of-options "$base^{commit}")
  # The links of the pull request count only for a folder that the base lacks. Otherwise it could choose its own old version.
  old=$(realpath -ms --relative-to="$PWD" -- "$folder")
  has_object tree "$commit:./$old/" || old=$(realpath -m --relative-to=. -- "$folder")
  from=$commit:./$old/$(basename -- "$ROLLOUTS")
  from=${from/:.\/.\//:./}
  has_object blob "$from" || lacks_content "$commit" "${from#*:}" || { from=none; note=$'\nThe base has no such file, so all namespaces count as new.\n'; }
  local args=(--from "$from" --to "$ROLLOUTS" -o markdown)
  [ -z "${SNAPSHOT:-}" ] || args+=(--snapshot "$SNAPSHOT")
  [ -z "${NAMESPACES:-}" ] || args+=(--namespaces "$NAMESPACES")
  [ ${#manifests[@]} -eq 0 ] || args+=(--manifests "${manifests[@]}")
  run_fairway plan "${common[@]}" "${args[@]}"
  # Node also exits with 1 if the program does not start.
  [ "$status" -ne 1 ] || [ -s "$work/out" ] || fail 'fairway ended without a plan; the log says why'

  # A workflow can use the action for several clusters or files. Each has its own comment.
  local subject=$ROLLOUTS${CLUSTER:+ $CLUSTER}
  subject=${subject//[^A-Za-z0-9._\/ -]/_}
  marker='<!-- fairway plan -->'
  local title='### Fairway plan'
  if [ "$subject" != rollouts.yml ]; then
    marker="<!-- fairway plan: ${subject//--/__} -->"
    title="### Fairway plan: \`$subject\`"
  fi
  if [ -s "$work/out" ]; then
    { printf '%s\n\n%s\n' "$marker" "$title"; printf '%s' "$note"; tail -n +4 "$work/out"; } >"$work/plan.md"
  else
    { printf '%s\n\n%s\n\nNo plan: a file is invalid, or cannot be read.\n\n' "$marker" "$title"; code_block "$work/log" text; } >"$work/plan.md"
  fi
  head -c 1000000 "$work/plan.md" >>"$summary"
  [ "$status" -ne 1 ] || echo 'moves=true' >>"${GITHUB_OUTPUT:-/dev/null}"
  if [ "${COMMENT:-true}" = true ] && [ -n "${PULL_REQUEST:-}" ]; then
    if ! command -v gh >/dev/null; then
      echo "::warning title=Fairway plan::The runner lacks gh, which writes the comment: install it, or set comment: false. The plan is in the job's summary."
    elif ! comment; then
      echo "::notice title=Fairway plan::The comment could not be written; the log says why. Pull requests from forks have a read-only token. The plan is in the job's summary."
    fi
  fi
  [ "$status" -ne 1 ] || status=0
}

comment() {
  local comments="repos/$GITHUB_REPOSITORY/issues/$PULL_REQUEST/comments" all own user
  # Without a host, gh would send the token of GitHub Enterprise Server to github.com.
  local server=${GITHUB_SERVER_URL:-https://github.com}
  local -x GH_HOST=${server#*://} GH_ENTERPRISE_TOKEN=${GH_TOKEN:-}
  # A comment on GitHub has at most 65,536 characters.
  if [ "$(wc -c <"$work/plan.md")" -gt 60000 ]; then
    { head -c 60000 "$work/plan.md" | sed '$d'; printf "\n\nThe rest is in the job's summary.\n"; } >"$work/cut.md"
    mv "$work/cut.md" "$work/plan.md"
  fi
  # Every reader can write a comment that begins with the marker, and could edit it later. A workflow's token has no user; a personal one has.
  user=$(gh api user --jq .login 2>/dev/null) || user=
  [[ $user =~ ^[A-Za-z0-9_-]+$ ]] || user='github-actions[bot]'
  all=$(gh api --paginate "$comments" --jq '.[] | select(.body | startswith("'"$marker"'")) | select(.user.type == "Bot" or .user.login == "'"$user"'") | .id') || return
  own=${all%%$'\n'*}
  if [ -n "$own" ]; then
    gh api --silent --method PATCH "repos/$GITHUB_REPOSITORY/issues/comments/$own" --field "body=@$work/plan.md"
  else
    gh api --silent --method POST "$comments" --field "body=@$work/plan.md"
  fi
}

mutate() {
  [ ${#manifests[@]} -gt 0 ] || fail 'give the input manifests: files and folders, separated by spaces or line breaks'
  run_fairway mutate "${place[@]}" "${common[@]}" --check --diff -- "${manifests[@]}"
  annotate_diff
  {
    printf '### Fairway mutate\n\n'
    if [ -s "$work/out" ]; then code_block "$work/out" diff; fi
    code_block "$work/log" text
  } >>"$summary"
}

validate() {
  run_fairway validate "${place[@]}" "${common[@]}"
  { printf '### Fairway validate\n\n'; code_block "$work/log" text; } >>"$summary"
}

case ${STRICT:-false} in true | false) ;; *) fail "strict must be true or false, not $STRICT" ;; esac
case ${COMMENT:-true} in true | false) ;; *) fail "comment must be true or false, not $COMMENT" ;; esac
common=()
[ -z "${CLUSTER:-}" ] || common+=("--cluster=$CLUSTER")
[ -z "${NAMESPACE:-}" ] || [ "$mode" = validate ] || common+=("--namespace=$NAMESPACE")
[ "${STRICT:-false}" != true ] || common+=(--strict)
paths=${MANIFESTS:-}
read -r -a manifests <<<"${paths//[$'\r\n']/ }"
place=("--rollouts=$ROLLOUTS")
[ -z "${CONFIG:-}" ] || place=("--config=$CONFIG")
folder=$(dirname -- "$ROLLOUTS")

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
case $mode in
  plan) plan ;;
  mutate) mutate ;;
  validate) validate ;;
  *) fail "there is no mode $mode: write plan, mutate or validate" ;;
esac
exit "$status"
