name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# The first two jobs run what `.ci/run` does, in parallel, but with all variants and alternatives, and with the system
# tests on Node 20.19.
jobs:
  # The README's two commands.
  kit:
    strategy:
      fail-fast: false
      matrix:
        node: ["20.19", "22", "24"]
    runs-on: ubuntu-latest
    timeout-minutes: 25
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - run: npm ci && npm start
      - run: npm test
      # These need nothing but Node, and the judge and the start of the CLI differ between its versions.
      - run: npx vitest run --mode system grading/judge cli/commands.system

  stages:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { stage: lint, minutes: 10 }
          - { stage: course, minutes: 70 }
          - { stage: system, minutes: 90 }
    runs-on: ubuntu-latest
    timeout-minutes: ${{ matrix.minutes }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "20.19"
      # The runner has Chrome. `test:all` installs the rest itself only when it runs as root.
      - if: matrix.stage == 'system'
        run: sudo apt-get update && sudo apt-get install -y redis-server fonts-liberation
      - run: npm ci && npm run test:all -- ${{ matrix.stage }}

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
