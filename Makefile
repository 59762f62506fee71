# bifang_fdw: build, install, test. `make help` lists the targets.

MODULE_big = bifang_fdw
EXTENSION = bifang_fdw
PGFILEDESC = "bifang_fdw - lake-stream tables as foreign tables"
SUPPORTED_SERVERS = 15 16 17 18 19

# Looking for built-in rules would take most of the time of an idle make.
MAKEFLAGS += -r

# Where the sources are: here, or VPATH when make runs in a build directory of its own, as packagers
# do. Tests name SRC instead: with VPATH, make would take objects that lie beside the sources for its
# own and build nothing.
SRC := $(if $(VPATH),$(VPATH)/)
sources = $(sort $(patsubst $(SRC)%,%,$(wildcard $(addprefix $(SRC),$(1)))))
# The C files of layers, and of the folders in them.
c_files = $(sort $(patsubst $(SRC)%,%,$(shell find $(wildcard $(1:%=$(SRC)src/%)) /dev/null -name '*.c')))

DATA = $(call sources,sql/bifang_fdw--*.sql)
CORE_LAYERS = base kernels vec json codec net store io parquet avro log iceberg catalogs read engine mirror manifest scan lake options
CORE_SRC := $(call c_files,$(CORE_LAYERS))
PG_SRC := $(call c_files,pg)
CORE_OBJS := $(CORE_SRC:.c=.o)
PG_OBJS := $(PG_SRC:.c=.o)
OBJS = $(CORE_OBJS) $(PG_OBJS)

# The program bifang_rest, if its libraries are installed. The extension does not need it.
HAVE_REST := $(shell $(CC) $(CPPFLAGS) -E -x c $(SRC)src/rest/program/requirements.h >/dev/null 2>&1 && echo yes)
REST_SRC := $(if $(HAVE_REST),$(call c_files,rest))
REST_OBJS = $(REST_SRC:.c=.o) $(addprefix src/base/,arena.o bytes.o host_search.o map.o status.o text.o)
REST_LIBS = -lmicrohttpd -lgnutls -lpq -ljansson -lxxhash -lm

ifneq ($(SRC),)
$(shell mkdir -p $(sort $(dir $(OBJS) $(REST_OBJS))))
endif

CORE_LIBS = -lzstd -llz4 -lsnappy -lz -lbrotlidec -ljansson -lxxhash -lm
# -MMD: headers are dependencies, which PGXS leaves to us.
PG_CPPFLAGS = -I$(SRC)src -I$(libpq_srcdir) -D_GNU_SOURCE -MMD -MP
# -g1 is enough for backtraces and profiles, and compiles faster. A debugger wants COPT=-g2.
PG_CFLAGS = -std=gnu$(C23) -O2 -g1 $(FLOAT_CFLAGS)
# Whether a result is set depends on a status that gcc cannot follow; the sanitized build looks after it.
PG_CFLAGS += -Wno-declaration-after-statement $(if $(IS_GCC),-Wno-maybe-uninitialized)
# Nobody replaces a function of ours: any may be inlined, and all are called directly.
PG_CFLAGS += -fno-semantic-interposition
# Calls of the server go straight through the GOT: a small commit makes some hundred, with cold caches.
PG_CFLAGS += -fno-plt
# What servers from 16 on ask for, so that all tell the same; clang does not know it.
PG_CFLAGS += $(if $(IS_GCC),-Wshadow=compatible-local)
# PGXS puts COPT before these flags, where it could not override them.
PG_CFLAGS += $(COPT)
IS_GCC = $(shell $(CC) -Werror -Wshadow=compatible-local -E -x c /dev/null >/dev/null 2>&1 && echo yes)
# The sources are C23. Debian 12's GCC, which builds that system's package, knows it only as 2x.
C23 = $(shell $(CC) -std=gnu23 -E -x c /dev/null >/dev/null 2>&1 && echo 23 || echo 2x)
# Each multiplication and addition is rounded by itself, except in bf_float_multiply_add(). The tests are compiled with these flags too.
FLOAT_CFLAGS = -ffp-contract=off
EXPORTS = $(SRC)src/pg/entry/exports.map
SHLIB_LINK = $(CORE_LIBS) -lpq -ldl -pthread -Wl,-Bsymbolic-functions -Wl,--version-script=$(EXPORTS)

# ccache is used where it is installed; `make CCACHE=` does without.
ifeq ($(origin CCACHE),undefined)
CCACHE := $(shell command -v ccache)
endif

# The server's headers are a hundred times as long as a file of src/pg, so the common ones are parsed only once.
# utils/builtins.h cannot be among them: its json_object() clashes with that of Jansson.
# An absolute path keeps a VPATH build from taking the header of a build in the source tree.
PRECOMPILED = $(if $(VPATH),$(CURDIR)/)build/include/precompiled.h
PRECOMPILED_HEADERS = postgres fmgr funcapi miscadmin executor/executor foreign/foreign mb/pg_wchar parser/parsetree \
	$(addprefix access/,htup_details relation table tableam transam xact xlog) \
	$(addprefix catalog/,namespace pg_class pg_inherits pg_type) $(addprefix commands/,defrem explain vacuum) \
	$(addprefix nodes/,makefuncs nodeFuncs) $(addprefix optimizer/,optimizer pathnode) $(addprefix storage/,latch lmgr) \
	$(addprefix utils/,acl array fmgroids guc lsyscache memutils rel snapmgr syscache timestamp typcache)

