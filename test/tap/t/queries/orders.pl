# Rows are sorted only if somebody asks for their order, and then exactly as the server sorts them: under each kind of collation, on
# threads, and with little memory.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('orders', fsync => 'off', log_statement => 'none', jit => 'off', parallel_setup_cost => '1e12',
	'bifang.thread_rows_min' => 2000);
my $database;

sub sql { my ($sql) = @_; return $node->safe_psql($database, "SET client_min_messages = warning; SET client_encoding = UTF8; $sql"); }

# Many words differ only in case, accents or punctuation, and some only behind a long common beginning.
sub new_database
{
	my ($name, $options, $n_rows) = @_;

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
	coalesce(ARRAY['a', 'A', 'ä', 'b', 'B', 'ch', 'd', 'ß', 'ss', '-', ' ', '', '9', '10', 'z', 'é'] ||
		CASE getdatabaseencoding() WHEN 'UTF8' THEN ARRAY['e' || chr(769), chr(128512)] ELSE '{e,E}' END) p;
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
LOAD 'bifang_fdw';
CREATE TEMP TABLE twin AS SELECT query, $digest('h', query) answer FROM unnest(ARRAY[$all]) query;
$differing
SELECT query || plan FROM twin, plan(query) WHERE plan !~ '$pattern';
SET work_mem = '64kB';
$differing
SQL
	return;
}

new_database('plain', q{ENCODING 'UTF8' LOCALE 'C.UTF-8'}, 24000);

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
unlike(sql(qq{LOAD 'bifang_fdw'; SET bifang.stored_order = off; SELECT plan('$newest')}), qr/partitioned/x, 'unless that is switched off');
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
	"SELECT DISTINCT ON (word) word, interval '1 day' * n FROM ($counted) s",
	"SELECT word, sum(interval '1 day' * n) FROM ($counted) s GROUP BY word",
	"$counted LIMIT 500");
agree('stored rows stay in place', 'in_order', 'Vector Join', 'SELECT t.id, m FROM t LEFT JOIN (SELECT k, max(f) m FROM t GROUP BY 1) g USING (k)');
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

done_testing();
