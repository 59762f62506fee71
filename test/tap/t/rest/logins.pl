# The logins of bifang_rest are PostgreSQL's: by Basic, by tokens, and over TLS. Nothing stands in for a caller's password.
use strict;
use warnings;
use MIME::Base64 qw(encode_base64url decode_base64url);
use PostgreSQL::Test::Utils;
use RestProgram;
use RestStandIn;
use Test::More;

my $node = new_stand_in('local all trusted trust');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $namespaces = '/v1/lake/namespaces';
my $exchange = 'grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Atoken-exchange';

sub sql { return $node->safe_psql('postgres', $_[0]) }

sql(q{CREATE ROLE trusted LOGIN PASSWORD 'secret'; CREATE ROLE "x' dbname='template1" LOGIN PASSWORD 'a:b ''c&d+%'});
append_to_file("$dir/pgpass", "*:*:*:*:secret\n");
chmod 0600, "$dir/pgpass";
my $rest = do {
	local @ENV{qw(PGPASSWORD PGPASSFILE PGUSER)} = ('secret', "$dir/pgpass", 'engine');
	RestProgram->start($node, "--token-key-file=$dir/key");
};

# The role that a request runs as, or its status.
sub role_of
{
	my ($program, @login) = @_;
	my $answer = $program->request(GET => $namespaces, @login);

	return $answer->{json}{role} // $answer->{status};
}

sub fetch { return $rest->request(POST => '/v1/oauth/tokens', body => @_) }
sub oauth_error { return "$_[0]{status} $_[0]{json}{error}" }

