# Ordinary SQL on lake tables: CREATE TABLE ... USING bifang, keys, DROP, LOCK, VACUUM, COPY, ON CONFLICT, and the hints where none can work.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;
use StorePeer qw(start_store);

my $node = new_lake('ordinary', fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'warning');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $version = $node->safe_psql('postgres', 'SHOW server_version_num');


my ($session, $other) = map { open_session($node) } 1, 2;
sub sql { my ($sql) = @_; return said($session, $sql); }
sub hint { my ($sql) = @_; return ((outcome($node, $sql))[2] =~ /HINT:\s+(.*)/x)[0] // 'none'; }
sub kinds { my (@names) = @_; return join q{}, map { sql("SELECT relkind FROM pg_class WHERE oid = to_regclass('$_')") || q{-} } @names; }
sub option { my ($table, $name) = @_; return sql("SELECT option_value FROM pg_foreign_table, pg_options_to_table(ftoptions) WHERE ftrelid = '$table'::regclass AND option_name = '$name'"); }

# ---- CREATE TABLE

is(sql(q{CREATE TABLE a (id serial PRIMARY KEY, "Day" date, v text) USING bifang WITH (partition_by = 'month("Day")', freshness = 5);
	INSERT INTO a ("Day", v) VALUES ('2026-01-01', 'x'), ('2026-02-01', 'y')}) . kinds('a') . option('a', 'managed') . option('a', 'freshness'), 'ftrue5', 'a managed lake table with options');
like(sql('INSERT INTO a (id) VALUES (1)'), qr/^23505/x, 'and a key');
is(sql(q{CREATE FOREIGN TABLE f (a int, "B" int, PRIMARY KEY ("B", a)) SERVER lake; SELECT bool_and(attnotnull) FROM pg_attribute WHERE attrelid = 'f'::regclass AND attnum > 0})
	. option('f', 'primary_key'), 't"B", a', 'also in CREATE FOREIGN TABLE');
is(sql('CREATE TABLE at_once (id int PRIMARY KEY NOT DEFERRABLE INITIALLY IMMEDIATE) USING bifang') . option('at_once', 'primary_key'), 'id', 'a key that is NOT DEFERRABLE');
is(sql(q{CREATE TABLE IF NOT EXISTS a (i int) USING bifang; CREATE TABLE IF NOT EXISTS a USING bifang AS SELECT 1; SELECT count(*) FROM a}), 2, 'IF NOT EXISTS');
is(sql(q{BEGIN; CREATE TABLE gone USING bifang AS TABLE a; ROLLBACK; SELECT count(*) FROM bifang.tables WHERE table_name = 'gone'}), 0, 'a rollback');
is(sql(q{CREATE SCHEMA s CREATE TABLE inside (i int) USING bifang; INSERT INTO s.inside VALUES (1); TABLE s.inside}), 1, 'within CREATE SCHEMA');

is(sql("CREATE TABLE b (n, m) USING bifang WITH (primary_key = 'n') AS SELECT g, g * 1.5, 'x' AS s FROM generate_series(1, 70000) g;\n\\echo :ROW_COUNT\nSELECT sum(n), max(m), min(s) FROM b"),
	"70000\n2450035000|105000.0|x", 'AS');
is(sql(q{CREATE TABLE h AS SELECT 1 AS i; CREATE TABLE moved USING bifang AS WITH d AS (DELETE FROM h RETURNING i) TABLE d; SELECT (TABLE moved), count(*) FROM h}), '1|0', 'with a query that deletes');
is(sql(q{PREPARE q(int) AS SELECT $1 AS i; CREATE TABLE prepared USING bifang AS EXECUTE q(7); CREATE TABLE empty USING bifang AS TABLE a WITH NO DATA;
	SELECT (TABLE prepared), count(*) FROM empty}), '7|0', 'EXECUTE, and WITH NO DATA');
is(sql(q{DO $$BEGIN FOR k IN 1 .. 7 LOOP DROP TABLE IF EXISTS again; CREATE TABLE again USING bifang AS SELECT k AS i; END LOOP; END$$; TABLE again}), 7, 'parameters and cached statements');

sql(q{CREATE TABLE model (junk int, id int GENERATED ALWAYS AS IDENTITY (START 5) PRIMARY KEY, m int[][], s text COLLATE "C" DEFAULT 'd' CHECK (s <> ''), twice int GENERATED ALWAYS AS (id * 2) STORED);
	ALTER TABLE model DROP junk; COMMENT ON COLUMN model.s IS 'said'; CREATE TABLE whole (LIKE model INCLUDING ALL, more int) USING bifang; CREATE FOREIGN TABLE bare (LIKE model) SERVER lake});
is(sql(q{INSERT INTO whole (m) VALUES ('{{1}}') RETURNING *, col_description('whole'::regclass, 3), pg_collation_for(s)}) . option('whole', 'primary_key'), '5|{{1}}|d|10||said|"C"id', 'LIKE');
like(sql(q{INSERT INTO whole (s) VALUES ('')}), qr/^23514/x, 'with its checks');
is(sql(q{INSERT INTO bare (id) VALUES (1) RETURNING *; CREATE TABLE like_f (LIKE f INCLUDING INDEXES) USING bifang}) . option('like_f', 'primary_key'), '1|||"B", a', 'without them, and of a lake table');

is(sql(q{CREATE TABLE parted (d int) PARTITION BY LIST (d); CREATE TABLE cold PARTITION OF parted FOR VALUES IN (1) USING bifang; CREATE TABLE hot PARTITION OF parted DEFAULT;
	INSERT INTO parted VALUES (1), (2); TABLE cold}) . kinds(qw(cold hot)), '1fr', 'PARTITION OF');
sql(q{SET default_table_access_method = bifang; CREATE TABLE d1 (i int); CREATE TABLE d2 AS SELECT 1 AS i; SELECT 1 AS i INTO d3; CREATE TEMP TABLE d4 (i int); CREATE UNLOGGED TABLE d5 AS SELECT 1;
	CREATE MATERIALIZED VIEW d6 AS SELECT 1; CREATE TABLE d7 (i int) USING heap; CREATE TABLE d8 (i int) PARTITION BY LIST (i); RESET default_table_access_method});
is(kinds(map { "d$_" } 1 .. 8), 'fffrrmrp', 'default_table_access_method, where a lake table can serve');
is(sql('CREATE TABLE tree (i int) PARTITION BY LIST (i) USING bifang; CREATE TABLE leaf PARTITION OF tree DEFAULT') . kinds('leaf'), 'f', "the parent's method") if $version >= 170_000;
is(sql(q{BEGIN; SET LOCAL default_table_access_method = bifang; SET LOCAL search_path = pg_temp, public; CREATE TABLE t1 (i int); CREATE TABLE t2 AS SELECT 1;
	EXPLAIN ANALYZE CREATE TEMP TABLE t3 AS SELECT 1 \g /dev/null
	COMMIT}) . kinds(qw(t1 t2 t3)), 'rrr', 'tables that are temporary by the search path, or explained');
like(sql('CREATE TABLE pg_temp.t4 (i int) USING bifang'), qr/^0A000/x, 'cannot be lake tables');
my $india = q{SET DateStyle = SQL; SET TimeZone = 'Asia/Kolkata'; SET extra_float_digits = -9};
my $usual = 'RESET DateStyle; RESET TimeZone; RESET extra_float_digits';
my $exact = q{SELECT ts = '2026-01-01 00:00+00' AND x = 0.123456789 FROM exact};
is(sql(qq{CREATE TABLE constants (ts timestamptz DEFAULT '2026-01-01 00:00+00', x float8 DEFAULT '0.123456789'); $india; CREATE TABLE exact (LIKE constants INCLUDING ALL) USING bifang;
	COPY (SELECT timestamptz '2026-01-01 00:00+00' AS ts, float8 '0.123456789' AS x) TO '$dir/exact' (FORMAT parquet); $usual;
	INSERT INTO exact DEFAULT VALUES; $exact; TRUNCATE exact; COPY exact FROM '$dir/exact' (FORMAT parquet); $exact}), "t\nt", 'no setting changes the constants of LIKE and COPY');

sql(q{CREATE TABLE wide AS SELECT string_agg(md5(g::text), '') AS s FROM generate_series(1, 9000) g; PREPARE all_b AS TABLE b;
	BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1});
said($other, q{INSERT INTO wide VALUES ('late'); INSERT INTO b VALUES (0)});
is(sql(q{SAVEPOINT s; CREATE TABLE toasted USING bifang AS TABLE a; ROLLBACK TO s; CREATE TABLE toasted USING bifang AS TABLE wide;
	CREATE TABLE b2 USING bifang WITH (primary_key = 'n') AS EXECUTE all_b; COMMIT; DELETE FROM b WHERE n = 0; DROP TABLE wide;
	SELECT sum(length(s)), (SELECT count(*) FROM b2) FROM toasted}), '288000|70000', "AS reads the transaction's snapshot, and copies long values");
like(sql(q{CREATE FUNCTION widen() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN ALTER TABLE widened ADD s text; END';
	CREATE EVENT TRIGGER add_column ON ddl_command_end WHEN TAG IN ('CREATE FOREIGN TABLE') EXECUTE FUNCTION widen();
	CREATE TABLE widened USING bifang AS SELECT 1 AS i; DROP EVENT TRIGGER add_column}), qr/^55000/x, 'and writes no columns but those of its query');
like(sql('PREPARE wipe AS DELETE FROM b2 RETURNING n; CREATE TABLE wiped USING bifang AS EXECUTE wipe'), qr/^42809/x, 'EXECUTE needs a SELECT');

sql(q{CREATE SERVER second FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_name 'second'); CREATE ROLE r; GRANT CREATE ON SCHEMA public TO r});
like(hint('CREATE TABLE x (i int) USING bifang'), qr/bifang.default_server/x, 'several servers');
is(sql(q{SET bifang.default_server = second; CREATE TABLE x (i int) USING bifang; CREATE TABLE y (i int) USING bifang WITH (server = 'lake'); RESET bifang.default_server;
	SELECT string_agg(foreign_server_name, ' ' ORDER BY foreign_table_name) FROM information_schema.foreign_tables WHERE foreign_table_name IN ('x', 'y')}), 'second lake', 'are chosen by name');
