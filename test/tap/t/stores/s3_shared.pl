# A standby, a remote reader and a restored dump share the primary's warehouse on the scripted S3 peer, also across a crash.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script store_requests);

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $node = new_lake('primary', init => [ allows_streaming => 1 ], fsync => 'off',
	'bifang.garbage_grace' => 0, 'bifang.enable_store_cache' => 'off');
my $url = start_store();
my $keys = "s3_access_key_id 'key', s3_secret_access_key 'secret'";
my $query = 'SELECT count(*), sum(i), max(s) FROM %s';

sub sql { my ($text) = @_; return $node->safe_psql('postgres', $text) }
sub rows_on { my ($server, $database) = @_; return $server->safe_psql($database // 'postgres', sprintf $query, 's') }
sub expected { return sql(sprintf $query, 'twin') }

sub put
{
	my ($from) = @_;
	return join '', map { "INSERT INTO $_ (i, s) SELECT g, md5(g::text) FROM generate_series($from, $from + 999) g;" } qw(s twin);
}

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/wh', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS ($keys); CREATE FOREIGN TABLE s (i int, s text) SERVER s3});
$node->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'base', has_streaming => 1);
$standby->start;

sql(put(0) . "SELECT bifang.flush('s');" . put(1000) . "SELECT bifang.roll('s'); SELECT bifang.offload('s'); SELECT bifang.commit('s');" . put(2000)
	. 'DELETE FROM s WHERE i % 7 = 0; DELETE FROM twin WHERE i % 7 = 0');
$node->wait_for_catchup($standby, 'replay', $node->lsn('insert'));
is(rows_on($standby), expected(), 'a standby reads all tiers');

sql('CREATE DATABASE reader');
$node->safe_psql('reader', sprintf qq{CREATE EXTENSION bifang_fdw;
	CREATE SERVER far FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_host '%s', catalog_port '%d', catalog_dbname 'postgres', remote 's3', s3_endpoint '$url');
	CREATE USER MAPPING FOR postgres SERVER far OPTIONS (user 'postgres', $keys); IMPORT FOREIGN SCHEMA public FROM SERVER far INTO public}, $node->host, $node->port);
is(rows_on($node, 'reader'), expected(), 'so does a remote reader');
$node->safe_psql('reader', 'ALTER USER MAPPING FOR postgres SERVER far OPTIONS (DROP s3_access_key_id, DROP s3_secret_access_key)');
like(($node->psql('reader', 'TABLE s'))[2], qr/ERROR: .*credentials/, 'but only with credentials of its own');

my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump.sql';
$node->command_ok([ 'pg_dump', '--file', $dump, 'postgres' ], 'the database is dumped');
sql('CREATE DATABASE restored');
$node->safe_psql('restored', slurp_file($dump));
is(rows_on($node, 'restored'), expected(), 'a restored dump reads the same files');
like(($node->psql('restored', q{BEGIN; INSERT INTO s SELECT * FROM s LIMIT 1; SELECT bifang.flush('s')}))[2], qr/gets a directory of its own/, '... and commits beside them');
sql('DROP DATABASE restored');

# The server dies while the store holds back its answer to each kind of upload.
for my $case ([ offload => 'bfo' ], [ optimize => 'parquet' ], [ optimize => 'avro' ], [ commit => 'json' ])
{
	my ($step, $suffix) = @$case;

	sql(put(5000) . "SELECT bifang.roll('s');" . ($step eq 'optimize' ? "SELECT bifang.commit('s')" : ''));
	store_script("on 1 ^PUT.*[.]$suffix hang");
	store_requests();
	my $stuck = start_script($node, "SELECT bifang.$step('s');\n");
	my $deadline = time + $PostgreSQL::Test::Utils::timeout_default;
	until (grep { /^PUT \S*[.]$suffix/ } store_requests())
	{
		die "$step uploads no .$suffix file\n" if time > $deadline;
		sql('SELECT pg_sleep(0.02)');
	}
	$node->stop('immediate');
	finish_script($stuck);
	$node->start;
	sql("SELECT bifang.$step('s'); SELECT bifang.remove_garbage()");
	is(rows_on($node), expected(), "a crash while $step uploads a .$suffix file loses nothing");
}
is(sql(q{SELECT FROM bifang.remove_garbage(); SELECT * FROM bifang.check('s')}), '', 'check finds nothing');

$node->wait_for_catchup($standby, 'replay', $node->lsn('insert'));
$standby->promote;
store_requests();
like((outcome($standby, "INSERT INTO s VALUES (-1, ''); SELECT bifang.flush('s')"))[2], qr/gets a directory of its own/, 'without a worker, a promoted standby is a copy');
outcome($standby, 'SELECT txid_current(); SELECT bifang.remove_garbage();' x 3);
is(scalar(grep { !m{^(?:GET|HEAD) |^\S+ \S*/_copies/} } store_requests()), 0, 'and has only read the original');
sql("INSERT INTO twin (i, s) VALUES (-1, '')");
$standby->safe_psql('postgres', "SELECT bifang.adopt(); SELECT bifang.flush('s')");
is(rows_on($standby), expected(), 'after adopt() it writes');
like((outcome($node, put(9000) . "SELECT bifang.flush('s')"))[2], qr/gets a directory of its own/, 'and the old primary is the copy');

$standby->stop;
done_testing();
