# bifang_rest translates requests into calls of the SQL function, and its results and errors into answers.
use strict;
use warnings;
use Digest::MD5 'md5_hex';
use JSON::PP;
use PostgreSQL::Test::Utils;
use RestProgram;
use RestStandIn;
use Test::More;

my $node = new_stand_in();
my $rest = RestProgram->start($node);
my $tables = '/v1/lake/namespaces/n/tables';

sub ask { return $rest->request($_[0], $_[1], login => 'engine:secret', @_[ 2 .. $#_ ]) }
sub sql { return $node->safe_psql('postgres', $_[0]) }
sub failure { return "$_[0]{status} $_[0]{json}{error}{type}" }

# Routes and names -------------------------------------------------------------------------------------
my $config = ask(GET => '/v1/config?warehouse=my+lake%2F%C3%A9.~')->{json};
is_deeply([ sort keys %{$config} ], [qw(defaults endpoints overrides)], 'the configuration has the members of the protocol');
is($config->{overrides}{prefix}, 'my~20lake~2F~C3~A9~2E~7E', 'the prefix needs no encoding');
is(ask(GET => "/v1/$config->{overrides}{prefix}/namespaces")->{json}{warehouse}, "my lake/\x{e9}.~", 'and leads back to the server');

my @reached;
for my $endpoint (@{ $config->{endpoints} })
{
	my ($method, $path) = split q{ }, $endpoint =~ s/[{]\w+[}]/x/grx;
	my $answer = ask($method, $path, $method eq 'POST' ? (body => '{}') : ());

	push @reached, $answer->{json}{operation} // $answer->{status};
}
is("@reached", 'listNamespaces createNamespace loadNamespaceMetadata 204 dropNamespace updateProperties listTables createTable registerTable '
	. 'loadTable 204 updateTable dropTable loadCredentials 204 renameTable commitTransaction', 'each endpoint leads to its operation');

is_deeply(ask(GET => '/v1/lake/namespaces/a%1F..%2F%27/tables/x+y%2B%252F%22?snapshots=refs', headers => { 'X-Iceberg-Access-Delegation' => 'vended-credentials' })
	->{json}{parameters}, { namespace => [ 'a', q{../'} ], table => 'x y+%2F"', snapshots => 'refs', delegation => 'vended-credentials', fresh => JSON::PP::true },
	'names are decoded once, and stay text');
is_deeply(ask(GET => '/v1/lake/namespaces?parent=a%1Fb&pageToken=&pageSize=2&fresh=false')->{json}{parameters},
	{ parent => [qw(a b)], pageToken => q{}, pageSize => 2 }, 'paging parameters are passed on, and unknown ones are not');
is(failure(ask(GET => "$tables/%FF")), '400 BadRequestException', 'a name that is not UTF-8');
# Newer releases of libmicrohttpd refuse these themselves, with a body of their own.
is(ask(GET => "$tables/$_")->{status}, 400, "the name $_ is refused") for qw(a%00b %2);
is(failure(ask(GET => '/v1/lake/namespaces/n/indexes')), '404 NotFoundException', 'an unknown route');
my $put = ask(PUT => "$tables/t", body => '{}');
is("$put->{status} $put->{headers}{allow}", '405 GET, HEAD, POST, DELETE', 'an unknown method');

is(ask(GET => "$tables/t")->{headers}{etag}, '"v1"', 'a load has an ETag');
my $unchanged = ask(GET => "$tables/t", headers => { 'If-None-Match' => '"v1"' });
is("$unchanged->{status} $unchanged->{headers}{etag} $unchanged->{body}", '304 "v1" ', 'and an unchanged table has no body');
ok(ask(GET => "$tables/large_$_")->{body} eq large_answer($_), "an answer of $_ bytes is complete") for 1, 32_767, 32_768, 32_769, 3_000_000;

my $body = '{"a": "' . ('\\"[' x 500_000) . '"}';
is(ask(POST => "$tables/t", body => $body)->{json}{body}, md5_hex($body), 'a large body reaches the server as it came');
is(ask(POST => "$tables/t", body => "1\r\n{\r\n1\r\n}\r\n0\r\n\r\n", headers => { 'Transfer-Encoding' => 'chunked' })->{json}{body}, md5_hex('{}'),
	'and so does a chunked one');

my $socket = $rest->begin(GET => '/v1/config');
is(answer_of($socket)->{status} . q{ } . ask(GET => '/v1/config', socket => $socket)->{status}, '401 200', 'a connection outlasts a refusal');

# Errors -----------------------------------------------------------------------------------------------
is(ask(GET => "$tables/error_22023")->{json}{error}{message}, qq{it "failed"\nDETAIL: A detail.\nHINT: A hint.}, 'an SQL error keeps its texts');
is(failure(ask(POST => "$tables/error_40001", body => '{}')), '409 CommitFailedException', 'a conflict in a commit');
my $busy = ask(DELETE => "$tables/error_40001");
is("$busy->{status} $busy->{headers}{'retry-after'}", '503 1', 'a conflict elsewhere can be retried');
is(failure(ask(GET => "$tables/error_42501")), '403 ForbiddenException', 'a missing privilege');
is(ask(GET => "$tables/error_28P01")->{status}, 503, "a login of the server's own is not the caller's");
is(failure(ask(POST => "$tables/deferred", body => '{}')), '500 InternalServerError', 'a row does not count if its transaction then fails');

my $attempts = sql('SELECT last_value FROM attempts');
is(failure(ask(POST => "$tables/lost", body => '{}')), '500 CommitStateUnknownException', 'a commit whose connection ends has an unknown state');
is(sql('SELECT last_value FROM attempts') - $attempts, 1, 'and is not repeated');
is(ask(GET => "$tables/lost")->{status}, 503, 'a load whose connection always ends fails');
is(sql('SELECT last_value FROM attempts') - $attempts, 3, 'after one more attempt');

my $elsewhere = RestProgram->start($node->connstr('template1'));
like($elsewhere->request(GET => '/v1/config', login => 'engine:secret')->{json}{error}{message}, qr/CREATE[ ]EXTENSION/x, 'a database without the extension');
is($elsewhere->stop('INT'), 0, 'SIGINT stops the program');

# The log ----------------------------------------------------------------------------------------------
ask(GET => "/v1/a\e\"b?token=hidden");
my $log = $rest->logged;
like($log, qr{^\S+Z[ ]127[.]0[.]0[.]1[ ]"engine"[ ]"GET[ ]\Q$tables\E/large_32768"[ ]200[ ]32768[ ]\d+ms[ ]""$}mx, 'a request has a line in the log');
like($log, qr{"GET[ ]/v1/a\\x1b\\x22b"[ ]404}x, 'control characters are escaped, and the query string is left out');

# Restarts of the server -------------------------------------------------------------------------------
is($rest->request(GET => '/health')->{body}, '{"status":"ok"}', 'the health route needs no login');
$node->stop;
is($rest->request(GET => '/health')->{status}, 503, 'and tells when the server is down');
my $down = ask(POST => "$tables/t", body => '{}');
is(failure($down), '503 ServiceUnavailableException', 'a commit is then known to have failed');
unlike($down->{body}, qr/\Q${\ $node->host}\E/x, 'the answer does not show where the server is');
$node->start;

# The program is paused, so the request reaches it before the news of its connection's end.
for my $method (qw(GET POST))
{
	ask(GET => '/v1/config', socket => $socket);
	kill 'STOP', $rest->pid;
	sql(q{SELECT pg_terminate_backend(pid, 180000) FROM pg_stat_activity WHERE usename = 'engine'});
	$rest->begin($method, "$tables/t", login => 'engine:secret', socket => $socket);
	kill 'CONT', $rest->pid;
	is(answer_of($socket)->{status}, 200, "$method succeeds after the pool's connections have died");
}

close_gate($node, 'updateTable', 't');
my $commit = $rest->begin(POST => "$tables/t", login => 'engine:secret', body => '{}');
wait_at_gate($node, 1);
Lake::crash($node);
is(failure(answer_of($commit)), '500 CommitStateUnknownException', 'kill -9 of the server during a commit');

# Stopping ---------------------------------------------------------------------------------------------
close_gate($node, 'updateTable', 'killed');
$commit = $rest->begin(POST => "$tables/killed", login => 'engine:secret', body => '{}');
wait_at_gate($node, 1);
$rest->stop('KILL');
open_gate($node);
is(answer_of($commit)->{status}, 0, 'kill -9 of the program during a commit leaves its client without an answer');
wait_until('its backends have ended', sub { sql(q{SELECT count(*) FROM pg_stat_activity WHERE usename = 'engine'}) == 0 });
is(sql(q{SELECT count(*) FROM calls WHERE name = 'killed'}), 1, 'the commit is made once');

for my $timeout (600, 0)
{
	$rest = RestProgram->start($node, '--listen=127.0.0.1:' . $rest->port, "--stop-timeout=$timeout");
	$socket = $rest->begin(GET => '/health');
	answer_of($socket);
	close_gate($node, 'updateTable', 't');
	$commit = $rest->begin(POST => "$tables/t", login => 'engine:secret', body => '{}');
	wait_at_gate($node, 1);
	kill 'TERM', $rest->pid;
	if ($timeout > 0)
	{
		wait_until('the program stops', sub { $rest->logged =~ /stopping/x });
		is(ask(GET => '/v1/config', socket => $socket)->{status}, 503, 'a new request is refused after SIGTERM');
		open_gate($node);
		is(answer_of($commit)->{status}, 200, 'but a running one ends');
	}
	else
	{
		is(failure(answer_of($commit)), '500 CommitStateUnknownException', 'a commit that outlasts the stop has an unknown state');
	}
	is($rest->stop(0), 0, 'the program ends without an error');
}

done_testing();
