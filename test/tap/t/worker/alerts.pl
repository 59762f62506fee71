# An alert follows from the present state: it ends when the job that failed is not needed any more, and it covers what belongs to no table.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script);

my $node = new_lake('alerts', init => [ allows_streaming => 1 ], fsync => 'off', 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1,
	'bifang.worker_freshness' => 1, 'bifang.worker_garbage_interval' => 1, 'bifang.store_repeat_delay' => 0);
my $url = start_store();
my $dir = PostgreSQL::Test::Utils::tempdir();

sub sql { my ($text) = @_; return $node->safe_psql('postgres', $text) }
sub becomes { my ($query, $what) = @_; return ok($node->poll_query_until('postgres', $query), $what) || diag(sql('TABLE bifang.work')); }
sub worker { my ($state) = @_; return sql("ALTER SYSTEM SET bifang.worker = $state; SELECT pg_reload_conf()"); }

my $all_is_well = q{SELECT NOT EXISTS (SELECT FROM bifang.lag WHERE alert IS NOT NULL OR failing IS NOT NULL)
	AND NOT EXISTS (SELECT FROM bifang.activity WHERE failing_tables > 0)};

sub fails
{
	my ($job) = @_;
	return becomes("SELECT alert = 'stopped' AND failing ~ '$job: ' FROM bifang.lag WHERE table_name = 'r'", "a failing $job raises an alert");
}

# The next scheduler knows only what the database says.
sub stop_worker { worker('off'); return $node->restart; }

