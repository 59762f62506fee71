# Pending and undelivered deletes follow their rows through another engine's rewrites, whose inputs are gone at once.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Outside;
use RestCatalog;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $peer = RestCatalog->new($warehouse);
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'", undef, fsync => 'off');
my $flush = q{SELECT bifang.flush('t');};
my $sync = q{SELECT bifang.sync('t');};
my $compact = q{SELECT bifang.optimize('t', rewrite => 'all');};
my $n_tables = 0;

sub head { return $peer->metadata("t$n_tables")->{'current-snapshot-id'}; }
sub set_main { return $peer->update("t$n_tables", { action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $_[0] }); }
sub problem { return ours(q{SELECT problem FROM bifang.lag WHERE foreign_table = 't'::regclass}); }

# The other engine expires all snapshots but the newest, and removes their files.
sub expire
{
	return theirs(q{SET bifang.garbage_grace = 0; SELECT bifang.expire('t', '0'); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()});
}

sub undeliverable
{
	$peer->faults('^POST => refuse 403');
	said($_[0]) =~ /^[^\n]*WARNING:\ +the\ transaction\ has\ committed/x or die "no warning: $_[0]\n";
	return;
}

# A new table t with the rows 1 to 30 in three files, and 31 in a fourth. Without a key, the rows from 25 on are there twice.
sub new_table
{
	my ($is_keyed, $version) = @_;
	my $options = "table 't${\ ++$n_tables }'" . ($is_keyed ? q{, primary_key 'i', on_conflict 'update'} : q{});
	my $create = "DROP FOREIGN TABLE t; CREATE FOREIGN TABLE t (i int, s text) SERVER cat OPTIONS ($options";

	ours("TRUNCATE twin; $create);" . ($version == 3 ? q{SELECT bifang.set_property('t', 'format-version', '3');} : q{})
		. join q{}, map { both("INSERT INTO %s SELECT g, 'row' FROM generate_series($_) g") . $flush } '1, 10', '11, 20', '21, 30', '31, 31', $is_keyed ? () : '25, 30');
	return theirs("$create)");
}

ours('CREATE SEQUENCE turn');
for my $kind ([ 'by key', 1, 2 ], [ 'by values', 0, 2 ], [ 'by row id', 0, 3 ])
{
	my ($how, $is_keyed, $version) = @{$kind};
	my $upsert = $is_keyed ? sub { "INSERT INTO t VALUES ($_[0], 'upserted'); UPDATE twin SET s = 'upserted' WHERE i = $_[0];" } : sub { q{} };

	new_table($is_keyed, $version);
	ours(both(q{UPDATE %s SET s = 'new' WHERE i IN (1, 25)}) . both('DELETE FROM %s WHERE i IN (2, 31)') . $upsert->(11));
	ours(both(q{DELETE FROM %s WHERE CASE WHEN i = 26 THEN nextval('turn') %% 2 = 0 END})) if !$is_keyed;
	theirs($compact);
	expire();
	agrees("$how: pending changes follow a compaction");
	is(ours('SELECT count(*) FROM t WHERE i = 2'), 0, '... also for a look-up');
	ours(both('DELETE FROM %s WHERE i IN (3, 26)') . $upsert->(1) . ($is_keyed ? both(q{INSERT INTO %s VALUES (2, 'back')}) : q{}));
	theirs("DELETE FROM t WHERE i = 4; $compact");
	ours('DELETE FROM twin WHERE i = 4');
	expire();
	agrees('... and a second one, which deletes another row');
	ours($flush);
	agrees('... and are published at the new places', 1);

	undeliverable(both(q{UPDATE %s SET s = 'late' WHERE i = 5}) . both('DELETE FROM %s WHERE i = 6') . $upsert->(12) . $flush);
	theirs($compact);
	expire();
	agrees("$how: undelivered changes follow a compaction");
	undeliverable(both('DELETE FROM %s WHERE i IN (5, 7)') . $flush);
	theirs($compact);
	expire();
	agrees('... and a second one');
	ours($sync . $flush);
	agrees('... and are delivered', 1);

	for my $step ([ pending => \&ours, q{} ], [ undelivered => \&undeliverable, $flush ])
	{
		for my $then ($flush, $compact)
		{
			my $i = ours('SELECT min(i) FROM twin');

			$step->[1]->(both("DELETE FROM %s WHERE i = $i") . $step->[2]);
			theirs("DELETE FROM t WHERE i = $i; $then");
			ours($sync . $flush);
		}
		agrees("$how: a $step->[0] delete of a row that the other engine deletes too is no conflict", 1);
	}

	ours(both('TRUNCATE %s'));
	theirs("INSERT INTO t VALUES (50, 'theirs'); $flush $compact");
	expire();
	ours(q{INSERT INTO twin VALUES (50, 'theirs')});
	agrees("$how: TRUNCATE follows a compaction that mixes in new rows");
	ours($flush);
	agrees('... and is published', 1);
}

