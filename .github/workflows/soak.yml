# The long tests, with new seeds: tests/README.md.
name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.ref_type == 'tag' && 360 || 150 }}
    # The tests use Debian's packages, and create namespaces and mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init --tmpfs /tmp:exec
      volumes: ["/usr/share/miniconda:/usr/share/miniconda"]
    steps:
      # The upgrade test builds earlier releases from the history.
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with: { fetch-depth: 0, persist-credentials: false }
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/install-toolchains /opt/toolchains /usr/share/miniconda/bin/conda && echo /opt/toolchains/bin >>"$GITHUB_PATH"
      # The races of ZooKeeper 3.8.0 and the noise of a shared runner do not stop a release.
      - run: npm run soak -- ${{ github.ref_type == 'tag' && '--release --except zookeeper-3.8 --except speed' || '' }}
      - if: failure() || cancelled()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with: { name: soak, path: .build/soak, include-hidden-files: true }
