# Random queries that repeat an expression or guard one (Repeats.pm) give the rows of their heap twins, and fail only where those do.
# QUERIES=100000 SEED=7 for more and others.
use strict;
use warnings;
use List::Util 'min';
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Queries qw(columns rows);
use Repeats 'repeating_query';
use Ways 'ask_in_all_ways';

my $n = $ENV{QUERIES} // 2000;
my $seed = $ENV{SEED} // 1;
my $chunk = 250;
my $node = new_lake('repeats', jit => 'off', fsync => 'off', log_statement => 'none', restart_after_crash => 'on', 'bifang.thread_rows_min' => 0,
	init => [ extra => [qw(-E UTF8 --locale C.UTF-8)] ]);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = warning; SET client_encoding = UTF8; $sql"); }

sql('CREATE SCHEMA h; CREATE SCHEMA l; CREATE TABLE h.facts (' . columns() . '); INSERT INTO h.facts ' . rows(1, 1400));
sql(<<'SQL');
CREATE TABLE h.notes AS SELECT 2 * g AS fact, (g % 40 / 4.0)::numeric(8,2) AS amount, g % 5 AS parts, CASE WHEN g % 50 = 0 THEN 'n/a' ELSE g::text END AS ref
	FROM generate_series(1, 800) g;
CREATE INDEX ON h.notes (fact);
CREATE TABLE labels (label_id int PRIMARY KEY, label text);
INSERT INTO labels SELECT g, 'label ' || g % 3 FROM generate_series(-2, 5) g;
SELECT FROM unnest('{facts,notes}'::text[]) t, bifang.copy_table('lake', 'l.' || t, ('h.' || t)::regclass);
SELECT FROM bifang.flush('l.facts'), bifang.flush('l.notes') f;
CREATE FUNCTION checked(x anyelement) RETURNS anyelement LANGUAGE plpgsql AS 'BEGIN RETURN x; END';
CREATE FUNCTION checked(x text) RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN x || '!'; END$$;
CREATE FUNCTION costly(x text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN lower(x); END';
CREATE FUNCTION answer(schema text, query text) RETURNS text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	result text;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true);
	EXECUTE format('WITH q AS MATERIALIZED (%s) SELECT count(*) || '' rows, '' || coalesce(sum(hashtext(q::text)), 0) FROM q', query) INTO result;
	RETURN result;
EXCEPTION WHEN OTHERS THEN
	RETURN 'error ' || sqlerrm;
END $$;
CREATE FUNCTION with_value(query text, key text, id int) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	value text;
BEGIN
	EXECUTE format('SELECT quote_nullable(k) || ''::'' || pg_typeof(k) FROM (SELECT %s AS k FROM h.facts WHERE id = %s) o', key, id) INTO value;
	RETURN replace(query, 'VALUE', value);
EXCEPTION WHEN data_exception THEN
	RETURN replace(query, 'VALUE', 'NULL');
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
sql("INSERT INTO $_.facts " . rows(1401, 1490) . "; DELETE FROM $_.facts WHERE id % 101 = 0") for qw(h l);
sql('ANALYZE');

# Dear operators make vectors pay for so few rows. The twins always get the default plans.
my @settings = ('SET cpu_operator_cost = 0.5; SET enable_nestloop = off; SET max_parallel_workers_per_gather = 0;', q{},
	q{SET cpu_operator_cost = 0.1; SET parallel_setup_cost = 1e12; SET work_mem = '64kB';}, 'SET cpu_tuple_cost = 0.2;');

srand $seed;
for (my $first = 0; $first < $n; $first += $chunk)    ## no critic (ProhibitCStyleForLoops)
{
	my $values = join ', ', map { sprintf '(%d, $q$%s$q$, $q$%s$q$)', $_, repeating_query() } $first .. min($first + $chunk, $n) - 1;
	my ($rc, undef, $err) = outcome($node, <<"SQL", timeout => 1800);
SET client_encoding = UTF8;
CREATE TEMP TABLE asked AS SELECT number, query, answer('h', query) AS expected
	FROM (VALUES $values) v (number, template, key), with_value(template, key, number % 100 + 1) query;
$settings[ $first / $chunk % @settings ]
INSERT INTO results SELECT *, answer('l', query), CASE WHEN number < 2000 THEN plan(query) END FROM asked WHERE expected !~ '^error';
SQL
	next if $rc == 0;
	fail("the queries from $first on end (seed $seed)");
	diag($err);
	$node->poll_query_until('postgres', 'SELECT true');
}

# Another order of joins or conditions may meet a key that overflows in a row which the twin's plan rules out first.
my $excused = q{got ~ '^error .*(out of range|overflow|division by zero|square root|cannot convert)' AND query ~ '(GROUP|ORDER|PARTITION) BY|DISTINCT' AND query ~ 'JOIN|LIMIT|SELECT ''' };
is(sql("SELECT number, query, expected, got FROM results WHERE got <> expected AND NOT ($excused) ORDER BY length(query) LIMIT " . ($ENV{SHOWN} // 5)), q{},
	"all queries give the twins' rows (seed $seed)");
diag(sql("SELECT count(*) FILTER (WHERE got = expected) || ' queries agree, and ' || count(*) FILTER (WHERE got <> expected) || ' do not' FROM results")) if $ENV{QUERIES};
diag($_) for split /\n/x, sql("SELECT 'excused:', number, query, got FROM results WHERE got <> expected AND $excused");
cmp_ok(sql('SELECT count(*) FROM results WHERE got = expected'), '>', 0.8 * $n, 'most queries have an answer');
for ([ 'Vector Aggregate', 400 ], [ 'Vector Join', 150 ], [ 'Vector Sort', 100 ], [ 'Vector Window', 5 ], [ '"Anti"', 1 ])
{
	cmp_ok(sql("SELECT count(*) FROM results WHERE plan ~ '$_->[0]'"), '>=', $_->[1], "some plans have $_->[0]");
}
# Beside a volatile function, a stable one is no constant.
ask_in_all_ways($node, queries => [ split /;\n?/x, sql(q{SELECT query || ';' FROM results WHERE query !~ 'checked' ORDER BY number}) ], sample => 40,
	settings => "SET search_path = l, public; $settings[0]", twin => 'SET search_path = h, public;', zoned => qr/to_char/);
$node->stop;
done_testing();
