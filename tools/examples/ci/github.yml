# A workflow for GitHub Actions. Copy it to .github/workflows/wavetank.yml.
# It needs ci/install.sh, ci/test.sh, and the repository variables that ci/install.sh names.
name: wavetank
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "0 2 * * *"

jobs:
  simulate:
    runs-on: ubuntu-latest
    container:
      image: mambaorg/micromamba:debian12
      options: --user root
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    env:
      WAVETANK_SOURCE: ${{ vars.WAVETANK_SOURCE }}
      WAVETANK_VERSION: ${{ vars.WAVETANK_VERSION }}
      WAVETANK_PACKAGE: ${{ vars.WAVETANK_PACKAGE }}
      NIGHT: ${{ github.event_name == 'schedule' }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/cache/restore@v6
        id: cache
        with:
          path: .wavetank
          key: wavetank-${{ vars.WAVETANK_VERSION }}
      - run: sh ci/install.sh
      # Before the test, so that a red build keeps the package too.
      - uses: actions/cache/save@v6
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          path: .wavetank
          key: wavetank-${{ vars.WAVETANK_VERSION }}
      # With exec, the script gets the signal when the job is cancelled.
      - run: exec sh ci/test.sh > >(tee result.txt) 2>&1
      - run: test ! -f result.txt || sed 's/^/    /' result.txt >>"$GITHUB_STEP_SUMMARY"
        if: always()
      - uses: actions/upload-artifact@v7
        if: failure() || cancelled()
        with:
          name: failures
          path: out
