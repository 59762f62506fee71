#!/bin/bash
# One partitioned table with a primary key, at several sizes. The time of a row should not depend on the size:
#   DAYS="10 100" test/bench/billion.sh
# A day is a partition of 10 million rows, and is loaded by one statement. A billion rows need 10 GB of disk. For each step it
# prints the seconds, the nanoseconds for each row of its work, and the peak memory of the backend without shared buffers.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"

day_rows=10000000 batch_rows=100000
server=$ROOT/test/tools/server.sh
trap '[ -n "${KEEP:-}" ] || "$server" drop billion >/dev/null' EXIT
sql() { "$server" psql billion -A -t -q -F ' ' -v ON_ERROR_STOP=1; }

# step NAME ROWS: runs the statements of the standard input in one session.
step() {
	sql <<-END | tail -1
		SELECT clock_timestamp() AS began \gset
		$(cat)
		SELECT format('%-24s %8s s %9s ns %6s MB', '$1', round(s, 2), round(s * 1e9 / $2, 1), peak_mb())
		FROM extract(epoch FROM clock_timestamp() - :'began') s;
	END
	[ "${PIPESTATUS[0]}" = 0 ] || exit 1
}

measure() {
	local days=$1 rows=$(($1 * day_rows))
	echo "$rows rows"
	step load $rows <<-END
		SELECT format('INSERT INTO events SELECT id + %s, ts + %L, account, amount FROM seed', d * $day_rows, d || ' days'), 'SELECT bifang.flush(''events'')'
		FROM generate_series(0, $days - 1) d \gexec
	END
	step 'scan: sum' $rows <<<'SELECT sum(amount) FROM events WHERE account % 2 = 0;'
	step 'scan: groups' $rows <<<'SELECT account, count(*), max(ts) FROM events GROUP BY 1 ORDER BY 2 DESC LIMIT 5;'
	step 'look-ups' 1000 <<<"SELECT format('SELECT * FROM events WHERE id = %s', i * $((rows / 1000))::bigint - 7) FROM generate_series(1, 1000) i \\gexec"
	upserts 'upserts, newest day' "$((rows - day_rows)) + i * $((day_rows / batch_rows))"
	upserts 'upserts, two days' "$((rows / 2 - day_rows)) + i * $((2 * day_rows / batch_rows))::bigint - 1"
	step 'half of a day deleted' $day_rows <<-END
		DELETE FROM events WHERE ts >= '2026-01-03' AND ts < '2026-01-04' AND account % 2 = 0;
		SELECT bifang.flush('events');
	END
	step compaction $day_rows <<<"SELECT bifang.optimize('events', rewrite => 'due');"
	step retention $((rows / 10)) <<-END
		DELETE FROM events WHERE ts < timestamptz '2026-01-01' + $((days / 10)) * interval '1 day';
		SELECT bifang.flush('events');
		SELECT bifang.expire('events', '1 ms');
	END
	sql <<<"SELECT count(*) || ' rows, key index of ' || pg_size_pretty(pg_total_relation_size('bifang.key_block')) FROM events"
}

upserts() {
	step "$1" $batch_rows <<-END
		INSERT INTO events SELECT id, timestamptz '2026-01-01' + (id - 1) * interval '8.64 ms', 1, 0
		FROM (SELECT ($2)::bigint FROM generate_series(1, $batch_rows) i) k (id)
		ON CONFLICT (id) DO UPDATE SET account = excluded.account, amount = excluded.amount, ts = excluded.ts;
		SELECT bifang.flush('events');
	END
}

for days in ${DAYS:-10 100}; do
	"$server" start billion fresh fsync=off timezone=UTC max_wal_size=4GB client_min_messages=warning >/dev/null || exit 1
	sql >/dev/null <<-END || exit 1
		CREATE EXTENSION bifang_fdw;
		CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (direct_load 'true');
		CREATE FUNCTION peak_mb() RETURNS int LANGUAGE sql AS \$\$
			SELECT (substring(s FROM 'VmHWM:\s*(\d+)')::int - substring(s FROM 'RssShmem:\s*(\d+)')::int) / 1024 FROM pg_read_file('/proc/self/status') s \$\$;
		CREATE TABLE seed USING bifang AS SELECT i::bigint AS id, timestamptz '2026-01-01' + (i - 1) * interval '8.64 ms' AS ts,
			abs(hashint4(i)) % 50000 AS account, abs(hashint4(-i)) % 10000 AS amount FROM generate_series(1, $day_rows) i;
		CREATE TABLE events (LIKE seed, PRIMARY KEY (id)) USING bifang WITH (partition_by = 'day(ts)');
		SELECT bifang.flush('seed');
	END
	measure "$days"
done
