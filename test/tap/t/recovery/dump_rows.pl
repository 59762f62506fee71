# A dump of the catalog with --include-foreign-data, as release 0.6 made it, restores the rows
# into new lake tables, in any order, and whatever has become of the original.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = PostgreSQL::Test::Cluster->new('rows');
$node->init;
allow_mirrors($node);
$node->start;
local $ENV{PGPORT} = $node->port;
delete local $ENV{PGAPPNAME};

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }
sub said { my ($database, $sql) = @_; return join q{}, ($node->psql($database, "SET client_min_messages = warning; $sql"))[ 1, 2 ]; }
sub complaints { my ($command) = @_; return (run_command([ 'sh', '-c', "cd $dir && $command" ]))[1]; }

# Schema "a" is dumped before the catalog, and "z" after it.
sub both { my ($sql) = @_; return join q{}, map { "SET search_path = $_; $sql;" } qw(a z); }

sql('postgres', 'CREATE DATABASE shop; CREATE ROLE keeper IN ROLE pg_read_server_files, pg_write_server_files');
sql('shop', 'CREATE EXTENSION bifang_fdw');
sql('shop', qq{CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake'); ALTER SERVER lake OWNER TO keeper; CREATE SCHEMA a; CREATE SCHEMA z;} . both(q{
	CREATE TABLE first_name (gone int, id int PRIMARY KEY, v text, l int[]) USING bifang WITH (partition_by = 'bucket(2, id)'); CREATE INDEX ON first_name (v);
	CREATE FOREIGN TABLE ids (id int) SERVER lake OPTIONS (table 'first_name');
	ALTER TABLE first_name DROP gone; ALTER TABLE first_name RENAME TO keyed;
	INSERT INTO keyed SELECT g, 'old', ARRAY[g] FROM generate_series(1, 9) g; SELECT bifang.flush('keyed');
	INSERT INTO keyed VALUES (10, 'unflushed secret'); UPDATE keyed SET v = 'new' WHERE id = 1; DELETE FROM keyed WHERE id = 2;
	CREATE TABLE empty (id int) USING bifang; CREATE TABLE child () INHERITS (empty); INSERT INTO child VALUES (1);
	CREATE TABLE parted (id int, n serial) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (5) USING bifang;
	CREATE TABLE high PARTITION OF parted DEFAULT; INSERT INTO parted SELECT generate_series(1, 8); ALTER TABLE low ADD CHECK (id > 0) NOT VALID}));
sql('shop', q{DROP TABLE a.ids; ALTER FOREIGN TABLE z.low OPTIONS (ADD read_only 'true')});

my $rows = both('TABLE keyed ORDER BY id; TABLE empty; TABLE parted ORDER BY id') . 'SELECT sum(id) FROM z.ids; SELECT table_namespace, table_name FROM bifang.iceberg_tables ORDER BY 1, 2';
my $expected = sql('shop', $rows);

my %dumps = (
	custom => '-Fc',
	plain => '--clean --if-exists',
	inserts => '--inserts',
	batches => '-Fc --rows-per-insert=4 --column-inserts --load-via-partition-root',
	excluded => '--exclude-table-data=z.keyed --exclude-table-data=z.ids',
	alone => q{--exclude-table-data='bifang.*' --exclude-table-data=z.keyed --exclude-table-data=z.ids -T a.keyed});
is(complaints("pg_dump --include-foreign-data=lake -f $_ $dumps{$_} shop"), q{}, "dump $_") for sort keys %dumps;
unlike(slurp_file("$dir/alone"), qr/secret|COPY[ ]bifang/x, 'a dump without the catalog has nothing of excluded tables');

my @list = split /^/mx, (run_command([ 'pg_restore', '-l', "$dir/custom" ]))[0] . "\n";
my @data = grep { $list[$_] =~ /TABLE[ ]DATA/x } 0 .. $#list;
@list[@data] = reverse @list[@data];
append_to_file("$dir/reversed", join q{}, @list);
append_to_file("$dir/late", join q{}, (grep { !/TABLE[ ]DATA[ ][az][ ]|SEQUENCE[ ]SET/x } @list), grep { /TABLE[ ]DATA[ ][az][ ]|SEQUENCE[ ]SET/x } @list);

