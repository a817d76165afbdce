# This workflow passes actionlint, but has never run on GitHub.
name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    container:
      image: golang:1.26-bookworm # the tests install Debian's packages
      options: --privileged --init # they create network namespaces and mount disk images
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$PWD" && .ci/run
      - run: make race # .ci/run leaves it out on a slow machine

  release:
    if: github.ref_type == 'tag'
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
