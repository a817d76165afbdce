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
        stage: [sim, sim-scenarios, sim-preempted, test, test-mono, fuzz, vulncheck]
    uses: ./.github/workflows/stage.yaml
    with:
      stage: ${{ matrix.stage }}
      new-seeds: true

  # This job has never run, and Throng has never been run on CockroachDB.
  cockroachdb:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - uses: mamba-org/setup-micromamba@v2
      - name: Install what the tests need besides a database, or they would be skipped
        run: .ci/test-needs examples typescript dotnet minio proxies modules
      - name: Start the CockroachDB that the compose file pins
        timeout-minutes: 10
        run: |
          image=$(grep -o 'cockroachdb/cockroach:.*' docs/deploy/compose/cockroach.yaml)
          docker run --detach --name cockroach --publish 127.0.0.1:26257:26257 "$image" start-single-node --insecure
          until docker exec cockroach ./cockroach sql --insecure --execute 'SELECT 1'; do sleep 2; done
      - run: make test-database URL='postgres://root@127.0.0.1:26257/defaultdb?sslmode=disable'
      - if: failure()
        run: docker logs cockroach
