# With lake_type 'literal', a column of any type can be a key. The key compares texts, and queries compare values as a heap table does.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);
use Peer;

my $node = new_lake('literal_keys', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', client_min_messages => 'error');

allow_mirrors($node);
$node->restart;

my $session = open_session($node);
my $literal = q{OPTIONS (lake_type 'literal')};
my $on_vectors = 'SET cpu_operator_cost = 0.5; SET cpu_tuple_cost = 10; SET enable_sort = off; SET enable_hashagg = off; SET enable_nestloop = off;
	SET bifang.thread_rows_min = 0';
my $odd_settings = q{SET TimeZone = 'Asia/Tokyo'; SET DateStyle = 'SQL, DMY'; SET IntervalStyle = iso_8601; SET extra_float_digits = -3; SET bytea_output = escape};

sub sql { my ($sql) = @_; return said($session, $sql); }

# The texts have another order than the values, and some equal values have two texts.
my %values = (
	'"char"' => [ 'a', 'B', '\\351' ],
	'bigint' => [ 9, 10, -1, -20 ],
	'bit(2)' => [ '01', '10' ],
	'boolean' => [ 't', 'f' ],
	'bpchar' => [ 'a', 'a ', 'b' ],
	'bytea' => [ '\\x00', 'a', '\\\\x00', '' ],
	'cidr' => [ '9.0.0.0/8', '10.0.0.0/8' ],
	'date' => [ '2026-01-02', '2026-02-01', '0100-01-01 BC', 'infinity' ],
	'float4' => [ 9, 10, 0, '-0', 'NaN', '1.0000001' ],
	'float8' => [ 9, 10, 0, '-0', 'NaN', '-Infinity', '0.30000000000000004', '0.3' ],
	'inet' => [ '9.0.0.1', '10.0.0.1', '::1' ],
	'int4multirange' => [ '{[9,10)}', '{[10,11),[20,)}', '{}' ],
	'int[]' => [ '{9}', '{10,NULL}', '{}', '[2:2]={9}', '{{1},{2}}' ],
	'integer' => [ 9, 10, -1 ],
	'interval' => [ '1 day', '24 hours', '9 days', '10 days' ],
	'jsonb' => [ 9, 10, '{"a": 1.0}', '{"a": 1.00}', '"x"' ],
	'macaddr' => [ '08:00:2b:01:02:03', 'a8:00:2b:01:02:03' ],
	'macaddr8' => [ '08:00:2b:01:02:03:04:05', 'a8:00:2b:01:02:03:04:05' ],
	'money' => [ 9, 10, -1, 1000 ],
	'mood' => [ 'low', 'high' ],
	'name' => [ 'a', 'B' ],
	'numeric' => [ 9, 10, '1.0', '1.00', 'NaN' ],
	'numeric(6,2)' => [ 9, 10, 'NaN' ],
	'numrange' => [ '[1.0,2)', '[1.00,2)', '[9,)', '[10,)', 'empty' ],
	'oid' => [ 9, 10 ],
	'oidvector' => [ '9 1', '10 1' ],
	'pair' => [ '(9,"2026-01-02 00:00+00")', '(10,)', '(,)', '(9.0,"2026-01-02 00:00+00")' ],
	'pg_lsn' => [ '9/0', '10/0' ],
	'smallint' => [ 9, 10 ],
	'text' => [ 'a', 'B', '' ],
	'text[]' => [ '{a,b}', '{a}', '{"a b"}' ],
	'tid' => [ '(9,1)', '(10,1)' ],
	'time' => [ '09:00', '24:00' ],
	'timestamp' => [ '2026-01-02', '2026-02-01', '10000-01-01', '-infinity' ],
	'timestamptz' => [ '2026-01-02 00:00+00', '2026-02-01 00:00+00', '10000-01-01 00:00+00', 'infinity' ],
	'timetz' => [ '12:00+02', '11:00+00', '10:00+00' ],
	'tsquery' => [ 'a & b', 'c' ],
	'tsvector' => [ 'a:1 b:2', 'c' ],
	'uuid' => [ 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '00000000-0000-0000-0000-000000000001' ],
	'varbit' => [ '', '10', '1' ],
	'varchar(3)' => [ 'a', 'B' ],
	'weight' => [ 9, 10 ],
	'xid8' => [ 9, 10 ]);

sql(q{CREATE TYPE mood AS ENUM ('low', 'high'); CREATE TYPE pair AS (a numeric, b timestamptz); CREATE DOMAIN weight AS float8 CHECK (VALUE > 0)});
is(sql(qq{SELECT opcintype::regtype FROM pg_opclass c JOIN pg_am a ON a.oid = opcmethod JOIN pg_type t ON t.oid = opcintype
	WHERE amname = 'btree' AND opcdefault AND typtype <> 'p' AND opcintype <> ALL (ARRAY[@{[ join ', ', map { "'$_'" } keys %values ]}]::regtype[])}), '', 'each ordered type has values');
if (sql('CREATE EXTENSION citext') eq '') { $values{citext} = [ 'a', 'A', 'B', 'c' ]; }
else { diag('SKIPPED: citext is not installed'); }
if (sql(q{CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level2', deterministic = false)}) eq '') { $values{'text COLLATE blind'} = [ 'a', 'A', 'B' ]; }
else { diag('SKIPPED: the server has no ICU collations for this database'); }

# Gives the queries whose answers differ. They show v, because any of several equal values may stand for a group.
sql(<<~'SQL');
	CREATE FUNCTION differing(lake text, heap text, type text) RETURNS SETOF text LANGUAGE plpgsql AS $f$
	DECLARE
		queries text[] := ARRAY['SELECT k::text, v FROM @', 'SELECT v, rank() OVER (ORDER BY k) FROM @', 'SELECT sum(v) FROM @ GROUP BY k',
			'SELECT count(DISTINCT k), count(k) FROM @', 'SELECT a.v, b.v FROM @ a JOIN @ b USING (k)', 'SELECT v FROM @ ORDER BY k DESC, v LIMIT 1',
			'SELECT v FROM @ WHERE k IN (SELECT k FROM ' || heap || ' WHERE v = 1)', 'SELECT v FROM @ WHERE k = (SELECT max(k) FROM @)',
			'SELECT v FROM @ WHERE k = (SELECT min(k) FROM @)', 'SELECT sum(k) FROM @ WHERE v < 3', 'SELECT count(*) FROM @ WHERE k IS NULL',
			'SELECT sum(length(k)), count(*) FILTER (WHERE length(k) = 1) FROM @', 'SELECT (k).a FROM @', $$SELECT v FROM @ WHERE k @> '{a}'$$, $$SELECT v FROM @ WHERE k->'a' = '1'$$, 'SELECT k[1], cardinality(k) FROM @'];
		answer constant text := 'SELECT array_agg(x::text ORDER BY x::text) FROM (%s) x';
		q text; constant text; expected text; got text;
	BEGIN
		FOR constant IN EXECUTE format('SELECT format(''%%L::%s'', k) FROM %s WHERE v < 4', type, heap) LOOP
			queries := queries || ARRAY['SELECT v FROM @ WHERE k = ' || constant, 'SELECT count(*) FROM @ WHERE k > ' || constant, 'SELECT count(*) FROM @ WHERE k <> ' || constant];
		END LOOP;
		FOREACH q IN ARRAY queries LOOP
			BEGIN
				EXECUTE format(answer, regexp_replace(q, '@(?!>)', heap, 'g')) INTO expected;
			EXCEPTION WHEN syntax_error_or_access_rule_violation OR invalid_text_representation THEN CONTINUE;
			END;
			EXECUTE format(answer, regexp_replace(q, '@(?!>)', lake, 'g')) INTO got;
			IF got IS DISTINCT FROM expected THEN RETURN NEXT format('%s: %s, not %s', q, got, expected); END IF;
		END LOOP;
	END$f$
	SQL

my $n = 0;
for my $type (sort keys %values)
{
	my ($lake, $heap, $v) = ('l' . ++$n, "h$n", 0);
	my ($base, $collation) = $type =~ /^(.*?)( COLLATE .*|)$/;
	my $differing = "SELECT differing('$lake', '$heap', '$base')";

	is(sql("CREATE TABLE $heap (k $type, v int); INSERT INTO $heap VALUES " . join(', ', map { "('$_', " . ++$v . ')' } @{ $values{$type} }) . ";
		CREATE FOREIGN TABLE $lake (k $base $literal $collation, v int) SERVER lake OPTIONS (primary_key 'k');
		$odd_settings; INSERT INTO $lake SELECT k, 0 FROM $heap; RESET ALL;
		INSERT INTO $lake TABLE $heap ON CONFLICT (k) DO UPDATE SET v = excluded.v; $differing; $on_vectors; $differing; RESET ALL"), '', "$type: in the log");
	is(sql("SELECT FROM bifang.commit('$lake'); SELECT files FROM bifang.optimize('$lake'); $differing; $on_vectors; $differing; RESET ALL"), 1, "$type: in a file");
	like(sql("INSERT INTO $lake SELECT k, 0 FROM $heap WHERE v = 2"), qr/^23505/, "$type: the same text is a duplicate");
	is(sql("TRUNCATE $lake; SET bifang.direct_load_rows = 1; INSERT INTO $lake TABLE $heap; RESET ALL;
		CREATE FOREIGN TABLE c$n (k $base $literal $collation, v int) SERVER lake; INSERT INTO c$n TABLE $lake;
		SET extra_float_digits = -3; SELECT FROM bifang.set_primary_key('c$n', 'k'); RESET ALL; SELECT what FROM bifang.check('$lake');
		ANALYZE c$n; SELECT differing('c$n', '$heap', '$base')"), '', "$type: loaded, copied, and declared later");
}

like(sql("$on_vectors; EXPLAIN SELECT sum(v) FROM l2 GROUP BY k; RESET ALL"), qr/Vector Aggregate/, 'those settings choose vectors');

for my $case ([ 'bytea', 'int4send(g)' ], [ 'bigint', 'g' ], [ 'float8', 'g / 3.0' ], [ 'numeric(9,2)', 'g / 4.0' ])
{
	my ($type, $value) = @{$case};

	$n++;
	sql("CREATE TABLE h$n AS SELECT ($value)::$type AS k, g AS v FROM generate_series(1, 20000) g; CREATE FOREIGN TABLE c$n (k $type, v int) SERVER lake; INSERT INTO c$n TABLE h$n;
		CREATE FOREIGN TABLE l$n (k $type $literal, v int) SERVER lake OPTIONS (partition_by 'truncate(5000, v)')");
	like(sql("EXPLAIN ANALYZE INSERT INTO l$n TABLE c$n"), qr/Vector Write/, "$type: many rows are written on vectors");
	is(sql("SELECT FROM bifang.commit('l$n'); SELECT files FROM bifang.optimize('l$n'); SELECT left(differing('l$n', 'h$n', '$type'), 200)"), 5, "$type: and read from several files");
}

# ---- changes

sql("CREATE FOREIGN TABLE f (k float8 $literal, v int, w real $literal) SERVER lake OPTIONS (primary_key 'k'); INSERT INTO f VALUES (0, 1, 0.1), ('-0', 2, 0.1), (5, 3, 0.1)");
is(sql('UPDATE f SET v = -v WHERE k = 0; DELETE FROM f WHERE k > 4.5; SELECT k, v FROM f ORDER BY v'), "-0|-2\n0|-1", 'conditions of UPDATE and DELETE compare values');
like(sql('UPDATE f SET k = 0'), qr/^23505/, 'an UPDATE keeps the texts unique');
like(sql('SET bifang.direct_load_rows = 1; INSERT INTO f SELECT g % 2000 + 1.5 FROM generate_series(1, 2001) g'), qr/^23505/, 'and so does a load');
sql('RESET ALL');

for my $case ([ 'money', 'g::numeric::money' ], [ 'float8', 'g / 3.0' ], [ 'timestamptz[]', 'ARRAY[to_timestamp(g)]' ], [ 'bytea', 'int4send(g)' ], [ 'numeric', 'g' ])
{
	my ($type, $value) = @{$case};
	my $name = 's' . ++$n;

	is(sql("CREATE DOMAIN d$n AS $type; CREATE TABLE $name (k d$n PRIMARY KEY, n int, doc text); ALTER TABLE $name ALTER doc SET STORAGE external;
		INSERT INTO $name SELECT $value, g, repeat(g::text, 3000) FROM generate_series(1, 200) g;
		CREATE FOREIGN TABLE m$n (k $type $literal, n int, doc text) SERVER lake OPTIONS (primary_key 'k')"), '', "$type: a source");
	sql("SELECT bifang.create_mirror('$name', 'm$n'); UPDATE $name SET n = -n WHERE n % 20 = 0; DELETE FROM $name WHERE n = 1");
	cmp_ok($node->safe_psql('postgres', "$odd_settings; BEGIN; SELECT FROM bifang.ingest('m$n');
		SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) FROM pg_index WHERE indrelid = 'bifang.key_entry'::regclass; COMMIT"), '>=', 20, "$type: large values are looked up by the index");
	is(sql(difference_query($name, "m$n") . "; SELECT pg_typeof(k) = '$type'::regtype FROM m$n LIMIT 1"), "199|0|0\nt", "$type: and are kept");
}
sql("UPDATE s$n SET k = 2.00 WHERE k = 2; UPDATE s$n SET k = 3.0 WHERE k = 3; UPDATE s$n SET k = 3 WHERE k = 3");
is(sql("SELECT bifang.ingest('m$n');" . difference_query("s$n", "m$n")), "3\n199|0|0", 'a key that changes only its text');

# ---- definitions

like(sql('ALTER TABLE f ALTER v OPTIONS (ADD lake_type \'literal\')'), qr/cannot become string/, 'the option needs a string');
like(sql('ALTER TABLE f ALTER w OPTIONS (DROP lake_type)'), qr/is of type string, which cannot become float/, 'a float needs the option');
is(sql('BEGIN; INSERT INTO f (k, w) VALUES (4711, 0.1); ALTER TABLE f ALTER w TYPE float8; SELECT w FROM f WHERE k = 4711; ROLLBACK'), '0.10000000149011612', 'another type has the value of the cast');
like(sql(q{CREATE FOREIGN TABLE g (w real) SERVER lake OPTIONS ("table" 'f')}), qr/cannot be read as real/, 'a string is no float without the option');
sql("CREATE FOREIGN TABLE d (k numeric) SERVER lake; INSERT INTO d VALUES (1.0), (1.00); ALTER TABLE d ALTER k OPTIONS (ADD lake_type 'literal'), ADD p pair $literal");
is(sql(q{SELECT FROM bifang.set_primary_key('d', 'k'); INSERT INTO d VALUES (1, '(2,)'); SELECT count(*), sum((p).a) FROM d WHERE k = 1}), '3|2', 'the option is added');
like(sql('ALTER TABLE d ALTER k OPTIONS (DROP lake_type)'), qr/cannot be part of a primary key/, 'a key keeps the option');
like(sql('ALTER TABLE d ALTER k TYPE numeric(50,3)'), qr/duplicate key/, 'and a type that makes its texts equal is refused');

my $columns = q{SELECT string_agg(format_type(atttypid, atttypmod) || coalesce(substring(attfdwoptions::text, '(?<==)literal'), ''), ', ' ORDER BY attnum) FROM pg_attribute WHERE attnum > 0 AND attrelid = };
is(sql("CREATE SCHEMA again; IMPORT FOREIGN SCHEMA public LIMIT TO (f, d) FROM SERVER lake INTO again; $columns 'again.f'::regclass; $columns 'again.d'::regclass;
	INSERT INTO f VALUES (7); SELECT sum(k) FROM again.f; DROP SCHEMA again CASCADE"),
	"double precisionliteral, integer, realliteral\nnumericliteral, pairliteral\n7", 'IMPORT declares the option');

my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump.sql';
sql('CREATE DATABASE small; CREATE DATABASE restored');
$node->safe_psql('small', "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE FOREIGN TABLE f (k float8 $literal) SERVER lake OPTIONS (primary_key 'k')");
$node->command_ok([ 'pg_dump', '--schema-only', '-f', $dump, $node->connstr('small') ], 'dump');
$node->command_ok([ 'psql', '-X', '-q', '-v', 'ON_ERROR_STOP=1', '-f', $dump, $node->connstr('restored') ], 'restore');
is($node->safe_psql('restored', q{SELECT FROM bifang.create_missing_tables(); INSERT INTO f VALUES (0), ('-0'), (0) ON CONFLICT DO NOTHING; SELECT count(*) FROM f WHERE k = 0}), 2,
	'a restored table has the same key');

done_testing();
