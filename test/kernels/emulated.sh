#!/bin/bash
# The unit tests of kernels for levels that an x86-64 machine may lack. Needs the packages
# gcc-aarch64-linux-gnu, libc6-dev-arm64-cross, qemu-user and libsimde-dev.
set -e
cd "$(dirname "$0")/../.."
out=build/kernels
mkdir -p $out/model
flags="-std=c11 -O2 -D_GNU_SOURCE -DBF_DEBUG -DBF_ARENA_MALLOC -Isrc -Itest"
sources=(src/base/{arena,bytes,status,text}.c src/kernels/{kernels,scalar,crc32c,avx2,neon}.c
	test/unit/lib/{runner,host_posix}.c test/unit/test_kernels.c)

echo "NEON, under QEMU:"
aarch64-linux-gnu-gcc $flags -Wall -Wextra -Wconversion -Werror -static -DEMULATED_LEVEL='"neon"' \
	"${sources[@]}" src/kernels/avx512.c -lm -o $out/neon
qemu-aarch64 $out/neon

# QEMU does not have it.
echo "AVX-512, by SIMDe:"
cp test/kernels/immintrin.in $out/model/immintrin.h
gcc $flags -fsanitize=address -Wno-psabi -I$out/model -c src/kernels/avx512.c -o $out/avx512.o
gcc $flags -fsanitize=address -DEMULATED_LEVEL='"avx512"' "${sources[@]}" $out/avx512.o -lm -o $out/avx512
$out/avx512
