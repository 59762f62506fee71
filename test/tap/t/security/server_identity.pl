# The identity that the server process has in Azure and Google Cloud, and who may use it. The environment leads to a scripted peer.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Issuer;
use Lake;
use StorePeer qw(start_store store_script store_requests);

my $issuer = Issuer->new;
my $url = $issuer->url;
my $store = start_store();
my %environment = $issuer->environment;
local @ENV{ keys %environment } = values %environment;
my $node = new_lake('identity', fsync => 'off');
my ($azure, $google) = ('abfss://data@account.dfs.core.windows.net/x', 'gs://lake/x');
my $storage = 'https://storage.azure.com';
my $n_files = 0;

sub said { my ($sql) = @_; return (outcome($node, $sql))[2]; }
sub write_to { my ($place) = @_; return sprintf q{SELECT bifang.export_parquet('SELECT 1 AS i', '%s/%d.parquet');}, $place, ++$n_files; }
sub files_asked_for { my %names = map { m{/(\d+)[.]parquet} ? ($1, 1) : () } store_requests(); return scalar keys %names; }
sub heard { return join "\n", $issuer->requests; }

# The errors of a write, and the requests for tokens that it made.
sub writes { my ($place) = @_; return said(write_to($place)) . heard(); }
sub lists { return said('IMPORT FOREIGN SCHEMA ns FROM SERVER s INTO public') . heard(); }

sub writes_with_new_token
{
	my ($place) = @_;

	store_script('on 1 ^PUT status 401');
	return writes($place);
}

sub restart_with
{
	my (%variables) = @_;

	local @ENV{ keys %variables } = values %variables;
	$node->stop;
	return $node->start;
}

$node->safe_psql('postgres', qq{CREATE ROLE alice IN ROLE pg_read_server_files, pg_write_server_files;
	CREATE SERVER s FOREIGN DATA WRAPPER bifang_fdw OPTIONS (allowed_locations '$azure, $google', azure_endpoint '$store/account',
		gcs_endpoint '$store', catalog 'rest', catalog_uri '$url', catalog_auth 'google');
	CREATE USER MAPPING FOR PUBLIC SERVER s});

# ---- consent ----

like(writes($_), qr/there are no credentials[^\n]*\nHINT: [^\n]*\z/, 'without consent, nobody is asked') for $azure, $google;
like(lists(), qr/has no key of a service account.*server "s"\z/s, '... for the catalog either');
said(q{ALTER USER MAPPING FOR PUBLIC SERVER s OPTIONS (use_server_identity 'true')});
is(writes($azure), "token instance api-version=2018-02-01 resource=$storage", 'the managed identity of a virtual machine');
is(writes($google), 'token metadata', "Google's metadata server");
like(lists(), qr{\A/v1/config gcs-token-metadata}, '... whose token serves the catalog too');

# ---- a managed identity that is not ready ----

$issuer->faults(map { "token instance => $_" } 404, 410, 429, 500, 404);
like(writes_with_new_token($azure), qr/\A(token\ instance\ \S+\ \S+\n?){6}\z/x, "Azure's metadata service is asked again five times");
$issuer->faults(('token instance => 410') x 6);
like(writes_with_new_token($azure), qr/\A(token\ instance\ \S+\ \S+\n?){7}\z/x, '... and for longer while it is updated');
$issuer->faults('token instance => 400 {"error": "invalid_request", "error_description": "Identity 0a-1 not found"}');
like(writes_with_new_token($azure), qr/400\ [(]invalid_request[)]:\ Identity\ 0a-1\ not\ found.*managed\ identity/sx, 'its refusal is final, and gives its reason');
writes($azure);

# ---- whose addresses ----

my $refusal = qr/cannot be sent to an address that an ordinary role has chosen/;
store_requests();
like(said(write_to($azure) . 'ALTER SERVER s OWNER TO alice;' . write_to($azure)), $refusal, "an ordinary role's server gets no token, though the session has one");
like(writes($google), $refusal, '... for no store');
like(lists(), $refusal, '... and for no catalog');
is(files_asked_for() . heard(), 1, '... and none was sent');
like(said('ALTER ROLE alice SUPERUSER;' . write_to($azure) . 'ALTER ROLE alice NOSUPERUSER;' . write_to($azure)), qr/:1: ERROR: .*$refusal/, 'a superuser who is demoted');
is(files_asked_for(), 1, '... counts until then');
said('ALTER SERVER s OWNER TO postgres');

