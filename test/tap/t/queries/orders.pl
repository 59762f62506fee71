# Rows are sorted only if somebody asks for their order, and then exactly as the server sorts them: under each kind of collation, on
# threads, and with little memory. Aggregates that spare a sort or a pass give the twins' results.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $locales = PostgreSQL::Test::Utils::tempdir();
my $has_locale = system("localedef -i de_DE -f ISO-8859-1 '$locales/de_DE' >/dev/null 2>&1") == 0;
local $ENV{LOCPATH} = "$locales:/usr/lib/locale";

my $node = new_lake('orders', fsync => 'off', log_statement => 'none', jit => 'off', parallel_setup_cost => '1e12',
	'bifang.thread_rows_min' => 2000);
my $database;

sub sql { my ($sql) = @_; return $node->safe_psql($database, "SET client_min_messages = warning; SET client_encoding = UTF8; $sql"); }

# Many words differ only in case, accents or punctuation, and some only behind a long common beginning.
sub new_database
{
	my ($name, $options, $n_rows) = @_;
	my $rare = $options =~ /UTF8/x ? q{'e' || chr(769), chr(128512)} : q{'e', 'E'};

	$node->safe_psql('postgres', "CREATE DATABASE $name TEMPLATE template0 $options");
	$database = $name;
	sql(<<"SQL");
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.t AS SELECT g AS id, nullif(r % 23, 0) AS k, nullif(r / 3 % 40, 7) AS at,
	repeat('ab', CASE WHEN g % 1000 = 0 THEN 700 WHEN r % 11 = 0 THEN 40 ELSE 0 END) || p[r % 19 + 1] || p[r / 19 % 18 + 1] || p[r / 400 % 18 + 1] AS word,
	p[r / 5 % 19 + 1] AS few, (r % 1009 / 4.0)::numeric(9,2) AS price, nullif(r % 997, 1) / 8::float8 AS f
FROM generate_series(1, $n_rows) g, abs(hashint4(g)) r,
	coalesce(ARRAY['a', 'A', 'ä', 'b', 'B', 'ch', 'd', 'ß', 'ss', '-', ' ', '', '9', '10', 'z', 'é', $rare]) p;
SELECT bifang.copy_query('lake', 'l.t', 'SELECT * FROM h.t WHERE id <= $n_rows / 2');
SELECT bifang.flush('l.t');
INSERT INTO l.t SELECT * FROM h.t WHERE id > $n_rows / 2;
SELECT bifang.flush('l.t');
ANALYZE;
SQL
	sql(<<'SQL');
CREATE FUNCTION rows_of(schema text, query text) RETURNS SETOF text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	r record;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true);
	FOR r IN EXECUTE query LOOP
		RETURN NEXT r::text;
	END LOOP;
EXCEPTION WHEN data_exception THEN
	RETURN NEXT SQLERRM;
END $$;
CREATE FUNCTION in_order(schema text, query text) RETURNS text RETURN (SELECT md5(string_agg(r, ',')) FROM rows_of(schema, query) r);
CREATE FUNCTION in_any_order(schema text, query text) RETURNS text RETURN (SELECT sum(hashtext(r))::text FROM rows_of(schema, query) r);
CREATE FUNCTION plan(query text) RETURNS text RETURN (SELECT string_agg(r, '') FROM rows_of('l', 'EXPLAIN (ANALYZE, TIMING off) ' || query) r);
SQL
	return;
}

# The queries give the twins' rows with much and with little memory, and their plans match the pattern.
sub agree
{
	my ($name, $digest, $pattern, @queries) = @_;
	my $all = join ', ', map { "\$q\$$_\$q\$" } @queries;
	my $differing = "SELECT 'differs: ' || query FROM twin WHERE $digest('l', query) IS DISTINCT FROM answer;";

	is(sql(<<"SQL"), q{}, $name);
CREATE TEMP TABLE twin AS SELECT query, $digest('h', query) answer FROM unnest(ARRAY[$all]) query;
$differing
SELECT query || plan FROM twin, plan(query) WHERE plan !~ '$pattern';
SET work_mem = '64kB';
$differing
SQL
	return;
}

