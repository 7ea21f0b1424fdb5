name: Toolchains
description: Installs the JDK, Maven, Python, Go and Node.js into a Debian container.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    - uses: actions/setup-go@v6
      with:
        go-version: "1.26"
        cache-dependency-path: tests/*/go.sum
    - uses: actions/setup-node@v6
      with:
        node-version: "20"
    - shell: bash
      run: |
        go telemetry off
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get update -qq
        apt-get install -qq --no-install-recommends maven procps python3-venv