like(sql('SET ROLE r; CREATE TABLE z (i int) USING bifang WITH (server = lake); RESET ROLE'), qr/^42501/x, 'and need USAGE');
sql('DROP SERVER second CASCADE');

# ---- other statements

is(sql('DROP TABLE x0, d1') . kinds('d1'), '42P01: table "x0" does not existf', 'DROP TABLE of all or nothing');
is(sql(q{DROP TABLE IF EXISTS x0, d1, d7, d2; SELECT count(*) FROM bifang.dropped_tables WHERE table_name = 'd2'}) . kinds(qw(d1 d2 d7)), '1---', 'with heap tables');
is(sql('CREATE TABLE elder (i int) USING bifang; CREATE TABLE heir () INHERITS (elder); DROP TABLE heir, elder CASCADE') . kinds(qw(elder heir)), '--', 'that depend on it');
is(sql(q{COMMENT ON TABLE y IS 'said'; ALTER TABLE y ADD j int, ADD PRIMARY KEY (i), SET (freshness = 9); SELECT obj_description('y'::regclass)}) . option('y', 'primary_key') . option('y', 'freshness'),
	'saidi9', 'COMMENT ON and ALTER TABLE');
is(sql('ALTER TABLE y RESET (freshness)') . option('y', 'freshness'), q{}, 'RESET');
like(sql('LOCK a'), qr/^25P01/x, 'LOCK needs a transaction');
sql('BEGIN; LOCK h, a IN SHARE MODE');
like(said($other, 'BEGIN; LOCK a IN ROW EXCLUSIVE MODE NOWAIT; ROLLBACK; SET lock_timeout = 1; DELETE FROM a; RESET lock_timeout'), qr/^55P03.*\n55P03/x, 'and keeps writers out');
sql('COMMIT');
like(sql(q{SET ROLE r; BEGIN; LOCK a; ROLLBACK; ALTER TABLE d3 ADD PRIMARY KEY (i); DROP TABLE a; COPY a TO STDOUT; CREATE TABLE z (LIKE a) USING bifang; RESET ROLE}), qr/\A(?:42501.*\n?){5}\z/x,
	'all need their privileges');

