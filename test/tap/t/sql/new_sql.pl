# The SQL that PostgreSQL 16 to 19 added: each statement gives on a lake table what it gives on an ordinary one, or is refused.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('new_sql', fsync => 'off', init => [ extra => [ '-E', 'UTF8' ] ]);
my $major = int($node->safe_psql('postgres', 'SHOW server_version_num') / 10_000);
my $dir = PostgreSQL::Test::Utils::tempdir();
my $n_cases = 0;

# The rows of a script that runs in a new schema, then the SQLSTATEs of its errors and a '!'. In the script, TABLE! and ON! make a lake
# table or an ordinary one, and FLUSH! writes Parquet.
sub results
{
	my ($script, $lake) = @_;
	my $schema = 'case' . ++$n_cases;

	$script =~ s/TABLE!/$lake ? 'FOREIGN TABLE' : 'TABLE'/gex;
	$script =~ s/ON!/$lake ? 'SERVER lake' : q{}/gex;
	$script =~ s/FLUSH![ ](\w+);/$lake ? "SELECT FROM bifang.flush('$1');" : q{}/gex;
	my (undef, $out, $err) = outcome($node, "\\set VERBOSITY sqlstate\nSET client_min_messages = error; CREATE SCHEMA $schema; SET search_path = $schema;\n$script",
		on_error_stop => 0);
	return join q{ }, split(q{ }, $out), $err eq q{} ? () : ($err =~ /ERROR:\ \ (\w+)/gx, '!');
}

sub gives
{
	my ($since, $name, $script, $expected) = @_;

	is(results($script, 1), $expected, $name) if $major >= $since;
	return;
}

sub as_heap
{
	my ($since, $name, $script) = @_;

	return if $major < $since;
	my $expected = results($script, 0);
	unlike($expected, qr/\b42601\b|\A(?:\w{5}\ )*!?\z/x, "$name: the script has results");
	gives($since, $name, $script, $expected);
	return;
}

my $generated = '(id int, g int GENERATED ALWAYS AS (id * 2) STORED)';
my $virtual = '(id int, g int GENERATED ALWAYS AS (id * 2) VIRTUAL)';
my $part = 'CREATE TABLE! t PARTITION OF p FOR VALUES IN (1, 2) ON!;';
my $expression = 'ALTER g SET EXPRESSION AS (id * 100);';

as_heap(15, 'subcommands that leave rows alone', q{CREATE TABLE p (id int, s text) PARTITION BY LIST (id);} . $part . q{INSERT INTO p VALUES (1, 'a');
	ALTER TABLE p ALTER s SET STATISTICS 5, ALTER s SET STORAGE MAIN, ALTER s SET (n_distinct = 1), ALTER s SET DEFAULT 'x', OWNER TO postgres,
		ENABLE ROW LEVEL SECURITY, DISABLE TRIGGER ALL, REPLICA IDENTITY FULL; ALTER TABLE p DETACH PARTITION t; TABLE t});
gives(15, 'MERGE', 'CREATE TABLE! t (id int) ON!; MERGE INTO t USING (SELECT 1) s ON true WHEN NOT MATCHED THEN INSERT VALUES (1); TABLE t', '0A000 !');
as_heap(15, 'MERGE from a lake table', q{CREATE TABLE! t (id int) ON!; INSERT INTO t VALUES (1), (2); CREATE TABLE h AS SELECT 1 AS id, 0 AS v;
	MERGE INTO h USING t ON h.id = t.id WHEN MATCHED THEN UPDATE SET v = 1 WHEN NOT MATCHED THEN INSERT VALUES (t.id, 2); TABLE h ORDER BY 1});

