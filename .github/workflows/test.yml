# The part of the gate (.ci/run) that needs no root: see "Commits and the gate" in CONTRIBUTING.md.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  lint:
    runs-on: ubuntu-24.04
    # make builds the linter first, which then has 15 minutes (.golangci.yml).
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          # go-version-file would install exactly the oldest Go that go.mod allows, without its security fixes.
          go-version: 1.27.x
          check-latest: true
          # The Makefile names the linter's version. It also gives this job its own cache: only one job can save under a key.
          cache-dependency-path: |
            go.sum
            tests/go.sum
            Makefile
      - run: make lint

  test:
    runs-on: ubuntu-24.04
    # make has to compile first. Go names a hanging test after 12 minutes (HANGS in the Makefile), so the job must wait longer.
    timeout-minutes: 45
    env:
      # A shared runner can be slow, so tests wait longer than the usual 20 s.
      TEST_PATIENCE: 4m
    steps:
      # "make test" needs neither the history nor tags. Targets that build an earlier commit, such as test-upgrade, need fetch-depth: 0.
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          # go-version-file would install exactly the oldest Go that go.mod allows, without its security fixes.
          go-version: 1.27.x
          check-latest: true
          cache-dependency-path: |
            go.sum
            tests/go.sum
      - run: make test
