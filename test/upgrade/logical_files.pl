# The next work on a table of an earlier release hides its branch, and makes it safe from the removal of orphan files.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Orphans qw(visible_refs remove_orphans history_of);
use Release qw(needs_versions old_node switch_to);

needs_versions('0.4', '0.6');

for my $version (qw(0.4 0.6))
{
	my $node = old_node("logical_files_$version", $version);
	my $dir = PostgreSQL::Test::Utils::tempdir();
	my $sql = sub { return $node->safe_psql('postgres', shift); };
	my @tables = qw(shown hidden served);

	$sql->(qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir', logical_files 'branch');
		CREATE FOREIGN TABLE hidden (id int, v int) SERVER lake OPTIONS (logical_files 'private');}
		. join(q{}, map { "CREATE FOREIGN TABLE $_ (id int, v int) SERVER lake;" } qw(shown served empty loaded))
		. 'INSERT INTO loaded SELECT g, 0 FROM generate_series(1, 100000) g');
	$sql->(qq{INSERT INTO $_ VALUES (1, 0), (2, 0); UPDATE $_ SET v = 1 WHERE id = 1; SELECT bifang.flush('$_');
		INSERT INTO $_ VALUES (3, 0), (9, 9); DELETE FROM $_ WHERE id = 9; SELECT bifang.commit('$_')}) for @tables;

	switch_to($node, 'today');
	$sql->('ALTER EXTENSION bifang_fdw UPDATE');
	my %snapshots = map { $_ => [ split /\n/x, $sql->("SELECT snapshot_id FROM bifang.snapshots('$_')") ] } @tables;
	my %history = map { $_ => history_of($node, $_, @{ $snapshots{$_} }) } @tables;
	is(visible_refs($node, 'shown'), 'bifang main', "$version: a table shows its branch");

	$sql->("INSERT INTO $_ VALUES (7, 0); SELECT bifang.commit('$_')") for qw(shown hidden empty);
	$sql->(q{SELECT bifang.flush('loaded'); CALL bifang.rest_flush('lake', '{"namespace": ["public"], "table": "served"}')});
	is(visible_refs($node, $_), 'main', "$version: table $_ hides it after its next commit") for @tables, qw(empty loaded);
	$sql->('SET bifang.garbage_grace = 0;' . 'SELECT FROM bifang.remove_garbage();' x 3);
	is(join(q{ }, glob "$dir/public/{shown,served}/metadata/_*"), q{}, "$version: garbage removal takes the files that were copied");

	remove_orphans($node, $_) for @tables, 'loaded';
	$node->restart;
	is(history_of($node, $_, @{ $snapshots{$_} }), $history{$_}, "$version: table $_ keeps its history") for @tables;
	is($sql->('SELECT count(*), sum(id) FROM loaded'), '100000|5000050000', "$version: and a load its rows");
	is($sql->(q{SELECT * FROM bifang.check() WHERE severity <> 'notice'}), q{}, "$version: check finds nothing");
	$node->stop;
}
done_testing();
