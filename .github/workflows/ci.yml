name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "20.19"
      # The runner has Chrome. `test:all` installs Redis itself only when it runs as root.
      - run: sudo apt-get update && sudo apt-get install -y redis-server
      - run: bash .ci/run

  # The README's two commands, on the version of Node that it recommends.
  readme:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - run: npm ci && npm start
      - run: npm test

  grade:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: windows-latest, node: "22" }
          - { os: macos-latest, node: "24" }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      # Windows gets the README's form, in Windows PowerShell 5.1.
      - if: runner.os == 'Windows'
        shell: powershell
        run: npm.cmd ci; npm.cmd start
      - if: runner.os != 'Windows'
        run: npm ci && npm start
      # What only the real system can show: its report of CPU time, its shell's quoting, and its file names.
      - run: npx vitest run guest-watch.test quoted.test clutter.test withheld.test
