/*
 * iceberg/spec/metadata_lean.h: parsed metadata that is small enough to be kept for many tables.
 *
 * Most of the JSON tree is history: snapshots and the two logs. Readers have the structs for that,
 * and only a commit needs the tree, so it reads the file again.
 */
#ifndef BF_ICEBERG_METADATA_LEAN_H
#define BF_ICEBERG_METADATA_LEAN_H

#include "iceberg/spec/metadata.h"

/*
 * Frees the snapshots and both logs in the metadata's JSON tree. No caller may hold a pointer to a
 * snapshot's strings yet. `a` is the metadata's arena. *text_bytes is the size of the remaining
 * tree as JSON text.
 */
extern BfStatus bf_ice_metadata_make_lean(BfArena *a, BfIceMetadata *m, size_t *text_bytes,
										  BfError *err) BF_MUST_CHECK;

#endif
