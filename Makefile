# The commands of a user. Each first installs what is missing on this machine.
# ARGS is passed to the command: make failover ARGS='-k power --keep-lab'

PYTHON ?= python3
export PYTHON
ARGS ?=
FILES ?=
BIN := .venv/bin
OPTIONS :=
BELOW :=
# What `check`, `explain`, `collect` and `init` import, and what installs Quorate. All of it comes as wheels.
LIGHT := jinja2 lxml markdown-it-py psutil pydantic ruamel-yaml typer webencodings editables hatchling
# Python compiles a module at its first import, and keeps the result. Compiling all of them takes a
# third of pip's time. Images of containers often forbid keeping it; each process would then compile
# all that it imports, for 2 s.
unexport PYTHONDONTWRITEBYTECODE
PIP := $(BIN)/python -m pip install -qq --disable-pip-version-check --no-compile
# A lock lists all dependencies, so pip resolves none (--no-deps). If it did, it would choose the
# newest release for a name with an extra (coverage[toml]), for which the lock has no hash.
INSTALL_LOCK := $(PIP) --no-deps --require-hashes --requirement
HOST := harness/quorate/host

# On Debian 12 and 13, the lab uses the machine's packages. Elsewhere, or with QUORATE_TREE=yes, the
# packages are those of a Debian tree in the lab's folder, and the Python of .venv runs in it.
WHERE := $(shell QUORATE_TREE='$(QUORATE_TREE)' sh $(HOST)/where.sh .venv '$(or $(QUORATE_LAB_DIR),.lab)')
$(if $(WHERE),,$(error nothing was done))
ifeq ($(WHERE),tree)
TREE := sh $(HOST)/python.sh $(HOST)/tree/__main__.py
INSTALL := $(TREE) install .venv
# Else pip would keep its downloads in the machine's home folder.
export PIP_NO_CACHE_DIR := 1
NEW_VENV := $(TREE) venv .venv
else
INSTALL := sh $(HOST)/install.sh
NEW_VENV := sh $(HOST)/python.sh -m venv --clear .venv
endif
VENV_IS := $(if $(wildcard .venv/tree),tree,host)

# A target with two number signs is for users, one with three for developers.
help: ## show this list
	@awk -F ':.* ## ' '/^[a-z-]+:.* ## / { printf "  make %-10s %s\n", $$1, $$2 }' Makefile
	@printf '\nTo test Quorate itself (suites/checks/README.md):\n'
	@awk -F ':.* ### ' '/^[a-z-]+:.* ### / { printf "  make %-13s %s\n", $$1, $$2 }' Makefile

check: ## check the files of your own cluster, without the lab: make check FILES=cluster/
	$(if $(FILES),,$(error name the files, as in: make check FILES=examples/cluster-with-mistakes))
	@flock --close Makefile $(MAKE) --no-print-directory --silent .venv/.check >&2
	@$(BIN)/quorate check $(FILES) $(ARGS)

failover: ready ## run the quick failover tests on the real lab: power cuts and planned moves
	$(BIN)/pytest suites/failover -m quick $(ARGS)

tools: ready ## install all of Quorate: the lab, and the programs that `quorate check` uses
	@flock --close Makefile $(INSTALL) check-packages.txt

SELFTEST := $(BIN)/pytest suites/checks/selftest --numprocesses=auto --timeout=90

test: lint test-packages ### lint, then the quick self-tests (no lab needed)
	$(SELFTEST) -m 'not slow and not programs' $(ARGS)

test-programs: ready-dev test-packages ### the other self-tests, which start many programs (no lab needed)
	$(SELFTEST) -m 'programs and not slow' $(ARGS)

lint: ready-dev ### style, types, the direction of imports, and shell scripts
	$(BIN)/ruff check
	$(BIN)/ruff format --check
	$(BIN)/mypy
	$(BIN)/lint-imports
	$(BIN)/python -m suites.checks.public_names
	@flock --close Makefile $(INSTALL) suites/checks/lint-packages.txt
	$(BIN)/python -m suites.checks.shell_scripts

prove: ready ### test the verdicts: break clusters and observers on the real lab
	$(BIN)/pytest suites/checks/prove $(ARGS)
	$(BIN)/python -m suites.checks.prove $(ARGS)

night: ready ## run all suites (hours), and show what is new; continues after an interrupt
	$(BIN)/quorate night --prove $(ARGS)

kills: ready ### kill runs and labs at 40 random moments, and look for what is left (25 minutes)
	$(BIN)/python -m suites.checks.kills $(ARGS)

blind: ready ### score `quorate explain` on the journals of stored tests; ARGS='reports/RUN ...'
	$(BIN)/python -m suites.checks.blind $(ARGS)

drawn: ready ### hold `check` and "safe" against 100 drawn clusters on real Corosync and Pacemaker (root, no lab)
	@flock --close Makefile $(INSTALL) suites/checks/drawn/packages.txt
	$(BIN)/python -m suites.checks.drawn $(ARGS)

