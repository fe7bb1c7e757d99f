name: All tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        kind: [all, long, mutation]
    uses: ./.github/workflows/test.yml
    with:
      kind: ${{ matrix.kind }}
