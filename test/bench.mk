# The benchmarks. docs/benchmarks.md describes them.

.PHONY: bench-mirror bench-store
bench-mirror: stage ## Mirrors beside a subscription, and a large copy (PARTS="speed large")
	@test/bench/mirror.sh $(PARTS)

.PHONY: bench-dashboard
bench-dashboard: stage ## Refreshes of a dashboard with and without the aggregate cache, beside DuckDB (DAYS=100)
	@test/bench/dashboard.sh

.PHONY: bench-fresh
bench-fresh: stage ## Rows that have just arrived, beside DuckDB and ClickHouse (PARTS="log busy inserts keyed")
	@test/bench/fresh.sh

.PHONY: bench-billion
bench-billion: stage ## One table with a key at 100 million and at a billion rows (DAYS="10 100", of 10 million rows each)
	@test/bench/billion.sh

.PHONY: bench-analyze
bench-analyze: stage ## Memory of ANALYZE on documents of 100 kB; fails above 100 MB (ROWS=20000)
	@test/tap.sh test/bench/analyze.pl

.PHONY: bench-copy
bench-copy: stage ## COPY FROM of Parquet beside INSERT ... SELECT of the same file (ROWS=3000000)
	@test/bench/copy_parquet.sh

.PHONY: bench-retention
bench-retention: stage ## The WAL and CPU time of deleting whole partitions, and of other large deletes (ROWS=3000000)
	@test/bench/retention.sh

bench-store: stage ## Round trips, bytes, times and memory on a store with latency (PARTS="counts times memory")
	@test/bench/store.sh $(PARTS)

BENCH_KAFKA = test/interop/kafka_cluster.sh test/bench/kafka_cluster.pl
BENCH_WAYS = BI=ways bash -o pipefail -c "test/bench/bi.sh $(ARGS) | tee build/bench/bi_ways.txt"

.PHONY: bench
bench: stage parquet-write ## Scans of Parquet, of all logs, TPC-H, against peers and heap tables; writing
	@mkdir -p build/bench; rc=0; for b in scans tiers copy_in log_compression kafka_dir remote parquet_write optimize tpc models; do \
		bash -o pipefail -c "test/bench/$$b.sh | tee build/bench/$$b.txt" || rc=1; done; \
		bash -o pipefail -c "test/bench/bi.sh --storage duckdb,arrow,lake | tee build/bench/bi.txt" || rc=1; \
		$(BENCH_WAYS) || rc=1; \
		$(BENCH_KAFKA) && exit $$rc

.PHONY: bench-kernels
bench: bench-kernels
bench-kernels: $(BUILD)/core/kernels ## GB/s of each kernel at each level of this CPU
	@$<

.PHONY: bench-docs
bench-docs: ## What make bench measured last, into docs/benchmarks.md and its chart (TABLES=bi_ways)
	@test/bench/report.py build/bench docs/benchmarks.md $(TABLES)

.PHONY: bench-bi
bench-bi: stage ## Web analytics, TPC-H, TPC-DS and analysts' queries beside DuckDB and ClickHouse (ARGS=--help)
	@mkdir -p build/bench; bash -o pipefail -c "test/bench/bi.sh $(ARGS) | tee build/bench/bi.txt"

.PHONY: bench-bi-growth
bench-bi-growth: stage ## Time and memory of the same queries on ten times the rows; fails above 1.2 times DuckDB's growth
	@mkdir -p build/bench; BI=growth bash -o pipefail -c "test/bench/bi.sh $(ARGS) | tee build/bench/bi_growth.txt"

.PHONY: bench-bi-ways
bench-bi-ways: stage ## Cursors, prepared statements and sorted views; fails above 1.2 times the typed queries' time (ARGS=--help)
	@mkdir -p build/bench; $(BENCH_WAYS)

.PHONY: bench-peers
bench-peers: stage ## TPC-H and web queries beside DuckDB, ClickHouse and Hyper on their own storage; range joins; loads and exports (ARGS=--help)
	@mkdir -p build/bench; rc=0; for b in peers $(if $(ARGS),,ranges transfers); do \
		BI=$$b bash -o pipefail -c "test/bench/bi.sh $(ARGS) | tee build/bench/bi_$$b.txt" || rc=1; done; exit $$rc

