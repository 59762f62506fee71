# A simulated week of one insert a second, with the worker and the table on their defaults: make bench-week.
# The clock is set forward a minute at a time, after 60 single-row transactions. Garbage is removed once an hour instead of every
# ten minutes, which only leaves more on disk. WEEK_DAYS makes the run shorter or longer.
use strict;
use warnings;
use File::Find;
use List::Util qw(max);
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $days = $ENV{WEEK_DAYS} // 7;
my $node = new_lake('week', fsync => 'off', log_statement => 'none', 'bifang.worker_garbage_interval' => '1h', autovacuum => 'off');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }

sub metadata_bytes
{
	my $bytes = 0;

	find(sub { $bytes += 512 * ((stat)[12] // 0) if $File::Find::dir =~ m{/metadata$}x }, $node->data_dir . '/base');
	return $bytes;
}

sql(q{DROP FOREIGN TABLE p;
	CREATE PROCEDURE minute(m int) LANGUAGE plpgsql AS $$BEGIN
		FOR s IN 0 .. 59 LOOP INSERT INTO t VALUES (m, s, s / 7.0, md5(m || ' ' || s), now()); COMMIT; END LOOP; END$$});
$clock->start_worker;

my (@commit_ms, $files, $bytes);
for my $day (1 .. $days)
{
	my @minute_ms;

	for my $minute (($day - 1) * 1440 .. $day * 1440 - 1)
	{
		my $before;

		sql("CALL minute($minute)");
		$before = $clock->worker_seconds;
		$clock->pass_time(60);
		push @minute_ms, 1000 * ($clock->worker_seconds - $before);
		$files = max($files // 0, sql(q{SELECT count(*) FROM bifang.files('t')})) if $minute % 7 == 0;
		# Autovacuum sleeps by a clock that is not set forward.
		sql('VACUUM bifang.tail, bifang.iceberg_tables, bifang.work, bifang.ledger, bifang.append, bifang.garbage') if $minute % 20 == 0;
		$bytes = max($bytes // 0, metadata_bytes()) if $minute % 360 == 359;
	}
	# The median minute has one flush and one look at the table.
	push @commit_ms, (sort { $a <=> $b } @minute_ms)[ @minute_ms / 2 ];
	diag sprintf 'day %d: %.1f ms of CPU a flush, %d snapshots, at most %d data files and %d MB of metadata', $day, $commit_ms[-1],
		sql(q{SELECT count(*) FROM bifang.snapshots('t')}), $files, $bytes / 1e6;
}
my ($flushes, $amplification) = split /[|]/x, sql(q{SELECT count(*) FILTER (WHERE kind = 'optimize'),
	round(sum(rows) / sum(rows) FILTER (WHERE kind = 'optimize'), 2) FROM bifang.jobs WHERE kind IN ('optimize', 'compact')});
diag sprintf '%d flushes; the last day costs %.2f times the first; a row is written as Parquet %.2f times', $flushes,
	$commit_ms[-1] / $commit_ms[0], $amplification;

cmp_ok($bytes, '<', 1e9, 'metadata stays below 1 GB');
cmp_ok($files, '<=', 200, 'at most 200 data files');
cmp_ok($amplification, '<=', 4, 'write amplification');
is(sql('SELECT count(*), count(DISTINCT (w, i)) FROM t'), join(q{|}, (86_400 * $days) x 2), 'each row once');
is(sql('SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL'), q{}, 'no job has failed');
$clock->finish;
done_testing();
