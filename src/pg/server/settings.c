/*
 * pg/server/settings.c: see settings.h.
 */
#include "pg/server/settings.h"

#include <limits.h>

#include "catalog/namespace.h"
#include "utils/datetime.h"
#include "utils/guc.h"
#include "utils/rls.h"
#include "utils/timestamp.h"

#include "base/stash.h"
#include "kernels/kernels.h"
#include "pg/server/host.h"
#include "scan/position.h"
#include "store/test/test.h"
#include "vec/pred.h"
#include "pg/server/version.h"
#include "policy/pool.h"

/* What they are without a configuration is said in the table. */
bool bifang_create_on_ddl;
bool bifang_optimize_spool;
bool bifang_enable_direct_load;
bool bifang_enable_batch_load;
int bifang_direct_load_rows;
bool bifang_enable_header_walk;
bool bifang_enable_wal_filter;
bool bifang_enable_rocketmq_indexes;
bool bifang_planner_statistics;
char *bifang_as_of_snapshot;
char *bifang_as_of_timestamp;
char *bifang_ref;
char *bifang_default_server;
char *bifang_changes_since;
int bifang_ledger_kb_max;
char *bifang_log_storage;
int bifang_tail_kb;
int bifang_job_kb_max;
bool bifang_write_cache;
bool bifang_change_cache;
bool bifang_enable_file_deletes;
bool bifang_enable_delete_bitmaps;
int bifang_metadata_cache_kb;
int bifang_footer_cache_kb;
int bifang_page_cache_kb;
int bifang_aggregate_cache_kb;
int bifang_predicate_cache_kb;
int bifang_shared_page_cache_kb;
int bifang_store_prefetch_kb;
int bifang_store_repeat_ms;
int bifang_store_cache_kb;
char *bifang_store_cache_directory;
bool bifang_enable_store_cache;
bool bifang_enable_background_uploads;
bool bifang_enable_concurrent_compaction;
char *bifang_test_store;
char *bifang_test_store_faults;
int bifang_remote_fetch_kb;
int bifang_rescan_kb;
int bifang_garbage_grace_s;
bool bifang_worker;
int bifang_worker_naptime_s;
int bifang_max_workers;
int bifang_worker_launch_interval_s;
int bifang_worker_settle_age_s;
int bifang_worker_roll_age_s;
int bifang_worker_roll_rows;
int bifang_worker_freshness_s;
int bifang_worker_thin_age_s;
int bifang_worker_commit_age_s;
int bifang_worker_optimize_age_s;
int bifang_worker_compact_age_s;
int bifang_worker_ingest_age_s;
int bifang_optimize_kb;
int bifang_worker_commit_kb;
int bifang_worker_expire_age_s;
int bifang_worker_garbage_interval_s;
int bifang_worker_history_s;
int bifang_lag_kb_max;
int bifang_lag_rows_max;
int bifang_lag_age_max_s;
char *bifang_lag_action;
bool bifang_vector_aggregates;
bool bifang_spare_jit;
bool bifang_vector_joins;
bool bifang_vector_join_rows;
bool bifang_vector_groups;
bool bifang_subquery_joins;
bool bifang_member_columns;
bool bifang_vector_filters;
bool bifang_join_filters;
bool bifang_top_n;
bool bifang_footer_answers;
bool bifang_stored_order;
bool bifang_threads;
int bifang_thread_rows_min;

static char *log_compression;
static bool simd;
static bool prune_partitions;
static bool prune_manifests;
static bool prune_row_groups;
static bool prune_pages;
static bool prune_bloom;
static bool prune_dictionaries;
static bool prune_late;
static bool prune_keys;

static const char *const log_codec_words[] = {"zstd", "lz4", "none", NULL};
static const BfCodec log_codecs[] = {BF_CODEC_ZSTD, BF_CODEC_LZ4_FRAME, BF_CODEC_NONE};

