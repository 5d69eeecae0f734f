# As .github/workflows/failover.yml of a checkout of Quorate. The lab needs root and namespaces.
name: failover
on:
  schedule:
    - cron: "0 22 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  # Hosted runners are VMs, where KVM has not been measured. On a physical runner, remove this.
  QUORATE_ACCEL: tcg
  SHARD_MINUTES: 300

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
      - uses: actions/cache/restore@v4
        id: images
        with:
          path: .lab/images
          key: images-${{ hashFiles('fixtures/images/**', 'fixtures/profiles/**', 'fixtures/lab.yml', 'harness/quorate/lab/images/**', 'harness/quorate/services/**') }}
      - run: examples/ci/shard ${{ matrix.shard }}/4
      - uses: actions/cache/save@v4 # also after a failed test
        if: always() && steps.images.outputs.cache-hit != 'true' && hashFiles('.lab/images/node-image-*/vmlinuz') != ''
        with:
          path: .lab/images
          key: ${{ steps.images.outputs.cache-primary-key }}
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
        if: always()
        with: {name: report, path: results}
