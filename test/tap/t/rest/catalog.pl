# The program in front of the real catalog: a load has every commit, whatever else goes on in the database.
use strict;
use warnings;
use File::Find qw(find);
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);
use Peer;
use RestProgram;

need_rest_program();
my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('catalog', fsync => 'off', autovacuum => 'off', init => [ allows_streaming => 1, extra => ['--encoding=UTF8'] ],
	options => "warehouse '$warehouse'");
allow_mirrors($node);
$node->restart;

sub sql { return $node->safe_psql('postgres', "SET client_min_messages = error; $_[0]") }

sql(q{CREATE ROLE engine LOGIN PASSWORD 'secret'; CREATE ROLE owner LOGIN PASSWORD 'secret';
	ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO engine; GRANT SELECT ON t TO engine; ALTER FOREIGN TABLE t OWNER TO owner;
	ALTER ROLE engine SET default_transaction_read_only = on; ALTER ROLE engine SET default_transaction_isolation = 'repeatable read';
	ALTER ROLE owner SET default_transaction_isolation = 'serializable'});
ask_for_passwords($node);
my $rest = RestProgram->start($node, '--flush-timeout=170');

sub path { return "/v1/lake/namespaces/public/tables/$_[0]" }
sub load { return $rest->request(GET => path($_[0]), login => $_[1] // 'engine:secret') }

# The rows of the loaded snapshot, as PostgreSQL reads its metadata file without the catalog and the log.
sub loaded
{
	my ($table, $column) = @_;
	my $answer = load($table);

	return "$answer->{status} $answer->{body}" if $answer->{status} != 200;
	return sql(qq{BEGIN; CREATE FOREIGN TABLE seen ($column int) SERVER lake OPTIONS (location '$answer->{json}{'metadata-location'}', ref 'main');
		SELECT string_agg(${column}::text, ' ' ORDER BY $column) FROM seen; ROLLBACK});
}

sub segments
{
	my @found;

	find(sub { push @found, $File::Find::name if /[.]log$/x }, grep { -d } $node->data_dir . '/bifang');
	return @found;
}

# Returns the bytes that stood in the middle of the segment.
sub overwrite
{
	my ($path, $bytes) = @_;

	open my $file, '+<:raw', $path or die "$path: $!\n";
	seek $file, 20_000, 0;
	read $file, my $before, length $bytes;
	seek $file, 20_000, 0;
	print {$file} $bytes;
	close $file or die "$path: $!\n";
	return $before;
}

sql('INSERT INTO t (i) VALUES (1), (2), (3)');
is(loaded('t', 'i'), '1 2 3', 'a role whose transactions are read-only gets the last commit');

sql('GRANT USAGE ON FOREIGN SERVER lake TO owner');
my $staged = $rest->request(POST => '/v1/lake/namespaces/public/tables', login => 'owner:secret',
	body => '{"name": "staged", "stage-create": true, "schema": {"fields": [{"id": 1, "name": "i", "required": false, "type": "int"}]}}');
my $home = $staged->{json}{metadata}{location} =~ s{^file://}{}rx;
ok(-d "$home/data" && -d "$home/metadata", 'a staged table has the directories that DuckDB does not make');
sql('REVOKE USAGE ON FOREIGN SERVER lake FROM owner');

my $open = open_session($node);
said($open, 'BEGIN; INSERT INTO t (i) VALUES (100); UPDATE t SET i = 101 WHERE i = 1');
sql('INSERT INTO t (i) VALUES (4), (5); DELETE FROM t WHERE i = 2');
said($open, 'DELETE FROM t WHERE i = 4; SELECT FROM t WHERE i = 5 FOR UPDATE');
is(loaded('t', 'i'), '1 3 4 5', 'a load passes an open transaction that has changed rows');
said($open, 'COMMIT');
is(loaded('t', 'i'), '3 5 100 101', 'and the next one has that transaction');

sql('INSERT INTO t (i) VALUES (0)');
my $began = sql('SELECT (extract(epoch FROM now()) * 1000)::bigint');
my $for_duckdb = $rest->request(GET => path('t'), login => 'engine:secret', headers => { 'User-Agent' => 'duckdb/v1.5.5' })->{json}{metadata};
my ($chosen) = sort { $b->{'timestamp-ms'} <=> $a->{'timestamp-ms'} } grep { $_->{'timestamp-ms'} <= $began } @{ $for_duckdb->{snapshots} };
is($chosen->{'snapshot-id'}, load('t')->{json}{metadata}{'current-snapshot-id'}, "DuckDB finds the flush before its transaction's start");

my $on_main = q{SELECT count(*) FROM bifang.history('t')};
my $before = sql("INSERT INTO t (i) VALUES (6); $on_main");
my @answers = map { answer_of($_) } map { $rest->begin(GET => path('t'), login => 'engine:secret') } 1 .. 50;
my %states = map { ($_->{headers}{etag} // $_->{body}) => 1 } @answers;
is(keys(%states) . q{ } . (sql($on_main) - $before), '1 1', 'fifty loads share one snapshot');

# A commit meets another one that holds the catalog's row. Its role needs one of the ten connections, which the loads have taken.
said($open, q{BEGIN; SELECT bifang.set_property('t', 'ours', '1')});
my $commit = $rest->begin(POST => path('t'), login => 'owner:secret',
	body => { requirements => [], updates => [ { action => 'set-properties', updates => { theirs => '1' } } ] });
$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_activity WHERE usename = 'owner' AND wait_event_type = 'Lock'});
said($open, 'COMMIT');
is(answer_of($commit)->{status} . q{ } . join(q{ }, @{ load('t')->{json}{metadata}{properties} }{qw(ours theirs)}), '200 1 1',
	'a commit is applied again to the state that another one left');

# Another table gets the name while the load waits for its flush.
sql(q{CREATE FOREIGN TABLE old (i int) SERVER lake OPTIONS (managed 'true'); CREATE FOREIGN TABLE new (i int) SERVER lake OPTIONS (managed 'true');
	INSERT INTO old VALUES (1); INSERT INTO new VALUES (1), (2)});
said($open, 'SET client_min_messages = error; BEGIN; ALTER FOREIGN TABLE old RENAME TO gone; ALTER FOREIGN TABLE new RENAME TO old');
my $waiting = $rest->begin(GET => path('old'), login => 'engine:secret');
$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_activity WHERE usename = 'engine' AND wait_event_type = 'Lock'});
said($open, 'COMMIT');
is(answer_of($waiting)->{json}{metadata}{snapshots}[-1]{summary}{'total-records'}, 2, 'a load follows a swap of tables');
sql('INSERT INTO old VALUES (3)');
is(sql(q{SELECT status FROM bifang.rest_request('lake', 'loadTable', '{"namespace": ["public"], "table": "old", "flushed": 1}')}), 425,
	'and does not count on the flush of another table');

sql(q{CREATE ROLE quiet LOGIN PASSWORD 'secret'; GRANT SELECT ON t TO quiet});
$rest->request(POST => path('t') . '/metrics', login => 'quiet:secret', body => {});
sql(q{ALTER ROLE quiet PASSWORD 'other'});
is(load('t', 'quiet:secret')->{status}, 401, 'a new password holds for a connection that has not been used');

my $token = $rest->token('engine:secret');
for my $case (
	[ 'REVOKE SELECT ON t FROM engine', 'GRANT SELECT ON t TO engine', 403 ],
	[ 'REVOKE CONNECT ON DATABASE postgres FROM PUBLIC', 'GRANT CONNECT ON DATABASE postgres TO PUBLIC', 403 ],
	[ 'ALTER ROLE engine NOLOGIN', 'ALTER ROLE engine LOGIN', 401 ],
	[ q{ALTER ROLE engine VALID UNTIL '2001-01-01'}, q{ALTER ROLE engine VALID UNTIL 'infinity'}, 401 ],
	[ q{ALTER ROLE engine PASSWORD 'other'}, q{ALTER ROLE engine PASSWORD 'secret'}, 401 ])
{
	my ($take, $give, $status) = @{$case};
	my @statuses = $rest->request(GET => path('t'), token => $token)->{status};

	sql($take);
	push @statuses, $rest->request(GET => path('t'), token => $token)->{status};
	sql($give);
	is("@statuses", "200 $status", "$take holds at the next request");
}

sql(q{CREATE FOREIGN TABLE damaged (i int, s text) SERVER lake OPTIONS (log_storage 'files')});
my %segments = map { $_ => 1 } segments();
sql('INSERT INTO damaged SELECT g, md5(g::text) FROM generate_series(1, 5000) g');
sql(q{SELECT bifang.settle('damaged')});
my ($segment) = grep { !$segments{$_} && -s > 30_000 } segments();
my $whole = overwrite($segment, 'x' x 8);
like(loaded('damaged', 'i'), qr/^503.*is[ ]damaged[ ]and[ ]cannot[ ]be[ ]flushed/x, 'a load fails if its flush cannot read a ledger');
overwrite($segment, $whole);
like(loaded('damaged', 'i'), qr/^1[ ]2[ ].*[ ]5000$/x, 'and succeeds when it can');

sql('CREATE TABLE source (id int PRIMARY KEY); INSERT INTO source VALUES (1), (2)');
sql(q{CREATE FOREIGN TABLE mirrored (id int) SERVER lake OPTIONS (primary_key 'id')});
sql(q{SELECT bifang.create_mirror('source', 'mirrored')});
is(loaded('mirrored', 'id'), '1 2', 'a mirror is loaded with the rows of its source');
sql('DELETE FROM source WHERE id = 1; INSERT INTO source VALUES (3)');
is(loaded('mirrored', 'id'), '2 3', 'and with its changes');

# The mirror's constraint runs as its owner.
sql(q{CREATE FUNCTION is_allowed(int) RETURNS boolean LANGUAGE sql AS 'SELECT current_setting(''app.hostile'', true) IS NULL';
	ALTER FOREIGN TABLE mirrored ADD CHECK (public.is_allowed(id)); INSERT INTO source VALUES (4)});
my $ask = q{CALL bifang.rest_flush('lake', '{"namespace": ["public"], "table": "mirrored"}')};
like(sql("SET ROLE engine; SET app.hostile = 'yes'; $ask"), qr/^204/x, "an ingest sees nothing of the reader's session");

sql(qq{CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '@{[ start_peer() ]}', broker_timeout '170')});
peer('create fed 1');
sql(q{CREATE FOREIGN TABLE fed (id int) SERVER lake; CREATE FOREIGN TABLE fed_raw (value bytea) SERVER k OPTIONS (topic 'fed');
	CREATE FOREIGN TABLE fed_topic () INHERITS (fed) SERVER k OPTIONS (topic 'fed', feeds_parent 'true', value 'json')});
