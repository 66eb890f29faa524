# Runs the gate's subjects as separate jobs, and tests the core on Windows and macOS. Every night, it runs the soak
# instead. This workflow passes actionlint, but it has not run on GitHub.
name: CI

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
    inputs:
      soak:
        description: Run the soak instead of the gate
        type: boolean

permissions:
  contents: read

jobs:
  platforms:
    if: ${{ !(github.event.schedule || inputs.soak) }}
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6.0.2
      - uses: actions/setup-node@v6.3.0
        with:
          node-version: 24.24.0
          cache: npm
      - run: npm ci
      - run: npm start
      - run: npm test
      - run: npm run fingerprints -- core

  linux:
    name: ${{ matrix.subject }}
    strategy:
      fail-fast: false
      matrix:
        subject: >-
          ${{ fromJSON((github.event.schedule || inputs.soak) && '["soak"]' ||
          '["core", "audit", "real-kafka", "runtime", "serve", "services", "settings-files", "package"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.subject == 'soak' && 300 || 90 }}
    # .ci/run installs Debian's packages as root. The runtimes need to trace processes and to fix their addresses.
    container:
      image: node:24.24.0-bookworm
      options: --init --cap-add SYS_PTRACE --security-opt seccomp=unconfined
    steps:
      - uses: actions/checkout@v6.0.2
      # The runner's user owns the checkout, and actions/checkout trusts it only during its own step.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends openjdk-17-jdk-headless maven python3-pip python3-venv
      - uses: actions/setup-go@v6.3.0
        with:
          go-version: 1.26.8
          cache-dependency-path: examples/go/go.sum
      - uses: mamba-org/setup-micromamba@v3.2.1
        with:
          init-shell: none
      - uses: actions/cache@v5.0.3
        with:
          path: |
            ~/.cache/kafka-trial-ci
            ~/.npm
            /root/.m2
          key: tools-${{ matrix.subject }}-${{ hashFiles('.ci/tools.sh', 'package-lock.json') }}
          restore-keys: tools-
      - if: matrix.subject != 'soak'
        run: .ci/run "$SUBJECT"
        env:
          SUBJECT: ${{ matrix.subject }}
      - if: matrix.subject == 'soak'
        run: .ci/soak --budget 4h
      - if: always() && matrix.subject == 'soak'
        uses: actions/upload-artifact@v6.0.0
        with:
          name: soak
          path: soak
          if-no-files-found: ignore