docs: ready ## build the manual as a site with search, in build/docs; a dead link fails
	@$(INSTALL_LOCK) docs/site/requirements.lock
	$(BIN)/mkdocs build
	@echo "To read it, type: $(BIN)/mkdocs serve"

forecast: tools ### hold the forecast of `quorate check` against ten faults on the real lab
existing: ready ### accept a lab with two nodes through SSH and its fence devices alone
testbed: testbed-packages ### accept sound and broken clusters that pcs has set up in containers (root, no lab)
advice: test-packages ### each remedy, also with pcs and crmsh, and more orders of two fence-peer handlers
servers: ready ### each service's client against its real server on loopback (root, no lab)
migration: tools ### each way of migration between two real libvirtd (root, no lab)
pages: page-libraries ### open each kind of page in Chromium, which must be installed
installed: ready ### install Quorate with pip, and run a suite outside this checkout
foreign: ready ### install and use Quorate on bare Debians, and on a Linux without apt (root, half an hour, no lab)

# Each of these runs the slow tests in its folder of suites/checks.
FOLDERS := forecast existing testbed advice servers migration pages installed foreign
existing: OPTIONS := -s --plan=suites/checks/existing/plan.yml
testbed foreign: OPTIONS := -v
installed: OPTIONS := -s
advice: OPTIONS := -m 'slow or not slow'
advice: BELOW := selftest/

$(FOLDERS): %:
	$(BIN)/pytest suites/checks/$(BELOW)$* -m slow $(OPTIONS) $(ARGS)

test-packages: tools
	@flock --close Makefile $(INSTALL) suites/checks/packages.txt

testbed-packages: tools
	@flock --close Makefile $(INSTALL) suites/checks/testbed/packages.txt

page-libraries: tools
	@$(INSTALL_LOCK) docs/site/requirements.lock
	@$(INSTALL_LOCK) suites/checks/pages/requirements.lock

kvm-proof: ready ### check the lab on an emulated host with KVM and AppArmor (minutes; ARGS=--whole-lab)
	$(BIN)/python -m suites.checks.kvm_proof $(ARGS)

mutants: ready-dev ### check that self-tests detect one in ten mutations of the judge (an hour)
	$(BIN)/python -m suites.checks.mutants

bench: ready ## time each command and the lab; ARGS=--no-lab leaves the lab out
	$(BIN)/python -m suites.checks.bench $(ARGS)

up: ready ## build the lab and leave it running
	$(BIN)/quorate up

down: ready ## take the lab down
	$(BIN)/quorate down

clean: ## take the lab down; remove it, the installed tools, and all runs but the accepted ones
	-@test ! -x $(BIN)/quorate || $(BIN)/quorate down
	rm -rf .lab .venv build mutants
	find reports -mindepth 1 -maxdepth 1 ! -name .gitkeep \
		! -exec test -e {}/accepted.json \; -exec rm -rf {} +

# Only one call of make installs at a time; another one waits. It locks this file.
ready:
	@flock --close Makefile $(MAKE) --no-print-directory .tools

ready-dev:
	@flock --close Makefile $(MAKE) --no-print-directory .tools .venv/.dev

.tools: host .venv/.installed

host:
	@$(INSTALL) packages.txt

ifeq ($(VENV_IS),tree)
.venv/.check: .venv/.installed
	@$(INSTALL) check-packages.txt
else
# The check needs no root. Without these packages, it says what it cannot answer.
check-host:
	@test $(WHERE) = tree || $(INSTALL) check-packages.txt </dev/null || true

# A part of the lock, with its versions and hashes. It adds nothing to a whole installation.
.venv/.check: requirements.lock pyproject.toml | check-host
	@echo "quorate: installing the Python libraries of the check into .venv"
	@test -x $(BIN)/pip || sh $(HOST)/python.sh $(HOST)/light_venv.py .venv
	@awk -v wanted='$(LIGHT)' -f $(HOST)/part-of-lock.awk $< >.venv/check.lock
	@$(INSTALL_LOCK) .venv/check.lock
	@$(PIP) --no-deps --no-build-isolation --editable .
	@touch $@
endif

# Each stamp is written last, so an interrupted installation starts again from nothing.
.venv/.locked: requirements.lock $(if $(filter inside $(VENV_IS),$(WHERE)),,anew) | host
	@echo "quorate: installing the Python tools into .venv (about a minute)"
	@$(NEW_VENV)
	@$(INSTALL_LOCK) requirements.lock
	@touch $@

.venv/.installed: .venv/.locked pyproject.toml
	@$(PIP) --no-deps --no-build-isolation --editable .
	@touch $@

.venv/.dev: requirements-dev.lock .venv/.locked
	@echo "quorate: installing the tools of development"
	@$(INSTALL_LOCK) requirements-dev.lock
	@touch $@

.PHONY: $(FOLDERS) help blind check check-host docs drawn failover tools test test-programs lint prove night kills kvm-proof mutants bench up down clean ready ready-dev .tools host anew test-packages testbed-packages page-libraries
