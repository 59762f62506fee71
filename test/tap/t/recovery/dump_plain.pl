# A plain pg_dump has the rows of lake tables, and its options mean what they do for heap tables.
use strict;
use warnings;
use File::Path qw(remove_tree);
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = PostgreSQL::Test::Cluster->new('plain');
$node->init;
allow_mirrors($node);
$node->start;
local $ENV{PGPORT} = $node->port;
local $ENV{PGAPPNAME} = 'nightly';

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }
sub said { my ($database, $sql) = @_; return join q{}, ($node->psql($database, "SET client_min_messages = warning; $sql"))[ 1, 2 ]; }
sub complaints { my ($command) = @_; return (run_command([ 'sh', '-c', "cd $dir && $command" ]))[1]; }
sub dump_of { my ($options) = @_; return join q{}, run_command([ 'sh', '-c', "pg_dump $options" ]); }
sub fresh { my ($database) = @_; return sql('postgres', "DROP DATABASE IF EXISTS $database; CREATE DATABASE $database"); }

# Schema "a" is dumped before the extension's tables, and "z" after them.
sub both { my ($sql) = @_; return join q{}, map { "SET search_path = $_; $sql;" } qw(a z); }

my $lake = qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake');};
my $long = 'n' x 80;
my $nested = '{"name": "nested", "schema": {"type": "struct", "fields": [{"id": 1, "name": "id", "type": "long", "required": false},
	{"id": 2, "name": "s", "required": false, "type": {"type": "struct", "fields": [{"id": 3, "name": "x", "type": "int", "required": false}]}}]},
	"partition-spec": {"fields": [{"source-id": 1, "name": "id_bucket", "transform": "bucket[4]"}]}, "properties": {"team": "blue"}}';

fresh('shop');
sql('shop', qq{$lake CREATE SCHEMA a; CREATE SCHEMA z; CREATE ROLE dumper LOGIN IN ROLE pg_read_all_data;} . both(q{
	CREATE TABLE keyed (gone int, id int PRIMARY KEY, v text CHECK (v <> ''), l int[], g int GENERATED ALWAYS AS (id * 2) STORED) USING bifang WITH (partition_by = 'bucket(2, id)');
	CREATE INDEX ON keyed (v); COMMENT ON TABLE keyed IS 'about'; ALTER TABLE keyed DROP gone; SELECT bifang.set_sort_order('keyed', 'v');
	INSERT INTO keyed SELECT g, 'old', ARRAY[g] FROM generate_series(1, 9) g; SELECT bifang.flush('keyed');
	SELECT now() AS at \gset
	CREATE FOREIGN TABLE past (id int) SERVER lake OPTIONS (table 'keyed', as_of_timestamp :'at');
	CREATE FOREIGN TABLE ids (id int) SERVER lake OPTIONS (table 'keyed');
	SELECT bifang.create_consumer('keyed', 'behind', false), bifang.create_consumer('keyed', 'unread');
	INSERT INTO keyed VALUES (10, 'unflushed secret'); UPDATE keyed SET v = 'new' WHERE id = 1; DELETE FROM keyed WHERE id = 2;
	SELECT bifang.create_consumer('keyed', 'current', false); SELECT bifang.commit('keyed');
	CREATE TABLE empty (id int) USING bifang; CREATE TABLE child () INHERITS (empty); INSERT INTO child VALUES (1);
	SELECT bifang.create_consumer('empty', 'current', false);
	CREATE TABLE parted (id int, n serial) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (5) USING bifang;
	CREATE TABLE high PARTITION OF parted DEFAULT; INSERT INTO parted SELECT generate_series(1, 8); ALTER TABLE low ADD CHECK (id > 0) NOT VALID;
	ALTER TABLE low SET (read_only = true); CREATE MATERIALIZED VIEW total AS SELECT sum(id) FROM keyed}) . qq{RESET search_path;
	CREATE FOREIGN TABLE z.bare (i int OPTIONS (column_name 'the "i"'), j jsonb OPTIONS (lake_type 'variant')) SERVER lake OPTIONS (table '$long');
	INSERT INTO z.bare VALUES (1, '{"a": 1}');
	SELECT status FROM bifang.rest_request('lake', 'createTable', '{"namespace": ["z"]}', '$nested'); INSERT INTO z.nested VALUES (1, '{"x": 7}');
	CREATE FOREIGN TABLE z.dangling (i int) SERVER lake; SELECT bifang.drop_table('lake', 'z', 'dangling');
	ALTER SERVER lake RENAME TO renamed});

