# The metadata that a table gains with one flush a second: make bench-flushes.
# The clock is set forward after each flush, and the worker compacts as usual. No file is deleted within bifang.garbage_grace, so the
# growth on disk is what was written. FLUSHES sets the length of a run, and RUNS="load:upsert user:append" chooses the runs.
# The worker looks at a table only every ten seconds, so its own flushes come at that pace.
# With DAYS=5, each table begins with the thinned history of so many days.
use strict;
use warnings;
use File::Temp;
use List::Util qw(sum);
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $quarter = int(($ENV{FLUSHES} // 3600) / 4);
my @runs = split q{ }, $ENV{RUNS} // 'load:append load:upsert worker:append worker:upsert user:append user:upsert';
my $warehouse = File::Temp->newdir(TEMPLATE => 'warehouse_XXXX', TMPDIR => 1);
my $node = new_lake('flushes', options => "warehouse '$warehouse'", fsync => 'off', log_statement => 'none', client_min_messages => 'error');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }

# Returns the bytes of each kind of the table's metadata.
sub bytes_of
{
	my ($table) = @_;
	my $dir = sql("SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = '$table'") =~ s{/metadata/[^/]+\z}{}rx;
	my %patterns = ('metadata files' => 'metadata/*.json', manifests => 'metadata/*.avro', 'private files' => '_bifang/*');

	return map { $_ => sum(0, map { -s } glob "$dir/$patterns{$_}") } keys %patterns;
}

sub run
{
	my ($who, $writes) = @_;
	my $table = "${who}_$writes";
	my %flush = (worker => q{}, user => "SELECT FROM bifang.flush('$table')",
		load => qq{CALL bifang.rest_flush('lake', '{"namespace": ["public"], "table": "$table", "waitMs": 100000}')});
	my @options = (($who eq 'worker' ? q{freshness '10'} : q{freshness '60'}), $writes eq 'upsert' ? q{primary_key 'id', on_conflict 'update'} : ());
	my %before;

	sql("CREATE FOREIGN TABLE $table (id int, amount numeric(12,2), note text, ts timestamptz) SERVER lake OPTIONS (" . join(', ', @options) . ')');
	for my $pause ($ENV{DAYS} ? ((4 * 3600) x (6 * $ENV{DAYS} - 6), (3600) x 18, (900) x 24) : ())
	{
		sql("INSERT INTO $table VALUES (0)");
		$clock->pass_time($pause);
	}
	%before = bytes_of($table);
	for my $part (1 .. 4)
	{
		for my $i (($part - 1) * $quarter + 1 .. $part * $quarter)
		{
			sql("INSERT INTO $table SELECT id, id / 7.0, md5(id::text), now() FROM unnest(ARRAY[$i, $i / 2]) id; $flush{$who}");
			$clock->pass_time($who eq 'worker' ? 11 : 1);
		}
		my %now = bytes_of($table);
		my %kb = map { $_ => ($now{$_} - ($before{$_} // 0)) / $quarter / 1000 } keys %now;

		diag sprintf '%s, up to flush %d: %.0f kB a flush (%s)', $table, $part * $quarter, sum(values %kb), join ', ', map { sprintf '%s %.0f', $_, $kb{$_} } sort keys %kb;
		cmp_ok(sum(values %kb), '<=', 150, "$table: quarter $part writes at most 150 kB a flush");
		%before = %now;
	}
	return;
}

sql('DROP FOREIGN TABLE t, p');
$clock->start_worker;
run(split /:/x) for @runs;
$clock->finish;
done_testing();
