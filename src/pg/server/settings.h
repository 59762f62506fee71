/*
 * pg/server/settings.h: the values of the settings (options/settings.h) in this process.
 */
#ifndef BIFANG_PG_SERVER_SETTINGS_H
#define BIFANG_PG_SERVER_SETTINGS_H

#include "postgres.h"

#include "codec/codec.h"
#include "options/settings.h"

/* The server changes the values. */
extern BfSettings bifang_settings;

#define bifang_planner_statistics (bifang_settings.reading.planner_statistics)
#define bifang_dump_rows (bifang_settings.reading.dump_rows)
#define bifang_list_in_pg_tables (bifang_settings.reading.list_in_pg_tables)
#define bifang_as_of_snapshot (bifang_settings.reading.as_of_snapshot)
#define bifang_as_of_timestamp (bifang_settings.reading.as_of_timestamp)
#define bifang_ref (bifang_settings.reading.ref)
#define bifang_changes_since (bifang_settings.reading.changes_since)
#define bifang_enable_header_walk (bifang_settings.reading.enable_header_walk)
#define bifang_enable_rocketmq_indexes (bifang_settings.reading.enable_rocketmq_indexes)
#define bifang_remote_fetch_kb (bifang_settings.reading.remote_fetch_kb)
#define bifang_vector_aggregates (bifang_settings.engine.vector_aggregates)
#define bifang_spare_jit (bifang_settings.engine.spare_jit)
#define bifang_vector_joins (bifang_settings.engine.vector_joins)
#define bifang_vector_join_rows (bifang_settings.engine.vector_join_rows)
#define bifang_vector_groups (bifang_settings.engine.vector_groups)
#define bifang_subquery_joins (bifang_settings.engine.subquery_joins)
#define bifang_enable_run_constants (bifang_settings.engine.enable_run_constants)
#define bifang_member_columns (bifang_settings.engine.member_columns)
#define bifang_enable_parse_once (bifang_settings.engine.enable_parse_once)
#define bifang_vector_random (bifang_settings.engine.vector_random)
#define bifang_vector_filters (bifang_settings.engine.vector_filters)
#define bifang_join_filters (bifang_settings.engine.join_filters)
#define bifang_top_n (bifang_settings.engine.top_n)
#define bifang_group_rewrites (bifang_settings.engine.group_rewrites)
#define bifang_footer_answers (bifang_settings.engine.footer_answers)
#define bifang_stored_order (bifang_settings.engine.stored_order)
#define bifang_threads (bifang_settings.engine.threads)
#define bifang_thread_rows_min (bifang_settings.engine.thread_rows_min)
#define bifang_cores (bifang_settings.engine.cores)
#define bifang_create_on_ddl (bifang_settings.writing.create_on_ddl)
#define bifang_restore_lost_tables (bifang_settings.writing.restore_lost_tables)
#define bifang_default_server (bifang_settings.writing.default_server)
#define bifang_enable_direct_load (bifang_settings.writing.enable_direct_load)
#define bifang_enable_batch_load (bifang_settings.writing.enable_batch_load)
#define bifang_direct_load_rows (bifang_settings.writing.direct_load_rows)
#define bifang_enable_wal_filter (bifang_settings.writing.enable_wal_filter)
#define bifang_copy_step_kb (bifang_settings.writing.copy_step_kb)
#define bifang_enable_file_deletes (bifang_settings.writing.enable_file_deletes)
#define bifang_enable_delete_bitmaps (bifang_settings.writing.enable_delete_bitmaps)
#define bifang_ledger_kb_max (bifang_settings.writing.ledger_kb_max)
#define bifang_log_storage (bifang_settings.writing.log_storage)
#define bifang_tail_kb (bifang_settings.writing.tail_kb)
#define bifang_write_cache (bifang_settings.writing.write_cache)
#define bifang_change_cache (bifang_settings.writing.change_cache)
#define bifang_lag_kb_max (bifang_settings.writing.lag_kb_max)
#define bifang_lag_rows_max (bifang_settings.writing.lag_rows_max)
#define bifang_lag_age_max_s (bifang_settings.writing.lag_age_max_s)
#define bifang_lag_action (bifang_settings.writing.lag_action)
#define bifang_metadata_cache_kb (bifang_settings.caches.metadata_cache_kb)
#define bifang_footer_cache_kb (bifang_settings.caches.footer_cache_kb)
#define bifang_page_cache (bifang_settings.caches.page_cache)
#define bifang_log_cache (bifang_settings.caches.log_cache)
#define bifang_rescan_kb (bifang_settings.caches.rescan_kb)
#define bifang_aggregate_cache_kb (bifang_settings.caches.aggregate_cache_kb)
#define bifang_predicate_cache_kb (bifang_settings.caches.predicate_cache_kb)
#define bifang_shared_page_cache_kb (bifang_settings.caches.shared_page_cache_kb)
#define bifang_store_prefetch_kb (bifang_settings.stores.store_prefetch_kb)
#define bifang_store_repeat_ms (bifang_settings.stores.store_repeat_ms)
#define bifang_store_cache_kb (bifang_settings.stores.store_cache_kb)
#define bifang_store_cache_directory (bifang_settings.stores.store_cache_directory)
#define bifang_enable_store_cache (bifang_settings.stores.enable_store_cache)
#define bifang_test_store (bifang_settings.stores.test_store)
#define bifang_test_store_faults (bifang_settings.stores.test_store_faults)
#define bifang_optimize_spool (bifang_settings.maintenance.optimize_spool)
#define bifang_job_kb_max (bifang_settings.maintenance.job_kb_max)
#define bifang_garbage_grace_s (bifang_settings.maintenance.garbage_grace_s)
#define bifang_enable_background_uploads (bifang_settings.maintenance.enable_background_uploads)
#define bifang_enable_concurrent_compaction \
	(bifang_settings.maintenance.enable_concurrent_compaction)
