# A server that does not preload the library refuses lake tables, and does everything else.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Feeds qw(start_feeds fed send_to);
use Lake;
use Mirrors qw(allow_mirrors);
use RestCatalog;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $rest = RestCatalog->new("$dir/outside");
my ($node, $session) = start_feeds('preloading', options => "warehouse '$dir/lake'", client_min_messages => 'warning');

# Output and complaints of a new session.
sub run
{
	my ($sql) = @_;
	return join q{}, (outcome($node, "\\set VERBOSITY verbose\n$sql"))[ 1, 2 ];
}

sub restart_with
{
	my ($settings) = @_;
	$node->append_conf('postgresql.conf', $settings);
	return $node->restart;
}

fed('fed', 1, 'id int', undef, q{, value 'json'});
send_to('fed', [ undef, '{"id": 1}' ]);
$session->quit;
allow_mirrors($node);
$node->restart;
$node->safe_psql('postgres', $_) for split /;\n/x, qq{CREATE ROLE ann; CREATE SCHEMA s; CREATE SCHEMA app; CREATE SCHEMA copies;
	CREATE FOREIGN TABLE s.t (id int) SERVER lake OPTIONS (managed 'true'); INSERT INTO s.t VALUES (1);
	CREATE TABLE l (id int PRIMARY KEY, v int) USING bifang WITH (server = 'lake'); INSERT INTO l VALUES (1, 1), (2, 2);
	SELECT bifang.flush('l'), bifang.create_consumer('l', 'c'); DELETE FROM l WHERE id = 2;
	CREATE FOREIGN TABLE located (id int, v int) SERVER lake OPTIONS (location '$dir/lake/public/l'); COPY (SELECT 7 AS i) TO '$dir/f.parquet' (FORMAT parquet);
	CREATE TABLE parent (id int) PARTITION BY LIST (id); CREATE FOREIGN TABLE part PARTITION OF parent DEFAULT SERVER lake;
	CREATE DOMAIN number AS int; CREATE TABLE source (id int PRIMARY KEY, n number); CREATE TABLE app.a (id int PRIMARY KEY);
	SELECT bifang.create_mirror('source', 'mirror', 'lake');
	SELECT bifang.mirror_schema('app', 'copies', 'lake');
	SELECT bifang.ingest_schema('copies');
	CREATE SERVER cat FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $rest->url }');
	CREATE FOREIGN TABLE outside (id int) SERVER cat; INSERT INTO outside VALUES (5); SELECT bifang.flush('outside')};
$node->command_ok([ 'pg_dump', '-f', "$dir/dump.sql", 'postgres' ], 'a dump is made');
my $state = q{SELECT md5(string_agg(t::text, '' ORDER BY table_id)), (SELECT count(*) FROM bifang.tail) FROM bifang.iceberg_tables t};
my $before = run($state);
restart_with(q{shared_preload_libraries = ''});

# ---- what is refused

my $statement = q{ALTER SYSTEM SET shared_preload_libraries = 'bifang_fdw';};
my $refusal = qr/\A[^\n]*ERROR:\ +55000:[^\n]*\nHINT:[^\n]*\Q$statement\E[^\n]*restart/x;
my @refused = (
	q{CREATE FOREIGN TABLE n (i int) SERVER lake}, q{CREATE TABLE n (i int) USING bifang WITH (server = 'lake')}, q{CREATE TABLE n USING bifang AS SELECT 1 AS i},
	q{CREATE FOREIGN TABLE n (i int) SERVER cat}, q{CREATE TABLE n (LIKE l INCLUDING ALL)}, q{IMPORT FOREIGN SCHEMA s FROM SERVER lake INTO app},
	'TABLE l', 'SELECT count(*) FROM l', 'EXPLAIN TABLE l', 'TABLE parent', 'TABLE mirror', 'TABLE fed', 'ANALYZE l', 'COPY (TABLE l) TO stdout',
	'INSERT INTO l VALUES (3)', 'INSERT INTO parent VALUES (3)', "COPY l FROM stdin;\n\\.", 'UPDATE l SET v = 0', 'DELETE FROM l', 'TRUNCATE l',
	'INSERT INTO outside VALUES (3)', 'DELETE FROM outside', 'ALTER FOREIGN TABLE outside ADD x int', 'ALTER TABLE parent ADD x int',
	'ALTER TABLE l ADD x int', 'ALTER TABLE l SET (freshness = 5)', 'ALTER TABLE t ADD PRIMARY KEY (i)', 'CREATE INDEX ON l (v)', q{COMMENT ON TABLE l IS 'c'},
	q{SET bifang.ref = 'main'; TABLE located}, q{CALL bifang.rest_flush('lake', '{}')}, q{SELECT bifang.consume(NULL::l, 'c')},
	map { "SELECT bifang.$_" } (map { "$_('l')" } qw(flush commit roll offload settle optimize expire check repair reindex position read_point snapshots files table_size)),
	q{flush('outside')}, q{set_property('l', 'a', 'b')}, q{create_consumer('l', 'd')}, q{create_table('lake', 'public', 'n', 'i int')}, q{rename_table('lake', 'public', 'l', 'public', 'n')},
	q{undrop_table('lake', 'public', 'n')}, q{copy_table('lake', 'n', 'twin')}, q{move_to_heap('part')}, 'remove_garbage()', 'adopt()', q{recover('lake')},
	q{serve_manifest('lake', 'public', 'l')}, q{rest_request('lake', 'listNamespaces')}, q{create_mirror('twin', 'n', 'lake')}, q{mirror_schema('app', 's', 'lake')},
	q{ingest('mirror')}, q{reload_mirror('mirror')}, q{verify_mirror('mirror')}, q{ingest_schema('copies')}, q{ingest('fed')}, q{seek_feed('fed_topic', 0)},
	q{create_feed('fed_raw', 'INSERT INTO t (i) SELECT partition FROM fed_raw')});
