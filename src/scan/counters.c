/*
 * scan/counters.c: see counters.h.
 */
#include "scan/counters.h"

void
bf_read_counters_add(BfReadCounters *to, const BfReadCounters *from)
{
	for (size_t i = 0; i < offsetof(BfReadCounters, left_out) / sizeof(int64_t); i++)
		((int64_t *) to)[i] += ((const int64_t *) from)[i];
	bf_left_out_add(&to->left_out, &from->left_out);
}

void
bf_read_counters_take_store(BfReadCounters *to, BfStoreCounters *from)
{
	to->store.requests += atomic_exchange(&from->requests, 0);
	to->store.retries += atomic_exchange(&from->retries, 0);
	to->store.bytes += atomic_exchange(&from->bytes_fetched, 0);
	to->store.cache_hits += atomic_exchange(&from->cache_hits, 0);
	to->store.cache_bytes += atomic_exchange(&from->cache_bytes, 0);
	to->store.waits += atomic_exchange(&from->waits, 0);
}

static BfCounterList
list_of_parquet(const BfReadCounters *n, BfCounterTopic topic)
{
	if (topic == BF_COUNTERS_PRUNED)
		return (BfCounterList){
			"Row Groups Pruned",
			.counters = {{"by statistics", n->parquet.row_groups_by_statistics},
						 {"by bloom filter", n->parquet.row_groups_by_bloom},
						 {"by dictionary", n->parquet.row_groups_by_dictionary}}};
	if (topic == BF_COUNTERS_SKIPPED)
		return (BfCounterList){"Parquet Skipped",
							   .counters = {{"pages", n->parquet.pages_skipped},
											{"rows by page index", n->parquet.rows_by_index}}};
	return (BfCounterList){"Parquet Read",
						   .counters = {{"row groups", n->parquet.row_groups_read},
										{"from footer", n->parquet.row_groups_by_footer},
										{"pages", n->parquet.pages_read},
										{"pages decompressed", n->parquet.pages_decompressed},
										{"side by side", n->parquet.pages_side_by_side},
										{"rows decoded", n->parquet.rows_decoded}}};
}

static BfCounterList
list_of_log(const BfReadCounters *n)
{
	return (BfCounterList){"Log Read",
						   .counters = {{"segments", n->log.segments_read},
										{"segments skipped", n->log.segments_skipped},
										{"batches", n->log.batches_read},
										{"from tail", n->log.table_batches},
										{"batches skipped", n->log.batches_skipped},
										{"entries decoded", n->log.entries_decoded},
										{"entries from columns", n->log.entries_cached},
										{"entries skipped", n->log.entries_pruned},
										{"bad records", n->log.bad_records},
										{"hash slots", n->log.index.slots},
										{"index probes", n->log.index.probes},
										{"index pages", n->log.index.pages},
										{"index bytes", n->log.index.bytes},
										{"index bytes checked", n->log.index.bytes_checked},
										{"warm", n->log.index.warm_hits},
										{"cold", n->log.index.cold_hits}}};
}

