name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      arguments:
        description: 'Arguments of .ci/run: release, STEP... or --long STEP...'
        default: release
      platforms:
        description: Also test on ARM64, macOS and Windows
        type: boolean

permissions:
  contents: read

jobs:
  # A push or a pull request has no inputs, so it runs the default set.
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 180 # The release set has a budget of 90 minutes, without downloads. Some long forms take longer.
    container:
      image: node:26-bookworm
      # The steps mount loop devices and create network namespaces. Podman's store in /tmp must not be on overlayfs.
      options: --privileged --init --volume /dev:/dev --volume /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade tests build the last release.
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: '25' }
      # Not the cache of setup-java, which looks below HOME. In a container, that is not Maven's home directory.
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - uses: stCarolas/setup-maven@v5
        with: { maven-version: 3.10.3 }
      - run: git config --global --add safe.directory "$PWD"
      - name: .ci/run ${{ inputs.arguments }}
        run: |
          # shellcheck disable=SC2086 # The arguments are separate words.
          .ci/run $ARGUMENTS
        env:
          ARGUMENTS: ${{ inputs.arguments }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: |
            target/ci/*/*.log
            kv-server/target/process-logs

  # The real systems that the step "platforms" only emulates.
  platform:
    if: inputs.platforms
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04-arm, macos-latest, windows-latest]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: '25', cache: maven }
      - uses: stCarolas/setup-maven@v5
        with: { maven-version: 3.10.3 }
      - run: mvn -B -DskipTests -pl kv-server/junit -am install
      - run: .ci/e2e/platforms/scenario
      - if: runner.os == 'Windows'
        run: mvn -B -pl kv-server/junit verify
      - if: runner.os != 'Windows'
        run: .ci/e2e/platforms/local-cluster && mvn -B verify
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs of ${{ matrix.system }}
          path: |
            **/target/*-reports
            kv-server/target/process-logs
