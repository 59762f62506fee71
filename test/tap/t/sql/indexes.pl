# Statements that tools send: indexes, UNIQUE, the key's name, storage parameters, and all of pgbench.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('indexes', fsync => 'off');

sub sql { my ($text) = @_; return $node->safe_psql('postgres', "SET client_min_messages = warning; $text") }
sub said { my ($text) = @_; return (outcome($node, $text))[2] }

sub option
{
	my ($table, $name) = @_;
	return sql("SELECT option_value FROM pg_foreign_table, pg_options_to_table(ftoptions) WHERE ftrelid = '$table'::regclass AND option_name = '$name'");
}

sub metadata
{
	my ($table) = @_;
	return "pg_read_file((SELECT substr(metadata_location, 6) FROM bifang.iceberg_tables WHERE table_name = '$table'))::jsonb";
}

sub filters
{
	my ($table) = @_;
	return sql("SELECT string_agg(split_part(k, 'enabled.column.', 2), ' ' ORDER BY k) FROM jsonb_object_keys(@{[ metadata($table) ]}->'properties') k WHERE k ~ 'bloom'");
}

sql(q{ALTER DATABASE postgres SET default_table_access_method = bifang});

# Bloom filters
sql(q{CREATE TABLE visits (id bigint, "Who" text, page text, doc jsonb, seen boolean)});
like(said('CREATE INDEX ON visits ("Who", seen)'), qr/index "visits_Who_seen_idx" gives new files Bloom filters on \("Who"\)/, 'CREATE INDEX says what it does');
like(said($_), qr/has no effect/, "$_ has no effect") for 'CREATE INDEX ON visits USING gin (doc)', 'CREATE INDEX ON visits (lower(page))';
sql(q{INSERT INTO visits SELECT i, md5(i::text) FROM generate_series(1, 20000) i; SELECT bifang.flush('visits')});
like(sql(q{EXPLAIN (ANALYZE, VERBOSE) SELECT * FROM visits WHERE "Who" = '8'}), qr/bloom[^\n]*\b1\b|\b1 by bloom/i, 'a search skips the row group');
sql(q{CREATE INDEX CONCURRENTLY "a (b), c" ON visits (page, id); CREATE INDEX ON visits (id); CREATE INDEX ON visits (id)});
is(option('visits', 'indexes'), '"visits_Who_seen_idx" ("Who", seen), visits_doc_idx (doc), visits_lower_idx (), "a (b), c" (page, id), visits_id_idx (id), visits_id_idx1 (id)',
	'the option has the names that PostgreSQL would choose');
like(said("CREATE INDEX IF NOT EXISTS $_ ON visits (page)"), qr/already exists, skipping/, "IF NOT EXISTS finds $_") for '"a (b), c"', 'visits';
like(said('CREATE TABLE other (i int); CREATE INDEX visits_id_idx ON other (i)'), qr/ERROR: +relation "visits_id_idx" already exists/, 'a name is unique in its schema');
like(said('CREATE INDEX ON visits (nothing)'), qr/column "nothing" does not exist/, 'columns must exist');
sql(q{CREATE TABLE heap (i int) USING heap; CREATE INDEX real ON heap (i); DROP INDEX IF EXISTS visits_id_idx, real, nothing, public.visits_id_idx1;
	ALTER INDEX "a (b), c" RENAME TO by_page; ALTER TABLE visits RENAME page TO path; ALTER TABLE visits DROP seen; DROP INDEX CONCURRENTLY visits_doc_idx});
is(option('visits', 'indexes') . sql(q{SELECT to_regclass('real')}), 'visits_lower_idx (), by_page (path, id)', 'indexes are dropped, renamed, and follow their columns');
is(filters('visits'), 'id path', 'and so do the filters');
sql(q{SELECT bifang.set_property('visits', 'write.parquet.bloom-filter-enabled.column.Who', 'true'); CREATE INDEX own ON visits ("Who"); DROP INDEX own;
	ALTER TABLE visits ALTER id TYPE text});