new_database('plain', q{ENCODING 'UTF8' LOCALE 'C.UTF-8'}, 24000);

sql(q{CREATE TABLE h.wide AS SELECT id, nullif(1e19 * (id % 2), 0)::numeric(30,0) a, (1e19 + id % 5 / 4)::numeric(30,2) b FROM h.t;
	SELECT bifang.copy_query('lake', 'l.wide', 'TABLE h.wide'); SELECT bifang.flush('l.wide'); ANALYZE l.wide});
agree('numerics beyond 64 bits are equal whatever their scales', 'in_order', 'Vector', 'SELECT count(DISTINCT coalesce(a, b)) FROM wide',
	'SELECT count(*) FROM wide GROUP BY coalesce(a, b) ORDER BY 1', 'SELECT id FROM wide ORDER BY coalesce(a, b) DESC, id',
	'SELECT DISTINCT ON (coalesce(a, b)) id FROM wide ORDER BY coalesce(a, b), id DESC',
	'SELECT id, rank() OVER (ORDER BY coalesce(a, b)), count(*) OVER (PARTITION BY coalesce(a, b)) FROM wide ORDER BY id',
	'SELECT count(*) FROM wide w JOIN (SELECT * FROM wide WHERE id < 9) v ON coalesce(w.a, w.b) = coalesce(v.a, v.b)');

# ---- orders that nobody asks for ----

my $hashed = 'Vector (Window|Unique)[^>]*partitioned';
my $numbered = 'SELECT *, row_number() OVER (PARTITION BY word ORDER BY at DESC, id) n FROM t';
my $newest = "SELECT * FROM ($numbered) s WHERE n = 1";

sql('CREATE TABLE copied (LIKE h.t, n bigint, place serial)');
agree('a window partitions by hash if no ORDER BY is in the statement', 'in_any_order', $hashed, $numbered, $newest,
	'SELECT id, max(f) OVER (PARTITION BY k), sum(at) OVER (PARTITION BY few ORDER BY at) FROM t',
	"$newest UNION ALL $newest",
	"WITH c AS MATERIALIZED ($newest) SELECT a.id, b.n FROM c a LEFT JOIN c b ON a.id = b.id + 1",
	"$newest AND id > (SELECT k FROM t ORDER BY k LIMIT 1)");
like(sql(qq{SELECT plan('$_')}), qr/partitioned/x, "and in $_") for "INSERT INTO copied $newest", "CREATE TABLE made AS $newest";
unlike(sql(qq{SET bifang.stored_order = off; SELECT plan('$newest')}), qr/partitioned/x, 'unless that is switched off');
agree('a large partition needs no sort, unless others share its part', 'in_any_order', $hashed,
	map { "SELECT id, max(f) OVER w, count(*) OVER w FROM t WINDOW w AS (PARTITION BY $_)" } '99 < id', 'CASE WHEN id % 10 = 0 THEN id END');
agree('DISTINCT ON gives the same keys', 'in_any_order', 'Vector Unique', 'SELECT DISTINCT ON (word) word, length(word) FROM t');

sql(<<"SQL");
SET check_function_bodies = off;
CREATE VIEW h.sorted AS @{[ $numbered =~ s/FROM\ t/FROM h.t/xr ]} ORDER BY word, at DESC, id;
CREATE VIEW l.sorted AS @{[ $numbered =~ s/FROM\ t/FROM l.t/xr ]} ORDER BY word, at DESC, id;
CREATE FUNCTION sorted_words() RETURNS TABLE (word text, n bigint) LANGUAGE sql STABLE
	AS 'SELECT word, count(*) OVER (PARTITION BY word) FROM t ORDER BY word';
