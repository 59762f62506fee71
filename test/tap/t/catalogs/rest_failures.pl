# Exactly once across PostgreSQL and a REST catalog: lost answers, crashes, conflicts and refusals.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Outside;
use RestCatalog;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $peer = RestCatalog->new($warehouse);
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true', catalog_timeout '180'");
my $flush = q{SELECT bifang.flush('t');};
my $sync = q{SELECT bifang.sync('t');};
my $accept = q{SELECT bifang.sync('t', discard => 'conflicts');};
my $compact = q{SELECT bifang.optimize('t', rewrite => 'all');};
my $garbage = q{SET bifang.garbage_grace = 0; SELECT bifang.expire('t', '0'); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage();};

sub head { return $peer->metadata('t')->{'current-snapshot-id'}; }
sub set_main { return $peer->update('t', { action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $_[0] }); }
sub posts { return scalar grep { /^POST/ } $peer->requests; }

# Commits here, and the catalog does not hear of it.
sub undeliverable
{
	$peer->faults('^POST => refuse 403');
	said($_[0]) =~ /^[^\n]*WARNING: +the transaction has committed/ or die "no warning: $_[0]";
	return;
}

# ---- answers that say nothing, or the wrong thing ----

add();
ours($flush);
for my $fault ('drop', 'lose', 'delay', 'apply 503', 'apply 409', 'apply 400', 'refuse 500', 'bare 502')
{
	add();
	$peer->faults("add-snapshot => $fault");
	ours($flush);
	agrees("a commit meets \"$fault\"", 1);
}
for my $case ([ 'tables$ => apply 503', 'CREATE FOREIGN TABLE m (i int) SERVER cat OPTIONS (managed \'true\')' ],
	[ 'add-schema => drop', 'ALTER FOREIGN TABLE m ADD j int' ], [ 'rename => drop', 'ALTER FOREIGN TABLE m RENAME TO n' ], [ 'DELETE => drop', 'DROP FOREIGN TABLE n' ])
{
	$peer->faults($case->[0]);
	ours($case->[1]);
	is(undelivered() . $peer->lines('faults'), '00', "the lost answer to \"$case->[1]\" is harmless");
}

add();
$peer->faults('add-snapshot => lose', 'add-snapshot => lose', 'add-snapshot => delay');
like(said($flush), qr/WARNING.*has not confirmed the commit/, 'an outcome that stays unknown is a warning');
like(ours('SELECT error FROM bifang.undelivered'), qr/has not confirmed/, '... and is shown');
my @files = glob "$warehouse/*/*/*";
ours($garbage);
is_deeply([ glob "$warehouse/*/*/*" ], \@files, '... and nothing is deleted meanwhile');
$peer->update('t', { action => 'set-properties', updates => { late => 'yes' } });
agrees('the request arrives late');
add('them');
theirs(q{SELECT bifang.expire('t', '0')});
ours($sync);
agrees('... and is found although its snapshot has expired', 1);

for my $fault ('hang', 'apply hang')
{
	add();
	ours(both('DELETE FROM %s WHERE i = (SELECT min(i) FROM twin)'));
	$peer->faults("add-snapshot => $fault");
	my $run = start_script($node, $flush);
	$peer->await_faults;
	crash($node);
	finish_script($run);
	add('them');
	agrees("kill -9 at \"$fault\"");
	ours($sync);
	agrees('... and delivery afterwards', 1);
}

# ---- the catalog is down ----

ours(q{CREATE FOREIGN TABLE m (i int) SERVER cat OPTIONS (managed 'true')});
$peer->modes('down');
add();
ours(q{SELECT bifang.commit('t'), bifang.roll('t'), bifang.offload('t')});
like(said('SELECT FROM t'), qr/catalog of server "cat"/, 'with the catalog down INSERT goes on, and a query fails');
like(said('DROP FOREIGN TABLE m'), qr/^[^\n]*WARNING/, '... and DROP works');
$peer->modes;
ours("$flush SELECT bifang.sync_server('cat')");
agrees('... and all is delivered later', 1);

# ---- other engines come first ----