is(filters('visits'), 'Who id path', 'a filter that the owner set stays, and a replaced field keeps its own');

like(said($_), qr/^[^\n]*NOTICE: +\w[A-Z ]+ has no effect on index "by_page"/, "$_ is accepted")
  for 'REINDEX INDEX by_page', q{COMMENT ON INDEX by_page IS 'x'}, 'ALTER INDEX by_page SET (fillfactor = 50)';

# DuckDB looks for the bytes of one zero, so a file with either has the same filter.
sql(qq{CREATE TABLE zero$_ (f float8); CREATE INDEX ON zero$_ (f); INSERT INTO zero$_ VALUES ('@{[ $_ ? '-0' : 0 ]}'); SELECT bifang.flush('zero$_')}) for 0, 1;
is( sql(q{SELECT count(DISTINCT substr(whole, position('\x1c1c00001c1c00001c1c000000' IN whole), 13 + 32)), count(*)
		FROM unnest('{zero0, zero1}'::regclass[]) t, bifang.files(t) f, pg_read_binary_file(regexp_replace(f.file, '^file://', '')) whole
		WHERE position('\x1c1c00001c1c00001c1c000000' IN whole) > 0}), '1|2', 'a filter has both zeros');

sql(q{CREATE ROLE stranger; GRANT ALL ON visits TO stranger});
like(said("SET ROLE stranger; $_"), qr/must be owner/, "$_ needs the owner")
  for 'CREATE INDEX ON visits (id)', 'DROP INDEX by_page', 'ALTER INDEX by_page RENAME TO x';
like(said("BEGIN READ ONLY; $_"), qr/read-only transaction/, "$_ writes") for 'CREATE INDEX ON visits (id)', 'DROP INDEX by_page';

sql(q{CREATE FUNCTION tell() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''no %'', tg_tag; END';
	CREATE EVENT TRIGGER guard ON ddl_command_start WHEN TAG IN ('CREATE INDEX', 'DROP INDEX', 'ALTER INDEX') EXECUTE FUNCTION tell()});
like(said($_), qr/no @{[ join ' ', (split)[ 0, 1 ] ]}/, "an event trigger stops $_") for 'CREATE INDEX ON visits (id)', 'DROP INDEX by_page', 'ALTER INDEX by_page RENAME TO x';
sql('DROP EVENT TRIGGER guard');

is(sql('CREATE TABLE again (a int, b int); CREATE INDEX ON again (a); CREATE INDEX ON again (b); ALTER TABLE again DROP a, ADD a int') . option('again', 'indexes') . filters('again'),
	'again_b_idx (b)b', 'an index goes with its column, although a new one has the name');

my $writer = $node->background_psql('postgres');
$writer->query_safe(q{BEGIN; INSERT INTO visits (id) VALUES ('x')});
is(sql(q{SET lock_timeout = '10s'; CREATE INDEX beside ON visits (id); DROP INDEX beside; SELECT 'done'}), 'done', 'an index waits for no writer');
$writer->query_safe(q{INSERT INTO again VALUES (1); SELECT FROM bifang.flush('again')});
my $creator = start_script($node, 'SET client_min_messages = warning; CREATE INDEX waits ON again (a);');
$node->poll_query_until('postgres', 'SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted)');
$writer->query_safe('ANALYZE again; COMMIT');
is(join(q{}, finish_script($creator)), q{}, 'and lets a transaction that has flushed go on');
$writer->quit;

