/*
 * read/format/copy_text.h: the names of COPY's files, and values in its text format.
 *
 * In that format a tab ends a value and a newline ends a row. So those, a carriage return and the
 * backslash itself are written as \t, \n, \r and \\.
 */
#ifndef BF_READ_FORMAT_COPY_TEXT_H
#define BF_READ_FORMAT_COPY_TEXT_H

#include <stdbool.h>
#include <stddef.h>

/* True if the path ends with the suffix, ignoring case. */
extern bool bf_copy_has_suffix(const char *path, const char *suffix);
/* Escapes a value for COPY's text format. Returns the length of the escaped value, and writes it
 * without a NUL unless `to` is NULL. */
extern size_t bf_copy_escape(const char *value, char *to);

#endif