sql(q{INSERT INTO a ("Day") VALUES ('2026-01-02')});
is(sql(q{VACUUM ANALYZE a, parted, h; SELECT sum(rows) FROM bifang.table_size('a') WHERE tier = 'parquet'; SELECT sum(rows) FROM bifang.files('cold') WHERE format ~* 'parquet';
	SELECT count(DISTINCT tablename) FROM pg_stats WHERE tablename IN ('a', 'parted', 'hot')}), "3\n1\n3", 'VACUUM flushes and analyzes');
is((outcome($node, q{DELETE FROM a WHERE id = 1; VACUUM FULL a, parted; SELECT sum(rows), sum(delete_files) FROM bifang.files('a')}))[1], '2|0', 'and compacts');
is((outcome($node, 'VACUUM parted'))[2], q{}, 'without a warning');
like(sql('BEGIN; VACUUM a; ROLLBACK'), qr/^25001/x, 'outside a transaction');
like(sql('VACUUM (FUL) a'), qr/^42601/x, 'and with valid options');

# ---- ON CONFLICT

is(sql(q{INSERT INTO y VALUES (1, 1); INSERT INTO y VALUES (1, 2), (2, 2) ON CONFLICT (i) DO NOTHING RETURNING *}), '2|2', 'ON CONFLICT (key) DO NOTHING');
is(sql(q{PREPARE up(int) AS WITH w AS (INSERT INTO y VALUES (1, $1), (3, $1) ON CONFLICT (i) DO UPDATE SET j = EXCLUDED.j RETURNING i) SELECT count(*) FROM w;}
		  . join(q{}, map { "EXECUTE up($_) \\g /dev/null\n" } 1 .. 7) . q{SELECT * FROM y ORDER BY i}), "1|7\n2|2\n3|7", 'DO UPDATE of the whole row');
