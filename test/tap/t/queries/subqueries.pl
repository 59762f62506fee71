# Subqueries that are planned as joins give what heap twins give, for which the server's own plans run, and raise no new errors.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('subqueries', fsync => 'off', log_statement => 'none', jit => 'off');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = warning; $sql"); }

# Some k of `o` have no row in `t`, some have only NULLs in v, some have no NULL, and some have both.
sql(<<'SQL');
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.o AS SELECT g AS id, nullif(g % 17, 3) AS k, nullif(g % 7, 5) AS v, 'n' || g % 5 AS name, timestamp '2026-01-01' + g * interval '9 h' AS ts
	FROM generate_series(1, 200) g;
CREATE TABLE h.t AS SELECT g AS id, nullif(g % 13, 1)::bigint AS k, CASE WHEN g % 13 <> 4 AND (g % 13 > 6 OR g % 3 > 0) THEN g % 4 END AS v,
	(g % 50 / 4.0)::numeric(8,2) AS price, 'n' || g % 3 AS name, timestamp '2026-01-09' + g * interval '3 h' AS ts FROM generate_series(1, 300) g;
SELECT FROM unnest('{o,t}'::text[]) t, bifang.copy_table('lake', 'l.' || t, ('h.' || t)::regclass);
SELECT FROM bifang.flush('l.t');
CREATE TABLE h.parts AS TABLE h.t;
CREATE TABLE l.parts (LIKE h.t) PARTITION BY RANGE (id);
CREATE TABLE l.hot PARTITION OF l.parts DEFAULT;
CREATE TABLE l.old PARTITION OF l.parts FOR VALUES FROM (0) TO (250) PARTITION BY RANGE (id);
CREATE FOREIGN TABLE l.cold PARTITION OF l.old DEFAULT SERVER lake;
INSERT INTO l.parts TABLE h.t;
CREATE FOREIGN TABLE keyed (id int, v int) SERVER lake OPTIONS (primary_key 'id');
CREATE TABLE plain AS TABLE h.t;
CREATE TABLE indexed AS TABLE h.t; CREATE INDEX ON indexed (id);
CREATE TABLE tiny AS SELECT 1 AS k;
CREATE TABLE secret AS TABLE h.t;
CREATE TABLE guarded AS TABLE h.t; ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON guarded USING (v > 1);
CREATE TABLE divided AS TABLE h.t; ALTER TABLE divided ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON divided USING (9 / (k - 2) > 1);
CREATE ROLE analyst; GRANT USAGE ON SCHEMA h, l TO analyst; GRANT SELECT ON ALL TABLES IN SCHEMA h, l, public TO analyst;
REVOKE ALL ON secret FROM analyst;
CREATE FUNCTION answer(schema text, query text) RETURNS text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	result text;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true);
	EXECUTE format('WITH q AS MATERIALIZED (%s) SELECT count(*) || '' '' || sum(hashtext(q::text)) FROM q', query) INTO result;
	RETURN result;
EXCEPTION WHEN data_exception THEN
	RETURN schema || ': ' || SQLERRM;
END $$;
CREATE FUNCTION plan(query text) RETURNS text LANGUAGE plpgsql SET search_path = l, public AS $$
DECLARE
	result text;
BEGIN
	EXECUTE 'EXPLAIN (VERBOSE, FORMAT yaml) ' || query INTO result;
	RETURN result;
END $$;
CREATE FUNCTION planned() RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$BEGIN RAISE WARNING 'planned'; RETURN 1; END$$;
SQL

# The queries have rows, which are those of the twins. Our plans have a SubPlan only if it is `kept`.
sub agree
{
	my ($name, $kept, @queries) = @_;
	my $all = join ', ', map { "\$q\$$_\$q\$" } @queries;

	is(sql(<<"SQL"), q{}, $name);
SET ROLE analyst;
CREATE TEMP TABLE asked AS SELECT query, answer('h', query) AS twin, answer('l', query) AS ours FROM unnest(ARRAY[$all]) query;
SELECT 'differs', * FROM asked WHERE (twin = ours) IS NOT TRUE;
SELECT 'other plan', query FROM asked WHERE plan(query) ~ '"SubPlan"' <> '$kept';
SQL
	return;
}

sub joined { my ($name, @queries) = @_; return agree($name, 0, @queries); }
sub kept { my ($name, @queries) = @_; return agree($name, 1, @queries); }

