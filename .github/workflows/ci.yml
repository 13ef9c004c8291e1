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
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "20.19"
      # The runner has Chrome. The tests install Redis themselves only when they run as root.
      - run: sudo apt-get update && sudo apt-get install -y redis-server
      - run: bash .ci/run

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
      # Exit code 0 means full marks. Windows gets the README's form, in Windows PowerShell 5.1.
      - if: runner.os == 'Windows'
        shell: powershell
        run: npm.cmd ci; npx.cmd lockstep grade 01 --solution
      - if: runner.os != 'Windows'
        run: npm ci && npx lockstep grade 01 --solution
      # What only the real system can show: its report of CPU time, its shell's quoting, and its file names.
      - run: npx vitest run guest-watch.test quoted.test clutter.test withheld.test
