# Targets beyond the build itself: the suites, single kinds of tests, the manual, packages and the demo.

BUILD ?= build

.DEFAULT_GOAL := all
.PHONY: help
COMMON_TARGETS = deps demo stage test unit-release regress isolation tap lint docs compile_commands.json
help_lines = sed -n 's/^\([a-z_.-]*\):.*\#\# \(.*\)/\1|\2/p' $(1:%=test/%.mk) | sort
HELP_COLUMNS = awk -F '|' '{ printf "  make %-22s %s\n", $$1, substr($$0, length($$1) + 2) }'
help: ## This list
	@echo "Common targets:"
	@echo "  make, make install          Build; install into the server that pg_config tells of"
	@for target in $(COMMON_TARGETS); do { $(call help_lines,test core); $(SUITE) help; } | grep "^$$target|"; done | $(HELP_COLUMNS)
	@printf '\nThe suites of CI:\n'; $(SUITE) help ci | $(HELP_COLUMNS)
	@printf '\nThe suites that make test-all adds:\n'; $(SUITE) help extra long | $(HELP_COLUMNS)
	@printf '\nOther tests and tools:\n'; $(call help_lines,test core) | grep -v $(COMMON_TARGETS:%=-e '^%|') | $(HELP_COLUMNS)
	@printf '\nBenchmarks:\n'; $(call help_lines,bench) | $(HELP_COLUMNS)

.PHONY: compile_commands.json
compile_commands.json: ## A compilation database, for clangd and other editors' tools
	@test/tools/compile_commands.pl '$(filter-out -Werror,$(CORE_CFLAGS)) -DBF_DEBUG -I$(includedir)' \
		'-std=gnu$(C23) -Wall -D_GNU_SOURCE -DBF_DEBUG -DUSE_ASSERT_CHECKING -Isrc -I$(includedir_server) -I$(includedir)' >$@

.PHONY: deps
DEPS = PG_CONFIG="$(PG_CONFIG)" PG_MAJOR="$(PG_MAJOR)" test/tools/deps.sh
deps: ## Install the packages that building and testing need (apt)
	@$(DEPS)

# --- The suites of test/suites.txt --------------------------------------------------------------
SUITE = bash test/tools/suite.sh
SUITE_NAMES := $(shell $(SUITE) list)

.PHONY: $(SUITE_NAMES) test-all
$(SUITE_NAMES):
	@$(SUITE) run $@

test-all: ## Every suite that has not passed on this commit, one after the other, and a summary
	@for name in $(SUITE_NAMES); do echo "--- $$name"; $(SUITE) run $$name; done; $(SUITE) report

# --- With a server ------------------------------------------------------------------------------
.PHONY: stage
stage: ## Build, and install into a private copy of the server under build/stage
	@test/tools/stage.sh

# What is about to be removed may be running, a demo that was kept for one.
.PHONY: drop-servers
clean: drop-servers
drop-servers:
	@[ ! -d build/servers ] || CHECKED= test/tools/server.sh drop-all
	@[ ! -d build/checked/servers ] || CHECKED=1 test/tools/server.sh drop-all

# These run a part of a suite while you work, and keep no result.
.PHONY: regress installcheck isolation tap diff test-sql random-run mutants-check
regress: stage ## SQL tests (TESTS="name ..." for some)
	@test/regress.sh $(if $(filter command,$(origin TESTS)),$(TESTS))

installcheck: ## SQL tests of the installed extension, on a temporary server, after make install
	@PG_CONFIG="$(PG_CONFIG)" test/regress.sh --installed $(if $(filter command,$(origin TESTS)),$(TESTS))

isolation: stage ## Isolation tests
	@test/isolation.sh

tap: stage ## TAP tests: restarts, crashes, two servers
	@test/tap.sh

diff: stage ## Predicates on foreign tables and heap twins (DIFF_SEED=n DIFF_N=n DIFF_MODES=all)
	@test/diff/run.sh

test-sql: stage ## The steps of test-pg18 on any server (PG=17, or PG_CONFIG=path)
	@test/all.sh sql

random-run: stage ## 20,000 random steps of three sessions and PyIceberg; SEED=<n> replays a run
	@BIFANG_SEED=$(or $(SEED),$$(date +%s)) BIFANG_STEPS=20000 test/interop.sh random && cat build/test/interop-random.log

mutants-check: ## Do all mutants fit the sources?
	@test/mutants/run.pl --check

.PHONY: docs docs-tables
docs: stage ## The manual: its reference is up to date, its links lead somewhere, its examples run
	@test/lint/manual.pl
	@test/tools/docs.sh check
	@test/tap.sh test/tap/t/manual/examples.pl

docs-tables: stage ## Write options, settings, functions and views into docs/reference/
	@test/tools/docs.sh write

# --- Packages -----------------------------------------------------------------------------------
.PHONY: dist deb package-check
dist: ## A release as PGXN takes it, of what is committed, in build/
	@test/tools/package.sh dist

deb: ## Debian packages in build/deb
	@$(DEPS) deb
	@test/tools/package.sh deb

package-check: ## Do META.json, changelogs and files agree?
	@test/tools/package.sh check

# --- The demo -----------------------------------------------------------------------------------
.PHONY: demo
DEMO_JOBS = $(or $(JOBS),$(shell nproc))
demo: ## Six screens on a private server: load, aggregate, upsert, manifest, dashboard, another engine (KEEP=1 ROWS=5000000)
	@JOBS=$(DEMO_JOBS) PG_CONFIG="$(PG_CONFIG)" PG_MAJOR="$(PG_MAJOR)" test/tools/demo/announce.sh
	@$(DEPS) build
	@$(MAKE) --no-print-directory stage JOBS=$(DEMO_JOBS)
	@test/tools/demo/run.sh
