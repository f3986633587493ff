# shellcheck shell=bash
# Functions shared by client-frameworks and client-release. Sourced, not run.
# shellcheck disable=SC2154 # They set `work`, a folder for logs.

# maven NAME REPOSITORY FOLDER ARGUMENT …: with nothing on the console unless it fails; all of it is in the log NAME.log, also
# what programs say.
maven() {
  local name=$1 repository=$2 folder=$3 log=$work/$1.log
  shift 3
  (cd "$folder" && mvn -B -Dmaven.repo.local="$repository" "$@") >"$log" 2>&1 && return
  grep -E 'ERROR|Exception|Caused by' "$log" | head -n 20 >&2 || true
  echo "$name FAILED; all of it: $log" >&2
  return 1
}

# copy_repository TO: Maven's local repository without Balsa: what an earlier version installed must not help.
copy_repository() {
  local original=$HOME/.m2/repository
  if [[ ! -d $1 && -d $original ]]; then
    mkdir -p "$(dirname "$1")"
    # Links where they are possible: the copy then takes no time and no room.
    cp -al "$original" "$1" 2>/dev/null || { rm -rf "$1" && cp -a "$original" "$1"; }
  fi
  rm -rf "$1/io/balsa"
}