# UNIQUE and the key's name
my %keys = (
	'(a int NOT NULL UNIQUE, b int)' => 'k_a_key',
	'(a serial, b int, CONSTRAINT mine UNIQUE (a))' => 'mine',
	'(a int PRIMARY KEY UNIQUE, b int)' => 'k_pkey',
	'(a int NOT NULL, b int); ALTER TABLE k ADD UNIQUE (a)' => 'k_a_key',
	'(a int, b int); ALTER TABLE k ALTER a SET NOT NULL, ADD CONSTRAINT late UNIQUE (a)' => 'late',
	'(b int); INSERT INTO k VALUES (0); ALTER TABLE k ADD a serial PRIMARY KEY; DELETE FROM k' => 'k_pkey',
	'(a int NOT NULL, b int); CREATE UNIQUE INDEX u ON k (a)' => 'u',
	'(a int PRIMARY KEY, b int); ALTER TABLE k RENAME CONSTRAINT k_pkey TO renamed' => 'renamed',
	'(a text PRIMARY KEY, b int); ALTER TABLE k DROP a, ADD a serial PRIMARY KEY' => 'k_pkey',
	q{(a int OPTIONS (column_name 'b') PRIMARY KEY, b int OPTIONS (column_name 'a'))} => 'k_pkey',
	q{(b int NOT NULL, c int) WITH (alter_columns = 'local'); ALTER TABLE k RENAME b TO a; ALTER TABLE k RENAME c TO b; ALTER TABLE k ADD UNIQUE (a)} => 'k_a_key',
	q{(b int, a int) WITH (alter_columns = 'local'); ALTER TABLE k RENAME a TO c; ALTER TABLE k RENAME b TO a; ALTER TABLE k RENAME c TO b; ALTER TABLE k ADD PRIMARY KEY (a)} => 'k_pkey',
	'(a int, b int PRIMARY KEY); ALTER TABLE k DROP CONSTRAINT k_pkey, ADD PRIMARY KEY (a)' => 'k_pkey');
for my $definition (sort keys %keys)
{
	my $name = $keys{$definition};

	is( sql(qq{CREATE TABLE k $definition; ALTER TABLE k RENAME TO k2; INSERT INTO k2 (a, b) VALUES (1, 1);
			INSERT INTO k2 (a, b) VALUES (1, 2) ON CONFLICT ON CONSTRAINT $name DO UPDATE SET b = k2.b + excluded.b;
			INSERT INTO k2 (a, b) VALUES (1, 9) ON CONFLICT ON CONSTRAINT $name DO NOTHING;
			ALTER TABLE k2 DROP CONSTRAINT $name; INSERT INTO k2 (a, b) VALUES (1, 4); SELECT string_agg(b::text, ' ' ORDER BY b) FROM k2; DROP TABLE k2}),
		'3 4', "$definition has the key $name");
}
like(said("CREATE TABLE k $_"), qr/unique.*HINT: +A lake table has one key/s, "$_ is refused")
  for '(a int UNIQUE)', '(a int PRIMARY KEY, b int NOT NULL UNIQUE)', '(a int NOT NULL UNIQUE DEFERRABLE)';
sql(q{CREATE TABLE k (a int NOT NULL, b int, c int NOT NULL CONSTRAINT checked CHECK (c >= 0)); INSERT INTO k VALUES (1, 1, 0), (2, 2, 0)});
like(said("CREATE UNIQUE INDEX ON k $_"), qr/HINT: +A lake table has one key/, "a unique index on $_ is refused") for '(b)', '(a) WHERE b > 0', '(abs(a))';
like(said('ALTER TABLE k DROP a, ADD a int, ADD UNIQUE (a)'), qr/HINT: +A lake table has one key/, 'a new column is not NOT NULL by its old name');
like(said('CREATE UNIQUE INDEX ON k (c)'), qr/is duplicated/, 'the rows are checked');
sql(q{CREATE UNIQUE INDEX u ON k (a); CREATE UNIQUE INDEX IF NOT EXISTS u ON k (a); ALTER INDEX u RENAME TO v});
like(said('INSERT INTO k VALUES (1, 1, 1) ON CONFLICT ON CONSTRAINT checked DO NOTHING'), qr/does not name the primary key/, 'another constraint is not the key');
is(sql(q{DROP INDEX v; INSERT INTO k VALUES (1, 1, 1); SELECT count(*), (SELECT count(*) FROM pg_constraint WHERE conname = 'v') FROM k}), '3|0', 'DROP INDEX drops the key');

