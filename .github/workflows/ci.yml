# The jobs together run what .ci/run does without an argument. To repeat one of them, run .ci/run TARGET.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  make:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: lint, target: lint}
          - {name: unit, target: test}
          - {name: race, target: race}
          - {name: servers, target: integration, servers: true}
          - {name: benchmarks, target: bench-once, servers: true}
          - {name: other modules, target: submodules, servers: true}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # .ci/run needs root and the packages of Debian 12. The image also has git, make and a C compiler.
    #   --privileged  allows namespaces, mounts, FUSE and TUN devices
    #   --init        reaps orphans, which the tests would otherwise take for leaked processes
    #   --shm-size    makes room for Chromium and PostgreSQL
    #   --volume      keeps the servers' data off the container's overlay file system
    container:
      image: golang:1.26-bookworm
      options: --init --shm-size 2g --volume /tmp ${{ matrix.servers && '--privileged' || '' }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the API check reads the commits of earlier releases
          persist-credentials: false

      # Git refuses a repository of another user, and go build then fails to record the revision.
      - name: Take ownership of the clone
        run: chown -R 0:0 .

      # Ubuntu's restriction applies inside the container too, and some tests run nines as an ordinary user.
      - name: Allow unprivileged user namespaces
        if: matrix.servers
        run: sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0

      - uses: mamba-org/setup-micromamba@v2
        if: matrix.servers
        with:
          init-shell: none

      - run: .ci/run ${{ matrix.target }}