SQL
my $counted = 'SELECT word, count(*) OVER (PARTITION BY word) n FROM t';
agree('an ORDER BY holds although the window has made its sort', 'in_order', 'Vector (Window|Unique)',
	"$counted ORDER BY word",
	'SELECT * FROM sorted WHERE n < 3',
	'SELECT * FROM (SELECT * FROM sorted_words() OFFSET 0) s',
	"WITH c AS MATERIALIZED ($counted ORDER BY word) SELECT * FROM c",
	"($counted ORDER BY word) UNION ALL SELECT 'last', 0",
	'SELECT DISTINCT ON (word) * FROM t ORDER BY word, at, id');
agree('nodes that rely on the sort of a window get it', 'in_any_order', 'Vector Window',
	"SELECT word, row_number() OVER () FROM ($counted) s",
	"WITH c AS MATERIALIZED ($counted) SELECT word, row_number() OVER () FROM c",
	"SELECT word, n, jsonb_agg(n) OVER (ORDER BY word) -> -1, row_number() OVER (ORDER BY word) FROM ($counted WHERE id < 3000) s",
	"SELECT word, jsonb_agg(n ORDER BY n) FROM ($counted) s GROUP BY word",
	"$counted LIMIT 500");
agree('stored rows stay in place', 'in_order', 'Vector Join', 'SELECT t.id, m FROM t LEFT JOIN (SELECT k, max(f) m FROM t GROUP BY 1) g '
	. (sql('SHOW server_version_num') < 190_000 ? 'USING (k)' : 'ON g.k = coalesce(t.k, -1)'));
is(sql(<<'SQL'), 't', 'a lake table gets its rows in the order of the statement');
SET search_path = l;
CREATE FOREIGN TABLE kept (word text, n bigint) SERVER lake;
INSERT INTO kept SELECT word, count(*) OVER (PARTITION BY word) FROM t ORDER BY word;
SELECT public.in_order('l', 'TABLE kept') = public.in_order('h', 'SELECT * FROM sorted_words()');
SQL
is(sql(<<'SQL'), 't|t', 'many groups are not sorted for nobody, but few are');
SET enable_hashagg = off;
SELECT plan('SELECT id, count(*) FROM t GROUP BY 1') !~ 'Sort Key',
	in_order('l', 'SELECT few, count(*) FROM t GROUP BY 1') = in_order('h', 'SELECT few, count(*) FROM t GROUP BY 1');
SQL

# ---- the first element of a list ----

my $firsts = join ', ', map { "(array_agg($_->[0] ORDER BY $_->[1], id)$_->[2])[1]" } ['word', 'at', q{}], ['f', 'at DESC', q{}],
  ['price', 'at NULLS FIRST, f DESC', q{}], ['k', 'at DESC NULLS LAST', q{}], ['at', 'f DESC, word', q{}], ['few', 'word DESC', q{}],
  ['price / 7', 'price * 1e17', q{}], ['id', 'at DESC', ' FILTER (WHERE f > 100)'], ['100 / at', 'few NULLS FIRST', ' FILTER (WHERE at > 0)'],
  ['id', 'at', ' FILTER (WHERE at IS NULL)'], ['id', 'at', ' FILTER (WHERE id < 0)'];
# With DISTINCT over a CUBE, PostgreSQL 15 itself gives any one of the labels.
for my $sets (map { "k, count(*) AS n FROM t GROUP BY $_" } 'ROLLUP (1, 2)', 'CUBE (1, 2)', 'GROUPING SETS ((1, 2), ())')
{
	agree("a constant key is NULL in the sorted totals of $sets", 'in_any_order', 'Vector',
		map { ("SELECT $_, $sets ORDER BY 3", "SELECT DISTINCT $_, $sets" =~ s/CUBE/ROLLUP/rx, "SELECT $_, $sets UNION ALL SELECT $_, $sets ORDER BY 3",
				"SELECT $_, " . $sets =~ s/\ FROM/, rank() OVER (ORDER BY count(*)) FROM/rx) } q{'EU'::text}, q{CASE WHEN false THEN word ELSE 'all' END});
}

my $picked = '^(?!.*Spilled).*Vector Aggregate';

