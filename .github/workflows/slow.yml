# What is too slow for every commit: Wine, etcd, full runs of every correct program, mutants and thousands of seeds.
name: Slow tests

on:
  schedule:
    - cron: "30 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  slow:
    strategy:
      fail-fast: false
      matrix:
        stage: ["kit", "mutation", "00", "01", "02", "03", "04", "05", "06", "07", "08", "09", "10"]
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - if: matrix.stage == 'kit'
        uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      # The runner already has Firefox and Chromium.
      - if: matrix.stage == 'kit'
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends wine wine64 binutils redis-server fonts-liberation
      - run: npm ci && npm run test:slow -- ${{ matrix.stage }}
      - if: always() && matrix.stage != 'kit' && matrix.stage != 'mutation'
        uses: actions/upload-artifact@v4
        with:
          name: strength-${{ matrix.stage }}
          path: .lockstep/strength/*.md
          include-hidden-files: true
      # A failure points to these pages.
      - if: always() && matrix.stage == 'mutation'
        uses: actions/upload-artifact@v4
        with:
          name: mutation
          path: .lockstep/mutation/*/*.html
          include-hidden-files: true
