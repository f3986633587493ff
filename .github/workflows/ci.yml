name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # A change runs the default groups and the process tests. A nightly or manual run has one job for each group of a release.
  plan:
    runs-on: ubuntu-latest
    outputs:
      groups: ${{ steps.list.outputs.groups || '["check short", "processes"]' }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: echo "groups=$(.ci/run --list | grep -v -e '^ ' -e '^short$' | jq -Rcn '[inputs]')" >>"$GITHUB_OUTPUT"

  run:
    needs: plan
    name: ${{ matrix.group }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.plan.outputs.groups) }}
    container:
      image: node:20-bookworm
      # The steps mount loop devices and create network namespaces.
      options: --privileged --init --volume /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - id: jdk25
        uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: '25' }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: '17' }
      - run: |
          apt-get update && apt-get install -y --no-install-recommends maven
          git config --global --add safe.directory "$PWD"
      - run: .ci/run --keep-going ${{ matrix.group }}
        env:
          JDK25: ${{ steps.jdk25.outputs.path }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs of ${{ matrix.group }}
          path: |
            target/ci/*/*.log
            kv-server/target/process-logs