# The rows of z.ids are those of z.keyed.
sub restores
{
	my ($command, $database) = @_;

	sql('postgres', 'DROP DATABASE IF EXISTS copy; CREATE DATABASE copy') if !$database;
	$database //= 'copy';
	is(complaints($command) =~ s/^.*"ids"[ ]are[ ]not[ ]loaded.*\n.*//mrx . said($database, $rows), $expected, $command);
	is(said($database, both(q{SELECT FROM bifang.roll('keyed'); INSERT INTO keyed VALUES (1), (11) ON CONFLICT DO NOTHING; SELECT FROM bifang.flush('keyed'); SELECT count(*) FROM keyed})
		. q{SELECT what FROM bifang.check() WHERE severity <> 'notice' AND foreign_table IS NOT NULL;
		SELECT count(*) FROM bifang.tail FULL JOIN bifang.ledger USING (ledger_id) LEFT JOIN bifang.iceberg_tables t USING (table_id)
		WHERE t.table_id IS NULL AND coalesce(table_id, 0) NOT IN (SELECT table_id FROM bifang.dropped_table);
		SELECT count(*) FROM bifang.ledger a JOIN bifang.ledger b USING (table_id) WHERE a.created_at < b.created_at AND a.ledger_id > b.ledger_id}) =~ s/\s+/ /grx =~ s/^[ ]//rx,
		'10 10 0 0', '... and the tables are its own');
	return;
}

restores('pg_restore -d copy custom');
is(said('shop', $rows), $expected, 'the original is untouched');
restores('pg_restore --clean -j 3 -n a -n z -d copy custom', 'copy');
restores('pg_restore --clean -d shop custom', 'shop');
restores('psql -Xq -1 -f plain shop', 'shop');

# The warehouse is lost.
rename "$dir/lake", "$dir/lost" or die "rename: $!\n";
restores($_) for 'psql -Xq -f inserts copy', 'pg_restore -1 -d copy batches', 'pg_restore -L reversed -d copy custom', 'pg_restore -L late -d copy custom',
  'pg_restore -s -d copy custom && pg_restore -a -d copy custom', 'pg_restore -s -d copy custom && pg_restore -a --disable-triggers -L late -d copy custom',
  'pg_restore -j 4 -d copy custom';
rename "$dir/lake", "$dir/lost again" or die "rename: $!\n";
restores('pg_restore --clean -j 4 -d copy custom', 'copy');

for my $name (qw(excluded alone))
{
	sql('postgres', "CREATE DATABASE $name");
	is(complaints("psql -Xq -f $name $name") . said($name, 'SELECT count(*) FROM z.keyed; SELECT count(*) FROM z.parted'), "0\n8", "$name: an excluded table is empty");
}

# ---- foreign tables that were bound to an existing lake table

sql('postgres', "CREATE DATABASE $_") for qw(bound twins inserted one_twin early passes);
sql('bound', qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake');} . q{
	CREATE FOREIGN TABLE k (i int) SERVER lake OPTIONS (primary_key 'i'); DROP FOREIGN TABLE k; CREATE FOREIGN TABLE k (i int) SERVER lake OPTIONS (table 'k');
	CREATE FOREIGN TABLE t (i int) SERVER lake OPTIONS (primary_key 'i'); INSERT INTO t VALUES (1), (2); INSERT INTO k TABLE t; SELECT bifang.flush('t');
	CREATE FOREIGN TABLE ro (i int) SERVER lake OPTIONS (table 't', read_only 'true', direct_load 'false');
	SELECT now() AS at \gset
	CREATE FOREIGN TABLE past (i int) SERVER lake OPTIONS (table 't', as_of_timestamp :'at');
	UPDATE t SET i = 3 WHERE i = 2; SELECT bifang.flush('t')});