sql(q{INSERT INTO fed_raw VALUES ('{"id": 7}')});
is(loaded('fed', 'id'), '7', 'a table that follows a topic is loaded with the last record');

sql('CREATE DATABASE second');
sql('GRANT USAGE ON FOREIGN SERVER lake TO owner');
$node->safe_psql('second', qq{CREATE EXTENSION bifang_fdw;
	CREATE SERVER there FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '@{[ $rest->url ]}', catalog_warehouse 'lake', catalog_auth 'oauth2');
	CREATE USER MAPPING FOR PUBLIC SERVER there OPTIONS (catalog_client_id 'owner', catalog_client_secret 'secret');
	CREATE FOREIGN TABLE sent (i int, j jsonb) SERVER there; INSERT INTO sent VALUES (8, '{}'); SELECT bifang.flush('sent')});
sql(q{DROP FOREIGN TABLE IF EXISTS sent; IMPORT FOREIGN SCHEMA public LIMIT TO (sent) FROM SERVER lake INTO public});
is(loaded('sent', 'i'), '8', 'another database uses the catalog as its outside catalog');

$node->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('catalog_standby');
$standby->init_from_backup($node, 'base', has_streaming => 1);
$standby->start;
my $strict = RestProgram->start($standby);
my @on_standby = $strict->request(GET => path('t'), login => 'engine:secret')->{status};
sql('INSERT INTO t (i) VALUES (7)');
$node->wait_for_catchup($standby);
my $refused = $strict->request(GET => path('t'), login => 'engine:secret');
push @on_standby, $refused->{status}, $refused->{body} =~ /(a[ ]standby[ ]cannot[ ]flush)/x;
push @on_standby, $strict->request(DELETE => path('t'), login => 'engine:secret')->{json}{error}{message} =~ /(read-only)/x;
is("@on_standby", '200 503 a standby cannot flush read-only', 'a standby serves a table while all its rows are flushed');

