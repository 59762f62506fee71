# Key indexes of transactions that were lost after they had made them, after a crash, and on a standby: no look-up misses a row.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('keys', init => [ allows_streaming => 1 ], 'bifang.tail_limit' => 0, restart_after_crash => 'on');

sub sql { return $node->safe_psql('postgres', $_[0]); }

sub insert
{
	my ($first) = @_;

	return join '', map { "INSERT INTO $_ SELECT generate_series($first, $first + 2999);" } qw(wal files);
}

# Rows that are found, and entries that were read for them.
sub look
{
	my ($where, $table, $keys) = @_;
	my $query = "SELECT k FROM $table WHERE k IN ($keys)";
	my ($decoded) = $where->safe_psql('postgres', "EXPLAIN (ANALYZE) $query") =~ /entries decoded=(\d+)/;

	return join(',', split /\n/, $where->safe_psql('postgres', "$query ORDER BY 1")) . ' of ' . ($decoded // 0);
}

sql(join '', map { "CREATE FOREIGN TABLE $_ (k int) SERVER lake OPTIONS (key_column 'k', log_storage '$_');" } qw(wal files));
sql(insert(10000));
my ($index) = split /\n/, `find @{[ $node->data_dir ]} -name '*.keyindex'`;
my $size = -s $index;

sql('BEGIN; ' . insert(20000) . "PREPARE TRANSACTION 'lost'");
my $stale = slurp_file($index);
cmp_ok(length $stale, '>', $size, 'a transaction that is prepared has made its run');
is(look($node, $_, '10005, 20005'), '10005 of 1', "$_: which shows nothing") for qw(wal files);
crash_backends($node);
sql("ROLLBACK PREPARED 'lost'; " . insert(30000));
is(look($node, $_, '10005, 20005, 30005'), '10005,30005 of 2', "$_: others have its entries") for qw(wal files);

# The file is never synced.
crash_backends($node);
unlink $index;
append_to_file($index, $stale);
is(look($node, 'files', '10005, 20005, 30005'), '10005,30005 of 3001', 'the run of the lost transaction is there again');
truncate $index, $size - 1;
is(look($node, 'files', '10005, 30005'), '10005,30005 of 6000', 'torn');
sql(insert(40000));
is(look($node, 'files', '10005, 30005, 40005'), '10005,30005,40005 of 3', 'the next writer makes up for it');

$node->backup('copy');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'copy', has_streaming => 1);
$standby->start;
sql('INSERT INTO wal SELECT generate_series(50000, 52999)');
$node->wait_for_catchup($standby);
is(look($standby, 'wal', '10005, 50005'), '10005,50005 of 2', 'a standby has the index of the tail');
is(sql(q{SELECT count(*) FROM bifang.check() WHERE severity <> 'notice' AND what NOT LIKE 'embedded:%'}), 0, 'nothing is wrong but the warehouse\'s place');

done_testing();
