# The core without a server: unit tests, fuzzers, coverage, the strict compile, and programs that tests run.

CORE_CC ?= gcc
# Tests let libroaring judge our reader of its format; the product doesn't need it.
TEST_LIBS = $(CORE_LIBS) -lroaring
CORE_CFLAGS = -std=c$(C23) $(FLOAT_CFLAGS) -D_GNU_SOURCE -Isrc -Itest -Wall -Wextra -Wconversion -Wshadow -Wvla \
	-Wstrict-prototypes -Wold-style-definition -Wmissing-prototypes -Wnested-externs -Werror
CORE_DEBUG = -g1 -O1 -DBF_DEBUG -DBF_ARENA_MALLOC -fsanitize=address,undefined \
	-fno-sanitize-recover=undefined -fno-omit-frame-pointer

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
	$(CCACHE) $(CORE_CC) $(CORE_CFLAGS) $(CORE_DEBUG) -MMD -MP -c $< -o $@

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

# --- The core alone -----------------------------------------------------------------------------
# Strict, not optimized, and linked with nothing of the server: what is missing then does not exist.
CORE_OBJ = $(CORE_SRC:%.c=$(BUILD)/core/%.o)

$(BUILD)/core/%.o: %.c
	@mkdir -p $(@D)
	$(CCACHE) $(CORE_CC) $(CORE_CFLAGS) -Wno-maybe-uninitialized -fPIC -MMD -MP -c $< -o $@

$(BUILD)/core/core.so: $(CORE_OBJ)
	$(CORE_CC) -shared -Wl,-z,defs $^ $(CORE_LIBS) -o $@

.PHONY: core lint check-core
core: $(BUILD)/core/core.so $(REST_SRC:%.c=$(BUILD)/core/%.o)

$(BUILD)/core/src/rest/program/%.o: CORE_CFLAGS += -isystem $(includedir)

lint: core ## What the sources must keep to: layers, names, outside calls, style, layout
	@test/lint/run.sh

check-core: core lint ## The core compiled strictly without server headers, and the lints
	@test/lint/needs.sh $(BUILD)/core/core.so

# --- Programs on the product's objects ----------------------------------------------------------
# They link the core as `make stage` has built it: optimized, without debug checks, and with arenas that hand out pieces of blocks.
PRODUCT_CORE = build/pg/core.a
$(PRODUCT_CORE): always
	@CHECKED= PG= SANITIZE= test/tools/stage.sh core

PROGRAMS = $(addprefix $(BUILD)/core/,unit large_table parquet_write kernels)
$(PROGRAMS): $(PRODUCT_CORE)
	@mkdir -p $(@D)
	$(CORE_CC) $(filter %.o,$^) $(PRODUCT_CORE) $(if $(filter %/unit,$@),$(TEST_LIBS),$(CORE_LIBS)) -o $@

# Their own objects are apart from those of `make core`, which another suite may be compiling.
program_objects = $(1:%.c=$(BUILD)/programs/%.o)
COMPILE_PROGRAM = $(CCACHE) $(CORE_CC) $(CORE_CFLAGS) -Wno-maybe-uninitialized $(if $(filter test/unit/test_%,$<),-O0,-O2) -MMD -MP -c $< -o $@
$(BUILD)/programs/%.o: %.c
	@mkdir -p $(@D)
	$(COMPILE_PROGRAM)

$(BUILD)/core/unit: $(call program_objects,$(filter-out $(CORE_SRC),$(UNIT_SRC))) $(BUILD)/core/sources
# Makes Iceberg tables with very many files.
$(BUILD)/core/large_table: $(call program_objects,test/bench/large_table.c test/unit/lib/parquet_make.c \
	test/unit/test_iceberg_make.c test/unit/lib/host_posix.c)
# Rewrites a Parquet file.
$(BUILD)/core/parquet_write: $(call program_objects,test/bench/parquet_write.c test/unit/lib/host_posix.c)
# Measures the SIMD kernels.
$(BUILD)/core/kernels: $(call program_objects,test/bench/kernels.c)

# The unit tests once more, on the core that CHECKED=1 has built with assertions.
CHECKED_CORE = build/checked/pg/core.a
$(CHECKED_CORE): always
	@CHECKED=1 PG= SANITIZE= test/tools/stage.sh core

$(BUILD)/programs/checked/%.o: %.c
	@mkdir -p $(@D)
	$(COMPILE_PROGRAM) -DBF_DEBUG

$(BUILD)/core/unit-checked: $(call program_objects,$(addprefix checked/,$(filter-out $(CORE_SRC),$(UNIT_SRC)))) $(CHECKED_CORE) $(BUILD)/core/sources
	$(CORE_CC) $(filter %.o %.a,$^) $(TEST_LIBS) -o $@

# The fuzz targets on that core too, which saves a build with sanitizers.
$(BUILD)/core/fuzz-checked: $(call program_objects,$(addprefix checked/,$(filter-out $(CORE_SRC),$(FUZZ_OBJ:$(BUILD)/unit/%.o=%.c)))) $(CHECKED_CORE)
	$(CORE_CC) $^ $(TEST_LIBS) -o $@

.PHONY: unit-release large-table parquet-write
unit-release: $(BUILD)/core/unit ## Unit tests of the core as users get it (FILTER=name)
	$(BUILD)/core/unit $(FILTER)
large-table: $(BUILD)/core/large_table
parquet-write: $(BUILD)/core/parquet_write

# --- Coverage -----------------------------------------------------------------------------------
# Lines of the core that the unit tests and the fuzz replay reach. Needs gcovr.
COVER_FLAGS = -g -O0 -DBF_DEBUG -DBF_ARENA_MALLOC --coverage
COVER_OBJ = $(patsubst %.c,$(BUILD)/coverage/%.o,$(UNIT_SRC))
COVER_FUZZ_OBJ = $(patsubst %.c,$(BUILD)/coverage/%.o,$(sort $(FUZZ_CORE) test/fuzz/support.c \
	test/fuzz/driver.c $(FUZZ_TARGET_SRC)))

$(BUILD)/coverage/%.o: %.c
	@mkdir -p $(@D)
	$(CCACHE) $(CORE_CC) $(CORE_CFLAGS) $(COVER_FLAGS) -MMD -MP -c $< -o $@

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

# Only the targets of this file need its thousands of dependency files.
ifneq ($(filter $(BUILD)/% unit% fuzz% core lint check-core coverage large-table parquet-write bench%,$(MAKECMDGOALS)),)
-include $(shell find $(addprefix $(BUILD)/,unit core programs libfuzzer coverage) -name '*.d' 2>/dev/null)
endif
