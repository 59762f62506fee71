# Mirrors, a feed and a table of an outside catalog, while the server that has them is replaced: by a standby, a backup and pg_upgrade.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of);
use Peer;
use RestCatalog;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $catalog = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $brokers = start_peer();
my %settings = (fsync => 'off', jit => 'off', log_statement => 'none', client_min_messages => 'error', 'bifang.worker' => 'on', max_worker_processes => 16,
	wal_keep_size => '256MB', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1, 'bifang.lease_timeout' => 4);
my $lake = new_lake('first', %settings, options => "warehouse '$dir/lake'", init => [ allows_streaming => 1 ]);
my $n_rows = 0;
my @frozen;

END { kill 'CONT', @frozen }

allow_mirrors($lake);
$lake->restart;
my ($source, $arguments) = source_of($lake, 'remote');

sub sql { return $lake->safe_psql('postgres', $_[0]) }
sub app { return $source->safe_psql('postgres', "SET ROLE app; $_[0]") }
sub list { return "(SELECT string_agg(i::text, ',' ORDER BY i) FROM $_[0])" }
sub slot_start { return sql(q{SELECT slot_start FROM bifang.schema_mirror WHERE target_schema = 'copy'}) }
sub on_source { return app('SELECT slot_name FROM pg_replication_slots; SELECT pubname FROM pg_publication') }
sub stops { return $_[0]->poll_query_until('postgres', q{SELECT error ~ 'belong to another database' FROM bifang.schema_mirror WHERE target_schema = 'copy'}) }

# The tables have no keys, so a change that is applied twice shows.
sub all_follow
{
	my ($title) = @_;

	$n_rows++;
	app("INSERT INTO shop.r VALUES ($n_rows)");
	sql(qq{INSERT INTO own.h VALUES ($n_rows); INSERT INTO outside VALUES ($n_rows); INSERT INTO raw VALUES ('{"i": $n_rows}')});
	my $expected = join q{|}, (join q{,}, 1 .. $n_rows) x 2, (sql('SELECT ' . list('own.h'))) x 3;

	$lake->poll_query_until('postgres', q{SELECT bool_and(state = 'held') FROM bifang.leases});
	sql(q{SELECT bifang.ingest('fed'); SELECT bifang.flush('outside')});
	return ok($lake->poll_query_until('postgres', 'SELECT ' . join(q{,}, map { list($_) } 'copy.r', 'ONLY fed', 'near.h', 'single', 'outside'), $expected), $title);
}

sub copy_of
{
	my ($name, @how) = @_;
	my $node = PostgreSQL::Test::Cluster->new($name);

	$lake->backup($name);
	$node->init_from_backup($lake, $name, @how);
	return $node;
}

sub freeze
{
	push @frozen, @_;
	return kill 'STOP', @_;
}

sub promote
{
	($lake) = @_;
	return $lake->promote;
}

peer('create fed 1');
app('CREATE TABLE shop.r (i int)');
sql(qq{CREATE SCHEMA own; CREATE TABLE own.h (i int); SELECT bifang.create_mirror('own.h', 'single', 'lake');
	SELECT bifang.mirror_schema('own', 'near', 'lake'); SELECT bifang.mirror_schema($arguments);
	CREATE SERVER cat FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $catalog->url }', warehouse '$dir/cat');
	CREATE USER MAPPING FOR postgres SERVER cat; CREATE FOREIGN TABLE outside (i int) SERVER cat;
	CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170');
	CREATE FOREIGN TABLE fed (i int) SERVER lake; CREATE FOREIGN TABLE raw (value bytea) SERVER k OPTIONS (topic 'fed');
	CREATE FOREIGN TABLE topic () INHERITS (fed) SERVER k OPTIONS (topic 'fed', feeds_parent 'true', value 'json')});
all_follow('on the first primary');
my ($objects, $start) = (on_source(), slot_start());

# ---- clones ----

my $clone = copy_of('clone');
$clone->start;
ok(stops($clone), "a clone's mirrors stop");
all_follow('beside a clone');
is($clone->safe_psql('postgres', q{SELECT FROM bifang.ingest('fed'); SELECT count(*) FROM ONLY fed}), $n_rows, 'which has offsets of its own');
$clone->safe_psql('postgres', 'INSERT INTO own.h VALUES (-1)');
ok($clone->poll_query_until('postgres', 'SELECT count(*) = 2 FROM single JOIN near.h USING (i)'), 'and mirrors its own tables');
$clone->safe_psql('postgres', 'DROP SCHEMA copy CASCADE');
$clone->stop;
is(on_source(), $objects, 'and drops nothing on the source');

