# Four sessions upsert, update and delete overlapping keys at random, beside the worker and through crashes.
# ROUNDS sets the number of crashes.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $here = $INC{'Lake.pm'} =~ s{/[^/]*$}{}r;
my $node = new_lake('keys_random', fsync => 'off', 'bifang.worker' => 'on', 'bifang.worker_naptime' => '1s',
	'bifang.worker_launch_interval' => '1s', deadlock_timeout => '50ms', log_statement => 'none', options => q{freshness '1'});

sub sql { return $node->safe_psql('postgres', $_[0]); }

# Runs until the server is killed, which happens after so many commits and a flush of the worker.
sub round
{
	my ($commits) = @_;
	my $flushes = q{(SELECT max(ended_at) FROM bifang.work WHERE kind = 'flush' AND failures = 0)};
	my $start = sql('SELECT now()');
	my ($out, $err) = ('', '');
	my $run = IPC::Run::start([ 'pgbench', '-n', '-c', 4, '-T', 3600, '-f', "$here/keys_workload.pgbench", $node->connstr('postgres') ],
		'>', \$out, '2>', \$err);

	sql('SELECT pg_stat_reset()');
	ok($node->poll_query_until('postgres', qq{
		SELECT sum(n_tup_upd) > $commits AND $flushes > '$start'
			OR now() > timestamptz '$start' + '2 s' AND (SELECT count(*) < 4 FROM pg_stat_activity WHERE application_name LIKE '%random.pl' AND pid <> pg_backend_pid())
		FROM pg_stat_user_tables WHERE relname LIKE '%twin'}), 'the sessions and the worker get on');
	crash($node);
	$run->finish;
	return join "\n", grep { /ERROR/ } split /\n/, $err;
}

sql(slurp_file("$here/keys_workload.sql"));
for my $round (1 .. $ENV{ROUNDS} || 2)
{
	is(round(1500), '', "round $round: no step has failed");
	is(sql(q{SELECT compare('flat'), compare('parts')}), '|', '... and after kill -9 the tables equal their twins');
}

# The worker has nothing to flush or to rewrite, and no earlier compaction to pause after.
sql('ALTER SYSTEM SET bifang.worker = off');
$node->restart;
sql(qq{SELECT bifang.flush('$_'); SELECT bifang.optimize('$_', rewrite => 'all')}) for qw(flat parts);
sql('DELETE FROM bifang.key_run; DELETE FROM bifang.work; ALTER SYSTEM RESET bifang.worker; SELECT pg_reload_conf()');
ok($node->poll_query_until('postgres', 'SELECT count(DISTINCT table_id) = 2 FROM bifang.key_run'), 'the worker indexes files that have no run');
sql(q{ALTER SERVER lake OPTIONS (ADD worker 'off'); SELECT bifang.flush('flat'); SELECT bifang.flush('parts')});
for my $t (qw(flat parts))
{
	is(sql("SELECT count(*) FROM ((TABLE ${t}_main EXCEPT ALL TABLE ${t}_twin) UNION ALL (TABLE ${t}_twin EXCEPT ALL TABLE ${t}_main)) x"),
		0, "$t: after a flush, branch main equals the twin");
	is(sql("SELECT string_agg(what, '; ') FROM bifang.check('$t') WHERE severity = 'error'"), '', '... and check finds nothing');
}
is(sql(q{SELECT string_agg(error, '; ') FROM bifang.job WHERE error !~ 'deadlock'}), '', 'no job has failed');

done_testing();