/* The one of flag, kb and text that is given says what type the setting has. */
typedef struct Setting
{
	const char *name;
	const char *about;
	const char *more; /* a second sentence, or NULL */
	bool *flag;
	bool on;
	GucBoolAssignHook assign; /* of the flag, or NULL */
	int *kb;				  /* a size in units of 1024 bytes, or of seconds */
	bool seconds;
	bool milliseconds;
	bool plain;		   /* a number without a unit */
	bool administered; /* by superusers alone */
	bool configured;   /* in the configuration alone, for processes that no session starts */
	int size;
	int least;
	int most;
	char **text;
	const char *initial;	  /* NULL = "" */
	GucStringCheckHook check; /* of the text, or NULL */
	uint32 prune; /* BF_PRUNE_... that the flag stands for; results never depend on it */
} Setting;

#define FLAG(variable, initial) .flag = &(variable), .on = (initial)
#define KB(variable, initial, low, high) \
	.kb = &(variable), .size = (initial), .least = (low), .most = (high)
#define SECONDS(variable, initial) \
	.kb = &(variable), .size = (initial), .least = 0, .most = INT_MAX, .seconds = true
#define WORKER_SECONDS(variable, initial, low)                                              \
	.kb = &(variable), .size = (initial), .least = (low), .most = INT_MAX, .seconds = true, \
	.configured = true
#define TEXT(variable, checked) .text = &(variable), .check = (checked)
#define ROWS(variable) \
	.kb = &(variable), .least = 0, .most = INT_MAX, .plain = true, .administered = true
#define PRUNES(variable, bit) .flag = &(variable), .on = true, .prune = (bit)

static bool
check_test_faults(char **value, void **extra, GucSource source)
{
	BfStoreFaults faults;

	GUC_check_errdetail("The items are latency=MS, down, fail=N, lose=N and stall=N.");
	return bf_store_test_faults(*value, &faults);
}

static void
assign_simd(bool value, void *extra)
{
	bf_kernels_use_simd(value);
}

/* What is set is looked at in configuration files too, at a start and without a transaction: these
 * say no and raise nothing, where the types' own functions raise. */

static bool
check_snapshot(char **value, void **extra, GucSource source)
{
	const char *from = *value;
	char *end;

	(void) extra;
	(void) source;
	if (from[0] == '\0')
		return true;
	errno = 0;
	(void) strtoi64(from, &end, 10);
	if (end == from || errno != 0 || end[strspn(end, " \t\n")] != '\0')
	{
		GUC_check_errdetail("A snapshot is named by its number, a bigint.");
		return false;
	}
	return true;
}

/* -1: it is none of them. */
static int
word_number(const char *value, const char *const *words)
{
	for (int i = 0; words[i] != NULL; i++)
		if (strcmp(value, words[i]) == 0)
			return i;
	return -1;
}

static bool
check_word(const char *value, const char *const *words, const char *detail)
{
	if (word_number(value, words) >= 0)
		return true;
	GUC_check_errdetail("%s", detail);
	return false;
}

static bool
check_log_storage(char **value, void **extra, GucSource source)
{
	return check_word(*value, (const char *[]){"wal", "files", NULL}, "It is wal or files.");
}

static bool
check_log_compression(char **value, void **extra, GucSource source)
{
	return check_word(*value, log_codec_words, "It is zstd, lz4 or none.");
}

static bool
check_lag_action(char **value, void **extra, GucSource source)
{
	return check_word(*value, (const char *[]){"warn", "wait", "error", NULL},
					  "It is \"warn\", \"wait\" or \"error\".");
}

/* As of words like "now" and "yesterday" only that they are such: when it is read they are a time.
 */