my $dump = q{pg_dump --include-foreign-data=lake bound};
sub keyed { my ($table) = @_; return "INSERT INTO $table VALUES (1) ON CONFLICT DO NOTHING; SELECT count(*) FROM $table;"; }

my $states = 'SELECT sum(i) FROM past; SELECT sum(i) FROM t';
is(complaints("$dump -Fc -f bound && pg_restore -j 3 -d twins bound") . said('twins', $states), "3\n4", 'a table that shows an earlier state gets its rows');
like(said('twins', 'DELETE FROM past'), qr/read_only/x, '... and stays read-only');
like(complaints("$dump --inserts | psql -Xq -1 -f - inserted") . said('inserted', $states), qr/WARNING:.*"past".*of[ ]its[ ]own.*3\n4$/sx, '... with a warning');
is(complaints('pg_restore --clean -1 -n public -d inserted bound') . said('inserted', $states), "3\n4", '... also beside a lake table that was kept');
like(complaints(q{pg_dump --clean -t past bound > past; psql -Xq -f past -c 'INSERT INTO public.past VALUES (7)' bound}) . said('bound', $states),
	qr/ERROR:[ ]+cannot[ ]insert.*3\n4$/sx, '... but not the rows of a script that follows a dump');
is(said('twins', keyed('t')), 2, 'one of two equal tables loads the rows');
is(complaints("$dump -T past --exclude-table-data=ro | psql -Xq one_twin") . said('one_twin', keyed('t') . keyed('k')), "2\n2", '... whichever has them, and keys need no option');

complaints(q{pg_restore -l bound | grep -v 'DATA public' > no_rows; pg_restore -L no_rows -d passes bound});
like(complaints('pg_restore -a -t t -d passes bound'), qr/already[ ]has[ ]the[ ]rows.*TRUNCATE/sx, 'a second pass does not double the rows');
is(said('passes', 'TRUNCATE t') . complaints('pg_restore -a -t t -d passes bound') . said('passes', keyed('t')), 2, '... and its hint works');
sql('bound', 'DROP FOREIGN TABLE past; CREATE SCHEMA a; ALTER TABLE k SET SCHEMA a');
like(complaints("$dump | psql -Xq early"), qr/WARNING:[ ]+a[ ]primary[ ]key/x, 'a key that comes after the rows is reported');
is(said('early', keyed('t')), 2, '... unless an equal table has the option');
like(complaints("$dump -a | psql -Xq -v ON_ERROR_STOP=1 early"), qr/HINT:.*--exclude-schema=bifang/x, 'a catalog in use says how to load data alone');
is(said('early', 'TRUNCATE t') . complaints("$dump -a -T ro --exclude-schema=bifang | psql -Xq early") . said('early', keyed('t')), 2, '... which works');
like(said('bound', 'SELECT bifang.move_to_warehouse(NULL)'), qr/HINT:.*IMPORT/x, 'a move does not pass over a lake table without a foreign table');

# ---- --clean with the mirrors of a schema

my $mirror = q{SELECT FROM bifang.mirror_schema('src', 'm', 'lake'); SELECT FROM bifang.ingest_schema('m');};
sql('postgres', 'CREATE DATABASE mirrored');
sql('mirrored', qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake');
	CREATE SCHEMA src; CREATE TABLE src.t (i int PRIMARY KEY); INSERT INTO src.t VALUES (1); $mirror});
complaints('pg_dump -Fc -f m_catalog mirrored; pg_dump -Fc -f m_rows --include-foreign-data=lake mirrored');
for my $how ('-1 m_catalog', '-j 2 m_rows')
{
	is(complaints("pg_restore --clean -d mirrored $how"), q{}, "--clean $how beside mirrors");
	is(said('mirrored', "SELECT FROM bifang.adopt(); INSERT INTO src.t VALUES (2); $mirror SELECT sum(i) FROM m.t") =~ s/^\s+//rx, 3, '... which then follow again');
}

done_testing();
