# Logins that renew themselves, with a user mapping's own credentials: for stores and REST catalogs, against scripted peers.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Issuer;
use Lake;
use RestCatalog;
use StorePeer qw(start_store store_script store_requests);

my $issuer = Issuer->new;
my $store = start_store();
my %environment = $issuer->environment;
local @ENV{ keys %environment } = values %environment;
my $node = new_lake('logins', fsync => 'off', log_statement => 'none', log_min_error_statement => 'panic');
my ($azure, $google) = ('abfss://data@account.dfs.core.windows.net/x', 'gs://lake/x');
my $application = q{azure_tenant_id 'tenant', azure_client_id 'app', azure_client_secret 's&cret'};
my $key = $issuer->google_key;
my $n_files = 0;

# Each statement runs in a new session. These give its errors.
sub said { my ($sql) = @_; return (outcome($node, $sql))[2]; }
sub writes { my ($place) = @_; return said(sprintf q{SELECT bifang.export_parquet('SELECT 1 AS i', '%s/%d.parquet')}, $place, ++$n_files); }
sub lists { return said('IMPORT FOREIGN SCHEMA ns FROM SERVER s INTO public'); }
sub asked { return join "\n", grep { /^token / } $issuer->requests; }
sub carried { return join ' ', map { /^PUT.*Bearer\ (\S+)/x } store_requests(); }

sub login
{
	my ($mapping, $options) = @_;

	$node->safe_psql('postgres', qq{DROP SERVER IF EXISTS s CASCADE;
		CREATE SERVER s FOREIGN DATA WRAPPER bifang_fdw OPTIONS (allowed_locations '$azure, $google', azure_endpoint '$store/account',
			gcs_endpoint '$store', s3_endpoint '$store', catalog 'rest', catalog_uri '${\ $issuer->url }' ${\ ($options ? ", $options" : '') });
		CREATE USER MAPPING FOR PUBLIC SERVER s OPTIONS ($mapping)});
	$issuer->requests;
	store_requests();
	return;
}

# ---- Azure ----

login($application, q{catalog_auth 'azure'});
is(writes($azure) . writes($azure) . lists(), '', 'an Azure application writes, and asks the catalog');
is_deeply([ $issuer->requests ],
	[ 'token secret client_id=app client_secret=s&cret grant_type=client_credentials scope=https://storage.azure.com/.default',
		'/v1/config azure-token-secret-1', '/v1/namespaces/ns/tables azure-token-secret-1' ], '... in three sessions with one token');
store_requests();
store_script('on 1 ^PUT status 401 InvalidAuthenticationInfo');
is(writes($azure) . writes($azure) . carried(), join(' ', map { "azure-token-secret-$_" } 1, 2, 2), 'a refused token is replaced for all sessions');
store_script('on 2 ^PUT status 401 InvalidAuthenticationInfo');
like(writes($azure), qr/status 401/, '... but only once for a request');

login($application =~ s/s&cret/wrong-secret/r);
like(writes($azure), qr/Entra: HTTP status 401 \(invalid_client, AADSTS7000215\).*HINT: .*azure_client_secret/s, "another secret does not get the application's token");
login($application =~ s/'tenant'/'a\/..\/tenant'/r);
like(writes($azure), qr/the tenant is no valid id/, 'a tenant is no path');
login(q{azure_client_id 'app'}, q{catalog_auth 'azure'});
like(lists() . asked(), qr/a secret are needed.*use_server_identity.*server "s"\z/s, "without a secret, the server's identity is not tried");
like(said(q{ALTER USER MAPPING FOR PUBLIC SERVER s OPTIONS (ADD azure_client_secret 'x')}), qr/needs option "azure_tenant_id"/, 'a secret needs a tenant');

# ---- renewal ----

