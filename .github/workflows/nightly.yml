name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The scripts install Debian's packages as root, and tests of a full disk mount a small one.
    container:
      image: python:3.15-trixie
      options: --init --privileged --shm-size 2g
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: long
            command: ./dev test --long
          - name: lifetime
            command: ./dev faults lifetime --from "$SEED" --seeds 200
          - name: lifetime-cluster
            command: ./dev faults lifetime --from "$SEED" --seeds 50 --peers 3
          - name: lifetime-reads
            command: ./dev faults reads --from "$SEED" --seeds 100 --peers 3
          - name: lifetime-listener
            command: ./dev faults lifetime --from "$SEED" --seeds 50 --peers 3 --listeners 1
          - name: soak
            command: .ci/install-test-tools && ./dev faults history --hours 2 --seed "$SEED"
          - name: soak-operator
            command: ./dev faults operator --hours 2 --seed "$SEED"
          - name: soak-health
            command: .ci/install-test-tools && ./dev faults health --hours 1 --seed "$SEED"
    env:
      # Each night tries other seeds. A failure prints its own.
      SEED: ${{ github.run_number }}000
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - run: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-${{ matrix.name }}
          path: "**/target/surefire-reports"
          if-no-files-found: ignore
