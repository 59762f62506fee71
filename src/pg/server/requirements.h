/*
 * pg/server/requirements.h: the least versions of the extension's libraries.
 *
 * The Makefile preprocesses this file first, so a missing or old library stops the build with one
 * line. docs/limits.md has the same versions, and `make test-glibc` compiles against old headers.
 * libcurl and librdkafka are loaded at first use, so src/net checks their versions again.
 */
#ifndef BIFANG_PG_SERVER_REQUIREMENTS_H
#define BIFANG_PG_SERVER_REQUIREMENTS_H

#include <brotli/decode.h>
#include <curl/curl.h>
#include <expat.h>
#include <jansson.h>
#include <librdkafka/rdkafka.h>
#include <lz4.h>
#include <snappy-c.h>
#include <xxhash.h>
#include <zlib.h>
#include <zstd.h>

/* For renameat2(). musl has no version macro. */
#if defined(__GLIBC__) && __GLIBC__ * 100 + __GLIBC_MINOR__ < 228
#error "bifang_fdw needs glibc 2.28 or later"
#endif

/* For CURLAUTH_BEARER. */
#if LIBCURL_VERSION_NUM < 0x073d00
#error "bifang_fdw needs libcurl 7.61 or later"
#endif

/* For the name libexpat.so.1. */
#if XML_MAJOR_VERSION < 2
#error "bifang_fdw needs Expat 2.0 or later"
#endif

/* For json_sprintf() and json_error_code(). */
#if JANSSON_VERSION_HEX < 0x020b00
#error "bifang_fdw needs Jansson 2.11 or later"
#endif

/* For rd_kafka_produceva(). */
#if RD_KAFKA_VERSION < 0x01060000
#error "bifang_fdw needs librdkafka 1.6 or later"
#endif

/* For LZ4F_resetDecompressionContext(). */
#if LZ4_VERSION_NUMBER < 10800
#error "bifang_fdw needs LZ4 1.8 or later"
#endif

/* For XXH3, whose values differ in earlier versions. */
#if XXH_VERSION_NUMBER < 800
#error "bifang_fdw needs xxHash 0.8 or later"
#endif

/* For crc32_z(). */
#if ZLIB_VERNUM < 0x1290
#error "bifang_fdw needs zlib 1.2.9 or later"
#endif

/* For ZSTD_compressStream2() and the parameters of contexts. */
#if ZSTD_VERSION_NUMBER < 10400
#error "bifang_fdw needs Zstandard 1.4 or later"
#endif

#endif
