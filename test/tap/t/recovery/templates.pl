# A database that is made from a template comes to own its tables in an outside warehouse.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $directory = PostgreSQL::Test::Utils::tempdir();
lakes_in_store();
my $node = new_lake('templates', fsync => 'off', 'bifang.garbage_grace' => 0);
my @tables = map { ("empty_$_", "full_$_") } qw(lake disk);

sub sql { my ($database, $text) = @_; return $node->safe_psql($database, $text) }
sub on_each { my ($database, $text) = @_; return sql($database, join ';', map { $text =~ s/@/$_/gxr } @tables) }
sub alerts { return sql(shift, q{SELECT string_agg(table_name, ' ' ORDER BY table_name) FROM bifang.lag WHERE problem IS NOT NULL}) }

sql('postgres', "DROP TABLE t, p; CREATE SERVER disk FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$directory')");
sql('postgres', "CREATE TABLE $_ (id int PRIMARY KEY) USING bifang WITH (server = '" . s/.*_//xr . q{')}) for @tables;
sql('postgres', "INSERT INTO full_$_ VALUES (1); SELECT bifang.flush('full_$_')") for qw(lake disk);
sql('template1', "CREATE DATABASE $_ TEMPLATE postgres") for qw(tenant unwritten);
on_each('tenant', q{INSERT INTO @ VALUES (2); SELECT bifang.flush('@')});
is(alerts('tenant'), 'full_disk full_lake', 'a table that was empty in the template has no alert');
like(sql('tenant', q{SELECT problem FROM bifang.lag WHERE table_name = 'full_lake'}), qr/move_to_warehouse/x, 'the alert of another table names the way out');
like(($node->psql('tenant', 'SELECT bifang.adopt()'))[2], qr/HINT:[ ]+bifang.move_to_warehouse/x, '... and so does bifang.adopt()');
for my $database (qw(tenant unwritten))
{
	is(sql($database, q{SELECT bifang.move_to_warehouse('full_lake'), bifang.move_to_warehouse('full_disk')}), '1|1', "$database: the tables get files of their own");
	is(alerts($database) . sql($database, q{SELECT bifang.move_to_warehouse('full_lake')}), 0, '... once, which ends the alerts');
	sql($database, 'SELECT bifang.remove_garbage();' x 3);
}
start_worker($node);
ok($node->poll_query_until('unwritten', q{SELECT bool_and(metadata_location ~ '/_copies/') FROM bifang.tables WHERE table_name ~ 'empty'}), 'a worker claims an empty table that nobody writes');
stop_worker($node);
$node->restart;
is(on_each('postgres', 'SELECT count(*) FROM @') =~ tr/\n/ /r, '0 1 0 1', 'the template has its rows');
on_each('postgres', 'DROP TABLE @');
sql('postgres', 'SELECT bifang.remove_garbage();' x 3);
$node->restart;
is(on_each('unwritten', 'SELECT count(*) FROM @') =~ tr/\n/ /r, '0 1 0 1', q{an unwritten copy outlives the template's tables});
for my $without (qw(tables database))
{
	sql('template1', 'DROP DATABASE postgres') if $without eq 'database';
	on_each('tenant', q{INSERT INTO @ VALUES (3); DELETE FROM @ WHERE id = 3; SELECT bifang.optimize('@', rewrite => 'all'); SELECT bifang.flush('@'); SELECT bifang.expire('@', '0', 1)});
	sql('tenant', 'SELECT bifang.remove_garbage();' x 3);
	is(on_each('tenant', 'SELECT sum(id) FROM @') =~ tr/\n/ /r, '2 3 2 3', "the copy works without the template's $without");
	is(alerts('tenant') . sql('tenant', q{SELECT * FROM bifang.check() WHERE severity <> 'notice'}), '', '... with no alert or finding');
}
done_testing();
