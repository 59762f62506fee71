# The worker's optimize beside UPDATE and DELETE: statements do not wait for it, and neither an open transaction nor a stream of
# updates keeps new rows out of Parquet.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('worker_updates', fsync => 'off', 'bifang.worker' => 'on', 'bifang.worker_naptime' => '1s',
	'bifang.worker_launch_interval' => '1s', options => q{worker 'off', commit_age '1', optimize_age '1'});
my $same = '0 lost, 0 invented; 0 lost, 0 invented';

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub both { return join '', map { sprintf "$_[0];", $_ } qw(t twin); }
sub insert { return sql('BEGIN;' . both("INSERT INTO %s SELECT $_[0], g FROM generate_series(1, 100) g") . 'COMMIT'); }
sub worker { return sql("ALTER SERVER lake OPTIONS (SET worker '$_[0]')"); }
sub becomes { return ok($node->poll_query_until('postgres', $_[0]), $_[1]); }

sql(q{CREATE FOREIGN TABLE tiers (w int, i int, tier text OPTIONS (meta 'tier')) SERVER lake OPTIONS (table 't', worker 'off')});
sub in_parquet { return "SELECT count(*) > 0 AND bool_and(tier = 'parquet') FROM tiers WHERE $_[0]"; }

# A lock on the catalog's row stops the job for good, just before it commits.
my $other = $node->background_psql('postgres');
$other->set_query_timer_restart;
insert(1);
sql(q{SELECT bifang.commit('t')});
$other->query_safe(q{BEGIN; SELECT FROM bifang.iceberg_tables WHERE table_name = 't' FOR UPDATE});
worker('on');
becomes(q{SELECT count(*) = 1 FROM pg_stat_activity WHERE query LIKE 'bifang: optimize%' AND wait_event_type = 'Lock'}, 'optimize is under way');
is((outcome($node, 'BEGIN;' . both('UPDATE %s SET n = 1 WHERE i = 1') . 'COMMIT'))[0], 0, 'an UPDATE does not wait for its end');
$other->query_safe('COMMIT');
becomes(in_parquet('true'), 'the job is done');
unlike(slurp_file($node->logfile), qr/gave way/, 'without a second attempt');

# A transaction with one snapshot needs its rows to stay in place.
$other->query_safe('BEGIN ISOLATION LEVEL REPEATABLE READ;' . both('UPDATE %s SET n = 5 WHERE i = 5'));
insert(6);
$node->wait_for_log(qr/of table \S+ gave way/);
$other->query_safe(both('UPDATE %s SET n = 6 WHERE i = 6') . 'COMMIT');
becomes(in_parquet('true'), 'the job gives way to REPEATABLE READ, and is done later');
sql('BEGIN;' . both('DELETE FROM %s WHERE w = 6') . 'COMMIT');

# An open transaction has changed a row of a data file and one of a logical file.
worker('off');
insert(2);
sql(q{SELECT bifang.commit('t'), bifang.roll('t')});
my $position = sql(q{SELECT bifang.position('t')});
$other->query_safe('BEGIN;' . both('UPDATE %s SET n = 2 WHERE i = 2') . both('DELETE FROM %s WHERE w = 2 AND i = 3'));
insert(3);
worker('on');
becomes(in_parquet('w = 3'), 'new rows become Parquet beside an open transaction');
is(sql(q{SELECT count(*) FROM tiers WHERE w = 2 AND tier = 'parquet'}), 100, 'also those of the ledger that it has changed');
$other->query_safe(both('UPDATE %s SET n = 3 WHERE i = 4') . 'COMMIT');
is(differences($node), $same, 'its changes count, also of rows that have moved meanwhile');
becomes(in_parquet('true'), 'and all rows follow when it has ended');
is(differences($node), $same, 'each of them once');
is(sql(qq{CREATE FOREIGN TABLE feed (w int, change text OPTIONS (meta 'change')) SERVER lake OPTIONS (table 't', changes_since '$position');
	SELECT count(*) FILTER (WHERE change = 'insert'), count(*) FILTER (WHERE change = 'delete'), count(*) FROM feed}), '100|1|111',
	'the change feed has them all');

# Transactions of several statements overlap, so that there is never a moment without one.
sql('CREATE TABLE stop ()');
my @streams = map {
	start_script($node, qq{DO \$\$ BEGIN
		WHILE NOT EXISTS (SELECT FROM stop) LOOP
			${\ both("UPDATE %s SET n = coalesce(n, 0) + 1 WHERE w = 1 AND i = $_")} PERFORM pg_sleep(0.03);
			${\ both("UPDATE %s SET n = coalesce(n, 0) + 1 WHERE w = 2 AND i = $_")} COMMIT;
		END LOOP; END \$\$;})
} 10 .. 12;
becomes('SELECT count(*) = 3 FROM twin WHERE w = 1 AND i >= 10 AND n > 2', 'updates keep coming');
for my $w (4, 5)
{
	insert($w);
	becomes(in_parquet("w = $w"), 'new rows become Parquet under a stream of updates');
}
# No moment is without a running statement, and each takes longer than the worker queues at first.
push @streams, map {
	start_script($node, qq{DO \$\$ BEGIN
		PERFORM pg_sleep(0.3 * ($_ - 20));
		WHILE NOT EXISTS (SELECT FROM stop) LOOP
			UPDATE t SET n = n WHERE w = 1 AND i = $_ AND pg_sleep(0.9 + 0 * (w + i)) IS NOT NULL; COMMIT;
		END LOOP; END \$\$;})
} 20 .. 22;
becomes(q{SELECT count(*) = 3 FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND query LIKE '%0.9%'}, 'slow updates overlap');
insert(7);
becomes(in_parquet('w = 7'), 'new rows become Parquet under those too');
sql('INSERT INTO stop DEFAULT VALUES');
is(join('', map { finish_script($_) } @streams), '', 'no update has failed');
is(differences($node) . troubles($node), $same, 'and none is lost');
is(sql('SELECT count(*) FROM bifang.job WHERE error IS NOT NULL'), 0, 'no job counts as failed');

$other->quit;
done_testing();
