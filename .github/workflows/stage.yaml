# Runs one stage of the gate, or one suite. This workflow passes actionlint, but has never run on GitHub.
name: Stage

on:
  workflow_call:
    inputs:
      stage:
        description: A target of the Makefile
        type: string
        required: true
      new-seeds:
        description: Use seeds that no earlier run has used
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: golang:1.27-bookworm # the tests install Debian's packages
      options: --privileged --init # they create network namespaces and mount disk images
    env:
      STAGE: ${{ inputs.stage }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/go-build
            /go/pkg/mod
          key: go.${{ inputs.stage }}.${{ github.sha }}
          restore-keys: go.${{ inputs.stage }}.
      - name: Choose new seeds
        if: inputs.new-seeds
        run: |
          first=$((GITHUB_RUN_NUMBER * 10000))
          seeds=2000
          if [ "$STAGE" = sim-scenarios ]; then seeds=50; fi
          printf 'FIRST=%d\nSEEDS=%d\nREPLAYS=20\nRAPID_SEED=%d\n' "$first" "$seeds" "$first" | tee -a "$GITHUB_ENV"
      - run: git config --global --add safe.directory "$PWD" && .ci/run "$STAGE"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: ${{ inputs.stage }}
          path: |
            bin/ci/*.log
            bin/site/test-results
            **/testdata/fuzz
            **/testdata/rapid
            /tmp/throng-sim-*
