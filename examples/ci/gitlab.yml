# As .gitlab-ci.yml of your project, started by a schedule. The runner must be privileged.
# It needs GitLab 17.11 or later.
# Set the CI/CD variable QUORATE_SOURCE to what uv shall install: a wheel in the project, or git+URL@TAG.
# To accept a run, start the job by hand with `RUN: your reason`, and commit its accepted-risks.yml.
# The history is lost with its cache, which GitLab.com deletes after 14 days without a run.
# A hosted runner cannot reach your nodes, so commit the twin.
# Check the part below --- with `check-jsonschema --builtin-schema vendor.gitlab-ci`.
spec:
  inputs: # a manual run may set these, also where pipeline variables are forbidden
    accept:
      default: ""
      description: Accept these runs, as the top of night.html names them, and test nothing
---
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web"
variables:
  # One run a week fits the 400 free minutes of GitLab.com, which ends any job after 3 hours.
  # On a runner of your own, run it each night, and raise this and both timeouts.
  NIGHT_MINUTES: "55"
  NIGHT_ACCEPT: "$[[ inputs.accept ]]"
  # Hosted runners are VMs, where KVM has not been measured. On a physical runner, remove this.
  QUORATE_ACCEL: tcg
  # Quorate brings the lab's programs along, in a Debian tree.
  QUORATE_TREE: "yes"

night:
  image: debian:trixie
  resource_group: night # each run continues the history of the last one
  timeout: 80m
  variables:
    RUNNER_SCRIPT_TIMEOUT: 72m # the cache and the results are still stored
  cache:
    - {key: reports, paths: [reports], when: always}
    - {key: images, paths: [.lab/images], when: always}
  before_script:
    - |
      (
        set -e
        : "${QUORATE_SOURCE:?set this CI/CD variable}"
        apt-get update
        apt-get install --yes --no-install-recommends ca-certificates git make python3-venv gcc libc6-dev pkg-config libvirt-dev
        apt-get install --yes --no-install-recommends gpgv openssh-client
        python3 -m venv /opt/uv
        /opt/uv/bin/pip install --upgrade uv
        export XDG_DATA_HOME=/opt XDG_BIN_HOME=/usr/local/bin
        /opt/uv/bin/uv python install 3.15
        /opt/uv/bin/uv tool install --python 3.15 --reinstall --with-executables-from pytest "$QUORATE_SOURCE"
      )
  script:
    - examples/ci/night
  after_script:
    # A cache of GitLab.com holds 5 GB. The next run builds the images that it needs.
    - mkdir -p .lab/images && [ "$(du -sm .lab/images | cut -f1)" -lt 4000 ] || rm -rf .lab/images/*
  artifacts:
    when: always
    expire_in: 30 days
    paths: [results]
    reports:
      junit: results/night/*/junit.xml

allure:
  image: node:26-trixie
  needs: [night]
  when: always # also after a red night
  resource_group: allure
  variables:
    ALLURE_HISTORY: allure-history.jsonl
  cache: {key: allure, paths: [allure-history.jsonl], when: always}
  script:
    - test ! -d results/night/night-allure || examples/ci/allure results/night/night-allure
  artifacts:
    expire_in: 30 days
    paths: [results]
