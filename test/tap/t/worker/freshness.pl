# With the worker on its defaults, other engines see a row within 90 seconds. The ages that are set win.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $node = new_lake('freshness', fsync => 'off');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }

# The rows that other engines see.
sub in_main
{
	my ($table) = @_;

	return sql("BEGIN; SET LOCAL bifang.ref = 'main'; SELECT count(*) FROM $table; COMMIT");
}

sub lag
{
	my ($table, $columns) = @_;

	return sql("SELECT $columns FROM bifang.lag WHERE table_name = '$table'");
}

sub notices { my ($sql) = @_; return (outcome($node, $sql))[2]; }

like(notices('CREATE FOREIGN TABLE by_hand (i int) SERVER lake'), qr/no\ background\ worker\ runs.*bifang[.]worker/sx, 'CREATE says that no worker runs');
unlike(notices(q{CREATE FOREIGN TABLE no_worker (i int) SERVER lake OPTIONS (worker 'off')}), qr/background/x, 'unless none is wanted');
is(lag('by_hand', 'worker') . q{, } . lag('no_worker', 'worker'), 'not running, off', 'so does bifang.lag');

sql('INSERT INTO by_hand SELECT generate_series(1, 5)');
is(lag('by_hand', 'uncommitted_rows, unpublished_rows, unpublished_age > $$0$$'), '5|5|t', 'new rows are unpublished');
like(notices(q{SELECT bifang.optimize('by_hand')}), qr/uncommitted\ rows.*:\ 5\n.*bifang[.]flush/sx, 'optimize tells of the rows that it leaves');
sql(q{SELECT bifang.commit('by_hand'); INSERT INTO by_hand VALUES (6)});
is(lag('by_hand', 'uncommitted_rows, unpublished_rows, unpublished_age > age'), '1|6|t', 'committed rows are unpublished, too');
sql('UPDATE by_hand SET i = 10 WHERE i = 1; DELETE FROM by_hand WHERE i = 2');
is(sql(q{SET bifang.job_size_max = '1kB'; SELECT rows FROM bifang.flush('by_hand'); RESET bifang.job_size_max}), 5, 'flush writes all rows');
is(sql(q{BEGIN; SET LOCAL bifang.ref = 'main'; SELECT array_agg(i ORDER BY i) FROM by_hand; COMMIT}), '{3,4,5,6,10}', 'and main has them');
is(lag('by_hand', 'unpublished_rows, unpublished_age IS NULL'), '0|t', 'nothing is unpublished');
sql('DELETE FROM by_hand WHERE i > 5');
is(lag('by_hand', 'unpublished_rows, unpublished_age > $$0$$'), '2|t', 'deleted rows are unpublished, too');
sql(q{SELECT bifang.flush('by_hand')});
is(sql(q{SELECT snapshot_id IS NULL, rows FROM bifang.flush('by_hand')}), 't|0', 'a second flush does nothing');
is(notices(q{SELECT bifang.optimize('by_hand')}), q{}, 'and optimize has nothing to tell');

sql(q{SET client_min_messages = warning;
	CREATE FOREIGN TABLE slow (i int) SERVER lake OPTIONS (freshness '600');
	CREATE FOREIGN TABLE late_commit (i int) SERVER lake OPTIONS (commit_age '200');
	CREATE FOREIGN TABLE late_optimize (i int) SERVER lake OPTIONS (commit_age '20', optimize_age '400', freshness '10')});
$clock->start_worker;
is(lag('by_hand', 'worker'), 'running', 'the worker is seen');
unlike(notices('CREATE FOREIGN TABLE quiet (i int) SERVER lake'), qr/background/x, 'CREATE says nothing of it');

my @tables = qw(quiet late_commit late_optimize slow no_worker);
my %seen_after;
sql("SELECT bifang.flush('$_') FROM (SELECT) once; INSERT INTO $_ VALUES (1)") for @tables;
for (my $seconds = 10; $seconds <= 700; $seconds += 10)
{
	$clock->pass_time(10);
	$seen_after{$_} //= lag($_, 'unpublished_rows') == 0 ? $seconds : undef for @tables;
}
ok($seen_after{quiet} > 30 && $seen_after{quiet} <= 70, 'by default after a minute');
ok($seen_after{slow} > 500 && $seen_after{slow} <= 610, 'option freshness sets the delay');
ok($seen_after{late_commit} > 150 && $seen_after{late_commit} <= 210, 'commit_age wins over it');
ok($seen_after{late_optimize} > 350 && $seen_after{late_optimize} <= 440, 'so does optimize_age');
is($seen_after{no_worker}, undef, 'a table without the worker waits');
is(in_main('quiet'), 1, 'the row is in main');

sql('DELETE FROM quiet');
$clock->pass_time(70);
is(in_main('quiet'), 0, 'a delete is published as soon');
is(sql('SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL'), q{}, 'no job has failed');
$clock->finish;
done_testing();
