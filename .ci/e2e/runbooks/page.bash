# shellcheck shell=bash
# Executes the code blocks of a Markdown page. Sourced by a test that sets PAGE and defines `execute BLOCK`.

declare -A FOLLOWED

# Prints each code block as its heading, a newline, its text and a NUL.
blocks() {
  local line heading='' text='' inside=0
  while IFS= read -r line; do
    if [[ $line == '```'* ]]; then
      ((!inside)) || printf '%s\n%s\0' "$heading" "$text"
      inside=$((!inside)) text=''
    elif ((inside)); then
      text+=$line$'\n'
    elif [[ $line == '#'* ]]; then
      heading=${line#* }
    fi
  done <"$PAGE"
}

# follow HEADING: executes the blocks of that section in order.
follow() {
  local all block
  echo "== $1${ID:+: $ID} ($SECONDS s)"
  mapfile -d '' all < <(blocks)
  for block in "${all[@]}"; do
    [[ ${block%%$'\n'*} == "$1" ]] || continue
    FOLLOWED[$1]=yes
    execute "${block#*$'\n'}"
  done
  [[ -n ${FOLLOWED[$1]:-} ]] || fail "$PAGE has no commands under '$1'"
}

assert_all_followed() {
  local block heading
  while IFS= read -rd '' block; do
    heading=${block%%$'\n'*}
    [[ -n ${FOLLOWED[$heading]:-} ]] || fail "no test executes '$heading' in $PAGE"
  done < <(blocks)
}

# serves ADDRESS FILE: whether the server presents that certificate.
serves() { [[ $(timeout 20 openssl s_client -connect "$1" </dev/null 2>/dev/null | openssl x509) == "$(openssl x509 -in "$2")" ]]; }
