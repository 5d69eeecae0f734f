# As .github/workflows/failover.yml of a checkout of Quorate. The lab needs root and namespaces.
name: failover
on:
  schedule:
    - cron: "0 22 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    container: {image: "debian:12", options: --privileged}
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - run: apt-get update && apt-get install --yes make git zstd
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          path: .lab
          key: lab-${{ hashFiles('fixtures/**', 'harness/quorate/lab/**', 'harness/quorate/observe/node_agent.py') }}
          restore-keys: lab-
      - run: examples/ci/shard ${{ matrix.shard }}/4
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: results

  report:
    needs: test
    if: always()
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: apt-get update && apt-get install --yes make git
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: {pattern: "shard-*", merge-multiple: true, path: results}
      - run: make ready && .venv/bin/quorate report results/shard-* --page results/report.html
      - uses: actions/upload-artifact@v4
        with: {name: report, path: results}