my ($older, $lost) = map { sql("$_; SELECT FROM bifang.flush('doubt'); SELECT substr(metadata_location, 8) FROM bifang.iceberg_tables WHERE table_name = 'doubt'") =~ s/^\s+//rx }
	'CREATE FOREIGN TABLE doubt (i int) SERVER lake; INSERT INTO doubt VALUES (1)', 'UPDATE doubt SET i = 2';
sql(q{CREATE ROLE admin SUPERUSER LOGIN PASSWORD 'secret'; SELECT bifang.drop_table('lake', 'public', 'doubt')});

sub register
{
	my $answer = $rest->request(POST => '/v1/lake/namespaces/public/register', login => 'admin:secret', body => { name => 'doubt', 'metadata-location' => $_[0] });

	return join q{ }, $answer->{status}, $answer->{body} =~ /(may[ ]be[ ]wrong)/x;
}

rename $lost, "$lost.away" or die "$lost: $!";
is(register($older), '400 may be wrong', 'a file that may double rows is refused, since an engine gets no warning');
my $leftover = $lost =~ s{[^/]*$}{00099-left.metadata.json}rx;
system_or_bail('cp', '-p', "$lost.away", $_) for $lost, $leftover;
is(register($lost =~ s{/metadata/.*}{}rx), '400 may be wrong', 'and so is a directory whose newest file is not that of the drop');
is(register($leftover), 200, 'but not that file by its name');

sql(q{CREATE DATABASE latin ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0});
$node->safe_psql('latin', qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE U&"caf\\00E9" (U&"\\00E4" int) SERVER lake; GRANT SELECT ON U&"caf\\00E9" TO engine});
$rest = RestProgram->start($node->connstr('latin'));
is_deeply(
	[   $rest->request(GET => '/v1/lake/namespaces/public/tables', login => 'engine:secret')->{json}{identifiers}[0]{name},
		load('caf%C3%A9')->{json}{metadata}{schemas}[0]{fields}[0]{name}, load('%E2%82%AC')->{status} ],
	[ "caf\x{e9}", "\x{e4}", 400 ], 'names are UTF-8 also where the database is not');

done_testing();