static bool
is_timestamp(const char *text)
{
	char fields_text[MAXDATELEN + MAXDATEFIELDS];
	char *field[MAXDATEFIELDS];
	int ftype[MAXDATEFIELDS];
	int n, kind, zone;
	struct pg_tm tm;
	fsec_t fsec;
	TimestampTz t;

	if (ParseDateTime(text, fields_text, sizeof fields_text, field, ftype, MAXDATEFIELDS, &n) != 0)
		return false;
	if (bifang_decode_date_time(field, ftype, n, &kind, &tm, &fsec, &zone) != 0)
		return false;
	return kind != DTK_DATE || tm2timestamp(&tm, fsec, &zone, &t) == 0;
}

static bool
check_timestamp(char **value, void **extra, GucSource source)
{
	(void) extra;
	(void) source;
	if ((*value)[0] == '\0' || is_timestamp(*value))
		return true;
	GUC_check_errdetail("It is read as a value of type timestamp with time zone.");
	return false;
}

static bool
check_position(char **value, void **extra, GucSource source)
{
	BfArena *arena;
	BfPosition *tables;
	int32_t n;
	BfError err = {0};
	bool good;

	if ((*value)[0] == '\0')
		return true;
	arena = bifang_arena(CurrentMemoryContext, "position", BIFANG_ARENA_MAX_METADATA);
	good = bf_position_parse(arena, *value, &tables, &n, &err) != BF_ERR_CORRUPT;
	bifang_arena_free(arena);
	if (good)
		return true;
	GUC_check_errmsg("changes_since is not a valid position: %s", err.text);
	GUC_check_errhint("Use a result of bifang.position().");
	return false;
}