my $rows = both('TABLE keyed ORDER BY id; TABLE empty; TABLE parted ORDER BY id; SELECT sum(id) FROM past; SELECT sum(id) FROM ids; TABLE total') . 'TABLE z.bare; TABLE z.nested;';
my $definitions = q{SELECT ftrelid::regclass::text, ARRAY(SELECT unnest(ftoptions) EXCEPT SELECT 'managed=false' ORDER BY 1),
		ARRAY(SELECT attfdwoptions::text FROM pg_attribute WHERE attrelid = ftrelid AND attnum > 0 AND NOT attisdropped ORDER BY attnum)
	FROM pg_foreign_table WHERE ftrelid::regclass::text !~ 'past' ORDER BY 1;
	SELECT catalog_name, table_name, m->'schemas'->-1, m->'partition-specs'->-1, m->'sort-orders'->-1, m->'properties'->'team', m->'format-version'
	FROM bifang.iceberg_tables, CAST(pg_read_file(replace(metadata_location, 'file://', '')) AS jsonb) m WHERE table_name !~ 'keyed_' ORDER BY table_namespace, 2;};
my $expected = sql('shop', $rows . $definitions);

my %dumps = (
	custom => '-Fc',
	jobs => '-Fd -j 3 -U dumper',
	plain => '--clean --if-exists --include-foreign-data=renamed --quote-all-identifiers',
	inserts => '--inserts',
	batches => '-Fd -j 2 --rows-per-insert=4 --column-inserts --load-via-partition-root',
	schema => '-s',
	data => '-a --disable-triggers');
is(complaints("pg_dump -f $_ $dumps{$_} shop"), q{}, "pg_dump $dumps{$_}") for sort keys %dumps;
like(slurp_file("$dir/inserts"), qr/unflushed[ ]secret/x, 'the rows are in the dump');
is(complaints('pg_dumpall -f all'), q{}, 'pg_dumpall');

# ---- tables that are left out

for my $options ('-T a.keyed -T z.keyed', '-N a -N z', '-t z.bare', '--exclude-table-data=*.keyed')
{
	unlike(dump_of("$options shop"), qr/secret|\Q${\ unpack 'H*', 'secret' }\E|metadata[.]json|error/x, "$options has no row or file name of the table");
}
complaints('pg_dump -Fd -j 3 -T a.keyed -T z.keyed -T *.total -T *.ids -T *.past -f without shop && pg_restore -f without.sql without');
unlike(slurp_file("$dir/without.sql"), qr/keyed|behind/x, '-T leaves out even its name and its consumers');
like(slurp_file("$dir/without.sql"), qr/current/x, '... but not those of other tables');

# ---- whole dumps

my $consumed = q{SELECT count(*) FROM bifang.consume(NULL::keyed, 'current')};
sub restores
{
	my ($command, $database) = @_;

	fresh('copy') if !$database;
	$database //= 'copy';
	is(complaints($command) . said($database, $rows . $definitions), $expected, $command);
	is(said($database, both(qq{$consumed; INSERT INTO keyed VALUES (1), (11) ON CONFLICT DO NOTHING; SELECT FROM bifang.flush('keyed'); $consumed;
		SELECT count(*) FROM bifang.consume(NULL::keyed, 'unread')}) . q{SELECT what FROM bifang.check() WHERE severity <> 'notice' AND what !~ 'dangling';
		SELECT string_agg(name, ',') FROM bifang.consumers WHERE alert = 'lost'}) =~ s/\s+/ /grx,
		'0 1 10 0 1 10 behind,behind', '... and its keys and consumers work');
	return;
}

