# What a REST catalog configures for its store: encryption, the region, the signer, and keys in the catalog's configuration.
use strict;
use warnings;
use JSON::PP;
use List::Util qw(uniq);
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;
use StorePeer qw(start_store store_script store_requests);

my $store = start_store();
my %keys = ('s3.access-key-id' => 'key', 's3.secret-access-key' => 'secret');
my ($mine, $theirs) = map { $_ x 43 . q{=} } qw(A Q);

# The file "load" has more members for a load, and "signed" gets each request to the signer.
sub access
{
	my ($catalog, $request, $table) = @_;

	return %{ decode_json(($catalog->lines('load'))[0] // '{}') } if $table;
	$catalog->put(signed => encode_json({ map { $_ => $request->{$_} } qw(path headers json) }));
	RestCatalog::refuse(403, "no: $request->{body}") if $catalog->has('echo');
	return (uri => $request->{json}{uri}, headers => { Authorization => ['Bearer gcs-token'] });
}

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir(), \&access);
$peer->put('load');
start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', s3_endpoint '$store', gcs_endpoint '$store'", q{catalog_token 'general'},
	'bifang.enable_store_cache' => 'off');

sub loads { my (%members) = @_; return $peer->put(load => encode_json(\%members)); }
sub vends { my (%config) = @_; return loads(config => { %keys, %config }); }
sub mapping { my ($options) = @_; return "BEGIN; ALTER USER MAPPING FOR postgres SERVER cat OPTIONS ($options);"; }
sub server { my ($options) = @_; return "BEGIN; ALTER SERVER cat OPTIONS ($options);"; }

my $write = q{INSERT INTO v VALUES (1); SELECT FROM bifang.flush('v');};
my $large = q{INSERT INTO v SELECT 1, string_agg(encode(sha512((g * 9999 + k)::text::bytea), 'base64'), '')
	FROM generate_series(1, 200) g, generate_series(1, 720) k GROUP BY g; SELECT FROM bifang.flush('v');};

# The encryption headers of the statements' writes, each combination once. Those of a part stand behind "part".
sub encryption
{
	my ($sql) = @_;
	my %seen;

	store_requests();
	ours($sql);
	for (grep { /^PUT|^POST\ \S+uploads=/x } store_requests())
	{
		$seen{ join q{ }, (/partNumber/x ? 'part' : ()), /\ x-amz-server-side-encryption(?:-aws-kms-key-id|-customer-key)?=(\S+)/gx } = 1;
	}
	return join q{, }, sort keys %seen;
}

# ---- encryption

vends();
ours("CREATE FOREIGN TABLE v (i int, s text) SERVER cat OPTIONS (table_location 's3://lake/v'); $write");
my $customer = mapping("s3_sse_customer_key '$mine'");
is(encryption("$customer $write $large"), "$mine, part $mine", "the mapping's customer key goes with vended keys, also in parts");
store_script('set customer_keys 1');
is(ours("$customer $write SELECT sum(i) FROM v"), 2, '... and files that were written without it are still read');
store_script('set customer_keys 0');

vends('s3.sse.type' => 'kms', 's3.sse.key' => 'key1');
is(encryption("BEGIN; $write $large"), 'aws:kms key1, part', "the catalog's KMS key is used, also for an upload in parts");
is(encryption(server("s3_sse 'aws:kms'") . $write), 'aws:kms key1', '... also beside an option that agrees');
like(said("$_ $write"), qr/another\ encryption.*HINT/sx, '... and an option that disagrees refuses the write')
	for $customer, server("s3_sse 'AES256'"), server("s3_sse_kms_key_id 'key2'");
for my $case ([ s3 => undef, 'AES256' ], [ 'DSSE-KMS' => 'key1', 'aws:kms:dsse key1' ], [ custom => $theirs, $theirs ], [ none => 'key1', q{} ])
{
	vends('s3.sse.type' => $case->[0], 's3.sse.key' => $case->[1]);
	is(encryption("BEGIN; $write"), $case->[2], "s3.sse.type $case->[0]");
}
vends('s3.sse.type' => 'quantum');
like(said("BEGIN; $write"), qr/"s3.sse.type"\ is\ not\ supported/x, 'an unknown type refuses the write');
is(ours('SELECT sum(i) FROM v'), 1, '... but no read');

my $own = mapping(q{s3_access_key_id 'other', s3_secret_access_key 'othersecret'});
loads(config => { 's3.sse.type' => 's3' });
is(encryption("$own $write"), 'AES256', "the catalog's encryption goes with the mapping's keys");
is(encryption("$own ALTER SERVER cat OPTIONS (catalog_delegation 'false'); $write"), 'AES256', '... also without catalog_delegation');

