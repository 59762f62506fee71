# bifang_fdw: build, install, test. `make help` lists the targets.

MODULE_big = bifang_fdw
EXTENSION = bifang_fdw
PGFILEDESC = "bifang_fdw - lake-stream tables as foreign tables"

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
OBJS = $(CORE_SRC:.c=.o) $(PG_SRC:.c=.o)

# The program bifang_rest, if its libraries are installed. The extension does not need it.
HAVE_REST := $(shell $(CC) $(CPPFLAGS) -include microhttpd.h -include gnutls/crypto.h -E -x c /dev/null >/dev/null 2>&1 && echo yes)
REST_SRC := $(if $(HAVE_REST),$(call c_files,rest))
REST_OBJS = $(REST_SRC:.c=.o) $(addprefix src/base/,arena.o bytes.o host_search.o map.o status.o text.o)
REST_LIBS = -lmicrohttpd -lgnutls -lpq -ljansson -lxxhash -lm

ifneq ($(SRC),)
$(shell mkdir -p $(sort $(dir $(OBJS) $(REST_OBJS))))
src/%.o: $(SRC)src/%.c
	$(if $(PROGRESS),@echo compiling $@)
	$(COMPILE.c) -o $@ $<
endif

CORE_LIBS = -lzstd -llz4 -lsnappy -lz -lbrotlidec -ljansson -lxxhash -lm
# -MMD: headers are dependencies, which PGXS leaves to us.
PG_CPPFLAGS = -I$(SRC)src -I$(libpq_srcdir) -D_GNU_SOURCE -MMD -MP
# Whether a result is set depends on a status that gcc cannot follow; the sanitized build looks after it.
PG_CFLAGS = -std=gnu11 -O2 -Wno-declaration-after-statement -Wno-maybe-uninitialized $(SHADOW)
# Nobody replaces a function of ours: any may be inlined, and all are called directly.
PG_CFLAGS += -fno-semantic-interposition
# Calls of the server go straight through the GOT: a small commit makes some hundred, with cold caches.
PG_CFLAGS += -fno-plt
# What servers from 16 on ask for, so that all tell the same; clang does not know it.
SHADOW = $(shell $(CC) -Werror -Wshadow=compatible-local -E -x c /dev/null >/dev/null 2>&1 && echo -Wshadow=compatible-local)
EXPORTS = $(SRC)src/pg/entry/exports.map
SHLIB_LINK = $(CORE_LIBS) -lpq -pthread -Wl,-Bsymbolic-functions -Wl,--version-script=$(EXPORTS)

EXTRA_CLEAN = $(BUILD) $(OBJS:.o=.d) bifang_rest $(REST_SRC:.c=.o) $(REST_SRC:.c=.d)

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
override CFLAGS := $(filter-out -Wmissing-variable-declarations,$(CFLAGS))
override CPPFLAGS += -idirafter build/include
$(OBJS): | build/include/xlocale.h
build/include/xlocale.h:
	mkdir -p $(@D) && echo '#include <locale.h>' >$@
endif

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
	@echo "bifang_rest is not built: the headers of libmicrohttpd and GnuTLS are missing (make deps)"
endif
uninstall-rest:
	rm -f '$(DESTDIR)$(bindir)/bifang_rest'
else
.PHONY: all install
all install:
	@echo "$(PG_CONFIG) does not tell where PostgreSQL's server headers are; as root, or with sudo: make deps" >&2
	@exit 1
endif

-include $(OBJS:.o=.d) $(REST_SRC:.c=.d)
ifeq ($(SRC),)
include test/test.mk test/checks.mk
endif
