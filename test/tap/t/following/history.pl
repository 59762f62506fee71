# What another engine's snapshots tell of a row with a pending delete: deleted, inserted again, updated or replaced.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $options = "catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'";
start_outside($options, undef, fsync => 'off');
my $flush = q{SELECT bifang.flush('t');};
my $compact = q{SELECT bifang.optimize('t', rewrite => 'all');};
my $rows = q{SELECT string_agg(i || s, ' ' ORDER BY i, s) FROM t;};
my ($n_tables, $n_servers) = (0, 0);

sub new_table
{
	my ($is_keyed) = @_;
	my $create = "DROP FOREIGN TABLE t; CREATE FOREIGN TABLE t (i int, s text) SERVER cat OPTIONS (table 't${\ ++$n_tables }'" . ($is_keyed ? q{, primary_key 'i');} : ');');

	ours($create . q{INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c');} . $flush);
	return theirs($create);
}

# Commits the other database's statement as an engine that is not this extension would, and with `is_update` in one snapshot.
# That database then gets a new local copy.
sub as_spark
{
	my ($sql, $is_update) = @_;
	my $head = $peer->metadata("t$n_tables")->{'current-snapshot-id'};

	theirs($sql);
	my $m = $peer->metadata("t$n_tables");
	my %new = (%{ $m->{snapshots}[-1] }, 'snapshot-id' => $m->{'last-sequence-number'} + 1, 'sequence-number' => $m->{'last-sequence-number'} + 1, 'parent-snapshot-id' => $head);
	$new{summary} = $is_update ? { operation => 'overwrite', 'added-records' => '1', 'added-delete-files' => '1' } : { operation => $new{summary}{operation} };
	set_head(\%new);
	$n_servers++;
	return theirs(qq{DROP FOREIGN TABLE t; CREATE SERVER cat$n_servers FOREIGN DATA WRAPPER bifang_fdw OPTIONS ($options);
		CREATE FOREIGN TABLE t (i int, s text) SERVER cat$n_servers OPTIONS (table 't$n_tables')});
}

sub set_head
{
	my ($snapshot) = @_;
	return $peer->update("t$n_tables", { action => 'add-snapshot', snapshot => $snapshot },
		{ action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $snapshot->{'snapshot-id'} });
}

for my $is_keyed (1, 0)
{
	my $kind = $is_keyed ? 'with a key' : 'without a key';

	new_table($is_keyed);
	ours('DELETE FROM t WHERE i IN (1, 2)');
	as_spark("DELETE FROM t WHERE i = 2; $flush");
	as_spark("INSERT INTO t VALUES (2, 'b'); $flush");
	is(ours($rows), '2b 3c', "$kind: a row that is deleted on both sides and inserted again stays");
	theirs($compact);
	ours($flush);
	is(theirs($rows), '2b 3c', '... also after a compaction');

	new_table($is_keyed);
	ours('DELETE FROM t WHERE i = 2');
	as_spark("DELETE FROM t WHERE i = 2; $flush");
	as_spark("UPDATE t SET s = 's' WHERE i = 1; $flush", 'as an update');
	is(ours($rows), '1s 3c', "$kind: an update of another row does not turn two deletes into a conflict");
	ours('DELETE FROM t WHERE i = 3');
	as_spark("UPDATE t SET s = 's' WHERE i = 3; $flush", 'as an update');
	like(said(q{SELECT bifang.sync('t')}), qr/conflicts\ with\ its\ catalog/x, '... while one of the deleted row is a conflict, which sync finds');
}

new_table(0);
ours(q{DELETE FROM t WHERE i = 2; UPDATE t SET s = 'u' WHERE i = 3});
theirs("TRUNCATE t; INSERT INTO t VALUES (2, 'b'); $flush");
my $m = $peer->metadata("t$n_tables");
my %replacement = (%{ $m->{snapshots}[-1] }, 'snapshot-id' => 7, 'sequence-number' => $m->{'last-sequence-number'} + 1,
	summary => { operation => 'overwrite', 'added-records' => '1', 'total-records' => '1' });
delete $replacement{'parent-snapshot-id'};
set_head(\%replacement);
is(ours($rows), '2b 3u', 'the rows of a replaced table are new ones, and rows of the log stay');

$peer->faults('^POST => refuse 403');
said($flush);
ours($flush);
is(undelivered(), 0, 'a flush without new rows delivers the one before it');

done_testing();
