#!/bin/bash
# Deleting the older five of ten daily partitions may write at most 1 MB of WAL, up to and including flush and expire:
#   ROWS=3000000 test/bench/retention.sh
# prints one line for each figure, also for a table with a primary key and for a delete that covers no file. Fails above the bound.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"

rows=${ROWS:-3000000}
"$ROOT/test/tools/server.sh" start retention fresh fsync=off jit=off autovacuum=off max_wal_size=4GB checkpoint_timeout=1d client_min_messages=warning >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop retention >/dev/null' EXIT
sql() { "$ROOT/test/tools/server.sh" psql retention -A -t -q -F ' ' -v ON_ERROR_STOP=1; }

sql <<'END' || exit 1
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (worker 'off');
CREATE FUNCTION cpu_ms() RETURNS numeric LANGUAGE sql AS $$SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric / 1e6$$;
END

# load TABLE MORE_OPTIONS. The load's own ledger is released first, so that its WAL does not count.
load() {
	sql >/dev/null <<-END
		CREATE FOREIGN TABLE $1 (id bigint, ts timestamptz) SERVER lake OPTIONS (partition_by 'day(ts)' $2);
		INSERT INTO $1 SELECT i, timestamptz '2026-01-01 0:00+0' + (i - 1) * interval '10 days' / $rows FROM generate_series(1, $rows) i;
		SELECT bifang.roll('$1');
		SELECT bifang.flush('$1');
		SELECT bifang.offload('$1');
		SELECT bifang.expire('$1', '0');
		VACUUM;
	END
}

# measure NAME TABLE CONDITION WAL_BYTES_MAX. The checkpoint makes every changed page count whole.
# An age of 0 would mean erasing, for which expire also writes the index of the primary key again.
measure() {
	local deleted wal cpu delete_files
	read -r deleted wal cpu delete_files < <(
		sql <<-END
			CHECKPOINT;
			SELECT pg_current_wal_insert_lsn() AS lsn, cpu_ms() AS cpu \gset
			DELETE FROM $2 WHERE $3;
			\set deleted :ROW_COUNT
			SELECT bifang.flush('$2') \g /dev/null
			SELECT bifang.expire('$2', '1 ms') \g /dev/null
			SELECT :deleted, pg_current_wal_insert_lsn() - :'lsn', round(cpu_ms() - :cpu), sum(delete_files) FROM bifang.files('$2');
		END
	) || return 1
	echo "$1: $deleted rows deleted"
	echo "$1: $((wal / 1000)) kB of WAL"
	echo "$1: $cpu ms of CPU time"
	echo "$1: $delete_files delete files"
	[ "$deleted" -gt 0 ] && [ "$wal" -le "$4" ]
}

status=0
old="ts < '2026-01-06 0:00+0'"
load plain '' || exit 1
measure 'whole partitions' plain "$old" 1000000 || status=1
measure 'every other row' plain 'id % 2 = 0' 2000000 || status=1
load keyed ", primary_key 'id, ts'" || exit 1
measure 'whole partitions with a primary key' keyed "$old" 1000000 || status=1
exit $status