#define bifang_worker (bifang_settings.maintenance.worker)
#define bifang_worker_naptime_s (bifang_settings.maintenance.worker_naptime_s)
#define bifang_max_workers (bifang_settings.maintenance.max_workers)
#define bifang_worker_launch_interval_s (bifang_settings.maintenance.worker_launch_interval_s)
#define bifang_lease_timeout_s (bifang_settings.maintenance.lease_timeout_s)
#define bifang_worker_ingest_age_s (bifang_settings.maintenance.worker_ingest_age_s)
#define bifang_worker_settle_age_s (bifang_settings.maintenance.worker_settle_age_s)
#define bifang_worker_roll_age_s (bifang_settings.maintenance.worker_roll_age_s)
#define bifang_worker_roll_rows (bifang_settings.maintenance.worker_roll_rows)
#define bifang_worker_freshness_s (bifang_settings.maintenance.worker_freshness_s)
#define bifang_worker_thin_age_s (bifang_settings.maintenance.worker_thin_age_s)
#define bifang_worker_commit_age_s (bifang_settings.maintenance.worker_commit_age_s)
#define bifang_worker_optimize_age_s (bifang_settings.maintenance.worker_optimize_age_s)
#define bifang_worker_compact_age_s (bifang_settings.maintenance.worker_compact_age_s)
#define bifang_optimize_kb (bifang_settings.maintenance.optimize_kb)
#define bifang_worker_commit_kb (bifang_settings.maintenance.worker_commit_kb)
#define bifang_worker_expire_age_s (bifang_settings.maintenance.worker_expire_age_s)
#define bifang_worker_garbage_interval_s (bifang_settings.maintenance.worker_garbage_interval_s)
#define bifang_worker_history_s (bifang_settings.maintenance.worker_history_s)

/* Tells the server of them all. What is not defined by then is taken out of configuration files
 * with a warning, so nothing else may define one later. */
extern void bifang_settings_define(void);

/* The settings by which times and other values are computed and printed. It ends with NULL. */
extern const char *const bifang_printing_settings[];

/* BF_PRUNE_* of the settings bifang.enable_... */
extern uint32 bifang_prune_flags(void);
/* What bifang.log_compression says. */
extern BfCodec bifang_log_codec(void);

#endif