gives(15, 'MERGE through a partitioned table', "CREATE TABLE p (id int) PARTITION BY LIST (id); $part
	MERGE INTO p USING (SELECT 1) s ON true WHEN NOT MATCHED THEN INSERT VALUES (1); TABLE p", '0A000 !');
as_heap(15, 'ctids in joins and parents', "CREATE TABLE p (id int) PARTITION BY LIST (id); $part INSERT INTO p VALUES (1), (1), (2); FLUSH! t;
	SELECT id, count(ctid) FROM p GROUP BY 1 ORDER BY 1; SELECT count(a.ctid), count(b.ctid) FROM t a LEFT JOIN t b ON a.id = b.id + 1;
	SELECT id FROM (SELECT id, row_number() OVER (PARTITION BY id ORDER BY ctid DESC) n FROM t) s WHERE n = 1 ORDER BY 1");

as_heap(16, 'EXPLAIN (GENERIC_PLAN)', q{CREATE TABLE! t (id int, s text) ON!; INSERT INTO t VALUES (1, 'a'); FLUSH! t;
	EXPLAIN (GENERIC_PLAN, VERBOSE) SELECT s, sum(id + $3) FROM t WHERE id = $1 AND s = ANY ($2) GROUP BY 1 ORDER BY 2 LIMIT $4 \g /dev/null
	EXPLAIN (GENERIC_PLAN) UPDATE t SET s = $2 WHERE id = $1 \g /dev/null
	EXPLAIN (GENERIC_PLAN) SELECT count(*) FROM t a JOIN t b USING (id) WHERE a.s > $1 \g /dev/null
	TABLE t});
as_heap(16, 'STORAGE DEFAULT', q{CREATE TABLE! t (s text STORAGE PLAIN) ON!; ALTER TABLE t ALTER s SET STORAGE DEFAULT; INSERT INTO t VALUES ('a'); TABLE t});
as_heap(16, 'COPY with DEFAULT', "CREATE TABLE! t (id int, v int DEFAULT 5) ON!; COPY t FROM STDIN (DEFAULT 'D');\n1\tD\n2\t3\n\\.\nTABLE t ORDER BY 1");
as_heap(16, 'literals', q{CREATE TABLE! t (i int, n numeric, ts timestamptz) ON!; INSERT INTO t VALUES (0x10, '1_000.5', '2026-01-01'), ('0b11', '0o17', NULL);
	FLUSH! t; SELECT i, n FROM t WHERE i IN (1_6, 0b11) AND n > 0xA ORDER BY 1; SELECT count(*) FROM t WHERE ts < '+infinity'});
as_heap(16, 'aggregates and predicates', q{CREATE TABLE! t (i int, s text) ON!; INSERT INTO t VALUES (1, '{}'), (1, 'x'), (2, '0x1F'); FLUSH! t;
	SELECT any_value(i), count(*) FILTER (WHERE s IS JSON), count(*) FILTER (WHERE pg_input_is_valid(s, 'int')) FROM t GROUP BY i ORDER BY i;
	SELECT sum(s::int) FROM t WHERE i = 2; SELECT json_arrayagg(i ORDER BY i) FROM t; SELECT count(*) FROM t a FULL JOIN t b ON a.i = b.i + 1});
as_heap(16, 'a partition with its own expression', "CREATE TABLE p $generated PARTITION BY LIST (id);
	CREATE TABLE! t PARTITION OF p (g GENERATED ALWAYS AS (id * 3) STORED) FOR VALUES IN (1) ON!; INSERT INTO p VALUES (1); TABLE p");

as_heap(17, 'SET EXPRESSION', "CREATE TABLE! t $generated ON!; INSERT INTO t VALUES (1); ALTER TABLE t $expression INSERT INTO t VALUES (2); TABLE t ORDER BY 1");
as_heap(17, 'SET EXPRESSION of a partitioned table', "CREATE TABLE p $generated PARTITION BY LIST (id); $part INSERT INTO p VALUES (1); ALTER TABLE p $expression TABLE p");
as_heap(17, 'SET EXPRESSION of a parent', "CREATE TABLE p $generated; CREATE TABLE! t () INHERITS (p) ON!; INSERT INTO t VALUES (1); ALTER TABLE p $expression TABLE p");
as_heap(17, 'SET EXPRESSION without rows', "CREATE TABLE! t $generated ON!; ALTER TABLE t $expression INSERT INTO t VALUES (1); TABLE t");
as_heap(17, 'SET EXPRESSION without a rewrite', "CREATE TABLE! t $generated ON!; INSERT INTO t VALUES (1);
	SET bifang.create_on_ddl = off; ALTER TABLE t $expression UPDATE t SET id = id; TABLE t");
as_heap(17, 'identity columns of partitions', "CREATE TABLE p (id int, n int GENERATED ALWAYS AS IDENTITY) PARTITION BY LIST (id); $part
	INSERT INTO p VALUES (1); INSERT INTO t VALUES (2); ALTER TABLE p ALTER n RESTART 10; INSERT INTO t VALUES (1); TABLE p ORDER BY n");
as_heap(17, 'a new identity column for old rows', "CREATE TABLE p (id int) PARTITION BY LIST (id); $part INSERT INTO p VALUES (1), (1);
	ALTER TABLE p ADD n int GENERATED ALWAYS AS IDENTITY; INSERT INTO p VALUES (2); TABLE p ORDER BY n");
as_heap(17, 'COPY with ON_ERROR', "CREATE TABLE! t (id int) ON!; COPY t FROM STDIN (ON_ERROR ignore);\n1\nx\n3\n\\.\nTABLE t ORDER BY 1");
as_heap(17, 'SET STATISTICS DEFAULT, SET ACCESS METHOD', "CREATE TABLE p (id int) PARTITION BY LIST (id); $part INSERT INTO p VALUES (1);
	ALTER TABLE p ALTER id SET STATISTICS DEFAULT, SET ACCESS METHOD heap; TABLE p");
as_heap(17, 'MAINTAIN', q{CREATE TABLE! t (id int) ON!; INSERT INTO t VALUES (1), (2); SELECT current_schema AS s \gset
	GRANT USAGE ON SCHEMA :s TO pg_maintain; SET ROLE pg_maintain; ANALYZE t; TABLE t; SELECT reltuples FROM pg_class WHERE oid = 't'::regclass});
as_heap(17, 'infinite intervals', q{CREATE TABLE! t (ts timestamp, tz timestamptz, d date) ON!;
	INSERT INTO t SELECT x, x, x FROM generate_series('2026-01-01'::timestamp, '2026-03-01', '1 day') x; FLUSH! t;
	SELECT max(ts + interval 'infinity'), min(tz - interval 'infinity'), max(d + interval '-infinity'), max('infinity' - ts) FROM t;
	SELECT count(*) FROM t WHERE ts + interval 'infinity' > '2100-01-01' AND ts - '2026-01-01' < interval 'infinity';
	SELECT max(date_bin('infinity', ts, '2026-01-01')) FROM t});
for my $collation ([ 17, 'pg_c_utf8' ], [ 18, 'pg_unicode_fast' ])
{
	as_heap($collation->[0], "collation $collation->[1]", qq{CREATE TABLE! t (s text COLLATE $collation->[1]) ON!;
		INSERT INTO t VALUES (U&'Stra\\00DFe'), (U&'\\039F\\0394\\039F\\03A3'), (U&'\\0130'), (U&'\\00C9a'), ('z'), (U&'\\0663'); FLUSH! t;
		SELECT md5(upper(s)), md5(lower(s)), count(*) FROM t GROUP BY upper(s), lower(s) ORDER BY 1; SELECT md5(min(s)), md5(max(s)) FROM t WHERE s > 'Z';
		SELECT count(*) FILTER (WHERE s ILIKE U&'\\00E9%'), count(*) FILTER (WHERE s ~ '^\\w+\$'), count(*) FILTER (WHERE s ~ '\\d'),
			count(*) FILTER (WHERE s ~* U&'\\00E9'), count(*) FILTER (WHERE upper(s) = 'STRASSE') FROM t});
}

as_heap(18, 'a nondeterministic collation', q{CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
	CREATE TABLE! t (s text COLLATE blind) ON!; INSERT INTO t VALUES ('Abc'), ('aBd'), ('x'); FLUSH! t;
	SELECT count(*) FROM t WHERE s LIKE 'ab%'; SELECT count(*) FROM t WHERE s LIKE '%b%';
	SELECT sum(strpos(s, 'b')), sum(length(replace(s, 'b', ''))), sum(length(split_part(s, 'b', 1))) FROM t})
	if $node->safe_psql('postgres', q{SELECT count(*) > 0 FROM pg_collation WHERE collprovider = 'i'}) eq 't';
as_heap(18, 'functions and aggregates', q{CREATE TABLE! t (i int, b bytea, s text) ON!; INSERT INTO t VALUES (1, '\xff', 'Ab'), (-2, '\x0102', 'c'); FLUSH! t;
	SELECT min(b), max(b), max(reverse(b)), sum(b::int), max(i::bytea), max(casefold(s)), max(reverse(s)), max(t) FROM t});
as_heap(18, 'RETURNING old and new', q{CREATE TABLE! t (id int, v int) ON!; INSERT INTO t VALUES (1, 10) RETURNING old.v, new.v;
	UPDATE t SET v = 11 RETURNING old.v, new.v, old; DELETE FROM t RETURNING old.v, new.v});
my $upserts = q{CREATE TABLE p (id int, v int) PARTITION BY LIST (id);
	CREATE TABLE! t PARTITION OF p FOR VALUES IN (1) ON! OPTIONS (primary_key 'id', on_conflict 'update'); INSERT INTO t VALUES (1, 10);};
gives(18, "an upsert $_", "$upserts INSERT INTO $_; SELECT v FROM t", '10 0A000 !')
	for 't VALUES (1, 11) RETURNING old.v', 'p VALUES (1, 11) RETURNING WITH (OLD AS o) o', 't VALUES (1, 11) RETURNING (SELECT old.id IS NULL)';
gives(18, 'an upsert that returns the new row', "$upserts INSERT INTO t VALUES (1, 11) RETURNING new.v; INSERT INTO t VALUES (1, 12) ON CONFLICT DO NOTHING RETURNING old.v", 11);
as_heap(18, 'NOT NULL NOT VALID', q{CREATE TABLE! t (v int) ON!; INSERT INTO t VALUES (NULL); ALTER TABLE t ADD CONSTRAINT nn NOT NULL v NOT VALID;
	INSERT INTO t VALUES (NULL); SELECT count(*), count(v) FROM t WHERE v IS NULL; ALTER TABLE t VALIDATE CONSTRAINT nn; ALTER TABLE t ALTER v SET NOT NULL;
	FLUSH! t; UPDATE t SET v = 1; ALTER TABLE t VALIDATE CONSTRAINT nn; ALTER TABLE t DROP CONSTRAINT nn; INSERT INTO t VALUES (NULL); SELECT count(*) FROM t});
as_heap(18, 'NOT NULL NOT VALID of a parent', "CREATE TABLE p (id int, v int) PARTITION BY LIST (id); $part INSERT INTO p VALUES (1);
	ALTER TABLE p ADD CONSTRAINT nn NOT NULL v NOT VALID; ALTER TABLE p VALIDATE CONSTRAINT nn; ALTER TABLE p ADD CONSTRAINT other NOT NULL id; TABLE p");
as_heap(18, 'named NOT NULL constraints', q{CREATE TABLE! t (v int CONSTRAINT a NOT NULL, w int) ON!; INSERT INTO t VALUES (1); ALTER TABLE t ADD CONSTRAINT b NOT NULL w;
	ALTER TABLE t RENAME CONSTRAINT a TO c; ALTER TABLE t DROP CONSTRAINT c; INSERT INTO t VALUES (NULL); SELECT count(*) FROM t});
gives(18, 'copies of a column that is NOT NULL NOT VALID', q{CREATE TABLE h (v int); INSERT INTO h VALUES (NULL); ALTER TABLE h ADD NOT NULL v NOT VALID;
	SELECT bifang.copy_table('lake', 't', 'h'); SELECT FROM bifang.create_table('lake', current_schema, 'u', 'h'::regclass);
	CREATE TABLE! u (v int) ON! OPTIONS ("table" 'u'); INSERT INTO u TABLE h; SELECT count(*) FROM u}, '1 1');
as_heap(18, 'NOT ENFORCED', q{CREATE TABLE! t (v int CHECK (v > 5) NOT ENFORCED) ON!; INSERT INTO t VALUES (1); ALTER TABLE t ADD CONSTRAINT c CHECK (v > 9) NOT ENFORCED;
	ALTER TABLE t VALIDATE CONSTRAINT c; ALTER TABLE t ADD CHECK (v > 0); SET constraint_exclusion = on; UPDATE t SET v = 2; SELECT v FROM t WHERE v < 5});
as_heap(18, 'LIKE', "CREATE TABLE h (id int NOT NULL CHECK (id > 0), v int DEFAULT 3, g int GENERATED ALWAYS AS (id * 2) STORED); CREATE TABLE! t (LIKE h INCLUDING ALL) ON!;
	INSERT INTO t VALUES (1); INSERT INTO t VALUES (0); CREATE TABLE! u (b text, LIKE t) ON!; INSERT INTO u SELECT 'b', * FROM t; TABLE u");
as_heap(18, 'COPY with REJECT_LIMIT', "CREATE TABLE! t (id int) ON!; COPY t FROM STDIN (ON_ERROR ignore, REJECT_LIMIT 1);\n1\nx\ny\n\\.
	COPY t FROM STDIN (ON_ERROR ignore, REJECT_LIMIT 1);\n2\nx\n\\.\nTABLE t");
as_heap(18, 'ANALYZE ONLY', "CREATE TABLE p (id int) PARTITION BY LIST (id); $part INSERT INTO p VALUES (1), (2); ANALYZE ONLY p;
	SELECT tablename, n_distinct FROM pg_stats WHERE schemaname = current_schema");
as_heap(18, 'restored statistics', q{CREATE TABLE! t (id int) ON!; INSERT INTO t VALUES (1), (2); FLUSH! t;
	SELECT pg_restore_relation_stats('schemaname', current_schema::text, 'relname', 't', 'reltuples', 0::real),
		pg_restore_attribute_stats('schemaname', current_schema::text, 'relname', 't', 'attname', 'id', 'inherited', false, 'null_frac', 1::real);
	SELECT count(*), count(id), max(id) FROM t; SELECT FROM pg_clear_attribute_stats(current_schema, 't', 'id', false); SELECT id FROM t WHERE id = 2});

gives(18, "a virtual column: $_", $_, '0A000 !') for "CREATE TABLE! t $virtual ON!", "CREATE TABLE! t $virtual ON! OPTIONS (primary_key 'g')",
	"CREATE TABLE! t $virtual ON! OPTIONS (partition_by 'g')", "CREATE TABLE p $virtual PARTITION BY LIST (id); $part",
	"CREATE TABLE h $virtual; CREATE TABLE! t (LIKE h INCLUDING ALL) ON!", 'CREATE TABLE! t (id int) ON!; ALTER TABLE t ADD g int GENERATED ALWAYS AS (id)',
	'CREATE TABLE p (id int); CREATE TABLE! t () INHERITS (p) ON!; ALTER TABLE p ADD g int GENERATED ALWAYS AS (id)',
	"CREATE TABLE! u (id int, g int) ON!; DROP TABLE! u; SET check_function_bodies = off; SET row_security = off; SELECT current_schema AS s \\gset
	SET search_path = ''; CREATE TABLE! :s.t $virtual ON! OPTIONS (namespace :'s', \"table\" 'u'); RESET search_path; INSERT INTO :s.t VALUES (1)";
gives(18, 'copies of a virtual column', "CREATE TABLE h $virtual; INSERT INTO h VALUES (1); SELECT bifang.copy_table('lake', 't', 'h'); TABLE t;
	SELECT bifang.export_parquet('TABLE h', '$dir/copy.parquet'); SELECT * FROM bifang.read_parquet('$dir/copy.parquet') r (id int, g int)", '1 1|2 1 1|2');
gives(18, 'a virtual column of a Parquet table', "SELECT bifang.export_parquet('SELECT 1 AS id', '$dir/v.parquet');
	CREATE TABLE! t $virtual ON! OPTIONS (format 'parquet', location '$dir/v.parquet'); ANALYZE t; SELECT t, g FROM t WHERE g = 2; SELECT sum(g) FROM t;
	CREATE TABLE h AS SELECT 0 AS v; UPDATE h SET v = g FROM t; COPY (TABLE h) TO STDOUT; ALTER TABLE t $expression TABLE t", '1 (1,2)|2 2 2 1|100');
gives(18, 'a virtual column of a table that is only read', "CREATE TABLE! u (id int) ON!; INSERT INTO u VALUES (1); FLUSH! u;
	CREATE TABLE! t $virtual ON! OPTIONS (\"table\" 'u', ref 'main'); ANALYZE t; TABLE t", '1|2');

# Enough rows for the vector engine.
my $many = q{CREATE TABLE! t (id int NOT NULL, k int NOT NULL, v int, b bytea, j jsonb) ON!;
	INSERT INTO t SELECT i, i % 7, nullif(i % 3, 0) * i, decode(md5(i::text), 'hex'), jsonb_build_object('a', ' X' || i % 2) FROM generate_series(1, 30000) i;
	FLUSH! t; CREATE TABLE! d (k int NOT NULL, name text) ON!; INSERT INTO d SELECT i, i % 2 FROM generate_series(0, 5) i; FLUSH! d; ANALYZE t, d;};
my $grouped = 'SELECT name, sum(v), count(*) FROM t JOIN d USING (k) GROUP BY 1 ORDER BY 1';

as_heap(19, 'IGNORE NULLS', $many . join q{}, map { "SELECT count(x), sum(x) FROM (SELECT $_ OVER (PARTITION BY k ORDER BY id) x FROM t) s;" }
	map { ("$_ IGNORE NULLS", "$_ RESPECT NULLS") } 'lag(v)', 'lead(v, 2)', 'first_value(v)', 'last_value(v)', 'nth_value(v, 2)');
as_heap(19, 'new plans of joins', "$many $grouped; CREATE TABLE h (k int NOT NULL); INSERT INTO h VALUES (1), (1), (2);
	SELECT count(*) FROM t WHERE k NOT IN (TABLE h); SELECT count(*) FROM t WHERE coalesce(v, 1) NOT IN (TABLE h); SELECT count(*) FROM h WHERE k + 2 NOT IN (SELECT v FROM t);
	SELECT count(*) FROM t LEFT JOIN h ON h.k < t.k WHERE h.k IS NULL; SELECT count(*) FROM d WHERE k IN (SELECT k FROM t); SET bifang.vector_joins = off; $grouped");
unlike(results("$many EXPLAIN $grouped", 1), qr/Partial|!/x, 'no partial aggregate takes a join from the vector engine') if $major >= 19;
as_heap(19, 'new functions and casts', $many . q{SELECT max(encode(b, 'base64url') COLLATE "C"), max(encode(b, 'base32hex') COLLATE "C"), max(b::uuid::bytea) FROM t;
	SELECT max((k - 1)::int8::oid8), count(DISTINCT k::oid8) FROM t; SELECT sum(error_on_null(v)) FROM t; SELECT json_array(SELECT id FROM t WHERE k = 9);
	SELECT count(*) FROM t WHERE j @@ '$.a.ltrim().lower() == "x1"'; SELECT count(*) FROM t WHERE j @? '$.a ? (@ == " x1".upper())'});
as_heap(19, 'moments of a constant', $many . 'SELECT corr(x, id), regr_slope(id, x), covar_pop(x, id), variance(x) = 0 FROM (SELECT id, k * 0 + 0.1::float8 AS x FROM t) s');
gives(19, 'ON CONFLICT DO SELECT', "$upserts INSERT INTO $_ VALUES (1, 11) ON CONFLICT (id) DO SELECT RETURNING v; SELECT v FROM t", '10 0A000 !') for qw(t p);
as_heap(19, 'a CHECK that becomes ENFORCED', "CREATE TABLE p (id int CONSTRAINT c CHECK (id > 1) NOT ENFORCED) PARTITION BY LIST (id); $part INSERT INTO p VALUES (1);
	ALTER TABLE p ALTER CONSTRAINT c ENFORCED; UPDATE t SET id = 2; ALTER TABLE p ALTER CONSTRAINT c ENFORCED; INSERT INTO t VALUES (1);
	ALTER TABLE p ALTER CONSTRAINT c NOT ENFORCED; INSERT INTO t VALUES (1); TABLE p ORDER BY 1");
as_heap(19, 'new options of COPY', "CREATE TABLE! t (id int, v int) ON!; COPY t FROM STDIN (HEADER 2, ON_ERROR set_null);\na\nb\n1\tx\n\\.\nCOPY t TO STDOUT (FORMAT json, FORCE_ARRAY)");
gives(19, 'COPY of a partitioned table', "CREATE TABLE p (id int) PARTITION BY LIST (id); $part COPY p TO STDOUT", '42809 !');
gives(19, 'REPACK', 'CREATE TABLE! t (id int) ON!; INSERT INTO t VALUES (1); REPACK t; REPACK (CONCURRENTLY) bifang.ledger; REPACK bifang.ledger; TABLE t', '1 42809 0A000 !');

# The planner must not simplify a query by a NOT NULL that an earlier snapshot breaks.
my $past = "CREATE TABLE p (id int, v int) PARTITION BY LIST (id); $part" . q{INSERT INTO t VALUES (1, NULL); FLUSH! t; SELECT clock_timestamp() AS earlier FROM pg_sleep(0.01) \gset
	UPDATE t SET v = 1; FLUSH! t; ALTER TABLE p ALTER v SET NOT NULL; CREATE FUNCTION inlined() RETURNS SETOF t STABLE LANGUAGE sql AS 'TABLE t';
	SET bifang.as_of_timestamp = :'earlier';};
gives(15, "earlier NULLs in $_", "$past SELECT count(v), sum(coalesce(v, 5)) FROM $_; SELECT id FROM $_ WHERE v IS NULL; SELECT id FROM $_ WHERE v IS DISTINCT FROM 2;
	SELECT count(*) FROM pg_am WHERE coalesce(oid::int, 0) NOT IN (SELECT v FROM $_)", '0|5 1 1 0') for 't', 'p', 'inlined()';
gives(18, 'NOT NULL is valid after a plan and after a failed one', q{CREATE TABLE! t (v int NOT NULL) ON!; TABLE t; SELECT 1 / 0 FROM t; SELECT bifang.copy_table('lake', 'u', 't');
	INSERT INTO u VALUES (NULL)}, '0 22012 23502 !');
if ($major >= 19)
{
	$node->safe_psql('postgres', q{CREATE FOREIGN TABLE wide (n bigint) SERVER lake; INSERT INTO wide VALUES (1e12);
		CREATE FOREIGN TABLE narrow (n int NOT NULL) SERVER lake OPTIONS ("table" 'wide', out_of_range 'null')});
	is($node->safe_psql('postgres', 'SELECT count(n) FROM narrow'), 0, 'a query does not rely on NOT NULL of a column that reads NULLs');
}

if ($major >= 18)
{
	$node->safe_psql('postgres', q{CREATE DATABASE source; CREATE DATABASE target});
	$node->safe_psql('source', q{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE FOREIGN TABLE t (id int, v int) SERVER lake;
		INSERT INTO t VALUES (1), (2); ALTER TABLE t ADD NOT NULL v NOT VALID; ANALYZE; ANALYZE t});
	$node->safe_psql('target', (run_command([ 'pg_dump', '--statistics', '-d', $node->connstr('source') ]))[0]);
	is($node->safe_psql('target', q{SELECT count(*), (SELECT count(*) FROM pg_stats WHERE tablename = 't') FROM t WHERE v IS NULL}), '2|2', 'a dump with statistics');
}
$node->stop;
done_testing();
