# Everybody who hands out bearer tokens, as one scripted peer (Scripted.pm): an OAuth server, Microsoft Entra with Azure's managed
# identities, and Google with its metadata server. It also plays a REST catalog without tables, and a schema registry.
#
# A token is "KIND-token-HOW-N", where KIND is azure, gcs or oauth, so the scripted store takes it. The log has a line
# "token HOW FIELDS" for each request of a token, and "PATH TOKEN" for other requests.
# A fault's action is a status, perhaps with a body. In the mode brief, tokens last a second.
package Issuer;
use strict;
use warnings;
use parent 'Scripted';
use JSON::PP;
use MIME::Base64 qw(decode_base64 decode_base64url);
use PostgreSQL::Test::Utils;
use StorePeer::State qw(decode iso_date);

my $json = JSON::PP->new->utf8->canonical;
my $keys;
my $issued = 0;

sub new
{
	my ($class) = @_;

	$keys = PostgreSQL::Test::Utils::tempdir();
	run_command([ qw(openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out), "$keys/key" ]);
	return $class->start(\&serve);
}

sub url
{
	my ($self) = @_;
	return "http://127.0.0.1:$self->{port}";
}

# The variables by which a server that starts later finds this peer in place of the clouds.
sub environment
{
	my ($self) = @_;
	return (AZURE_AUTHORITY_HOST => $self->url . '/', AZURE_POD_IDENTITY_AUTHORITY_HOST => $self->url, GCE_METADATA_HOST => "127.0.0.1:$self->{port}");
}

# The key file of a service account, with other members if they are given.
sub google_key
{
	my ($self, %members) = @_;
	return $json->encode({ type => 'service_account', client_email => 'lake@project.iam.gserviceaccount.com', private_key_id => 'k1',
		private_key => slurp_file("$keys/key"), token_uri => $self->url . '/google/token', %members });
}

# ---- the issuers: each gives the kind of token, how it was asked for, and whether the request is right ----

sub entra
{
	my ($r, $tenant) = @_;
	my $form = $r->{fields};
	my $federated = ($form->{client_assertion_type} // '') eq 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer';

	return ('azure', $federated ? 'federated' : 'secret', $tenant eq 'tenant' && $form->{grant_type} eq 'client_credentials'
		&& ($federated ? $form->{client_assertion} =~ /^pod-\d\z/ : $form->{client_secret} eq 's&cret'));
}

# The signature of RS256 is the same each time, so openssl can make the expected one.
sub service_account
{
	my ($r) = @_;
	my ($signed, $signature) = delete($r->{fields}{assertion}) =~ /^([\w-]+[.][\w-]+)[.]([\w-]+)\z/ or return ('gcs', 'key', 0);
	my ($header, $claims) = map { $json->decode(decode_base64url($_)) } split /[.]/, $signed;

	IPC::Run::run([ qw(openssl dgst -sha256 -sign), "$keys/key" ], '<', \$signed, '>', \my $expected);
	@{ $r->{fields} }{qw(iss scope)} = @{$claims}{qw(iss scope)};
	return ('gcs', 'key', delete $r->{fields}{grant_type} eq 'urn:ietf:params:oauth:grant-type:jwt-bearer' && decode_base64url($signature) eq $expected
		&& "@{$header}{qw(alg typ kid)}" eq 'RS256 JWT k1' && $claims->{aud} eq 'https://oauth2.googleapis.com/token'
		&& $claims->{exp} - $claims->{iat} == 3600 && abs($claims->{iat} - time) < 300 && $claims->{iss} !~ /^deleted/);
}

sub oauth_client
{
	my ($r) = @_;

	@{ $r->{fields} }{qw(basic client_secret)} = split /:/, decode_base64($r->{login}) if $r->{login};
	return ('oauth', 'client', $r->{fields}{client_secret} eq 's&cret');
}

sub issuer_of
{
	my ($r) = @_;
	my %issuers = (
		'POST /oauth' => \&oauth_client,
		'POST /google/token' => \&service_account,
		'POST /google/exchange' => sub { ('gcs', 'exchange', $r->{fields}{subject_token} eq 'pod-1') },
		'POST /google/impersonate' => sub { ('gcs', 'impersonated', $r->{login} =~ /^gcs-token-exchange/ && $json->decode($r->{body})->{scope}[0]) },
		'GET /computeMetadata/v1/instance/service-accounts/default/token' => sub { ('gcs', 'metadata', $r->{headers}{'metadata-flavor'} eq 'Google') },
		'GET /metadata/identity/oauth2/token' => sub { ('azure', 'instance', $r->{headers}{metadata} eq 'true') },
		'GET /app-service' => sub { ('azure', 'app', $r->{headers}{'x-identity-header'} eq 'from-platform') });
	my ($tenant) = $r->{path} =~ m{^/([^/]+)/oauth2/v2[.]0/token\z};

	return $tenant ? sub { entra($r, $tenant) } : $issuers{"$r->{method} $r->{path}"};
}

sub grant
{
	my ($self, $r, $issuer) = @_;
	my ($kind, $how, $is_right) = $issuer->($r);
	my $fields = $r->{fields};
	my $fault = $self->arrives(join ' ', 'token', $how, map { "$_=$fields->{$_}" } sort keys %$fields);
	my $life = $self->has('brief') ? 1 : 3600;
	my $token = "$kind-token-$how-" . ++$issued;

	return split / /, $fault, 2 if $fault;
	return (401, { error => 'invalid_client', error_description => $r->{body}, $kind eq 'azure' ? (error_codes => [7_000_215]) : () }) if !$is_right;
	return (200, { accessToken => $token, expireTime => iso_date(time + $life) }) if $how eq 'impersonated';
	return (200, { access_token => $token, expires_on => q{} . (time + $life) }) if $how eq 'app';
	return (200, { access_token => $token, expires_in => $how eq 'instance' ? "$life" : $life });
}

sub answer
{
	my ($self, $r) = @_;
	my $issuer = issuer_of($r);

	return $self->grant($r, $issuer) if $issuer;
	my $fault = $self->arrives("$r->{path} $r->{login}");
	return split / /, $fault, 2 if $fault;
	return (200, { identifiers => [], schema => '{"type": "record", "name": "r", "fields": [{"name": "id", "type": "int"}]}' });
}

sub serve
{
	my ($self, $client) = @_;
	my $head = do { local $/ = "\r\n\r\n"; <$client> } // return;
	my %r = (headers => { map { /^(.*?): (.*)/ ? (lc $1, $2) : () } split /\r\n/, $head }, body => '');

	@r{qw(method path query)} = $head =~ /^(\w+) ([^? ]*)\??(\S*)/;
	print {$client} "HTTP/1.1 100 Continue\r\n\r\n" if $r{headers}{expect};
	read $client, $r{body}, $r{headers}{'content-length'} // 0;
	$r{login} = ($r{headers}{authorization} // '') =~ s/^(?:Bearer|Basic) //r;
	$r{fields} = { map { decode($_) } map { /^(.*?)=(.*)/ } split /&/, $r{body} || $r{query} };
	my ($status, $body) = $self->answer(\%r);
	$body = ref $body ? $json->encode($body) : $body // '';
	return print {$client} "HTTP/1.1 $status X\r\nConnection: close\r\nContent-Length: ", length $body, "\r\n\r\n", $body;
}

1;