is(sql(q{WITH w AS (INSERT INTO y VALUES (1, 0) ON CONFLICT DO NOTHING RETURNING i) SELECT count(*) FROM w}), 0, 'which DO NOTHING never becomes');
is(sql(q{CREATE VIEW turned AS SELECT j, i FROM y; INSERT INTO turned VALUES (8, 3) ON CONFLICT (i) DO UPDATE SET j = EXCLUDED.j RETURNING *; SELECT j FROM y WHERE i = 3}), "8|3\n8", 'through a view');
like(sql('GRANT SELECT, INSERT ON y TO r; SET ROLE r; INSERT INTO y VALUES (1) ON CONFLICT (i) DO UPDATE SET j = EXCLUDED.j; RESET ROLE'), qr/^42501/x, 'with the privilege to update');
like(sql('EXPLAIN INSERT INTO y VALUES (1) ON CONFLICT (i) DO UPDATE SET j = EXCLUDED.j'), qr/Existing[ ]Rows:[ ]replaced/x, 'EXPLAIN tells the two apart');
sql(q{CREATE FUNCTION noted() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'; CREATE TRIGGER noted AFTER INSERT ON f FOR EACH ROW EXECUTE FUNCTION noted()});
for my $case (
	[ "CREATE TABLE z (i int) USING bifang WITH (location = '$dir/z')", 'warehouse' ],
	[ "COPY d3 FROM '$dir/exact' (FORMAT parquet)", 'COPY name (a, b)' ],
	[ 'ALTER TABLE y ADD k int UNIQUE', 'one key' ],
	[ 'ALTER TABLE d3 ADD k int REFERENCES h', 'one PRIMARY KEY' ],
	[ 'EXPLAIN ANALYZE CREATE TABLE z USING bifang AS SELECT 1', 'the query alone' ],
	[ "COPY (SELECT 1 INTO z) TO '$dir/z' (FORMAT parquet)", 'Leave out INTO' ],
	[ 'CREATE TABLE keyed (d int PRIMARY KEY) PARTITION BY LIST (d); CREATE TABLE z PARTITION OF keyed DEFAULT USING bifang', 'Give each partition' ],
	[ 'INSERT INTO y VALUES (1) ON CONFLICT (j) DO NOTHING', 'ADD PRIMARY KEY' ],
	[ 'MERGE INTO y USING h ON y.i = h.i WHEN MATCHED THEN DELETE', 'ON CONFLICT (key) DO UPDATE' ],
	[ 'CREATE UNIQUE INDEX ON d3 (i)', 'are NOT NULL' ],
	[ 'CREATE TABLE z (i int UNIQUE) USING bifang', 'one key' ],
	[ 'CREATE TABLE z (i int PRIMARY KEY DEFERRABLE) USING bifang', 'Leave out DEFERRABLE' ],
	[ 'CREATE TABLE z (i int) USING iceberg', 'USING bifang' ],
	[ 'ALTER TABLE h SET ACCESS METHOD bifang', 'USING bifang AS' ],
	[ 'CREATE TEMP TABLE z (i int) USING bifang', 'USING heap' ],
	[ "COPY a TO '$dir/text.parquet'", 'none' ],
	[ "SET client_min_messages = notice; COPY a TO '$dir/text.parquet'", 'FORMAT parquet' ])
{
	like(hint($case->[0]), qr/\Q$case->[1]\E/x, "the hint for $case->[0]");
}

# ---- COPY

is(sql('COPY whole TO STDOUT (FORMAT csv, HEADER); COPY whole (s) TO STDOUT'), "id,m,s,more\n5,{{1}},d,\nd", 'COPY TO');
my $store = start_store();
sql(qq{CREATE SERVER files FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'parquet', s3_endpoint '$store', allowed_locations 's3://b/');
	CREATE USER MAPPING FOR CURRENT_USER SERVER files OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret'); CREATE TABLE back (LIKE b)});
for my $file ("'$dir/b.data' (FORMAT parquet)", q{'s3://b/k.parquet'}, q{'s3://b/k.csv' (HEADER)}, q{'s3://b/k' (FORMAT binary)})
{
	is(sql("TRUNCATE back; COPY b TO $file;\n\\echo :ROW_COUNT\nCOPY back FROM $file WHERE n > 1;\n\\echo :ROW_COUNT\nSELECT count(*) FROM (TABLE b EXCEPT TABLE back) d"), "70000\n69999\n1", "COPY with $file");
}
is(sql(q{COPY (SELECT repeat('x', 9999) AS j, 2 AS i) TO 's3://b/k.parquet' (COMPRESSION snappy); COPY d3 FROM 's3://b/k.parquet'; SELECT sum(i) FROM d3; SELECT min(codec) FROM bifang.parquet_metadata('s3://b/k.parquet')}) =~ s/SNAPPY/snappy/rx,
	"3\nsnappy", 'a query, and columns by name');
like(sql(qq{GRANT ALL ON back TO r; SET ROLE r; COPY back TO 's3://b/k'; COPY back FROM 's3://b/k'; COPY back TO '$dir/x' (FORMAT parquet); COPY back FROM '$dir/b.data' (FORMAT parquet); RESET ROLE}),
	qr/\A(?:42501.*\n?){4}\z/x, 'files need their roles');

# ---- dumps

$_->quit for $session, $other;
system_or_bail(qw(pg_dump -Fc -f), "$dir/dump", $node->connstr('postgres'));
$node->safe_psql('postgres', 'CREATE DATABASE restored; ALTER DATABASE restored SET default_table_access_method = bifang');
system_or_bail(qw(pg_restore -d), $node->connstr('restored'), "$dir/dump");
is($node->safe_psql('restored', q{SELECT count(*) FROM b; SELECT string_agg(relkind::text, '' ORDER BY relname) FROM pg_class WHERE relname IN ('a', 'back')}), "70000\nfr", 'they survive a dump');
done_testing();