for my $mode ('409', '400')
{
	$peer->modes($mode);
	add();
	ours(both(q{UPDATE %s SET s = 'u' || s WHERE i = (SELECT min(i) FROM twin)}));
	$peer->faults('add-snapshot => refuse 403');
	said($flush);
	my $position = ours(q{SELECT bifang.position('t')});
	add('them');
	agrees("a query rebases undelivered commits");
	ours($sync);
	agrees('... and so does delivery', 1);
	like(said("SET bifang.changes_since = '$position'; SELECT FROM t"), qr/was rebased/, '... which a position of that time notices');
	add();
	$peer->faults('add-snapshot => refuse 403');
	said($flush);
	theirs(q{INSERT INTO t VALUES (-1, 'late')});
	$peer->faults('add-snapshot => lose', 'add-snapshot => lose', 'add-snapshot => delay');
	$node->psql('other', $flush);
	ours(qq{INSERT INTO twin VALUES (-1, 'late'); $sync});
	agrees("a conflict that arrives as $mode is retried", 1);
}
$peer->modes;

undeliverable($compact);
theirs(qq{DELETE FROM t WHERE i = -1; $flush});
ours("DELETE FROM twin WHERE i = -1; $sync");
agrees("our compaction gives way to another engine's delete", 1);

# ---- commits that would lose or double rows ----

ours(both('DELETE FROM %s WHERE i = 20'));
theirs(qq{DELETE FROM t WHERE i = 19; $flush});
ours('DELETE FROM twin WHERE i = 19');
agrees("another engine may delete other rows of a file with pending deletes");
ours($flush);
ours(both(q{UPDATE %s SET s = 'ours' WHERE i = 18}));
my $before = head();
theirs(qq{UPDATE t SET s = 'theirs' WHERE i = 18; $flush});
like(said($_), qr/conflicts with its catalog: snapshot \d+ \(delete\).*HINT.*bifang.sync/s, "its update of the same row stops \"$_\"") for 'SELECT FROM t', $flush;
add();
set_main($before);
theirs(q{SELECT bifang.sync('t', discard => 'conflicts'); DELETE FROM t WHERE s = 'theirs'});
ours($flush);
agrees('... until it is rolled back', 1);

ours(q{UPDATE t SET s = 'ours' WHERE i = 21});
theirs(qq{UPDATE t SET s = 'theirs' WHERE i = 21; $flush});
like(said('SELECT FROM t'), qr/snapshot \d+ \(delete\) changed data files/, 'two updates of one row stop queries');
ours(qq{$accept DELETE FROM t WHERE s = 'theirs'; UPDATE twin SET s = 'ours' WHERE i = 21; $flush});
agrees('... until bifang.sync() accepts both', 1);

$before = head();
ours(both(q{UPDATE %s SET s = 'again' WHERE i = 21}) . $flush);
my $updated = head();
set_main($before);
like(said('SELECT FROM t'), qr/main was set to snapshot $before, which lacks the deletes and updates/, 'a rollback past an UPDATE stops queries');
set_main($updated);
agrees('... until it is undone', 1);

undeliverable("UPDATE t SET s = 'ours' WHERE i = 22; $flush");
theirs(qq{DELETE FROM t WHERE i = 22; $flush});
like(said($_), qr/snapshot \d+ \(delete\) changed data files/, "a delete of a row whose update is not delivered stops \"$_\"") for 'SELECT FROM t', $sync;
like(said($accept), qr/1 undelivered change .* is discarded/, '... and accepting it is a warning');
ours(q{UPDATE twin SET s = 'ours' WHERE i = 22});
agrees('... after which the new row stays', 1);

$before = head();
add();
ours($flush);
my $ours = $peer->metadata('t')->{snapshots}[-1];
set_main($before);
agrees('after a rollback our rows are read from the log');
$peer->update('t', { action => 'add-snapshot', snapshot => { %$ours, 'snapshot-id' => 7, 'sequence-number' => 9000,
	summary => { operation => 'append', 'source-snapshot-id' => "$ours->{'snapshot-id'}" } } });
set_main(7);
like(said('SELECT FROM t'), qr/snapshot 7 is a copy of snapshot/, 'a cherry-pick of them stops queries');
set_main($before);
ours($flush);
agrees('... and they are written again', 1);

undeliverable('ALTER FOREIGN TABLE t ADD ours int');
theirs('ALTER FOREIGN TABLE t ADD theirs text');
like(said('SELECT FROM t'), qr/the catalog has schema 1, which conflicts/, 'two new columns with one field id stop queries');
said($accept);
ours(q{BEGIN; SET LOCAL bifang.create_on_ddl = off; ALTER FOREIGN TABLE t DROP ours; COMMIT});
agrees('... until theirs is accepted', 1);

# ---- a copy of the cluster ----

