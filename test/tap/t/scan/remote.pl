# Option remote: a table of another server, with its log, as one snapshot of that server has it; and whatever becomes of that
# server meanwhile gives an error, never fewer rows.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $far = new_lake('far', options => "warehouse '$warehouse'", init => [ allows_streaming => 1 ], 'bifang.garbage_grace' => 0);
sub there { return $far->safe_psql('postgres', $_[0]); }

sub put
{
	my ($first, $last) = @_;
	return join '', map { "INSERT INTO $_ SELECT g % 7, g, g / 8.0, md5(g::text), '2020-01-01' FROM generate_series($first, $last) g;" } 't', 'twin';
}
sub both { return join '', map { sprintf($_[0], $_) . ';' } 't', 'twin'; }

# Parquet, an offload file, segments with a tail, rows in WAL; deletes in the lake and pending ones in each.
there(put(1, 1000) . "SELECT bifang.commit('t'), bifang.optimize('t'), bifang.roll('t');"
	. put(1001, 2000) . "SELECT bifang.roll('t'); SELECT bifang.offload('t'); SET bifang.log_storage = files;"
	. put(2001, 12000) . put(12001, 12002) . "RESET bifang.log_storage;" . join('', map { put($_, $_) } 12003 .. 12100)
	. both('DELETE FROM %s WHERE i %% 11 = 0') . "SELECT bifang.commit('t');" . put(12101, 12200) . both('UPDATE %s SET w = -1 WHERE i %% 13 = 0')
	. q{CREATE ROLE reader LOGIN IN ROLE pg_read_all_data; GRANT USAGE ON FOREIGN SERVER lake TO reader; CREATE ROLE guest LOGIN; GRANT SELECT ON t TO guest;
		ALTER FOREIGN TABLE t ADD e bigint OPTIONS (meta 'entry')});

my $near = PostgreSQL::Test::Cluster->new('near');
$near->init;
$near->start;
sub here { return $near->safe_psql('postgres', $_[0]); }
sub failure { return (outcome($near, "\\set VERBOSITY verbose\n$_[0]", on_error_stop => 0))[2]; }

sub server
{
	my ($name, $node, $user, $database) = @_;

	return sprintf(q{CREATE SERVER %1$s FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_host '%2$s', catalog_port '%3$d', catalog_dbname '%5$s', remote 'lake');
		CREATE USER MAPPING FOR postgres SERVER %1$s OPTIONS (user '%4$s'); CREATE SCHEMA %1$s; IMPORT FOREIGN SCHEMA public FROM SERVER %1$s INTO %1$s;},
		$name, $node->host, $node->port, $user, $database // 'postgres');
}
here('CREATE EXTENSION bifang_fdw;' . server('far', $far, 'reader')
	. q{ALTER FOREIGN TABLE far.t ADD e bigint OPTIONS (meta 'entry'), ADD tier text OPTIONS (meta 'tier')});

