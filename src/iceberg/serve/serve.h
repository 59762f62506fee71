/*
 * iceberg/serve/serve.h: table metadata as a REST catalog makes and changes it.
 *
 * The requests are those of Iceberg's OpenAPI file (rest-catalog-open-api.yaml), as parsed JSON.
 * They come from outside, so every member is checked. A malformed or invalid request is
 * BF_ERR_CORRUPT, an unknown action or requirement BF_ERR_UNSUPPORTED, and a requirement that does
 * not hold BF_ERR_CONFLICT. So is a snapshot whose sequence number, row ids or parent are out of
 * date, because a retry can succeed. Each result can be parsed again by iceberg/spec/metadata.h.
 *
 * The rules are those of Java's TableMetadata.Builder, and keys of the base that we do not know
 * survive. Time is linear in the request plus the metadata. Nothing here reads a file or checks
 * where a location leads: the caller decides which places a table may use.
 */
#ifndef BF_ICEBERG_SERVE_H
#define BF_ICEBERG_SERVE_H

#include <jansson.h>

#include "iceberg/table/table.h"

/* The kinds of change that a commit makes, grouped by the SQL privilege that they need. */
typedef enum BfIceCommitEffect
{
	/*
	 * The commit adds snapshots, sets the statistics of an added snapshot or of main's head, or
	 * points a branch at an added snapshot without changing the ref's type or retention. It may
	 * also set a first name mapping (name_mapping.h).
	 */
	BF_ICE_CHANGES_ROWS = 1,
	/* The commit changes columns, layout, properties, location, refs, history or other metadata. */
	BF_ICE_CHANGES_TABLE = 2
} BfIceCommitEffect;

typedef struct BfIceUpdated
{
	BfIceMetadata *metadata; /* the updated metadata; the base itself if effects is 0 */
	uint32_t effects;		 /* bitmask of BfIceCommitEffect; 0 if the request changes nothing */
} BfIceUpdated;

/* Parses a request's body, which must be a JSON object within the size limits of table metadata. */
extern BfStatus bf_ice_serve_parse(BfArena *a, const void *bytes, size_t n, json_t **out,
								   BfError *err) BF_MUST_CHECK;

/* Returns the first metadata of a CreateTableRequest, with fresh field ids and a new uuid.
 * `location` takes the place of the request's. */
extern BfStatus bf_ice_serve_create(BfArena *a, const json_t *request, const char *location,
									BfIceMetadata **out, BfError *err) BF_MUST_CHECK;

/* Returns true if a CommitTableRequest has the requirement assert-create. */
extern bool bf_ice_serve_is_creation(const json_t *request);

/* Checks the requirements of a CommitTableRequest and applies its updates in memory. `base` is NULL
 * for the commit of a staged creation; `base_location` goes into the metadata log. A request whose
 * snapshots the base already has is a repetition after a lost answer, and changes nothing. */
extern BfStatus
bf_ice_serve_update(BfArena *a, const BfIceMetadata *base, const char *base_location,
					const json_t *request, BfIceUpdated *out, BfError *err) BF_MUST_CHECK;

/*
 * Adds the default properties that `m` lacks, other than the key `except`. It changes only m->json,
 * from which the file is written.
 */
extern BfStatus bf_ice_serve_add_defaults(const BfIceMetadata *m, BfIceProperties defaults,
										  const char *except, BfError *err) BF_MUST_CHECK;

/* Returns the directory into which bf_ice_serve_write writes, as a local path or a URI. It is the
 * property write.metadata.path, or else `metadata` under the table's location. */
extern BfStatus bf_ice_serve_metadata_dir(BfArena *a, const BfIceMetadata *m, const char **out,
										  BfError *err) BF_MUST_CHECK;

/* Writes the metadata durably as a new file in its own metadata directory, and creates that if it
 * is missing. `previous_path` is the file that it follows, or NULL. *location is the new file as a
 * catalog records it. */
extern BfStatus
bf_ice_serve_write(BfArena *a, BfStore *store, const BfIceMetadata *m, const char *previous_path,
				   const char **location, BfError *err) BF_MUST_CHECK;

#endif
