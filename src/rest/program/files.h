/*
 * rest/program/files.h: keys and certificates, which are read once at the start.
 */
#ifndef BF_REST_PROGRAM_FILES_H
#define BF_REST_PROGRAM_FILES_H

#include "base/bytes.h"

/* Reads a whole file into the arena, and appends a NUL. A secret file is refused if every user can
 * read or write it. */
extern BfStatus bfi_file_read(BfArena *a, const char *path, bool is_secret, BfView *out,
							  BfError *err) BF_MUST_CHECK;

/* Creates a file that only its owner can read, unless the path exists. If several programs do so at
 * once, all of them then read the same complete content. */
extern BfStatus
bfi_file_create_once(BfArena *a, const char *path, BfView content, BfError *err) BF_MUST_CHECK;

#endif
