# Calls .ci/run, and tests the core on Windows and macOS. This workflow passes actionlint, but it has not run on GitHub.
name: CI

on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      subject:
        description: The tests to run after the quick ones
        type: choice
        options: [all, core, audit, real-kafka, runtime, serve, services]

permissions:
  contents: read

jobs:
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6.0.2
      - uses: actions/setup-node@v6.3.0
        with:
          node-version: 20.20.2
          cache: npm
      - run: .ci/run quick

  core:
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
          node-version: 20.20.2
          cache: npm
      - run: npm ci
      - run: npm start
      - run: npm test
      - run: npm run fingerprints -- core

  full:
    needs: quick
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs Debian's packages as root. The runtimes need to trace processes and to fix their addresses.
    container:
      image: node:20.20.2-bookworm
      options: --init --cap-add SYS_PTRACE --security-opt seccomp=unconfined
    steps:
      - uses: actions/checkout@v6.0.2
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
          key: tools-${{ inputs.subject || 'all' }}-${{ hashFiles('.ci/tools.sh', 'package-lock.json') }}
          restore-keys: tools-
      - run: .ci/run "$SUBJECT"
        env:
          SUBJECT: ${{ inputs.subject || 'all' }}