# The catalog can tell of a table's encryption only after the creating transaction.
ours(q{CREATE SERVER keyed FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', } . "catalog_uri '${\ $peer->url }', s3_endpoint '$store');"
	. q{CREATE USER MAPPING FOR postgres SERVER keyed OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret')});

sub created_and_flushed
{
	my ($name) = @_;
	return said("BEGIN; CREATE FOREIGN TABLE $name (i int) SERVER keyed OPTIONS (table_location 's3://lake/$name', direct_load 'true');
		INSERT INTO $name VALUES (1); SET LOCAL bifang.direct_load_rows = 1; INSERT INTO $name VALUES (2), (4);
		SELECT bifang.flush('$name'); DELETE FROM $name WHERE i = 2; SELECT bifang.flush('$name'); COMMIT");
}

vends('s3.sse.type' => 'kms', 's3.sse.key' => 'key1');
store_requests();
like(created_and_flushed('early'), qr/WARNING.*withdrawn.*HINT:\ +Flush/sx, "files from before the table's creation lack its encryption, and are withdrawn");
my %balance;
for (store_requests()) { $balance{$2} = $1 if m{^(PUT|DELETE)\ (/lake/early/\S+)}x; }
is(join(q{ }, uniq values %balance), 'DELETE', '... and removed');
is(ours('SELECT sum(i) FROM early') . q{ } . @{ $peer->metadata('early')->{snapshots} }, '5 0', '... while their rows stay, also those of a direct load');
is(encryption(q{SELECT FROM bifang.flush('early')}), 'aws:kms key1', '... for the next flush');
is(theirs(q{CREATE FOREIGN TABLE early (i int) SERVER cat OPTIONS (table 'early'); SELECT sum(i) FROM early}), 5, '... which the catalog gets');
$peer->put(configuration => encode_json({ defaults => { 's3.sse.type' => 'kms', 's3.sse.key' => 'key1' } }));
is(created_and_flushed('known') . @{ $peer->metadata('known')->{snapshots} }, 3, "files that have the encryption of the catalog's configuration stay");
$peer->put(configuration => '{}');

loads(config => { 'gcs.oauth2.token' => 'gcs-token', 'gcs.encryption-key' => $theirs });
ours(q{CREATE FOREIGN TABLE g (i int) SERVER cat OPTIONS (table_location 'gs://lake/g')});
like(said(q{BEGIN; INSERT INTO g VALUES (1); SELECT bifang.flush('g')}), qr/"gcs.encryption-key"\ is\ not\ supported/x, 'a key for GCS refuses the write');

# ---- the region and the signer

sub signer
{
	my ($before) = @_;
	ours(($before // q{}) . 'TABLE v');
	return decode_json(($peer->lines('signed'))[0]);
}

store_script('set region eu-central-1');
vends('client.region' => 'eu-central-1');
store_requests();
ours('TABLE v');
is(scalar(grep { !m{/eu-central-1/}x } store_requests()), 0, "vended keys sign for the catalog's region at once");
vends('client.region' => 'eu-west-9');
is(ours('SELECT sum(i) FROM v'), 1, '... unless the store names another');
store_script('set region us-east-1');

my %signing = ('s3.remote-signing-enabled' => 'true', 'client.region' => 'eu-central-1');
loads(config => \%signing);
my $asked = signer();
is("$asked->{path} $asked->{json}{region} $asked->{headers}{authorization}", '/v1/aws/s3/sign eu-central-1 Bearer general', 'an older catalog has one signer');
my %config = (properties => { ticket => 'hush-ticket' }, headers => { 'X-Tenant' => [qw(hush-a b)] });
loads(config => { %signing, token => 'of-table' }, 'remote-signing-config' => \%config);
$asked = signer();
is("$asked->{path} $asked->{json}{properties}{ticket} $asked->{headers}{'x-tenant'} $asked->{headers}{authorization}",
	'/v1/namespaces/public/tables/v/sign hush-ticket hush-a,b Bearer of-table', "a table's signer gets its properties, its headers and the table's token");
$peer->faults('/sign => refuse 403');
is(ours('SELECT sum(i) FROM v'), 1, '... which are renewed when the signer refuses them');
$peer->modes('echo');
like(said("$customer TABLE v") =~ s/hush|$mine/SHOWN/grx, qr/^(?!.*SHOWN).*signed:\ HTTP\ status\ 403/sx, "a signer's refusal repeats no secret");
$peer->modes;

# ---- keys in the catalog's configuration

sub key_used
{
	my ($configuration, $before) = @_;

	$peer->put(configuration => encode_json($configuration));
	store_requests();
	ours(($before // q{}) . 'TABLE v');
	my %ids = map { m{Credential=([^/]+)/}x ? ($1 => 1) : () } store_requests();
	return join q{ }, sort keys %ids;
}

loads();
is(key_used({ defaults => \%keys }), 'key', 'keys in the defaults serve a mapping without keys');
is(key_used({ defaults => \%keys }, $own), 'other', "... and the mapping's keys count before them");
is(key_used({ overrides => \%keys }, $own), 'key', "keys in the overrides count before the mapping's");
vends();
is(key_used({ overrides => { 's3.access-key-id' => 'wrong', 's3.secret-access-key' => 'wrong', 's3.session-token' => 'wrong' } }), 'key',
	"the table's keys count before those, and get no token of theirs");

done_testing();