add();
$node->backup('copy');
my $copy = PostgreSQL::Test::Cluster->new('copy');
$copy->init_from_backup($node, 'copy', has_streaming => 1);
$copy->start;
add('them');
is($copy->safe_psql('postgres', 'SELECT count(*) FROM t'), ours('SELECT count(*) FROM twin'), "a standby sees another engine's commit");
$node->wait_for_catchup($copy);
$copy->promote;
ours($flush);
is($copy->safe_psql('postgres', 'SELECT count(*) FROM t'), ours('SELECT count(*) FROM twin'), "a promoted copy leaves out the original's commit");
$copy->stop;

# ---- catalogs with rules of their own ----

$peer->modes('unity');
add();
ours($flush);
agrees('Unity takes appends', 1);
posts();
like(said("DELETE FROM t WHERE i = 23; $flush"), qr/refuses the commit.*Position deletes are not supported/, '... and its refusal of deletes is repeated');
is(posts(), 1, '... without a retry');
said(q{SELECT bifang.sync('t', discard => 'all')});
agrees('... until they are discarded', 1);

$peer->modes('nessie');
add();
ours("SELECT bifang.roll('t'); $flush");
add('them');
add();
$peer->faults('add-snapshot => drop', '^GET.*tables/t$ => lose');
ours(both('DELETE FROM %s WHERE i = 24') . "$flush $garbage");
add('them');
agrees('Nessie shows one snapshot only', 1);
$peer->faults('set-properties => refuse 409');
posts();
like(said(q{SELECT bifang.set_property('t', 'a', 'b')}), qr/refuses the commit.*409/, 'a 409 without a change of the table is a refusal');
is(posts(), 1, '... and is not retried');

$peer->modes('s3tables');
ours(q{SELECT bifang.sync('t'); CREATE FOREIGN TABLE s (i int) SERVER cat; CREATE FOREIGN TABLE u (i int) SERVER cat; SELECT bifang.drop_table('cat', 'public', 's', purge => true)});
like(said(q{SELECT bifang.drop_table('cat', 'public', 'u')}), qr/refuses the drop.*with purge enabled/, 'S3 Tables drops only with purge');

# ---- the worker ----

$peer->modes;
add();
undeliverable($flush);
add();
$node->append_conf('postgresql.conf', "bifang.worker = on\nbifang.worker_naptime = 1\nbifang.worker_freshness = 1");
$node->restart;
ok($node->poll_query_until('other', 'SELECT count(*) = ' . ours('SELECT count(*) FROM twin') . ' FROM t'), 'the worker delivers old and new commits');
ok($node->poll_query_until('postgres', 'SELECT count(*) = 0 FROM bifang.undelivered'), '... and the drop');

ours(q{CREATE SERVER own FOREIGN DATA WRAPPER bifang_fdw; CREATE FOREIGN TABLE local (i int) SERVER own;}
	. join q{}, map { "CREATE FOREIGN TABLE t$_ (i int) SERVER cat;" } 1 .. 5);
$node->safe_psql('other', 'DROP EXTENSION bifang_fdw CASCADE');
ours(q{ALTER SERVER cat OPTIONS (SET catalog_timeout '1')});
$node->restart;    # A job that has begun with the long timeout would keep the server from being probed.
my $log_size = -s $node->logfile;
$peer->faults(('tables/t => hang') x 100);
ours(join q{}, map { "INSERT INTO t$_ VALUES (1);" } 1 .. 5);
$node->wait_for_log(qr/maintenance that needs server "cat" pauses/, $log_size);
ours('INSERT INTO local VALUES (1)');
ok($node->poll_query_until('postgres', q{SELECT count(*) > 0 FROM bifang.job WHERE table_name = 'local' AND kind = 'optimize'}), 'other tables go on while a catalog hangs');
my $waits = () = slurp_file($node->logfile, $log_size) =~ /ERROR: +no answer from the REST catalog at 127/g;
my $pauses = () = slurp_file($node->logfile, $log_size) =~ /server "cat" pauses/g;
ok($waits > 0 && $waits <= $pauses + 4, '... and after the first jobs, one timeout stands for all of its tables');
my $logged = join ', ', map { /^(\S+ \S+ \S+) .*server "cat" pauses for (\d+) / ? "(timestamptz '$1', $2)" : () } split /\n/, slurp_file($node->logfile, $log_size);
is(ours(qq{SELECT count(*) FROM (SELECT seconds, lead(at) OVER (ORDER BY at) - at AS apart FROM (VALUES $logged) p (at, seconds)) x
	WHERE apart < seconds * interval '1 s'}), 0, '... because the catalog is not asked during a pause');

done_testing();
