# Random subqueries that run several times (Correlated.pm) give the rows of their heap twins, and call volatile functions as often.
# QUERIES=50000 SEED=7 for more and others.
use strict;
use warnings;
use List::Util 'min';
use PostgreSQL::Test::Utils;
use Test::More;
use Correlated 'correlated_query';
use Lake;
use Ways 'ask_in_all_ways';

my $n = $ENV{QUERIES} // 2000;
my $seed = $ENV{SEED} // 1;
my $chunk = 125;
my $node = new_lake('correlated', jit => 'off', fsync => 'off', log_statement => 'none', restart_after_crash => 'on', max_parallel_workers_per_gather => 0,
	init => [ extra => [qw(-E UTF8 --locale C.UTF-8)] ]);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = warning; $sql"); }

# l.t has deleted rows and live ones, and l.parts has a lake partition and a heap partition.
sql(<<'SQL');
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.t AS SELECT g AS id, nullif(r % 41, 0) AS k, nullif(r % 900 / 4.0, 1)::numeric(12,2) AS v, nullif('s' || r % 97, 's5') AS s
	FROM generate_series(1, 1150) g, abs(hashint4(g)) r;
CREATE TABLE h.u AS SELECT id * 2 AS id, k, v, s FROM h.t WHERE id <= 500;
CREATE TABLE h.parts AS TABLE h.t;
CREATE TABLE names AS SELECT g AS id, 'name ' || g AS name FROM generate_series(1, 45) g;
SELECT bifang.copy_query('lake', 'l.t', 'SELECT * FROM h.t WHERE id <= 1100'), bifang.copy_table('lake', 'l.u', 'h.u'),
	bifang.copy_query('lake', 'l.old', 'SELECT * FROM h.parts WHERE id < 700');
SELECT bifang.flush('l.t'), bifang.flush('l.u'), bifang.flush('l.old');
INSERT INTO l.t SELECT * FROM h.t WHERE id > 1100;
DELETE FROM l.t WHERE id % 101 = 0; DELETE FROM h.t WHERE id % 101 = 0;
CREATE TABLE l.parts (LIKE h.parts) PARTITION BY RANGE (id);
ALTER TABLE l.parts ATTACH PARTITION l.old FOR VALUES FROM (0) TO (700);
CREATE TABLE l.recent PARTITION OF l.parts DEFAULT;
INSERT INTO l.parts SELECT * FROM h.parts WHERE id >= 700;
ANALYZE;
ANALYZE l.t, l.u, l.old;
CREATE SEQUENCE ticks;
CREATE FUNCTION tick(x anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$BEGIN RETURN CASE WHEN nextval('ticks') > 0 THEN x END; END$$;
CREATE FUNCTION answer(schema text, query text) RETURNS text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	result text;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true), setval('ticks', 1);
	EXECUTE format('WITH q AS MATERIALIZED (%s) SELECT count(*) || '' rows, '' || coalesce(sum(hashtext(q::text)), 0) FROM q', query) INTO result;
	RETURN result || ', ' || currval('ticks') - 1 || ' calls';
EXCEPTION WHEN OTHERS THEN
	RETURN 'error ' || sqlerrm;
END $$;
CREATE FUNCTION plan(query text) RETURNS text LANGUAGE plpgsql SET search_path = l, public AS $$
DECLARE
	result text;
BEGIN
	EXECUTE 'EXPLAIN (FORMAT yaml) ' || query INTO result;
	RETURN result;
END $$;
CREATE TABLE results (number int, query text, expected text, got text, plan text);
SQL

# Dear operators make vectors pay for so few rows. The twins get no nested loops, which would only take longer, and no
# window that ends early, because PostgreSQL 15 overlooks the parameter of its bound.
my @settings = ('SET cpu_operator_cost = 0.5;', 'SET cpu_tuple_cost = 0.2;', q{SET cpu_operator_cost = 0.1; SET work_mem = '64kB';},
	'SET cpu_operator_cost = 0.1; SET bifang.thread_rows_min = 0; SET enable_hashagg = off;');

srand $seed;
for my $first (map { $_ * $chunk } 0 .. ($n - 1) / $chunk)
{
	my $values = join ', ', map { sprintf '(%d, $q$%s$q$)', $_, correlated_query() } $first .. min($first + $chunk, $n) - 1;
	my ($rc, undef, $err) = outcome($node, <<"SQL", timeout => 1800);
SET enable_nestloop = off;
CREATE TEMP TABLE asked AS SELECT number, query, answer('h', replace(query, 'place <=', 'place + 0 <=')) AS expected FROM (VALUES $values) v (number, query);
RESET enable_nestloop;
$settings[ $first / $chunk % @settings ]
INSERT INTO results SELECT *, answer('l', query), CASE WHEN number < 2000 AND expected !~ '^error' THEN plan(query) END FROM asked;
SQL
	next if $rc == 0;
	fail("the queries from $first on end (seed $seed)");
	diag($err);
	$node->poll_query_until('postgres', 'SELECT true');
}

# With nested loops off, PostgreSQL 19 does not materialize the inner side of a loop that it cannot avoid, and so makes more calls.
sql(q{UPDATE results SET expected = answer('h', replace(query, 'place <=', 'place + 0 <=')) WHERE got <> expected})
	if sql('SHOW server_version_num') >= 190_000;
is(sql('SELECT number, query, expected, got FROM results WHERE got <> expected ORDER BY length(query) LIMIT ' . ($ENV{SHOWN} // 5)), q{},
	"all queries give the twins' rows and calls (seed $seed)");
is(sql(q{SELECT query, expected FROM results WHERE expected ~ '^error' LIMIT 3}), q{}, 'all queries have an answer');
diag(sql("SELECT count(*) FILTER (WHERE got = expected) || ' queries agree, and ' || count(*) FILTER (WHERE got <> expected) || ' do not' FROM results")) if $ENV{QUERIES};
cmp_ok(sql(q{SELECT count(*) FROM results WHERE expected !~ ' 0 calls'}), '>', 0.05 * $n, 'some queries call a volatile function');
for my $kind ('Aggregate', 'Join', 'Sort', 'Window', 'Unique', 'SetOp', 'Unnest', 'CTE Scan', 'Project', 'Limit')
{
	cmp_ok(sql("SELECT count(*) FROM results WHERE plan ~ 'Vector $kind'"), '>=', min($n, 2000) / 100, "some plans have Vector $kind");
}
ask_in_all_ways($node, queries => [ split /;\n?/x, sql(q{SELECT query || ';' FROM results ORDER BY number}) ], sample => 20,
	settings => "SET search_path = l, public; $settings[0]", twin => 'SET search_path = h, public;');
unlike(slurp_file($node->logfile), qr/WARNING:\ \ (?:detected\ write|problem\ in\ alloc)/x, 'a server that checks its memory finds no fault');
$node->stop;
done_testing();