sub sum_of { return "SELECT count(*), sum(hashtext((w, i, n, s, ts)::text)) FROM $_[0]"; }
sub agree { return is(here(($_[1] // '') . sum_of('far.t')), there(sum_of('twin')), $_[0]); }
sub requests { return here("$_[0] EXPLAIN (ANALYZE) SELECT i FROM far.t WHERE $_[1]") =~ /Remote Requests: (\d+)/ ? $1 : -1; }

agree('all rows, once');
is(here(q{SELECT string_agg(DISTINCT tier, ' ') FROM far.t}), 'live offload parquet', 'of every tier');
agree('batch by batch', 'SET bifang.remote_fetch_size = 0;');
my $parallel = 'SET parallel_setup_cost = 0; SET min_parallel_table_scan_size = 0; SET parallel_leader_participation = off; SET cpu_operator_cost = 1;';
agree('in parallel', $parallel);
like(here("$parallel EXPLAIN (ANALYZE) " . sum_of('far.t')), qr/Workers Launched: [1-9]/, 'by workers');
$far->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = 'bifang_fdw'});
is(there('SELECT sum(sessions_abandoned) FROM pg_stat_database'), 0, 'which close their connections');

my $some = "tier = 'live' AND e IN (" . join(', ', map { 10 * $_ } 1 .. 1200) . ')';
is(here("SELECT sum(i) FROM far.t WHERE $some"), here("SELECT sum(i) FROM (TABLE far.t OFFSET 0) t WHERE $some"), 'many ranges');
is(requests('', $some), there("SELECT count(*) FROM bifang.serve_manifest('lake', 'public', 't') WHERE kind = 'live' AND entries > 10"), 'take one request a ledger');
cmp_ok(requests('SET bifang.remote_fetch_size = 0;', $some), '>', 5, 'unless each batch is to be asked for');
is(requests('', "tier = 'parquet'"), 0, 'the lake is read here');

# ---- snapshots ----

my $session = $near->background_psql('postgres', on_error_stop => 0);
my $before = there(sum_of('twin'));

$session->query_safe('BEGIN; DECLARE c CURSOR FOR SELECT i FROM far.t UNION ALL SELECT i FROM far.t; FETCH 1 FROM c');
there(put(20001, 20010) . both('DELETE FROM %s WHERE i %% 17 = 0')
	. "SELECT bifang.roll('t'); SELECT bifang.commit('t'); SELECT bifang.offload('t'); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage();"
	. 'SET bifang.log_storage = files;' . put(20011, 30000));
is($session->query_safe(sum_of('far.t')), there(sum_of('twin')), 'READ COMMITTED: a statement sees what is there now');
is($session->query_safe("MOVE ALL IN c;\n\\echo :ROW_COUNT\nCOMMIT") + 1, 2 * (split /\|/, $before)[0], 'and a cursor what was, in each of its scans');

$before = there(sum_of('twin'));
$session->query_safe('BEGIN ISOLATION LEVEL REPEATABLE READ;' . sum_of('far.t'));
there(put(30001, 30010) . both('DELETE FROM %s WHERE i %% 19 = 0'));
is($session->query_safe(sum_of('far.t')), $before, 'REPEATABLE READ: one state');
$near->safe_psql('postgres', q{ALTER SERVER far OPTIONS (ADD catalog_sslmode 'disable')});
is($session->query_safe(sum_of('far.t')), $before, 'also when the server is altered');
is($session->query_safe($parallel =~ s/SET/SET LOCAL/gr . sum_of('far.t') . '; COMMIT'), $before, 'for workers too');
$session->query_safe('BEGIN;' . sum_of('far.t'));
ok($far->poll_query_until('postgres', "SELECT count(backend_xmin) = 0 FROM pg_stat_activity WHERE usename = 'reader'"), 'no snapshot outlives its statement');
$session->query_safe('COMMIT');

# ---- who may ----

like(failure(server('guest', $far, 'guest')), qr/42501: .*permission denied for foreign server lake/, 'SELECT on a foreign table is not enough');
like(failure('INSERT INTO far.t VALUES (1)'), qr/0A000: cannot .*read-only/s, 'it is only read');
like(failure("SET bifang.changes_since = '" . there("SELECT bifang.position('t')") . "'; TABLE far.t"), qr/0A000: changes/, 'and not its changes');
my ($ledger, $entries) = split /\|/, there("SELECT ledger_id, entries FROM bifang.serve_manifest('lake', 'public', 't') WHERE kind = 'live' ORDER BY 2 DESC LIMIT 1");
like((outcome($far, "SELECT bifang.serve_ranges('lake', 'public', 'p', $ledger, '0-0', 1)"))[2], qr/no live ledger/, 'no ledger of another table is served');
like((outcome($far, "SELECT bifang.serve_ranges('lake', 'public', 't', $ledger, '0-$entries', 1)"))[2], qr/must be among/, 'nor what lies behind the end');

# ---- other servers ----

there('CREATE DATABASE plain; CREATE DATABASE odd');
like(failure(server('plain', $far, 'postgres', 'plain')), qr/HINT:  Option "remote" needs bifang_fdw/, 'a database without the extension');

# One that answers with what a query makes of the true answers.
my $answers = there(q{SELECT format('CREATE TABLE tables AS SELECT %L table_name, %L metadata_location;', 't', metadata_location)
		FROM bifang.serve_tables('lake', 'public') WHERE table_name = 't';
	SELECT format('INSERT INTO manifest VALUES (%L, %L, %L, %L, %L, %L, %L);', kind, path, ledger_id, entries, entry_bytes, lost, deleted)
		FROM bifang.serve_manifest('lake', 'public', 't');
	SELECT format('INSERT INTO ranges VALUES (%L, %L, %L);', ledger_id, avro_schema, batches) FROM bifang.serve_manifest('lake', 'public', 't'),
		bifang.serve_ranges('lake', 'public', 't', ledger_id, '0-' || entries - 1, 10000000) WHERE kind = 'live'});
$far->safe_psql('odd', qq{CREATE SCHEMA bifang; CREATE TABLE ranges (ledger_id bigint, avro_schema bytea, batches bytea);
	CREATE TABLE manifest (kind text, path bytea, ledger_id bigint, entries bigint, entry_bytes bigint, lost text, deleted bytea); $answers
	CREATE FUNCTION bifang.serve_tables(name, text) RETURNS SETOF tables LANGUAGE sql AS 'TABLE tables'});

sub answer_with
{
	my ($manifest, $ranges) = @_;

	return $far->safe_psql('odd', qq{
		CREATE OR REPLACE FUNCTION bifang.serve_manifest(name, text, text) RETURNS SETOF manifest LANGUAGE sql AS \$\$ SELECT $manifest \$\$;
		CREATE OR REPLACE FUNCTION bifang.serve_ranges(name, text, text, bigint, text, int) RETURNS SETOF ranges LANGUAGE sql
			AS \$\$ SELECT ledger_id, $ranges AND ledger_id = \$4 \$\$});
}
my ($true_manifest, $true_ranges) = ('* FROM manifest', 'avro_schema, batches FROM ranges WHERE true');
answer_with($true_manifest, $true_ranges);
here(server('odd', $far, 'postgres', 'odd'));
is(here(sum_of('odd.t')), there(sum_of('twin')), 'the true answers will do');
for (
	[ 'no manifest', "$true_manifest WHERE false", undef, qr/not understood/ ],
	[ 'a kind of later times', "$true_manifest UNION ALL SELECT 'new', NULL, 1000, 1, 1, NULL, NULL", undef, qr/not understood.*newer/s ],
	[ 'a ledger twice', "$true_manifest UNION ALL SELECT $true_manifest WHERE kind = 'live'", undef, qr/not understood/ ],
	[ 'a ledger left out', "$true_manifest WHERE kind <> 'offloaded'", undef, qr/references rows of ledger/ ],
	[ 'an endless manifest', "$true_manifest UNION ALL SELECT 'file', repeat('x', 1000000)::bytea, 1, 1, 1, NULL, NULL FROM generate_series(1, 70)", undef, qr/54000: too long/ ],
	[ 'more entries than there are', 'kind, path, ledger_id, entries + (kind = \'live\')::int, entry_bytes, lost, deleted FROM manifest', undef, qr/XX001: .*is missing/ ],
	[ 'half a bitmap', 'kind, path, ledger_id, entries, entry_bytes, lost, substr(deleted, 1, 20) FROM manifest', undef, qr/XX001/ ],
	[ 'no batches', undef, "avro_schema, ''::bytea FROM ranges WHERE true", qr/XX001: .*ledger \d+ of server odd.*is missing/ ],
	[ 'half a batch', undef, 'avro_schema, substr(batches, 1, 100) FROM ranges WHERE true', qr/XX001/ ],
	[ 'a flipped bit', undef, 'avro_schema, set_bit(batches, 800, 1 - get_bit(batches, 800)) FROM ranges WHERE true', qr/XX001: .*checksum/ ],
	[ 'no schema', undef, 'NULL::bytea, batches FROM ranges WHERE true', qr/not understood/ ],
	[ 'two answers', undef, 'avro_schema, batches FROM ranges, generate_series(1, 2) WHERE true', qr/not understood/ ])
{
	answer_with($_->[1] // $true_manifest, $_->[2] // $true_ranges);
	like(failure(sum_of('odd.t')), $_->[3], $_->[0]);
}

# ---- its end ----

my $open = "BEGIN; SET LOCAL bifang.remote_fetch_size = 0; DECLARE c CURSOR FOR SELECT i FROM far.t WHERE tier = 'live'; FETCH 1 FROM c";

sub rest_fails
{
	$session->query('MOVE ALL IN c; ROLLBACK');
	like($session->{stderr}, $_[0], $_[1]);
	$session->{stderr} = '';
	return;
}
$session->query_safe($open);
crash($far);
rest_fails(qr/lost the connection to the catalog of server "far"/, 'a server that is killed in mid-scan');
is($session->query_safe(sum_of('far.t')), there(sum_of('twin')), 'the session goes on');

there("SELECT bifang.roll('t'); SELECT bifang.offload('t');" . join '', map { put(40000 + 5000 * $_, 44999 + 5000 * $_) } 0 .. 2);
$far->backup('copy');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($far, 'copy', has_streaming => 1);
$standby->append_conf('postgresql.conf', 'max_standby_streaming_delay = 0');
$standby->start;
here("ALTER SERVER far OPTIONS (SET catalog_port '" . $standby->port . "', SET catalog_host '" . $standby->host . "')");
$far->wait_for_catchup($standby);
agree('a standby serves');
agree('workers too', $parallel);

# Its primary knows nothing of its readers.
$session->query_safe($open);
there("SELECT bifang.roll('t'); SELECT bifang.offload('t'); VACUUM bifang.tail; VACUUM bifang.ledger");
$far->wait_for_catchup($standby);
rest_fails(qr/conflict with recovery|lost the connection/, 'rows that are removed under the reader');
$session->quit;

there(both('TRUNCATE %s') . put(1, 3));
$far->wait_for_catchup($standby);
agree('after TRUNCATE');
done_testing();
