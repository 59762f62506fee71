# A table's life from INSERT to the removal of garbage, with a fault at its n-th file call: EIO, ENOSPC, kill -9, or a power
# failure that keeps some of what was not synced. Afterwards all acknowledged rows are there once, check finds no error, the next
# run completes, and two passes of remove_garbage leave no file that is not named.
#
# BIFANG_FAULT_STRIDE=1 tries every call with synchronous_commit on and off; otherwise these take turns.
# BIFANG_FAULTS="EIO power" chooses faults, BIFANG_FAULT_FROM the first call. BIFANG_FAULT_EMBEDDED=1 tries the embedded warehouse's cache.
use strict;
use warnings;
use Compress::Raw::Zlib;
use Errno;
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Power;

my $seed = $ENV{BIFANG_SEED} || 20240229;
srand($seed);
note "seed $seed";

my %faults = (
	EIO => { errno => Errno::EIO, stride => 83 },
	ENOSPC => { errno => Errno::ENOSPC, stride => 23 },
	kill => { errno => 0, stride => 67 },
	power => { errno => 0, stride => 31 });
my $dir = build_forget();
my $node = PostgreSQL::Test::Cluster->new('faults');
my $is_embedded = $ENV{BIFANG_FAULT_EMBEDDED};
# The database postgres has the OID 5.
my $root = watched_directory($node, $is_embedded ? $node->data_dir . '/base/5/pgsql_tmp.bifang' : $node->basedir . '/files');
my $places = $is_embedded ? q{} : "warehouse '$root/lake', live_dir '$root/live/5', ";

$node->init;
mkdir $root or die "$root: $!";
$node->append_conf('postgresql.conf', "fsync = on\nrecovery_init_sync_method = syncfs\nwal_writer_delay = 10s\nautovacuum = off\njit = off\n" .
	"shared_buffers = 8MB\nlog_statement = none\nclient_min_messages = warning\nbifang.garbage_grace = 0\nbifang.tail_limit = 1kB");
start_forgetful($node, $dir);

# Each change leaves its number in table done.
sub insert
{
	my ($i, $storage, $rows) = @_;

	return "ALTER SERVER lake OPTIONS (SET log_storage '$storage'); WITH d AS (INSERT INTO done VALUES ($i)), " .
		"x AS (INSERT INTO twin SELECT $i, md5(g::text) FROM generate_series(1, $rows) g RETURNING *) INSERT INTO t TABLE x";
}

my @garbage = ('SELECT bifang.remove_garbage()') x 2;
my @to_parquet = map { "SELECT bifang.$_" } "roll('t')", "commit('t')", "offload('t')", "optimize('t')", "expire('t', '0')";
my @life = (insert(0, 'files', 3), "SELECT bifang.settle('t')", insert(2, 'files', 3), insert(3, 'files', 1100), insert(4, 'wal', 1100),
	"SELECT bifang.commit('t')", insert(6, 'files', 2),
	"WITH d AS (INSERT INTO done VALUES (7)), x AS (DELETE FROM twin WHERE s < '2') DELETE FROM t WHERE s < '2'",
	@to_parquet[ 0 .. 2 ], $garbage[0], @to_parquet[ 3, 4 ], @garbage);
my $differences = 'SELECT count(*) FROM ((TABLE t EXCEPT ALL TABLE twin) UNION ALL (TABLE twin EXCEPT ALL TABLE t)) x';
my $create = q{
	CREATE FOREIGN TABLE t (i int, s text) SERVER lake OPTIONS (key_column 's');
	SELECT bifang.set_property('t', 'write.metadata.previous-versions-max', '1');};

