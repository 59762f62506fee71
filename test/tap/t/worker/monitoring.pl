# What an operator sees: pg_monitor has all views and no values, bifang.lag.alert, the totals of servers, and the exporter's queries.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script store_requests);

my $node = new_lake('monitoring', fsync => 'off',
	'bifang.worker_naptime' => 1, 'bifang.worker_freshness' => 1, 'bifang.store_repeat_delay' => 0);
my $url = start_store();

sub sql { my ($text) = @_; return $node->safe_psql('postgres', $text) }
sub monitor { my ($text) = @_; return sql("SET ROLE watcher; $text") }

sub becomes
{
	my ($query, $what) = @_;

	ok($node->poll_query_until('postgres', "SET ROLE watcher; $query", "SET\nt"), $what) or BAIL_OUT(sql('TABLE bifang.work; TABLE bifang.lag'));
	return;
}

sub alert_becomes
{
	my ($table, $alert, $what) = @_;
	return becomes("SELECT coalesce(alert, 'none') = '$alert' FROM bifang.lag WHERE table_name = '$table'", $what);
}

sql(qq{CREATE ROLE watcher IN ROLE pg_monitor; CREATE ROLE nobody;
	CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/wh', s3_endpoint '$url', store_timeout '100000');
	CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE s (i int) SERVER s3; INSERT INTO s VALUES (1), (2); SELECT bifang.flush('s'); INSERT INTO s VALUES (3);
	SELECT bifang.flush('s'); SELECT bifang.roll('s'); SELECT bifang.offload('s'); SELECT bifang.optimize('s'); INSERT INTO s VALUES (4)});

# ---- totals ----

my $requests = () = store_requests();
is(monitor(q{SELECT requests, retries, errors, bytes_sent > 0 FROM bifang.activity WHERE server = 's3'}), "$requests|0|0|t", 'requests are counted as the store counts them');
store_script('on 1 PUT status 503');
sql(q{BEGIN; SELECT bifang.flush('s'); ROLLBACK});
store_script('on 1 PUT status 403 AccessDenied');
outcome($node, q{SELECT bifang.flush('s')});
store_script('clear');
is(monitor(q{SELECT retries > 0, errors > 0 FROM bifang.activity WHERE server = 's3'}), 't|t', 'so are retries and errors of a transaction that fails');
like((outcome($node, 'SET ROLE nobody; TABLE bifang.activity'))[2], qr/permission denied/, 'the totals are not for everybody');

# ---- pg_monitor ----

for my $view (qw(lag tables ledgers jobs))
{
	is(monitor("SELECT count(*) FROM bifang.$view"), sql("SELECT count(*) FROM bifang.$view"), "pg_monitor sees all of bifang.$view");
	is(sql("SET ROLE nobody; SELECT count(*) FROM bifang.$view"), 0, '... and others nothing');
}
is(monitor(q{SELECT unpublished_rows, problem FROM bifang.lag WHERE table_name = 's'}), '1|', 'it gets the numbers without a user mapping');
is(monitor(q{SELECT parquet_bytes > 0, history_bytes > 0, offloaded_bytes > 0, garbage_bytes >= 0, metadata_location FROM bifang.tables WHERE table_name = 's'}),
	't|t|t|t|', '... and the sizes, but no path');
like((outcome($node, 'SET ROLE watcher; TABLE t'))[2], qr/permission denied/, 'it may not read a table');
sql(q{CREATE FOREIGN TABLE parted (s text) SERVER lake OPTIONS (partition_by 's'); INSERT INTO parted VALUES ('SecretValue'); SELECT bifang.flush('parted')});
for my $function (qw(table_size snapshots manifest manifests files partitions refs history))
{
	my $rows = "FROM bifang.tables, bifang.$function(foreign_table) f";
	my ($failed, $shown, $error) = outcome($node, "SET ROLE watcher; SELECT count(*), count(*) FILTER (WHERE f::text ~ 'SecretValue|/data/|/metadata/|s3://') $rows");

	is($shown . $error, sql("SELECT count(*) $rows") . '|0', "bifang.$function answers it for each table of the views, without values or paths");
	like((outcome($node, "SET ROLE nobody; SELECT bifang.$function('parted')"))[2], qr/permission denied/, '... and refuses other roles');
}
store_script('on 9 ^GET status 403 SecretValue');
like((outcome($node, q{SET bifang.enable_store_cache = off; SET ROLE watcher; SELECT bifang.snapshots('s')}))[2], qr/\A(?!.*SecretValue).*could\ not\ examine/sx,
	'their errors have no text of the owner');