static BfCounterList
list_of(const BfReadCounters *n, BfCounterTopic topic)
{
	switch (topic)
	{
		case BF_COUNTERS_PARQUET:
		case BF_COUNTERS_PRUNED:
		case BF_COUNTERS_SKIPPED: return list_of_parquet(n, topic);
		case BF_COUNTERS_DOCUMENTS:
			return (BfCounterList){"Row Groups of Documents",
								   .counters = {{"from columns", n->parquet.row_groups_by_members},
												{"from text", n->parquet.row_groups_by_text}}};
		case BF_COUNTERS_LOG: return list_of_log(n);
		case BF_COUNTERS_DELETES:
			return (BfCounterList){"Deletes", .counters = {{"files", n->deletes.files_read},
														   {"positions", n->deletes.positions},
														   {"keys", n->deletes.keys},
														   {"rows deleted", n->filter.rows_deleted},
														   {"dangling", n->deletes.dangling}}};
		case BF_COUNTERS_RESCANS:
			return (BfCounterList){"Kept for Rescans",
								   .counters = {{"rows", n->keep.rows_kept},
												{"rows read", n->keep.rows_read},
												{"rows skipped", n->keep.rows_skipped}}};
		case BF_COUNTERS_IO:
			return (BfCounterList){
				"I/O", .counters = {{"files", n->io.files_opened + n->log.io.files_opened},
									{"reads", n->io.reads + n->log.io.reads},
									{"coalesced", n->io.coalesced + n->log.io.coalesced},
									{"bytes", n->io.bytes_read + n->log.io.bytes_read},
									{"footers cached", n->io.footers_cached}}};
		case BF_COUNTERS_STORE:
			return (BfCounterList){"Store", .counters = {{"requests", n->store.requests},
														 {"bytes", n->store.bytes},
														 {"retries", n->store.retries},
														 {"waits", n->store.waits},
														 {"cache hits", n->store.cache_hits},
														 {"cache bytes", n->store.cache_bytes}}};
		case BF_COUNTERS_CACHES:
			return (BfCounterList){"Shared Caches",
								   .counters = {{"rows skipped", n->filter.rows_skipped},
												{"pages", n->parquet.pages_shared}}};
		case BF_COUNTERS_REMOVED: break;
	}
	return (BfCounterList){"Rows Removed on Vectors",
						   .counters = {{"by filter", n->removed.by_filter},
										{"by runtime filter", n->removed.by_join}}};
}

BfCounterList
bf_read_counters_list(const BfReadCounters *n, BfCounterTopic topic)
{
	BfCounterList list = list_of(n, topic);

	while (list.n < BF_COUNTER_LIST_MAX && list.counters[list.n].label != NULL)
		list.n++;
	return list;
}

/* Are there units in tiers that are logs, or in others? */
static bool
reads(const BfScanList *work, bool log)
{
	for (int i = 0; work->tiers[i].name != NULL; i++)
		if (work->tiers[i].log == log && work->totals.n_of_tier[i] > 0)
			return true;
	return false;
}

static BfCounterList
single(const char *label, int64_t value)
{
	return (BfCounterList){NULL, {{label, value}}, 1};
}

int
bf_read_counters_shown(const BfReadCounters *n, const BfScanList *work, bool has_row_groups,
					   BfCounterList out[BF_COUNTER_LISTS_MAX])
{
	BfCounterList *next = out;

	if (reads(work, false) && has_row_groups)
	{
		*next++ = bf_read_counters_list(n, BF_COUNTERS_PARQUET);
		*next++ = bf_read_counters_list(n, BF_COUNTERS_PRUNED);
		*next++ = bf_read_counters_list(n, BF_COUNTERS_SKIPPED);
		if (n->parquet.row_groups_by_members + n->parquet.row_groups_by_text > 0)
			*next++ = bf_read_counters_list(n, BF_COUNTERS_DOCUMENTS);
		*next++ = single("Files with Columns by Position", n->parquet.files_by_position);
	}
	if (reads(work, true))
		*next++ = bf_read_counters_list(n, BF_COUNTERS_LOG);
	else if (n->log.bad_records > 0)
		*next++ = single("Bad Records", n->log.bad_records);
	if (n->deletes.files_read > 0)
		*next++ = bf_read_counters_list(n, BF_COUNTERS_DELETES);
	*next++ = single("Rows Removed by Pushed Filter", n->filter.rows_filtered);
	if (n->keep.rows_kept > 0)
		*next++ = bf_read_counters_list(n, BF_COUNTERS_RESCANS);
	*next++ = bf_read_counters_list(n, BF_COUNTERS_IO);
	if (n->store.requests > 0 || n->store.cache_hits > 0)
		*next++ = bf_read_counters_list(n, BF_COUNTERS_STORE);
	*next++ = bf_read_counters_list(n, BF_COUNTERS_CACHES);
	*next++ = bf_read_counters_list(n, BF_COUNTERS_REMOVED);
	*next++ = single("Rows Tested One by One", n->removed.one_by_one);
	return (int) (next - out);
}
