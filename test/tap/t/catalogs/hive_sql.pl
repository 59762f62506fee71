# Catalogs that only keep a pointer: a Hive Metastore, which a script plays, and a SQL catalog in another database.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Metastore;
use Outside;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $peer = Metastore->new;
my $node = start_outside("catalog 'hive', catalog_uri 'thrift://127.0.0.1:1, ${\ $peer->uri }', catalog_warehouse '$warehouse/hive'");
my $flush = q{SELECT bifang.flush('t');};

sub everything
{
	my ($catalog) = @_;

	add();
	add('them');
	ours(both(q{UPDATE %s SET s = 'new' WHERE i %% 3 = 0}) . $flush);
	agrees("$catalog: both engines write", 1);
	ours(q{SELECT bifang.optimize('t', rewrite => 'all'); SELECT bifang.expire('t', '0'); SELECT bifang.set_partitioning('t', 'bucket(2, i)');
		SELECT bifang.set_property('t', 'format-version', '3');} . both('DELETE FROM %s WHERE i %% 5 = 0') . $flush);
	agrees("$catalog: maintenance and version 3", 1);
	ours(q{BEGIN; CREATE FOREIGN TABLE a (i int, l numeric(5,1)[]) SERVER cat OPTIONS (managed 'true'); ALTER FOREIGN TABLE a ADD j int;
		INSERT INTO a VALUES (1, '{2}', 3); SELECT bifang.flush('a'); COMMIT; ALTER FOREIGN TABLE a RENAME TO b});
	is(theirs('DROP SCHEMA IF EXISTS s; CREATE SCHEMA s; IMPORT FOREIGN SCHEMA public FROM SERVER cat INTO s; TABLE s.b'), '1|{2.0}|3',
		"$catalog: create, alter, rename and import");
	like(said(q{SELECT bifang.drop_table('cat', 'public', 'b', purge => true)}), qr/cannot purge/, "$catalog: a purge is refused");
	ours('DROP FOREIGN TABLE b');
	like(($node->psql('other', 'TABLE s.b'))[2], qr/not in the catalog/, "$catalog: drop");
	return;
}

everything('Hive');

sub calls_of_commit
{
	add();
	$peer->requests;
	ours($flush);
	return join(' ', $peer->requests) =~ s/^(get_table_req )+|( get_table_req)+$//gr =~ s/_with_environment_context//r;
}
is(calls_of_commit(), 'lock get_table_req heartbeat alter_table unlock', 'a commit holds the lock');
ours(q{SELECT bifang.set_property('t', 'engine.hive.lock-enabled', 'false')});
is(calls_of_commit(), 'alter_table', "... unless the table's property says otherwise");
ours(q{SELECT bifang.set_property('t', 'engine.hive.lock-enabled', NULL)});

for my $fault ('alter => drop', 'alter => lose', 'unlock => lose')
{
	add();
	$peer->faults($fault);
	ours($flush);
	add();
	ours($flush);
	agrees("\"$fault\" loses nothing, and the lock that it leaves is released", 1);
}
ours(q{ALTER SERVER cat OPTIONS (catalog_timeout '1')});
$peer->modes('busy');
add();
like(said($flush), qr/WARNING.*(could not lock the table|has not answered)|ERROR.*has not answered/, "the wait for another's lock ends");
$peer->modes;
ours(qq{ALTER SERVER cat OPTIONS (DROP catalog_timeout); $flush SELECT bifang.sync('t')});
agrees('... and the commit is delivered later', 1);

$peer->faults('get_table => garbage');
like(said('CREATE FOREIGN TABLE "Mixed" (i int) SERVER cat'), qr/capital letters/, 'a name that the metastore would fold is refused');
like(said('TABLE t'), qr/Thrift has no type 99/, 'a damaged reply is an error');
$peer->modes('sasl');
like(said('TABLE t'), qr/Kerberos authentication is not supported/, 'Kerberos is refused by name');
$peer->modes;
like(said(q{CREATE FOREIGN TABLE n (i int) SERVER cat OPTIONS (namespace 'a.b')}), qr/no nested namespaces/, 'so are nested namespaces');

$node->safe_psql('postgres', 'CREATE DATABASE jdbc');
$node->safe_psql('jdbc', q{CREATE TABLE iceberg_tables (catalog_name varchar(255), table_namespace varchar(255), table_name varchar(255),
	metadata_location varchar(1000), previous_metadata_location varchar(1000), PRIMARY KEY (catalog_name, table_namespace, table_name))});
start_outside("catalog 'sql', catalog_host '${\ $node->host }', catalog_port '${\ $node->port }', catalog_dbname 'jdbc', catalog_warehouse '$warehouse/sql'",
	"user 'postgres'");
everything('SQL');
is(ours(qq{CREATE SERVER reader FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_host '${\ $node->host }', catalog_port '${\ $node->port }', catalog_dbname 'jdbc', catalog_name 'cat');
	CREATE USER MAPPING FOR postgres SERVER reader OPTIONS (user 'postgres'); CREATE FOREIGN TABLE r () SERVER reader OPTIONS ("table" 't'); SELECT count(*) FROM r}),
	ours('SELECT count(*) FROM twin'), 'a server without option "catalog" reads the same table');

done_testing();
