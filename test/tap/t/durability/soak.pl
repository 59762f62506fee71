# Eight writers, the background worker and readers, with a kill -9 of the server at the end of each round. Readers compare the
# table with a journal that is written in the same transactions; after each crash it is compared with what clients were told.
# `make soak` is thirty rounds of a minute, and looks whether memory, descriptors and disk stay flat.
use strict;
use warnings;
use File::Find;
use List::Util qw(max sum0);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $minutes = $ENV{BIFANG_SOAK_MINUTES};
my ($rounds, $seconds) = $minutes ? ($minutes, 60) : (1, 2);
my $rate = $ENV{BIFANG_SOAK_RATE} || 5;    # transactions per second of each writer
my $seed = $ENV{BIFANG_SEED} || 20240229;
srand($seed);
note "seed $seed";

my $node = new_lake('soak', 'bifang.worker' => 'on', log_statement => 'none', shared_buffers => '8MB', jit => 'off',
	autovacuum_naptime => 10, max_parallel_workers_per_gather => 0, 'bifang.garbage_grace' => 5,
	map { ("bifang.worker_$_->[0]" => $_->[1]) } [ naptime => 1 ], [ launch_interval => 1 ], [ settle_age => 3 ], [ commit_age => 5 ],
		[ roll_age => 10 ], [ optimize_age => 10 ], [ expire_age => 5 ], [ garbage_interval => 5 ], [ history => 120 ]);
$node->safe_psql('postgres', q{
	CREATE TABLE journal (w int, i int, rows int, sum bigint);
	CREATE FUNCTION put(int, int, int) RETURNS text LANGUAGE sql AS $$
		WITH x AS (INSERT INTO t SELECT $1, $2, g, md5(g::text), now() FROM generate_series(1, $3) g RETURNING s)
		INSERT INTO journal SELECT $1, $2, count(*), sum(hashtext(s)) FROM x RETURNING 'put ' || w || ' ' || i $$;
	CREATE VIEW wrong AS SELECT count(*) FILTER (WHERE coalesce(t.rows, 0) < j.rows) || ' lost, ' ||
		count(*) FILTER (WHERE t.rows > coalesce(j.rows, 0)) || ' doubled, ' || count(*) FILTER (WHERE t.sum <> j.sum) || ' changed'
		FROM journal j FULL JOIN (SELECT w, i, count(*) AS rows, sum(hashtext(s)) FROM t GROUP BY w, i) t USING (w, i);
	SELECT bifang.set_property('t', 'history.expire.max-snapshot-age-ms', '10000'), bifang.set_property('t', 'write.metadata.previous-versions-max', '5');
});
my $right = '0 lost, 0 doubled, 0 changed';

sub writer
{
	my ($w) = @_;
	my $script = "\\set ON_ERROR_STOP 1\nSET bifang.log_storage = " . ($w % 2 ? 'wal' : 'files') . ";\n";

	for my $i (1 .. 2 * $rate * $seconds)
	{
		my $put = "SELECT put($w, $i, " . (rand() < 0.01 ? 300 : 1 + int(rand(5))) . ')';

		$script .= rand() < 0.05 ? "BEGIN; $put \\g /dev/null\nROLLBACK;\n" : "$put;\n\\echo ack $w $i\n";
		$script .= 'SELECT pg_sleep(' . sprintf('%.4f', rand(2 / $rate)) . ");\n";
	}
	return $script;
}

# Of the worker and the writers the largest; of the disk all that is not the rows' final form.
sub resources
{
	my @pids = split ' ', $node->safe_psql('postgres',
		"SELECT pid FROM pg_stat_activity WHERE backend_type = 'bifang worker' OR application_name = 'writer'");
	my %r = (
		memory_kb => max(0, map { (eval { slurp_file("/proc/$_/status") } // '') =~ /RssAnon:\s*(\d+)/ } @pids),
		descriptors => max(0, map { scalar(() = glob "/proc/$_/fd/*") } @pids),
		catalog_kb => $node->safe_psql('postgres',
			"SELECT sum(pg_total_relation_size(oid))::bigint / 1024 FROM pg_class WHERE relnamespace = 'bifang'::regnamespace AND relkind = 'r'"));

	no warnings 'File::Find';
	find({ no_chdir => 1, wanted => sub { return unless -f; $r{files}++; $r{disk_kb} += (-s _) >> 10 unless /\.parquet$/ } }, grep { -d } glob $node->data_dir . '/{bifang,base/*/*.bifang}');
	return \%r;
}

my @used;
for my $round (1 .. $rounds)
{
	my @writers = map { start_script($node, "SET application_name = writer;\n" . writer($round * 8 + $_)) } 0 .. 7;
	my @readers = map { start_script($node, "BEGIN ISOLATION LEVEL $_; SELECT pg_sleep(random() * $seconds / 4); TABLE wrong; COMMIT; SELECT pg_sleep($seconds / 4.0);\n" x 20) }
		'READ COMMITTED', 'REPEATABLE READ';

	sleep $seconds;
	push @used, resources();
	crash($node);
	my $said = join '', map { finish_script($_) } @writers, @readers;
	my @acknowledged = $said =~ /^ack (\d+ \d+)$/mg;
	my %journal = map { $_ => 1 } split /\n/, $node->safe_psql('postgres', "SELECT w || ' ' || i FROM journal WHERE w / 8 = $round");

	is(join("\n", grep { /ERROR/ || (/ lost, / && $_ ne $right) } split /\n/, $said), '', "round $round: nobody failed or read anything wrong");
	is(scalar(grep { !$journal{$_} } @acknowledged), 0, "round $round: all " . @acknowledged . ' acknowledged transactions are in the journal');
	is($node->safe_psql('postgres', "TABLE wrong; SELECT c FROM bifang.check('t') c WHERE severity <> 'notice';
		SELECT error FROM bifang.job WHERE error IS NOT NULL"), $right, "round $round: and in the table");
	note join ', ', map { "$_ $used[-1]{$_}" } sort keys %{ $used[-1] };
}
note $node->safe_psql('postgres', "SELECT form || ': ' || sum(rows) || ' rows' FROM bifang.manifest('t') GROUP BY form");
for my $what ($rounds >= 15 ? sort keys %{ $used[0] } : ())
{
	my $third = int($rounds / 3);
	my ($middle, $last) = map { sum0(map { $_->{$what} } @used[ $_ .. $_ + $third - 1 ]) / $third } $third, $rounds - $third;

	# What grows evenly has 1.67 times as much.
	cmp_ok($last, '<=', 1.3 * $middle, "$what is flat: $middle in the middle, $last at the end");
}
$node->stop;
done_testing();
