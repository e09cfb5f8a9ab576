name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-latest
    # The checks may take 40 minutes after the installation.
    timeout-minutes: 50
    # .ci/run installs Debian packages, mounts file systems on loop devices, and creates network namespaces.
    container:
      image: node:26-bookworm
      options: --init --privileged --volume /dev:/dev
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

  native:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      # PowerShell would remove the `--`.
      - run: npm run scenario -- platforms --only native
        shell: bash

  nightly-parts:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        run: echo "parts=$(.ci/nightly --list | jq --raw-input --null-input --compact-output '[inputs]')" >>"$GITHUB_OUTPUT"

  nightly:
    needs: nightly-parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.nightly-parts.outputs.parts) }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: node:26-bookworm
      # The musl test needs a mount namespace, and the memory test a cgroup.
      options: >-
        --init ${{ matrix.part == 'platform-musl' && '--privileged' || '' }}
        ${{ matrix.part == 'memory-limit' && '--privileged --cgroupns=host' || '' }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The Git install clones the checkout.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - run: .ci/nightly ${{ matrix.part }}
