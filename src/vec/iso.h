/*
 * vec/iso.h: dates and times as text, ISO 8601.
 */
#ifndef BF_VEC_ISO_H
#define BF_VEC_ISO_H

#include "vec/type.h"

#define BF_ISO_BYTES 64

/* "2024-02-29", "23:59:59.5", "2024-02-29T23:59:59.5"; +00:00 behind TIMESTAMPTZ, " BC" behind
 * years before 1. Of a fraction all digits are shown but for zeros at its end. Kinds: DATE (days),
 * TIME, TIMESTAMP, TIMESTAMPTZ and their _NS. False: a time that no day has. */
extern bool bf_iso_text(BfKind kind, int64_t v, char *out, size_t size);

/* Reads the common forms of a DATE, a TIMESTAMP or a TIMESTAMPTZ as PostgreSQL does, whatever its
 * settings are: "2024-02-29", then perhaps "T23:59:59" with a T or a blank, up to nine digits of a
 * fraction, and a zone "Z", "+01", "+0100" or "+01:00". A TIMESTAMPTZ must have a zone, and the
 * others ignore it. The kind BOOL asks whether there is one. Returns false for any other text. */
extern bool bf_iso_parse(BfKind kind, BfView text, int64_t *out);

#endif
