# A day of rows that trickle in, looked after by the background worker with its usual settings, under a clock that is set forward.
# Only history is short, so that a day shows where things settle: DAY_KEEP hours of snapshots, DAY_GRACE of garbage.
# DAY_HOURS, DAY_STEP (seconds from insert to insert) and DAY_ROWS (of each) make it longer and finer: make bench-day.
use strict;
use warnings;
use File::Find;
use List::Util qw(max);
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my %day = (HOURS => 24, STEP => 900, ROWS => 50, KEEP => 2, GRACE => 1);
$day{$_} = $ENV{"DAY_$_"} // $day{$_} for keys %day;

my $node = new_lake('day', fsync => 'off', autovacuum => 'off', log_statement => 'none', 'bifang.garbage_grace' => "$day{GRACE}h");
my $clock = Clock->new($node);
sub sql { return $clock->sql(@_); }

sql(qq{SELECT bifang.set_property('t', 'history.expire.max-snapshot-age-ms', ($day{KEEP} * 3600000::bigint)::text),
	bifang.set_property('t', 'write.metadata.previous-versions-max', '10')});
$clock->start_worker;

my @names = qw(files manifests snapshots ledgers tail_rows live_bytes offload_files offload_bytes metadata_files metadata_bytes newest_metadata);
sub figures
{
	my %f = map { $_ => 0 } @names;

	@f{qw(files manifests snapshots ledgers tail_rows live_bytes newest_metadata)} = split /\|/, sql(q{
		SELECT (SELECT count(*) FROM bifang.files('t')), (SELECT count(*) FROM bifang.manifests('t')), (SELECT count(*) FROM bifang.snapshots('t')),
			(SELECT count(*) FROM bifang.ledger), (SELECT count(*) FROM bifang.tail), (SELECT sum(live_bytes) FROM bifang.lag),
			(SELECT (pg_stat_file(replace(metadata_location, 'file://', ''))).size FROM bifang.tables WHERE table_name = 't')});
	find(sub { if (-f && $File::Find::dir =~ m{/_?(offload|metadata)$}) { $f{"$1_files"}++; $f{"$1_bytes"} += -s _; } }, $node->data_dir . '/base');
	return \%f;
}

# The most of each figure, in each quarter of the time.
my @most;
my $steps = $day{HOURS} * 3600 / $day{STEP};
for my $step (0 .. $steps - 1)
{
	sql("WITH new AS (INSERT INTO twin SELECT $step, g, g / 7.0, md5($step || ' ' || g), now() FROM generate_series(1, $day{ROWS}) g RETURNING *) INSERT INTO t TABLE new");
	my $f = figures();
	my $quarter = $most[ 4 * $step / $steps ] //= {};
	$quarter->{$_} = max($quarter->{$_} // 0, $f->{$_}) for @names;
	$clock->pass_time($day{STEP});
}
for my $name (@names)
{
	note sprintf('%-16s' . ' %10d' x 4, $name, map { $_->{$name} } @most);
	# Small files gather until it pays to merge them, each with a manifest.
	my $bound = $name =~ /^(files|manifests)$/ ? 64 : 1.4 * $most[1]{$name};
	cmp_ok($most[3]{$name}, '<=', $bound, "$name are bounded");
}
my ($by_rows, $by_bytes) = split /\|/, sql(q{SELECT round(sum(rows) / sum(rows) FILTER (WHERE kind = 'optimize'), 2),
	round(sum(bytes) / (SELECT sum(bytes) FROM bifang.jobs WHERE kind = 'offload'), 2) FROM bifang.jobs WHERE kind IN ('optimize', 'compact')});
note "a row was written as Parquet $by_rows times; bytes of Parquet for each of offload files: $by_bytes";
cmp_ok($by_rows, '<=', $steps <= 100 ? 2 : 4, 'write amplification');
is(differences($node), '0 lost, 0 invented; 0 lost, 0 invented', 'all rows');

# Nothing more comes.
$clock->pass_time(3600 * (24 + $day{KEEP} + $day{GRACE})) for 1 .. 12;
my $f = figures();
note join ', ', map { "$_ $f->{$_}" } @names;
is("@$f{qw(snapshots ledgers tail_rows live_bytes offload_files)}", '2 1 0 0 0', 'at rest nothing is left of the log');
cmp_ok($f->{files}, '<=', 3, 'small files are merged');
is(scalar(() = glob($node->data_dir . '/base/*/pgsql_tmp.bifang/*/data/*')), $f->{files}, 'and gone');
is(sql('SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL'), '', 'no job has failed');
is(differences($node), '0 lost, 0 invented; 0 lost, 0 invented', 'all rows');
is(troubles($node), '', 'check agrees');
$clock->finish;
done_testing();
