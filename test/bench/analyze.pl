# The memory of ANALYZE on 20,000 documents of 100 kB, which must stay below 100 MB: make bench-analyze.
use strict;
use warnings;
use Test::More;
use Time::HiRes qw(time);
use Lake;

my $documents = $ENV{ROWS} // 20_000;
my $node = new_lake('analyze', fsync => 'off', jit => 'off', log_statement => 'none', client_min_messages => 'error');
my $peak = q{SELECT substring(pg_read_file('/proc/self/status') FROM 'VmHWM:\s*(\d+)')::int / 1024};

# A heap keeps the first kind in its rows, compressed, and the second in its TOAST table.
my %texts = (
	repeated => q{repeat('abcdefghij', 10000)},
	varied => q{repeat((SELECT string_agg(md5(g::text), '') FROM generate_series(1, 125) g), 25)});

sub measure
{
	my ($table, $what) = @_;
	my $began = time;
	my $megabytes = $node->safe_psql('postgres', "ANALYZE $table; $peak");

	return cmp_ok($megabytes, '<=', 100, sprintf '%s: %d MB, %.1f s', $what, $megabytes, time - $began);
}

for my $kind (sort keys %texts)
{
	$node->safe_psql('postgres', "CREATE FOREIGN TABLE $kind (i int, s text) SERVER lake;
		INSERT INTO $kind SELECT i, i || s FROM generate_series(1, $documents) i, $texts{$kind} s; SELECT bifang.flush('$kind')");
	measure($kind, "$kind text");
}
$node->safe_psql('postgres', 'CREATE STATISTICS beginnings ON (left(s, 2)) FROM varied');
measure('varied', 'with statistics on an expression');

$node->stop;
done_testing();
