# Those of the cases in test/CASES.md that no other test has. A session that is to stand still in the
# middle of something lets another one work meanwhile, through the shell.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('cases', options => plain_warehouse(), fsync => 'off', autovacuum => 'off', 'bifang.garbage_grace' => 0);
my $equal = '0 lost, 0 invented; 0 lost, 0 invented';
my $dir = PostgreSQL::Test::Utils::tempdir();
my $number = 0;
my $whole_way = join '', map { "SELECT FROM bifang.$_;" } "commit('t')", "roll('t')", "offload('t')", "optimize('t', rewrite => 'all')", "expire('t', '0')",
	('remove_garbage()') x 3;

sub sql { return $node->safe_psql('postgres', shift) }
sub insert { return 'WITH x AS (INSERT INTO twin (w, i) SELECT ' . ++$number . ", generate_series(1, $_[0]) RETURNING *) INSERT INTO t TABLE x;" }

sub meanwhile
{
	my $file = "$dir/" . ++$number;

	append_to_file($file, shift);
	return "\n\\! psql -XAtq -v ON_ERROR_STOP=1 -d \"" . $node->connstr('postgres') . "\" -f $file 2>&1\n";
}

sub words { return join ' ', split ' ', sql(shift) }

sql(insert(10));
outcome($node, "DO \$\$ BEGIN PERFORM bifang.commit('t'); COMMIT; PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(180); END \$\$");
is(sql("SELECT rows FROM bifang.commit('t')") . ' ' . differences($node), "0 $equal", 'a commit whose answer was lost is repeated');

