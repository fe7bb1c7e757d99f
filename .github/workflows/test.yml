name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      kind:
        description: The argument of bin/test
        type: string
        required: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.kind && 240 || 60 }}
    steps:
      - uses: actions/checkout@v6
        with:
          # The upgrade test builds an earlier release.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none
      # The tests need root on Debian 12, and the long runs build Kubernetes with Go. The nodes keep containers under
      # /var/tmp, which must not be on overlayfs, and runc cannot start a pod in a private cgroup namespace.
      - env:
          KIND: ${{ inputs.kind || 'ci' }}
        run: |
          sudo modprobe br_netfilter
          sudo chown -R root: .
          docker run --rm --privileged --cgroupns=host --volume /var/tmp --env CI=true \
            --volume "$RUNNER_TEMP/bin/micromamba:/usr/local/bin/micromamba:ro" \
            --volume "$PWD:/herald" golang:1-bookworm /herald/.ci/run "$KIND"