static const Setting settings[] = {
	{"bifang.create_on_ddl", "Lets CREATE and ALTER FOREIGN TABLE create and change lake tables.",
	 "Turn it off to change only the foreign table, or to restore a dump over an existing catalog.",
	 FLAG(bifang_create_on_ddl, true)},
	{"bifang.as_of_snapshot", "Sets the snapshot at which lake tables are read.",
	 "Tables with their own time travel option are not affected.",
	 TEXT(bifang_as_of_snapshot, check_snapshot)},
	{"bifang.changes_since", "Restricts reads to the changes after a result of bifang.position().",
	 "Only the tables that the position came from are affected.",
	 TEXT(bifang_changes_since, check_position)},
	{"bifang.as_of_timestamp", "Sets the time as of which lake tables are read.",
	 "Tables with their own time travel option are not affected.",
	 TEXT(bifang_as_of_timestamp, check_timestamp)},
	{"bifang.ref", "Sets the branch or tag at which lake tables are read.",
	 "Tables with their own time travel option are not affected.", TEXT(bifang_ref, NULL)},
	{"bifang.default_server",
	 "Sets the server of tables that CREATE TABLE ... USING bifang creates.",
	 "If it is empty, there must be only one server for lake tables that the user may use.",
	 TEXT(bifang_default_server, NULL)},
	{"bifang.metadata_cache", "Sets the memory of each backend for decoded manifests.",
	 "As much again holds the metadata of tables. A worker takes a quarter of each cache. 0 also "
	 "disables the cache of ledgers' schemas.",
	 KB(bifang_metadata_cache_kb, 262144, 0, MAX_KILOBYTES)},
	{"bifang.footer_cache", "Sets the memory of each backend for cached Parquet footers.", NULL,
	 KB(bifang_footer_cache_kb, 32768, 0, MAX_KILOBYTES)},
	{"bifang.page_cache",
	 "Sets the memory of each backend for decompressed pages of scans that stopped early.",
	 "Look-ups by primary key keep offset indexes there. Only files whose footers are cached are "
	 "covered. 0 disables the cache.",
	 KB(bifang_page_cache_kb, 16384, 0, MAX_KILOBYTES)},
	{"bifang.store_prefetch",
	 "Sets the memory of each backend for bytes that are fetched from a store ahead of their use.",
	 "0 disables prefetching.", KB(bifang_store_prefetch_kb, 65536, 0, MAX_KILOBYTES)},
	{"bifang.store_repeat_delay",
	 "Sets the time without an answer after which a read from a store is sent a second time.",
	 "The first answer is used. 0 disables this.", KB(bifang_store_repeat_ms, 500, 0, INT_MAX),
	 .milliseconds = true},
	{"bifang.store_cache", "Sets the disk space that all sessions share for bytes from stores.",
	 "0 disables the cache. Another size empties it.",
	 KB(bifang_store_cache_kb, 2097152, 0, MAX_KILOBYTES), .configured = true},
	{"bifang.store_cache_directory", "Sets the directory of the cache for bytes from stores.",
	 "An empty value means the data directory.", TEXT(bifang_store_cache_directory, NULL),
	 .configured = true},
	{"bifang.enable_store_cache", "Enables the cache on disk for bytes from stores.", NULL,
	 FLAG(bifang_enable_store_cache, true)},
	{"bifang.enable_background_uploads",
	 "Lets maintenance overlap its requests, and keep intermediate metadata in memory.", NULL,
	 FLAG(bifang_enable_background_uploads, true)},
	{"bifang.enable_concurrent_compaction",
	 "Lets a worker compact a table while the table is flushed.", NULL,
	 FLAG(bifang_enable_concurrent_compaction, true)},
	{"bifang.test_store", "Sets the directory that holds the buckets of bifang-test:// locations.",
	 "This store is for tests only.", TEXT(bifang_test_store, NULL), .administered = true},
	{"bifang.test_store_faults", "Sets the delays and failures of bifang-test:// locations.",
	 "This store is for tests only.", TEXT(bifang_test_store_faults, check_test_faults),
	 .administered = true},
	{"bifang.aggregate_cache",
	 "Sets the shared memory that keeps the groups of each data file for repeated aggregates.",
	 "0 disables the cache. The size at its first use stays until the server restarts.",
	 KB(bifang_aggregate_cache_kb, 16384, 0, BF_STASH_BYTES_MAX / 1024), .administered = true},
	{"bifang.predicate_cache",
	 "Sets the shared memory that remembers which row ranges did not match a condition.",
	 "0 disables the cache. The size at its first use stays until the server restarts.",
	 KB(bifang_predicate_cache_kb, 4096, 0, BF_STASH_BYTES_MAX / 1024), .administered = true},
	{"bifang.shared_page_cache",
	 "Sets the shared memory for decompressed Parquet pages and ledger batches.",
	 "0 disables the cache. The size at its first use stays until the server restarts.",
	 KB(bifang_shared_page_cache_kb, 0, 0, BF_STASH_BYTES_MAX / 1024), .administered = true},
	{"bifang.rescan_memory", "Sets the memory of each backend for decoded rows of repeated scans.",
	 "It is used for inner sides of nested loops and for correlated subqueries. 0 disables the "
	 "cache.",
	 KB(bifang_rescan_kb, 262144, 0, MAX_KILOBYTES)},
	{"bifang.remote_fetch_size",
	 "Sets how many bytes of live rows one request fetches from a remote server.",
	 "0 fetches each record batch separately.", KB(bifang_remote_fetch_kb, 1024, 0, 65536)},
	{"bifang.planner_statistics",
	 "Plans unanalyzed tables with the column statistics in their files.",
	 "These are NULL counts, bounds, widths and numbers of distinct values, as far as they are "
	 "known without reading data.",
	 FLAG(bifang_planner_statistics, true)},
	{"bifang.ledger_size_max", "Sets the size at which a ledger is closed.",
	 "The rows of one statement always stay in one ledger.",
	 KB(bifang_ledger_kb_max, 131072, 64, INT_MAX / 2)},
	{"bifang.log_storage", "Sets where new rows stay until they are offloaded: wal or files.",
	 "It applies if neither the option log_storage nor live_dir is set.",
	 TEXT(bifang_log_storage, check_log_storage), .initial = "wal", .administered = true},
	{"bifang.log_compression", "Sets the codec of new log batches: zstd, lz4 or none.",
	 "zstd is smaller and slower. lz4 is applied only if it shrinks rows to a quarter, or long "
	 "rows to half. A ledger can mix codecs.",
	 TEXT(log_compression, check_log_compression), .initial = "lz4"},
	{"bifang.tail_limit",
	 "Sets the size up to which a transaction's rows go to bifang.tail with log_storage files.",
	 "Such a commit syncs no file. 0 writes all rows to files at once.",
	 KB(bifang_tail_kb, 8, 0, 65536)},
	{"bifang.write_cache",
	 "Lets a writer reuse a table's options, columns and metadata while they are unchanged.",
	 "Switched off, each statement prepares them anew. No rows are kept back either way.",
	 FLAG(bifang_write_cache, true)},
	{"bifang.change_cache",
	 "Lets a session remember the deleted rows that bifang.commit() has not published yet.",
	 "Switched off, each scan reads all pending changes of its table from the catalog.",
	 FLAG(bifang_change_cache, true)},
	{"bifang.enable_file_deletes",
	 "Lets DELETE drop a data file whose metadata shows that all its rows match.", NULL,
	 FLAG(bifang_enable_file_deletes, true)},
	{"bifang.enable_delete_bitmaps",
	 "Lets DELETE and UPDATE lock rows in batches and record them as bitmaps.",
	 "Switched off, each row gets its own record in bifang.deleted.",
	 FLAG(bifang_enable_delete_bitmaps, true)},
	{"bifang.garbage_grace", "Sets how long unreferenced files are kept.",
	 "remove_garbage() queues a file at this age, and deletes it after the same time again. This "
	 "protects backups, standbys and other engines.",
	 SECONDS(bifang_garbage_grace_s, 3 * 24 * 3600)},
	{"bifang.worker", "Enables the background workers that maintain tables.",
	 "They need shared_preload_libraries = 'bifang_fdw', or a call of bifang.start_worker().",
	 FLAG(bifang_worker, true), .configured = true},
	{"bifang.max_workers", "Sets the maximum number of background workers that run jobs at once.",
	 "They serve all databases, and take slots of max_worker_processes only while they have work.",
	 KB(bifang_max_workers, 4, 1, BF_POOL_WORKERS_MAX), .plain = true, .configured = true},
	{"bifang.worker_naptime", "Sets the time between two checks of the tables that have changed.",
	 "It is also the minimum pause between two runs of a job. The pause doubles after each "
	 "failure.",
	 WORKER_SECONDS(bifang_worker_naptime_s, 10, 1)},
	{"bifang.worker_launch_interval",
	 "Sets the time between two searches of a database for tables to maintain.", NULL,
	 WORKER_SECONDS(bifang_worker_launch_interval_s, 60, 1)},
	{"bifang.worker_ingest_age",
	 "Sets the time between two ingestions of the topics that feed a table.", NULL,
	 WORKER_SECONDS(bifang_worker_ingest_age_s, 60, 0)},
	{"bifang.worker_settle_age",
	 "Sets the age at which the rows of small transactions move from bifang.tail to files.", NULL,
	 WORKER_SECONDS(bifang_worker_settle_age_s, 60, 0)},
	{"bifang.worker_roll_age", "Sets the age at which an open ledger is closed.",
	 "A ledger that exceeds bifang.ledger_size_max is closed at once.",
	 WORKER_SECONDS(bifang_worker_roll_age_s, 600, 0)},
	{"bifang.worker_roll_rows",
	 "Sets the number of rows at which a ledger is closed, whatever its age.", NULL,
	 KB(bifang_worker_roll_rows, 100000000, 1, INT_MAX), .plain = true, .configured = true},
	{"bifang.worker_freshness",
	 "Age at which rows are written as Parquet, where other engines see them.",
	 "A commit age or optimize age that is set wins over it.",
	 WORKER_SECONDS(bifang_worker_freshness_s, 60, 1)},
	{"bifang.worker_thin_age",
	 "Age at which the snapshots that background workers made are thinned.",
	 "-1 keeps all of them until they expire.", WORKER_SECONDS(bifang_worker_thin_age_s, 3600, -1)},
	{"bifang.worker_commit_age", "Age at which rows are committed to the lake.",
	 "-1 leaves it to the freshness, and commits after 5 minutes at the latest.",
	 WORKER_SECONDS(bifang_worker_commit_age_s, -1, -1)},
	{"bifang.worker_optimize_age", "Age at which committed rows become Parquet.",
	 "Counted from their commit. They do so earlier where they are 128 MiB. -1 leaves it to the "
	 "freshness.",
	 WORKER_SECONDS(bifang_worker_optimize_age_s, -1, -1)},
	{"bifang.worker_compact_age",
	 "Sets the age at which files with few deleted rows, and the few small files of a quiet "
	 "partition, are compacted.",
	 NULL, WORKER_SECONDS(bifang_worker_compact_age_s, 86400, 0)},
	{"bifang.optimize_memory", "Sets the memory that optimize may use for rows.",
	 "Half is for sorting, which spills to temporary files. A row group takes at most an eighth, "
	 "and its JSON documents a quarter.",
	 KB(bifang_optimize_kb, 262144, 1024, MAX_KILOBYTES)},
	{"bifang.job_size_max",
	 "Sets the maximum size of the log that one commit, offload or optimize processes.",
	 "A job takes whole ledgers, and at least one. 0 means no limit. -1 means 1 GB for background "
	 "workers and no limit otherwise. A flush, and a worker's optimize, always take all.",
	 KB(bifang_job_kb_max, -1, -1, MAX_KILOBYTES)},
	{"bifang.worker_commit_size",
	 "Sets the size at which new rows are committed to the lake, whatever their age.", NULL,
	 KB(bifang_worker_commit_kb, 65536, 0, MAX_KILOBYTES), .configured = true},
	{"bifang.worker_expire_age",
	 "Sets how long the worker waits before it expires a snapshot that is past its retention.",
	 "The table properties history.expire.* set the retention, which is five days by default.",
	 WORKER_SECONDS(bifang_worker_expire_age_s, 3600, 0)},
	{"bifang.worker_garbage_interval",
	 "Sets the shortest time between two runs of garbage removal.", NULL,
	 WORKER_SECONDS(bifang_worker_garbage_interval_s, 600, 1)},
	{"bifang.worker_history", "Sets how long finished jobs stay in bifang.jobs.",
	 "A database keeps at most its last 500,000 jobs.",
	 WORKER_SECONDS(bifang_worker_history_s, 30 * 24 * 3600, 0)},
	{"bifang.lag_rows_max",
	 "Sets the maximum number of a table's rows that are not yet committed to the lake.",
	 "0 means no limit. See also bifang.lag_action.", ROWS(bifang_lag_rows_max)},
	{"bifang.lag_size_max",
	 "Sets the maximum size of a table's rows that are not yet committed to the lake.",
	 "0 means no limit.", KB(bifang_lag_kb_max, 0, 0, MAX_KILOBYTES), .administered = true},
	{"bifang.lag_age_max", "Sets the maximum age of a row that is not yet committed to the lake.",
	 "0 means no limit.", SECONDS(bifang_lag_age_max_s, 0)},
	{"bifang.lag_action",
	 "Sets what INSERT and COPY do when a lag limit is exceeded: warn, wait or error.",
	 "With wait, the statement continues when the lake has caught up.",
	 TEXT(bifang_lag_action, check_lag_action), .initial = "warn", .administered = true},
	{"bifang.enable_partition_pruning", "Enables skipping of files by partition values.", NULL,
	 PRUNES(prune_partitions, BF_PRUNE_PARTITION)},
	{"bifang.enable_manifest_pruning",
	 "Enables skipping of manifests by partition summaries, and of files by column bounds.", NULL,
	 PRUNES(prune_manifests, BF_PRUNE_MANIFEST)},
	{"bifang.enable_row_group_pruning",
	 "Enables skipping of row groups and offload blocks by statistics, and of live rows by time "
	 "indexes and deletes.",
	 NULL, PRUNES(prune_row_groups, BF_PRUNE_ROW_GROUP)},
	{"bifang.enable_page_pruning", "Enables skipping of Parquet pages by the page index.", NULL,
	 PRUNES(prune_pages, BF_PRUNE_PAGE)},
	{"bifang.enable_bloom_pruning", "Enables skipping of row groups by Bloom filters.", NULL,
	 PRUNES(prune_bloom, BF_PRUNE_BLOOM)},
	{"bifang.enable_dictionary_pruning", "Enables skipping of row groups by dictionaries.", NULL,
	 PRUNES(prune_dictionaries, BF_PRUNE_DICTIONARY)},
	{"bifang.enable_key_indexes", "Enables the key index of ledgers.", NULL,
	 PRUNES(prune_keys, BF_PRUNE_KEY)},
	{"bifang.enable_late_materialization",
	 "Reads columns without a condition only for matching rows.", NULL,
	 PRUNES(prune_late, BF_PRUNE_LATE)},
	{"bifang.optimize_spool",
	 "Lets bifang.optimize read a ledger once and sort its rows by partition.",
	 "Switched off, the ledger is read once for each partition.",
	 FLAG(bifang_optimize_spool, true)},
	{"bifang.enable_direct_load", "Enables large writes to go straight to Parquet files.",
	 "Switched off, all rows go through the log, whatever the option direct_load says.",
	 FLAG(bifang_enable_direct_load, true)},
	{"bifang.enable_batch_load",
	 "Lets INSERT take its rows from vectors, and UPDATE and DELETE join on vectors.", NULL,
	 FLAG(bifang_enable_batch_load, true)},
	{"bifang.direct_load_rows",
	 "Sets the number of rows from which a statement writes Parquet files directly.",
	 "It is compared with the planner's estimate, and with the rows written so far.",
	 KB(bifang_direct_load_rows, 65536, 0, INT_MAX), .plain = true},
	{"bifang.enable_header_walk",
	 "Finds the end of a Kafka log and its open transactions from batch headers alone.",
	 "When it is off, whole batches are read and their checksums are verified.",
	 FLAG(bifang_enable_header_walk, true)},
	{"bifang.enable_wal_filter",
	 "Lets a mirror skip the WAL records of other tables before they are decoded.", NULL,
	 FLAG(bifang_enable_wal_filter, true)},
	{"bifang.enable_rocketmq_indexes",
	 "Enables the ConsumeQueues and IndexFiles of RocketMQ stores.", NULL,
	 FLAG(bifang_enable_rocketmq_indexes, true)},
	{"bifang.vector_aggregates",
	 "Runs aggregates, joins, sorts, windows, set operations and CTEs on vectors.", NULL,
	 FLAG(bifang_vector_aggregates, true)},
	{"bifang.vector_joins", "Includes joins in that.", NULL, FLAG(bifang_vector_joins, true)},
	{"bifang.vector_join_rows", "Includes joins whose rows go to the executor.", NULL,
	 FLAG(bifang_vector_join_rows, true)},
	{"bifang.spare_jit", "Leaves the work on vectors out of the cost that decides about JIT.", NULL,
	 FLAG(bifang_spare_jit, true)},
	{"bifang.subquery_joins", "Plans correlated aggregates, EXISTS, IN and NOT IN as joins.", NULL,
	 FLAG(bifang_subquery_joins, true)},
	{"bifang.vector_groups", "Includes percentiles, modes and DISTINCT ON.", NULL,
	 FLAG(bifang_vector_groups, true)},
	{"bifang.member_columns",
	 "Reads members of JSON documents from their own columns in data files.", NULL,
	 FLAG(bifang_member_columns, true)},
	{"bifang.vector_filters",
	 "Tests conditions with arithmetic, several columns or patterns on vectors.", NULL,
	 FLAG(bifang_vector_filters, true)},
	{"bifang.join_filters",
	 "Enables runtime filters, which drop rows in the scan that a hash join would not match.", NULL,
	 FLAG(bifang_join_filters, true)},
	{"bifang.top_n", "Drops rows early that cannot be among the results of ORDER BY with LIMIT.",
	 NULL, FLAG(bifang_top_n, true)},
	{"bifang.footer_answers",
	 "Takes count, min, max and the first top-N threshold from Parquet footers.",
	 "This applies only to files with exact bounds and no deleted rows.",
	 FLAG(bifang_footer_answers, true)},
	{"bifang.stored_order",
	 "Skips sorts that no ORDER BY asks for, and those of rows that are stored in order.", NULL,
	 FLAG(bifang_stored_order, true)},
	{"bifang.threads", "Reads and aggregates on threads.",
	 "A session has at most max_parallel_workers_per_gather + 1; none if that setting is 0. All "
	 "sessions together have at most max_parallel_workers.",
	 FLAG(bifang_threads, true)},
	{"bifang.thread_rows_min", "Sets the minimum number of rows for a scan to use threads.", NULL,
	 KB(bifang_thread_rows_min, 250000, 0, INT_MAX), .plain = true},
	{"bifang.simd", "Uses the CPU's vector instructions (AVX2, AVX-512, NEON) where it has them.",
	 NULL, FLAG(simd, true), .assign = assign_simd},
};

