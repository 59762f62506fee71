# A warehouse on the scripted S3 peer: the cache on disk, whose credentials count, cancelling, secrets, and TLS.
# The drivers' protocols and failures are in test/unit/test_store_*.c.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;
use StorePeer qw(start_store store_script store_requests);

my $node = new_lake('s3', fsync => 'off', 'bifang.store_repeat_delay' => 0, 'bifang.store_cache' => '8MB',
	'bifang.aggregate_cache' => 0, 'bifang.page_cache' => 'off');
my $url = start_store();
my $cache = $node->data_dir . '/pgsql_tmp.bifang_store_cache';
my $query = 'SELECT count(*), sum(i), max(s) FROM %s WHERE i %% 3 = 1';

sub sql { my ($text) = @_; return $node->safe_psql('postgres', $text) }
sub failure { my ($text) = @_; return (outcome($node, $text))[2] }

# How many requests a new session needs for the right answer.
sub requests_of
{
	my ($before) = @_;
	store_requests();
	is(sql(($before // '') . sprintf $query, 's'), sql(sprintf $query, 'twin'), 'the answer is right');
	return scalar(() = store_requests());
}

sql(qq{SET bifang.enable_store_cache = off;
	CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/wh', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE s (i int, s text) SERVER s3 OPTIONS (partition_by 'bucket(3, i)');
	INSERT INTO twin (i, s) SELECT g, md5(g::text) FROM generate_series(1, 60000) g; INSERT INTO s SELECT i, s FROM twin;
	SELECT bifang.roll('s'); SELECT bifang.offload('s'); SELECT bifang.commit('s'); SELECT bifang.optimize('s')});
like(failure("ALTER SERVER s3 OPTIONS (ADD s3_url_style 'vhost')"), qr/option "s3_url_style" cannot be "vhost"/, 'a misspelt style is refused');

# The cache ---------------------------------------------------------------------------------------------------------------------------

cmp_ok(requests_of(), '>', 0, 'the first query fetches');
is(requests_of(), 0, 'another session finds everything in the cache');
like(sql('EXPLAIN (ANALYZE, COSTS OFF) ' . sprintf $query, 's'), qr/Store: cache hits=[1-9]/, 'EXPLAIN shows that');
cmp_ok(requests_of('SET bifang.enable_store_cache = off;'), '>', 0, 'the cache can be switched off');
cmp_ok(requests_of('SET bifang.enable_store_cache = off; SET bifang.store_prefetch = 0;'), '>', 0, 'and so can prefetching');

my $from_pages = 'SET bifang.enable_store_cache = off; SET bifang.page_cache = on;';
my $again = sprintf "$query \\g /dev/null\n", 's';
requests_of($from_pages . $again);
is(requests_of($from_pages . $again x 2), requests_of($from_pages), 'what the page cache has is not fetched');

sub overwrite_cache
{
	open my $file, '+<', $cache or die "$cache: $!\n";
	for (my $at = 50_000; $at < -s $cache; $at += 5000) { seek $file, $at, 0; print {$file} 'damage' }
	return close $file;
}

my %damage = (overwritten => \&overwrite_cache, cut => sub { truncate $cache, 60_000 }, removed => sub { unlink $cache });
for my $how (sort keys %damage)
{
	$damage{$how}->() or die "$how: $!\n";
	cmp_ok(requests_of(), '>', 0, "a cache that was $how costs requests");
	is(requests_of(), 0, 'once');
}

$node->append_conf('postgresql.conf', "bifang.store_cache = '256kB'\n");
$node->restart;
requests_of();
cmp_ok(-s $cache, '<=', 256 * 1024, 'the cache keeps its size');
$node->append_conf('postgresql.conf', "bifang.store_cache = '8MB'\nbifang.store_cache_directory = '/nonexistent'\n");
$node->restart;
cmp_ok(requests_of(), '>', 0, 'queries work without a directory for the cache');
$node->append_conf('postgresql.conf', "bifang.store_cache_directory = ''\n");
$node->restart;
requests_of();

# Credentials -------------------------------------------------------------------------------------------------------------------------

sql(q{CREATE ROLE guest; GRANT SELECT ON s TO guest;
	CREATE USER MAPPING FOR guest SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'guessed-secret', s3_session_token 'guest-token')});
like(failure(sprintf "SET bifang.page_cache = on; $query; $query; $query; SET ROLE guest; $query", ('s') x 4), qr/403 \(SignatureDoesNotMatch\)/, 'no cache serves a role that the store refuses');
store_script('on 1 ^GET echo');
like(failure(sprintf "SET ROLE guest; $query", 's'), qr/status 403 \(AccessDenied\)\n/, 'a message that quotes credentials is left out');
unlike(slurp_file($node->logfile) =~ s/^.*CREATE USER MAPPING.*$//mgr, qr/guessed-secret|guest-token|Signature=/, 'the log has no secret');

# Waiting -----------------------------------------------------------------------------------------------------------------------------

my $session = open_session($node);
my $pid = $session->query('SET bifang.enable_store_cache = off; SELECT pg_backend_pid()');
store_script('on 999 ^GET hang');
$session->query_until(qr/started/, sprintf "\\echo started\n$query;\n", 's');
ok($node->poll_query_until('postgres', "SELECT wait_event_type = 'Extension' FROM pg_stat_activity WHERE pid = $pid"), 'a wait has a wait event');
sql("SELECT pg_cancel_backend($pid)");
like(said($session, 'SELECT'), qr/57014/, 'it can be cancelled');
store_script('clear', 'on 1 ^GET.*parquet hang');
is(said($session, sprintf "SET bifang.store_repeat_delay = '20ms'; $query", 's'), sql(sprintf $query, 'twin'),
	'the session goes on, and repeats a request that gets no answer');
$session->quit;

store_script('on 9999 . status 503');
store_requests();
sql("INSERT INTO s VALUES (0, 'during an outage')");
is(scalar(() = store_requests()), 0, 'INSERT needs nothing of the store');
store_script('clear');

# TLS ---------------------------------------------------------------------------------------------------------------------------------

SKIP:
{
	my $dir = PostgreSQL::Test::Utils::tempdir();
	my ($in, $out, $errors) = ('', '', '');

	skip 'needs openssl', 3 if system "cd '$dir' && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=peer "
		. '-addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem 2>/dev/null';
	sql("SELECT bifang.export_parquet('SELECT i FROM twin', '$dir/rows.parquet')");
	my $web = IPC::Run::start([qw(openssl s_server -accept 127.0.0.1:0 -key key.pem -cert cert.pem -WWW)], \$in, \$out, \$errors,
		init => sub { chdir $dir or die "$dir: $!\n" }, IPC::Run::timeout(180));
	$web->pump until $out =~ /ACCEPT 127.0.0.1:\d+\n/;
	my ($port) = $out =~ /:(\d+)\n/;
	sql(qq{CREATE SERVER web FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'parquet');
		CREATE FOREIGN TABLE w (i int) SERVER web OPTIONS (location 'https://127.0.0.1:$port/rows.parquet')});
	like(failure('SELECT sum(i) FROM w'), qr/no answer from the web server.*(?:certificate|SSL CA cert)/, 'an unknown certificate is refused');
	is(sql("ALTER SERVER web OPTIONS (ADD store_sslrootcert '$dir/cert.pem'); SELECT sum(i) FROM w"), sql('SELECT sum(i) FROM twin'),
		'a known one is taken, from a server without ranges and lengths');
	like(failure("ALTER FOREIGN TABLE w OPTIONS (SET location 'https://localhost:$port/rows.parquet'); SELECT sum(i) FROM w"), qr/certificate/,
		'but not for another name');
	$web->kill_kill;
}

done_testing();
