# The gate, and for a tag the release tests. release.yml publishes the files that they have tested.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The tests use Debian's packages. Those of a release create namespaces and mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init --tmpfs /tmp:exec
      volumes: ["/usr/share/miniconda:/usr/share/miniconda"]
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { fetch-depth: 0, persist-credentials: false }
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/install-toolchains /opt/toolchains /usr/share/miniconda/bin/conda && echo /opt/toolchains/bin >>"$GITHUB_PATH"
      - run: .ci/run
      - if: github.ref_type == 'tag'
        run: .ci/install-peers release && PEERS=required npm run release -- --dry-run
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: packages
          path: .build/release
          include-hidden-files: true
          if-no-files-found: error

  # The two commands of the README. These systems are for development, so they hold up no release.
  readme:
    strategy:
      fail-fast: false
      matrix: { os: [macos-15, windows-2025] }
    runs-on: ${{ matrix.os }}
    continue-on-error: true
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - run: npm test
      - name: npm start
        if: ${{ !cancelled() }}
        run: |
          npm start &
          for _ in $(seq 60); do npx meerkat shell create /app hello && break; sleep 2; done
          npx meerkat shell get /app

  # The tests that need programs from conda-forge, which the container above lacks.
  chart-and-workflows:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 26, package-manager-cache: false }
      - run: .ci/conda-tools "$CONDA/bin/conda"
      - run: sudo env "PATH=$PATH" PEERS=required npm test -- release/image/chart release/workflows seaweedfs

  image:
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { persist-credentials: false }
      - name: Build
        run: >-
          docker build -f deploy/Dockerfile -t meerkat -t "meerkat:$ARCH"
          --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          --label "org.opencontainers.image.revision=$GITHUB_SHA" .
      - name: Write to an ensemble
        working-directory: deploy
        run: |
          trap 'docker compose logs' ERR
          docker compose up --wait --wait-timeout 120
          until docker compose exec -T zoo1 zkServer.sh status; do sleep 1; done
          docker compose exec -T zoo1 zkCli.sh create /hello world
      - if: github.ref_type == 'tag'
        run: docker save --output "$ARCH.tar" "meerkat:$ARCH"
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: image-${{ matrix.arch }}
          path: ${{ matrix.arch }}.tar
          if-no-files-found: error
