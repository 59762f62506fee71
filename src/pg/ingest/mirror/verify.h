/*
 * pg/ingest/mirror/verify.h: compares a mirror with its source at one moment.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_VERIFY_H
#define BIFANG_PG_INGEST_MIRROR_VERIFY_H

#include "postgres.h"

#include "pg/catalog/show.h"
#include "pg/ingest/capture/set.h"

typedef struct BifangMirrorComparison
{
	Oid target;
	int patience_ms;  /* how long to wait for the source's locks; negative: for ever */
	BifangShow *rows; /* gets the key and the kind of each difference; may be NULL */
	/* Cancels the job when somebody waits for the mirror. After an error, the caller ends the
	 * watch. */
	bool gives_way;

	/* Results. */
	int64 n_differences;
	int64 n_replaced; /* values that are equal only by the option bad_values */
	List *missing;	  /* names (String) of the source's columns that the mirror should have too */
} BifangMirrorComparison;

/*
 * Compares, and writes nothing. The caller holds the set's BIFANG_SET_STREAM, which this releases.
 * Raises 55000 if the mirror does not follow its source at the moment.
 */
extern void bifang_mirror_compare(BifangMirrorSet *set, BifangMirrorComparison *c);

#endif
