# Row locks hold while the worker moves the rows: no update is lost, and no job of a queue is done twice.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('row_locks', fsync => 'off', log_statement => 'none', 'bifang.worker' => 'on', 'bifang.worker_naptime' => '1s',
	'bifang.worker_launch_interval' => '1s', options => q{freshness '1'});

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub becomes { my ($sql) = @_; return $node->poll_query_until('postgres', $sql) || BAIL_OUT("never true: $sql"); }
sub published { return becomes(q{SELECT unpublished_rows = 0 FROM bifang.lag WHERE table_name = 'jobs'}); }

sql(q{ALTER SERVER lake OPTIONS (ADD worker 'off'); CREATE FOREIGN TABLE jobs (id int, who int) SERVER lake OPTIONS (partition_by 'bucket(3, id)');
	INSERT INTO jobs SELECT generate_series(1, 200)});
my $holder = $node->background_psql('postgres');
my $unlocked = 'SELECT count(*), min(id) FROM (SELECT id FROM jobs FOR %s SKIP LOCKED) j';

# The cursor stays open after its last row, as a driver's portal does with the extended protocol.
$holder->query_safe(q{BEGIN; SELECT FROM jobs WHERE id <= 10 FOR UPDATE;
	DECLARE shared CURSOR FOR SELECT FROM jobs WHERE id <= 30 FOR SHARE; MOVE 20 shared; MOVE 20 shared});
sql(q{ALTER SERVER lake OPTIONS (DROP worker)});
published();
is(sql(sprintf $unlocked, 'UPDATE'), '170|31', 'the worker has moved the rows beside their locks, which still hold');
is(sql(sprintf $unlocked, 'SHARE'), '190|11', '... each in its own mode');
$holder->query_safe('UPDATE jobs SET who = NULL WHERE id <= 30; COMMIT');
$holder->quit;
is(sql(sprintf $unlocked, 'UPDATE'), '200|1', 'they end with their transaction');
published();
is(sql('SELECT count(*) FROM bifang.row_lock'), '0', 'and the next job deletes their copies');

sql(q{CREATE FOREIGN TABLE item (id int, n int) SERVER lake OPTIONS (primary_key 'id'); INSERT INTO item VALUES (1, 0); CREATE TABLE done (id int)});
my $script = <<'SQL' x 50;
BEGIN;
SELECT n FROM item WHERE id = 1 FOR UPDATE \gset
UPDATE item SET n = :n + 1 WHERE id = 1;
COMMIT;
WITH taken AS (UPDATE jobs SET who = 1 WHERE id = (SELECT id FROM jobs WHERE who IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id)
	INSERT INTO done TABLE taken;
SELECT FROM pg_sleep(0.05);
SQL
is(join(q{}, map { (finish_script($_))[1] } map { start_script($node, $script) } 1 .. 4), q{}, 'four sessions read, lock and write without an error');
is(sql('SELECT n FROM item'), '200', 'no update is lost');
is(sql('SELECT count(*) = count(DISTINCT id) AND count(*) = (SELECT count(who) FROM jobs) AND count(*) > 190 FROM done'), 't', 'each job is done once');
$node->stop;
done_testing();
