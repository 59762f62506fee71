# Tables of release 0.1: what its update must not lose, and what an update by release 0.2 has left behind.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Release qw(needs_versions old_node switch_to);

needs_versions('0.1', '0.2');

my $node = old_node('first', '0.1');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $update = 'ALTER EXTENSION bifang_fdw UPDATE';
my @databases = qw(catalogs away stranded prepared dropped dropped_by_second);

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }
sub rows { my ($database, $table) = @_; return sql($database, "SELECT array_agg(i ORDER BY i) FROM $table"); }
sub error_of { my ($database, $sql) = @_; return (outcome($node, $sql, connstr => $node->connstr($database)))[2]; }
sub server { my ($database) = @_; return "CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/$database')"; }

sub move
{
	my ($from, $to) = @_;

	rename "$dir/$from", "$dir/$to" or die "$from: $!\n";
	return;
}

sub recovered
{
	my ($database) = @_;

	sql($database, 'CREATE EXTENSION bifang_fdw;' . server($database));
	sql($database, q{SELECT bifang.recover('lake'); IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO public});
	return rows($database, 't') . rows($database, 'live');
}

for my $database (@databases)
{
	sql('postgres', "CREATE DATABASE $database");
	sql($database, 'CREATE EXTENSION bifang_fdw;' . server($database) . q{;
		CREATE FOREIGN TABLE t (i int, secret text) SERVER lake;
		CREATE FOREIGN TABLE live (i int) SERVER lake;
		CREATE FOREIGN TABLE untouched (i int) SERVER lake;
		INSERT INTO t VALUES (1, 'kept'); SELECT bifang.commit('t'), bifang.roll('t'), bifang.offload('t'); INSERT INTO t VALUES (2, 'kept');
		INSERT INTO live VALUES (1), (2)});
}
sql('catalogs', join(q{}, map { "CREATE SERVER $_ FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_name 'other');" } qw(second third))
	. q{CREATE FOREIGN TABLE o (i int) SERVER second; CREATE FOREIGN TABLE thirds (i int) SERVER third OPTIONS ("table" 'o')});
sql('away', 'CREATE ROLE nobody; ALTER SCHEMA bifang OWNER TO nobody');
sql('prepared', q{BEGIN; INSERT INTO untouched VALUES (1), (2); PREPARE TRANSACTION 'p'});

# Release 0.2 updates three of the databases, as it did.
switch_to($node, '0.2');
move('stranded', 'elsewhere');
error_of('stranded', $update);
move('elsewhere', 'stranded');
is(rows('stranded', 'live'), q{}, '0.2 has separated a table from its rows');
sql('stranded', q{INSERT INTO live VALUES (3); SELECT bifang.commit('live'), bifang.roll('live'), bifang.offload('live'), bifang.optimize('live')});
error_of('prepared', $update);
sql('prepared', q{COMMIT PREPARED 'p'});
is(rows('prepared', 'untouched'), q{}, '0.2 has lost the rows of a prepared transaction');
sql('dropped_by_second', "$update; SELECT bifang.commit('t'), bifang.commit('live'); DROP EXTENSION bifang_fdw CASCADE");

switch_to($node, 'today');
is(error_of($_, $update), q{}, "$_ is updated") for qw(stranded prepared catalogs dropped);
is(rows('stranded', 't') . rows('stranded', 'live'), '{1,2}{1,2,3}', 'the update gives the tables their rows back');
is(rows('prepared', 'untouched'), '{1,2}', 'also those of the prepared transaction');
is(sql($_, q{SELECT * FROM bifang.check() WHERE severity <> 'notice'}), q{}, 'check agrees') for qw(stranded prepared);
sql('stranded', q{SELECT bifang.flush('live'), bifang.roll('live'), bifang.offload('live'); SELECT bifang.remove_garbage()});
is(rows('stranded', 'live'), '{1,2,3}', 'and they become Parquet');

like(error_of('away', $update), qr/schema\ "bifang"\ belongs\ to\ role\ "nobody"/x, "no update in an ordinary role's schema");
sql('away', 'ALTER SCHEMA bifang OWNER TO CURRENT_USER');
move('away', 'elsewhere');
like(error_of('away', $update), qr/cannot\ be\ read.*HINT:\ \ Make\ the\ warehouse/sx, 'no update while the warehouse is away');
move('elsewhere', 'away');
sql('away', $update);
is(rows('away', 't') . rows('away', 'live'), '{1,2}{1,2}', 'afterwards all rows are there');

sql('dropped', 'DROP EXTENSION bifang_fdw CASCADE');
is(recovered('dropped'), '{1,2}{1,2}', 'live rows of 0.1 survive DROP EXTENSION');
is(recovered('dropped_by_second'), '{1,2}{1,2}', 'also where release 0.2 dropped it');

is(sql('catalogs', q{SELECT string_agg(catalog_name || ':' || server_name, ' ' ORDER BY catalog_name) FROM bifang.catalog}), 'lake:lake other:second',
	'a catalog belongs to the server of its name, or else to the oldest one that names it');
like(error_of('catalogs', 'TABLE thirds'), qr/catalog\ "other"\ belongs\ to\ server\ "second"/x, 'another server does not read it');
$node->stop;
done_testing();
