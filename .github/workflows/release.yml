# The repository needs the variable REGISTRY, such as registry.example/team, and the two secrets below.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/all-tests.yml

  release:
    needs: test
    permissions:
      contents: write
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
      - uses: actions/checkout@v6
      - name: Log in
        env:
          USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker login "${REGISTRY%%/*}" --username "$USERNAME" --password-stdin <<<"$PASSWORD"
          helm registry login "${REGISTRY%%/*}" --username "$USERNAME" --password-stdin <<<"$PASSWORD"
      - run: bin/release "$GITHUB_REF_NAME" --registry "$REGISTRY" --push --to target/release
      - name: Attach the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          prerelease=false
          [[ $GITHUB_REF_NAME != *-* ]] || prerelease=true
          # The release exists already if it was published on GitHub, which also creates the tag.
          if gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1; then
            gh release upload "$GITHUB_REF_NAME" --clobber target/release/*
            [ $prerelease = false ] || gh release edit "$GITHUB_REF_NAME" --prerelease
          else
            gh release create "$GITHUB_REF_NAME" --prerelease=$prerelease --notes-file target/release/NOTES.md target/release/*
          fi