said(qq{ALTER SERVER s OPTIONS (ADD store_proxy '$store'); ALTER USER MAPPING FOR PUBLIC SERVER s OPTIONS (ADD azure_client_id 'second')});
like(writes($azure), qr/^token instance api-version=\S+ client_id=second /m, 'the mapping chooses a user-assigned identity, and no proxy sees its request');
said('ALTER SERVER s OPTIONS (DROP store_proxy); ALTER USER MAPPING FOR PUBLIC SERVER s OPTIONS (DROP azure_client_id)');

# ---- files ----

my $dir = PostgreSQL::Test::Utils::tempdir();
sub put { my ($name, $text) = @_; unlink "$dir/$name"; return append_to_file("$dir/$name", $text); }

restart_with(AZURE_TENANT_ID => 'tenant', AZURE_CLIENT_ID => 'pod', AZURE_FEDERATED_TOKEN_FILE => "$dir/token", GOOGLE_APPLICATION_CREDENTIALS => "$dir/google");
like(writes($_), qr/file "[^"]+" does not exist/, 'a missing file') for $azure, $google;
put(token => "pod-1\n");
like(writes($azure), qr{\Atoken federated client_assertion=pod-1 .* client_id=pod .* scope=$storage/[.]default\z}, "Azure's workload identity");
put(token => 'pod-2');
like(writes_with_new_token($azure), qr/\Atoken federated client_assertion=pod-2 /, '... whose file is read again');

put(google => $issuer->google_key);
like(writes($google), qr/\Atoken key iss=lake/, 'the key file of a service account');
my %account = (type => 'external_account', audience => '//iam/pool', subject_token_type => 'urn:ietf:params:oauth:token-type:jwt',
	token_url => "$url/google/exchange", credential_source => { file => "$dir/token" });
put(token => 'pod-1');
put(google => encode_json(\%account));
is(writes_with_new_token($google), 'token exchange audience=//iam/pool grant_type=urn:ietf:params:oauth:grant-type:token-exchange '
	. 'requested_token_type=urn:ietf:params:oauth:token-type:access_token scope=https://www.googleapis.com/auth/cloud-platform '
	. 'subject_token=pod-1 subject_token_type=urn:ietf:params:oauth:token-type:jwt', 'an external account');
put(google => encode_json({ %account, workforce_pool_user_project => 'p-1' }));
like(writes_with_new_token($google), qr/\ options=[{]"userProject":"p-1"[}]\ /x, '... of a workforce pool');
put(token => '{"id": "pod-1"}');
put(google => encode_json({ %account, service_account_impersonation_url => "$url/google/impersonate",
	credential_source => { file => "$dir/token", format => { type => 'json', subject_token_field_name => 'id' } } }));
like(writes_with_new_token($google) . lists(), qr{\Atoken exchange .*\ntoken impersonated/v1/config gcs-token-impersonated}, '... that acts as a service account');
put(google => encode_json({ %account, credential_source => { executable => { command => 'true' } } }));
like(writes_with_new_token($google), qr/has no token file.*HINT: .*programs/s, 'no program is run');

# ---- variables ----

restart_with(IDENTITY_ENDPOINT => "$url/app-service", IDENTITY_HEADER => 'from-platform');
is(writes($azure) . writes($azure), "token app api-version=2019-08-01 resource=$storage", 'the managed identity of App Service');
restart_with(AZURE_TENANT_ID => 'tenant', AZURE_CLIENT_ID => 'app', AZURE_CLIENT_SECRET => 's&cret');
said(q{ALTER SERVER s OPTIONS (SET catalog_auth 'azure', ADD catalog_scope 'api://catalog/.default')});
like(lists(), qr{\Atoken secret client_id=app .* scope=api://catalog/[.]default\n/v1/config azure-token-secret}, "a secret in the environment, and the catalog's own scope");

done_testing();
