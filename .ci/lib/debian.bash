# shellcheck shell=bash
# Provides Debian packages of other releases and architectures. Source it after step.bash.

# unpack_debian DIR SUITE ARCHITECTURE PACKAGE...: extracts the packages, without their dependencies, into DIR. It uses this
# machine's Debian mirror, but separate package lists, so it changes nothing in the system.
unpack_debian() (
  work=$(mktemp -d) || exit
  trap 'rm -rf "$work"' EXIT
  # shellcheck disable=SC2016 # apt-get expands the field.
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Identifier: Packages' | grep -m 1 '/debian/$') ||
    fail "no Debian mirror among the apt sources"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $2 main" >"$work/sources.list"
  mkdir -p "$work/lists/partial" "$work/cache" "$1" || exit
  options=(-qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
    -o Dir::State::status=/dev/null -o "APT::Architecture=$3" -o "APT::Architectures=$3"
    -o "Dir::Cache=$work/cache" -o "APT::Sandbox::User=$(id -un)" -o Acquire::Languages=none)
  apt-get "${options[@]}" update || exit
  (cd "$work" && apt-get "${options[@]}" download "${@:4}") || exit
  for package in "$work"/*.deb; do
    dpkg -x "$package" "$1" || exit
  done
)
