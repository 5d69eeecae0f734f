# The manual as a site: make docs
site_name: Quorate
site_dir: build/docs
use_directory_urls: false
exclude_docs: |
  *.py*
  *.lock
extra_css: [site/wrap.css]
hooks: [docs/site/hooks.py]

# A dead link fails the build, and so does a page that `nav` lacks.
strict: true
validation: {omitted_files: warn, absolute_links: warn, unrecognized_links: warn, anchors: warn}

theme:
  name: readthedocs
  highlightjs: false  # it would load a script from another host
plugins:
  - search: {min_search_length: 2}  # VM, DC, I5; docs/search/main.js does the searching
markdown_extensions:
  - toc: {permalink: true}

nav:
  - Start:
      - README.md
      - first-run.md
      - tutorial.md
  - Your own cluster:
      - check.md
      - fixes.md
      - risks.md
      - twin.md
      - own-vm.md
      - changes.md
      - night.md
      - existing-cluster.md
      - monitoring.md
      - explain.md
  - Tests:
      - verdicts.md
      - judging.md
      - lab.md
      - own-suite.md
  - Procedures:
      - runbook.md
      - migration.md
      - findings.md
  - Reference:
      - reference/glossary.md
      - reference/commands.md
      - reference/outputs.md
      - reference/rules.md
      - reference/limits.md
      - reference/plan.md
      - reference/change.md
      - reference/faults.md
      - reference/conditions.md
      - reference/fixtures.md
  - About:
      - tested.md
      - reference/results.md
      - SECURITY.md
      - stability.md
      - CONTRIBUTING.md
      - CHANGELOG.md
