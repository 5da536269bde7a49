name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
  # The nightly run adds the repeats, and searches many more random fault schedules with new seeds.
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      suites: ${{ steps.list.outputs.suites }}
      batch: ${{ steps.seeds.outputs.batch }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: echo "suites=$(node scripts/matrix.mjs)" >> "$GITHUB_OUTPUT"
      # Chosen here, so that rerunning a failed job on a later day keeps its seeds.
      - id: seeds
        if: github.event_name == 'schedule'
        run: echo "batch=$(( $(date +%s) / 86400 * 32 ))" >> "$GITHUB_OUTPUT"

  # Every push to main is a release. The other jobs' shallow clones lack the commit to compare with.
  version:
    if: github.event_name == 'pull_request' || (github.event_name == 'push' && !github.event.created)
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: node scripts/release/check-version.mjs "$BASE"
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}

  # One job for each suite, including those that `.ci/run` alone leaves to `--extra`.
  test:
    name: ${{ matrix.name }}
    needs: plan
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 240 || 30 }}
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.plan.outputs.suites) }}
    container:
      image: node:26-bookworm
      # Browsers need an init process and shared memory. Only network namespaces need privileges.
      options: --init --shm-size=2g ${{ matrix.isPrivileged && '--privileged' || '' }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The nightly run and a release add the repeats.
      - run: .ci/run ${{ matrix.name }} $REPEATS
        env:
          REPEATS: ${{ github.event_name != 'push' && github.event_name != 'pull_request' && '--repeats' || '' }}
          # Firefox refuses to run as root with the default HOME, which another user owns.
          HOME: /root
      - if: ${{ !cancelled() && github.event_name == 'schedule' && !matrix.isScript }}
        run: .ci/run ${{ matrix.name }}
        env:
          DOYEN_SCHEDULES: "32"
          DOYEN_BATCH: ${{ needs.plan.outputs.batch }}
          HOME: /root

  # What a newcomer runs in a fresh clone.
  newcomer:
    name: npm test
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm test

  # Nobody has run the tests on these systems yet, so a failure must not block a release.
  other-systems:
    name: npm test on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      # A job that times out is canceled, which `continue-on-error` does not cover.
      - run: npm test
        timeout-minutes: 30
