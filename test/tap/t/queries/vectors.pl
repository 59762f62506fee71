# Random queries give the same rows, to the last digit, and the same errors: on vectors, without them, and on a heap twin.
# QUERIES=3000 SEED=7 for more and others; then none is left out of the slow comparisons either.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Queries;
use Ways 'ask_in_all_ways';

my $n = $ENV{QUERIES} // 1000;
my $sampled = $ENV{QUERIES} ? 'true' : 'number % 5 = 0';
my $seed = $ENV{SEED} // 1;
my $node = new_lake('vectors', jit => 'off', log_statement => 'none', enable_sort => 'off', max_parallel_workers_per_gather => 0);

srand $seed;
$node->safe_psql('postgres', "CREATE DATABASE utf8 TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'");
sub sql { return $node->safe_psql('utf8', "SET client_min_messages = warning; SET client_encoding = UTF8; $_[0]"); }

# Two Parquet files, an offload file, live rows. The twin has them in the same order, which sums of floats depend on.
sql('CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE FOREIGN TABLE mixed (' . columns() . ') SERVER lake');
sql('INSERT INTO mixed ' . rows(@$_) . "; SELECT bifang.commit('mixed'); SELECT bifang.optimize('mixed', 1)") for [ 1, 1400 ], [ 1401, 2000 ];
sql('INSERT INTO mixed ' . rows(2001, 2700) . "; SELECT bifang.roll('mixed'); SELECT bifang.offload('mixed')");
sql('INSERT INTO mixed ' . rows(2701, 3000));
sql('DELETE FROM mixed WHERE id > 1400 AND id % 37 = 0');
sql(q{
	CREATE TABLE heap AS SELECT * FROM mixed;
	ANALYZE mixed, heap;
	CREATE TABLE queries (number serial, query text, zone text);
	CREATE FUNCTION answer(query text, rel text, zone text) RETURNS text LANGUAGE plpgsql AS $$
	DECLARE
		result text;
	BEGIN
		PERFORM set_config('TimeZone', zone, true);
		EXECUTE format('SELECT count(*) || '' rows, '' || coalesce(sum(hashtext(q::text)), 0) FROM (%s OFFSET 0) q',
			'SELECT * FROM (' || replace(query, 'TABLE', rel) || ') p') INTO result;
		RETURN result;
	EXCEPTION WHEN data_exception THEN
		RETURN 'error ' || sqlerrm;
	END$$;
	CREATE FUNCTION plan(query text) RETURNS text LANGUAGE plpgsql AS $$
	DECLARE
		result text;
	BEGIN
		EXECUTE 'EXPLAIN (ANALYZE, TIMING off, FORMAT yaml) ' || replace(query, 'TABLE', 'mixed') INTO result;
		RETURN result;
	END$$});
my @zones = qw(UTC Europe/Berlin Asia/Kathmandu America/St_Johns);
# Joins are rare among the random ones, and few of those hash the smaller side.
sql(q{INSERT INTO queries (query, zone) VALUES ('SELECT id FROM TABLE JOIN generate_series(3, 99) k ON k = s', 'UTC')});
sql('INSERT INTO queries (query, zone) VALUES ' . join ', ', map { '($$' . random_query() . "\$\$, '$zones[$_ % @zones]')" } 1 .. $n);

# Dear operators make vectors pay for so few rows.
my $eager = 'SET cpu_operator_cost = 0.5; SET enable_nestloop = off;';
my $threads = 'SET max_parallel_workers_per_gather = 2; SET parallel_setup_cost = 1e12; SET bifang.thread_rows_min = 0;';
my $off = join '', map { "SET bifang.$_ = off;" } qw(vector_aggregates vector_filters join_filters top_n simd footer_answers);
sql("$eager $off CREATE TABLE expected AS SELECT *, answer(query, 'mixed', zone) FROM queries");
# A sort for DISTINCT leaves it open in which order floats are added.
sql(q{DELETE FROM expected WHERE query ~ 'avg\(DISTINCT' AND query ~ 'float|\m[fd]\M'});

sub agree
{
	my ($name, $settings, $rel, $which, $unless) = @_;

	is(sql("$eager $settings SELECT query, zone, e.answer, got FROM (SELECT * FROM expected WHERE $which OFFSET 0) e, answer(query, '$rel', zone) got
		WHERE got <> e.answer AND NOT ($unless) LIMIT 5"), '', "$name (seed $seed)");
	return;
}

# Rows that a predicate or a bound rules out are not read, so they can't fail.
my $no_error = "answer !~ '^error'";
my $unread = "e.answer ~ '^error' AND query ~ 'LIMIT'";
agree('on vectors', '', 'mixed', 'true', $unread);
agree('on a heap', '', 'heap', $no_error, "got ~ '^error' AND query ~ 'true AND'");
agree('with scalar kernels', 'SET bifang.simd = off;', 'mixed', "$no_error AND $sampled", 'false');
agree('on threads', $threads, 'mixed', 'true', $unread);
agree('in parallel', 'SET max_parallel_workers_per_gather = 1; SET parallel_setup_cost = 0; SET min_parallel_table_scan_size = 0;',
	'mixed', "$no_error AND $sampled AND query !~ 'float|numeric|\\m[fdnm]\\M'", 'false');

cmp_ok(sql("SELECT count(*) FROM expected WHERE $no_error"), '>', 0.7 * $n, 'most queries have an answer');
sql("$eager $threads CREATE TABLE plans AS SELECT plan(query) FROM expected WHERE $no_error AND number <= 400");
for ([ 'Threads', 30 ], [ 'from footer', 2 ], [ '[Oo]ne by [Oo]ne', 10 ], [ 'by filter', 3 ], [ 'by runtime filter', 1 ])
{
	cmp_ok(sql("SELECT count(*) FROM plans WHERE plan ~ '$_->[0]: [1-9]'"), '>=', $_->[1], "some plans count $_->[0]");
}
cmp_ok(sql("SELECT count(*) FROM plans WHERE plan ~ 'Vector Aggregate'"), '>=', 120, 'many are aggregated on vectors');

my @answered = split /\n/x, sql("SELECT replace(query, 'TABLE', 'mixed') FROM expected WHERE $no_error ORDER BY number");
ask_in_all_ways($node, database => 'utf8', queries => \@answered, sample => 60, settings => "$eager SET TimeZone = 'Europe/Berlin';", twin => $off);
done_testing();