agree('the first element of an ordered list needs no list', 'in_any_order', $picked, "SELECT $firsts FROM t", "SELECT $firsts FROM t WHERE id + k < 0",
	"SELECT k, $firsts, count(*) FROM t GROUP BY ROLLUP (1)",
	'SELECT k FROM t GROUP BY 1 HAVING (array_agg(f ORDER BY id DESC))[1] > 50');
agree('also in many groups, and beside other elements', 'in_any_order', 'Vector Aggregate', "SELECT word, $firsts FROM t GROUP BY 1",
	'SELECT k, (array_agg(f ORDER BY id))[2], (array_agg(f ORDER BY id))[0], (array_agg(f ORDER BY id))[1:1] FROM t GROUP BY 1',
	'SELECT k, (array_agg(DISTINCT at ORDER BY at DESC))[1], (array_agg(f ORDER BY id))[1], sum(DISTINCT at) FROM t GROUP BY 1');
agree('elements of rows that tie agree', 'in_any_order', 'Vector Aggregate',
	'SELECT k, (array_agg(id ORDER BY at))[1] % 2 = coalesce((array_agg(nullif(id % 2, 0) ORDER BY at))[1], 0) FROM t GROUP BY 1',
	'SELECT k, (array_agg(id ORDER BY at))[1] % 2 = coalesce((array_agg(nullif(id % 2, 1) ORDER BY at))[1], 1) FROM t GROUP BY 1',
	'SELECT k, (array_agg(id ORDER BY at))[1] = ANY ((array_agg(id ORDER BY at))[1:1]), array_agg(id ORDER BY id DESC) FROM t GROUP BY 1');

# ---- aggregates that share their work ----

my $correlates = sql('SHOW server_version_num') < 190_000 ? 'Vector Aggregate' : 'Aggregate';
agree('correlations of the same pair, and of other pairs', 'in_any_order', $correlates,
	map { "SELECT corr(f, at), regr_slope(f, at), regr_slope(at, f), regr_sxy(f, id), corr(id, at), regr_syy(f, at) FILTER (WHERE id > 9) FROM t $_" } q{}, 'GROUP BY k');
agree('also of infinite and of huge values', 'in_any_order', "$correlates|overflow",
	map { "SELECT corr(CASE id WHEN 500 THEN float8 '$_' ELSE f END, at) FROM t GROUP BY k" } qw(Infinity NaN 1e200));
agree('percentiles share their passes over more values than fit', 'in_any_order', 'Vector Aggregate',
	map { "SELECT percentile_cont(ARRAY[0, 0.1, 0.2, 0.33333, 0.5, 0.6, 0.7, 0.8, 0.999, 1]) WITHIN GROUP (ORDER BY hashint4(id * n)), "
		  . "percentile_disc(ARRAY[0.3, 0.6]) WITHIN GROUP (ORDER BY f DESC) FROM t, (VALUES (1, 0), (2, 0), (3, 0), (5, 0)) v (n, z) WHERE z = id * 0 $_" } q{},
	q{GROUP BY 'a long key ' || id % 2});

# ---- lists of JSON ----

my $object = <<'SQL';
json_build_object('id', id, 'a "name"', word || chr(id % 94 + 1), 'even', k % 2 = 0, 'f', f, 'price', price, 'day', date '2020-02-27' + at,
	'local', timestamp '2020-03-01' + id * interval '1.25 s', 'at', timestamptz '1890-03-01' + id * interval '49 hours',
	'inner', json_build_object('few', few, 'kind', 'plain'))
