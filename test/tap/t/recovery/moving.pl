# A database and its lake move: dumps with foreign data, another machine, a moved warehouse, a promoted standby.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $tmp = PostgreSQL::Test::Utils::tempdir();
my $old = new_lake('old', init => [ allows_streaming => 'logical' ]);
my $sums = 'SELECT (SELECT sum(i) FROM t), (SELECT sum(i) FROM p), (SELECT sum(i) FROM a.early)';
my $all = '10000|55|6';

sub restore
{
	my ($node, $database, $file) = @_;

	$node->safe_psql('postgres', "CREATE DATABASE $database");
	my ($rc, undef, $err) = $node->psql($database, "\\i $file");
	is($rc, 0, "restore into $database") or diag $err;
	return $err;
}

# Rows in Parquet, in an offload file, and live. Schema "a" is dumped before the catalog.
$old->safe_psql('postgres', q{
	INSERT INTO t SELECT 1, 1 FROM generate_series(1, 1000); SELECT bifang.commit('t'); SELECT bifang.optimize('t');
	INSERT INTO t SELECT 1, 2 FROM generate_series(1, 1000); SELECT bifang.commit('t'), bifang.roll('t'), bifang.offload('t');
	INSERT INTO t SELECT 1, 7 FROM generate_series(1, 1000);
	INSERT INTO p SELECT 1, generate_series(1, 10);
	CREATE SCHEMA a; CREATE FOREIGN TABLE a.early (i int) SERVER lake; INSERT INTO a.early VALUES (1), (2), (3);
	CREATE FOREIGN TABLE tiers (gone int, i int, j int, tier text OPTIONS (meta 'tier')) SERVER lake; INSERT INTO tiers (i) VALUES (4);
	ALTER TABLE tiers DROP COLUMN gone; CREATE FOREIGN TABLE narrow (j int) SERVER lake OPTIONS (table 'tiers')});
my @dump = ('pg_dump', '-d', $old->connstr('postgres'));
system_or_bail(@dump, '-f', "$tmp/plain.sql");
system_or_bail(@dump, '--schema-only', '-f', "$tmp/schema.sql");
system_or_bail(@dump, '--include-foreign-data=lake', '-t', 'tiers', '-f', "$tmp/tiers.sql");
system_or_bail(@dump, '--include-foreign-data=lake', '-f', "$tmp/rows.sql");
system_or_bail(@dump, '--include-foreign-data=lake', '--rows-per-insert=700', '-f', "$tmp/inserts.sql");
system_or_bail(@dump, '--include-foreign-data=lake', '-t', 'p', '-f', "$tmp/table.sql");
system_or_bail(@dump, '--include-foreign-data=lake', '-t', 'a.early', '--data-only', '-f', "$tmp/data.sql");

for my $name (qw(rows inserts))
{
	like(restore($old, $name, "$tmp/$name.sql"), qr/\A.*rows of foreign table "narrow" are not loaded.*\n.*\z/, "$name: only a second foreign table is left out");
	is($old->safe_psql($name, $sums), $all, "$name: each row is there once");
}
$old->safe_psql('postgres', 'CREATE DATABASE one');
$old->safe_psql('one', 'CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw');
$old->safe_psql('one', "\\i $tmp/table.sql");
is($old->safe_psql('one', 'SELECT sum(i) FROM p'), '55', 'the dump of one table makes its lake table');
$old->safe_psql('one', "\\i $tmp/tiers.sql");
is($old->safe_psql('one', 'SELECT i, tier FROM tiers'), '4|live', 'values of metadata columns are left out');

restore($old, 'empty', "$tmp/schema.sql");
is($old->safe_psql('empty', 'SELECT count(*) FROM bifang.create_missing_tables()'), '5', 'after a schema-only restore each table gets a lake table');
is($old->safe_psql('empty', 'INSERT INTO tiers (i, j) VALUES (5, 6); SELECT (SELECT sum(i) FROM tiers), (SELECT sum(j) FROM narrow), (SELECT count(*) FROM t)'),
	'5|6|0', 'the tables are empty, and two of one lake table share the new one');