# Passwords --------------------------------------------------------------------------------------------
is(role_of($rest, login => 'engine:secret'), 'engine', "a request runs as its caller's role");
is(role_of($rest, login => 'engine:wrong'), 401, 'a pooled connection does not serve another password');
is(role_of($rest, login => 'other:secret'), 'other', 'nor another role with the same password');
is(role_of($rest, login => $_), 401, "the program's own password does not complete the login \"$_\"") for 'engine:', 'engine', ':secret';
is(role_of($rest), 401, 'a request without a login');
is(role_of($rest, login => "$_:secret"), 401, "$_, whom PostgreSQL trusts without a password, is refused") for qw(trusted postgres);
like($rest->logged, qr/"trusted".*without[ ]a[ ]password/x, 'the log says why');
is(role_of($rest, login => q{x' dbname='template1:a:b 'c&d+%}), q{x' dbname='template1}, 'a login is no connection string');
is($rest->request(POST => "$namespaces/n/tables/t/metrics", login => 'engine:wrong', body => '{}')->{status}, 401, 'metrics need a login too');

my @refusals = map { $rest->request(GET => $namespaces, login => "$_:wrong")->{body} =~ s/$_/ROLE/rx } qw(engine nobody trusted);
is_deeply([ @refusals[ 1, 2 ] ], [ @refusals[ 0, 0 ] ], 'a refusal does not tell whether the role exists');

sql('REVOKE CONNECT ON DATABASE postgres FROM PUBLIC');
is(role_of($rest, login => 'weak:secret'), 403, 'a role without CONNECT');
sql('GRANT CONNECT ON DATABASE postgres TO PUBLIC');

# Tokens -----------------------------------------------------------------------------------------------
my $issued = fetch('grant_type=client_credentials&client_id=engine&client_secret=secret&scope=catalog')->{json};
my $token = $issued->{access_token};
is("$issued->{token_type} $issued->{expires_in}", 'bearer 3600', 'a token for client credentials');
is(role_of($rest, token => $token), 'engine', 'it stands for its role');
unlike(join(q{ }, $token, map { decode_base64url($_) } split /[.]/x, $token), qr/secret|engine/x, 'and does not show the login');
is(role_of($rest, token => $rest->token('other:secret')), 'other', 'credentials in a Basic header');
sql(q{CREATE ROLE plus LOGIN PASSWORD 'a+b/%41='});
is(role_of($rest, token => $rest->token($_)), 'plus', "that header may be form-encoded or not: $_") for 'plus:a+b/%41=', 'pl%75s:a%2Bb%2F%2541%3D';
is($rest->token('plus:a%2Bb'), undef, 'a secret can be wrong in both readings');
is(role_of($rest, token => $rest->request(POST => '/v1/oauth/tokens?grant_type=client_credentials&client_id=other&client_secret=secret')->{json}{access_token}),
	'other', 'credentials in the query string');
is(role_of($rest, token => fetch("$exchange&subject_token=$token", token => $token)->{json}{access_token}), 'engine', 'a token is exchanged for a new one');
is(oauth_error(fetch('grant_type=client_credentials&client_id=engine&client_secret=wrong')), '401 invalid_client', 'no token for a wrong password');
is(oauth_error(fetch('grant_type=client_credentials&client_id=trusted&client_secret=x')), '401 invalid_client', 'nor for a trusted role');
is(oauth_error(fetch('grant_type=password')), '400 unsupported_grant_type', 'another grant');

my ($header, undef, $seal) = split /[.]/x, $token;
is(role_of($rest, token => join q{.}, $header, encode_base64url('{"exp":9999999999}'), $seal), 401, "a token's expiry cannot be changed");

my $beside = RestProgram->start($node, "--token-key-file=$dir/key", '--token-lifetime=1');
is(role_of($beside, token => $token), 'engine', 'another program with the same key file takes the token');
is((stat "$dir/key")[2] & oct 777, oct 600, "the key file was created as its owner's secret");
my $short = $beside->token('engine:secret');
my ($expiry) = decode_base64url((split /[.]/x, $short)[1]) =~ /\A[{]"exp":(\d+)[}]\z/x;
wait_until('the token expires', sub { time >= $expiry });
like($rest->request(GET => $namespaces, token => $short)->{json}{error}{message}, qr/has[ ]expired/x, 'a token expires');
is(oauth_error(fetch("$exchange&subject_token=$short", token => $short)), '401 invalid_client', 'it cannot be exchanged then');
is(role_of($rest, token => fetch("$exchange&subject_token=$short", login => 'engine:secret')->{json}{access_token}), 'engine', 'except with the password');
$beside->stop;
$beside = RestProgram->start($node);
is(role_of($beside, token => $token), 401, 'a program with another key refuses the token');
$beside->stop;

# A login that changes ---------------------------------------------------------------------------------
sql('ALTER ROLE other CONNECTION LIMIT 0');
is($rest->token('other:secret'), undef, 'a token needs a new login, also beside a pooled connection');
sql('ALTER ROLE other CONNECTION LIMIT -1');
$beside = RestProgram->start($node, '--token-lifetime=1');
is(role_of($beside, login => 'other:secret'), 'other', 'a role has a pooled connection');
sql('ALTER ROLE other CONNECTION LIMIT 0');
wait_until('a connection in steady use ends', sub { role_of($beside, login => 'other:secret') ne 'other' });
sql('ALTER ROLE other CONNECTION LIMIT -1');
$beside->stop;
my $outdate = q{INSERT INTO changed_logins SELECT pid FROM pg_stat_activity WHERE usename = 'engine'};
sql($outdate);
is(role_of($rest, token => $token), 'engine', 'if the server doubts a connection, the program logs in again');
sql("ALTER ROLE engine PASSWORD 'new'; $outdate");
is(oauth_error(fetch("$exchange&subject_token=$token")), '401 invalid_client', 'after a change of the password, the token cannot be exchanged');
is(role_of($rest, token => $token), 401, 'nor used');
is(role_of($rest, login => 'engine:new'), 'engine', 'the new password works');
unlike($rest->logged, qr/secret|wrong|\Q$seal\E/x, 'the log has no password and no token');
$rest->stop;

# What the program refuses at its start ----------------------------------------------------------------
sub complaint
{
	my @arguments = @_;
	my ($out, $err) = (q{}, q{});

	IPC::Run::run([ 'bifang_rest', @arguments ], \undef, \$out, \$err, IPC::Run::timeout($PostgreSQL::Test::Utils::timeout_default));
	return $? ? $err : "no error: $out";
}

# The connection string is checked after the address. It is wrong here, so that the program never gets to listen.
like(complaint("--listen=$_:0", 'user=x'), qr/is[ ]not[ ]a[ ]loopback[ ]address/x, "$_ needs TLS or a flag") for qw(0.0.0.0 [::] 192.0.2.1);
like(complaint(@{$_}, 'user=x'), qr/must[ ]not[ ]have[ ]"user"/x, "@{$_} passes the check of the address")
	for ['--listen=[::1]:0'], [qw(--listen=0.0.0.0:0 --allow-plain-http)], [qw(--listen=0.0.0.0:0 --tls-cert=x --tls-key=y)];
like(complaint('dbname=x password=hidden'), qr/\A(?!.*hidden).*must[ ]not[ ]have[ ]"password"/sx, 'the program has no login of its own');
like(complaint('--pool-size=1', 'dbname=x'), qr/--pool-size[ ]must[ ]be/x, 'a number out of range');
chmod 0644, "$dir/key";
like(complaint("--token-key-file=$dir/key", 'dbname=x'), qr/every[ ]user[ ]has[ ]access/x, 'a key that all can read');
like(complaint('--help'), qr/\Ano[ ]error:.*--flush-timeout=SECONDS/sx, '--help');

# TLS --------------------------------------------------------------------------------------------------
SKIP:
{
	skip 'needs openssl and curl', 4 if grep { !IPC::Run::run([ 'sh', '-c', "command -v $_" ], \undef, \my $path) } qw(openssl curl);
	system_or_bail(qw(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 1 -subj /CN=test -addext subjectAltName=IP:127.0.0.1),
		'-keyout', "$dir/tls.key", '-out', "$dir/tls.crt");
	chmod 0600, "$dir/tls.key", "$dir/key";
	like(complaint('--listen=127.0.0.1:0', "--tls-cert=$dir/tls.crt", "--tls-key=$dir/key", 'dbname=x'), qr/could[ ]not[ ]serve[ ]HTTPS/x, 'a wrong key');
	$rest = RestProgram->start($node, "--tls-cert=$dir/tls.crt", "--tls-key=$dir/tls.key");
	my @curl = ('curl', '-qs', '--noproxy', q{*}, '--cacert', "$dir/tls.crt", '-u', 'other:secret');

	ok((run_command([ @curl, $rest->url . "$namespaces/n/tables/large_1000000" ]))[0] eq large_answer(1_000_000), 'an answer over TLS');
	like((run_command([ @curl, '-H', 'Transfer-Encoding: chunked', '-d', 'x' x 17_000, $rest->url . '/v1/oauth/tokens' ]))[0], qr/"code":413/x,
		'a refusal in the middle of a body');
	is(role_of($rest, login => 'other:secret'), 0, 'plain HTTP gets no answer');
	$rest->stop;
}

done_testing();
