# A store of RocketMQ, without indexes, that processes share and that changes under a snapshot.
use strict;
use warnings;
use Compress::Zlib 'crc32';
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

use constant { FILE_BYTES => 8 << 20, PER_FILE => 800, BODY => 'x' x 10000 };

my $node = new_lake('rocketmq');
my $dir = $node->data_dir . '/../store';
mkdir $_ for $dir, "$dir/commitlog";
chmod 0755, $dir, "$dir/commitlog";

# Messages are of topics a and b in turns, and have their number as flag.
sub write_file
{
	my ($n, $path) = @_;
	my $bytes = '';
	for my $i ($n * PER_FILE .. ($n + 1) * PER_FILE - 1)
	{
		my $rest = pack('NNNNq>q>N(q>a8)2Nq>N/aC/an', 0xdaa320a7, crc32(BODY) & 0x7fffffff, 0, $i, $i >> 1,
			$n * FILE_BYTES + length $bytes, 0, ($i, '') x 2, 0, 0, BODY, $i % 2 ? 'b' : 'a', 0);
		$bytes .= pack('N', 4 + length $rest) . $rest;
	}
	open my $f, '>:raw', $path or die "$path: $!";
	print $f pack('a' . FILE_BYTES, $bytes . pack('NN', FILE_BYTES - length $bytes, 0xcbd43194));
	close $f or die;
	chmod 0644, $path;
}

my @files = map { sprintf("$dir/commitlog/%020d", $_ * FILE_BYTES) } 0 .. 3;
write_file($_, $files[$_]) for 0 .. 2;
write_file(3, "$dir/later");
$node->safe_psql('postgres', qq{
	CREATE SERVER rocket FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'rocketmq');
	IMPORT FOREIGN SCHEMA x FROM SERVER rocket INTO public OPTIONS (location '$dir')});

my $parallel = 'SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0;
	SET max_parallel_workers_per_gather = 2;';
my $sum = 'SELECT count(*), sum(flag), sum(length(body)) FROM a';
like($node->safe_psql('postgres', "$parallel EXPLAIN (ANALYZE) $sum"), qr/Pieces Read: [2-9]/, 'a commit log is cut into pieces');
is($node->safe_psql('postgres', "$parallel $sum"), '1200|1438800|12000000', 'which have each message once');
is($node->safe_psql('postgres', "SET bifang.thread_rows_min = 0; SET cpu_operator_cost = 0.5; SET parallel_setup_cost = 1e12; $sum"), '1200|1438800|12000000', 'also on vectors');

my (undef, $out, $err) = $node->psql('postgres', qq{
	BEGIN ISOLATION LEVEL REPEATABLE READ;
	SELECT count(*) FROM a;
	\\! mv '$dir/later' '$files[3]'
	SELECT count(*) FROM a;
	SELECT count(*) FROM b;
	COMMIT;
	BEGIN ISOLATION LEVEL REPEATABLE READ;
	SELECT count(*) FROM b;
	\\! rm '$files[0]'
	SELECT count(*) FROM b;
});
is($out, "1200\n1200\n1200\n1600", 'a snapshot has one end for all topics');
like($err, qr/the commit log was deleted up to position 0/, 'and fails where retention takes its messages');
is($node->safe_psql('postgres', 'SELECT count(*), min(queue_offset) FROM b'), '1200|400', 'the next one has what is left');

done_testing();