my $model = 'BEGIN; CREATE TABLE model AS SELECT 1 AS "A", 2 AS b, NULL::int AS c; CREATE UNIQUE INDEX ON model';
like(said(qq{$model ("A", b); INSERT INTO model VALUES (1, 2)}), qr/\("A",\ b\)\ becomes\ NOT\ NULL.*duplicate\ key/sx, 'a unique index of a new table makes its columns NOT NULL');
like(said("$model (c)"), qr/contains null values/, 'the rows of a new table are checked for NULLs');
like(said('BEGIN; CREATE TABLE whole (a int) PARTITION BY LIST (a); CREATE TABLE piece PARTITION OF whole DEFAULT USING bifang; CREATE UNIQUE INDEX ON piece (a)'),
	qr/HINT: +A lake table has one key/, 'a new partition goes on accepting the NULLs of its parent');

my $twice = 'INSERT INTO k VALUES (1, 1), (1, 2)';
for (
	'ADD UNIQUE (a); CREATE UNIQUE INDEX ON k (b)',
	'ADD PRIMARY KEY (a), ADD CONSTRAINT y UNIQUE (a)')
{
	like(said("DROP TABLE k; CREATE TABLE k (a int NOT NULL, b int NOT NULL); ALTER TABLE k $_"), qr/HINT: +A lake table has one key/, "$_ is a second key");
}
like(said("CREATE UNIQUE INDEX u ON k (a); ALTER TABLE k DROP CONSTRAINT u; CREATE UNIQUE INDEX IF NOT EXISTS u ON k (a); $twice"), qr/duplicate key/, 'a unique index goes with its key');
is(sql("ALTER TABLE k RENAME CONSTRAINT u TO w; ALTER INDEX w RENAME TO x; DROP INDEX x; $twice RETURNING b"), "1\n2", 'and has its name');
like(said('CREATE TABLE two (a int PRIMARY KEY, b int NOT NULL); DROP INDEX two_pkey'), qr/HINT: +Write ALTER TABLE/, 'DROP INDEX leaves a primary key');
like(said(q{SET check_function_bodies = off; SET row_security = off; SET search_path = ''; ALTER TABLE public.two ADD PRIMARY KEY (b)}), qr/multiple primary keys/, 'and so does a restore');
like(said(q{CREATE FOREIGN TABLE beside (a int, b int) SERVER lake OPTIONS ("table" 'two'); ALTER TABLE beside DROP a; DROP TABLE beside; INSERT INTO two VALUES (1, 1), (1, 2)}),
	qr/duplicate key/, 'a column that stays in the lake table keeps its key');
is(sql(q{ALTER TABLE two SET (on_conflict = 'update'); ALTER TABLE two DROP a; INSERT INTO two VALUES (1), (1) RETURNING b}), "1\n1", 'a key and on_conflict go with its column');
sql(q{CREATE TABLE secret (a int CONSTRAINT secret_key PRIMARY KEY, b int); GRANT INSERT, UPDATE, SELECT (b) ON secret TO stranger});
like(said('SET ROLE stranger; INSERT INTO secret VALUES (1, 2) ON CONFLICT ON CONSTRAINT secret_key DO UPDATE SET b = 3'), qr/permission denied/, 'ON CONSTRAINT needs SELECT on the key');
is(sql(q{CREATE TABLE above (a int NOT NULL) PARTITION BY LIST (a); CREATE TABLE below PARTITION OF above (UNIQUE (a)) DEFAULT}) . option('below', 'primary_key'), 'a', 'NOT NULL may be inherited');

# LIKE
sql(q{CREATE TABLE model (id int PRIMARY KEY, ts date, v int CHECK (v > 0)) WITH (partition_by = 'month(ts)'); CREATE INDEX ON model (v);
	SELECT bifang.set_sort_order('model', 'v DESC, truncate(10, id)'); CREATE TABLE copy (LIKE model INCLUDING ALL);
	CREATE TABLE divided (LIKE model INCLUDING ALL EXCLUDING INDEXES) PARTITION BY RANGE (ts); CREATE TEMP TABLE staging (LIKE model INCLUDING ALL)});
