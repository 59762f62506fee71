# bifang.check_server: each right is refused in turn, by a scripted store, catalog and registry, and by a local directory.
use strict;
use warnings;
use HTTP::Tiny;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Metastore;
use Mirrors ();
use Outside;
use Peer qw(start_peer);
use RestCatalog;
use StorePeer qw(start_store store_script store_requests);

my $store = start_store();
my $vended = { 's3.access-key-id' => 'other', 's3.secret-access-key' => 'othersecret' };
my $peer = RestCatalog->new('s3://lake/catalog', sub { return (config => $vended) });
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', s3_endpoint '$store'", q{catalog_token 'fixed'});
my $http = HTTP::Tiny->new(proxy => undef, http_proxy => undef, default_headers => { authorization => 'Bearer gcs-token' });
my $dir = PostgreSQL::Test::Utils::tempdir();
my $keys = q{s3_access_key_id 'key', s3_secret_access_key 'secret'};
my $all_ok = 'ok ok ok ok ok';

sub server
{
	my ($name, $options, $mapping) = @_;
	return ours("CREATE SERVER $name FOREIGN DATA WRAPPER bifang_fdw OPTIONS ($options);"
		. ($mapping ? "CREATE USER MAPPING FOR postgres SERVER $name OPTIONS ($mapping)" : q{}));
}

