# An engine's CREATE OR REPLACE TABLE without rows removes main. The rows that main had do not come back from the log.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'");
my $flush = q{SELECT bifang.flush('t');};
my $sync = q{SELECT bifang.sync('t');};

sub flushed { add(); return ours($flush); }

sub replace
{
	ours('DELETE FROM twin WHERE i IN (' . theirs(q{SELECT string_agg(i::text, ',') FROM t}) . ')');
	return $peer->update('t', { action => 'remove-snapshot-ref', 'ref-name' => 'main' });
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

my $head = $peer->metadata('t')->{'current-snapshot-id'};
$peer->update('t', { action => 'remove-snapshot-ref', 'ref-name' => 'main' });
ours($sync);
$peer->update('t', { action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $head });
agrees('a rollback takes the replacement back', 1);

done_testing();
