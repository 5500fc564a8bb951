# Runs .ci/run for each patch. actionlint checks this file, but it has not run on GitHub yet.
name: test
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: mambaorg/micromamba:debian12
      options: --user root --init # the tests kill servers, and something must reap them
    timeout-minutes: 150
    env:
      CCACHE_DIR: /tmp/ccache
    steps:
      # Without git, the checkout would have no history. The linters compare with the last release.
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v6
        with:
          path: /tmp/ccache
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      - run: .ci/run
