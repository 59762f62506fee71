/*
 * lake/maintain/file_search.h: the search of a table's directory for files that nothing needs any
 * more.
 *
 * A search only finds paths. A transaction that still runs may be about to reference them, and
 * metadata may have referenced them until just now. A file or directory that cannot be read does
 * not end a search: it is noted in `failures`, and the files that it might reference are left out
 * of the result.
 */
#ifndef BF_LAKE_MAINTAIN_FILE_SEARCH_H
#define BF_LAKE_MAINTAIN_FILE_SEARCH_H

#include "iceberg/table/table.h"
#include "lake/maintain/inventory.h"

typedef struct BfSearchFailure
{
	BfError err;
	/* True if a directory was unreadable; false if metadata was, which bifang.check() reports. */
	bool is_of_directory;
	struct BfSearchFailure *next;
} BfSearchFailure;

typedef struct BfFileSearch
{
	/* The caller sets the members from here to `slice`. */
	BfArena *arena; /* holds all results */
	const BfIceTable *t;
	const char *metadata_path; /* the table's current metadata file */
	/* Directories in which this database wrote while it was a copy of another cluster. */
	BfNames former_dirs;
	bool has_origin;  /* bifang_fdw has created the table */
	uint64_t seed;	  /* seed of hash tables */
	int64_t grace_us; /* the grace period; younger files are kept */
	/* The subset of the table's files to search; other files may be missed. */
	BfSlice slice;

	BfListing *listing;
	/* Modification time of the oldest file that was too young; INT64_MAX = none was. */
	int64_t young_since_us;
	/* The read failures so far, oldest first; the caller may take them. */
	BfSearchFailure *failures;
} BfFileSearch;

/* Initializes the members that the caller does not set. Sends no request to the store. */
extern BfStatus bf_search_begin(BfFileSearch *s, BfError *err) BF_MUST_CHECK;
/*
 * Moves the error in *err to s->failures and returns BF_OK. A cancellation, a lack of memory and an
 * outage of the store are returned instead.
 */
extern BfStatus bf_search_failed(BfFileSearch *s, bool is_of_directory, BfError *err) BF_MUST_CHECK;
/* Lists the names in a directory; none if it cannot be read. */
extern BfStatus
bf_search_names(BfFileSearch *s, const char *dir, BfNames *out, BfError *err) BF_MUST_CHECK;
/* Gets a path's kind, size and time. Makes no request for a file that was listed. A local file that
 * cannot be examined is missing. */
extern BfStatus
bf_search_stat(BfFileSearch *s, const char *path, BfPathInfo *out, BfError *err) BF_MUST_CHECK;
/* Sets *out if the path is a file that has not changed for the grace period. */
extern BfStatus
bf_search_is_past_grace(BfFileSearch *s, const char *path, bool *out, BfError *err) BF_MUST_CHECK;

#endif
