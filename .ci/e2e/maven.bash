# shellcheck shell=bash
# Functions for building projects outside the reactor. Sourced, not run.
# shellcheck disable=SC2154 # Callers set `work`, a folder for logs.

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

# install_built REPOSITORY MODULE...: copies the modules' jars and POMs, which `mvn install` would rebuild first.
install_built() {
  local repository=$1 module artifact version destination
  for module in "${@:2}"; do
    artifact=$(sed -n 's/^artifactId=//p' "$module/target/maven-archiver/pom.properties")
    version=$(sed -n 's/^version=//p' "$module/target/maven-archiver/pom.properties")
    destination=$repository/io/balsa/$artifact/$version
    mkdir -p "$destination"
    cp "$module/target/$artifact-$version.jar" "$destination"
    cp "$module/target/.flattened-pom.xml" "$destination/$artifact-$version.pom"
  done
}
