/*
 * read/value/registry.h: schemas by their ids, from a registry with Confluent's interface.
 *
 *   GET <url>/schemas/ids/<id>    200 {"schema": "<JSON, as a string>"}
 *                                 404 {"error_code": 40403}
 *
 * The id is asked for with ?subject=<subject> first, since only then a registry looks into its
 * other contexts. Some registries then search that subject alone, so 40403 is followed by a request
 * without it.
 *
 * Those of Protocol Buffers are asked for with ?format=serialized, and come as a file's descriptor
 * in base64. The files that it imports, or the named types that an Avro schema uses, are its
 * "references", and theirs in turn:
 *
 *   GET <url>/subjects/<subject>/versions/<version>
 *
 * Only the answer 40403 says that a record names no schema. Whatever else goes wrong is the
 * registry's fault and no record's, and must not make one bad: it is never BF_ERR_CORRUPT.
 */
#ifndef BF_READ_VALUE_REGISTRY_H
#define BF_READ_VALUE_REGISTRY_H

#include "read/value/schema.h"
#include "net/http.h"

#define BF_REGISTRY_ANSWER_BYTES_MAX ((size_t) 4 << 20)
/* Values without the framing seem to have ever new ids. */
#define BF_REGISTRY_IDS_MAX 1000
/* Of one schema. */
#define BF_REGISTRY_REFERENCES_MAX 200

typedef struct BfRegistry BfRegistry;

/* Answers that outlast a scan, for one identity. Only schemas that were found are kept. */
typedef struct BfRegistryCache
{
	void *arg;
	/* False: it has none. The answer is valid until the next call. */
	bool (*find)(void *arg, const char *path, BfView *answer);
	/* Copies both, or does nothing. */
	void (*keep)(void *arg, const char *path, BfView answer);
} BfRegistryCache;

typedef struct BfRegistrySource
{
	const char *urls;	 /* a list with commas */
	const char *subject; /* NULL = none */
	BfHttpSettings settings;
	const struct BfTokenSource *tokens; /* borrowed; NULL = none */
	BfRegistryCache cache;				/* all NULL = none */
} BfRegistrySource;

/* Asks nothing yet. Texts and the encoding are borrowed; what it learns stays in `a`. */
extern BfStatus
bf_registry_new(const BfNetHost *net, BfArena *a, const BfRegistrySource *source,
				const BfValueEncoding *encoding, BfRegistry **out, BfError *err) BF_MUST_CHECK;
/* *out = NULL: the registry has none of that id. Each id is asked for once. */
extern BfStatus bf_registry_schema(BfRegistry *r, int64_t id, const BfValueSchema **out,
								   BfError *err) BF_MUST_CHECK;
/* Asks for the list of subjects. *logged_in tells a missing right from other failures. */
extern BfStatus bf_registry_try_listing(BfRegistry *r, bool *logged_in, BfError *err) BF_MUST_CHECK;
/* The subject's latest version; *out = NULL if there is no subject, or the registry does not show
 * it. It is asked for once. */
extern BfStatus bf_registry_latest(BfRegistry *r, int64_t *id, const BfValueSchema **out,
								   BfError *err) BF_MUST_CHECK;

#endif
