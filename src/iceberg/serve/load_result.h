/*
 * iceberg/serve/load_result.h: a table's metadata as other engines get it.
 *
 * A loaded table has its private branch merged in, so these functions read the file again.
 */
#ifndef BF_ICEBERG_SERVE_LOAD_RESULT_H
#define BF_ICEBERG_SERVE_LOAD_RESULT_H

#include <jansson.h>

#include "iceberg/serve/lineage.h"

/*
 * Reads the table's metadata file as it is stored, without merging in the hidden (private) branch
 * bifang.
 */
extern BfStatus
bf_ice_serve_read(BfArena *a, const BfIceTable *t, BfIceMetadata **out, BfError *err) BF_MUST_CHECK;

/* Options that filter a table's metadata for one client. */
typedef struct BfIceMetadataFilter
{
	bool refs_only; /* true to send only the snapshots that a branch or a tag references */
	/*
	 * Latest timestamp to send, or 0 for no limit. It serves clients that pick the last snapshot
	 * before a time of their own (backdate.h).
	 */
	int64_t latest_ms;
	const BfIceLineage
		*lineage; /* archived snapshots to add, or NULL; only without other options */
} BfIceMetadataFilter;

/* Builds a client's metadata filter from the request's parameters "snapshots" and "clientAgeMs". */
extern BfStatus bf_ice_serve_view(const json_t *parameters, int64_t now_ms,
								  BfIceMetadataFilter *out, BfError *err) BF_MUST_CHECK;

/* Returns the table's metadata file as JSON text, filtered by `view`. */
extern BfStatus bf_ice_serve_file_text(BfArena *a, const BfIceTable *t, BfIceMetadataFilter view,
									   BfView *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_ice_serve_text(BfArena *a, const BfIceMetadata *m, BfView *out, BfError *err) BF_MUST_CHECK;

/* The members of a REST LoadTableResult other than the table's metadata. */
typedef struct BfIceLoadResult
{
	const char *metadata_uri; /* location of the metadata file; NULL if the table is only staged */
	/* The table's location; NULL in a commit's response, which has no "config". */
	const char *table_uri;
	const char *credentials; /* vended storage credentials as a JSON object, or NULL */
} BfIceLoadResult;

/* Builds the JSON text that goes before and after the metadata in a LoadTableResult. */
extern BfStatus bf_ice_serve_loaded(BfArena *a, const BfIceLoadResult *l, const char **before,
									const char **after, BfError *err) BF_MUST_CHECK;
/* Returns the ETag of a LoadTableResult, with its quotes; NULL if out of memory. */
extern const char *bf_ice_serve_etag(BfArena *a, const char *metadata_path, bool refs_only);
/* Builds the JSON of a REST LoadCredentialsResponse. */
extern BfStatus bf_ice_serve_loaded_credentials(BfArena *a, const BfIceLoadResult *l,
												const char **out, BfError *err) BF_MUST_CHECK;

#endif