BfCodec
bifang_log_codec(void)
{
	int i = word_number(log_compression, log_codec_words);

	Assert(i >= 0 && i < (int) lengthof(log_codecs));
	return log_codecs[i];
}

uint32
bifang_prune_flags(void)
{
	uint32 flags = 0;

	for (int i = 0; i < (int) lengthof(settings); i++)
		if (settings[i].prune != 0 && *settings[i].flag)
			flags |= settings[i].prune;
	return flags;
}

bool bifang_translating;

bool
bifang_session_restores_dump(void)
{
	/* --enable-row-security leaves row_security on. */
	return !bifang_translating && !check_function_bodies &&
		   (!row_security || client_min_messages == WARNING) &&
		   (namespace_search_path[0] == '\0' || strcmp(namespace_search_path, "\"\"") == 0);
}

static void
define(const Setting *s)
{
	GucContext who = s->configured					 ? PGC_SIGHUP
					 : s->seconds || s->administered ? PGC_SUSET
													 : PGC_USERSET;

	Assert((s->flag != NULL) + (s->kb != NULL) + (s->text != NULL) == 1);
	if (s->flag != NULL)
		DefineCustomBoolVariable(s->name, s->about, s->more, s->flag, s->on, who,
								 s->prune != 0 ? GUC_EXPLAIN : 0, NULL, s->assign, NULL);
	else if (s->kb != NULL)
		DefineCustomIntVariable(s->name, s->about, s->more, s->kb, s->size, s->least, s->most, who,
								s->plain		  ? 0
								: s->milliseconds ? GUC_UNIT_MS
								: s->seconds	  ? GUC_UNIT_S
												  : GUC_UNIT_KB,
								NULL, NULL, NULL);
	else
		DefineCustomStringVariable(s->name, s->about, s->more, s->text,
								   s->initial != NULL ? s->initial : "", who, 0, s->check, NULL,
								   NULL);
}

void
bifang_settings_define(void)
{
	for (const Setting *s = settings; s < settings + lengthof(settings); s++)
		define(s);
	MarkGUCPrefixReserved("bifang");
}