# ---- a switchover, and back ----

my ($first, $standby) = ($lake, copy_of('standby', has_streaming => 1));
$standby->start;
all_follow('beside a standby');
$first->stop;
promote($standby);
sql("SELECT bifang.mirror_schema($arguments)");
all_follow('after a switchover');
$first->enable_streaming($standby);
$first->start;
ok($first->poll_query_until('postgres', 'SELECT count(*) = 0 FROM pg_replication_slots'), 'the former primary drops its slots');
is(on_source() . slot_start(), $objects . $start, 'the remote slot is the same');

# ---- the standby lags, and the primary freezes ----

sql(q{SELECT pg_create_physical_replication_slot('lagging', true)});
$lake->wait_for_catchup($first);
$first->append_conf('postgresql.conf', q{primary_conninfo = ''});
$first->reload;
my $cut_at = time;
$first->poll_query_until('postgres', 'SELECT count(*) = 0 FROM pg_stat_wal_receiver');
all_follow('with commits that the standby lacks');
my $postmaster = (split /\n/x, slurp_file($lake->data_dir . '/postmaster.pid'))[0];
freeze($postmaster);
freeze(split q{ }, (run_command([ qw(ps -o pid= --ppid), $postmaster ]))[0]);
my $was_in_time = time - $cut_at < 50;
promote($first);
all_follow('after a failover that loses them');
kill 'CONT', splice @frozen;
ok(stops($standby), 'the former primary wakes, and stops its mirrors');
outcome($standby, q{SELECT bifang.sync('outside', discard => 'later')});
all_follow('beside it');
$standby->stop('immediate');
ok(slot_start() eq $start || !$was_in_time, 'the slot has waited for the standby');

# ---- a backup that is older than the slot ----

my $restored = copy_of('restored');
all_follow('after a backup');
my $lsn = $source->lsn('insert');
$source->poll_query_until('postgres', "SELECT confirmed_flush_lsn >= '$lsn' FROM pg_replication_slots");
$lake->stop;
$lake = $restored;
$lake->start;
$source->poll_query_until('postgres', 'SELECT NOT active FROM pg_replication_slots');
my ($slot) = split /\n/x, $objects;
my $reader = IPC::Run::start([ qw(pg_recvlogical --start --no-loop -f - -o proto_version=1 -o), "publication_names=$slot", '-S', $slot, '-d', $source->connstr('postgres') ], '&>', '/dev/null');
$source->poll_query_until('postgres', 'SELECT active FROM pg_replication_slots');
like((outcome($lake, q{SET client_min_messages = warning; SELECT bifang.adopt()}))[2], qr/another\ server\ reads/x, 'a slot that is being read is not adopted');
ok(stops($lake), 'although the warehouse is');
$reader->kill_kill;
$source->poll_query_until('postgres', 'SELECT NOT active FROM pg_replication_slots');
sql(q{SELECT bifang.adopt(); SELECT bifang.sync('outside', discard => 'later')});
all_follow('after a restore');
is(on_source(), $objects, 'which leaves no slot behind');

# ---- pg_upgrade ----

my ($bin) = grep { -x "$_/pg_upgrade" } split /:/x, $ENV{PATH};
my $upgraded = PostgreSQL::Test::Cluster->new('upgraded');

$start = slot_start();
$upgraded->init;
allow_mirrors($upgraded);
$upgraded->append_conf('postgresql.conf', "$_ = '$settings{$_}'") for keys %settings;

# From version 17 on, pg_upgrade refuses local slots with unread WAL.
$lake->append_conf('postgresql.conf', 'bifang.worker = off');
$lake->restart;
sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots');
$lake->stop;
chdir $dir or die "$dir: $!\n";
command_ok([ "$bin/pg_upgrade", '-N', '-d', $lake->data_dir, '-D', $upgraded->data_dir, '-b', $bin, '-s', $lake->host, '-p', $lake->port, '-P', $upgraded->port ], 'pg_upgrade');
chdir q{/} or die "/: $!\n";
$lake = $upgraded;
$lake->start;
sql('SELECT bifang.adopt()');
all_follow('after an upgrade');
is(slot_start(), $start, 'which needs no copy');
sql('DROP SCHEMA copy CASCADE');
is(on_source(), q{}, 'the last owner drops the slot and the publication');
done_testing();
