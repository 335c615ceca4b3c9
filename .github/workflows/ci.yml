name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the lint step compares with an earlier commit
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26"
          cache-dependency-path: "**/go.sum"
      - uses: actions/cache@v4
        with:
          # setup-go saves Go's build cache only when go.sum changes.
          path: |
            ~/.cache/go-build
            ~/.cache/raftsim
            ~/.cache/raftsim-tools
          key: builds-${{ github.sha }}
          restore-keys: builds-
      - run: .ci/run
