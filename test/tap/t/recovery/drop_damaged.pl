# A table can be dropped and purged although its metadata is lost, or nothing can be written to its directory.
use strict;
use warnings;
use File::Path qw(remove_tree);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('drop_damaged', fsync => 'off', autovacuum => 'off', client_min_messages => 'warning');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub sweep { return sql('SET bifang.garbage_grace = 0;' . 'SELECT bifang.remove_garbage();' x 3); }

# Makes a table with a pending delete, and returns its metadata file and its directory.
sub make_table
{
	sql(q{CREATE TABLE d (id int PRIMARY KEY) USING bifang; INSERT INTO d VALUES (1), (2), (3); SELECT bifang.flush('d'); DELETE FROM d WHERE id = 2});
	my $file = sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 'd'});

	return ($file, $file =~ s{/metadata/[^/]+\z}{}rx);
}

for my $drop ('DROP TABLE d', q{SELECT bifang.drop_table('lake', 'public', 'd', purge => true); DROP TABLE d})
{
	for my $damage (qw(missing empty))
	{
		my ($file, $dir) = make_table();

		unlink $file or die "$file: $!\n";
		append_to_file($file, q{}) if $damage eq 'empty';
		unlike((outcome($node, $drop))[2], qr/ERROR/x, "$damage metadata: $drop");
		sweep();
		ok(!-e $dir, 'and the files go');
	}
}
is(sql('SELECT count(*) FROM bifang.change'), 0, 'so do the pending deletes');

my (undef, $dir) = make_table();
chmod 0500, glob "$dir/*/";
like((outcome($node, 'DROP TABLE d'))[2], qr/\A[^\n]*WARNING:\s+pending[ ]deletes[^\n]*\nDETAIL[^\n]*\z/x, 'a drop that cannot write warns');
chmod 0700, glob "$dir/*/";
sql(q{SELECT bifang.undrop_table('lake', 'public', 'd'); IMPORT FOREIGN SCHEMA public LIMIT TO (d) FROM SERVER lake INTO public});
is(sql('SELECT array_agg(id ORDER BY id) FROM d'), '{1,3}', 'the table comes back without the deleted row');
is(sql(q{INSERT INTO d VALUES (2); SELECT FROM bifang.flush('d'); SELECT count(*) FROM d; SELECT * FROM bifang.check('d')}), 3, 'and its key is free');

remove_tree($dir);
unlike((outcome($node, q{SELECT bifang.drop_table('lake', 'public', 'd'); DROP TABLE d}))[2], qr/ERROR/x, 'bifang.drop_table() needs no directory');
remove_tree((make_table())[1]);
unlike((outcome($node, 'DROP TABLE d'))[2], qr/ERROR/x, 'nor does DROP TABLE');
done_testing();