my $totals = 'SELECT k, v, sum(price) AS price FROM t GROUP BY k, v';
joined('aggregates over CTEs',
	"WITH c AS ($totals) SELECT * FROM c a WHERE price > (SELECT 1.1 * avg(price) FROM c b WHERE b.k = a.k) ORDER BY 1, 2 LIMIT 9",
	"WITH c AS ($totals), d AS (TABLE c) SELECT id, (SELECT max(price) FROM d WHERE d.k = x.k) FROM (TABLE o) x",
	'WITH c AS MATERIALIZED (TABLE t) SELECT * FROM (SELECT id, (SELECT count(v) FROM c WHERE c.k = o.k) FROM o OFFSET 0) x',
	'WITH c AS (SELECT k, v, sum(price) / count(*) AS m FROM t GROUP BY 1, 2) SELECT k, v FROM c a WHERE m = (SELECT max(m) FROM c b WHERE b.k = a.k)');
joined('aggregates over other sources', map { "SELECT id, (SELECT sum(price) FROM $_ x WHERE x.k = o.k) FROM o WHERE v < 4" }
	'parts', 'plain', 'guarded', "($totals)", '(TABLE t UNION ALL TABLE parts)', '(SELECT k, price FROM t EXCEPT SELECT k, price FROM t WHERE v = 1)',
	'(SELECT * FROM (SELECT *, rank() OVER (PARTITION BY k ORDER BY ts) r FROM t) w WHERE r < 4)',
	'(SELECT * FROM t WHERE v IN (SELECT k FROM tiny) AND price > (SELECT avg(price) FROM t))');
joined('correlations', map { "SELECT id, (SELECT count(*) FROM $_) FROM o" }
	't WHERE (t.k = o.k AND v = 1) OR (price > 9 AND t.k = o.k AND v = 2)', 't WHERE o.k = t.k AND t.name = o.name AND o.v > 2',
	't WHERE t.ts::date = o.ts::date', q{t WHERE date_trunc('week', t.ts) = date_trunc('week', o.ts) AND t.ts > date '2026-01-20'},
	't WHERE t.name = o.name COLLATE "C"', 't JOIN plain p ON p.id = t.id AND p.k = o.k');
joined('a variance', 'SELECT id, (SELECT var_pop(v) FROM t WHERE t.k = o.k) FROM o');
joined('an aggregate in the condition of a join', 'SELECT o.id, t.id FROM o JOIN t ON t.k = o.k AND t.ts = (SELECT max(ts) FROM t u WHERE u.k = o.k)');

my @tests = ('EXISTS (SELECT FROM t WHERE t.k = o.k AND price > 11)', 'NOT EXISTS (SELECT 1 FROM parts p WHERE p.k = o.k AND p.v = o.v LIMIT 1)',
	(map { ("v IN ($_)", "v NOT IN ($_)") } 'SELECT v FROM t', 'SELECT v FROM t WHERE v > 1', 'SELECT v FROM t WHERE id < 0',
		'SELECT DISTINCT v FROM t WHERE t.k = o.k', 'SELECT max(v) FROM plain GROUP BY k HAVING count(*) > 3'));
joined('EXISTS and IN as results', map { "SELECT id, $_ FROM o" } @tests);
joined('under OR', map { "SELECT id FROM o WHERE id < 150 AND ($_ OR name = 'n1')" } @tests, '(k, v) IN (SELECT k, v FROM t)');
joined('in CASE', map { "SELECT id, CASE WHEN $_ THEN 1 WHEN NOT $_ THEN 2 END FROM o" } @tests);
joined('in aggregates', map { "SELECT name, count(*) FILTER (WHERE $_), sum(($_)::int) FROM o GROUP BY 1 HAVING count($_) >= 0" } @tests);
joined('as keys', map { "SELECT $_, count(*) FROM o GROUP BY 1" } @tests, '(SELECT count(*) FROM t WHERE t.k = o.k)');
joined('correlated IN and NOT IN as conditions', map { "SELECT id FROM o WHERE v $_ (SELECT v FROM t WHERE t.k = o.k AND o.id > 9)" } 'IN', 'NOT IN');
joined('behind outer joins, in lists and in one another',
	'SELECT o.id, t.id, o.v IN (SELECT v FROM t u WHERE u.k = t.k) FROM o FULL JOIN t ON t.id = o.id + 150',
	'WITH c AS (SELECT v FROM t WHERE v > 1) SELECT id, v NOT IN (TABLE c), k IN (TABLE c) FROM o',
	'SELECT id, k IN (SELECT k FROM t WHERE v NOT IN (SELECT k FROM tiny)) FROM o',
	'SELECT id, (SELECT max(v) FROM t WHERE t.k = o.k) IN (SELECT v FROM t WHERE v < 3) FROM o');