sql(insert(10));
like((outcome($node, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1;' . meanwhile($whole_way) . "SELECT bifang.commit('t'); COMMIT"))[2],
	qr/could not serialize/, 'a committer that slept through an expiry');

is(words('BEGIN;' . insert(3) . meanwhile(insert(4) . "SELECT rows FROM bifang.commit('t'); $whole_way") . "COMMIT; SELECT count(*) FROM t; SELECT rows FROM bifang.commit('t')"),
	'4 27 3', 'a writer that comes late, with an older ledger');

is(words('BEGIN; DECLARE c CURSOR FOR SELECT count(*) FROM t UNION ALL SELECT count(*) FROM p; FETCH c;'
	. meanwhile(insert(1) . "INSERT INTO p VALUES (1, 1); INSERT INTO ptwin VALUES (1, 1); SELECT FROM bifang.commit('p')") . 'FETCH c'),
	'27 0', 'two tables at one instant');

for my $storage ('files', 'wal')
{
	my $set = "SET bifang.log_storage = $storage;";

	sql($set . insert(10000) . "SELECT bifang.roll('t'), bifang.offload('t');" . insert(10000));
	for my $read (1, 15000)
	{
		my $rows = sql('SELECT count(*) FROM twin');

		is(words("BEGIN; DECLARE c CURSOR FOR TABLE t; MOVE $read c;" . meanwhile($set . insert(5) . $whole_way) . "MOVE ALL c;\n\\echo :ROW_COUNT"),
			$rows - $read, "a scan under which every file is replaced: $storage, after $read rows");
		sql($set . insert(10000));
	}
	is(sql("$set $whole_way BEGIN;" . insert(5000) . "SELECT FROM bifang.roll('t');" . insert(5000) . "SELECT FROM bifang.offload('t'); ROLLBACK; $whole_way") =~ s/\s//gr
		. differences($node), $equal, "a rollback over two ledgers and an offload: $storage");
}

sql(insert(9) . "DELETE FROM t WHERE w = $number; DELETE FROM twin WHERE w = $number; $whole_way");
is(sql("SELECT DISTINCT form FROM bifang.manifest('t')"), 'parquet', 'entries that are all deleted leave the log, too');

sql(insert(7) . "SELECT bifang.commit('t'), bifang.optimize('t'), bifang.roll('t')");
like(sql("BEGIN; SELECT bifang.offload('t');" . meanwhile("SET lock_timeout = 10; SELECT bifang.expire('t', '0')") . 'COMMIT'), qr/lock timeout/, 'expire waits for an offload');

sql(insert(7) . 'BEGIN; SELECT pg_current_xact_id();' . meanwhile("BEGIN; SELECT bifang.commit('t'), bifang.optimize('t'); PREPARE TRANSACTION 'open'")
	. "SELECT bifang.remove_garbage(); COMMIT; SELECT bifang.remove_garbage(); COMMIT PREPARED 'open'");
is(differences($node), $equal, 'files of an open commit are not garbage to an older transaction');

sql(insert(7) . "SELECT bifang.roll('t')");
like((outcome($node, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1;' . meanwhile("SELECT bifang.offload('t')") . "SELECT bifang.offload('t')"))[2],
	qr/\A.*could not serialize/, 'what another has offloaded meanwhile is not called damaged');

sql(insert(7));
my $snapshot = sql("SELECT snapshot_id FROM bifang.commit('t')");
is(words(($whole_way =~ s/, '0'//r) . "SET bifang.as_of_snapshot = $snapshot; SELECT count(i) FROM t"), sql('SELECT count(*) FROM twin'),
	'a snapshot that is kept has its ledgers');

sql(insert(7));
like((outcome($node, 'BEGIN; DECLARE c CURSOR FOR TABLE t; MOVE c;' . meanwhile("$whole_way SELECT count(*) > 0 FROM bifang.garbage")
	. 'SELECT FROM pg_terminate_backend(pg_backend_pid())'))[1], qr/^\s*t\s*$/, 'a reader holds files');
ok($node->poll_query_until('postgres', 'DO $$ BEGIN PERFORM bifang.remove_garbage(); END $$; SELECT NOT EXISTS (TABLE bifang.garbage)', "DO\nt"), 'a dead one does not');
is(differences($node) . troubles($node), $equal, 'all rows, and check agrees');
like((outcome($node, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1;' . meanwhile('ALTER TABLE t ADD later int') . 'SELECT later FROM t'))[2],
	qr/could not serialize/, 'a column that is younger than the snapshot');

# Readers that begin at one moment hold back the same, so one run has all orders of their first and their other rows.
my @steps = map { "SELECT FROM bifang.$_; SELECT FROM bifang.remove_garbage(); SELECT FROM bifang.remove_garbage();" } "offload('r')", "optimize('r', rewrite => 'all')", "expire('r', '0')";
my $ledger = "INSERT INTO r VALUES (1), (2); SELECT FROM bifang.roll('r'); SELECT FROM bifang.commit('r');";
sql("CREATE FOREIGN TABLE r (i int) SERVER lake OPTIONS (log_storage 'files')");
for my $begin (0 .. $#steps)
{
	my @orders = map { my $first = $_; map { "c${first}_$_" } $first .. @steps } $begin .. @steps;
	my $script = join '', $ledger x 2, @steps[ 0 .. $begin - 1 ], 'BEGIN;', map { "DECLARE $_ CURSOR FOR TABLE r;" } @orders;

	for my $now ($begin .. @steps)
	{
		$script .= "MOVE $_;" for grep { /^c$now/ } @orders;
		$script .= "MOVE ALL $_;\n\\echo :ROW_COUNT\n" for grep { /$now$/ } @orders;
		$script .= meanwhile($steps[$now]) if $now < @steps;
	}
	is(words($script), join(' ', (4 * $begin + 3) x @orders), "every order of reading and removal, from step $begin");
}

my $pointer = sql("SELECT substr(metadata_location, 8) FROM bifang.iceberg_tables WHERE table_name = 'r'");
like(join(' ', (outcome($node, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT;' . meanwhile($ledger) . "\\! rm '$pointer'\nTABLE r;\n\\echo :SQLSTATE\nROLLBACK; SELECT count(*) FROM r",
	on_error_stop => 0))[ 1, 2 ]), qr/^\s*40001\s14 .*ERROR.*\Q$pointer/, 'metadata that another engine removes: an error, and the next snapshot reads');

like(join(' ', (outcome($node, q{CREATE FOREIGN TABLE far (ts timestamp) SERVER lake; INSERT INTO far VALUES ('294246-01-01');}
	. join('', map { "SELECT FROM bifang.set_partitioning('far', '$_(ts)'); SELECT rows FROM bifang.commit('far');" } qw(hour day)), on_error_stop => 0))[ 1, 2 ]),
	qr/^\s*1 .*fits no partition.*HINT.*set_partitioning/s, 'a row that a new partitioning cannot take: the way out is told, and works');

sql('CREATE FOREIGN TABLE behind (i int, s text) SERVER lake;'
	. "INSERT INTO behind SELECT g, md5(g::text) FROM generate_series(1, 1000) g; SELECT bifang.roll('behind');" x 5);
for ([ 'rows', 'commit' ], [ 'entries', 'offload' ], [ 'rows', 'optimize' ])
{
	my $job = "SELECT $_->[0] FROM bifang.$_->[1]('behind');";

	is(words("SET bifang.job_size_max = 1; $job SET bifang.job_size_max = '100kB'; $job $job $job SELECT count(*) FROM behind; SELECT bifang.check('behind')"),
		'1000 2000 2000 0 5000', "$_->[1] catches up in portions");
}

my $segment = sql("CREATE FOREIGN TABLE d (i int, s text) SERVER lake OPTIONS (log_storage 'files'); SET bifang.tail_limit = 0;"
	. 'INSERT INTO d SELECT g, md5(g::text) FROM generate_series(1, 10000) g;' x 3 . "SELECT FROM bifang.roll('d'); SELECT directory FROM bifang.ledger WHERE table_name = 'd'") =~ s/^\s+//r;
open my $log, '+<', $node->data_dir . "/$segment/00000000000000000000.log" or die $!;
seek $log, (-s $log) / 2, 0;
print $log 'damage';
close $log;
like(join(' ', (outcome($node, 'BEGIN; DECLARE c CURSOR FOR SELECT i FROM d; MOVE 4999 c; FETCH c; MOVE ALL c'))[ 1, 2 ]),
	qr/^5000 .*ERROR.*(CRC|checksum)/is, 'rows before a wrong checksum come, then the error');
$node->stop;
done_testing();