store_script('clear');
like((outcome($node, q{SET ROLE nobody; SELECT bifang.lag_row('s')}))[2], qr/permission denied/, 'the function behind the view checks rights too');

# The store's timeout is longer than any test may wait.
store_script('on 1000 . hang');
is((outcome($node, q{SET bifang.enable_store_cache = off; SET ROLE watcher; SELECT problem IS NOT NULL FROM bifang.lag WHERE table_name = 's';
	SELECT parquet_bytes IS NULL, history_bytes IS NULL FROM bifang.tables WHERE table_name = 's'}))[1], "t\nt|t", 'the views answer while a store is silent');
store_script('clear');

# ---- the alert ----

alert_becomes('t', 'stopped', 'without a worker, a table is stopped');
store_script('on 1000 PUT status 403 SecretValue');
sql('ALTER SYSTEM SET bifang.worker = on; SELECT pg_reload_conf()');
alert_becomes('t', 'none', 'with one, it is not');
alert_becomes('s', 'stopped', 'a table whose flush fails is stopped');
becomes(q{SELECT failing_tables = 1 FROM bifang.activity WHERE server = 's3'}, '... and is counted for its server');
my $messages = q{SELECT string_agg(text, ' ') FROM (SELECT failing FROM bifang.lag UNION ALL SELECT error FROM bifang.jobs) m (text)};
like(sql($messages), qr/SecretValue/, 'the owner sees the error');
like(monitor($messages), qr/^(flush:|sweep:|[(]hidden[)]|[;\s])+$/x, 'pg_monitor sees only that there is one');
store_script('clear');
sql(q{ALTER FOREIGN TABLE s OPTIONS (ADD thin_age '7200')});
alert_becomes('s', 'none', 'the alert ends with its cause');

my $session = $node->background_psql('postgres');
$session->query_safe(q{BEGIN; INSERT INTO t (i) VALUES (1), (2); SELECT bifang.commit('t')});
sql('INSERT INTO t (i) VALUES (3)');
alert_becomes('t', 'overdue', 'rows that wait behind maintenance by hand become overdue');
$session->query_safe('COMMIT');
alert_becomes('t', 'none', '... until they are flushed');

$session->query_safe('BEGIN ISOLATION LEVEL REPEATABLE READ; UPDATE t SET w = 1 WHERE i = 1');
sql('INSERT INTO t (i) VALUES (4)');
alert_becomes('t', 'starved', 'a table whose flush has to give way is starved');
like(monitor(q{SELECT failing FROM bifang.lag WHERE table_name = 't'}), qr/^flush: gave way/, '... and says so');
$session->query_safe('COMMIT');
$session->quit;
alert_becomes('t', 'none', '... until the transaction ends');
becomes(q{SELECT busy_seconds > 0 FROM bifang.activity WHERE server = 'lake'}, 'the time of jobs is counted');

# ---- the manual's queries for postgres_exporter ----

my ($yaml) = slurp_file("$ENV{TESTDIR}/docs/maintenance.md") =~ /^```yaml\n(.*?)^```/msx;
my @metrics = split /^(?=\w+:$)/mx, $yaml;
is(scalar @metrics, 2, 'the manual has two queries for the exporter');
for my $metric (@metrics)
{
	my ($query) = $metric =~ /query:\ \|\n(.*?)^\ \ \w+:/msx;
	my %usage = $metric =~ /-\ (\w+):\ \{usage:\ (\w+)/gx;
	my $labels = join ', ', grep { $usage{$_} eq 'LABEL' } keys %usage;
	my $numbers = join ' + ', map { "${_}::float8" } grep { $usage{$_} ne 'LABEL' } keys %usage;

	is(monitor("SELECT string_agg(k, ' ' ORDER BY k COLLATE \"C\") FROM (SELECT * FROM ($query) q LIMIT 1) q, json_object_keys(to_json(q)) k"),
		join(q{ }, sort keys %usage), 'each column is declared');
	is(monitor("SELECT count(*) = count(DISTINCT ($labels)) AND count(*) = count($numbers) FROM ($query) q"), 't', '... labels are unique, and values are numbers');
}

$node->stop;
done_testing();
