/*
 * exec/value/registry.h: Avro schemas by their ids, from a registry with Confluent's interface.
 *
 *   GET <url>/schemas/ids/<id>    200 {"schema": "<JSON, as a string>"}
 *                                 404 {"error_code": 40403}
 *
 * Only the second answer says that a record names no schema. Whatever else goes wrong is the
 * registry's fault and no record's, and must not make one bad: it is never BF_ERR_CORRUPT.
 */
#ifndef BF_EXEC_VALUE_REGISTRY_H
#define BF_EXEC_VALUE_REGISTRY_H

#include "avro/datum.h"
#include "net/http.h"

#define BF_REGISTRY_ANSWER_BYTES_MAX ((size_t) 4 << 20)
/* Values without the framing seem to have ever new ids. */
#define BF_REGISTRY_IDS_MAX 1000

typedef struct BfRegistry BfRegistry;

/* Asks nothing yet. Texts are borrowed; what it learns stays in `a`. */
extern BfStatus
bf_registry_new(const BfNetHost *net, BfArena *a, const char *url, const BfHttpSettings *settings,
				BfRegistry **out, BfError *err) BF_MUST_CHECK;
/* *out = NULL: the registry has none of that id. Each id is asked for once. */
extern BfStatus bf_registry_type(BfRegistry *r, int64_t id, const BfAvroDatumType **out,
								 BfError *err) BF_MUST_CHECK;

#endif
