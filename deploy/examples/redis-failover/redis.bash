# shellcheck shell=bash disable=SC2034,SC2154
# Functions shared by node and lead. Set $port before sourcing this file.

# An unused address. A replica of this address has no primary and rejects writes.
NO_PRIMARY=(127.0.0.1 1)

redis() { timeout 1 redis-cli -p "$port" "$@"; }