# ---- a standby, and the change feed ----

new_table(1, 2);
$node->backup('copy');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'copy', has_streaming => 1);
$standby->start;
ours(q{CREATE FOREIGN TABLE feed (i int, s text, change text OPTIONS (meta 'change')) SERVER cat OPTIONS (table 't4')});
my $changes = sprintf q{SET bifang.changes_since = '%s'; SELECT string_agg(change || i, ' ' ORDER BY i) FROM feed}, ours(q{SELECT bifang.position('t')});
undeliverable(both('DELETE FROM %s WHERE i = 1') . $flush);
ours(both('DELETE FROM %s WHERE i = 12'));
theirs($compact);
$node->wait_for_catchup($standby);
is($standby->safe_psql('postgres', 'SELECT count(*), sum(i) FROM t'), ours('SELECT count(*), sum(i) FROM twin'), 'a standby follows the rows by itself');
$standby->stop;
is(ours($changes), 'delete1 delete12', 'the change feed tells of each row once');
ours($sync . $flush);
is(ours($changes), 'delete1 delete12', '... also after the delivery');

# ---- transactions on both sides of a compaction ----

my $open = $node->background_psql('postgres');
$open->query_safe('BEGIN; DELETE FROM t WHERE i = 2; SELECT FROM t WHERE i = 5 FOR UPDATE; SELECT FROM t WHERE i = 6 FOR SHARE');
theirs($compact);
like(said(q{UPDATE t SET s = 'twice' WHERE i = 2}), qr/could\ not\ serialize.*rewritten/sx, 'a row that an open transaction has taken in the old file is not taken again');
is(join(q{ }, map { said($_) =~ /could\ not\ serialize/x ? 'refused' : 'done' } 'DELETE FROM t WHERE i = 5', 'SELECT FROM t WHERE i = 2 FOR SHARE',
			'SELECT FROM t WHERE i = 6 FOR UPDATE', 'SELECT FROM t WHERE i = 6 FOR SHARE'),
	'refused refused refused done', '... and its locks hold');
ours(both(q{UPDATE %s SET s = 'other' WHERE i = 3}) . 'DELETE FROM twin WHERE i = 2');
$open->query_safe('COMMIT');
$open->quit;
agrees('... and other rows are');

# ---- rollbacks ----

ours($flush);
my $before = head();
theirs($compact);
ours(both(q{UPDATE %s SET s = 'compacted' WHERE i = 4}));
set_main($before);
agrees('a change follows its row back when the compaction is rolled back');
ours($flush);
$before = head();
ours(both(q{INSERT INTO %s VALUES (40, 'a'), (41, 'b')}) . $flush . both('DELETE FROM %s WHERE i = 40'));
set_main($before);
agrees('... and into the log when the flush is');
ours($flush);
agrees('... where it is published', 1);

# ---- real conflicts ----

is(problem(), q{}, 'monitoring shows no conflict so far');
for my $case ([ 'an UPDATE', q{UPDATE t SET s = 'ours' WHERE i = 20} ], [ 'an upsert', q{INSERT INTO t VALUES (21, 'ours')} ], [ 'a DELETE', 'DELETE FROM t WHERE i = 22' ])
{
	my ($i) = $case->[1] =~ /(\d+)/x;

	ours($case->[1]);
	theirs("UPDATE t SET s = 'theirs' WHERE i = $i; $flush $compact");
	like(said('SELECT FROM t'), qr/conflicts\ with\ its\ catalog.*one\ of\ those\ rows\ too/x, "$case->[0] of a row that the other engine has updated is a conflict");
	like(problem(), qr/^it\ conflicts\ with\ its\ catalog:\ snapshot/x, '... which monitoring shows');
	theirs($compact);
	expire();
	like(said('SELECT FROM t'), qr/conflicts\ with\ its\ catalog/x, '... and which outlasts the expiry of its traces');
	said(q{SELECT bifang.sync('t', discard => 'conflicts')});
	is(said('SELECT FROM t') . problem(), q{}, '... until it is resolved');
	ours("DELETE FROM t WHERE i = $i; $flush");
}

done_testing();