login($application =~ s/'app'/'brief'/r);
$issuer->modes('brief');
writes($azure);
$issuer->modes;
my ($first) = split ' ', carried();
said('SELECT pg_sleep(0.5)');
writes($azure);
isnt((split ' ', carried())[0] // $first, $first, 'a token is renewed after half of its life');

login($application =~ s/'app'/'busy'/r);
$issuer->faults('^token => 503');
is(writes($azure), '', 'a busy issuer is asked again');
for my $answer ('<html>', '{"access_token": "two words"}', '{"access_token": 1}')
{
	login($application =~ s/'app'/'odd'/r);
	$issuer->faults("^token => 200 $answer");
	like(writes($azure), qr/the answer (is not a JSON object|has no usable access token)/, "refused: $answer");
}

# ---- Google ----

login("gcs_service_account_key '$key'", q{catalog_auth 'google'});
is(writes($google) . lists(), '', 'a service account writes, and asks the catalog');
like(join("\n", $issuer->requests), qr{\Atoken key iss=lake\@\S+ scope=https://www.googleapis.com/auth/cloud-platform(\n/v1/\S+ gcs-token-key-\d+){2}\z},
	'... with one token for its signed assertion');
login("gcs_service_account_key '${\ $issuer->google_key(client_email => 'deleted@project') }'");
like(writes($google), qr/from Google: HTTP status 401.*HINT: .*gcs_service_account_key/s, 'a refused account');

sub sets_key { my ($text, $role) = @_; return said("SET ROLE $role; ALTER USER MAPPING FOR alice SERVER s OPTIONS (SET gcs_service_account_key '$text')"); }
$node->safe_psql('postgres', qq{CREATE ROLE alice; GRANT USAGE ON FOREIGN SERVER s TO alice;
	CREATE USER MAPPING FOR alice SERVER s OPTIONS (gcs_service_account_key '$key')});
like(sets_key($_, 'postgres'), qr/not the JSON key file of a service account.*HINT/s, 'a mapping takes only the key of a service account')
	for '/etc/key.json', $issuer->google_key(type => 'external_account');
like(sets_key($key =~ s/KEY-----\\n..../KEY-----\\n/r, 'postgres'), qr/the private key is no/, '... and no damaged one');
like(sets_key($key, 'alice'), qr/permission denied.*token_uri/s, 'an ordinary role cannot name a host in its key');
is(sets_key($issuer->google_key(token_uri => 'https://oauth2.googleapis.com/token'), 'alice'), '', "... but Google's");

# ---- OAuth ----

my $client = q{catalog_client_id 'me', catalog_client_secret 's&cret'};
login($client, "catalog_oauth_uri '${\ $issuer->url }/oauth', catalog_scope '', oauth_audience 'a b', oauth_resource 'urn:lake'");
is(lists() . asked(), 'token client audience=a b client_id=me client_secret=s&cret grant_type=client_credentials resource=urn:lake', 'audience, resource and no scope');
is(said(q{ALTER SERVER s OPTIONS (SET oauth_audience 'c')}) . lists() . (asked() =~ /audience=(\w+)/)[0], 'c', 'another audience needs another token');

my $catalog = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
$catalog->modes('oauth');
$node->safe_psql('postgres', qq{CREATE SERVER cat FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $catalog->url }');
	CREATE USER MAPPING FOR postgres SERVER cat OPTIONS ($client); CREATE FOREIGN TABLE f (i int) SERVER cat;}
		. q{INSERT INTO f VALUES (1); SELECT bifang.flush('f');} x 5);
my @requests = $catalog->requests;
is((grep({ /add-snapshot/ } @requests) >= 5) . ' ' . grep({ /oauth/ } @requests), '1 1', 'the delivery workers of five flushes need no token of their own');

# ---- a role of AWS ----

login(q{s3_access_key_id 'key', s3_secret_access_key 'secret', s3_role_arn 'arn:aws:iam::1:role/lake', s3_external_id 'outside'},
	q{catalog_auth 'sigv4', catalog_region 'us-east-1'});
sub signers { return join ' ', map { m{Credential=(?:role-\d+-)?(\w+)/} } $issuer->requests; }
store_script('on 1 ^POST status 400 Throttling', 'on 1 ^POST status 400 IDPCommunicationError');
is(lists() . lists() . signers(), '1 1 1 1', 'the role signs for the catalog, after STS has throttled');
$issuer->faults('config => 403');
is(lists() . signers(), '1 2 2', 'its keys are renewed when the catalog refuses them');

unlike(slurp_file($node->logfile), qr/s&cret|s%26cret|wrong-secret|-token-|PRIVATE KEY/, 'no secret reaches the log');

done_testing();
