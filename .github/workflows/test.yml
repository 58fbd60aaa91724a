name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    # The first run compiles RocksDB.
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/acquaint
            ~/.cargo/registry
          key: acquaint-${{ runner.os }}-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}
          restore-keys: acquaint-${{ runner.os }}-
      - run: rustup update stable
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # For the S3 server of the backup tests.
      - uses: mamba-org/setup-micromamba@v2
      - run: make test
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: test-times
          path: target/test-times.tsv
          if-no-files-found: ignore

  dependencies:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - run: rustup update stable
      - run: make deny