$node->safe_psql('postgres', "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw
	OPTIONS (${places}log_storage 'files');
	CREATE TABLE twin (i int, s text); CREATE TABLE done (i int); $create");

# Returns where the fault was, and the steps that were acknowledged; nothing if there are not so many calls.
sub live_with_fault
{
	my ($kind, $n, $sync) = @_;

	truncate "$dir/calls", 0;
	append_to_file("$dir/fault", "$n $faults{$kind}{errno}");
	my (undef, $out) = outcome($node, "SET synchronous_commit = $sync;\n" . join('', map { "$life[$_];\n\\echo step $_ :ERROR\n" } 0 .. $#life),
		on_error_stop => 0);
	unlink "$dir/fault";
	my ($where) = slurp_file("$dir/calls") =~ /^\d+ fault (.*)$/m or return;
	if ($faults{$kind}{errno} == 0)
	{
		select undef, undef, undef, 0.005 while -e $node->data_dir . '/postmaster.pid';
		$node->{_pid} = undef;
		lose_power($node, $dir, (0, 0.5, 0.5, 0.9)[ rand 4 ]) if $kind eq 'power';
		start_forgetful($node, $dir);
	}
	return ($where =~ s/\Q$root\E//r, $out =~ /^step (\d+) false$/mg);
}

# The bytes of an Avro file's blocks: behind each sync marker two numbers, then deflate.
sub avro_records
{
	my $bytes = slurp_file(shift);
	my $sync = substr $bytes, -16;
	my (undef, @blocks) = split /\Q$sync\E/, $bytes;
	my $records = '';

	for my $block (@blocks)
	{
		$block =~ s/^([\x80-\xff]*[\x00-\x7f]){2}//;
		Compress::Raw::Zlib::Inflate->new(-WindowBits => -15, -AppendOutput => 1)->inflate($block, $records);
	}
	return $records;
}

# What is wrong, in words.
sub verdict
{
	my ($may_lose, @acknowledged) = @_;
	my $quietly = join '', map { "$_ \\g /dev/null\n" } insert(98, 'files', 100), insert(99, 'wal', 1), @to_parquet, @garbage;

	# Outside of the data directory, an empty directory without a marker may be anybody's, and stays.
	rmdir for glob "$root/live/5/*";
	my (undef, $out, $err) = outcome($node, qq{
		SELECT 'done ' || i FROM done ORDER BY i;
		SELECT 'wrong: rows' WHERE ($differences) > 0;
		SELECT 'wrong: ' || c FROM bifang.check('t') c WHERE severity <> 'notice';
		$quietly
		SELECT 'wrong: rows of the next run' WHERE ($differences) > 0;
		SELECT 'wrong: ' || c FROM bifang.check() c;
		SELECT 'wrong: ' || m FROM bifang.manifest('t') m WHERE form <> 'parquet';
		SELECT metadata_location, pg_read_file(substr(metadata_location, 8)) FROM bifang.iceberg_tables;
		SELECT file FROM bifang.files('t') UNION ALL SELECT offload_path FROM bifang.ledger;});
	my @wrong = ($err || (), $out =~ /^wrong: (.*)$/mg);
	my $done = join '', map { "$_ " } $out =~ /^done (\d+)$/mg;
	my @branches;
	my $told = join '', map { "$_ " } grep { $life[$_] =~ /INTO done/ } @acknowledged;

	while ($out =~ m{^file://([^|]+)/metadata/[^|]+[|].*"bifang.private-branch":[ ]?"([1-9]\d*)"}gmx)
	{
		push @branches, "$1/_bifang/_$2.branch.json";
	}
	$out .= join q{}, map { $_ . slurp_file($_) } @branches;
	$out .= join '', map { avro_records($_) } $out =~ m{"manifest-list": ?"(?:file://)?([^"]+)"}g;
	push @wrong, "steps $done of $told" unless $may_lose ? index($told, $done) == 0 : $told eq $done;
	find({ no_chdir => 1, wanted => sub {
		my $name = substr $_, length $root;

		push @wrong, "left: $name" if $name =~ m{^/live/\d+/} || (-f && $name !~ m{/(_table|_committed)$} && index($out, $name) < 0);
	} }, $root);
	push @wrong, 'rows without the cache' if $is_embedded && $node->safe_psql('postgres', "\\! rm -r '$root'/*\n$differences") ne '0';
	return join "\n", @wrong;
}

my $trials = 0;
for my $kind (split ' ', $ENV{BIFANG_FAULTS} // 'EIO ENOSPC kill power')
{
	my $stride = $ENV{BIFANG_FAULT_STRIDE} || $faults{$kind}{stride};
	my ($n, $where, @acknowledged) = ($ENV{BIFANG_FAULT_FROM} || 1 + int(rand($stride)), 'somewhere');

	for (; defined $where; $n += $stride)
	{
		for my $sync ($stride == 1 ? qw(on off) : (qw(on off))[ $trials % 2 ])
		{
			($where, @acknowledged) = live_with_fault($kind, $n, $sync);
			is(verdict($sync eq 'off' && $faults{$kind}{errno} == 0, @acknowledged), '', "$kind at call $n, synchronous_commit $sync: $where")
				if defined $where;
			$node->safe_psql('postgres', "SELECT bifang.drop_table('lake', 'public', 't', purge => true); DROP FOREIGN TABLE t;
				DELETE FROM twin; DELETE FROM done; $garbage[0]; $create" . (++$trials % 50 == 0 ? 'VACUUM' : ''));
		}
	}
	cmp_ok($n, '>', 50, "$kind: calls are seen");
}
$node->stop;
done_testing();
