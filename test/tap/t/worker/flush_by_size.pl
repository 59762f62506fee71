# A table whose new rows reach bifang.worker_commit_size is flushed at once. No nap ends and no age is reached meanwhile.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

# With one worker, no other job can be in a flush's way.
my $node = new_lake('flush_by_size', fsync => 'off', 'bifang.worker_commit_size' => '1MB', 'bifang.log_compression' => 'none', 'bifang.max_workers' => 1,
	'bifang.worker_naptime' => '1h', 'bifang.worker_freshness' => '1d', 'bifang.worker_commit_age' => '1d', 'bifang.worker_roll_age' => '1d');
my $clock = Clock->new($node);
my $unpublished = q{SELECT unpublished_rows FROM bifang.lag WHERE table_name = 'busy'};

sub kilobytes { my ($n) = @_; return "INSERT INTO busy SELECT repeat('x', 1024) FROM generate_series(1, $n)"; }
sub is_flushed { my ($what) = @_; return ok($node->poll_query_until('postgres', $unpublished, '0'), $what); }

$clock->sql('SET client_min_messages = warning; CREATE TABLE busy (v text) USING bifang');
$clock->start_worker;

$clock->sql('BEGIN; ' . kilobytes(600));
$node->safe_psql('postgres', kilobytes(600));
$clock->sql('COMMIT');
is_flushed('the rows of two concurrent writers count together');
is($clock->sql('SELECT count(*) FROM bifang.ledgers'), 2, 'each had its own ledger');

$clock->sql(kilobytes(600));
$clock->pass_time(0);
is($clock->sql($unpublished), 600, 'fewer rows wait');
$clock->sql(kilobytes(600));
is_flushed('the next flush needs no pause');

$clock->sql('BEGIN; ' . kilobytes(1200) . q{; PREPARE TRANSACTION 'p'});
$clock->pass_time(0);
$clock->sql(q{COMMIT PREPARED 'p'});
$clock->pass_time(3600);
is_flushed('a prepared transaction is found after the nap');

is($clock->sql(q{SELECT string_agg(kind || ' ' || rows, ', ' ORDER BY job_id) FROM bifang.jobs WHERE kind IN ('commit', 'optimize')}),
	join(', ', ('commit 1200, optimize 1200') x 3), 'there was one flush each time');
$clock->finish;
done_testing();
