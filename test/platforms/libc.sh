#!/bin/bash
# shellcheck disable=SC2317 # `check` calls the functions.
# Compiles all of src for a system with another C library, and runs the fallbacks that such a system needs.
#   test/platforms/libc.sh musl      musl, as on Alpine Linux
#   test/platforms/libc.sh glibc     glibc 2.28, gcc 12, Linux 4.18's headers and old libraries, as on RHEL 8
# The compiler checks syntax, types and declarations, and generates no code. The server's headers are the system's.
. "$(dirname "$0")/lib.sh"

libc=${1:-}
out=$PWD/build/platforms/$libc
pg_config=${PG_CONFIG:-pg_config}
flags=(-std=gnu2x -D_GNU_SOURCE -Isrc -isystem "$out/include" -isystem "$("$pg_config" --includedir)"
	-Werror={implicit-function-declaration,incompatible-pointer-types,int-conversion})

# link_headers DIR NAME...: offers a library's headers without the C library's, which lie beside them.
link_headers() {
	local name
	for name in "${@:2}"; do ln -sfn "$1/$name" "$out/include/$name"; done
}

link_system_headers() {
	rm -rf "$out" && mkdir -p "$out/include" || exit 1
	link_headers /usr/include brotli expat{,_external}.h gnutls jansson{,_config}.h librdkafka lz4{,frame}.h microhttpd.h snappy-c.h \
		unicode xxhash.h z{lib,conf}.h zstd{,_errors}.h
	link_headers /usr/include/x86_64-linux-gnu curl
}

choose_musl() {
	need_packages musl musl-tools || return
	link_system_headers
	cc=musl-gcc
}

# conda-forge's librdkafka demands newer codecs, so it cannot lie beside the old ones.
choose_glibc() {
	need_packages "glibc 2.28" gcc &&
		need_conda "glibc 2.28" old-compiler gcc_impl_linux-64=12 sysroot_linux-64=2.28 kernel-headers_linux-64=4.18 librdkafka=1.8 &&
		need_conda "glibc 2.28" old-libraries libcurl=7.61 lz4-c=1.8.3 xxhash=0.8.0 zlib=1.2.11 zstd=1.4.4 || return
	link_system_headers
	link_headers "$TREES/old-compiler/include" librdkafka
	link_headers "$TREES/old-libraries/include" curl lz4{,frame}.h xxhash.h z{lib,conf}.h zstd{,_errors}.h
	cc=$TREES/old-compiler/bin/x86_64-conda-linux-gnu-gcc
}

# compile FLAG...: compiles the files that the standard input names.
compile() {
	xargs -P "${JOBS:-2}" -n 25 "$cc" "${flags[@]}" -fsyntax-only "$@"
}

compile_core() {
	find src -name requirements.h -o -name '*.c' ! -path 'src/pg/*' | compile -x c
}

# The precompiled header is the product's.
compile_glue() {
	local server=(-isystem "$("$pg_config" --includedir-server)")
	make -s print-PRECOMPILED_HEADERS | xargs printf '#include "%s.h"\n' >"$out/server.h" || return
	"$cc" "${flags[@]}" "${server[@]}" -c "$out/server.h" -o "$out/server.h.gch" &&
		find src/pg -name '*.c' | compile "${server[@]}" -Winvalid-pch -include "$out/server.h"
}

# The program is static, so that it runs the chosen C library and not the system's.
run_syscalls() {
	"$cc" "${flags[@]}" -O2 -Wall -Wextra -Werror -Dsyscall=simulated_syscall -Drenameat2=simulated_renameat2 \
		-c src/pg/server/syscalls.c -o "$out/syscalls.o" &&
		"$cc" "${flags[@]}" -static test/platforms/syscalls.c "$out/syscalls.o" -o "$out/syscalls" &&
		(cd "$out" && ./syscalls "$(LC_ALL=C stat -c %i-%.9W .)")
}

run_http() {
	gcc "${flags[@]}" -Itest -DBF_DEBUG -ffunction-sections -Wl,--gc-sections src/base/*.c src/net/{outside,http,http/*}.c \
		test/unit/lib/{runner,host_posix,host_net}.c test/unit/test_net_http.c -ljansson -lxxhash -lm -o "$out/http" &&
		LD_LIBRARY_PATH=$TREES/old-libraries/lib "$out/http"
}

case $libc in
	musl) choose_musl || finish ;;
	glibc) choose_glibc || finish ;;
	*) echo "usage: $0 musl|glibc" >&2 && exit 2 ;;
esac
check "$libc: the core and bifang_rest compile" compile_core
check "$libc: src/pg compiles" compile_glue
check "$libc: the system calls and their fallbacks work" run_syscalls
[ "$libc" != glibc ] || check "the HTTP client works with libcurl 7.61" run_http
finish