# The results of one part's steps, and behind them the messages and hints of its failures.
sub check_sql
{
	my ($server, $part) = @_;
	return "SELECT concat_ws(': ', string_agg(result, ' '), string_agg(concat(message, ' ', hint), ' ') FILTER (WHERE result = 'failed'))
		FROM bifang.check_server('$server') WHERE part = '$part'";
}
sub check { my ($server, $part, $before) = @_; return ours(($before // q{}) . check_sql($server, $part)); }

sub refusing
{
	my ($request, $code, @check) = @_;

	store_script("on 99 $request status 403 $code");
	my $result = check(@check);
	store_script('clear');
	return $result;
}

sub objects { my ($bucket) = @_; return join q{ }, $http->get("$store/$bucket?list-type=2")->{content} =~ m{<Key>(.*?)</Key>}gx; }
sub changes { return scalar grep { !/^(?:GET|HEAD)/x } store_requests(), $peer->requests; }

# ---- a store

server(s3 => "warehouse 's3://acme/wh', s3_endpoint '$store', allowed_locations 's3://in/a/ , https://files.example'", $keys);
is(ours(q{SELECT string_agg(concat_ws(' ', part, target, step, result), ', ') FROM bifang.check_server('s3') WHERE part <> 'allowed_locations'}),
	'catalog s3 login ok, catalog s3 write ok, ' . join(', ', map { "warehouse s3://acme/wh $_ ok" } qw(login list read write remove))
		. ', lease s3://acme/wh/_leases read ok, lease s3://acme/wh/_leases write ok', 'each step has a row');
$http->put("$store/in/a/deep/file", { content => 'x' });
is(check(s3 => 'allowed_locations'), 'ok ok ok' . ' skipped' x 7, 'allowed locations are only read');
for my $case ([ 'list-type', 'ok failed ok ok ok', 's3:ListBucket' ], [ '^GET./acme/wh/', 'ok ok failed ok ok', 's3:GetObject' ],
	[ '^PUT', 'ok ok skipped failed ok', 's3:PutObject' ], [ '^DELETE', 'ok ok skipped skipped failed', 's3:DeleteObject' ])
{
	like(refusing($case->[0], 'AccessDenied', s3 => 'warehouse'), qr/^\Q$case->[1]\E:.*Grant\ $case->[2]/x, "S3 without $case->[2]");
}
my $no_login = qr/^failed\ skipped\ skipped\ skipped\ skipped:/x;
my $mapping = 'BEGIN; ALTER USER MAPPING FOR postgres SERVER s3 OPTIONS';
like(check(s3 => 'warehouse', "$mapping (SET s3_secret_access_key 'hush');"), qr/$no_login(?!.*hush).*s3_secret_access_key/x, 'a wrong key names its option');
like(check(s3 => 'warehouse', q{BEGIN; ALTER SERVER s3 OPTIONS (SET warehouse 's3://missing/wh');}), qr/$no_login.*bucket's\ name/x, 'a missing bucket');
like(refusing('^GET', 'RequestTimeTooSkewed', s3 => 'warehouse'), qr/$no_login.*clock/x, 'a clock that is wrong');
like(refusing('^GET', $_, s3 => 'warehouse'), qr/$no_login.*s3_session_token/x, "a token that is refused with $_")
	for qw(ExpiredToken InvalidTokenId InvalidClientTokenId);
like(refusing('^POST', 'AccessDenied', s3 => 'warehouse', "$mapping (s3_role_arn 'arn:aws:iam::1:role/r');"),
	qr/$no_login.*sts:AssumeRole.*s3_role_arn.*s3_external_id/x, 'a role that STS refuses');
store_script('on 99 ^PUT echo');
unlike(check(s3 => 'warehouse', "$mapping (SET s3_access_key_id 'other', SET s3_secret_access_key 'othersecret');"), qr/Signature=|othersecret/x,
	'an answer that quotes the credentials is not shown');
store_script('clear', 'on 99 ^PUT after 400 Unlucky');
like(check(s3 => 'warehouse'), qr/^ok\ ok\ skipped\ failed\ ok/x, 'a write fails after it has arrived');
store_script('clear');
store_script('set leases 1');
like(refusing('^PUT.*_leases', 'AccessDenied', s3 => 'lease'), qr/^ok\ failed:.*s3:PutObject/x, 'a lease that cannot be written');
like(refusing('^(GET|HEAD).*_leases', 'AccessDenied', s3 => 'lease'), qr/^failed\ .*report\ a\ missing\ file/x, 'a store that answers 403 for a missing file');
for my $conditions (qw(ignored refused))
{
	store_script("set conditions $conditions");
	like(check(s3 => 'lease'), qr/^ok\ failed:.*If-None-Match/x, "a store that has $conditions the condition of a write");
}
store_script('set conditions honoured', 'set leases 0');
is(objects('acme'), q{}, 'no check has left a file');

store_script('on 1 ^PUT after 503 SlowDown', 'on 9 ^PUT hang');
like(said(q{SET statement_timeout = '2s'; SELECT bifang.check_server('s3')}), qr/statement\ timeout/x, 'a check is cancelled while it writes');
is(objects('acme'), q{}, '... and removes its file');
store_script('clear', 'on 1 ^PUT hang', 'on 1 ^DELETE status 204', 'on 9 ^DELETE hang');
like(said(q{SET statement_timeout = '2s'; SELECT bifang.check_server('s3')}), qr/statement\ timeout/x, '... also if the removal hangs');
store_script('clear');

server(azure => "warehouse 'abfss://data\@account.dfs.core.windows.net/wh', azure_endpoint '$store/account'", q{azure_account_key 'c2VjcmV0'});
like(refusing('^PUT', 'AuthorizationPermissionMismatch', azure => 'warehouse'), qr/^ok\ ok\ skipped\ failed\ ok:.*Blob\ Data\ Contributor/x, 'Azure names a role');
server(gcs => "warehouse 'gs://acme/g', gcs_endpoint '$store'", q{gcs_token 'gcs-token'});
like(refusing('list-type', 'AccessDenied', gcs => 'warehouse'), qr/^ok\ failed\ ok\ ok\ ok:.*storage.objects.list/x, 'GCS names a permission');
server(express => q{warehouse 's3://b--use1-az4--x-s3/wh', store_proxy 'http://127.0.0.1:1'}, $keys);
like(check(express => 'warehouse'), qr/$no_login\ directory\ buckets/x, 'a directory bucket is refused');

# ---- whose rights

ours('CREATE ROLE ann');
like(said(q{SET ROLE ann; SELECT bifang.check_server('s3')}), qr/permission\ denied\ for\ foreign\ server/x, 'the check needs USAGE');
like(check(s3 => 'warehouse', 'GRANT USAGE ON FOREIGN SERVER s3 TO ann; SET ROLE ann;'), qr/$no_login.*no\ credentials.*s3_access_key_id/x,
	"... and uses the caller's mapping, not the owner's");

# ---- a local warehouse

server(here => "warehouse '$dir/new/wh'");
is(check(here => 'warehouse') . check(cat => 'warehouse'), $all_ok x 2, 'a local warehouse that does not exist yet, and the embedded one');
is_deeply([ grep { !/^[.]+$/x } slurp_dir($dir) ], [], '... are left as they were');
mkdir $_ for "$dir/new", "$dir/new/wh";
append_to_file("$dir/new/wh/.bifang-check-$_", 'x') for qw(old young);
utime 0, 0, "$dir/new/wh/.bifang-check-old";
check(here => 'warehouse');
is_deeply([ grep { /check/x } slurp_dir("$dir/new/wh") ], ['.bifang-check-young'], 'the file of a check that crashed long ago is removed');
chmod oct 500, "$dir/new/wh";
like(check(here => 'warehouse'), qr/^ok\ ok\ skipped\ failed\ skipped:.*write\ permission/x, 'a directory that cannot be written');
chmod oct 300, "$dir/new/wh";
like(check(here => 'warehouse'), qr/^ok\ failed\ .*read\ permission/x, '... or listed');
chmod oct 700, "$dir/new/wh";

# ---- a REST catalog, and the keys that it vends

ours(q{INSERT INTO t VALUES (1); SELECT FROM bifang.flush('t')});
my $loaded = $peer->call(GET => 'namespaces/public/tables/t');
$http->put($loaded->{'metadata-location'} =~ s{^s3:/}{$store}rx, { content => '{}' });
my $files = objects('lake');
$peer->modes('oauth');
server(fresh => "catalog 'rest', catalog_uri '${\ $peer->url }', s3_endpoint '$store'", q{catalog_token 'fixed'});
is(check($_ => 'catalog') . q{, } . check($_ => 'table'), "$all_ok, ok skipped ok ok ok", "server $_ tries vended keys on a table") for qw(cat fresh);
like(refusing('^PUT', 'AccessDenied', cat => 'table'), qr/^ok\ skipped\ ok\ failed\ ok:.*s3:PutObject/x, '... which may only read');
like(check(cat => 'catalog', q{BEGIN; ALTER USER MAPPING FOR postgres SERVER cat OPTIONS (SET catalog_token 'hush');}), qr/$no_login(?!.*hush).*catalog_/x,
	'a wrong token');
for my $case ([ 'GET .*/tables$', 'ok failed ok ok ok', 'TABLE_LIST' ], [ 'GET .*/tables/t', 'ok ok failed skipped ok', 'TABLE_READ_DATA' ],
	[ 'POST .*/tables/t', 'ok ok ok failed ok', 'TABLE_WRITE_DATA' ], [ 'DELETE', 'ok ok ok ok failed', 'TABLE_DROP' ])
{
	$peer->faults("$case->[0] => refuse 403");
	like(check(cat => 'catalog'), qr/^\Q$case->[1]\E:.*$case->[2]/x, "a catalog without $case->[2]");
}
my $client = q{BEGIN; ALTER USER MAPPING FOR postgres SERVER fresh OPTIONS (DROP catalog_token, catalog_client_id 'me', catalog_client_secret 'hushhush/1');};
for my $case ([ 'No audience was given', ': No audience was given' ], [ 'Unknown: shhu', q{} ], [ 'Unknown: %68%75%73%68', q{} ])
{
	$peer->faults(qq{oauth/tokens => answer 403 {"error": "access_denied", "error_description": "$case->[0]"}});
	like(check(fresh => 'catalog', $client), qr/$no_login(?!.*Check.*Check).*[(]access_denied[)]\Q$case->[1]\E\ Check.*oauth_audience/x, "an issuer says \"$case->[0]\"");
}
$peer->modes;
$peer->faults('POST .*/tables/t => refuse 403');
server(glue => "catalog 'rest', catalog_uri '${\ $peer->url }', catalog_auth 'sigv4', catalog_region 'us-east-1', s3_endpoint '$store'", $keys);
like(check(glue => 'catalog'), qr/^ok\ ok\ ok\ failed\ ok:.*glue:UpdateTable/x, "Glue's rights have their names");
$peer->faults(q{config => answer 403 {"message": "Credential should be scoped to correct service: 's3tables'."}});
like(check(glue => 'catalog'), qr/$no_login(?!.*glue:).*catalog_signing_name/x, 'a signature for another service');
is_deeply([ $peer->call(GET => 'namespaces/public/tables/t'), objects('lake') ], [ $loaded, $files ], 'the table and its files are as they were');

# ---- nothing is written

my $only_read = 'ok ok ok skipped skipped';
server(files => "format 'parquet', warehouse 's3://in/a', s3_endpoint '$store'", $keys);
$node->backup('copy');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'copy', has_streaming => 1);
$standby->start;
changes();
is(check(files => 'warehouse'), $only_read, 'a server of Parquet files is only read');
is($standby->safe_psql('postgres', check_sql(cat => 'catalog')), $only_read, '... as is any server on a standby');
$standby->stop;
$node->poll_query_until('postgres', 'SELECT NOT EXISTS (SELECT FROM pg_stat_replication)') or die 'the standby stays';
is(check(cat => 'catalog', 'BEGIN READ ONLY;'), $only_read, '... and in a read-only transaction');
$peer->modes('read-only');
is(check(cat => 'catalog'), $only_read, '... and with a catalog that says it is read-only');
is(changes(), 0, 'none of those sends a request that writes');

# ---- other catalogs

my $metastore = Metastore->new;
server(hive => "catalog 'hive', catalog_uri '${\ $metastore->uri }', catalog_warehouse '$dir/hive'");
ours('CREATE FOREIGN TABLE h (i int) SERVER hive');
is(check(hive => 'catalog') . q{, } . check(hive => 'table'), "$only_read, ok skipped ok ok ok", 'a Hive Metastore');

ours(q{CREATE ROLE bob LOGIN; CREATE TABLE iceberg_tables (catalog_name text, table_namespace text, table_name text, metadata_location text,
	previous_metadata_location text); GRANT SELECT, UPDATE ON iceberg_tables TO bob});
my $database = "catalog_host '${\ $node->host }', catalog_port '${\ $node->port }', catalog_dbname 'postgres'";
server(jdbc => "catalog 'sql', $database, catalog_warehouse '$dir/sql'", q{user 'bob'});
like(check(jdbc => 'catalog'), qr/^ok\ ok\ skipped\ ok\ failed:.*Grant\ DELETE/x, 'a SQL catalog without DELETE');
server(far => "$database, remote 'here'", q{user 'bob'});
like(check(far => 'catalog'), qr/^ok\ failed:.*USAGE/x, 'a remote server without USAGE there');
is(check(far => 'catalog', 'GRANT USAGE ON FOREIGN SERVER here TO bob;'), 'ok ok', '... and with it');

# ---- brokers and a registry

my $registry = Scripted->start(sub {
	my ($self, $client) = @_;
	do { local $/ = "\r\n\r\n"; <$client> } // return;
	return print {$client} "HTTP/1.1 ${\ ($self->lines('modes'))[0] } X\r\nConnection: close\r\nContent-Length: 2\r\n\r\n[]";
});
server(kafka => "format 'kafka', brokers '${\ start_peer() }', broker_timeout '5', schema_registry 'http://127.0.0.1:$registry->{port}'");
for my $case ([ 200, qr/^ok\ ok$/x ], [ 401, qr/^failed\ skipped:.*registry_password/x ], [ 403, qr/^ok\ failed:.*subjects/x ])
{
	$registry->modes($case->[0]);
	like(check(kafka => 'registry'), $case->[1], "a registry that answers with $case->[0]");
}
is(check(kafka => 'brokers'), 'ok ok', 'brokers');
like(check(kafka => 'brokers', q{BEGIN; ALTER SERVER kafka OPTIONS (broker_protocol 'sasl_plaintext');}), qr/^failed\ skipped:.*broker_password/x,
	'... whose login lacks an option');

# ---- a source of mirrors

my $source = Mirrors::new_source('source');
server(app => "format 'postgres', host '${\ $source->host }', port '${\ $source->port }', dbname 'postgres'", q{user 'app'});
is(check(app => 'source'), 'ok ok', 'a source of mirrors');
like(check(app => 'source', q{BEGIN; ALTER USER MAPPING FOR postgres SERVER app OPTIONS (SET user 'stranger');}), qr/^failed\ skipped:.*user/x,
	'... that refuses the login');
$source->safe_psql('postgres', 'ALTER ROLE app NOREPLICATION');
like(check(app => 'source'), qr/^ok\ failed:.*REPLICATION/sx, '... or the replication connection');

done_testing();
