# COPY FROM Parquet is a COPY, and a query keeps the dimensions of its arrays on the way into the lake.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('copy', fsync => 'off', client_min_messages => 'warning', timezone => 'UTC');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $session = open_session($node);
my $file = "'$dir/file' (FORMAT parquet)";
sub sql { my ($sql) = @_; return said($session, $sql); }

# ---- values

sql(q{CREATE DOMAIN seconds AS timestamp(0); CREATE DOMAIN positive AS numeric(5,2) CHECK (VALUE > 0); CREATE TYPE fine AS (ts timestamp); CREATE TYPE coarse AS (ts timestamp(0));
	SET TimeZone = 'Asia/Kolkata'; SET DateStyle = 'SQL, DMY'; SET IntervalStyle = sql_standard});
my $late = q{'2026-01-02 10:00:00.7'};
for my $case (
	[ "timestamp $late", 'timestamp(0)' ], [ "timestamptz $late", 'timestamptz(0)' ], [ q{time '10:00:00.7'}, 'time(0)' ], [ "ARRAY[timestamp $late]", 'timestamp(0)[]' ],
	[ "timestamp $late", 'seconds' ], [ q{interval '-1 day 1.7 s'}, 'interval(0)' ], [ "timestamp $late", 'timestamptz' ], [ "timestamp $late", 'date' ],
	[ '1.2345::numeric(9,4)', 'numeric(5,2)' ], [ '1.2345::numeric(9,4)', 'positive' ], [ '1.2345', 'numeric(5,2)' ], [ '-1::numeric(9,4)', 'positive' ],
	[ '12345::numeric(9,4)', 'numeric(5,2)' ], [ '1.2345::numeric(9,4)', 'double precision' ], [ '2::numeric(9,4)', 'integer' ], [ '3::float8', 'bigint' ],
	[ '0.1234567890123456::float8', 'real' ], [ '0.1::float8 + 0.2', 'double precision' ], [ '7', 'text' ], [ 'true', 'text' ], [ '70000', 'smallint' ], [ '12::numeric', 'bigint' ], [ '1.5', 'double precision' ], [ 'ARRAY[1, NULL]', 'text[]' ],
	[ q{'ab  '}, 'varchar(3)' ], [ q{'abcd'}, 'varchar(3)' ], [ q{'a'}, 'char(3)' ], [ q{E'\\\\N\t\n\r\\\\.'}, 'text' ], [ q{'\\x005c'::bytea}, 'bytea' ], [ 'NULL::int', 'text' ])
{
	my ($value, $type) = @{$case};
	my ($inserted, $copied) = map { sql("CREATE TABLE x (c $type); $_; SELECT format('%L', c) FROM x; DROP TABLE x") =~ s/^(\w{5}):[ ].*/$1/mrx }
	  "INSERT INTO x SELECT $value", "COPY (SELECT $value AS c) TO $file; COPY x FROM $file";

	is($copied, $inserted, "$value goes into $type as by INSERT");
}
is(sql("COPY (SELECT '01/02/2026' AS c) TO $file; CREATE TABLE days (c date); COPY days FROM $file; SELECT extract(month FROM c) FROM days"), 2, 'a string has the session\'s order of day and month');
sql('RESET TimeZone; RESET DateStyle; RESET IntervalStyle');
is(sql("COPY (SELECT ROW($late)::fine AS c) TO $file; CREATE TABLE members (c coarse); COPY members FROM $file; SELECT (c).ts FROM members"), '2026-01-02 10:00:01', 'members are rounded too');
is(sql("COPY (SELECT timestamp $late AS c, 7 AS \"N\") TO $file; CREATE TABLE lake (c timestamp(0) PRIMARY KEY, n text) USING bifang; COPY lake FROM $file; TABLE lake"),
	'2026-01-02 10:00:01|7', 'also in a lake table');
is(sql("COPY (SELECT 'é€' AS c) TO $file; CREATE TABLE texts (c text); SET client_encoding = LATIN1; COPY texts FROM $file; RESET client_encoding; SELECT c = 'é€' FROM texts"),
	't', "the client's encoding plays no part");
