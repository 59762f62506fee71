/*
 * pg/server/settings.h: settings of the extension, as C variables.
 */
#ifndef BIFANG_PG_SERVER_SETTINGS_H
#define BIFANG_PG_SERVER_SETTINGS_H

#include "postgres.h"

#include "codec/codec.h"

extern bool bifang_create_on_ddl; /* bifang.create_on_ddl: CREATE FOREIGN TABLE makes lake tables */

extern bool bifang_planner_statistics; /* bifang.planner_statistics: what files say of columns */

/* Where in their history lake tables are read that don't say so themselves; "" = now. */
extern char *bifang_as_of_snapshot;
extern char *bifang_as_of_timestamp;
extern char *bifang_ref;
extern char *bifang_default_server;
extern char *bifang_changes_since;

/* bifang.optimize_spool: interleaved partitions of a ledger are sorted, not read one by one */
extern bool bifang_optimize_spool;
extern bool bifang_enable_direct_load;
extern bool bifang_enable_batch_load;
extern int bifang_direct_load_rows;
/* bifang.enable_header_walk: open transactions of a Kafka log are found by headers of batches */
extern bool bifang_enable_header_walk;
extern bool bifang_enable_wal_filter;
extern bool bifang_enable_file_deletes;
extern bool bifang_enable_delete_bitmaps;
/* bifang.enable_rocketmq_indexes: what they rule out of a commit log is not read */
extern bool bifang_enable_rocketmq_indexes;

/* What is done on vectors instead of the executor's rows; the settings have the same names. */
extern bool bifang_vector_aggregates;
extern bool bifang_spare_jit;
extern bool bifang_vector_joins;
extern bool bifang_vector_join_rows;
extern bool bifang_vector_groups;
extern bool bifang_subquery_joins;
extern bool bifang_member_columns;
extern bool bifang_vector_filters;
extern bool bifang_join_filters;
extern bool bifang_top_n;
extern bool bifang_footer_answers;
extern bool bifang_stored_order;
extern bool bifang_threads;
extern int bifang_thread_rows_min;

extern int bifang_ledger_kb_max; /* bifang.ledger_size_max: a fuller ledger is closed */
extern char *bifang_log_storage; /* bifang.log_storage: "wal" or "files" */
extern int bifang_tail_kb;		 /* bifang.tail_limit: smaller transactions go to the tail */
extern bool bifang_write_cache;	 /* bifang.write_cache: bindings and ends are kept */
extern bool bifang_change_cache;
extern int bifang_job_kb_max;		 /* bifang.job_size_max: see pg/maintain/portion.h */
extern int bifang_garbage_grace_s;	 /* bifang.garbage_grace: age of left-overs that go */
extern int bifang_metadata_cache_kb; /* bifang.metadata_cache: decoded manifests of a backend */
extern int bifang_footer_cache_kb;	 /* bifang.footer_cache: footers of Parquet files */
extern int bifang_page_cache_kb;	 /* bifang.page_cache: their pages */
extern int bifang_rescan_kb;		 /* bifang.rescan_memory: rows of scans that run again */

extern int bifang_store_prefetch_kb; /* bifang.store_prefetch: bytes fetched ahead of a reader */
extern int bifang_store_repeat_ms;
extern int bifang_store_cache_kb;
extern char *bifang_store_cache_directory;
extern bool bifang_enable_store_cache;
extern bool bifang_enable_background_uploads;
extern bool bifang_enable_concurrent_compaction;
extern char *bifang_test_store; /* bifang.test_store: see store/test/test.h */
extern char *bifang_test_store_faults;

/* bifang.remote_fetch_size */
extern int bifang_remote_fetch_kb;

/* Of all backends together; the settings have the same names. */
extern int bifang_aggregate_cache_kb;
extern int bifang_predicate_cache_kb;
extern int bifang_shared_page_cache_kb;

/* What the background worker is asked for: bifang.worker and bifang.worker_... */
extern bool bifang_worker;
extern int bifang_worker_naptime_s;
extern int bifang_max_workers;
extern int bifang_worker_launch_interval_s;
extern int bifang_worker_ingest_age_s;
extern int bifang_worker_settle_age_s;
extern int bifang_worker_roll_age_s;
extern int bifang_worker_roll_rows;
extern int bifang_worker_freshness_s;
extern int bifang_worker_thin_age_s;
extern int bifang_worker_commit_age_s;
extern int bifang_worker_optimize_age_s;
extern int bifang_worker_compact_age_s;
extern int bifang_optimize_kb;
extern int bifang_worker_commit_kb;
extern int bifang_worker_expire_age_s;
extern int bifang_worker_garbage_interval_s;
extern int bifang_worker_history_s;

/* How far the lake may be behind, for tables whose options don't say: bifang.lag_... */
extern int bifang_lag_kb_max;
extern int bifang_lag_rows_max;
extern int bifang_lag_age_max_s;
extern char *bifang_lag_action; /* "warn", "wait" or "error" */

/* Tells the server of them all. What is not defined by then is taken out of configuration files
 * with a warning, so nothing else may define one later. */
extern void bifang_settings_define(void);

/* A statement for heap tables is running on a lake table. No dump of lake tables has one. */
extern bool bifang_translating;
/* Does the session have the settings that every dump script begins with? Never while translating.
 */
extern bool bifang_session_restores_dump(void);

/* BF_PRUNE_* of the settings bifang.enable_... */
extern uint32 bifang_prune_flags(void);
/* What bifang.log_compression says. */
extern BfCodec bifang_log_codec(void);

#endif
