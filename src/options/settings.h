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
	/* bifang.planner_statistics: plan with the column statistics in a table's files. */
	bool planner_statistics;
	bool dump_rows;
	bool list_in_pg_tables;

	/* Time travel for lake tables that have no such option of their own; "" = the current state. */
	char *as_of_snapshot;
	char *as_of_timestamp;
	char *ref;
	char *changes_since;

	/* Find the open transactions of a Kafka log from batch headers alone. */
	bool enable_header_walk;
	/* Use RocketMQ's indexes to skip parts of a commit log. */
	bool enable_rocketmq_indexes;

	/* bifang.remote_fetch_size: the size of the live rows that one request fetches from a remote
	 * server. */
	int remote_fetch_kb;
} BfReadSettings;

typedef struct BfPruneSettings
{
	/* Each flag enables one way of skipping data; bf_settings_prune_flags turns them into a bit
	 * mask. */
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
	/* Switches of the vectorized engine. Each member holds the setting bifang.<member name>. */
	bool vector_aggregates;
	bool spare_jit;
	bool vector_joins;
	bool vector_join_rows;
	bool vector_groups;
	bool subquery_joins;
	bool enable_run_constants;
	bool member_columns;
	bool enable_parse_once;
	bool vector_random;
	bool vector_filters;
	bool join_filters;
	bool top_n;
	bool group_rewrites;
	bool footer_answers;
	bool stored_order;
	bool threads;
	int thread_rows_min;
	int cores;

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

	int ledger_kb_max; /* bifang.ledger_size_max: the size at which a ledger is closed */
	char *log_storage; /* bifang.log_storage: "wal" or "files" */
	/* bifang.tail_limit: with log_storage "files", the rows of smaller transactions are stored in
	 * the table bifang.tail. */
	int tail_kb;
	/* Writers reuse a table's options, columns and metadata between statements. */
	bool write_cache;
	bool change_cache;

	/* bifang.lag_*: limits on the rows not yet committed to the lake, unless a table's options set
	 * them. */
	int lag_kb_max;
	int lag_rows_max;
	int lag_age_max_s;
	char *lag_action; /* reaction to an exceeded lag limit: "warn", "wait" or "error" */

	char *log_compression;
} BfWriteSettings;

typedef struct BfCacheSettings
{
	int metadata_cache_kb; /* bifang.metadata_cache: decoded manifests of a backend */
	int footer_cache_kb;   /* bifang.footer_cache: footers of Parquet files */
	bool page_cache;
	bool log_cache;
	int rescan_kb; /* bifang.rescan_memory: rows of scans that run again */

	/* Sizes of the shared-memory caches; each setting is bifang.<member name without _kb>. */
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
	char *test_store; /* directory of the test store (store/test/test.h) */
	char *test_store_faults;
} BfTransferSettings;

typedef struct BfMaintenanceSettings
{
	/* Read a ledger once and sort its rows by partition, instead of reading it once per
	 * partition. */
	bool optimize_spool;

	/* bifang.job_size_max: the most log data that one commit, offload or optimize processes.
	 * pg/maintain/portion.h has the details. */
	int job_kb_max;
	int garbage_grace_s; /* bifang.garbage_grace: how long unreferenced files are kept */

	bool enable_background_uploads;
	bool enable_concurrent_compaction;

	/* Settings of the background workers: bifang.worker and bifang.worker_*. */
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

/* The validation that applies to the value of a string setting. */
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

/* The definition of one configuration parameter (GUC). */
typedef struct BfSetting
{
	const char *name;
	const char *about;
	const char *more; /* the long description that follows `about`, or NULL */
	BfSettingType type;
	size_t offset;	   /* offset of the value in BfSettings */
	bool administered; /* only superusers may change the setting */
	/* Can be set only in the server's configuration, as for processes that no session starts. */
	bool configured;

	/* Members for boolean settings. */
	bool on;			  /* the default value */
	bool chooses_kernels; /* a change selects the SIMD kernels again */
	uint32_t prune;		  /* the BF_PRUNE_* bit that the setting enables; never affects results */

	/* Members for integer settings. The unit is 1024 bytes unless one of the next three flags is
	 * set. */
	bool seconds;
	bool milliseconds;
	bool plain; /* a number without a unit */
	int size;	/* the default value */
	int least;
	int most;

	/* Members for string settings. */
	const char *initial; /* the default value; NULL = "" */
	BfSettingCheck check;
} BfSetting;

/* The definitions of all settings. A row with a NULL name ends the array. */
extern const BfSetting bf_settings[];

/* Returns the BF_PRUNE_* bits of the pruning settings (bifang.enable_*) that are on. */
extern uint32_t bf_settings_prune_flags(const BfSettings *values);

#endif