.PHONY: bench-cores
bench-cores: stage ## Queries, loads and compaction beside DuckDB on 16 cores, which are simulated if need be (ARGS=--help)
	@mkdir -p build/bench; BI=cores bash -o pipefail -c "test/bench/bi.sh $(ARGS) | tee build/bench/bi_cores.txt"

.PHONY: bench-transfers
bench-transfers: stage ## CSV in, JSON Lines, Parquet out and CSV out beside DuckDB (ARGS=--help)
	@mkdir -p build/bench; BI=transfers bash -o pipefail -c "test/bench/bi.sh $(ARGS) | tee build/bench/bi_transfers.txt"

.PHONY: bench-load
bench-load: stage ## A direct load beside DuckDB's COPY, and its WAL (ROWS=5000000)
	@test/bench/load.sh

.PHONY: bench-models
bench-models: stage ## Statements that write tables, as dbt's models do, beside DuckDB's COPY (ROWS=5000000 GROWTH=1)
	@mkdir -p build/bench; bash -o pipefail -c "test/bench/models.sh | tee build/bench/models.txt"

.PHONY: bench-json
bench-json: stage ## Members of JSON documents beside DuckDB; their load and size beside release 0.4 (ROWS=2000000)
	@test/bench/json.sh

.PHONY: bench-keys
bench-keys: stage ## Upserts, look-ups and index size beside a heap and PyIceberg (KEYS=10000000)
	@test/bench/keys.sh

.PHONY: bench-rest
bench-rest: stage ## Fresh loads through bifang_rest, locally and with 30 ms a request; over an hour (LOADS=3600)
	@test/bench/rest.sh

.PHONY: bench-updates
bench-updates: stage ## Cost of 3,000 single-row updates against 300; fails above 15 times
	@test/bench/update_growth.sh

.PHONY: bench-commits
bench-commits: stage ## Cost of the 20,000th commit to the lake against the 100th, and the table's size
	@test/bench/commit_cost.sh

.PHONY: bench-optimize bench-day
bench-optimize: stage ## Speed and memory of optimize over 10 million rows; queries before and after it
	@test/bench/optimize.sh

.PHONY: bench-optimize-growth
bench-optimize-growth: stage ## CPU time of optimize over ten times the partitions; fails above 15 times
	@test/bench/optimize_growth.sh

bench-day: stage ## What a table consists of during a simulated day with an insert each minute
	@DAY_STEP=60 DAY_ROWS=100 test/tap.sh test/tap/t/worker/day.pl

.PHONY: bench-week
bench-week: stage ## Metadata, files and cost of a simulated week with an insert each second
	@test/tap.sh test/bench/week.pl

.PHONY: bench-embedded
bench-embedded: stage ## Loads and queries in the embedded warehouse and in a directory (ROWS=5000000)
	@test/tap.sh test/bench/embedded.pl

.PHONY: bench-session-memory
bench-session-memory: stage ## The memory of sessions that have seen many flushes (FLUSHES=5000)
	@test/tap.sh test/bench/session_memory.pl

.PHONY: bench-flushes
bench-flushes: stage ## Bytes of metadata for each flush, with one flush a second (FLUSHES=3600)
	@test/tap.sh test/bench/flushes.pl

.PHONY: bench-maintenance
bench-maintenance: stage ## 1,000 tables on a slow store, a silent one, upserts, bulk loads and retention (PARTS="many")
	@rc=0; test/tap.sh test/bench/maintenance.pl || rc=1; \
	for b in $(if $(PARTS),,many_tables load retention); do test/bench/$$b.sh || rc=1; done; exit $$rc

.PHONY: bench-kafka
bench-kafka: stage ## Scans of a topic of a real broker against librdkafka's own consumer (ROWS=10000000)
	@$(BENCH_KAFKA)

.PHONY: bench-feeds
bench-feeds: stage ## Feeds at a real broker (PARTS="latency grouping ingest memory")
	@test/interop/kafka_cluster.sh test/bench/feeds.pl

.PHONY: bench-csv
bench-csv: stage ## Scans of 1 GB of CSV beside DuckDB; fails above 1.2 times its CPU time, or 200 MB (MEGABYTES=1000)
	@test/bench/csv.sh

.PHONY: bench-folders
bench-folders: stage ## Plans over partitioned trees of 10,000 and 100,000 Parquet files
	@test/bench/folders.sh

.PHONY: bench-plan
bench-plan: stage large-table ## Plans over Iceberg tables of 100,000 data files
	@test/bench/plan_large.sh
