# What .ci/run does on any machine, once a week make test-all, and the same end-to-end suite on kind with the oldest and the newest Kubernetes.
name: ci
on:
  push: { branches: [main] }
  pull_request:
  # For make test-all, and because vulnerabilities become known without a commit of ours.
  schedule: [{ cron: "17 4 * * 1" }]
permissions:
  contents: read
# A test that the runner cannot run is a failure.
env:
  NO_SKIPS: "1"
concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 300 || 45 }}
    # The tests install packages of Debian, and start real pods. So they need root, the cgroups of the machine, and a /tmp that is no overlay.
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host --volume /tmp
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # The upgrade tests of make test-all build earlier releases.
        with: { persist-credentials: false, fetch-depth: 0 }
      # The folder belongs to the user of the runner.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: { go-version: "1.27", cache: false }
      # Downloaded or built once, and kept.
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/lockedcron/bin
          key: cluster-${{ runner.os }}-${{ hashFiles('tools/cluster/tools/**') }}
      - run: .ci/run
      - run: make test-all
        if: github.event_name == 'schedule'
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with: { name: test-results, path: test-results }

  # The npm packages as people install them, each on the oldest Node.js that it supports.
  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, cache: npm }
      - run: make package
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: "26.0" }
      - run: |
          npm install --global ./dist/lockedcron-cli-*.tgz
          cd "$(mktemp -d)"
          lockedcron next --schedule @daily
          kubectl lockedcron --version
      - run: |
          cd "$(mktemp -d)"
          npm install "$GITHUB_WORKSPACE"/dist/lockedcron-lock-*.tgz
          node --input-type=module --eval '
            import { createQuorumLock } from "lockedcron-lock";
            await createQuorumLock({ nodes: ["redis://127.0.0.1:1"] }).close();'

  # The npm package `node` does not publish each version for each platform.
  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, macos-15-intel, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: "20.19", cache: npm }
      - run: make lint types package

  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        # The oldest and the newest version that is supported: images of kind v0.29.0 and v0.33.0.
        image:
          - kindest/node:v1.30.13@sha256:397209b3d947d154f6641f2d0ce8d473732bd91c87d9575ade99049aa33cd648
          - kindest/node:v1.37.0@sha256:a1ed56cfb0e7b93589bdf97c8cd566405a265939e3620fc4f5de89adff580ae5
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, cache: npm }
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: { go-version: "1.27", cache: false }
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/lockedcron/bin
          key: kind-${{ runner.os }}-${{ hashFiles('tools/cluster/tools/kind/**', 'tools/cluster/tools/helm*/**') }}
      - run: make kind-e2e KIND_IMAGE=${{ matrix.image }}

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, cache: npm }
      - run: make audit

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: docker/setup-qemu-action@96fe6ef7f33517b61c61be40b68a1882f3264fb8 # v4.2.0
      - uses: docker/setup-buildx-action@37fe631027851001ddb9b187196cc803df7f5f0e # v4.3.0
      # Every platform that both bases exist for; the bundle in it is built once.
      - uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
        with:
          platforms: linux/amd64,linux/arm64
          push: false