is($old->safe_psql('empty', 'SELECT count(*) FROM bifang.create_missing_tables()'), '0', 'a second call finds nothing to do');
is($old->safe_psql('postgres', $sums), $all, 'the original is untouched');

$old->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($old, 'base', has_streaming => 1);
$standby->start;
$old->safe_psql('postgres', "SELECT bifang.commit('p')");
$old->wait_for_catchup($standby);
$standby->promote;
is($standby->safe_psql('postgres', q{SET bifang.garbage_grace = 0;
	SELECT c::text FROM bifang.check() c WHERE c::text ~ 'left over|orphan'
	UNION ALL SELECT l::text FROM bifang.leftovers() l}), '', 'a promoted standby calls no live directory a left-over');
$standby->stop;

# The other machine has no files.
$old->stop;
my $new = PostgreSQL::Test::Cluster->new('new');
$new->init(allows_streaming => 'logical');
$new->start;
restore($new, 'alone', "$tmp/rows.sql");
is($new->safe_psql('alone', $sums), $all, 'without the files the rows come from the dump');
is($new->safe_psql('alone', "\\i $tmp/data.sql\nSELECT sum(i) FROM a.early") =~ s/^\n//r, 12, 'a later dump of data adds its rows');
$new->safe_psql('alone', "SELECT bifang.roll('t'); INSERT INTO t VALUES (1, 1); CREATE FOREIGN TABLE more (i int) SERVER lake; INSERT INTO more VALUES (1)");
is($new->safe_psql('alone', 'SELECT sum(i) FROM t'), '10001', 'new tables and ledgers get unused numbers');

# The manual's recipe: restore and adopt.
restore($new, 'moved', "$tmp/plain.sql");
$new->safe_psql('moved', 'SELECT bifang.adopt()');
is($new->safe_psql('moved', $sums), $all, 'the moved database has all rows');
$new->safe_psql('moved', q{INSERT INTO t VALUES (1, 1); SELECT bifang.commit('t'), bifang.roll('t'), bifang.offload('t');
	SELECT bifang.optimize('t'); SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()});
is($new->safe_psql('moved', "SELECT sum(i), (SELECT count(*) FROM bifang.check('t')) FROM t"), '10001|0', 'and it is written and maintained');

# A warehouse is moved or copied, and the catalog is told the new place.
for my $command ('mv', 'cp -a')
{
	my $name = substr($command, 0, 2);
	my ($from, $to) = ("$tmp/${name}_from", "$tmp/${name}_to");

	mkdir $from or die "$from: $!";
	$new->safe_psql('moved', qq{
		CREATE SERVER $name FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$from');
		CREATE FOREIGN TABLE $name (i int) SERVER $name; INSERT INTO $name SELECT generate_series(1, 1000);
		SELECT bifang.commit('$name'), bifang.roll('$name'), bifang.offload('$name')});
	system_or_bail(split(' ', $command), $from, $to);
	$new->safe_psql('moved', qq{
		ALTER SERVER $name OPTIONS (SET warehouse '$to');
		UPDATE bifang.iceberg_tables SET metadata_location = replace(metadata_location, '$from', '$to');
		SELECT bifang.remove_garbage()});
	is(scalar(my @files = glob "$to/public/$name/_offload/*.bfo"), 1, "$command: the offload file stays at the new place");
}

# A logical slot reads no files.
$new->safe_psql('postgres', "SELECT pg_create_logical_replication_slot('lagging', 'pgoutput')");
$new->safe_psql('moved', "CREATE FOREIGN TABLE erased (i int) SERVER lake; SELECT bifang.drop_table('lake', 'public', 'erased', true)");
ok($new->poll_query_until('moved', q{SET bifang.garbage_grace = 0; SELECT FROM bifang.remove_garbage() WHERE remove_garbage < 0;
	SELECT NOT EXISTS (SELECT FROM bifang.garbage WHERE reason = 'table dropped')}, "SET\nt"), 'a logical slot holds back no garbage');
$new->stop;
done_testing();
