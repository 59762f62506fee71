/*
 * options/settings.h: the one table of all settings, and the struct of their values.
 *
 * pg/server/settings.c declares each row to the server.
 */
#ifndef BF_OPTIONS_SETTINGS_H
#define BF_OPTIONS_SETTINGS_H

#include "base/status.h"

#define BF_SETTING_WORKERS_MAX 128

typedef struct BfReadSettings
{
	bool planner_statistics; /* bifang.planner_statistics: what files say of columns */

	/* Where in their history lake tables are read that don't say so themselves; "" = now. */
	char *as_of_snapshot;
	char *as_of_timestamp;
	char *ref;
	char *changes_since;

	/* bifang.enable_header_walk: open transactions of a Kafka log are found by headers of batches
	 */
	bool enable_header_walk;
	/* bifang.enable_rocketmq_indexes: what they rule out of a commit log is not read */
	bool enable_rocketmq_indexes;

	/* bifang.remote_fetch_size */
	int remote_fetch_kb;
} BfReadSettings;

typedef struct BfPruneSettings
{
	/* See bf_settings_prune_flags. */
	bool prune_partitions;
	bool prune_manifests;
	bool prune_row_groups;
	bool prune_pages;
	bool prune_bloom;
	bool prune_dictionaries;
	bool prune_late;
	bool prune_keys;
} BfPruneSettings;

typedef struct BfEngineSettings
{
	/* What is done on vectors instead of the executor's rows; the settings have the same names. */
	bool vector_aggregates;
	bool spare_jit;
	bool vector_joins;
	bool vector_join_rows;
	bool vector_groups;
	bool subquery_joins;
	bool member_columns;
	bool vector_filters;
	bool join_filters;
	bool top_n;
	bool footer_answers;
	bool stored_order;
	bool threads;
	int thread_rows_min;

	bool simd;
} BfEngineSettings;

typedef struct BfWriteSettings
{
	bool create_on_ddl; /* bifang.create_on_ddl: CREATE FOREIGN TABLE makes lake tables */
	bool restore_lost_tables;

	char *default_server;

	bool enable_direct_load;
	bool enable_batch_load;
	int direct_load_rows;
	bool enable_wal_filter;
	int copy_step_kb;
	bool enable_file_deletes;
	bool enable_delete_bitmaps;

	int ledger_kb_max; /* bifang.ledger_size_max: a fuller ledger is closed */
	char *log_storage; /* bifang.log_storage: "wal" or "files" */
	int tail_kb;	   /* bifang.tail_limit: smaller transactions go to the tail */
	bool write_cache;  /* bifang.write_cache: bindings and ends are kept */
	bool change_cache;

	/* How far the lake may be behind, for tables whose options don't say: bifang.lag_... */
	int lag_kb_max;
	int lag_rows_max;
	int lag_age_max_s;
	char *lag_action; /* "warn", "wait" or "error" */

	char *log_compression;
} BfWriteSettings;

typedef struct BfCacheSettings
{
	int metadata_cache_kb; /* bifang.metadata_cache: decoded manifests of a backend */
	int footer_cache_kb;   /* bifang.footer_cache: footers of Parquet files */
	int page_cache_kb;	   /* bifang.page_cache: their pages */
	int rescan_kb;		   /* bifang.rescan_memory: rows of scans that run again */

	/* Of all backends together; the settings have the same names. */
	int aggregate_cache_kb;
	int predicate_cache_kb;
	int shared_page_cache_kb;
} BfCacheSettings;

typedef struct BfTransferSettings
{
	int store_prefetch_kb; /* bifang.store_prefetch: bytes fetched ahead of a reader */
	int store_repeat_ms;
	int store_cache_kb;
	char *store_cache_directory;
	bool enable_store_cache;
	char *test_store; /* bifang.test_store: see store/test/test.h */
	char *test_store_faults;
} BfTransferSettings;

typedef struct BfMaintenanceSettings
{
	/* bifang.optimize_spool: interleaved partitions of a ledger are sorted, not read one by one */
	bool optimize_spool;

	int job_kb_max;		 /* bifang.job_size_max: see pg/maintain/portion.h */
	int garbage_grace_s; /* bifang.garbage_grace: age of left-overs that go */

	bool enable_background_uploads;
	bool enable_concurrent_compaction;

	/* What the background worker is asked for: bifang.worker and bifang.worker_... */
	bool worker;
	int worker_naptime_s;
	int max_workers;
	int worker_launch_interval_s;
	int lease_timeout_s;
	int worker_ingest_age_s;
	int worker_settle_age_s;
	int worker_roll_age_s;
	int worker_roll_rows;
	int worker_freshness_s;
	int worker_thin_age_s;
	int worker_commit_age_s;
	int worker_optimize_age_s;
	int worker_compact_age_s;
	int optimize_kb;
	int worker_commit_kb;
	int worker_expire_age_s;
	int worker_garbage_interval_s;
	int worker_history_s;
} BfMaintenanceSettings;

typedef struct BfSettings
{
	BfReadSettings reading;
	BfPruneSettings pruning;
	BfEngineSettings engine;
	BfWriteSettings writing;
	BfCacheSettings caches;
	BfTransferSettings stores;
	BfMaintenanceSettings maintenance;
} BfSettings;

typedef enum BfSettingType
{
	BF_SETTING_FLAG,
	BF_SETTING_NUMBER,
	BF_SETTING_TEXT
} BfSettingType;

/* What a text must be. */
typedef enum BfSettingCheck
{
	BF_SETTING_CHECK_NONE,
	BF_SETTING_CHECK_SNAPSHOT,
	BF_SETTING_CHECK_TIMESTAMP,
	BF_SETTING_CHECK_POSITION,
	BF_SETTING_CHECK_TEST_FAULTS,
	BF_SETTING_CHECK_LOG_STORAGE,
	BF_SETTING_CHECK_LOG_COMPRESSION,
	BF_SETTING_CHECK_LAG_ACTION,
	BF_SETTING_CHECKS
} BfSettingCheck;

typedef struct BfSetting
{
	const char *name;
	const char *about;
	const char *more; /* a second sentence, or NULL */
	BfSettingType type;
	size_t offset;	   /* of its value in BfSettings */
	bool administered; /* by superusers alone */
	bool configured;   /* in the configuration alone, for processes that no session starts */

	/* Of a flag. */
	bool on;
	bool chooses_kernels;
	uint32_t prune; /* BF_PRUNE_... that the flag stands for; results never depend on it */

	/* Of a number, which counts units of 1024 bytes unless one of the next three is set. */
	bool seconds;
	bool milliseconds;
	bool plain; /* a number without a unit */
	int size;
	int least;
	int most;

	/* Of a text. */
	const char *initial; /* NULL = "" */
	BfSettingCheck check;
} BfSetting;

/* The last row has no name. */
extern const BfSetting bf_settings[];

/* BF_PRUNE_* of the settings bifang.enable_... */
extern uint32_t bf_settings_prune_flags(const BfSettings *values);

#endif
