# Builds a version tag, and attaches the files to a draft release. A maintainer signs and publishes it: see
# CONTRIBUTING.md.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-latest
    # The make targets need root on Debian 12.
    container: rust:1.100-bookworm
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          micromamba-root-path: /opt/micromamba
          environment-name: tools
          create-args: python=3.15 nodejs=26 gh
          init-shell: none
      - name: Prepare the tools
        run: |
          echo /opt/micromamba/envs/tools/bin >> "$GITHUB_PATH"
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          rustup component add clippy rustfmt
      - run: make lint
      - run: make release
        env:
          TAG: ${{ github.ref_name }}
          MAINTAINER: ${{ vars.MAINTAINER }}
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$GITHUB_REF_NAME" --notes '' target/dist/*
        env:
          GH_TOKEN: ${{ github.token }}
