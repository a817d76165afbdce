# This workflow passes actionlint, but has never run on GitHub.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  explore:
    strategy:
      fail-fast: false
      matrix:
        stage: [sim, sim-preempted, test, test-next-go, test-docs, mutants, fuzz, vulncheck]
    uses: ./.github/workflows/stage.yaml
    with:
      stage: ${{ matrix.stage }}
      new-seeds: true
