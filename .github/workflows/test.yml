name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds an earlier release.
          fetch-depth: 0
      # The tests need root on Debian 12, and Go to build Kubernetes. Their nodes keep containers under /var/tmp, which
      # must not be on overlayfs, and runc cannot start a pod in a private cgroup namespace.
      - run: |
          sudo chown -R root: .
          docker run --rm --privileged --cgroupns=host --volume /var/tmp --env CI=true \
            --volume "$PWD:/herald" golang:1-bookworm /herald/.ci/run
