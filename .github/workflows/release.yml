name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  verify:
    uses: ./.github/workflows/verify.yml

  package:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Install the tools
        # runc comes with the runner's Docker.
        run: |
          sudo apt-get update -qq
          sudo apt-get install -qq debian-archive-keyring jq mmdebstrap python3-venv umoci
          python3 -m venv "$RUNNER_TEMP/python"
          "$RUNNER_TEMP/python/bin/pip" install --quiet -r tests/packages/requirements.txt
      - run: sudo env JAVA_HOME="$JAVA_HOME" PATH="$PATH" ./dev package
      - name: Check that the tag names the version
        run: test -f "target/packages/sampo-${GITHUB_REF_NAME#v}-linux-$(uname -m).tar.gz"
      - run: sudo env JAVA_HOME="$JAVA_HOME" PYTHON="$RUNNER_TEMP/python/bin/python" ./dev check-packages
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ runner.arch }}
          path: target/packages
          compression-level: 0

  draft:
    needs: [verify, package]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
      - name: Draft a release with the packages, their SBOMs and one file of checksums
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          mkdir release
          mv packages-*/sampo* release
          cat packages-*/SHA256SUMS >release/SHA256SUMS
          cd release
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Sampo ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)." ./*
