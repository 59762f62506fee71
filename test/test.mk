# Targets beyond the build itself. The core is compiled here a second time, without the server's
# headers, and tested under sanitizers; scripts in this directory run the rest.

BUILD ?= build
CORE_CC ?= gcc
# Tests let libroaring judge our reader of its format; the product doesn't need it.
TEST_LIBS = $(CORE_LIBS) -lroaring
CORE_CFLAGS = -std=c11 -D_GNU_SOURCE -Isrc -Itest -Wall -Wextra -Wconversion -Wshadow -Wvla \
	-Wstrict-prototypes -Wold-style-definition -Wmissing-prototypes -Wnested-externs -Werror
CORE_DEBUG = -g1 -O1 -DBF_DEBUG -DBF_ARENA_MALLOC -fsanitize=address,undefined \
	-fno-sanitize-recover=undefined -fno-omit-frame-pointer

.DEFAULT_GOAL := all
.PHONY: help
COMMON_TARGETS = deps demo stage test unit-release regress isolation tap lint linters docs compile_commands.json
HELP_LINES = sed -n 's/^\([a-z_.-]*\):.*\#\# \(.*\)/\1|\2/p' test/test.mk test/checks.mk
HELP_COLUMNS = awk -F '|' '{ printf "  make %-22s %s\n", $$1, substr($$0, length($$1) + 2) }'
help: ## This list
	@echo "Common targets:"
	@echo "  make, make install          Build; install into the server that pg_config tells of"
	@for target in $(COMMON_TARGETS); do $(HELP_LINES) | grep "^$$target|"; done | $(HELP_COLUMNS)
	@for part in 'Other tests and tools:-v' 'Benchmarks:'; do \
		printf '\n%s:\n' "$${part%:*}"; \
		$(HELP_LINES) | grep -v $(COMMON_TARGETS:%=-e '^%|') | grep $${part#*:} '^bench' | sort | $(HELP_COLUMNS); \
	done

.PHONY: compile_commands.json
compile_commands.json: ## A compilation database, for clangd and other editors' tools
	@test/tools/compile_commands.pl '$(filter-out -Werror,$(CORE_CFLAGS)) -DBF_DEBUG -I$(includedir)' \
		'-std=gnu11 -Wall -D_GNU_SOURCE -DBF_DEBUG -DUSE_ASSERT_CHECKING -Isrc -I$(includedir_server) -I$(includedir)' >$@

.PHONY: deps
DEPS = PG_CONFIG="$(PG_CONFIG)" PG_MAJOR="$(PG_MAJOR)" test/tools/deps.sh
deps: ## Install the packages that building and testing need (apt)
	@$(DEPS)

# --- Unit tests ---------------------------------------------------------------------------------
# Restrict with e.g. `make unit LAYERS="base vec"`, `TESTS=vec`, `FILTER=name`.
LAYERS ?= $(CORE_LAYERS) rest/protocol
TESTS ?= $(subst /,_,$(LAYERS))
LAYERS_SRC := $(call c_files,$(LAYERS))
UNIT_SRC = $(sort $(wildcard test/unit/lib/*.c) $(LAYERS_SRC) \
	$(foreach t,$(TESTS),$(wildcard test/unit/test_$(t)*.c)))
UNIT_OBJ = $(UNIT_SRC:%.c=$(BUILD)/unit/%.o)

$(BUILD)/unit/%.o: %.c
	@mkdir -p $(@D)
	$(CORE_CC) $(CORE_CFLAGS) $(CORE_DEBUG) -MMD -MP -c $< -o $@

# What is linked depends on the command line: another list is a change, though no file is newer.
.PHONY: always
$(BUILD)/unit/sources $(BUILD)/core/sources: always
	@mkdir -p $(@D)
	@echo '$(UNIT_SRC)' | cmp -s - $@ || echo '$(UNIT_SRC)' >$@

$(BUILD)/unit/run: $(UNIT_OBJ) $(BUILD)/unit/sources
	$(CORE_CC) $(CORE_DEBUG) $(UNIT_OBJ) $(TEST_LIBS) -o $@

.PHONY: unit
unit: $(BUILD)/unit/run ## Unit tests of the core, under AddressSanitizer and UBSan
	$(BUILD)/unit/run $(FILTER)

-include $(UNIT_OBJ:.o=.d)

# --- With a server ------------------------------------------------------------------------------
.PHONY: stage
stage: ## Build, and install into a private copy of the server under build/stage
	@test/tools/stage.sh

# --- Fuzzing ------------------------------------------------------------------------------------
# Each target is linked with a seeded driver (every test run) and with libFuzzer (make fuzz).
FUZZ_CORE = $(LAYERS_SRC) test/unit/lib/host_posix.c test/unit/test_parquet_rows.c
FUZZ_TARGET_SRC = $(if $(TARGET),$(TARGET:%=test/fuzz/fuzz_%.c),$(wildcard test/fuzz/fuzz_*.c))
FUZZ_OBJ = $(patsubst %.c,$(BUILD)/unit/%.o,$(sort $(FUZZ_CORE) test/fuzz/support.c \
	test/fuzz/driver.c $(FUZZ_TARGET_SRC)))
# How many times what fuzz.h says.
FUZZ_TIMES ?= 1

FUZZ_REPLAY = $(BUILD)/fuzz/replay$(if $(TARGET),-$(firstword $(TARGET)))

$(FUZZ_REPLAY): $(FUZZ_OBJ)
	@mkdir -p $(@D)
	$(CORE_CC) $(CORE_DEBUG) $^ $(TEST_LIBS) -o $@

.PHONY: fuzz-replay
fuzz-replay: $(FUZZ_REPLAY) ## Every fuzz target over its seeds and over mutations of them
	$(FUZZ_REPLAY) -x $(FUZZ_TIMES) $(TARGET)

-include $(FUZZ_OBJ:.o=.d)

# libFuzzer wants clang, and objects that it has instrumented.
SECONDS ?= 60
FUZZ_CC ?= clang
FUZZ_FLAGS = -g -O1 -DBF_DEBUG -DBF_ARENA_MALLOC -fno-omit-frame-pointer \
	-fsanitize=address,undefined -fno-sanitize-recover=undefined
LIBFUZZER_OBJ = $(patsubst %.c,$(BUILD)/libfuzzer/%.o,$(sort $(FUZZ_CORE) test/fuzz/support.c \
	$(FUZZ_TARGET_SRC)))

$(BUILD)/libfuzzer/%.o: %.c
	@mkdir -p $(@D)
	$(FUZZ_CC) $(CORE_CFLAGS) -Wno-error $(FUZZ_FLAGS) -fsanitize=fuzzer-no-link -MMD -MP -c $< -o $@

.PHONY: fuzz
fuzz: $(LIBFUZZER_OBJ) ## libFuzzer on TARGET=<name> for SECONDS=60
	@test -n "$(TARGET)" || { echo "make fuzz TARGET=<name>, one of:"; \
		sed -n 's/^\tX(\([a-z_]*\)).*/  \1/p' test/fuzz/fuzz.h; exit 2; }
	@mkdir -p $(BUILD)/libfuzzer/$(TARGET) test/fuzz/seeds/$(TARGET)
	test/fuzz/seeds.py $(TARGET) $(BUILD)/libfuzzer/$(TARGET)
	$(FUZZ_CC) $(CORE_CFLAGS) $(FUZZ_FLAGS) -fsanitize=fuzzer -DFUZZ_TARGET=$(TARGET) \
		test/fuzz/libfuzzer.c $^ $(TEST_LIBS) -o $(BUILD)/libfuzzer/run-$(TARGET)
	$(BUILD)/libfuzzer/run-$(TARGET) -max_total_time=$(SECONDS) -rss_limit_mb=2048 -timeout=10 \
		-artifact_prefix=$(BUILD)/libfuzzer/failed-$(TARGET)- \
		$(BUILD)/libfuzzer/$(TARGET) test/fuzz/seeds/$(TARGET)

-include $(LIBFUZZER_OBJ:.o=.d)

# --- The core alone -----------------------------------------------------------------------------
# Optimised, strict, and linked with nothing of the server: what is missing then does not exist.
CORE_OBJ = $(CORE_SRC:%.c=$(BUILD)/core/%.o)

$(BUILD)/core/%.o: %.c
	@mkdir -p $(@D)
	$(CORE_CC) $(CORE_CFLAGS) -Wno-maybe-uninitialized -O2 -fPIC -MMD -MP -c $< -o $@

$(BUILD)/core/core.so: $(CORE_OBJ)
	$(CORE_CC) -shared -Wl,-z,defs $^ $(CORE_LIBS) -o $@

.PHONY: core lint check-core
core: $(BUILD)/core/core.so $(REST_SRC:%.c=$(BUILD)/core/%.o)

$(BUILD)/core/src/rest/program/%.o: CORE_CFLAGS += -isystem $(includedir)

lint: core ## What the sources must keep to: layers, names, outside calls, style, layout
	@test/lint/run.sh

.PHONY: lint-selftest
lint-selftest: ## Violations planted in a copy: each lint must see them
	@test/lint/selftest.sh

check-core: core lint ## The core compiled strictly without server headers, and the lints
	@test/lint/needs.sh $(BUILD)/core/core.so

-include $(CORE_OBJ:.o=.d) $(REST_SRC:%.c=$(BUILD)/core/%.d)

# The same tests over the objects as they are delivered: no sanitizer, no debug checks, arenas that
# hand out pieces of blocks.
RELEASE_OBJ = $(UNIT_SRC:%.c=$(BUILD)/core/%.o)

$(BUILD)/core/unit: $(RELEASE_OBJ) $(BUILD)/core/sources
	$(CORE_CC) $(RELEASE_OBJ) $(TEST_LIBS) -o $@

.PHONY: unit-release
unit-release: $(BUILD)/core/unit ## Unit tests over optimised objects
	$(BUILD)/core/unit $(FILTER)

-include $(RELEASE_OBJ:.o=.d)

# A tool that makes Iceberg tables with very many files.
LARGE_OBJ = $(patsubst %.c,$(BUILD)/core/%.o,test/bench/large_table.c test/unit/lib/parquet_make.c \
	test/unit/test_iceberg_make.c test/unit/lib/host_posix.c) $(CORE_OBJ)

$(BUILD)/core/large_table: $(LARGE_OBJ)
	$(CORE_CC) $^ $(CORE_LIBS) -o $@

.PHONY: large-table
large-table: $(BUILD)/core/large_table

-include $(LARGE_OBJ:.o=.d)

# A tool that rewrites a Parquet file.
WRITE_OBJ = $(patsubst %.c,$(BUILD)/core/%.o,test/bench/parquet_write.c test/unit/lib/host_posix.c) \
	$(CORE_OBJ)

$(BUILD)/core/parquet_write: $(WRITE_OBJ)
	$(CORE_CC) $^ $(CORE_LIBS) -o $@

.PHONY: parquet-write
parquet-write: $(BUILD)/core/parquet_write

-include $(WRITE_OBJ:.o=.d)

# --- Everything ---------------------------------------------------------------------------------
.PHONY: test regress isolation tap
test: deps ## The quick tests: core, lints, unit, SQL, isolation, TAP
	@test/all.sh

regress: stage ## SQL tests (TESTS="name ..." for some)
	@test/regress.sh $(if $(filter command,$(origin TESTS)),$(TESTS))

.PHONY: fresh test-dockerfile installcheck drop-servers
fresh: ## The two commands of README.md in bare trees of Debian 12, 13 and sid (WHAT=demo, WHO=root)
	@test/fresh.sh $(SUITES)

test-dockerfile: ## The steps of docs/Dockerfile in a bare tree of Debian 12, and a lake table there
	@test/dockerfile.sh

installcheck: ## SQL tests against the server that PGHOST, PGPORT and PGUSER name, after make install
	@test/regress.sh --installed $(if $(filter command,$(origin TESTS)),$(TESTS))

# What is about to be removed may be running, a demo that was kept for one.
clean: drop-servers
drop-servers:
	@[ ! -d build/servers ] || test/tools/server.sh drop-all

isolation: stage ## Isolation tests
	@test/isolation.sh

tap: stage ## TAP tests: restarts, crashes, two servers
	@test/tap.sh

.PHONY: faults soak
faults: stage ## EIO, ENOSPC, kill -9 and a power failure at every file call of a table's life
	@BIFANG_FAULT_STRIDE=1 test/tap.sh test/tap/t/durability/faults.pl

soak: stage ## Writers, readers and the worker, with a kill -9 every minute (MINUTES=30)
	@BIFANG_SOAK_MINUTES=$(or $(MINUTES),30) test/tap.sh test/tap/t/durability/soak.pl

.PHONY: diff
diff: stage ## Predicates on foreign tables and heap twins (DIFF_SEED=n DIFF_N=n DIFF_MODES=all)
	@test/diff/run.sh

# --- Coverage -----------------------------------------------------------------------------------
# Lines of the core that the unit tests and the fuzz replay reach. Needs gcovr.
COVER_FLAGS = -g -O0 -DBF_DEBUG -DBF_ARENA_MALLOC --coverage
COVER_OBJ = $(patsubst %.c,$(BUILD)/coverage/%.o,$(UNIT_SRC))
COVER_FUZZ_OBJ = $(patsubst %.c,$(BUILD)/coverage/%.o,$(sort $(FUZZ_CORE) test/fuzz/support.c \
	test/fuzz/driver.c $(FUZZ_TARGET_SRC)))

$(BUILD)/coverage/%.o: %.c
	@mkdir -p $(@D)
	$(CORE_CC) $(CORE_CFLAGS) $(COVER_FLAGS) -MMD -MP -c $< -o $@

$(BUILD)/coverage/unit: $(COVER_OBJ)
	$(CORE_CC) $(COVER_FLAGS) $^ $(TEST_LIBS) -o $@

$(BUILD)/coverage/fuzz: $(COVER_FUZZ_OBJ)
	$(CORE_CC) $(COVER_FLAGS) $^ $(TEST_LIBS) -o $@

.PHONY: coverage
coverage: $(BUILD)/coverage/unit $(BUILD)/coverage/fuzz ## Line coverage of the core (gcovr)
	@command -v gcovr >/dev/null || { echo "make coverage needs gcovr (apt-get install gcovr)"; exit 1; }
	find $(BUILD)/coverage -name '*.gcda' -delete
	$(BUILD)/coverage/unit $(FILTER)
	$(BUILD)/coverage/fuzz -x $(FUZZ_TIMES)
	gcovr --root . --object-directory $(BUILD)/coverage --filter 'src/' --exclude-throw-branches \
		--txt $(BUILD)/coverage/report.txt --html-details $(BUILD)/coverage/report.html
	@cat $(BUILD)/coverage/report.txt

-include $(COVER_OBJ:.o=.d) $(COVER_FUZZ_OBJ:.o=.d)

.PHONY: mutants mutants-check
mutants: ## Each promise broken once, in a copy: a test must see it (ONLY="durability/*")
	@JOBS=$(or $(JOBS),2) test/mutants/run.pl $(foreach g,$(ONLY),'$(g)')

mutants-check: ## Do all mutants fit the sources?
	@test/mutants/run.pl --check

.PHONY: corpus test-interop test-clients demo
corpus: stage ## The files that BIFANG_CORPUS names, read through SQL
	@test/corpus/run.sh

test-interop: $(BUILD)/core/unit stage ## Other programs against ours, in both directions
	@test/interop.sh

test-clients: stage ## The recipes of docs/clients.md, with dbt, dlt, pandas, Django and JDBC; a step of test-interop
	@test/interop.sh clients

.PHONY: test-catalogs test-sharing test-rest test-production test-stores bench-store
test-catalogs: stage ## Iceberg's REST server, SeaweedFS and Hive Metastore (PARTS="rest ...")
	@test/catalogs/run.sh $(PARTS)

test-sharing: stage ## Two databases write while Spark compacts and expires, with kill -9 (DURATION=900, or PARTS=quick)
	@DURATION=$(DURATION) test/catalogs/sharing.sh $(PARTS)

test-rest: stage ## Iceberg's Compatibility Kit and six engines against bifang_rest (PARTS="kit spark ...", quick or together)
	@test/rest/run.sh $(PARTS)

test-production: stage ## Patroni, pgBackRest, pg_dump and pg_upgrade (PARTS="roles recovery dump upgrade" or quick)
	@test/production/run.sh $(PARTS)

test-stores: $(BUILD)/core/unit stage ## MinIO, SeaweedFS, Azurite, HDFS and fake-gcs-server (PARTS="minio ...")
	@test/stores/run.sh $(PARTS)

.PHONY: test-model
test-model: ## The model of the lease's protocol, checked by spin
	@test/model/run.sh

.PHONY: test-changes bench-mirror
test-changes: stage ## Mirrors under kill -9, and Debezium's embedded engine on a pgbench run (PARTS="crashes debezium")
	@test/changes/run.sh $(PARTS)

bench-mirror: stage ## Mirrors beside a subscription, and a large copy (PARTS="speed large")
	@test/bench/mirror.sh $(PARTS)

.PHONY: bench-dashboard
bench-dashboard: stage ## Refreshes of a dashboard with and without the aggregate cache, beside DuckDB (DAYS=100)
	@test/bench/dashboard.sh

.PHONY: bench-retention
bench-retention: stage ## The WAL and CPU time of deleting whole partitions, and of other large deletes (ROWS=3000000)
	@test/bench/retention.sh

bench-store: stage ## Round trips, bytes, times and memory on a store with latency (PARTS="counts times memory")
	@test/bench/store.sh $(PARTS)

.PHONY: random-run
random-run: stage ## 20,000 random steps of three sessions and PyIceberg; SEED=<n> replays a run
	@BIFANG_SEED=$(or $(SEED),$$(date +%s)) BIFANG_STEPS=20000 test/interop.sh random && cat build/test/interop-random.log

BENCH_KAFKA = test/interop/kafka_cluster.sh test/bench/kafka_cluster.pl

.PHONY: bench
bench: stage parquet-write ## Scans of Parquet, of all logs, TPC-H, against peers and heap tables; writing
	@mkdir -p build/bench; rc=0; for b in scans tiers copy_in log_compression kafka_dir remote parquet_write optimize tpc models; do \
		bash -o pipefail -c "test/bench/$$b.sh | tee build/bench/$$b.txt" || rc=1; done; \
		bash -o pipefail -c "test/bench/bi.sh --storage duckdb,arrow,lake | tee build/bench/bi.txt" || rc=1; \
		$(BENCH_KAFKA) && exit $$rc

$(BUILD)/core/kernels: $(BUILD)/core/test/bench/kernels.o $(CORE_OBJ)
	$(CORE_CC) $^ $(CORE_LIBS) -o $@

-include $(BUILD)/core/test/bench/kernels.d

.PHONY: bench-kernels
bench: bench-kernels
bench-kernels: $(BUILD)/core/kernels ## GB/s of each kernel at each level of this CPU
	@$<

.PHONY: bench-docs
bench-docs: ## What make bench measured last, into docs/benchmarks.md and its chart
	@test/bench/report.py build/bench docs/benchmarks.md

.PHONY: bench-bi
bench-bi: stage ## Web analytics, TPC-H, TPC-DS and analysts' queries beside DuckDB and ClickHouse (ARGS=--help)
	@mkdir -p build/bench; bash -o pipefail -c "test/bench/bi.sh $(ARGS) | tee build/bench/bi.txt"

.PHONY: bench-bi-growth
bench-bi-growth: stage ## Time and memory of the same queries on ten times the rows; fails above 1.2 times DuckDB's growth
	@mkdir -p build/bench; GROWTH=1 bash -o pipefail -c "test/bench/bi.sh $(ARGS) | tee build/bench/bi_growth.txt"

.PHONY: bench-load
bench-load: stage ## A direct load beside DuckDB's COPY, and its WAL (ROWS=5000000)
	@test/bench/load.sh

.PHONY: bench-models
bench-models: stage ## Statements that write tables, as dbt's models do, beside DuckDB's COPY (ROWS=5000000 GROWTH=1)
	@mkdir -p build/bench; bash -o pipefail -c "test/bench/models.sh | tee build/bench/models.txt"

.PHONY: bench-json
bench-json: stage ## Members of JSON documents beside DuckDB; their load and size beside release 0.4 (ROWS=2000000)
	@test/bench/json.sh

.PHONY: bench-keys
bench-keys: stage ## Upserts, look-ups and index size beside a heap and PyIceberg (KEYS=10000000)
	@test/bench/keys.sh

.PHONY: bench-rest
bench-rest: stage ## Fresh loads through bifang_rest, locally and with 30 ms a request; over an hour (LOADS=3600)
	@test/bench/rest.sh

.PHONY: bench-updates
bench-updates: stage ## Cost of 3,000 single-row updates against 300; fails above 15 times
	@test/bench/update_growth.sh

.PHONY: bench-commits
bench-commits: stage ## Cost of the 20,000th commit to the lake against the 100th, and the table's size
	@test/bench/commit_cost.sh

.PHONY: bench-optimize bench-day
bench-optimize: stage ## Speed and memory of optimize over 10 million rows; queries before and after it
	@test/bench/optimize.sh

.PHONY: bench-optimize-growth
bench-optimize-growth: stage ## CPU time of optimize over ten times the partitions; fails above 15 times
	@test/bench/optimize_growth.sh

bench-day: stage ## What a table consists of during a simulated day with an insert each minute
	@DAY_STEP=60 DAY_ROWS=100 test/tap.sh test/tap/t/worker/day.pl

.PHONY: bench-week
bench-week: stage ## Metadata, files and cost of a simulated week with an insert each second
	@test/tap.sh test/bench/week.pl

.PHONY: bench-flushes
bench-flushes: stage ## Bytes of metadata for each flush, with one flush a second (FLUSHES=3600)
	@test/tap.sh test/bench/flushes.pl

.PHONY: bench-maintenance
bench-maintenance: stage ## 1,000 tables on a slow store, a silent one, upserts, bulk loads and retention (PARTS="many")
	@rc=0; test/tap.sh test/bench/maintenance.pl || rc=1; \
	for b in $(if $(PARTS),,many_tables load retention); do test/bench/$$b.sh || rc=1; done; exit $$rc

.PHONY: bench-kafka
bench-kafka: stage ## Scans of a topic of a real broker against librdkafka's own consumer (ROWS=10000000)
	@$(BENCH_KAFKA)

.PHONY: bench-csv
bench-csv: stage ## Scans of 1 GB of CSV beside DuckDB; fails above 1.2 times its CPU time, or 200 MB (MEGABYTES=1000)
	@test/bench/csv.sh

.PHONY: bench-folders
bench-folders: stage ## Plans over partitioned trees of 10,000 and 100,000 Parquet files
	@test/bench/folders.sh

.PHONY: bench-plan
bench-plan: stage large-table ## Plans over Iceberg tables of 100,000 data files
	@test/bench/plan_large.sh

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

.PHONY: test-package test-upgrade
test-package: ## The Debian package, and a build from make dist, run the main job outside of the checkout
	@$(DEPS) deb
	@test/try_packages.sh

test-upgrade: stage ## Data and programs of each release with today's code (FROM=0.1, or FROM=newest)
	@test/upgrade.sh $(FROM)

package-check: ## Do META.json, changelogs and files agree?
	@test/tools/package.sh check

DEMO_JOBS = $(or $(JOBS),$(shell nproc))
demo: ## Five screens on a private server: load, aggregate, upsert, dashboard, another engine (KEEP=1 ROWS=5000000)
	@JOBS=$(DEMO_JOBS) PG_CONFIG="$(PG_CONFIG)" PG_MAJOR="$(PG_MAJOR)" test/tools/demo/announce.sh
	@$(DEPS) build
	@$(MAKE) --no-print-directory stage JOBS=$(DEMO_JOBS)
	@test/tools/demo/run.sh