# Failures that a stopped worker finds in the database, each with a pause of an hour.
sub plant_failures
{
	my ($table, @jobs) = @_;

	stop_worker();
	sql("DELETE FROM bifang.work; INSERT INTO bifang.work SELECT table_id, kind, now(), now(), 20, now() + '1h', 'refused'
		FROM bifang.tables, unnest('{${\ join ',', @jobs }}'::text[]) kind WHERE table_name = '$table'");
	return;
}

sql(qq{CREATE ROLE watcher IN ROLE pg_monitor; CREATE ROLE nobody;
	CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/wh', s3_endpoint '$url');
	CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE r (i int, ts timestamptz) SERVER s3; INSERT INTO r VALUES (1, now() - interval '10 days'); SELECT bifang.flush('r')});

# ---- jobs that are not needed any more ----

plant_failures(r => qw(flush commit));
sql('INSERT INTO r VALUES (2, now())');
$node->poll_query_until('postgres', q{SELECT unpublished_age > '1s' FROM bifang.lag WHERE table_name = 'r'}) or die 'the row does not age';
worker('on');
becomes(q{SELECT failing = 'flush: refused' FROM bifang.lag WHERE table_name = 'r'}, 'of two failures, only that of the job which is due stays');
sql(q{SELECT bifang.flush('r')});
becomes($all_is_well, 'a flush by hand ends the alert');

plant_failures(r => qw(ingest settle roll offload optimize retention compact expire analyze));
worker('on');
becomes($all_is_well, 'no kind of job keeps an alert without a need');

sql(q{CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''no''; END';
	CREATE TRIGGER refuse BEFORE DELETE ON r EXECUTE FUNCTION refuse();
	ALTER FOREIGN TABLE r OPTIONS (ADD retention '1 day', ADD retention_column 'ts')});
fails('retention');
sql(q{ALTER FOREIGN TABLE r OPTIONS (SET retention '100 days')});
becomes($all_is_well, 'a longer retention ends the alert');
sql(q{ALTER FOREIGN TABLE r OPTIONS (SET retention '1 day')});
fails('retention');
sql(q{ALTER FOREIGN TABLE r OPTIONS (ADD worker 'off')});
becomes($all_is_well, 'a table without the worker has no failing jobs');

# ---- jobs of the database ----

sql(qq{CREATE SERVER near FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir'); CREATE FOREIGN TABLE gone (i int) SERVER near;
	INSERT INTO gone VALUES (1); SELECT bifang.flush('gone')});
my @data = grep { -d } glob "$dir/*/*/data $dir/*/*/*/data";
chmod 0555, @data or die 'no data directory';
sql(q{DROP FOREIGN TABLE gone; SELECT bifang.drop_table('near', 'public', 'gone', purge => true); ALTER SYSTEM SET bifang.garbage_grace = 0; SELECT pg_reload_conf()});
my $alerts = q{SELECT string_agg(concat_ws('|', table_name, alert, failing), ', ') FROM bifang.lag WHERE alert IS NOT NULL};
becomes("SELECT ($alerts) ~ '^stopped[|]garbage: .*Permission denied'", 'a failing garbage run raises an alert');
ok($node->poll_query_until('postgres', "SET ROLE watcher; $alerts", "SET\nstopped|garbage: (hidden)"), '... which pg_monitor sees without its text');
is(sql('SET ROLE nobody; SELECT count(*) FROM bifang.lag'), 0, '... and other roles do not');
chmod 0755, @data;
sql(q{ALTER SYSTEM RESET bifang.garbage_grace; SELECT pg_reload_conf()});
becomes($all_is_well, '... until a run succeeds');

is(sql(qq{BEGIN; INSERT INTO bifang.catalog_intent SELECT (jsonb_populate_record(NULL::bifang.catalog_intent, jsonb_build_object('intent_id', 1,
	'table_id', 999, 'made_at', now(), 'role', current_user, 'kind', 'drop', 'catalog_name', 'c', 'namespace', 'n', 'table_name', 't', 'table_uuid', 'u',
	'error', 'refused'))).*; $alerts; ROLLBACK}), 'overdue', 'so does the drop of a table that its catalog refuses');

# ---- a base backup ----

my $backup = IPC::Run::start([ qw(pg_basebackup --max-rate=32k --checkpoint=fast --wal-method=none -D), "$dir/backup", '-d', $node->connstr ]);
$node->poll_query_until('postgres', 'SELECT count(*) > 0 FROM pg_stat_progress_basebackup') or die 'no backup';
sql('INSERT INTO t (i) VALUES (1)');
becomes(q{SELECT unpublished_rows = 0 FROM bifang.lag WHERE table_name = 't'}, 'rows are flushed during a base backup');
becomes($all_is_well, '... without an alert');
$backup->kill_kill;

# ---- the update of the extension ----

$node->safe_psql('postgres', 'CREATE DATABASE old');
$node->safe_psql('old', q{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE t (i int) SERVER lake});
stop_worker();
$node->safe_psql('old', q{INSERT INTO t VALUES (1); DELETE FROM bifang.work;
	INSERT INTO bifang.work SELECT table_id, 'flush', now(), NULL, 20, now() + '1h', 'refused' FROM bifang.tables});
worker('on');
$node->poll_query_until('postgres', q{SELECT sum(failing_tables) = 1 FROM bifang.activity WHERE database = 'old'}) or die 'no pause';
$node->safe_psql('old', q{CREATE FUNCTION end_update(text) RETURNS void LANGUAGE C STRICT AS 'bifang_fdw', 'bifang_end_update';
	BEGIN; UPDATE pg_extension SET extversion = extversion WHERE extname = 'bifang_fdw';
	SELECT end_update(extversion) FROM pg_extension WHERE extname = 'bifang_fdw'; COMMIT});
ok($node->poll_query_until('old', 'SELECT unpublished_rows = 0 AND alert IS NULL FROM bifang.lag'), 'the update ends the pauses of failed jobs');

# ---- the history ----

store_script('set delay 0.3');
sql(q{ALTER FOREIGN TABLE r OPTIONS (DROP worker, DROP retention, DROP retention_column); INSERT INTO r VALUES (3, now())});
becomes(q{SELECT unpublished_rows = 0 FROM bifang.lag WHERE table_name = 'r'}, 'a flush to a slow store');
is(sql(q{SELECT ended_at - started_at >= '300ms' FROM bifang.jobs WHERE table_name = 'r' AND kind = 'optimize' ORDER BY job_id DESC LIMIT 1}), 't',
	'... lasts until its uploads have ended');
store_script('set delay 0');

worker('off');
sql(q{SELECT setval('bifang.job_id_seq', 600000); INSERT INTO t (i) VALUES (1); SELECT bifang.flush('t'); SELECT bifang.remove_garbage()});
is(sql('SELECT min(job_id) > 100000 FROM bifang.jobs'), 't', 'the history keeps a bounded number of jobs, also without the worker');
like(sql(q{SET enable_seqscan = off; EXPLAIN SELECT FROM bifang.jobs WHERE ended_at > now()}), qr/job_ended_idx/, '... and has an index for ranges of time');

# ---- the cost of a look at the views ----

sql(q{DO $$ BEGIN FOR i IN 1 .. 100 LOOP EXECUTE format('CREATE FOREIGN TABLE many%s (i int) SERVER lake', i); END LOOP; END $$});
for my $when ('before', 'after')
{
	my $plan = sql('EXPLAIN (ANALYZE, TIMING off) TABLE bifang.lag');
	my ($cost) = $plan =~ /\.\.(\d+)/;
	my ($most_loops) = sort { $b <=> $a } $plan =~ /loops=(\d+)/g;

	cmp_ok($cost, '<', 10_000, "100 tables cost less than a tenth of jit_above_cost, $when ANALYZE");
	cmp_ok($most_loops, '<', 1000, '... and no node runs for each pair of them');
	sql('ANALYZE');
}

$node->stop;
done_testing();
