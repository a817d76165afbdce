# This workflow passes actionlint, but has never run on GitHub.
name: CI

on:
  pull_request:
  push:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # The stages of the gate, and then every suite.
        stage:
          [
            build, check, test, test-postgres, test-crashes, test-released, race, mutants-core, sim,
            suite-server, suite-cluster, suite-restore, suite-deploy, suite-sdks, suite-modules, suite-console,
            suite-docs, suite-tools, suite-benchmarks, suite-race, suite-seeds, suite-race-sim,
            suite-mutants, suite-mutants-nemesis,
          ]
    uses: ./.github/workflows/stage.yaml
    with:
      stage: ${{ matrix.stage }}

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: test
    runs-on: ubuntu-latest
    permissions:
      contents: write
    env:
      VERSION: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 8.0.x
      - name: Check that the tag is the version in the sources
        run: test "$VERSION" = "v$(jq -r .version netio/typescript/package.json)"
      - name: Build the binaries, SDKs, images and chart
        run: |
          make release release-sdks
          for arch in amd64 arm64; do
            make image BINARY="dist/throng-linux-$arch" IMAGE_FILE="dist/throng-image-$arch.tar"
          done
          helm package docs/deploy/helm --destination dist
      - run: gh release create "$VERSION" --draft --generate-notes dist/*
        env:
          GH_TOKEN: ${{ github.token }}
