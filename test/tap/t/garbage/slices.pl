# A table with very many commits is searched in slices, which find the same garbage as one search.
use strict;
use warnings;
use File::Copy qw(copy);
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $buckets = lakes_in_store();
my $local = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('slices', fsync => 'off', autovacuum => 'off', client_min_messages => 'error', 'bifang.garbage_grace' => 0);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

# Returns how many files a table of that version has queued, has removed and has left.
sub sweep_at_version
{
	my ($server, $version) = @_;
	my $table = "${server}_$version";
	my $file = sql(qq{CREATE FOREIGN TABLE $table (i int) SERVER $server; SELECT metadata_location FROM bifang.tables WHERE table_name = '$table'});
	my $kept = 0;

	$file = $file =~ s{\Afile://}{}rx =~ s{\Abifang-test:/}{$buckets}rx;
	copy($file, $file =~ s{/00000-}{/$version-}rx) or die "$file: $!\n";
	sql(qq{UPDATE bifang.iceberg_tables SET metadata_location = replace(metadata_location, '/00000-', '/$version-') WHERE table_name = '$table';}
		. join(q{}, map { "INSERT INTO $table VALUES ($_), (-$_); DELETE FROM $table WHERE i = 1 - $_; SELECT bifang.flush('$table');" } 1 .. 12)
		. qq{SELECT bifang.roll('$table'); SELECT bifang.offload('$table'); SELECT bifang.optimize('$table', rewrite => 'all'); SELECT bifang.expire('$table', '0')});
	my $counts = sql('SELECT FROM bifang.remove_garbage(); SELECT count(*) FROM bifang.garbage; SELECT bifang.remove_garbage()');

	like($counts, qr/\A(\d\d+)\n\1\z/x, "$table: all queued files go with the next run");
	is(sql("SELECT count(*), sum(i) FROM $table; SELECT * FROM bifang.check('$table')"), '13|66', "$table: the table is whole");
	find(sub { $kept++ if -f }, $file =~ s{/metadata/[^/]+\z}{}rx);
	return "$counts $kept";
}

sql("CREATE SERVER here FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$local')");
is(sweep_at_version($_, '50000'), sweep_at_version($_, '00050'), "server $_: slices change nothing") for qw(here lake);
done_testing();
