# The pool of workers with default settings, on a store that adds 30 ms to each request: make bench-maintenance.
#   PARTS="flush idle upserts databases neighbours many"   TABLES=1000   DURATION=300 (seconds of writing)   COMPACT_MB=1024
# Every table is checked from outside: a row counts as published when a job has ended whose snapshot has it.
use strict;
use warnings;
use List::Util qw(max sum0);
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep time);
use Clock;
use Lake;
use StorePeer qw(start_store store_script store_requests store_round_trips);

my $n_tables = $ENV{TABLES} // 1000;
my $duration = $ENV{DURATION} // 300;
my $url = start_store();
my $pool = q{pg_stat_activity WHERE backend_type IN ('bifang worker', 'bifang launcher')};
my $node;

sub sql { my ($text, $database) = @_; return $node->safe_psql($database // 'postgres', $text, timeout => 3600) }

sub figure
{
	my ($what, $value, $unit, $target) = @_;

	diag sprintf '%s: %.4g %s (target %s)', $what, $value, $unit, $target;
	return cmp_ok($value, '<=', 1.1 * $target, $what);
}

sub wait_for
{
	my ($query, $database) = @_;
	my $end = time + 900;

	sleep 0.5 while sql($query, $database) ne 't' && time < $end;
	time < $end or BAIL_OUT("waited in vain for $query");
	return;
}

sub begin_part
{
	my ($name, %settings) = @_;

	$node = new_lake($name, log_statement => 'none', client_min_messages => 'error', 'bifang.worker' => 'on', %settings);
	store_script('clear', 'set delay 0');
	sql(qq{DROP FOREIGN TABLE t, p; CREATE TABLE written (tab regclass, at timestamptz);
		CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/$name', s3_endpoint '$url');
		CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret')});
	return;
}

sub create_tables
{
	my ($server, $n) = @_;

	sql(join "\n", map { "CREATE FOREIGN TABLE ${server}_$_ (ts timestamptz, v int) SERVER $server;" } 1 .. $n);
	return map { "${server}_$_" } 1 .. $n;
}

# Each table gets a row every 15 s, at a time of its own.
sub start_trickle
{
	my ($seconds, @tables) = @_;

	return start_script($node, qq{DO \$\$DECLARE tables regclass[] := '{@{[ join ',', @tables ]}}'; n int := cardinality(tables); began timestamptz := now();
		BEGIN FOR i IN 0 .. n * $seconds / 15 - 1 LOOP
			PERFORM pg_sleep_until(began + interval '15 s' * i / n);
			EXECUTE format('INSERT INTO %s (ts, v) VALUES (now(), 0)', tables[i % n + 1]);
			INSERT INTO written VALUES (tables[i % n + 1], clock_timestamp());
			COMMIT;
		END LOOP; END\$\$});
}

# The longest time for which a row of `written` was not in Parquet.
sub worst_age
{
	sleep 60;
	wait_for(q{SELECT count(a.unpublished_age) = 0 FROM bifang.activity a
		WHERE a.server IN (SELECT srvname FROM pg_foreign_server s JOIN pg_foreign_table ON ftserver = s.oid WHERE ftrelid IN (SELECT tab FROM written))});
	store_script('set delay 0');
	return sql(q{WITH last AS (SELECT tab, at, count(*) OVER (PARTITION BY tab ORDER BY at DESC) - 1 AS later_rows FROM written),
		published AS MATERIALIZED (SELECT t.foreign_table AS tab, j.ended_at,
				max((s.summary->>'total-records')::bigint) OVER (PARTITION BY t.table_id) - (s.summary->>'total-records')::bigint AS later_rows
			FROM bifang.tables t, bifang.snapshots(t.foreign_table) s, bifang.job j
			WHERE t.foreign_table IN (SELECT tab FROM written) AND j.table_id = t.table_id AND j.snapshot_id = s.snapshot_id AND j.kind = 'optimize')
		SELECT extract(epoch FROM max(age)) FROM (SELECT coalesce(min(p.ended_at), now()) - w.at AS age
			FROM last w LEFT JOIN published p ON p.tab = w.tab AND p.later_rows <= w.later_rows GROUP BY w.tab, w.at) ages});
}

sub pool_megabytes
{
	return sum0 map { (eval { slurp_file("/proc/$_/status") } // q{}) =~ /^RssAnon:\s*(\d+)/mx ? $1 / 1024 : 0 } split /\n/x, sql("SELECT pid FROM $pool");
}

sub flush
{
	begin_part('flush');
	create_tables('s3', 1);
	store_script('set delay 0.03');
	for my $rows (1 .. 3)
	{
		sql('INSERT INTO s3_1 VALUES (now(), 0)');
		store_requests();
		wait_for("SELECT sum(rows) = $rows FROM bifang.job WHERE kind = 'optimize'");
	}
	sleep 2;
	my @requests = store_requests();
	figure('Requests of a small flush', scalar @requests, 'requests', 6) or diag join "\n", map { s/^(\S+\ \S+).*/$1/rx } @requests;
	figure('Round trips of a small flush', store_round_trips(@requests), 'round trips', 3);
	return;
}

# Expiry and garbage removal follow the last row for some days. The mean of a later week has the weekly search too.
sub idle
{
	begin_part('idle', 'bifang.worker' => 'off', autovacuum => 'off');
	create_tables('s3', 1);
	my $clock = Clock->new($node);
	$clock->start_worker;
	for (1 .. 3)
	{
		$clock->sql('INSERT INTO s3_1 VALUES (now(), 0)');
		$clock->pass_time(70) for 1 .. 2;
	}
	$clock->pass_time(3600) for 1 .. 10 * 24;
	store_requests();
	$clock->pass_time(600) for 1 .. 7 * 144;
	figure('Requests of an idle table in a day', store_requests() / 7, 'requests', 10);
	$clock->finish;
	return;
}

sub upserts
{
	begin_part('upserts');
	sql(q{CREATE FOREIGN TABLE keyed (id int, n int) SERVER s3 OPTIONS (primary_key 'id', on_conflict 'update', partition_by 'bucket(32, id)');
		INSERT INTO keyed SELECT generate_series(1, 2000), 0; CREATE TABLE took (seconds float8)});
	store_script('set delay 0.03');
	sql(qq{DO \$\$DECLARE began timestamptz; BEGIN FOR i IN 1 .. $duration / 0.4 LOOP
		began := clock_timestamp(); INSERT INTO keyed VALUES (1 + i * 7919 % 2000, i); COMMIT;
		INSERT INTO took VALUES (extract(epoch FROM clock_timestamp() - began)); COMMIT; PERFORM pg_sleep(0.4); COMMIT; END LOOP; END\$\$});
	cmp_ok(sql(q{SELECT count(*) FROM bifang.job WHERE kind = 'optimize' AND error IS NULL}), '>=', int($duration / 90), 'the table was flushed meanwhile');
	figure('Longest upsert during maintenance, 32 partitions', sql('SELECT max(seconds) FROM took'), 's', 1);
	return;
}

sub databases
{
	my @databases = map { "d$_" } 1 .. 20;

	begin_part('databases');
	sql("CREATE DATABASE $_") for @databases;
	sql('CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE FOREIGN TABLE t (v int) SERVER lake;
		CREATE TABLE written AS SELECT now() AS at; INSERT INTO t VALUES (1)', $_) for @databases;
	sql('CREATE TABLE heap AS SELECT generate_series(1, 1000000)');
	my ($queries, $without) = (0, 0);
	while (sql('SELECT count(*) FILTER (WHERE tables > 0 AND unpublished_age IS NULL AND busy_seconds > 0) FROM bifang.activity') < @databases || $queries < 90)
	{
		$queries++;
		$without++ if sql('EXPLAIN ANALYZE SELECT count(*) FROM heap') !~ /Workers\ Launched:\ 2/x;
		sleep 1;
	}
	figure('Age of the oldest unpublished row, 20 databases',
		max(map { sql(q{SELECT extract(epoch FROM coalesce((SELECT min(ended_at) FROM bifang.job WHERE kind = 'optimize'), now()) - at) FROM written}, $_) } @databases), 's', 90);
	figure('Parallel queries that missed a worker meanwhile', $without, "of $queries", 0);
	return;
}

# The compaction and the store's silence begin when the first rows are almost due.
sub neighbours
{
	my $rows = ($ENV{COMPACT_MB} // 1024) * 1024 / 32;

	begin_part('neighbours');
	my @local = create_tables('lake', 10);
	my @far = create_tables('s3', 11);
	sql(q{CREATE FOREIGN TABLE large (ts timestamptz, v int, noise bytea) SERVER lake OPTIONS (worker 'off'); SELECT bifang.set_sort_order('large', 'v')});
	sql(qq{INSERT INTO large SELECT now(), random() * 1e9, (SELECT string_agg(sha256(int8send(g * 32 + i)), '') FROM generate_series(0, 31) i)
		FROM generate_series($_ * $rows + 1::bigint, ($_ + 1) * $rows) g; SELECT bifang.flush('large')}) for 0 .. 31;
	sql(q{SELECT bifang.roll('large'); SELECT bifang.offload('large');} . join q{}, map { "INSERT INTO $_ VALUES (now(), 0);" } @far);
	store_script('on 1000000 . hang');
	my $writer = start_trickle($duration, @local, 'large');
	sleep 55;
	sql(q{ALTER FOREIGN TABLE large OPTIONS (DROP worker)});
	finish_script($writer);
	my ($megabytes, $seconds) = split /[|]/x, sql(q{SELECT bytes / 2 ^ 20, extract(epoch FROM ended_at - started_at) FROM bifang.job
		WHERE table_name = 'large' AND kind = 'compact' AND error IS NULL ORDER BY ended_at - started_at DESC LIMIT 1});
	cmp_ok($megabytes, '>', $rows * 32 / 1024 * 0.7, 'the compaction ran meanwhile');
	figure(sprintf('Age of the oldest unpublished local row, beside a silent store and a compaction of %d MB in %d s', $megabytes, $seconds), worst_age(), 's', 90);
	return;
}

sub many
{
	begin_part('many');
	my @tables = create_tables('s3', $n_tables);
	store_script('set delay 0.03');
	my $writer = start_trickle($duration, @tables);
	my $megabytes = 0;
	for (1 .. $duration / 5)
	{
		sleep 5;
		$megabytes = max($megabytes, pool_megabytes());
		store_requests();
	}
	finish_script($writer);
	diag 'Busy seconds and requests: ' . sql('SELECT round(sum(busy_seconds)), sum(requests) FROM bifang.activity');
	figure("Age of the oldest unpublished row, $n_tables tables", worst_age(), 's', 90);
	figure('Private memory of the pool', $megabytes, 'MB', 1024);
	return;
}

my %parts = (flush => \&flush, idle => \&idle, upserts => \&upserts, databases => \&databases, neighbours => \&neighbours, many => \&many);
for my $name (split q{ }, $ENV{PARTS} || 'flush idle upserts databases neighbours many')
{
	($parts{$name} // BAIL_OUT("there is no part $name"))->();
	$node->stop('immediate', fail_ok => 1);
}
done_testing();
