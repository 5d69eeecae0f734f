# As .github/workflows/failover.yml of your project. Set the repository's variable QUORATE_SOURCE
# to what uv shall install: a wheel in the project, or git+URL@TAG.
# To accept a run, start the job by hand with `RUN: your reason`, and commit its accepted-risks.yml.
# The history is lost with its cache, which GitHub deletes after 7 days without a run.
# A hosted runner cannot reach your nodes, so commit the twin. Check an edit with actionlint.
name: failover
on:
  schedule:
    # Nine runs fit the 2,000 free minutes of a private repository. For each night: "0 22 * * *"
    - cron: "0 22 * * 1,4"
  workflow_dispatch:
    inputs:
      accept:
        description: Accept these runs, as the top of night.html names them, and test nothing
permissions:
  contents: read
concurrency: failover # each run continues the history of the last one
env:
  NIGHT_MINUTES: 180
  NIGHT_ACCEPT: ${{ inputs.accept }}
  QUORATE_SOURCE: ${{ vars.QUORATE_SOURCE }}
  # Hosted runners are VMs, where KVM has not been measured. On a physical runner, remove this.
  QUORATE_ACCEL: tcg
  # Quorate brings the lab's programs along, in a Debian tree.
  QUORATE_TREE: "yes"
  ALLURE_HISTORY: reports/allure-history.jsonl

jobs:
  night:
    runs-on: ubuntu-26.04
    timeout-minutes: 220 # at most 360 on a hosted runner
    steps:
      - uses: actions/checkout@v7
      # A cache cannot be changed. So each run stores a new one, and the next takes the newest.
      - uses: actions/cache/restore@v6
        id: history
        with:
          path: reports
          key: reports-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: reports-
      - uses: actions/cache/restore@v6
        with: {path: .lab/images, key: images-none, restore-keys: images-}
      - uses: actions/setup-node@v7
        with: {node-version: "26"}
      - name: Install Quorate
        run: |
          : "${QUORATE_SOURCE:?set this variable of the repository}"
          sudo env QUORATE_SOURCE="$QUORATE_SOURCE" sh -ec '
            apt-get update
            apt-get install --yes --no-install-recommends ca-certificates git make python3-venv gcc libc6-dev pkg-config libvirt-dev
            python3 -m venv /opt/uv
            /opt/uv/bin/pip install --upgrade uv
            export XDG_DATA_HOME=/opt XDG_BIN_HOME=/usr/local/bin
            /opt/uv/bin/uv python install 3.15
            /opt/uv/bin/uv tool install --python 3.15 --reinstall --with-executables-from pytest "$QUORATE_SOURCE"
          '
      - name: Test
        timeout-minutes: 200 # the next steps still run
        # sudo drops variables, and its options for that differ by version.
        run: |
          names=$(compgen -e | grep -iE '^(NIGHT|QUORATE|PYTEST)_|_proxy$')
          declare -p $names | sudo bash -c 'eval "$(cat)" && exec examples/ci/night'
      - name: Show the summary
        id: end
        if: always()
        run: |
          sudo mkdir -p .lab/images reports results
          sudo chown -R "$USER" .lab/images reports results
          sudo chmod a+x .lab
          # The caches of a repository hold 10 GB. The next run builds the images that it needs.
          [ "$(du -sm .lab/images | cut -f1)" -lt 4000 ] || rm -rf .lab/images/*
          echo "images=$(echo .lab/images/*/ | sha256sum | cut -c1-16)" >>"$GITHUB_OUTPUT"
          [ ! -f results/night/night.txt ] || sed 's/^/    /' results/night/night.txt >>"$GITHUB_STEP_SUMMARY"
      - run: examples/ci/allure results/night/night-allure
        if: always() && hashFiles('results/night/night-allure/*.json') != ''
      - uses: actions/cache/save@v6
        if: always() && steps.history.outcome == 'success'
        with:
          path: reports
          key: ${{ steps.history.outputs.cache-primary-key }}
      - uses: actions/cache/save@v6 # it stores nothing if these images have a cache
        if: always()
        with:
          path: .lab/images
          key: images-${{ steps.end.outputs.images }}
      - uses: actions/upload-artifact@v7
        if: always() && !inputs.accept
        with: {name: results, path: results, retention-days: 14}
