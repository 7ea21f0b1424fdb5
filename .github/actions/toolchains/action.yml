name: Toolchains
description: Installs the JDK, Maven, Go and Node.js into Python's Debian container.

inputs:
  jdk:
    description: The JDK's feature version.
    default: "25"

runs:
  using: composite
  steps:
    - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
      with:
        distribution: temurin
        java-version: | # The last is the default. JunitGuideTest needs the first.
          17
          ${{ inputs.jdk }}
        cache: maven
    - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
      with:
        go-version: "1.27"
        cache-dependency-path: tests/*/go.sum
    - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
      with:
        node-version: "26"
    - shell: bash
      run: |
        go telemetry off
        # setup-java caches below $HOME, but in a container Maven would use the home of root.
        echo "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" >>"$GITHUB_ENV"
        echo "JAVA_HOME_17=${JAVA_HOME_17_X64:-$JAVA_HOME_17_ARM64}" >>"$GITHUB_ENV"
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get update -qq
        apt-get install -qq --no-install-recommends maven procps
