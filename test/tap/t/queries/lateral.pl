# LATERAL and correlated subqueries with ORDER BY and LIMIT, or with aggregates, run as top joins and give the rows of their heap twins.
# QUERIES=5000 SEED=7 for more and other random ones (Lateral.pm).
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Lateral qw(lateral_query lateral_change);
use Ways 'ask_in_all_ways';

my $node = new_lake('lateral', jit => 'off', fsync => 'off', log_statement => 'none', max_parallel_workers_per_gather => 0, timezone => 'UTC',
	'bifang.thread_rows_min' => 500, statement_timeout => '10min',
	init => [ extra => [qw(-E UTF8 --locale C.UTF-8)] ]);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = warning; $sql"); }
sub list { my @queries = @_; return 'unnest(ARRAY[' . join(', ', map { "\$q\$$_\$q\$" } @queries) . ']) query'; }

# l.t has deleted rows and live ones, and l.parts has a lake partition and a heap partition. The table big is in the order of time.
# The lake partition has more than 1,000 rows, since a cheap query of a smaller table keeps its generic plan.
sql(<<'SQL');
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.t AS SELECT g AS id, nullif(r % 31, 0) AS k, nullif(r / 7 % 4, 3) AS j, nullif('s' || r / 3 % 23, 's5') AS s, nullif(r / 5 % 40 / 4.0, 1)::numeric(9,2) AS n,
	CASE WHEN g % 37 > 0 THEN timestamp '2026-01-01' + r / 11 % 80 * interval '6 hours' END AS ts,
	nullif(date '2026-01-01' + r / 13 % 20, '2026-01-07') AS day, ('{NaN,-0,0,Infinity,-Infinity,NULL,1.5,2,5,8,11,-3}'::float8[])[r / 17 % 12 + 1] AS f
	FROM generate_series(1, 1200) g, abs(hashint4(g)) r;
CREATE TABLE few AS SELECT id, k + id % 2 * 4 AS k, j, s, n, CASE id WHEN 3 THEN 'infinity' WHEN 4 THEN '-infinity' ELSE ts END ts, day, f FROM h.t WHERE id <= 48;
CREATE TABLE h.parts AS TABLE h.t;
CREATE TABLE h.big AS SELECT g AS id, abs(hashint4(g)) % 50 AS k, g AS at, abs(hashint4(-g)) % 1000 AS v FROM generate_series(1, 60000) g;
SELECT bifang.copy_query('lake', 'l.t', 'SELECT * FROM h.t WHERE id <= 1100'), bifang.copy_query('lake', 'l.old', 'SELECT * FROM h.parts WHERE id < 1020');
SELECT bifang.flush('l.t'), bifang.flush('l.old');
INSERT INTO l.t SELECT * FROM h.t WHERE id > 1100;
DELETE FROM l.t WHERE id % 101 = 0; DELETE FROM h.t WHERE id % 101 = 0;
CREATE TABLE l.parts (LIKE h.parts) PARTITION BY RANGE (id);
ALTER TABLE l.parts ATTACH PARTITION l.old FOR VALUES FROM (0) TO (1020);
CREATE TABLE l.recent PARTITION OF l.parts DEFAULT;
INSERT INTO l.parts SELECT * FROM h.parts WHERE id >= 1020;
CREATE VIEW h.seen WITH (security_barrier) AS SELECT * FROM h.t WHERE id > 50;
CREATE VIEW l.seen WITH (security_barrier) AS SELECT * FROM l.t WHERE id > 50;
CREATE FOREIGN TABLE l.big (id int, k int, at int, v int) SERVER lake;
CREATE INDEX ON h.big (k, at); CREATE INDEX ON h.big (at); CREATE INDEX ON h.big (k, v, id);
CREATE SEQUENCE ticks;
CREATE FUNCTION one_row(n int) RETURNS SETOF int LANGUAGE plpgsql STABLE ROWS 1 AS 'BEGIN RETURN QUERY SELECT generate_series(1, n); END';
CREATE FUNCTION many_rows(n int) RETURNS SETOF int LANGUAGE plpgsql STABLE ROWS 10000000 AS 'BEGIN RETURN NEXT n; END';
CREATE FUNCTION rows_of(schema text, query text) RETURNS SETOF text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	r record;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true), setval('ticks', 1);
	FOR r IN EXECUTE query LOOP
		RETURN NEXT r::text;
	END LOOP;
