#!/bin/bash
# shellcheck disable=SC2317 # `check` calls the functions.
# Runs the unit tests of the SIMD kernels for the levels that an x86-64 machine may lack.
#   test/platforms/kernels.sh
. "$(dirname "$0")/lib.sh"

out=build/platforms/kernels
mkdir -p "$out/model"
read -ra flags <<<"-std=gnu2x -O2 $(make -s print-FLOAT_CFLAGS) -D_GNU_SOURCE -DBF_DEBUG -DBF_ARENA_MALLOC -Isrc -Itest"
sources=(src/base/{arena,bytes,status,text}.c src/kernels/{kernels,scalar,crc32c,avx2,neon}.c
	test/unit/lib/{runner,host_posix}.c test/unit/test_kernels.c)

# neon COMPILER...
neon() {
	"$@" "${flags[@]}" -Wall -Wextra -Wconversion -Werror -static -DEMULATED_LEVEL='"neon"' \
		"${sources[@]}" src/kernels/avx512.c -lm -o "$out/neon" && qemu-aarch64 "$out/neon" &&
		aarch64-linux-gnu-objdump --disassemble=by_instruction "$out/neon" | grep -c crc32cx
}

# QEMU has no AVX-512, so SIMDe stands in for the instructions.
avx512() {
	cp test/platforms/immintrin.in "$out/model/immintrin.h" &&
		gcc "${flags[@]}" -fsanitize=address -Wno-psabi -I"$out/model" -c src/kernels/avx512.c -o "$out/avx512.o" &&
		gcc "${flags[@]}" -O1 -fsanitize=address -DEMULATED_LEVEL='"avx512"' "${sources[@]}" "$out/avx512.o" -lm -o "$out/avx512" &&
		"$out/avx512"
}

if need_packages NEON gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user; then
	check "NEON and CRC-32C under QEMU, by gcc" neon aarch64-linux-gnu-gcc
	need_packages "NEON by clang" clang && check "NEON and CRC-32C under QEMU, by clang" neon clang --target=aarch64-linux-gnu
fi
need_packages AVX-512 libsimde-dev && check "AVX-512 through SIMDe" avx512
finish