EXTRA_CLEAN = build $(BUILD) $(OBJS:.o=.d) bifang_rest $(REST_SRC:.c=.o) $(REST_SRC:.c=.d)

# Bitcode for the server's JIT would compile each file a second time, with a clang that may be missing.
override with_llvm = no

PG_CONFIG ?= pg_config
ifneq ($(shell command -v $(PG_CONFIG) 2>/dev/null),)
PGXS := $(shell $(PG_CONFIG) --pgxs)
endif
ifneq ($(wildcard $(PGXS)),)
include $(PGXS)
$(MODULE_big)$(DLSUFFIX): $(EXPORTS)

# PGXS names the compiler that built the server, and conda-forge's does not come with it. The system's
# compiler may lack that one's newest warning, and its C library the header xlocale.h.
ifeq ($(shell command -v $(firstword $(CC))),)
CC = gcc
override CFLAGS := $(filter-out -Wmissing-variable-declarations,$(CFLAGS)) -Wno-maybe-uninitialized
override CPPFLAGS += -idirafter build/include
$(PRECOMPILED): | build/include/xlocale.h
build/include/xlocale.h:
	mkdir -p $(@D) && echo '#include <locale.h>' >$@
endif

# An unsupported server or library is refused before anything is compiled.
.PHONY: requirements
requirements:
	$(if $(filter $(MAJORVERSION),$(SUPPORTED_SERVERS)),,$(error bifang_fdw supports PostgreSQL \
		$(firstword $(SUPPORTED_SERVERS)) to $(lastword $(SUPPORTED_SERVERS)), but $(PG_CONFIG) belongs to $(MAJORVERSION); choose another with PG_CONFIG))
	@$(CC) $(filter-out -MMD -MP,$(CPPFLAGS)) -E -x c /dev/null $(wildcard $(SRC)src/pg/server/requirements.h) >/dev/null

$(CORE_OBJS) $(REST_SRC:.c=.o): %.o: $(SRC)%.c | requirements
	$(if $(PROGRESS),@echo compiling $@)
	$(CCACHE) $(COMPILE.c) -o $@ $<

$(PG_OBJS): %.o: $(SRC)%.c $(PRECOMPILED) | requirements
	$(if $(PROGRESS),@echo compiling $@)
	$(CCACHE) $(COMPILE.c) $(USE_PRECOMPILED) -o $@ $<

.PHONY: precompiled
precompiled: $(PRECOMPILED)
USE_PRECOMPILED = -include $(PRECOMPILED)
$(PRECOMPILED): $(SRC)Makefile | requirements
	@mkdir -p $(@D) && printf '#include "%s.h"\n' $(PRECOMPILED_HEADERS) >$@

# Another compiler reads the header as text: clang refuses a precompiled one whose flags or times differ.
ifeq ($(IS_GCC),yes)
# ccache needs this flag and these settings to cache with a precompiled header.
USE_PRECOMPILED += -fpch-preprocess
export CCACHE_SLOPPINESS ?= pch_defines,time_macros
$(PG_OBJS) precompiled: $(PRECOMPILED).gch
$(PRECOMPILED).gch: $(PRECOMPILED)
	$(CCACHE) $(COMPILE.c) -x c-header -o $@ $<
endif

# The programs of the tests link the product's own objects.
core.a: $(CORE_OBJS)
	rm -f $@ && $(AR) rcsT $@ $^

.PHONY: rest install-rest uninstall-rest
all: rest
install: install-rest
uninstall: uninstall-rest
ifeq ($(HAVE_REST),yes)
rest: bifang_rest
bifang_rest: $(REST_OBJS)
	$(CC) $(CFLAGS) $^ $(LDFLAGS) $(LDFLAGS_EX) $(REST_LIBS) -o $@
install-rest: bifang_rest
	$(MKDIR_P) '$(DESTDIR)$(bindir)'
	$(INSTALL_PROGRAM) $< '$(DESTDIR)$(bindir)/bifang_rest'
else
rest:
	@echo "bifang_rest is not built: it needs the headers of libmicrohttpd 0.9.71 and GnuTLS 3.4, or later (make deps)"
endif
uninstall-rest:
	rm -f '$(DESTDIR)$(bindir)/bifang_rest'
else
.PHONY: all install
all install:
	@echo "$(PG_CONFIG) does not tell where PostgreSQL's server headers are; as root, or with sudo: make deps" >&2
	@exit 1
endif

print-%:
	@echo '$($*)'

# PGXS has a rule to link any file from an object, which make would try for each source and header.
%: %.o
-include $(wildcard $(OBJS:.o=.d) $(REST_SRC:.c=.d) $(PRECOMPILED).d)
ifeq ($(SRC),)
include test/test.mk test/core.mk test/bench.mk
endif