is(sql("COPY (SELECT ARRAY['NULL', NULL] AS c) TO $file; CREATE TABLE lists (c text[]); SET array_nulls = off; COPY lists FROM $file; RESET array_nulls; TABLE lists"),
	'{"NULL",NULL}', 'nor does array_nulls');

sql("COPY (SELECT CASE i WHEN 5000 THEN 'nope' ELSE '10.0.0.1' END AS ip FROM generate_series(1, 6000) i) TO $file; CREATE TABLE addresses (ip inet)");
like((outcome($node, "COPY addresses FROM $file"))[2], qr/nope .* row \s 5000, \s column \s ip/sx, 'a text that its type refuses is reported with its place');

# ---- rules, WHERE, views and row-level security

sql("COPY (SELECT generate_series(1, 3) AS id) TO $file; CREATE TABLE other (id int)");
for my $rule ('INSTEAD NOTHING', 'INSTEAD INSERT INTO other VALUES (new.id)', 'ALSO INSERT INTO other VALUES (new.id)', 'ALSO NOTIFY x')
{
	is(sql("CREATE TABLE ruled (id int); CREATE RULE r AS ON INSERT TO ruled DO $rule; COPY ruled FROM $file;\n\\echo :ROW_COUNT\n"
			  . 'SELECT count(*), (SELECT count(*) FROM other) FROM ruled; DROP TABLE ruled'), "3\n3|0", "no rule fires: $rule");
}
is(sql("CREATE TABLE d (id int, n serial); COPY d (id) FROM $file WHERE n > 1; SELECT sum(id) FROM d"), 5, 'WHERE sees defaults');
is(sql("CREATE DOMAIN needed AS int NOT NULL; CREATE TABLE w (gone int, id int, z needed, g int GENERATED ALWAYS AS (id * 2) STORED); ALTER TABLE w DROP gone;
	COPY w (id) FROM $file WHERE w::text <> '(1,,)'; SELECT sum(g), count(z) FROM w"), '10|0', 'it sees the whole row, and the domain of an omitted column is not checked');
is(sql("CREATE TABLE whole (gone int, id int); ALTER TABLE whole DROP gone;
	COPY whole FROM $file WHERE whole IS NOT NULL AND tableoid = 'whole'::regclass; SELECT count(*) FROM whole"), 3, 'a dropped column is no NULL of the row');
sql("CREATE TABLE needy (id int, z needed) USING bifang; COPY whole TO '$dir/ids.csv'");
like(sql("COPY needy (id) FROM $_"), qr/^23502/x, "a lake table refuses a NULL that its scan would refuse: $_") for $file, "'$dir/ids.csv'";
like(sql("COPY d (id) FROM $file WHERE id IN (SELECT 1)"), qr/^0A000/x, 'and has no subquery');
is(sql("CREATE VIEW v AS TABLE other; COPY v FROM $file WHERE id > 1; SELECT count(*) FROM other"), 2, 'an updatable view takes rows');
like(sql("CREATE RULE r AS ON INSERT TO other DO INSTEAD NOTHING; COPY v FROM $file; DROP RULE r ON other"), qr/^42809/x, 'unless a rule would get them');
is(sql("CREATE ROLE r IN ROLE pg_read_server_files; GRANT INSERT ON other TO r; ALTER TABLE other ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON other WITH CHECK (id < 3);
	SET ROLE r; COPY other FROM $file; COPY other FROM $file WHERE id = 1; COPY d (id) FROM $file; RESET ROLE; SELECT count(*) FROM other") =~ s/:.*//grx, "3\n42501\n42501", 'policies and privileges hold');

# ---- large files

sql("COPY (SELECT g AS id, g / 7.0::float8 AS f, (g / 1000.0)::numeric(9,3) AS n, repeat('é', g % 5) AS s, timestamp '2026-01-01' + g * interval '0.3 s' AS ts,
	ARRAY[g] AS a FROM generate_series(1, 100000) g) TO $file;
	CREATE TABLE wanted (id bigint, f real, n numeric(9,1), s char(4), ts timestamp(0), a bigint[], k int GENERATED ALWAYS AS IDENTITY, d text DEFAULT 'x');
	INSERT INTO wanted SELECT * FROM bifang.read_parquet('$dir/file') AS f (id int, f float8, n numeric(9,3), s text, ts timestamp, a int[]);
	CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS \$\$ BEGIN INSERT INTO other VALUES (-1); RETURN NULL; END \$\$");
my $columns = '(id, f, n, s, ts, a)';
for my $case ([ 'a heap table', q{} ], [ 'a lake table', 'USING bifang' ], [ 'a lake table, by rows', 'USING bifang; SET bifang.enable_batch_load = off' ],
	[ 'partitions', 'PARTITION BY HASH (id); CREATE TABLE x0 PARTITION OF x FOR VALUES WITH (MODULUS 2, REMAINDER 0) USING bifang;
		CREATE TABLE x1 PARTITION OF x FOR VALUES WITH (MODULUS 2, REMAINDER 1)' ])
{
	my ($name, $kind) = @{$case};

	is(sql("CREATE TABLE x (LIKE wanted INCLUDING DEFAULTS INCLUDING IDENTITY) $kind; TRUNCATE other; SET work_mem = '1MB'; SET temp_file_limit = 0;
		CREATE TRIGGER t AFTER INSERT ON x EXECUTE FUNCTION tell(); COPY x $columns FROM $file;\n\\echo :ROW_COUNT\nRESET ALL;
		SELECT count(*), (SELECT count(*) FROM other) FROM (TABLE x INTERSECT TABLE wanted) s"), "100000\n100000|1", "$name takes rounded values without a temporary file");
	is(sql("TRUNCATE x; COPY x $columns FROM $file WHERE n = 0.1 AND d = 'x'; SELECT count(*), min(k) - min(id) FROM x"), '100|100000', "$name: WHERE sees rounded values");
	sql('DROP TABLE x');
}
for my $kind (q{}, 'USING bifang')
{
	like(($node->psql('postgres', "CREATE TABLE x (id int, s varchar(3)) $kind; COPY x FROM $file"))[2], qr/too\ long.*file\ "[^"]*file",\ row\ 4,\ column\ s/sx,
		"an error names the file, the row and the column $kind");
	sql('DROP TABLE x');
}

# ---- dimensions

sql(q{CREATE TABLE matrix (id int, m int[][]) USING bifang; INSERT INTO matrix VALUES (1, '{{1},{2}}'); CREATE TABLE heap_matrix (id int, m int[][]); INSERT INTO heap_matrix TABLE matrix;
	CREATE VIEW of_matrix AS TABLE matrix; PREPARE all_matrix AS TABLE matrix});
for my $query ('TABLE matrix', 'TABLE heap_matrix', 'TABLE of_matrix', 'WITH w AS (TABLE matrix) SELECT m FROM (TABLE w) s JOIN (SELECT 1 AS id) o USING (id)',
	'SELECT m FROM matrix GROUP BY m', 'TABLE matrix UNION TABLE heap_matrix', 'SELECT ARRAY[[1], [2]] AS m')
{
	is(sql("COPY ($query) TO $file; CREATE TABLE x (m int[][]) USING bifang; COPY x FROM $file; CREATE TABLE y USING bifang AS $query; SELECT x.m, y.m FROM x, y; DROP TABLE IF EXISTS x, y"),
		'{{1},{2}}|{{1},{2}}', "a matrix of $query");
}
is(sql("COPY matrix TO $file; CREATE TABLE x USING bifang AS EXECUTE all_matrix; SELECT m FROM x"), '{{1},{2}}', 'of a table, and of a prepared statement');
is(sql(qq{CREATE TABLE vector (m int[][]); INSERT INTO vector VALUES ('{1,2}'); COPY vector TO $file}), q{}, 'an export follows the values of a heap table');

$session->quit;
done_testing();
