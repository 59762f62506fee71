# Several changes follow their rows at once: pending, undelivered and uncommitted ones, TRUNCATE, and equal rows.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake qw(start_script finish_script);
use Outside;
use RestCatalog;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $peer = RestCatalog->new($warehouse);
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'", undef, fsync => 'off');
my $flush = q{SELECT bifang.flush('t');};
my $sync = q{SELECT bifang.sync('t');};
my $compact = q{SELECT bifang.optimize('t', rewrite => 'all');};
my $n_tables = 0;

sub insert { return "INSERT INTO %s SELECT unnest(ARRAY[$_[0]]), 'row'"; }
sub delete_one { return both("DELETE FROM %1\$s WHERE ctid = (SELECT ctid FROM %1\$s WHERE i = $_[0] LIMIT 1)"); }

# A new table t without a key, and with a file for each list of numbers.
sub new_table
{
	my $create = "DROP FOREIGN TABLE t; CREATE FOREIGN TABLE t (i int, s text) SERVER cat OPTIONS (table 't${\ ++$n_tables }');";

	ours("TRUNCATE twin; $create" . join q{}, map { both(insert($_)) . $flush } @_);
	return theirs($create);
}

sub they_change
{
	theirs(sprintf($_[0], 't') . "; $flush");
	return ours(sprintf $_[0], 'twin');
}

sub files
{
	my @files;

	find(sub { push @files, $File::Find::name if -f }, $warehouse);
	return @files;
}

# Returns the new files.
sub undeliverable
{
	my %old = map { $_ => 1 } files();

	$peer->faults(('^POST => refuse 403') x 9);
	said($_[0]) =~ /^[^\n]*WARNING:\ +the\ transaction\ has\ committed/x or die "no warning: $_[0]\n";
	$peer->faults;
	return grep { !$old{$_} } files();
}

# ---- a commit whose rows the other engine has deleted too ----

for my $what (qw(rebased withdrawn))
{
	new_table('1, 2', '3, 4');
	my @orphans = undeliverable(delete_one(1) . $flush);
	ours(delete_one(3));
	theirs("DELETE FROM t WHERE i = 3; $compact");
	push @orphans, undeliverable($flush);
	unlink @orphans if $what eq 'withdrawn';
	they_change(insert(9));
	agrees("a $what snapshot keeps its deletes behind a commit that had nothing left to delete");
	said($sync . $flush);
	agrees('... and delivers them', 1);
}

# ---- several versions of a key in withdrawn snapshots ----

my $keyed = q{DROP FOREIGN TABLE t; CREATE FOREIGN TABLE t (i int, s text) SERVER cat OPTIONS (table 'keyed', primary_key 'i', on_conflict 'update');};
ours("TRUNCATE twin; $keyed" . both(insert('1, 2')) . $flush . both(insert(3)) . $flush);
theirs($keyed);
my @lost = map { undeliverable("INSERT INTO t VALUES (1, '$_'); UPDATE twin SET s = '$_' WHERE i = 1; $flush") } qw(a b c);
theirs($compact);
unlink @lost;
agrees('of the versions of a key in a new file and in the log, only the last one stays');
said($sync . $flush);
agrees('... also in the catalog', 1);

# ---- TRUNCATE ----

new_table('1, 2', '3, 4');
for my $first (delete_one(1), both('TRUNCATE %s'))
{
	ours($first);
	they_change(insert(5));
	theirs($compact);
	ours(both('TRUNCATE %s'));
	they_change(insert('1, 9'));
	agrees('TRUNCATE takes no displaced row a second time');
	theirs($compact);
	agrees('... nor after another compaction');
	ours($flush);
	agrees('... nor when it is published', 1);
}

# ---- equal rows ----

