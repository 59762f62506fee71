/*
 * iceberg/serve/view.h: view metadata as a REST catalog makes and changes it.
 *
 * The metadata is a JSON tree by https://iceberg.apache.org/view-spec/, which is freed with the
 * arena. Its SQL text is never parsed. The error codes are those of serve.h, and a version with two
 * queries in one dialect is BF_ERR_VALUE.
 *
 * The catalog gives the ids: a schema or version that equals an existing one gets that one's id.
 * Field ids stay as the engine sent them. A view keeps as many versions as its property
 * version.history.num-entries says, and their schemas.
 */
#ifndef BF_ICEBERG_SERVE_VIEW_H
#define BF_ICEBERG_SERVE_VIEW_H

#include <jansson.h>

#include "base/bytes.h"

#define BF_ICE_VIEW_BYTES_MAX ((size_t) 8 << 20)

/* Returns the first metadata of a CreateViewRequest. `location` counts if the request has none. */
extern BfStatus bf_ice_view_create(BfArena *a, const json_t *request, const char *location,
								   json_t **out, BfError *err) BF_MUST_CHECK;
/* Checks the requirements of a CommitViewRequest, and applies its updates to a copy of `base`. */
extern BfStatus bf_ice_view_update(BfArena *a, const json_t *base, const json_t *request,
								   json_t **out, BfError *err) BF_MUST_CHECK;

/* Parses and checks view metadata, which may be compressed with gzip. */
extern BfStatus
bf_ice_view_parse(BfArena *a, BfView bytes, json_t **out, BfError *err) BF_MUST_CHECK;
/* Returns the metadata as text. More than BF_ICE_VIEW_BYTES_MAX is BF_ERR_LIMIT. */
extern BfStatus
bf_ice_view_text(BfArena *a, const json_t *view, const char **out, BfError *err) BF_MUST_CHECK;
/* Returns the protocol's LoadViewResult. Its "metadata-location" differs for each state of the
 * view, which is how clients notice a change. No file has that name. */
extern BfStatus
bf_ice_view_loaded(BfArena *a, json_t *view, const char **out, BfError *err) BF_MUST_CHECK;

#endif