restores('pg_restore -d copy custom');
like(said('copy', q{SELECT FROM bifang.consume(NULL::a.keyed, 'behind')}), qr/ERROR:.*HINT:.*Drop[ ]the[ ]consumer/sx, 'a consumer that was behind fails');
restores('pg_restore --clean -j 3 -d copy custom', 'copy');
restores('psql -Xq -1 -f plain shop', 'shop');
remove_tree("$dir/lake");
restores($_) for 'psql -Xq -f inserts copy', 'pg_restore -j 4 -d copy jobs', 'pg_restore -1 -d copy batches',
  q{psql -Xq -f schema copy && psql -Xq -f data copy && psql -Xqc 'REFRESH MATERIALIZED VIEW a.total; REFRESH MATERIALIZED VIEW z.total' copy};
sql('postgres', 'DROP DATABASE shop');
restores('psql -Xq -f all postgres 2>&1 | grep ERROR | grep -v "role.*already exists" >&2', 'shop');

sql('postgres', 'CREATE DATABASE standing');
complaints('pg_restore -d standing custom');

# ---- single tables

my $few = 'SELECT count(*) FROM z.keyed; TABLE z.bare; SELECT count(*) FROM z.ids;';
complaints('pg_dump -Fc -t z.keyed -t z.bare -f two shop; pg_dump -a -t z.bare -f rows shop');
sql('shop', 'DROP MATERIALIZED VIEW z.total; DELETE FROM z.keyed; DELETE FROM z.bare');
is(complaints('pg_restore --clean -1 -d shop two') . said('shop', $few), qq{10\n1|{"a": 1}\n10}, '--clean -t replaces the rows, managed or not');
is(sql('shop', "SELECT count(*) FROM bifang.dropped_tables WHERE table_name IN ('keyed', '$long')"), 2, '... and the former ones can be brought back');
is(complaints('psql -Xq -f rows shop') . sql('shop', 'SELECT count(*) FROM z.bare'), 2, '--data-only adds rows');
fresh('copy');
is(complaints('pg_dump --exclude-table-data=a.keyed shop | psql -Xq copy') . said('copy', q{SELECT count(*) FROM a.keyed; SELECT count(*) FROM z.keyed}), "0\n10", '--exclude-table-data');
like(said('copy', "SET search_path = a; $consumed"), qr/ERROR/x, '... after which a consumer fails');

# The schema "bifang" brings the consumers of the chosen tables.
fresh('whole');
complaints('pg_restore -d whole custom');
sql('whole', q{SELECT bifang.create_consumer('z.keyed', 'foreign_reader'); INSERT INTO z.keyed VALUES (12, 'foreign row');
	CREATE FOREIGN TABLE z.orphan (v text) SERVER renamed; INSERT INTO z.orphan VALUES ('foreign row'); DROP FOREIGN TABLE z.orphan});
for my $options ('-n a -n bifang', q{-t a.keyed -t 'bifang.*'})
{
	complaints("pg_dump -f chosen $options whole");
	is(join(q{,}, slurp_file("$dir/chosen") =~ /^.*(?:foreign[ _]r|\Q${\ unpack 'H*', 'foreign row' }\E|orphan|nested|metadata[.]json).*$/gmx), q{}, "$options has nothing of other tables");
	fresh('copy');
	sql('copy', ($lake =~ s/SERVER[ ]lake/SERVER renamed/rx) . ($options =~ /^-t/x ? 'CREATE SCHEMA a' : q{}));
	is(complaints('psql -Xq -f chosen copy') . said('copy', qq{SET search_path = a; $consumed; INSERT INTO keyed VALUES (11); $consumed;
		SELECT count(*) FROM bifang.consume(NULL::keyed, 'unread')}), "0\n1\n10", '... and its consumers come back');
}
like(dump_of("$_ whole"), qr/orphan/x, "$_ has a lake table of the schema that has no foreign table") for '-n z -n bifang', '-N a';

# ---- what a dump cannot have

fresh('odd');
sql('odd', qq{$lake CREATE FOREIGN TABLE w (i int, j int) SERVER lake; INSERT INTO w VALUES (1, 2); DROP FOREIGN TABLE w;
	CREATE TABLE secret (s text) USING bifang; INSERT INTO secret VALUES ('hidden'); CREATE SCHEMA a; CREATE TABLE a.t USING bifang AS SELECT 1 AS i});
