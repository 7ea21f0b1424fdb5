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
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version-file: .python-version
      - name: Install the tools
        # runc comes with the runner's Docker.
        run: |
          sudo apt-get update -qq
          sudo apt-get install -qq debian-archive-keyring jq mmdebstrap umoci
          python3 -m venv "$RUNNER_TEMP/python"
          "$RUNNER_TEMP/python/bin/pip" install --quiet -r tests/packages/requirements.txt
      - run: sudo env JAVA_HOME="$JAVA_HOME" PATH="$PATH" ./dev package
      - name: Check that the tag names the version
        run: test -f "target/packages/sampo-${GITHUB_REF_NAME#v}-linux-$(uname -m).tar.gz"
      - run: sudo env JAVA_HOME="$JAVA_HOME" PYTHON="$RUNNER_TEMP/python/bin/python" ./dev check-packages
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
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
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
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
