# A REST catalog gives access to its tables' files on S3: by vended keys, which are renewed, or by signing each request.
use strict;
use warnings;
use HTTP::Tiny;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(time);
use Outside;
use RestCatalog;
use StorePeer qw(start_store store_script store_requests);

my $store = start_store();

# New temporary keys of the store. In the mode short-lived they last a second.
sub vended_keys
{
	my ($catalog) = @_;
	my $keys = decode_json(HTTP::Tiny->new(proxy => undef, http_proxy => undef)->get("$store/container", { headers => { authorization => 'pod-token' } })->{content});

	return { 's3.access-key-id' => $keys->{AccessKeyId}, 's3.secret-access-key' => $keys->{SecretAccessKey}, 's3.session-token' => $keys->{Token},
		's3.session-token-expires-at-ms' => q{} . int(1000 * (time + ($catalog->has('short-lived') ? 1 : 3600))) };
}

# The store takes this bearer token in place of a signature.
sub access
{
	my ($catalog, $request, $table) = @_;

	return (uri => $request->{json}{uri}, headers => { Authorization => ['Bearer gcs-token'] }) if !$table;
	return if !$request->{headers}{'x-iceberg-access-delegation'};
	return (config => vended_keys($catalog)) if $catalog->has('vend');
	return ('storage-credentials' => [ { prefix => 's3://lake/t', config => vended_keys($catalog) },
		{ prefix => 's3://lake', config => { 's3.access-key-id' => 'wrong', 's3.secret-access-key' => 'wrong' } } ]) if $catalog->has('prefixes');
	return (config => { 's3.remote-signing-enabled' => 'true', $catalog->has('far-signer') ? ('s3.signer.uri' => 'http://127.0.0.1:1') : () })
		if $catalog->has('sign');
	return;
}

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir(), \&access);
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', s3_endpoint '$store', s3_region 'us-east-1'", undef,
	'bifang.enable_store_cache' => 'off', 'bifang.store_prefetch' => 0, 'bifang.page_cache' => 0);
my $sum = 'SELECT sum(i) FROM v';

sub keys_used
{
	my %ids = map { m{Credential=([^/]+)/}x ? ($1 => 1) : () } store_requests();

	return scalar keys %ids;
}

sub append { my ($i) = @_; return ours("INSERT INTO v VALUES ($i); SELECT FROM bifang.flush('v')"); }

$peer->modes('vend');
ours(q{CREATE FOREIGN TABLE v (i int) SERVER cat OPTIONS (table_location 's3://lake/t')});
append($_) for 1 .. 3;
is(ours($sum), 6, 'a mapping without keys writes and reads with vended ones');
is(theirs("CREATE FOREIGN TABLE v (i int) SERVER cat OPTIONS (table 'v'); $sum"), 6, '... and so does another engine');
like(said("BEGIN; ALTER SERVER cat OPTIONS (catalog_delegation 'false'); $sum"), qr/credentials/, '... but not without catalog_delegation');

store_requests();
ours($sum);
is(keys_used(), 1, 'a query uses one set of keys');
store_script('on 1 GET.*\.parquet status 400 ExpiredToken');
is(ours($sum) . q{ } . keys_used(), '6 2', 'keys that the store refuses are renewed');
$peer->modes(qw(vend short-lived));
is(ours('SELECT sum(i) FROM v WHERE pg_sleep(0.6) IS NOT NULL'), 6, 'a scan outlasts its keys');
cmp_ok(keys_used(), '>', 1, '... because they are renewed before they expire');

$peer->modes('prefixes');
is(ours($sum), 6, 'of several credentials, the longest prefix counts');

$peer->modes('sign');
store_requests();
$peer->requests;
append(4);
is(ours($sum), 10, 'a catalog that signs requests serves for writing and reading');
is(scalar(grep { m{/s3/sign}x } $peer->requests), scalar(store_requests()), '... and signs each of them');
$peer->modes(qw(sign far-signer));
like(said($sum), qr/signer\ on\ another\ host/x, 'a signer on another host is refused');

$peer->modes;
is(ours(q{BEGIN; ALTER USER MAPPING FOR postgres SERVER cat OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE w (i int) SERVER cat OPTIONS (table_location 's3://lake/w'); INSERT INTO w VALUES (1); SELECT (bifang.flush('w')).rows; COMMIT}),
	1, "a table that its catalog has yet to create is written with the mapping's keys");
unlike(slurp_file($node->logfile), qr{secret/of|token/of}x, 'no vended secret reaches the log');

done_testing();