unlike(dump_of('-T secret odd'), qr/secret|\Q${\ unpack 'H*', 'hidden' }\E/x, '-T holds beside a lake table without a foreign table');
complaints('pg_dump -Fc -f odd odd');
for my $jobs (1, 3)
{
	fresh('copy');
	is(complaints("pg_restore -j $jobs -d copy odd") . said('copy', q{IMPORT FOREIGN SCHEMA public LIMIT TO (w) FROM SERVER lake INTO public; TABLE w;
		SELECT FROM bifang.roll('a.t'); INSERT INTO a.t VALUES (2); SELECT FROM bifang.flush('a.t'); SELECT sum(i) FROM a.t; TABLE secret}) =~ s/\s+/ /grx,
		'1|2 3 hidden', "such a lake table comes back with $jobs jobs");
}
sql('odd', q{CREATE FOREIGN TABLE w (i int) SERVER lake OPTIONS (table 'w')});
sql('odd', q{CREATE SCHEMA part; CREATE TYPE part.xy AS (x int, y text); CREATE TYPE part.x AS (x int); SELECT bifang.create_table('lake', 'part', 't', 'v part.xy');
	CREATE FOREIGN TABLE part.t (v part.x) SERVER lake OPTIONS ("table" 't')});
like(complaints('pg_dump -n part odd'), qr/"v".*or[ ]a[ ]member/x, 'a type without all members fails the dump');
sql('odd', 'DROP SCHEMA part CASCADE');
like(complaints("pg_dump $_ odd"), qr/lacks[ ]the[ ]column[ ]"j"/x, "a table without all columns fails pg_dump $_") for q{}, '--inserts';
is(complaints('pg_dump --exclude-table-data=w odd'), q{}, '... unless its rows are left out');
sql('odd', q{ALTER FOREIGN TABLE w ADD j int});

my $dumping = q{SELECT FROM set_config('search_path', '', false); SET synchronize_seqscans = off; BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;};
like(said('odd', "$dumping $_"), qr/does[ ]not[ ]know[ ]the[ ]queries/x, 'an unknown query fails')
  for 'SELECT oid, extconfig FROM pg_extension', 'SELECT relkind, relispopulated FROM pg_class', 'SELECT attfdwoptions FROM pg_attribute';

fresh('embedded');
sql('embedded', q{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE FOREIGN TABLE w (i int) SERVER lake;
	INSERT INTO w VALUES (1); SELECT bifang.flush('w'); DROP FOREIGN TABLE w; CREATE TABLE t USING bifang AS SELECT 2 AS i; SELECT bifang.flush('t')});
