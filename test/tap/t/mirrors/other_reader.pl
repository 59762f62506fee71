# Another reader, such as a former primary, advances a remote slot between its check and the start of the stream.
use strict;
use warnings;
use Test::More;
use Lake;
use Mirrors qw(source_of);

my $lake = new_lake('other_reader', fsync => 'off', client_min_messages => 'error');
my ($source, $arguments) = source_of($lake, 'remote');
my $ingest = q{SELECT FROM bifang.ingest_schema('copy');};

sub app { return $source->safe_psql('postgres', $_[0]) }

app('SET ROLE app; CREATE TABLE shop.r (i int PRIMARY KEY)');
$lake->safe_psql('postgres', "SELECT bifang.mirror_schema($arguments); $ingest");

# With the slot at the mirrors' position, the check opens no stream. The lock stops the ingest just after it.
my $position = $lake->safe_psql('postgres', 'SELECT applied_lsn FROM bifang.schema_mirror');
$source->poll_query_until('postgres', 'SELECT NOT active FROM pg_replication_slots');
app("SELECT pg_replication_slot_advance(slot_name, '$position') FROM pg_replication_slots; INSERT INTO shop.r VALUES (1)");
$lake->safe_psql('postgres', q{BEGIN; LOCK bifang.identity; PREPARE TRANSACTION 'stop'});
my $run = start_script($lake, $ingest);
$lake->poll_query_until('postgres', 'SELECT count(*) > 0 FROM pg_locks WHERE NOT granted');
app(q{SELECT pg_replication_slot_advance(slot_name, pg_current_wal_flush_lsn()) FROM pg_replication_slots});
$lake->safe_psql('postgres', q{COMMIT PREPARED 'stop'});
finish_script($run);
ok($lake->log_contains('another reader has advanced'), 'the stream finds the gap');
is($lake->safe_psql('postgres', "$ingest TABLE copy.r"), 1, 'and the next ingest copies the table');
done_testing();