SQL
for my $zone (qw(UTC Asia/Kathmandu America/New_York))
{
	local $ENV{PGTZ} = $zone;
	agree("json_agg makes its objects on vectors in $zone", 'in_any_order', '^(?!.*one by one).*Vector Aggregate',
		"SELECT k, json_agg($object ORDER BY id) FROM t WHERE id % 5 = 0 GROUP BY 1");
}
agree('json_agg of NULLs, of no rows, and of values that need the server', 'in_any_order', 'Vector Aggregate',
	'SELECT k, json_agg(to_json(word) ORDER BY id) FILTER (WHERE k > 5) FROM t GROUP BY 1',
	'SELECT json_agg(to_json(f)), json_agg(to_json(price)) FROM t', 'SELECT json_agg(to_json(f)) FROM t WHERE id + k < 0',
	q{SELECT json_agg(json_build_object('f', CASE k WHEN 1 THEN 'NaN' WHEN 2 THEN '-Infinity' ELSE f * 1e14 END,
		'n', CASE k WHEN 1 THEN 'NaN' ELSE price END, 'i', k * interval '1 day', 'd', CASE k WHEN 1 THEN date 'infinity' END)) FROM t},
	q{SELECT json_agg(json_build_object(k, id)) FROM t WHERE k > 0});
agree('json_agg of arrays and rows, and names that are NULL', 'in_any_order', q{}, 'SELECT json_agg(ARRAY[id, k]) FROM t',
	'SELECT json_agg((id, k)) FROM t', 'SELECT json_agg(json_build_object(few, id)) FROM t', q{SELECT json_agg(json_build_object('a', id, 'b')) FROM t});

# ---- collations ----

sub in_collation
{
	my ($collation) = @_;
	my $word = qq{word COLLATE "$collation"};

	agree("texts have the order of $collation in the database $database", 'in_order', '^(?!.*(Sort Method|WindowAgg)).*Vector',
		"SELECT id FROM t ORDER BY $word, id",
		qq{SELECT id FROM t ORDER BY few COLLATE "$collation" DESC NULLS LAST, $word DESC, id},
		"SELECT id FROM t WHERE id % 4 = 0 ORDER BY k, word::char(12) COLLATE \"$collation\" NULLS FIRST, id",
		"SELECT id FROM t ORDER BY $word, id OFFSET 700 LIMIT 50",
		"SELECT word FROM t ORDER BY $word FETCH FIRST 300 ROWS WITH TIES",
		"SELECT id, rank() OVER (PARTITION BY k ORDER BY $word) FROM t WHERE id % 4 = 0 ORDER BY id",
		"SELECT k, min($word), max($word), (array_agg(id ORDER BY $word DESC NULLS LAST, id))[1] FROM t GROUP BY 1 ORDER BY 1");
	return;
}

in_collation('default');
SKIP:
{
	skip 'the server has no ICU', 1 if !sql(q{SELECT count(*) FROM pg_collation WHERE collname = 'und-x-icu'});
	new_database('czech', q{ENCODING 'UTF8' LOCALE 'C.UTF-8' LOCALE_PROVIDER icu ICU_LOCALE 'cs'}, 8000);
	sql(<<'SQL');
CREATE COLLATION tuned (provider = icu, locale = 'de-u-co-phonebk-kn-kf-upper-ka-shifted');
CREATE COLLATION coarse (provider = icu, locale = 'und-u-ks-level1');
CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
SQL
	in_collation($_) for qw(default tuned coarse C);
	agree('a nondeterministic collation is left to the server', 'in_order', 'Sort Method', 'SELECT id FROM t ORDER BY word COLLATE blind, id',
		'SELECT id, count(*) OVER (PARTITION BY word COLLATE blind) FROM t ORDER BY id');
	if ($node->pg_version >= 16)
	{
		sql(q{CREATE COLLATION ruled (provider = icu, locale = 'und', rules = '&z < a')});
		in_collation('ruled');
	}
	new_database('latin', q{ENCODING 'LATIN1' LOCALE 'C'}, 4000);
	in_collation('de-x-icu');
}
SKIP:
{
	skip 'needs localedef and the sources of locales', 1 if !$has_locale;
	new_database('german', q{ENCODING 'LATIN1' LOCALE 'de_DE'}, 8000);
	sql(q{CREATE COLLATION own (locale = 'de_DE')});
	in_collation($_) for qw(default own);
}
if ($node->pg_version >= 17)
{
	new_database('built_in', q{ENCODING 'UTF8' LOCALE_PROVIDER builtin LOCALE 'C.UTF-8'}, 4000);
	in_collation('default');
}

done_testing();