EXCEPTION WHEN data_exception OR cardinality_violation THEN
	RETURN NEXT SQLERRM;
END $$;
CREATE TABLE h.changed AS SELECT * FROM h.t WHERE id < 100; CREATE TABLE l.changed USING bifang AS TABLE h.changed;
CREATE FUNCTION changed_rows(schema text, statement text) RETURNS text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	n bigint;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true);
	EXECUTE statement;
	GET DIAGNOSTICS n = ROW_COUNT;
	RAISE '% rows, %', n, in_any_order(schema, 'TABLE changed');
EXCEPTION WHEN raise_exception OR data_exception OR cardinality_violation THEN
	RETURN SQLERRM;
END $$;
CREATE FUNCTION in_order(schema text, query text) RETURNS text RETURN (SELECT md5(string_agg(r, ',')) FROM rows_of(schema, query) r);
CREATE FUNCTION in_any_order(schema text, query text) RETURNS text RETURN (SELECT sum(hashtext(r))::text FROM rows_of(schema, query) r);
CREATE FUNCTION plan(query text, options text = 'COSTS off') RETURNS text
	RETURN (SELECT string_agg(r, E'\n') FROM rows_of('l', format('EXPLAIN (%s) %s', options, query)) r);
SQL
sql("INSERT INTO l.big SELECT * FROM h.big WHERE (id - 1) / 10000 = $_; SELECT bifang.flush('l.big')") for 0 .. 5;
sql('ANALYZE');

# The queries give the twins' rows with much and with little memory. Returns those whose plans have no top join.
sub agree
{
	my ($name, $digest, @queries) = @_;
	my $differing = "SELECT 'differs: ' || query FROM twin WHERE $digest('l', query) IS DISTINCT FROM answer;";

	is(sql("CREATE TEMP TABLE twin AS SELECT query, $digest('h', query) answer FROM @{[ list(@queries) ]}; $differing SET work_mem = '64kB'; $differing"), q{}, $name);
	return sql("SELECT query || E'\\n' || plan FROM @{[ list(@queries) ]}, plan(query, 'VERBOSE') WHERE plan !~ 'Vector Top Join' OR plan ~ 'Scan on candidates'");
}

sub joined
{
	my ($name, $digest, @queries) = @_;

	return is(agree($name, $digest, @queries), q{}, 'and they run as top joins');
}

# ---- random queries ----

