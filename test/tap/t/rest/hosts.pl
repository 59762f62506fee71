# bifang_rest with several hosts: one is silent, a call is only slow, and the primary freezes under pooled connections.
use strict;
use warnings;
use IO::Socket::INET;
use Lake;
use PostgreSQL::Test::Utils;
use RestProgram;
use Test::More;

need_rest_program();
my $primary = new_lake('primary', init => [ allows_streaming => 1 ], fsync => 'off', log_connections => 'on');
my $standby = PostgreSQL::Test::Cluster->new('standby');
my $silent = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 50);
my @frozen;

END { kill 'CONT', @frozen }

$primary->safe_psql('postgres', q{CREATE ROLE engine LOGIN PASSWORD 'secret'; GRANT SELECT ON t TO engine});
ask_for_passwords($primary);
$primary->backup('base');
$standby->init_from_backup($primary, 'base', has_streaming => 1);
$standby->start;

my $directory = $primary->host;
my $rest = do {
	local $ENV{PGPORT} = join q{,}, $silent->sockport, $primary->port, $standby->port;
	RestProgram->start("host=127.0.0.1,$directory,$directory dbname=postgres target_session_attrs=read-write");
};

sub load { return $rest->begin(GET => '/v1/lake/namespaces/public/tables/t', login => 'engine:secret') }

is(answer_of(load())->{status}, 200, 'a login gets past a silent host');
is($rest->request(GET => '/health')->{status}, 200, 'and so does the check of health');

$primary->safe_psql('postgres', q{BEGIN; LOCK bifang.iceberg_tables; PREPARE TRANSACTION 'slow'});
my $logged = -s $primary->logfile;
my $slow = load();
$primary->wait_for_log(qr/authorized:\ user=engine .* authorized:\ user=engine/sx, $logged);
$primary->safe_psql('postgres', q{COMMIT PREPARED 'slow'});
is(answer_of($slow)->{status}, 200, 'a slow call outlasts the trial logins');
unlike($rest->logged, qr/giving\ up/x, 'and keeps its connection');

$primary->wait_for_catchup($standby);
@frozen = ((split /\n/x, slurp_file($primary->data_dir . '/postmaster.pid'))[0],
	split /\n/x, $primary->safe_psql('postgres', q{SELECT pid FROM pg_stat_activity WHERE usename = 'engine'}));
kill 'STOP', @frozen;
my $stuck = load();
$standby->promote;
is(answer_of($stuck)->{status}, 200, 'a load that was sent to a frozen primary is answered by its successor');
kill 'CONT', splice @frozen;
ok($primary->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE usename = 'engine'}), 'which has no connections when it wakes');
$rest->stop;
done_testing();
