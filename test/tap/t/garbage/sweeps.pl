# The worker sweeps a table only when there is reason, spares the files of open transactions, and gives up on a silent store.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script store_requests);

my $url = start_store();
my $node = new_lake('sweeps', fsync => 'off', autovacuum => 'off', client_min_messages => 'error', max_prepared_transactions => 2,
	'bifang.garbage_grace' => 0, 'bifang.worker_naptime' => '1s', 'bifang.worker_garbage_interval' => '1s');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub becomes { my ($query, $what) = @_; return ok($node->poll_query_until('postgres', $query), $what) || diag(sql('TABLE bifang.work; TABLE bifang.garbage')); }
sub id_of { my ($table) = @_; return "(SELECT table_id FROM bifang.tables WHERE table_name = '$table')"; }
sub change { my ($table) = @_; return join q{}, map { "SELECT bifang.set_property('$table', 'round', '$_');" } 1 .. 4; }

sub two_runs
{
	for (1 .. 2)
	{
		my $now = sql('SELECT now()');
		$node->poll_query_until('postgres', "SELECT started_at > '$now' AND ended_at IS NOT NULL FROM bifang.work WHERE kind = 'garbage'") or die 'no run';
	}
	return;
}

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR PUBLIC SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE served (v int) SERVER s3; CREATE FOREIGN TABLE unserved (v int) SERVER s3 OPTIONS (worker 'off');
	CREATE FOREIGN TABLE busy (v int) SERVER lake}
	. join q{}, map { qq{; SELECT bifang.set_property('$_', 'write.metadata.previous-versions-max', '1');} . change($_) } qw(served unserved busy));

# A flush that stays open has files which nothing names.
my $dir = sql(q{SELECT metadata_location FROM bifang.tables WHERE table_name = 'busy'}) =~ s{^file://(.*)/metadata/.*}{$1}rx;
my $busy = 'FROM bifang.garbage WHERE table_id = ' . id_of('busy');
my $collect = 'SELECT bifang.remove_garbage();' x 3;
sql(q{INSERT INTO busy VALUES (1); BEGIN; SELECT bifang.flush('busy'); PREPARE TRANSACTION 'first'});
sql($collect);
is(sql("SELECT count(*) > 0 AND bool_and(cardinality(writers) = 1 AND bytes > 0) $busy"), 't', 'beside an open flush, files are only suspects');
sql(q{COMMIT PREPARED 'first'; INSERT INTO busy VALUES (2); BEGIN; SELECT bifang.flush('busy'); PREPARE TRANSACTION 'second'; SELECT bifang.remove_garbage()});
is(sql("SELECT count(*) > 0 AND bool_and(path ~ '(metadata|branch).json') $busy AND writers IS NULL"), 't', 'beside the next one, those that it did not name are garbage');
sql(q{COMMIT PREPARED 'second'; INSERT INTO busy VALUES (3); BEGIN; SELECT bifang.flush('busy'); PREPARE TRANSACTION 'third';} . $collect);
is(scalar(() = glob "$dir/metadata/00000-*"), 0, 'and are removed, although the table was never at rest');
is(sql(q{COMMIT PREPARED 'third'; SELECT sum(v) FROM busy; SELECT * FROM bifang.check('busy')}), 6, 'the flushes have lost nothing');

sql(change('served') . change('unserved') . 'SELECT bifang.remove_garbage(); UPDATE bifang.garbage SET table_id = 0, bytes = NULL');
start_worker($node);
my $settled = q{SELECT count(*) = 5 AND bool_and(waiting_since = 'infinity') AND NOT EXISTS (TABLE bifang.garbage) FROM bifang.sweep};
becomes($settled, 'the worker removes the garbage of all tables, also what an earlier release has queued');
is(sql(q{SELECT string_agg(table_name, ' ' ORDER BY table_name) FROM bifang.work JOIN bifang.tables USING (table_id) WHERE kind = 'sweep'}),
	'busy p served t', 'with a job for each table that it serves');

my $sweeps = q{SELECT string_agg(xmin::text, ' ') FROM bifang.sweep};
my $before = sql($sweeps);
store_requests();
two_runs();
is(join("\n", store_requests()), q{}, 'idle tables cost no request');
is(sql($sweeps), $before, 'and no sweep');

store_script('on 1000 list-type status 403 AccessDenied');
sql(change('served'));
becomes(q{SELECT count(*) > 0 FROM bifang.jobs WHERE kind = 'sweep' AND error ~ 'AccessDenied'}, 'a changed table is swept, and a refused listing is a failure');
store_script('clear');
becomes($settled . ' WHERE searched_at > (SELECT max(ended_at) FROM bifang.job WHERE error IS NOT NULL) OR table_id <> ' . id_of('served'), 'until it is over');

sql(q{ALTER SYSTEM SET bifang.garbage_grace = '3d'; SELECT pg_reload_conf()});
two_runs();
sql(change('served'));
store_requests();
becomes('SELECT swept_metadata = metadata_location FROM bifang.sweep JOIN bifang.tables USING (table_id) WHERE table_id = ' . id_of('served'), 'between two searches');
is((grep { /list-type/x } store_requests()), 0, 'a sweep only writes the commit marker');

stop_worker($node);
sql(q{ALTER SERVER s3 OPTIONS (SET store_timeout '1')});
store_script('on 1000 . hang');
my (undef, undef, $said) = outcome($node, "\\set VERBOSITY verbose\nSET client_min_messages = warning; SELECT bifang.remove_garbage()");
is(join(q{ }, $said =~ /WARNING:\s+(\w+)/gx), '08006', 'a silent server is asked for one table only');
done_testing();