is(join(' / ', map { option('copy', $_) } qw(primary_key partition_by indexes)) . filters('copy'), 'id / month(ts) / copy_v_idx (v)v', 'LIKE copies the key and the layout');
is(sql("SELECT @{[ metadata('copy') ]}->'sort-orders'->-1->'fields' = @{[ metadata('model') ]}->'sort-orders'->-1->'fields'"), 't', 'and the sort order');
is(sql(q{SELECT string_agg(conname, ' ' ORDER BY conname) FROM pg_constraint WHERE conrelid IN ('copy'::regclass, 'divided'::regclass) AND contype = 'c'}),
	'copy_pkey model_v_check model_v_check', 'but not the name of the key');
sql(q{CREATE TABLE plain (a int NOT NULL UNIQUE, b int) USING heap; CREATE INDEX ON plain (b); CREATE TABLE lifted (LIKE plain INCLUDING INDEXES)});
is(option('lifted', 'primary_key') . filters('lifted'), 'ab', 'the indexes of a heap table become a key and filters');

# A dump has all of it, also an index whose column went with its type.
sql('CREATE DOMAIN gone AS int; CREATE TABLE typed (a gone, b int); CREATE INDEX ON typed (a); DROP DOMAIN gone CASCADE; CREATE DATABASE restored');
$node->command_ok([ 'sh', '-c', 'pg_dump postgres | psql -q -v ON_ERROR_STOP=1 restored' ], 'a dump restores');
is($node->safe_psql('restored', q{DROP INDEX model_v_idx; SELECT string_agg(conname, ' ' ORDER BY conname) FROM pg_constraint WHERE conrelid = 'model'::regclass AND contype = 'c'}),
	'model_pkey model_v_check', 'with the names of indexes and keys');

sql('CREATE DATABASE heaps');
$node->safe_psql('heaps', 'CREATE TABLE users (id int PRIMARY KEY, email text NOT NULL UNIQUE); CREATE INDEX ON users (email)');
my @restore = ('sh', '-c', 'pg_dump --no-table-access-method heaps | psql -q -1 -v ON_ERROR_STOP=1 -f - postgres');
$node->command_checks_all(\@restore, 3, [], [qr/ERROR.*"users"/x], 'a dump of a heap table with two keys is refused');
$node->safe_psql('heaps', 'ALTER TABLE users DROP CONSTRAINT users_email_key');
$node->command_ok(\@restore, 'with one key it restores');
is(option('users', 'primary_key') . filters('users'), 'idemail', 'with its indexes');

# Storage parameters
like(said(q{CREATE TABLE filled (i int) WITH (fillfactor = 70, oids = false, toast.autovacuum_enabled = off, key_column = 'i')}),
	qr/NOTICE: +storage parameters of the heap are ignored: fillfactor, oids, autovacuum_enabled/, 'storage parameters are ignored');
is(sql(q{ALTER TABLE filled SET (autovacuum_enabled = off), RESET (fillfactor)}) . option('filled', 'key_column'), 'i', 'also in ALTER, and options beside them count');
like(said('CREATE TABLE wrong (i int) WITH (fillfactor = 2)'), qr/out of bounds/, 'their values are checked');

# pgbench, whose load uses COPY FREEZE
$node->command_ok([qw(pgbench -i -q postgres)], "pgbench initializes ($_)") for 1, 2;
$node->command_ok([qw(pgbench -c 2 -t 100 postgres)], 'pgbench runs');
is( sql(q{SELECT count(*), sum(delta) = ALL (ARRAY[(SELECT sum(abalance) FROM pgbench_accounts), (SELECT sum(tbalance) FROM pgbench_tellers),
		(SELECT sum(bbalance) FROM pgbench_branches)]), (SELECT string_agg(relkind::text, '') FROM pg_class WHERE relname ~ '^pgbench') FROM pgbench_history}),
	'200|t|ffff', 'its lake tables have all transactions');

$node->stop;
done_testing();
