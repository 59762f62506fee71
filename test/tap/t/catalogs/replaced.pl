# An engine's CREATE OR REPLACE TABLE without rows removes main. The rows that main had do not come back from the log.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'");
my $flush = q{SELECT bifang.flush('t');};
my $sync = q{SELECT bifang.sync('t');};

sub head { my ($table) = @_; return $peer->metadata($table // 't')->{'current-snapshot-id'}; }
sub remove_main { my ($table) = @_; return $peer->update($table // 't', { action => 'remove-snapshot-ref', 'ref-name' => 'main' }); }

sub set_main
{
	my ($id, $table) = @_;

	return $peer->update($table // 't', { action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $id });
}

sub flushed { add(); return ours($flush); }

sub replace
{
	ours('DELETE FROM twin WHERE i IN (' . theirs(q{SELECT string_agg(i::text, ',') FROM t}) . ')');
	return remove_main();
}

flushed();
add();
replace();
agrees('only the rows that were not flushed are left');
ours($sync . q{SELECT bifang.roll('t'), bifang.commit('t')});
agrees('... also after a commit to the lake');
ours($flush);
agrees('... and they alone are flushed', 1);

replace();
ours($sync);
add('them');
agrees("the other engine's next snapshot does not bring the rows back", 1);

flushed();
add();
$peer->faults('^POST => refuse 403');
said($flush);
isnt(undelivered(), 0, 'a flush waits for its delivery');
replace();
agrees('its rows outlast a replacement');
ours($sync);
agrees('... and are delivered', 1);

ours(qq{SELECT bifang.roll('t'); $flush SELECT bifang.expire('t', '0'); SELECT bifang.expire('t', '0')});
is(ours('SELECT count(*) FROM bifang.ledger WHERE NOT released'), 0, 'ledgers are released');
flushed();
replace();
agrees('a table with released ledgers is replaced');
flushed();
agrees('... and written again', 1);

my $head = head();
remove_main();
ours($sync);
set_main($head);
agrees('a rollback takes the replacement back', 1);

ours(both(q{UPDATE %s SET s = 'new'}) . $flush);
remove_main();
for my $meanwhile ($sync, "INSERT INTO t VALUES (0); $flush")
{
	ours($meanwhile);
	my $replaced = head();
	set_main($head);
	like(said('SELECT FROM t'), qr/which[ ]lacks[ ]the[ ]deletes[ ]and[ ]updates/x, 'a rollback past a replacement and an UPDATE stops queries');
	$replaced == -1 ? remove_main() : set_main($replaced);
}

flushed();
add();
my $rows = ours('SELECT count(*) FROM t');
my $old = $node->background_psql('postgres');
$old->query_safe('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
ours($flush);
remove_main();
is($old->query_safe('SELECT count(*) FROM t'), $rows, 'a snapshot from before a flush and a replacement sees all its rows');
$old->quit;

ours(q{CREATE FOREIGN TABLE k (i int NOT NULL) SERVER cat OPTIONS (primary_key 'i'); INSERT INTO k VALUES (1); SELECT bifang.flush('k')});
$head = head('k');
remove_main('k');
ours(q{SELECT bifang.sync('k'); INSERT INTO k VALUES (1)});
set_main($head, 'k');
like(said('SELECT FROM k'), qr/keys[ ]may[ ]have[ ]been[ ]used[ ]again/x, 'a key that was used again does not come back unnoticed');

done_testing();
