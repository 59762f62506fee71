/*
 * pg/scan/source/pulsar/store.c: the ledgers that a table's options mean.
 */
#include "pg/scan/source/pulsar/pulsar.h"

#include "pg/catalog/store/access.h"
#include "pg/scan/source/location.h"
#include "pg/server/cache_memory.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* Enough for a hundred million entries, where a bookie has sorted them by ledger. */
#define SCANNED_BYTES_MAX ((size_t) 64 << 20)

static BfLru *
scanned_logs(void)
{
	static BfLru lru;

	if (lru.host == NULL)
		bf_lru_init(&lru, bifang_cache_host(BIFANG_CACHE_OTHER), SCANNED_BYTES_MAX, NULL);
	return &lru;
}

const BfPulsarStore *
bifang_pulsar_store(BfArena *a, const BifangOptions *o, int elevel)
{
	List *found =
		bifang_expand_location(bifang_listing(bifang_store_of(o)), o->location, NULL, elevel);
	const char **paths = palloc((Size) list_length(found) * sizeof *paths);
	BfPulsarWanted wanted = {
		.paths = paths, .scanned = scanned_logs(), .files = bifang_store_of(o)};
	const BfPulsarStore *store;
	BfRangeSet ledgers;
	ListCell *lc;

	foreach (lc, found)
		paths[wanted.n_paths++] = lfirst(lc);
	if (o->topic != NULL)
		wanted.topic = bifang_to_utf8(o->topic);
	if (o->ledgers != NULL)
	{
		BIFANG_CALL(bf_pulsar_ledger_list, a, o->ledgers, &ledgers);
		wanted.ledgers = &ledgers;
	}
	BIFANG_CALL(bf_pulsar_store_open, a, &wanted, &store);
	if (store->n_ledgers == 0)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_FILE),
				 errmsg(o->topic == NULL ? "location \"%s\" has no ledger with messages"
										 : "location \"%s\" has no ledger of topic \"%s\"",
						bifang_shown(o->location), o->topic),
				 errhint("Offloaded ledgers are called <uuid>-ledger-<id> or <id>-<uuid>, entry "
						 "logs of a bookie <number>.log.")));
	return store;
}