for my $case ([ '2, 3', q{} ], [ '2, 3', $flush ], [ 5, q{} ])
{
	my ($deleted, $then) = @{$case};

	new_table('1, 2', '3, 4');
	undeliverable(delete_one(1) . $flush);
	theirs($compact);
	they_change(insert('1, 5, 6'));
	$then ? undeliverable(delete_one(1) . $then) : ours(delete_one(1));
	they_change("DELETE FROM %s WHERE i IN ($deleted)");
	is(theirs(q{SELECT rewritten FROM bifang.optimize('t', rewrite => 'due')}), 1, 'the other engine rewrites one of two files with equal rows');
	agrees('... and an undelivered delete leaves to a later one the row that it has taken');
	ours($sync . $flush);
	agrees('... also in the catalog', 1);
}

# ---- parallel queries ----

new_table('1, 2', '3, 4');
undeliverable(delete_one(1) . $flush);
ours(delete_one(3));
theirs($compact);
my $parallel = join q{}, map { "SET $_ = 0;" } qw(parallel_setup_cost parallel_tuple_cost min_parallel_table_scan_size parallel_leader_participation);
my $force = ours(q{SELECT name FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query')});
is(ours("$parallel SET $force = on; PREPARE total AS SELECT sum(i) FROM t; EXECUTE total; EXECUTE total"), "6\n6", 'a parallel query may be the first to ask the catalog');
unlike(ours("SET $force = on; SET max_parallel_workers_per_gather = 1; EXPLAIN TABLE t"), qr/Single\ Copy/x, 'a worker does not ask the catalog by itself');
ours($sync . $flush);

# ---- a key that is updated on both sides of a rewrite ----

# The worker stays off, because beside it the second statement can succeed at its first try.
theirs(q{ALTER SERVER cat OPTIONS (ADD worker 'off')});
ours(q{ALTER SERVER cat OPTIONS (ADD worker 'off')});
$node->append_conf('postgresql.conf', "bifang.worker = on\nbifang.worker_naptime = 1\nbifang.worker_freshness = 1");
$node->restart;
$keyed =~ s/'keyed'/'met'/x;
ours($keyed . sprintf(insert('1, 2'), 't') . "; $flush");
theirs($keyed);
my $open = $node->background_psql('postgres');
for my $second (q{UPDATE t SET s = s || '+' WHERE i = 1}, q{INSERT INTO t VALUES (1) ON CONFLICT (i) DO UPDATE SET s = t.s || '+'})
{
	$open->query_safe(q{BEGIN; UPDATE t SET s = 'first' WHERE i = 1});
	theirs($compact);
	my $run = start_script($node, $second);
	$node->poll_query_until('postgres', q{SELECT count(*) > 0 FROM pg_locks WHERE NOT granted AND locktype = 'transactionid'}) or die "nobody waits\n";
	$open->query_safe('COMMIT');
	like(join(q{}, finish_script($run)), qr/could\ not\ serialize/x, "the key is not taken for a duplicate: $second");
	is(ours("$second; SELECT s FROM t WHERE i = 1"), 'first+', '... and the next try succeeds');
	ours($flush);
}
$open->quit;

# ---- an open transaction, whose row the worker moves ----

new_table('1, 2');
ours(both(insert('3, 4')));
$open = $node->background_psql('postgres');
$open->query_safe('BEGIN;' . both(q{UPDATE %s SET s = 'open' WHERE i = 3}));
ours(q{ALTER SERVER cat OPTIONS (DROP worker)});
$node->poll_query_until('other', 'SELECT count(*) = 4 FROM t') or die "the worker does not flush\n";
theirs($compact . q{SET bifang.garbage_grace = 0; SELECT bifang.expire('t', '0'); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()});
like(said(q{UPDATE t SET s = 'twice' WHERE i = 3}), qr/could\ not\ serialize.*rewritten/sx, 'a row that an open transaction has taken in the log is not taken again');
$open->query_safe('COMMIT');
$open->quit;
agrees('... and its change follows the row through both moves');

done_testing();