for my $sql (@refused)
{
	like(run("$_$sql"), $refusal, $_ . $sql =~ s/\n.*//srx) for q{}, q{LOAD 'bifang_fdw'; };
}
restart_with('session_preload_libraries = bifang_fdw');
like(run($_), $refusal, "with session_preload_libraries: $_") for 'TABLE l', 'COPY l TO stdout', 'INSERT INTO l VALUES (1) ON CONFLICT (id) DO NOTHING';
is(run($state), $before, 'nothing has changed');

$node->safe_psql('postgres', 'CREATE DATABASE restored');
restart_with(q{session_preload_libraries = ''});
like(($node->psql('restored', "\\i $dir/dump.sql"))[2], qr/ERROR:[^\n]*\nHINT:[^\n]*\Q$statement\E/x, 'a restore gets the same hint');

# ---- what works

is(run("CREATE FOREIGN TABLE file () SERVER lake OPTIONS (format 'parquet', location '$dir/f.parquet'); TABLE file"), 7, 'a file is read');
is(run('ALTER FOREIGN TABLE file ADD j int; SELECT count(*) FROM located'), 1, 'and an Iceberg table by its location');
is(run('SELECT count(*) FROM fed_raw'), 1, 'and a topic');
is(run('TABLE outside'), 5, 'and a table of an outside catalog');
is(($node->psql('template1', qq{SET client_min_messages = warning; CREATE EXTENSION bifang_fdw; CREATE SERVER cat FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $rest->url }');
	IMPORT FOREIGN SCHEMA public FROM SERVER cat INTO public; CREATE FOREIGN TABLE again () SERVER cat OPTIONS ("table" 'outside'); TABLE outside UNION TABLE again}))[1], 5,
	'which a new extension imports');
is(run(q{SET bifang.tail_limit = '3kB'; LOAD 'bifang_fdw'; SELECT current_setting('bifang.tail_limit'), bool_and(current_setting(name) IS NOT NULL) FROM pg_settings}), '3kB|t',
	'a setting that is given before the library is loaded stays');
is(run($_), q{}, $_) for 'CREATE TABLE heap (LIKE l)', 'ALTER TABLE heap ADD x int', 'CREATE INDEX ON heap (x)', 'ALTER TABLE source ADD x int', 'ALTER TABLE app.a RENAME id TO k',
	'INSERT INTO source VALUES (1)', 'VACUUM', 'ALTER TABLE parent DETACH PARTITION part', 'DROP TABLE heap, l', 'DROP FOREIGN TABLE t', 'DROP SCHEMA s CASCADE';
is(run(q{SELECT string_agg(table_name, ' ' ORDER BY 1) FROM (TABLE bifang.dropped_tables ORDER BY 3) d}), 'l t', 'dropped tables can be brought back');
unlike(run($_), qr/ERROR/x, $_) for 'DROP TABLE source', 'DROP TABLE mirror', 'DROP SCHEMA copies CASCADE', 'DROP TABLE outside',
	q{SELECT bifang.drop_table('lake', 'public', 'p', true)}, 'BEGIN; DROP SERVER lake CASCADE; ROLLBACK', 'BEGIN; DROP EXTENSION bifang_fdw CASCADE; ROLLBACK';

# ---- the hint

my $library = $node->config_data('--pkglibdir') . '/plpgsql.so';
symlink $library, "$dir/it's, odd.so" or die "symlink: $!\n";
restart_with(qq{shared_preload_libraries = 'plpgsql, "$dir/it''s, odd"'});
$node->safe_psql('postgres', q{CREATE FUNCTION definer() RETURNS bigint SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN RETURN count(*) FROM part; END'; GRANT SELECT ON part TO ann});
for my $sql ('TABLE part', 'SELECT definer()')
{
	like(run("SET ROLE ann; $sql"), qr/\A(?!.*odd).*\Q$statement\E/sx, "a role that may not read the setting sees no library: $sql");
}
($statement) = run('TABLE part') =~ /HINT:\ +Run\ (.*;)/x;
$node->safe_psql('postgres', $statement);
$node->restart;
is(run('SHOW shared_preload_libraries'), qq{plpgsql, "$dir/it's, odd", bifang_fdw}, 'the hint keeps the other libraries');
is(run(q{SELECT FROM bifang.undrop_table('lake', 'public', 'l'); CREATE FOREIGN TABLE back () SERVER lake OPTIONS ("table" 'l'); TABLE back}) =~ s/^\n//rx, '1|1', 'and then lake tables work');

done_testing();
