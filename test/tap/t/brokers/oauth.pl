# SASL OAUTHBEARER, MSK's token and client.id, against a script that plays the token endpoint and the login in front of a mock cluster.
# Also the schema registry's token, and compression.
use strict;
use warnings;
use Digest::SHA qw(hmac_sha256 hmac_sha256_hex sha256_hex);
use IO::Select;
use IO::Socket::INET;
use MIME::Base64 qw(decode_base64 decode_base64url);
use POSIX ();
use PostgreSQL::Test::Utils;
use Test::More;
use Issuer;
use Lake;
use Peer;

my ($SASL_HANDSHAKE, $API_VERSIONS, $SASL_AUTHENTICATE, $METADATA) = (17, 18, 36, 3);
my ($UNSUPPORTED_VERSION, $AUTHENTICATION_FAILED) = (35, 58);
my $brokers = start_peer();
my $heard = PostgreSQL::Test::Utils::tempdir() . '/heard';
my @mock_ports = $brokers =~ /:(\d+)/g;
my ($endpoint, @gates) = map { IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 20) or die $! } 0 .. @mock_ports;
my %mock_port = map { $gates[$_]->sockport => $mock_ports[$_] } 0 .. $#gates;
my %gate_port = reverse %mock_port;

# The client "app" gets a token that the brokers refuse. The first token of "brief" lasts two seconds.
sub serve_token
{
	my ($client) = @_;
	my $head = do { local $/ = "\r\n\r\n"; <$client> } // return;
	my $login = decode_base64(($head =~ /^POST .*^Authorization: Basic (\S+)/ms)[0] // q{});
	my %tokens = ('app:s3cret' => [ 't0k\\/en', 3600 ], 'reader:s3cret' => [ 'good', 3600 ],
		'revoked:s3cret' => [ slurp_file($heard) =~ /^form revoked/m ? 'good' : 'bad', 3600 ],
		'brief:s3cret' => slurp_file($heard) =~ /^form brief/m ? [ 'good-second', 3600 ] : [ 'good-first', 2 ]);

	read $client, my $form, ($head =~ /^Content-Length: (\d+)/mi)[0] // 0;
	append_to_file($heard, 'form ' . $login =~ s/:.*//r . " $form\n");
	print {$client} $tokens{$login}
		? qq(HTTP/1.0 200 OK\r\n\r\n{"access_token": "$tokens{$login}[0]", "expires_in": $tokens{$login}[1]})
		: "HTTP/1.0 401 No\r\n\r\n$head";
	return;
}

# MSK's token is a signed URL. Every key has the secret "secret".
sub is_signed_for_msk
{
	my ($token) = @_;
	my ($host, $query, $signature) = decode_base64url($token) =~ m{^https://([^/]+)/[?](\S+)&X-Amz-Signature=(\w+)&User-Agent=\w+\z} or return 0;
	my ($scope, $time) = map { s{%2F}{/}gr } $query =~ /X-Amz-Credential=\w+%2F([^&]+)&X-Amz-Date=(\w+)/;
	my $request = join "\n", 'GET', '/', join('&', sort split /&/, $query), "host:$host", '', 'host', sha256_hex('');
	my $key = 'AWS4secret';

	$key = hmac_sha256($_, $key) for split m{/}, $scope;
	append_to_file($heard, "signed $host $query\n");
	return $signature eq hmac_sha256_hex(join("\n", 'AWS4-HMAC-SHA256', $time, $scope, sha256_hex($request)), $key);
}

sub receive
{
	my ($socket) = @_;
	read($socket, my $size, 4) or return;
	read $socket, my $message, unpack 'N', $size;
	return $message;
}

# The mock knows no SASL. A gate answers the login, and then passes requests on, with the gates' ports in the metadata.
sub serve_gate
{
	my ($client) = @_;
	my $mock = IO::Socket::INET->new("127.0.0.1:$mock_port{ $client->sockport }") or return;
	my $logged_in;

	while (defined(my $request = receive($client)))
	{
		my ($key, $version, $id, $name, $rest) = unpack 'n n N n/a a*', $request;
		my $answer;

		if ($key == $SASL_HANDSHAKE) { $answer = pack 'n N n/a', 0, 1, 'OAUTHBEARER'; }
		elsif ($key == $API_VERSIONS && $version > 0) { $answer = pack 'n N n3', $UNSUPPORTED_VERSION, 1, $API_VERSIONS, 0, 0; }
		elsif ($key == $SASL_AUTHENTICATE)
		{
			append_to_file($heard, "login $name " . unpack('N/a', $rest) =~ tr/\1/ /r . "\n");
			$logged_in = $rest =~ /auth=Bearer (good|[\w-]+)/ && ($1 eq 'good' || is_signed_for_msk($1));
			$answer = $logged_in ? pack('n n N', 0, 0, 0) : pack('n n/a N', $AUTHENTICATION_FAILED, 'not today', 0);
		}
		else
		{
			last unless $logged_in || $key == $API_VERSIONS;
			print {$mock} pack 'N/a', $request;
			$answer = substr receive($mock) // last, 4;
			$answer =~ s/127\.0\.0\.1\K(....)/pack 'N', $gate_port{ unpack 'N', $1 }/gse if $key == $METADATA;
			substr $answer, 2, 4, pack('N n6', 2 + unpack('x2 N', $answer), $SASL_HANDSHAKE, 0, 1, $SASL_AUTHENTICATE, 0, 0) if $key == $API_VERSIONS;
		}
		print {$client} pack 'N/a', pack('N', $id) . $answer;
	}
	return;
}

append_to_file($heard, q{});
my $parent = $$;
if (fork == 0)
{
	local @SIG{qw(PIPE CHLD)} = ('IGNORE') x 2;
	while (getppid == $parent)
	{
		for my $listener (IO::Select->new($endpoint, @gates)->can_read(1))
		{
			my $client = $listener->accept or next;

			if ($listener == $endpoint) { serve_token($client); }
			elsif (fork == 0) { serve_gate($client); POSIX::_exit(0); }
		}
	}
	POSIX::_exit(0);
}

my $issuer = Issuer->new;
local @ENV{qw(AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY)} = qw(ofserver secret);
my $node = new_lake('oauth', fsync => 'off');
my $session = open_session($node);
sub sql { my ($text) = @_; return said($session, $text); }

sql(sprintf q{CREATE SERVER o FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '127.0.0.1:%d', broker_timeout '170',
	broker_protocol 'SASL_PLAINTEXT', broker_mechanism 'OAUTHBEARER', broker_client_id 'reports', broker_client_rack 'a',
	oauth_token_url 'http://127.0.0.1:%d/token', oauth_scope 'read&write all', oauth_extensions 'logicalCluster=lkc-1');
	CREATE USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (broker_user 'app', broker_password 's3cret');
	CREATE FOREIGN TABLE o (value text) SERVER o OPTIONS (topic 'o')}, $gates[0]->sockport, $endpoint->sockport);
like(sql('TABLE o'), qr/^42501: .*refuse the login.*not today/, 'the login is answered');
like(slurp_file($heard), qr{^login reports n,, auth=Bearer t0k/en logicalCluster=lkc-1 }m, 'it has client id, token and extensions');
is_deeply([ slurp_file($heard) =~ /^form app (.*)/mg ], [ ('grant_type=client_credentials&scope=read%26write%20all') x 2 ],
	'a refused token is replaced once');
sql(q{ALTER USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (SET broker_password 'other')});
like(sql('TABLE o'), qr/^42501: .*could not get an OAuth token: HTTP status 401/, 'the token is not for another secret');

peer('create o 3');
sql(q{ALTER USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (SET broker_user 'reader', SET broker_password 's3cret')});
is(sql('INSERT INTO o SELECT generate_series(1, 30); SELECT sum(value::int) FROM o'), 465, 'a token that the brokers accept writes and reads');

sql(q{ALTER USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (SET broker_user 'revoked')});
sql('SELECT count(*) FROM o');
is(sql('SELECT count(*) FROM o') . ' ' . (() = slurp_file($heard) =~ /^form revoked/mg), '30 2', 'a token that the brokers refuse is replaced before it expires');

# A slow machine can fail while the first token lasts, so only the state after the renewal counts.
sql(q{ALTER USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (SET broker_user 'brief')});
for (1 .. 1000)
{
	last if slurp_file($heard) =~ /^login .*good-second/m;
	sql('SELECT count(*) FROM o; SELECT pg_sleep(0.2)');
}
is(sql('SELECT count(*) FROM o') . ' ' . (() = slurp_file($heard) =~ /^form brief/mg), '30 2', 'a session renews a token that runs out, once');

# ---- Amazon MSK ----

sql(q{ALTER SERVER o OPTIONS (SET broker_mechanism 'AWS_MSK_IAM', DROP oauth_extensions)});
like(sql('TABLE o'), qr/has no credentials for AWS_MSK_IAM/, 'MSK needs keys');
sql(q{ALTER USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (ADD use_server_identity 'true')});
like(sql('TABLE o'), qr/region of the brokers is not known/, '... and a region');
is(sql(q{ALTER SERVER o OPTIONS (ADD broker_region 'eu-west-1'); SELECT count(*) FROM o}), 30, "the server's identity signs a token");
like(sql('CREATE ROLE alice IN ROLE pg_read_server_files; ALTER SERVER o OWNER TO alice; TABLE o'), qr/^42501: .*an ordinary role has chosen/,
	"... but not for an ordinary role's brokers");
is(sql(q{ALTER USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (ADD s3_access_key_id 'own', ADD s3_secret_access_key 'secret', ADD s3_session_token 'a+b/c=');
	SELECT count(*) FROM o}), 30, "a mapping's keys do");
is((slurp_file($heard) =~ /^signed (.*)/mg)[-1] =~ s/\d{8}(?:T\d{6}Z)?/TIME/gr,
	'kafka.eu-west-1.amazonaws.com Action=kafka-cluster%3AConnect&X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=own%2FTIME%2Feu-west-1%2F'
		. 'kafka-cluster%2Faws4_request&X-Amz-Date=TIME&X-Amz-Expires=900&X-Amz-SignedHeaders=host&X-Amz-Security-Token=a%2Bb%2Fc%3D', '... with this URL');

# STS gives no keys here, so there is no token with which the library would look for this broker.
sql(qq{ALTER SERVER o OPTIONS (DROP broker_region, SET brokers 'b-1.name.c2.kafka.eusc-de-east-1.amazonaws.invalid:9098', ADD s3_sts_endpoint '${\ $issuer->url }');
	ALTER USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (ADD s3_role_arn 'arn:role'); TABLE o});
like(join(' ', $issuer->requests), qr{Credential=own/\d+/eusc-de-east-1/sts/}, "a role is assumed first, in the region of the broker's name");

# ---- the schema registry ----

peer('create framed 1');
sql(qq{CREATE SERVER r FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170', registry_cache 'false',
	schema_registry '${\ $issuer->url }', registry_auth 'oauth2', oauth_token_url '${\ $issuer->url }/oauth', oauth_audience 'schemas');
	CREATE USER MAPPING FOR CURRENT_USER SERVER r OPTIONS (registry_user 'reader', registry_password 's&cret');
	CREATE FOREIGN TABLE unframed (value bytea) SERVER r OPTIONS (topic 'framed'); INSERT INTO unframed VALUES (decode('00000000010e', 'hex'));
	CREATE FOREIGN TABLE framed (id int) SERVER r OPTIONS (topic 'framed', value 'avro', value_framing 'confluent')});
is(sql('TABLE framed; TABLE framed'), "7\n7", 'the registry gets a token');
is_deeply([ grep { !/ oauth-token-client-1\z/ } $issuer->requests ], ['token client audience=schemas basic=reader client_secret=s&cret grant_type=client_credentials'],
	'... which is fetched once');
$issuer->faults('^/schemas => 401');
is(sql('TABLE framed') . ' ' . ($issuer->requests)[-1] =~ s/.* //r, '7 oauth-token-client-2', '... and replaced after 401');

# The mock keeps 5 MB of a partition, so it has all of these only if they are compressed.
sql("CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170')");
for my $codec (qw(none gzip LZ4))
{
	peer("create $codec 1");
	is(sql(qq{CREATE FOREIGN TABLE $codec\_t (value text) SERVER k OPTIONS (topic '$codec', broker_compression '$codec');
		INSERT INTO $codec\_t SELECT repeat('x', 100000) FROM generate_series(1, 100); SELECT count(value) = 100 FROM $codec\_t}),
		$codec eq 'none' ? 'f' : 't', "compression $codec");
}

done_testing();
