# Looks for known vulnerabilities in the dependencies and the image. This workflow has been linted, but has never run.
name: Scan

on:
  schedule:
    - cron: "43 4 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - name: Build the image and its bill of materials
        run: |
          docker run --rm --privileged --volume "$PWD:/herald" debian:12 /herald/bin/image
          sudo chown -R "$(id -u)" .
      - name: Scan the dependencies
        uses: anchore/scan-action@v7
        with:
          sbom: commands/target/bom.json
          severity-cutoff: high
          output-format: table
      - name: Scan the image
        if: ${{ !cancelled() }}
        uses: anchore/scan-action@v7
        with:
          image: docker-archive:image/target/herald-image.tar
          severity-cutoff: high
          # A finding that Debian will not fix would fail the scan every night, and hide new ones.
          only-fixed: true
          output-format: table
