# SASL OAUTHBEARER and client.id, against a script that plays the token endpoint and a broker's login; and compression.
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;
use MIME::Base64;
use POSIX ();
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my ($SASL_HANDSHAKE, $API_VERSIONS, $SASL_AUTHENTICATE, $METADATA) = (17, 18, 36, 3);
my $brokers = start_peer();
my $heard = PostgreSQL::Test::Utils::tempdir() . '/heard';
my ($endpoint, $broker) = map { IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 20) or die $! } 1, 2;

sub serve_token
{
	my ($client) = @_;
	my $head = do { local $/ = "\r\n\r\n"; <$client> } // return;
	my $known = encode_base64('app:s3cret', q{});

	read $client, my $form, ($head =~ /^Content-Length: (\d+)/mi)[0] // 0;
	append_to_file($heard, "form $form\n");
	print {$client} $head =~ /^POST .*^Authorization: Basic \Q$known\E\r$/ms
		? qq(HTTP/1.0 200 OK\r\n\r\n{"access_token": "t0k\\/en", "expires_in": 3600})
		: "HTTP/1.0 401 No\r\n\r\n$head";
	return;
}

# It notes the login and refuses it, with error code 58.
sub serve_login
{
	my ($client) = @_;

	while (read($client, my $size, 4))
	{
		read $client, my $request, unpack 'N', $size;
		my ($key, $version, $id, $name, $rest) = unpack 'n n N n/a a*', $request;
		my @versions = ([ $METADATA, 0, 4 ], [ $SASL_HANDSHAKE, 0, 1 ], [ $API_VERSIONS, 0, 3 ], [ $SASL_AUTHENTICATE, 0, 0 ]);
		my $answer = $key == $API_VERSIONS ? pack('n C', 0, 1 + @versions) . join(q{}, map { pack 'n3 x', @$_ } @versions) . pack('N x', 0)
			: $key == $SASL_HANDSHAKE ? pack('n N n/a', 0, 1, 'OAUTHBEARER')
			: pack('n n/a N', 58, 'not today', 0);

		append_to_file($heard, "login $name " . unpack('N/a', $rest) =~ tr/\1/ /r . "\n") if $key == $SASL_AUTHENTICATE;
		print {$client} pack 'N/a', pack('N', $id) . $answer;
		last if $key == $SASL_AUTHENTICATE;
	}
	return;
}

my $parent = $$;
if (fork == 0)
{
	local $SIG{PIPE} = 'IGNORE';
	while (getppid == $parent)
	{
		($_ == $endpoint ? \&serve_token : \&serve_login)->(scalar $_->accept) for IO::Select->new($endpoint, $broker)->can_read(1);
	}
	POSIX::_exit(0);
}

my $node = new_lake('oauth', fsync => 'off');
my $session = open_session($node);
sub sql { my ($text) = @_; return said($session, $text); }

sql(sprintf q{CREATE SERVER o FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '127.0.0.1:%d', broker_timeout '170',
	broker_protocol 'SASL_PLAINTEXT', broker_mechanism 'OAUTHBEARER', broker_client_id 'reports', broker_client_rack 'a',
	oauth_token_url 'http://127.0.0.1:%d/token', oauth_scope 'read&write all', oauth_extensions 'logicalCluster=lkc-1');
	CREATE USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (broker_user 'app', broker_password 's3cret');
	CREATE FOREIGN TABLE o (value text) SERVER o OPTIONS (topic 'o')}, $broker->sockport, $endpoint->sockport);
like(sql('TABLE o'), qr/^42501: .*refuse the login.*not today/, 'the login is answered') for 1, 2;
like(slurp_file($heard), qr{^login reports n,, auth=Bearer t0k/en logicalCluster=lkc-1 }m, 'it has client id, token and extensions');
is(join(q{;}, slurp_file($heard) =~ /^form (.*)/mg), 'grant_type=client_credentials&scope=read%26write%20all', 'a session asks for one token');
sql(q{ALTER USER MAPPING FOR CURRENT_USER SERVER o OPTIONS (SET broker_password 'other')});
like(sql('TABLE o'), qr/^42501: .*refuses the client with status 401$/, 'which is not for another secret');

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
