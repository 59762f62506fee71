# Parameters, stable functions and uncorrelated subqueries become constants for a run, and that changes neither a result nor who sees what.
# ways.pl compares the work of whole dashboards.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('run_constants', fsync => 'off', jit => 'off', timezone => 'UTC');

sub output_of { my ($sql) = @_; my (undef, $out, $err) = $node->psql('postgres', "SET app.tz = 'Asia/Tokyo'; $sql"); return $out . $err =~ s/\A.*(?=ERROR)//rsx; }
sub plan_of { my ($query, $before) = @_; return output_of(($before // q{}) . 'EXPLAIN (ANALYZE, VERBOSE, COSTS off, TIMING off) ' . $query =~ s/@/l/grx); }

sub like_the_heap
{
	my ($sql, $name) = @_;
	my $expected = output_of($sql =~ s/@/h/grx);

	unlike($expected, qr/syntax|exist/x, 'the statement is valid') if $expected =~ /ERROR/x;
	return is(output_of($sql =~ s/@/l/grx), $expected, $name // $sql);
}

$node->safe_psql('postgres', <<'SQL');
CREATE TABLE h AS SELECT g AS id, g % 100 AS k, timestamptz '2026-01-01' + g * interval '1 min' AS ts FROM generate_series(1, 20000) g;
CREATE FOREIGN TABLE l (id int, k int, ts timestamptz) SERVER lake OPTIONS (primary_key 'id');
INSERT INTO l TABLE h; SELECT bifang.flush('l');
CREATE TABLE prefs AS SELECT 'Asia/Tokyo' AS tz, 0 AS zero;
CREATE FUNCTION zone() RETURNS text STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT tz FROM prefs); END';
CREATE FUNCTION local_day(timestamptz) RETURNS date STABLE RETURN ($1 AT TIME ZONE current_setting('app.tz'))::date;
CREATE FUNCTION days_l() RETURNS TABLE (day date, n bigint) STABLE LANGUAGE sql AS 'SELECT local_day(ts), count(*) FROM l GROUP BY 1';
CREATE FUNCTION days_h() RETURNS TABLE (day date, n bigint) STABLE LANGUAGE sql AS 'SELECT local_day(ts), count(*) FROM h GROUP BY 1';
CREATE FUNCTION drawn(x float8 DEFAULT random()) RETURNS float8 STABLE LANGUAGE plpgsql AS 'BEGIN RETURN x; END';
ANALYZE h, l, prefs;
SQL

# A query, and the constant that its plan has.
my $by_day = 'SELECT (ts AT TIME ZONE %s)::date, count(*) FROM @ GROUP BY 1 ORDER BY 1';
for my $case (
	(map { [ sprintf($by_day, $_), 'Tokyo' ] } q{current_setting('app.tz')}, 'zone()', '(SELECT tz FROM prefs)'),
	[ 'WITH p AS (TABLE prefs) SELECT * FROM p, (' . sprintf($by_day, '(SELECT tz FROM p)') . ') days', 'Tokyo' ],
	[ 'SELECT (ts AT TIME ZONE tz)::date, count(*) FROM @, (SELECT zone() AS tz) p GROUP BY 1 ORDER BY 1', 'Tokyo' ],
	[ 'SELECT local_day(ts), count(*) FROM @ GROUP BY 1 ORDER BY 1', 'Tokyo' ],
	[ 'SELECT * FROM days_@() ORDER BY 1', 'Tokyo' ],
	[ 'SELECT day + 1, count(*) FROM (SELECT local_day(ts) AS day FROM @) s GROUP BY ROLLUP (day + 1) ORDER BY 1', 'Tokyo' ],
	[ 'SELECT id / (SELECT max(id) / 8 FROM @), count(*) FROM @ GROUP BY 1 ORDER BY 1', '/ 2500' ],
	[ 'WITH b AS (SELECT min(id), max(id) FROM @) SELECT width_bucket(id, (SELECT min FROM b), (SELECT max FROM b), 4), count(*) FROM @ GROUP BY 1 ORDER BY 1', q{'20000'} ])
{
	like_the_heap($case->[0]);
	like(plan_of($case->[0]), qr/Group\ Key:.*\Q$case->[1]\E/x, "its plan has $case->[1]");
}

note('lists');
for my $list ('SELECT zero FROM prefs', 'SELECT zero FROM prefs WHERE false', 'VALUES (1::int8), (NULL)', 'SELECT 2 UNION SELECT 3', map { "SELECT id FROM h WHERE id <= $_" } 200, 202)
{
	like_the_heap("SELECT id IN ($list), count(*), sum(k) FILTER (WHERE id NOT IN ($list)) FROM @ GROUP BY 1 ORDER BY 1");
}
like(plan_of('SELECT count(*) FROM tenants', <<'SQL'), qr/Pushed\ Filter:.*[{]acme[}]/x, 'the memberships of a policy skip rows');
BEGIN; CREATE ROLE member; CREATE TABLE members AS SELECT 'acme'::varchar(9) AS tenant;
CREATE TABLE tenants (id int, tenant varchar) PARTITION BY RANGE (id); CREATE TABLE tenant_rows PARTITION OF tenants DEFAULT USING bifang;
ALTER TABLE tenants ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON tenants USING (tenant IN (TABLE members));
GRANT SELECT ON tenants, members TO member; SET ROLE member;
SQL

note('what must not become a constant');
like_the_heap($_) for
	'SELECT sum(CASE WHEN k < 0 THEN id + 1 / (SELECT zero FROM prefs) ELSE 1 END) FROM @',
	'SELECT sum(CASE WHEN k < 0 THEN 1 / z ELSE 1 END) FROM @, (SELECT (SELECT zero FROM prefs) AS z) p',
	'SELECT sum(CASE WHEN k < 0 THEN id + (SELECT id FROM @) ELSE 1 END) FROM @',
	'SELECT sum(id + (SELECT id FROM @)) FROM @',
	q{SELECT count(*) FROM @ WHERE k >= 0 OR id = current_setting('app.none')::int},
	'SELECT count(DISTINCT k + drawn()) > 1000 FROM @',
	q{SELECT count(DISTINCT set_config('app.tz', k::text, true) || current_setting('app.tz')), min(current_setting('app.tz') || k) FROM @},
	'SELECT k / length(zone()), count(*) FROM @ GROUP BY ROLLUP (k / 10, k) HAVING k IS NULL ORDER BY 1, 2',
	'SELECT k / 10, coalesce(k / length(zone()), -1), count(*) FROM @ GROUP BY ROLLUP (k / 10, k / length(zone())) ORDER BY 1, 2',
	q{SELECT coalesce(zone(), 'all'), count(*) FROM @ GROUP BY ROLLUP (zone()) ORDER BY 1},
	'SELECT CASE WHEN count(*) > 0 THEN k / length(zone()) END, count(*) FROM @ GROUP BY ROLLUP (k / length(zone())) ORDER BY 1',
	'WITH r AS (SELECT random() AS x) SELECT bool_and(id * (SELECT x FROM r) = id * x) FROM @, r',
	q{SELECT count(*) FROM @ t WHERE 'all'::text = 'all' OR EXISTS (SELECT FROM @ u WHERE u.id = t.k AND u.k = 'all'::text::int)};
like_the_heap('BEGIN; PREPARE p AS ' . sprintf($by_day, 'zone()') . q{; EXECUTE p; UPDATE prefs SET tz = 'America/Lima'; EXECUTE p; ROLLBACK}, 'each run has its own values');
like_the_heap('BEGIN; DECLARE c CURSOR FOR ' . sprintf($by_day, '(SELECT tz FROM prefs)') . q{; UPDATE prefs SET tz = 'America/Lima'; FETCH ALL c; ROLLBACK}, 'a cursor has its snapshot');

note('what the statement does not need');
output_of(<<'SQL');
CREATE FUNCTION loud(int = 0) RETURNS int STABLE LANGUAGE plpgsql AS $$BEGIN RAISE WARNING 'called'; RETURN 1; END$$;
CREATE VIEW shares AS SELECT id, k + (SELECT loud(max(id)) FROM l) AS share FROM l;
SQL
like(output_of('SELECT sum(share) FROM shares'), qr/called/x, 'a value that is needed makes itself heard');
unlike(output_of($_), qr/called|ERROR/x, $_) for 'SELECT count(*) FROM shares', 'TABLE shares LIMIT 0', 'WITH unread AS (TABLE shares) SELECT sum(k) FROM l',
	'SELECT * FROM shares WHERE 1 = 0', 'WITH s AS (TABLE shares) SELECT count(*) FROM s', 'SELECT count(*) FROM l WHERE k >= 0 OR id IN (SELECT loud(max(id)) FROM h)',
	'SELECT sum(coalesce(k, loud())) FROM l', 'SELECT CASE WHEN sum(k) < 0 THEN loud() END FROM l';

note('EXPLAIN');
my $generic = 'SET plan_cache_mode = force_generic_plan;';
my $by_unit = "$generic PREPARE p AS SELECT date_trunc(\$1, ts), count(*) FROM l GROUP BY 1;";
like(output_of("$by_unit EXPLAIN EXECUTE p('day')"), qr/date_trunc\('day'/x, 'a generic plan shows the values that it runs with');
like(output_of("SET bifang.enable_run_constants = off; $by_unit EXPLAIN EXECUTE p('day')"), qr/date_trunc\(\$1/x, 'a setting switches that off');
like(output_of("$generic PREPARE p AS SELECT k FROM l WHERE id = \$1 LIMIT \$2; EXPLAIN EXECUTE p(7, 1)"), qr/id\ =\ \$1/x, 'a look-up is not planned again');
like(plan_of('SELECT count(*) FROM l WHERE ts > now()'), qr/now\(\)/x, 'nor is a comparison with the time');
like(plan_of('SELECT sum(id / (SELECT sum(k) FROM l)) FROM l'), qr/Subquery\ Run\ First:.*Vector\ Aggregate.*actual/sx, 'a subquery that ran first shows its plan');
like(output_of('EXPLAIN SELECT sum(id / (SELECT count(*) FROM h a, h b, h c)) FROM l'), qr/InitPlan/x, 'EXPLAIN alone runs no costly subquery');

note('secrets');
$node->safe_psql('postgres', <<'SQL');
CREATE ROLE reader;
CREATE SCHEMA private;
CREATE TABLE salts AS SELECT 'pepper' AS salt;
CREATE TABLE guarded AS TABLE salts;
ALTER TABLE guarded ENABLE ROW LEVEL SECURITY;
CREATE FUNCTION private.salt() RETURNS text STABLE SECURITY DEFINER LANGUAGE sql AS 'TABLE public.salts';
CREATE VIEW salt_view AS TABLE salts;
CREATE VIEW zones AS TABLE prefs;
CREATE VIEW hashed AS SELECT md5(id || (TABLE salts)) AS a, md5(id || (TABLE guarded)) AS b, md5(id || private.salt()) AS c, md5(id || (TABLE salt_view)) AS d FROM l;
GRANT SELECT ON hashed, guarded, zones, l TO reader;
SQL
for my $column (qw(a b c d))
{
	like(plan_of("SELECT min($column) FROM hashed"), qr/pepper/x, "the owner's plan has the salt of column $column");
	unlike(plan_of("SELECT min($column) FROM hashed", 'SET ROLE reader;'), qr/pepper|ERROR/x, 'that of a reader does not');
}
like(plan_of(sprintf($by_day, '(SELECT tz FROM zones)'), 'SET ROLE reader;'), qr/Tokyo/x, 'a view that the role may read is no secret');
like(output_of('SET ROLE reader; SELECT count(*) FROM l WHERE current_user IS NOT NULL OR id::text > (TABLE salts)'), qr/permission\ denied/x, 'a subquery needs its privileges, also where no row reaches it');

note('cursors');
my $sorted = 'CURSOR FOR SELECT k, sum(id) FROM @ GROUP BY 1 ORDER BY 2 DESC';
like_the_heap("BEGIN; DECLARE c $sorted; FETCH 5 c; FETCH BACKWARD 2 c; FETCH LAST c; FETCH FIRST c", 'a plain cursor over a sort can go back');
like(plan_of("DECLARE c $sorted"), qr/\AMaterialize.*Vector\ Sort/sx, 'EXPLAIN shows its Material');
unlike(plan_of("DECLARE c NO SCROLL $sorted"), qr/Materialize/x, 'which NO SCROLL spares');
my $shops = 'BEGIN; CREATE TABLE shops AS SELECT g AS k, false AS seen FROM generate_series(0, 49) g; ANALYZE shops;';
my $totals = 'DECLARE c CURSOR FOR SELECT k, (SELECT sum(id) FROM @ t WHERE t.k = s.k) FROM shops s';
my $mark = 'UPDATE shops SET seen = true WHERE CURRENT OF c RETURNING k;';
like(plan_of($totals, $shops), qr/Vector\ Join/x, 'the subquery of a cursor over a heap table becomes a join');
like_the_heap("$shops $totals; FETCH 4 c; $mark $mark FETCH BACKWARD 2 c; $mark MOVE $_ c; $mark", "and WHERE CURRENT OF finds its row, but none after MOVE $_") for 'ALL', 'ABSOLUTE 0';
my $in_view = 'DECLARE c CURSOR FOR SELECT * FROM (SELECT k, (SELECT sum(id) FROM @ t WHERE t.k = s.k) FROM shops s OFFSET 2) v';
like(plan_of($in_view, $shops), qr/Vector\ Join/x, 'so does the subquery in a view');
like_the_heap("$shops $in_view; FETCH 4 c; $mark", 'whose current row is found too');

note('settings that change after the start of a run');
$node->safe_psql('postgres', <<'SQL');
CREATE FUNCTION noted(n int) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RETURN set_config('app.n', n::text, true) IS NOT NULL; END $$;
CREATE FUNCTION note_row() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM noted(coalesce(new.id, 7)); RETURN new; END $$;
CREATE DOMAIN noted_int AS int CHECK (noted(VALUE));
CREATE TABLE by_row (id int, before text); CREATE TRIGGER t BEFORE INSERT ON by_row FOR EACH ROW EXECUTE FUNCTION note_row();
CREATE TABLE by_statement (LIKE by_row); CREATE TRIGGER t BEFORE INSERT ON by_statement EXECUTE FUNCTION note_row();
CREATE TABLE by_check (LIKE by_row, CHECK (noted(id)));
CREATE TABLE by_domain (id noted_int, before text);
CREATE TABLE by_child (LIKE by_row) PARTITION BY RANGE (id); CREATE TABLE child PARTITION OF by_child (CHECK (noted(id))) DEFAULT;
CREATE VIEW by_view AS TABLE by_check;
CREATE FUNCTION opened(query text) RETURNS refcursor LANGUAGE plpgsql SET app.n = 1 SET timezone = 'UTC'
	AS $$ DECLARE c refcursor := 'c'; BEGIN OPEN c FOR EXECUTE query; RETURN c; END $$;
SQL
for my $target (qw(by_row by_statement by_check by_domain by_child by_view))
{
	like_the_heap("BEGIN; SET app.n = 0; INSERT INTO $target SELECT id, current_setting('app.n') FROM $_; SELECT count(DISTINCT before), bool_or(before = '7') FROM $target")
		for '@ WHERE id <= 9000', '@ JOIN (SELECT id FROM @ WHERE id <= 9000) s USING (id)', '(SELECT id FROM @ GROUP BY id) s', '@ GROUP BY id';
}
like_the_heap(q{SET app.n = 0; SELECT count(DISTINCT n) FROM (SELECT current_setting('app.n') AS n, noted(id) AS b FROM @ JOIN (SELECT id FROM @) s USING (id)) s WHERE b});
like(plan_of(q{INSERT INTO by_row SELECT count(*), date_trunc('day', ts)::text FROM (SELECT date_trunc('day', ts) AS ts FROM @ GROUP BY 1, k) s GROUP BY 2}, 'BEGIN;'), qr/Vector\ \w*\ ?Agg/x,
	'a grouping that ends before the first trigger stays on vectors');
for my $query (q{SELECT count(*) FROM @ WHERE id <= current_setting('app.n')::int}, q{SELECT sum(id * (SELECT current_setting('app.n')::int FROM prefs)) FROM @},
	q{SELECT ts::date, count(*) FROM @ GROUP BY 1 ORDER BY 1}, q{SELECT count(*) FROM @ WHERE ts < date '2026-01-03'}, q{SELECT count(*) FROM @ WHERE ts < date_trunc('year', now()) - interval '1 year' + interval '1 day'})
{
	like_the_heap("BEGIN; SET app.n = 1; $_; SET app.n = 5; SET timezone = 'America/Lima'; FETCH ALL c") for "DECLARE c CURSOR FOR $query", "SELECT opened(\$\$$query\$\$)";
}
my $days = 'DECLARE c CURSOR FOR SELECT ts::date, count(*) FROM l GROUP BY 1';
like_the_heap(qq{BEGIN; SET app.n = 1; DECLARE c CURSOR FOR $_; MOVE 3 c; SET app.n = 5; SET timezone = 'America/Lima'; FETCH 2 c})
	for q{SELECT (a.ts - a.id * interval '1 min')::text, current_setting('app.n') FROM @ a JOIN @ b USING (id)}, 'SELECT ts::date::text, count(*) FROM @ GROUP BY ts::date, id ORDER BY id';
like_the_heap(qq{BEGIN; SET enable_hashagg = off; DECLARE c CURSOR FOR $_; MOVE 1 c; SET timezone = 'America/Lima'; FETCH 2 c})
	for 'SELECT k, max(ts::text) FROM @ GROUP BY k ORDER BY k', 'SELECT 0, max(ts::text) FROM @ UNION ALL SELECT 1, max(ts::text) FROM @',
	'SELECT k, max(concat(id, ts)) FROM @ GROUP BY k ORDER BY k', 'SELECT count(*)::text FROM @ UNION ALL (SELECT max(ts::text) FROM @ GROUP BY k ORDER BY 1 LIMIT 2)',
	'SELECT CASE WHEN k > 0 THEN (SELECT sum(extract(hour FROM ts)) FROM @) END, count(*) FROM @ GROUP BY k ORDER BY k';
like_the_heap(qq{BEGIN; DECLARE c CURSOR FOR WITH c AS MATERIALIZED (SELECT id, a.ts$_->[0] FROM @ a JOIN @ b USING (id)) SELECT ts$_->[1] FROM c; MOVE 3 c; SET timezone = 'America/Lima'; FETCH 2 c})
	for [ '::text', q{} ], [ q{}, '::text' ];

# A subquery that has become a join is computed once, with the settings of that moment.
$node->safe_psql('postgres', <<'SQL');
CREATE FUNCTION app_n() RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN current_setting('app.n'); END $$;
CREATE FUNCTION looped(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE r record;
BEGIN FOR r IN EXECUTE query LOOP RETURN NEXT r::text; SET app.n = 5000; END LOOP; END $$;
SQL
my $counts = 'SELECT id, (SELECT count(*) FROM @ b WHERE b.k = a.k AND %s) FROM @ a WHERE id <= 300';
my ($by_name, $by_zone, $by_function) = map { sprintf($counts, $_) } q{b.id <= current_setting('app.n')::int}, q{b.ts::date = '2026-01-01'}, 'b.id <= app_n()';
sub fetched_around { my ($query, $change) = @_; return "BEGIN; SET app.n = 1000; DECLARE c CURSOR FOR $query; MOVE 3 c; $change; FETCH 2 c"; }
my $outer_function = sprintf($counts, 'true') =~ s/id\ <=\ 300/id % 100000 <= app_n()/rx;
my $beside_function = fetched_around($outer_function, 'SET app.n = 5000');
like(output_of(s/@/l/grx), qr/ERROR.*changed\ while\ a\ query/x, "refused: $_")
	for fetched_around($by_name, 'SET app.n = 5000'), fetched_around($by_zone, q{SET timezone = 'America/Lima'}), "SET app.n = 1000; SELECT looped(\$\$$by_name\$\$)",
	fetched_around(sprintf($counts, 'b.k < length(current_user)'), 'SET ROLE pg_read_all_data'),
	fetched_around(q{SELECT id, n FROM @ a, LATERAL (SELECT count(*) AS n FROM @ b WHERE b.k = a.k AND b.ts::date = '2026-01-01') s}, q{SET timezone = 'America/Lima'});
like_the_heap($_) for fetched_around($by_function, 'SET app.n = 5000'), "SET app.n = 1000; SELECT max(length(r)), sum(hashtext(r)) FROM looped(\$\$$by_function\$\$) r",
	fetched_around($by_zone, q{SET app.n = 5000; SET timezone = 'America/Lima'; RESET timezone}), fetched_around($by_name, q{SET application_name = 'other'}),
	fetched_around("SELECT count, max(id) FROM ($by_zone) s, generate_series(1, 9) g GROUP BY count, g ORDER BY 1", q{SET timezone = 'America/Lima'}),
	fetched_around(sprintf($counts, 'true') =~ s/id,/ts::text,/rx, q{SET timezone = 'America/Lima'}),
	fetched_around(sprintf($counts, 'b.ts < now()'), q{SET timezone = 'America/Lima'}), $beside_function =~ s/FETCH\ 2/MOVE 1200 c; FETCH 2/rx,
	'SET app.n = 1; ' . $by_name =~ s/id,/set_config('app.n', (id * 50)::text, true),/rx,
	"BEGIN; SET app.n = 1; INSERT INTO by_row $by_name; SELECT sum(before::int) FROM by_row";
unlike(plan_of($_, 'BEGIN; SET app.n = 1000;'), qr/SubPlan|ERROR/x, "still a join: $_") for $by_function, map { "DECLARE c CURSOR FOR $_" } $by_name, $by_zone, $outer_function;
like(output_of(q{BEGIN; CREATE FUNCTION to_lima() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN set_config(''timezone'', ''America/Lima'', true); END';}
	. $by_zone =~ s/id,/to_lima(),/rx =~ s/@/l/grx), qr/setting\ "TimeZone"\ has\ changed/ix, "a function of the select list does not change a joined subquery's zone unnoticed");
unlike(output_of("BEGIN; LOAD 'auto_explain'; SET auto_explain.log_min_duration = 0; SET auto_explain.log_analyze = on; $days; CLOSE c"), qr/ERROR|closed/x, 'a cursor need not be fetched');
is(output_of(<<'SQL'), "c\n20000", 'the role that opens a cursor needs the privileges on its functions');
BEGIN; CREATE FUNCTION private(int) RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END'; REVOKE ALL ON FUNCTION private FROM PUBLIC;
ALTER FUNCTION opened SECURITY DEFINER; SET ROLE reader; SELECT opened('SELECT sum(private(id)) FROM l'); FETCH c;
SQL

note('pg_stat_statements');
$node->safe_psql('postgres', q{CREATE FUNCTION slow() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.2); RETURN 1; END'});
for my $libraries ('bifang_fdw, pg_stat_statements', 'pg_stat_statements, bifang_fdw')
{
	$node->append_conf('postgresql.conf', "shared_preload_libraries = '$libraries'");
	$node->restart;
	is($node->safe_psql('postgres', <<'SQL') =~ s/.*\n//rsx, '1|t', "early work counts with $libraries");
CREATE EXTENSION IF NOT EXISTS pg_stat_statements; SELECT pg_stat_statements_reset();
SELECT sum(id / (SELECT slow())) FROM l;
SELECT calls, total_exec_time >= 200 FROM pg_stat_statements WHERE query LIKE 'SELECT sum(id%';
SQL
}
done_testing();