joined('an OR keeps the guards in its branches', 'SELECT id FROM o WHERE (EXISTS (SELECT FROM t WHERE t.k = o.k) AND 99 / (k - 15) < -9) OR k = 14');

kept('a subquery stays if it can fail for other keys', map { "SELECT id FROM o WHERE k = 5 AND (id = 5 OR $_)" }
	'v IN (SELECT v FROM t WHERE t.k = o.k AND 9 / (t.k - 2) > 0)', 'v IN (SELECT 9 / (t.k - 2) FROM t WHERE t.k = o.k)',
	'(SELECT count(*) FROM divided d WHERE d.k = o.k) > 0', 'EXISTS (SELECT FROM t WHERE t.k = o.k AND t.v = 9 / (o.k - 2))',
	map { "(SELECT max(x) FROM ($_) u WHERE u.k = o.k) > 0" } 'SELECT k, id AS x FROM t UNION ALL SELECT k, 9 / (k - 2) FROM t',
	'SELECT k, 9 / (max(k) - 2) AS x FROM t GROUP BY k', 'WITH c AS (SELECT k, 9 / (k - 2) AS x FROM t) TABLE c');
kept('or if it might never run', 'SELECT id FROM o WHERE id > 0 OR v IN (SELECT 1 FROM t WHERE 9 / (k - 2) > 0)',
	'WITH c AS MATERIALIZED (SELECT k, 9 / (k - 2) AS x FROM t) SELECT id FROM o WHERE id > 0 OR EXISTS (SELECT FROM c WHERE c.k = o.k)');
kept('or means something else', map { "SELECT id, $_ FROM o" } 'EXISTS (SELECT FROM t WHERE t.k = o.k AND random() < 2)',
	'EXISTS (SELECT FROM t WHERE t.k = o.k LIMIT 0)', 'EXISTS (SELECT max(v) FROM t WHERE t.k = o.k)', 'EXISTS (SELECT FROM t WHERE t.k = o.k OR t.v = o.v)',
	'(k, v) IN (SELECT k, v FROM t)', 'v IN (SELECT v FROM t WHERE t.k = o.k ORDER BY id LIMIT 1)', 'v IN (SELECT v FROM guarded)',
	'(SELECT count(t.id) FROM tiny LEFT JOIN t ON t.k = o.k)');
kept('or stands in the condition of an outer join', 'SELECT o.id, t.id FROM o LEFT JOIN t ON t.id = o.id AND t.v = (SELECT max(v) FROM t u WHERE u.k = o.k)',
	'SELECT o.id, t.id FROM o LEFT JOIN (t JOIN tiny ON t.v = (SELECT max(v) FROM t u WHERE u.k = t.k)) ON t.id = o.id');
kept('or reads none of our tables', 'SELECT id, (SELECT sum(price) FROM plain x WHERE x.k = p.k), v IN (SELECT v FROM plain) FROM plain p');

like((outcome($node, 'SET ROLE analyst; SELECT id FROM (SELECT id, EXISTS (SELECT FROM secret s WHERE s.k = o.k) AS e FROM l.o) x WHERE e OR id = 1'))[2],
	qr/permission\ denied\ for\ table\ secret/x, 'a joined subquery needs its privileges');
like(sql("SET bifang.subquery_joins = off; SELECT plan('SELECT $tests[0] FROM o')"), qr/SubPlan/x, 'the setting switches the joins off');

# The planner calls planned() once for each form.
for ([ 1, 't x WHERE x.k = o.k) FROM o' ], [ 1, 't x WHERE x.k = o.k) FROM o ORDER BY 2 LIMIT 3' ], [ 1, 'indexed x WHERE x.k = o.k) FROM o' ],
	[ 1, 'keyed x WHERE x.v = o.v) FROM o' ], [ 2, 'keyed x WHERE x.id = o.id) FROM o' ], [ 2, '(TABLE indexed) x WHERE x.id = o.id) FROM o' ],
	[ 2, 't x WHERE x.k = o.k) FROM o LIMIT 3' ], [ 2, 't x WHERE x.k = o.k) FROM tiny o' ])
{
	my ($times, $rest) = @$_;
	my $said = ($node->psql('postgres', "SET search_path = l, public; EXPLAIN SELECT planned(), (SELECT max(v) FROM $rest"))[2];

	is(scalar(() = $said =~ /WARNING:\s+planned/gx), $times, "forms that are planned for $rest");
}
$node->stop;
done_testing();