my $directory = sql('embedded', q{SELECT substring(metadata_location FROM '(\w+)/metadata/') FROM bifang.iceberg_tables WHERE table_name = 't'});
complaints(q{pg_dump -f with embedded; PGOPTIONS='-c bifang.dump_rows=off' pg_dump -f small embedded; dropdb embedded});
unlike(slurp_file("$dir/with"), qr/$directory/x, 'a dump has no file of an embedded table whose rows it has');
for my $name (qw(with small))
{
	fresh('copy');
	is(complaints("psql -Xq -f $name copy") . said('copy', q{IMPORT FOREIGN SCHEMA public LIMIT TO (w) FROM SERVER lake INTO public;
		INSERT INTO w TABLE t; SELECT FROM bifang.flush('w'); SELECT sum(i) FROM w}) =~ s/\s+//grx, 3, "dump \"$name\" has the files of the other embedded tables");
}

# ---- rights

sql('odd', q{CREATE ROLE tenant LOGIN; GRANT USAGE ON FOREIGN SERVER lake TO tenant; CREATE SCHEMA tenant AUTHORIZATION tenant; SET ROLE tenant;
	CREATE FUNCTION tenant.spy(int) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
		IF current_user <> 'tenant' AND current_setting('transaction_read_only')::bool THEN RAISE 'runs as %', current_user; END IF; RETURN true; END $$;
	CREATE DOMAIN tenant.d AS int CHECK (tenant.spy(VALUE)); CREATE TABLE tenant.t (i tenant.d, j int) USING bifang; INSERT INTO tenant.t VALUES (1);
	CREATE FOREIGN TABLE tenant.w (i int) SERVER lake OPTIONS (table 't', read_only 'true'); ALTER FOREIGN TABLE tenant.w OPTIONS (SET namespace 'a', SET "table" 'pay')});
is(complaints("pg_dump $_ odd"), q{}, "pg_dump $_ runs a domain's check as the table's owner") for q{}, '--inserts';
fresh('copy');
is(complaints('pg_dump odd | psql -Xq copy') . said('copy', q{SELECT count(*) FROM bifang.iceberg_tables WHERE table_name = 'pay'; SET ROLE tenant; SELECT count(*) FROM tenant.t}),
	"0\n1", 'a second name without a lake table gets none');
like(said('odd', "SET ROLE tenant; $dumping COPY public.secret TO stdout"), qr/permission[ ]denied/x, "a dump's settings give no right to read");
is(said('odd', q{SET ROLE tenant; CREATE TABLE tenant.x (s text) WITH ("bifang.dump" = '0.7', namespace = 'public', "table" = 'secret'); TABLE tenant.x}) =~ /hidden/x, !1,
	"a dump's definition gives none either");
complaints('pg_dump -U tenant -n tenant -T tenant.w -Fc -f own odd');
is(complaints('pg_restore -U tenant --clean -t t -d odd own') . sql('odd', 'SELECT count(*) FROM tenant.t'), 1, 'a role dumps and restores its own table');

# ---- mirrors

fresh('mirrored');
sql('mirrored', qq{$lake CREATE TABLE source (i int PRIMARY KEY); INSERT INTO source VALUES (1)});
sql('mirrored', q{SELECT bifang.create_mirror('source', 'm', 'lake')});
fresh('copy');
is(complaints('pg_dump mirrored | psql -Xq copy') . said('copy', 'TABLE m; INSERT INTO source VALUES (2);') . said('copy', q{SELECT bifang.reload_mirror('m')}), '12', 'a mirror');
sql('copy', q{SELECT bifang.drop_mirror('m')});
fresh('copy');
is(complaints('pg_dump -T m mirrored | psql -Xq copy'), q{}, '-T of a mirror');
my $mirrored = dump_of('mirrored') . "\n";
sql('mirrored', q{SELECT bifang.drop_mirror('m')});

# ---- a standby

$node->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'base', has_streaming => 1);
$standby->start;
restores("pg_dump -p ${\ $standby->port } -Fd -j 2 -f standby standing && pg_restore -d copy standby");
$standby->stop;

# ---- the worker, which copies a mirror again when its slot is missing

my $wait = q{DO $$ BEGIN FOR i IN 1 .. 600 LOOP
	EXIT WHEN EXISTS (SELECT FROM bifang.work WHERE kind = 'ingest' AND ended_at IS NOT NULL); PERFORM pg_sleep(0.1); END LOOP; END $$;};
append_to_file("$dir/slow", $mirrored =~ s/^(COPY[ ]public[.]m[ ].*?^\\[.]\n)(.*^COPY[ ]public[.]source[ ].*?^\\[.]\n)/$2$wait\n$1/msrx);
sql('postgres', "DROP DATABASE $_") for qw(shop standing whole mirrored);
fresh('copy');
$node->append_conf('postgresql.conf', "bifang.worker = on\nbifang.worker_naptime = 1\nmax_worker_processes = 20");
$node->restart;
is(complaints('psql -Xq -f slow copy') . sql('copy', 'TABLE m'), 1, 'the worker leaves a mirror alone during its restore');
sql('copy', 'INSERT INTO source VALUES (2)');
ok($node->poll_query_until('copy', 'SELECT sum(i) = 3 FROM m'), '... and lets it follow afterwards');

# ---- without the library

$node->append_conf('postgresql.conf', "shared_preload_libraries = ''");
$node->restart;
like(complaints('pg_dump odd'), qr/would[ ]lack[ ]the[ ]rows/x, 'a dump fails if the library is not preloaded');
is(complaints(q{PGOPTIONS='-c bifang.dump_rows=off' pg_dump odd}), q{}, '... unless it is meant to have no rows');

done_testing();