srand($ENV{SEED} // 1);
my @random = map { lateral_query() } 1 .. $ENV{QUERIES} // 400;

agree('random subqueries give the rows of their twins', 'in_any_order', @random);
is(sql("SELECT query || plan FROM @{[ list(@random) ]}, plan(query) WHERE plan ~ 'Scan on candidates'"), q{}, 'no top join is left to the executor');
cmp_ok(sql("SELECT avg((plan(query) ~ 'Vector Top Join')::int) FROM @{[ list(@random) ]}"), '>', 0.8, 'most of them run as top joins');
ask_in_all_ways($node, queries => \@random, sample => 25, zoned => qr/timestamptz/x,
	settings => 'SET search_path = l, public;', twin => 'SET search_path = h, public;');

my @changes = map { lateral_change() } 1 .. ($ENV{QUERIES} // 400) / 4;

agree('random updates and deletes with subqueries leave the rows of their twins', 'changed_rows', @changes);
cmp_ok(sql("SELECT avg((plan(query) ~ 'Vector Write' AND plan(query) !~ 'SubPlan')::int) FROM @{[ list(@changes) ]}"), '>', 0.8, 'most of them run as joins');
like(sql(q{SELECT plan('DELETE FROM big b USING few o WHERE b.id = (SELECT max(id) FROM t WHERE k = o.k)')}), qr/Hash\ Cond:.*b\.id/x, "another table's subquery can be the key of a join");
agree('a subquery may compare ctids', 'changed_rows', 'DELETE FROM changed o WHERE ctid > (SELECT min(ctid) FROM changed WHERE k = o.k) AND id < 0 OR id > (SELECT min(id) FROM changed WHERE k = o.k)');

# ---- large sides ----

my $as_of = 'SELECT id FROM big WHERE k = o.k AND at < o.at ORDER BY at DESC';
my @large = (
	"SELECT o.id, r.id FROM big o, LATERAL ($as_of LIMIT 1) r",
	"SELECT o.id, r.id FROM big o LEFT JOIN LATERAL ($as_of LIMIT 2 OFFSET 1) r ON true WHERE o.v < 300",
	'SELECT o.id, (SELECT v FROM big WHERE at > o.at ORDER BY at LIMIT 1) FROM big o',
	'SELECT o.id, r.* FROM big o, LATERAL (SELECT id FROM big WHERE k = o.k ORDER BY v, id LIMIT 1) r',
	'SELECT o.id, r.* FROM few o LEFT JOIN LATERAL (SELECT id FROM big WHERE k = o.k ORDER BY v, id LIMIT 3) r ON true');

joined('rows come in the order of the loop, also from the temporary file', 'in_order', @large);
like(sql("SET work_mem = '64kB'; SELECT plan('$large[0]', 'ANALYZE')"), qr/Sort\ Key.*\n.*partitioned.*\n.*Spilled/x, 'two large sides spill');
unlike(sql("SET work_mem = '256kB'; SELECT plan('SELECT count(r) FROM few, LATERAL (SELECT v FROM big WHERE k = few.k ORDER BY v LIMIT 3) r', 'ANALYZE')"),
	qr/Spilled|partitioned/x, 'few keys need little memory');

# ---- wrong estimates ----

# The costs make the table seem large.
sub rows_read
{
	my ($query) = @_;
	my $plan = sql("SET bifang.threads = off; SET cpu_tuple_cost = 5; SET cpu_operator_cost = 1; SELECT plan('$query', 'ANALYZE, TIMING off')");
	my ($rows, $loops) = $plan =~ /Scan\ on\ big\ .*actual\ rows=(\d+)[.0]*\ loops=(\d+)/x;
	my ($groups) = $plan =~ /Read:\ row\ groups=(\d+)/x;

	return "$loops loop, $groups row groups";
}

my $latest = 'LATERAL (SELECT v FROM big WHERE k = 7 AND at <= g ORDER BY at DESC LIMIT 1) r';

is(rows_read("SELECT * FROM many_rows(25000) g, $latest"), '1 loop, 1 row groups', 'one row in place of millions looks its match up');
is(rows_read("SELECT * FROM one_row(60000) g, $latest"), '1 loop, 6 row groups', 'many rows in place of one read the table once');
is(rows_read('SELECT * FROM many_rows(777) g, LATERAL (SELECT v FROM big WHERE id = g ORDER BY v LIMIT 1) r'), '1 loop, 1 row groups', 'a key prunes');
is(rows_read('SELECT * FROM one_row(49) g, LATERAL (SELECT v FROM big WHERE k = g ORDER BY at DESC LIMIT 2) r'), '1 loop, 1 row groups',
	'the last rows of all keys need only the end of the table');
is(rows_read('SELECT (SELECT max(at) FROM big WHERE k = 7 AND at <= g) FROM many_rows(25000) g'), '1 loop, 1 row groups', 'so does a maximum');
is(rows_read("SELECT * FROM (VALUES (25000)) v (g), $latest"), '1 loop, 1 row groups', 'a constant prunes as it did');

like(sql(q{SELECT plan('UPDATE changed o SET j = j + 0 * (SELECT count(*) FROM big WHERE k = o.k AND at < o.id) WHERE id = 5', 'ANALYZE')}),
	qr/Scan\ on\ big\ .*actual.*rows=1\d{3}\b/x, 'an UPDATE of one row reads the rows of one key');

# ---- places ----

my $newest = 'SELECT id FROM t WHERE k = o.k ORDER BY ts DESC, id';

joined('any expression can stand beside a top join', 'in_any_order',
	"SELECT o, r, (SELECT count(*) FROM few WHERE id < r.id) FROM few o, LATERAL ($newest LIMIT 2) r",
	"SELECT nextval('ticks') > 0, r.id FROM few o, LATERAL ($newest LIMIT 2) r",
	"SELECT pg_typeof(x), x FROM (SELECT (SELECT (n / 3)::numeric(6,1) FROM t WHERE k = o.k ORDER BY id LIMIT 1) x FROM few o) s",
	"SELECT a.id, b.id FROM few o, LATERAL ($newest LIMIT 2) a, LATERAL (SELECT id FROM t WHERE j = o.j AND id < a.id ORDER BY id DESC LIMIT 1) b",
	"SELECT g, r.id FROM generate_series(1, 900, 100) g, few o, LATERAL (SELECT id FROM t WHERE k = o.k AND id <= g + 1 ORDER BY id DESC LIMIT 1) r",
	"WITH c AS MATERIALIZED (TABLE t) SELECT r.id FROM few o, LATERAL (SELECT id FROM c WHERE k = o.k ORDER BY id LIMIT 2) r",
	"SELECT o.id, r.id FROM t o, LATERAL (SELECT id FROM few WHERE k = o.k AND ts <= o.ts ORDER BY ts DESC, id LIMIT 1) r",
	"SELECT o.id, r.* FROM few o LEFT JOIN LATERAL (SELECT id FROM t WHERE k = o.k AND ts BETWEEN o.ts - interval '1 day' AND o.ts ORDER BY ts DESC, id LIMIT 2) r ON true",
	"SELECT o.id, r.* FROM few o, LATERAL (SELECT id FROM t WHERE id < o.id + 9 AND id > o.id ORDER BY id LIMIT 9 OFFSET 1) r",
	"SELECT o.id, ARRAY($newest LIMIT 3), ARRAY(SELECT s FROM t WHERE s = o.s AND k = o.k::bigint ORDER BY id LIMIT 2 OFFSET 1) FROM few o",
	q{SELECT o.id, (SELECT sum(n) FROM t WHERE k = o.k AND ts >= o.day + 3), (SELECT count(*) FROM t WHERE ts < o.ts - interval '1 day') FROM few o},
	"SELECT o.id FROM few o ORDER BY ($newest LIMIT 1), 1",
	"SELECT ($newest LIMIT 1), count(*) FROM few o GROUP BY 1",
	"SELECT g, (SELECT sum(r.id) FROM few o, LATERAL ($newest LIMIT 2) r WHERE o.j = g) FROM generate_series(0, 3) g",
	"SELECT count(*) FROM (SELECT r.id FROM t o, LATERAL ($newest LIMIT 2) r OFFSET 0) s JOIN few p ON p.id = s.id",
	'SELECT o.id, (SELECT t FROM t WHERE k = o.k ORDER BY id LIMIT 1) FROM few o',
	'SELECT o.id, r.* FROM few o LEFT JOIN LATERAL (SELECT to_jsonb(t) FROM t WHERE k = o.k AND id <= o.id ORDER BY id DESC LIMIT 2) r ON true',
	"SELECT o.id, r.id FROM few o, LATERAL ($newest LIMIT 2) r ORDER BY 2 DESC, 1 LIMIT 5");
joined('a value is NULL without a row, also where the key has a value for NULL', 'in_any_order',
	'SELECT o.id, (SELECT 1 FROM t WHERE coalesce(k, 0) = o.k ORDER BY id LIMIT 1) FROM few o',
	q{SELECT o.id, (SELECT coalesce(s, 'none') FROM t WHERE CASE WHEN k > 0 THEN k ELSE 0 END > o.k ORDER BY id LIMIT 1) FROM few o});
joined('a result can have the GROUPING of an outer query', 'in_any_order',
	map { "SELECT o.j, ($_) FROM few o GROUP BY ROLLUP (1)" }
	'SELECT sum(r.n) FROM few p, LATERAL (SELECT count(*) + grouping(o.j) AS n FROM t WHERE k = p.k) r',
	'SELECT sum(p.id + (SELECT id + grouping(o.j) FROM t WHERE k = p.k ORDER BY t.id LIMIT 1)) FROM few p');
is(sql(<<"SQL"), 'numeric(6,1)', 'a value keeps its type');
CREATE TABLE typed AS SELECT (SELECT (n / 3)::numeric(6,1) FROM l.t WHERE k = o.k ORDER BY id LIMIT 1) x FROM few o;
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'typed'::regclass AND attnum = 1;
SQL

my $view = "(SELECT id, k, (SELECT s FROM t WHERE k = o.k ORDER BY id LIMIT 1) s, (SELECT sum(n) FROM t WHERE k = o.k) n, nextval('ticks') FROM few o)";

agree('a view has the results that are read in any way', 'in_any_order', "SELECT count(s), currval('ticks') FROM (SELECT * FROM $view a) b", "SELECT v FROM $view v",
	"SELECT pair FROM ((SELECT s, n AS total FROM $view a) v JOIN few USING (s)) pair", "SELECT s FROM $view v FULL JOIN few USING (s)",
	"SELECT (SELECT count(*) FROM few WHERE s = v.s), x FROM $view v, LATERAL (SELECT v.n OFFSET 0) r (x)", "SELECT id FROM $view v ORDER BY s, id LIMIT 9");
is(sql(q{CREATE ROLE reader; GRANT USAGE ON SCHEMA l TO reader; GRANT SELECT ON few TO reader; GRANT SELECT (id, k) ON l.t TO reader; SET ROLE reader;
	SELECT count(first) FROM (SELECT (SELECT min(id) FROM l.t WHERE k = o.k) AS first, (SELECT s FROM l.t WHERE k = o.k ORDER BY id LIMIT 1) FROM few o) v}),
	sql('SELECT count(*) FROM few WHERE k IN (SELECT k FROM h.t)'), 'a subquery that nobody reads needs no privilege');

my $hidden = 'SELECT id, (SELECT s FROM l.t WHERE k = o.k ORDER BY id LIMIT 1) FROM few o';

is(sql("SET ROLE reader; WITH v AS ($hidden) SELECT count(id) FROM v; SELECT count(id) FROM ($hidden) v FULL JOIN few USING (id)"), "48\n48", '... also in WITH and in a full join');
is(sql("PREPARE q AS WITH v AS ($hidden) SELECT count(id) FROM v; EXECUTE q; SET ROLE reader; EXECUTE q"), "48\n48", '... and with a plan that another role has made');
like((outcome($node, "SET ROLE reader; $hidden"))[2], qr/permission\ denied/x, 'one that is read needs it');
like(sql('SET ROLE reader; EXPLAIN ' . $hidden =~ s/SELECT\ s/SELECT id/rx), qr/Top\ Join/x, 'privileges on columns are enough for a top join');

agree('no expression fails for a row that the subquery would not have met', 'in_any_order',
	'SELECT r.* FROM (VALUES (1.5), (2)) o (n), LATERAL (SELECT id FROM t WHERE n = o.n ORDER BY 1 / (n - 3), id LIMIT 1) r',
	'SELECT r.* FROM (VALUES (1), (2)) o (n), LATERAL (SELECT 1 / (n - 3) FROM t WHERE n = o.n ORDER BY id LIMIT 1) r',
	'SELECT r.* FROM (VALUES (1), (2)) o (n), LATERAL (SELECT sum(1 / (n - 3)) FROM t WHERE n = o.n) r',
	'SELECT r.* FROM (VALUES (1), (99)) o (k), LATERAL (SELECT id FROM t WHERE k = o.k AND id < 9000 / (99 - o.k) + 0 * j ORDER BY id LIMIT 1) r',
	'SELECT r.* FROM (VALUES (1, 1), (99, 0)) o (k, m), LATERAL (SELECT id FROM t WHERE k = o.k AND day < make_date(2027, o.m, 1) ORDER BY id LIMIT 1) r',
	'SELECT CASE WHEN o.j > 0 THEN (SELECT id FROM t WHERE k = 9 / o.j ORDER BY id LIMIT 1) END FROM few o',
	'SELECT CASE WHEN o.k <> 3 THEN (SELECT 1 / (k - 3) FROM t WHERE k = o.k ORDER BY id LIMIT 1) END FROM few o',
	'SELECT r.* FROM (VALUES (98), (99)) o (k) LEFT JOIN LATERAL (SELECT 1 / (o.k - 99) FROM t WHERE k = o.k ORDER BY id LIMIT 1) r ON true',
	'SELECT (SELECT 1 / (o.k - 99) FROM t WHERE k = o.k ORDER BY id LIMIT 1) FROM (VALUES (98), (99)) o (k)');

my $bounded = 'SELECT r.id FROM (SELECT k, (SELECT max(ts) FROM few) ts FROM few) o, LATERAL (SELECT id FROM t WHERE k = o.k AND ts < o.ts ORDER BY ts DESC, id LIMIT 1) r';
my @loops = (
	(map { "SELECT r.id FROM few o, LATERAL ($newest $_) r" } 'LIMIT 0', 'LIMIT NULL', 'LIMIT -1', 'LIMIT o.j', 'LIMIT 5000', 'OFFSET 2', 'LIMIT 1 OFFSET -1'),
	"SELECT ($newest LIMIT 2) FROM few o",
	'SELECT (SELECT id FROM (SELECT * FROM t ORDER BY id DESC) s WHERE k = o.k LIMIT 1) FROM few o',
	'SELECT r.* FROM t o, LATERAL (SELECT sum(n::float8) FROM (VALUES (1, 1), (-1, 1e400)) v (k, n) WHERE k = o.k) r',
	'SELECT r.id FROM few o, LATERAL (SELECT id FROM t WHERE k = o.k ORDER BY j FETCH FIRST 2 ROWS WITH TIES) r',
	"SELECT count(*), currval('ticks') FROM few o, LATERAL (SELECT nextval('ticks') FROM t WHERE k = o.k ORDER BY id LIMIT 2) r",
	"SELECT r.id FROM few o, LATERAL ($newest LIMIT 1) r FOR UPDATE OF o",
	'SELECT r.id FROM few o, LATERAL (SELECT DISTINCT j AS id FROM t WHERE k = o.k ORDER BY 1 LIMIT 2) r',
	"SELECT z.id FROM (SELECT r.id FROM few o, LATERAL ($newest LIMIT 1) r) z JOIN h.t p ON p.id = z.id FOR UPDATE OF p",
	"SELECT r.id FROM few o LEFT JOIN LATERAL ($newest LIMIT 1) r ON r.id > (SELECT count(*) FROM few p WHERE p.id < o.k * r.id)",
	'SELECT r.* FROM few o, LATERAL (SELECT count(*) FROM t WHERE k = o.k HAVING count(*) > 38) r',
	'SELECT r.* FROM few o, LATERAL (SELECT count(DISTINCT j) FROM t WHERE k = o.k AND id < o.id) r');

agree('other subqueries give their rows and errors too', 'in_any_order', @loops, $bounded);
is(sql("SELECT query FROM @{[ list(@loops) ]} WHERE plan(query) ~ 'Top Join|candidates'"), q{}, 'and stay loops');
like(sql("SELECT plan('$bounded')"), qr/Vector\ Top\ Join/x, 'a bound from an uncorrelated subquery allows a top join');
unlike(sql("SET bifang.enable_run_constants = off; SELECT plan('$bounded')"), qr/Top\ Join|candidates/x, '... but only as a constant');
is(sql("SET bifang.$_ = off; SELECT plan('$large[0]') ~ 'Top Join|candidates'"), 'f', "bifang.$_ switches top joins off") for qw(subquery_joins vector_joins vector_aggregates vector_join_rows);

SKIP:
{
	skip 'the server has no ICU', 1 if !sql(q{SELECT count(*) FROM pg_collation WHERE collname = 'und-x-icu'});
	sql(q{CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
		CREATE TABLE h.cased AS SELECT id, (CASE id % 2 WHEN 0 THEN upper(s) ELSE s END) COLLATE blind AS s FROM h.t;
		CREATE FOREIGN TABLE l.cased (id int, s text COLLATE blind) SERVER lake; INSERT INTO l.cased TABLE h.cased; ANALYZE l.cased});
	agree("a comparison's collation holds against the column's", 'in_any_order',
		map { "SELECT o.id, $_ FROM cased o" =~ s/SAME/cased WHERE s = o.s COLLATE "C"/rx }
		'(SELECT count(*) FROM SAME AND id < o.id)', 'ARRAY(SELECT id FROM SAME ORDER BY id LIMIT 2)', '(SELECT id FROM SAME ORDER BY id LIMIT 1)');
}

my $as_of_each = 'SELECT o.id, r.id AS found FROM big o LEFT JOIN LATERAL (' . $as_of . ' LIMIT 1) r ON true';
for my $change ("UPDATE big b SET v = x.found FROM ($as_of_each) x WHERE x.id = b.id", "DELETE FROM big b USING ($as_of_each) x WHERE x.found = b.id AND x.id % 3 = 0")
{
	my $run = "BEGIN; $change; SELECT count(*), sum(hashtext(b::text)) FROM big b; ROLLBACK";

	is(sql("SET search_path = l, public; $run"), sql("SET search_path = h, public; $run"), $change =~ s/\ .*//rx . ' finds its rows by an as-of join');
	like(sql("SELECT plan('$change')"), qr/Vector\ Top\ Join/x, '... which is a top join');
}

my $prepared = "PREPARE q (int) AS SELECT sum(r.id) FROM few o, LATERAL ($newest LIMIT \$1) r;";
my $runs = 'EXECUTE q(1); EXECUTE q(3); EXECUTE q(0); EXECUTE q(NULL);';

is(sql("SET search_path = l, public; SET plan_cache_mode = $_; $prepared $runs"), sql("SET search_path = h, public; $prepared $runs"), "a parameter as the limit, with $_")
	for qw(force_custom_plan force_generic_plan);
like(sql("SET search_path = l, public; $prepared EXPLAIN EXECUTE q(3)"), qr/Top\ Join/x, 'a custom plan has the top join');

my $cached = "PREPARE q AS SELECT sum(r.id) FROM few o, LATERAL ($newest LIMIT 2) r; EXECUTE q; SET bifang.vector_aggregates = off; EXECUTE q;";
my $scrolled = "BEGIN; DECLARE c SCROLL CURSOR FOR SELECT o.id, r.id FROM few o, LATERAL ($newest LIMIT 2) r; FETCH 5 c; FETCH BACKWARD 3 c; FETCH LAST c;";

is(sql("SET search_path = l, public; $cached"), sql("SET search_path = h, public; $cached"), 'the executor can run a plan that was made for a top join');
is(sql("SET search_path = l, public; $scrolled"), sql("SET search_path = h, public; $scrolled"), 'a cursor scrolls');

my $for_each = "SELECT o.k, ($newest LIMIT 1) FROM generate_series(1, 40) o (k)";
my $rewound = "BEGIN; DECLARE c CURSOR FOR $for_each; FETCH 5 c; FETCH BACKWARD 3 c; MOVE ABSOLUTE 0 c; FETCH ALL c;";

is(sql("SET search_path = l, public; $rewound"), sql("SET search_path = h, public; $rewound"), 'a cursor that goes back without SCROLL on the heap does so here too');
like(sql("SET search_path = l, public; EXPLAIN DECLARE c CURSOR FOR $for_each"), qr/Top\ Join/x, '... and keeps its top join');

$node->stop;
done_testing();
