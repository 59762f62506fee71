# Tables in an Iceberg REST catalog, which a script plays: what works in our own catalog, names, and authentication.
use strict;
use warnings;
use utf8;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $peer = RestCatalog->new($warehouse);
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }'");
my $flush = q{SELECT bifang.flush('t');};

sub changes { return grep { !/^GET/ } $peer->requests; }
sub loads { return scalar grep { m{/tables/t$} } $peer->requests; }

# ---- rows ----

$peer->requests;
add();
is_deeply([ $peer->requests ], [], 'INSERT makes no request');
agrees('live rows are seen');
is(theirs('SELECT count(*) FROM t'), 0, '... but not by other engines');
ours("BEGIN; $flush ALTER FOREIGN TABLE t ADD x int; CREATE FOREIGN TABLE never (i int) SERVER cat; ROLLBACK;"
	. "BEGIN; SAVEPOINT s; $flush ROLLBACK TO s; COMMIT");
is_deeply([ changes() ], [], 'nothing reaches the catalog for a transaction that rolls back');
ours("BEGIN; $flush PREPARE TRANSACTION 'p'");
is_deeply([ changes() ], [], '... or that is only prepared');
ours(q{COMMIT PREPARED 'p'; SELECT bifang.sync('t')});
agrees('bifang.sync() delivers it after COMMIT PREPARED', 1);
like(said("BEGIN; INSERT INTO t VALUES (0); $flush SELECT bifang.sync('t')"), qr/has made none itself/, '... but no uncommitted change');

add('them');
agrees("a query sees another engine's commit");
ours(both(q{UPDATE %s SET s = 'new' WHERE i %% 3 = 0}) . both('DELETE FROM %s WHERE i IN (1, 11)') . "COPY t FROM stdin;\n900\tc\n\\.\nINSERT INTO twin VALUES (900, 'c')");
agrees('UPDATE, DELETE and COPY, also of rows that the mirror has not seen');
ours($flush);
agrees('... are delivered when flush returns', 1);
is_deeply([ keys %{ $peer->metadata('t')->{refs} } ], ['main'], 'the catalog has branch main alone');
is(join(' ', grep { /\.bfo$|branch|_snap|_deleted/ } glob "$warehouse/*/*/*"), '', "no private file is in the table's location");

my $position = ours(q{SELECT bifang.position('t')});
add();
add('them');
is(ours("SET bifang.changes_since = '$position'; SELECT count(*) FROM t"), 20, "changes_since has our rows and theirs");
is(ours(q{SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0; SELECT sum(i) FROM t}),
	ours('SELECT sum(i) FROM twin'), 'a parallel scan reads the merged state');
ours("SELECT bifang.roll('t'); SELECT bifang.offload('t'); $flush SELECT bifang.optimize('t', rewrite => 'all'); SELECT bifang.expire('t', '0')");
is(scalar @{ $peer->metadata('t')->{snapshots} }, 1, 'compaction and expiry reach the catalog');
ours(q{SELECT bifang.expire('t', '0'); SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()});
is(scalar(() = glob "$warehouse/*/data/*"), 1, "... and the expired files are removed");
is(scalar(() = glob ours(q{SELECT regexp_replace(metadata_location, '^file://|[^/]*$', '', 'g') FROM bifang.tables}) . '*.catalog.json'), 1, "... and the catalog's earlier states");
is(ours(q{SELECT count(*) FROM bifang.ledger WHERE NOT released}), 0, '... and the ledgers released');
agrees('... without a change of rows', 1);
theirs(q{INSERT INTO t VALUES (901, 'a'); SELECT bifang.flush('t'); SELECT bifang.optimize('t', rewrite => 'all'); SELECT bifang.expire('t', '0')});
ours(q{INSERT INTO twin VALUES (901, 'a')});
is(join(' ', map { $_->{summary}{operation} } @{ $peer->metadata('t')->{snapshots} }), 'replace append', 'a table that we did not create is not maintained');
like(($node->psql('other', q{SET client_min_messages = notice; SELECT bifang.optimize('t')}))[2], qr/not compacted.*lake_maintenance/s, '... which optimize says');
$peer->requests;
like(said("ALTER TABLE t $_"), qr/outside catalog.*HINT: +Add a column/s, "$_ would write the rows again, and is refused")
  for 'ALTER i TYPE int USING i + 1000', 'ALTER i TYPE text', 'ADD c int DEFAULT 1';
is_deeply([ changes() ], [], '... before the catalog hears of it');
ours(both('TRUNCATE %s') . $flush);
agrees("TRUNCATE takes another engine's rows too", 1);

# Two of our schemas differ only in their identifier fields, and another engine's commit makes a merge necessary.
ours(q{CREATE FOREIGN TABLE keyed (id int NOT NULL) SERVER cat; INSERT INTO keyed VALUES (1); SELECT bifang.flush('keyed')});
theirs(q{CREATE FOREIGN TABLE keyed (id int NOT NULL) SERVER cat OPTIONS (table 'keyed')});
ours(qq{BEGIN; ALTER TABLE keyed ADD x int; SELECT bifang.set_primary_key('keyed', 'id');
\\! psql -XAtq -d '${\ $node->connstr('other') }' -c "SELECT bifang.set_property('keyed', 'a', 'b')" >/dev/null
COMMIT});
is(ours(q{INSERT INTO keyed VALUES (2, 7); SELECT sum(x) FROM keyed}), 7, 'a merge keeps a new column beside a new key');
ours(q{CREATE FOREIGN TABLE retyped (id int, n int) SERVER cat; INSERT INTO retyped VALUES (1, 10); SELECT bifang.flush('retyped')});
my $before = theirs(q{CREATE FOREIGN TABLE retyped () SERVER cat; SELECT bifang.position('retyped'); DROP FOREIGN TABLE retyped});
ours(q{ALTER TABLE retyped DROP n, ADD n text; TRUNCATE retyped; INSERT INTO retyped VALUES (1, '10'); SELECT bifang.flush('retyped')});
like(said("\\c other\nCREATE FOREIGN TABLE retyped () SERVER cat; SET bifang.changes_since = '$before'; TABLE retyped"), qr/written again/, 'a replaced field ends a position in another database');

# ---- snapshots and requests ----

add();
my $count = 'SELECT count(*) FROM t;';
my $meanwhile = sub { "\\! psql -XAtq -d '${\ $node->connstr($_[0]) }' -c \"INSERT INTO t VALUES (902, 'm')\" -c \"$flush\" >/dev/null\n" };
is(ours("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1;\n" . $meanwhile->('other') . $meanwhile->('postgres') . $count . $meanwhile->('other') . "$count COMMIT; $count"),
	"1\n11\n11\n13", 'an old snapshot sees neither our later commit nor a second state of the catalog');
$peer->modes('etag');
$peer->requests;
ours("$count SELECT count(*) FROM t a, t b; $count");
is(loads(), 3, 'a query costs one request for each table');
ours(q{ALTER FOREIGN TABLE t OPTIONS (catalog_staleness '3600')});
$peer->requests;
ours($count x 3);
is(loads(), 1, '... and none within catalog_staleness');
ours("$count DELETE FROM t WHERE i = -1");
is(loads(), 2, '... which DELETE does not rely on');
ours(q{ALTER FOREIGN TABLE t OPTIONS (DROP catalog_staleness)});
is(ours($count . $meanwhile->('other') . $count x 2), "13\n14\n14", 'an ETag keeps the merged state');

# ---- DDL ----

ours(q{BEGIN; ALTER FOREIGN TABLE t ADD n numeric(9,2); ALTER FOREIGN TABLE t ALTER i TYPE bigint; ALTER FOREIGN TABLE t RENAME s TO u; INSERT INTO t VALUES (903, 'n', 1.5);
	SELECT bifang.set_partitioning('t', 'bucket(2, i)'), bifang.set_sort_order('t', 'i'), bifang.set_property('t', 'a', 'b');} . "$flush COMMIT");
is(theirs(q{CREATE SCHEMA again; IMPORT FOREIGN SCHEMA public FROM SERVER cat INTO again; SELECT pg_typeof(i), u, n FROM again.t WHERE i = 903}), 'bigint|n|1.50',
	'changes of columns are delivered');
is(join(' ', @{ $peer->metadata('t') }{qw(default-spec-id default-sort-order-id)}, $peer->metadata('t')->{properties}{a}), '1 1 b', '... and of layout and properties');
ours(qq{SELECT bifang.set_property('t', 'format-version', '3'); DELETE FROM t WHERE i = 903; $flush});
is(theirs('SELECT count(*) FROM again.t'), 14, '... and deletion vectors of version 3');

my $odd = q{"a b+/%""é"};
utf8::encode($odd);
$peer->modes('200');
ours(qq{CREATE FOREIGN TABLE $odd (i int) SERVER cat OPTIONS (namespace 'x.y z', managed 'true'); INSERT INTO $odd VALUES (1); SELECT bifang.flush('$odd')});
is(theirs(qq{IMPORT FOREIGN SCHEMA "x.y z" FROM SERVER cat INTO again; TABLE again.$odd}), 1, 'namespaces nest, and names are escaped');
ours("ALTER FOREIGN TABLE $odd RENAME TO plain");
is($peer->call(GET => 'namespaces/x%1Fy%20z/tables')->{identifiers}[0]{name}, 'plain', 'a managed table is renamed');
like(($node->psql('other', "TABLE again.$odd"))[2], qr/is not in the catalog of server "cat" any more/, '... which others are told');
ours('DROP FOREIGN TABLE plain');
is_deeply($peer->call(GET => 'namespaces/x%1Fy%20z/tables')->{identifiers}, [], '... and dropped');
ours(q{CREATE FOREIGN TABLE a (a int) SERVER cat OPTIONS (managed 'true'); CREATE FOREIGN TABLE b (b int) SERVER cat OPTIONS (managed 'true');
	BEGIN; ALTER FOREIGN TABLE a RENAME TO c; ALTER FOREIGN TABLE b RENAME TO a; ALTER FOREIGN TABLE c RENAME TO b;
	DROP FOREIGN TABLE a; CREATE FOREIGN TABLE a (z int) SERVER cat; COMMIT});
is(join(' ', map { $peer->metadata($_)->{schemas}[0]{fields}[0]{name} } qw(a b)), 'z a', 'names are swapped and used again in one transaction');
is(ours(q{BEGIN; CREATE FOREIGN TABLE e (i int) SERVER cat; INSERT INTO e VALUES (1), (2); DELETE FROM e WHERE i = 1; COMMIT; TABLE e}), 2,
	'the creating transaction inserts and deletes');
$peer->call(POST => 'tables/rename', { source => { namespace => ['public'], name => 'e' }, destination => { namespace => ['public'], name => 'e2' } });
like(said(q{CREATE FOREIGN TABLE e2 (i int) SERVER cat}), qr/known in this database as public.e\b.*rename_table/s,
	'a table that another engine has renamed is not bound without its rows in the log');
is(ours(q{SELECT FROM bifang.rename_table('cat', 'public', 'e', 'public', 'e2'); SELECT (bifang.flush('e')).rows > 0; TABLE e}), "t\n2",
	'... which bifang.rename_table() takes along');
like(said(q{BEGIN; CREATE FOREIGN TABLE d (i int) SERVER cat; INSERT INTO d VALUES (1); SELECT bifang.flush('d')}), qr/no location before its catalog has created it/,
	'a new table cannot be flushed before it has a location');
is(ours(qq{BEGIN; CREATE FOREIGN TABLE d (i int) SERVER cat OPTIONS (table_location '$warehouse/d'); INSERT INTO d VALUES (1); SELECT (bifang.flush('d')).rows; COMMIT}), 1,
	'... which table_location gives');

$peer->call(POST => 'namespaces', { namespace => ['many'] });
$peer->call(POST => 'namespaces/many/tables', { name => "t$_", schema => $peer->metadata('d')->{schemas}[0] }) for 100 .. 200;
is(ours('IMPORT FOREIGN SCHEMA many LIMIT TO (t200) FROM SERVER cat INTO public; SELECT count(*) FROM t200'), 0, 'table 101 of a namespace is found');
like(said('IMPORT FOREIGN SCHEMA none FROM SERVER cat INTO public'), qr/namespace "none" does not exist/, 'a missing namespace is an error');
for ([ 'arn:aws:s3tables:r:1:bucket/b', 'arn%3Aaws%3As3tables%3Ar%3A1%3Abucket%2Fb' ], [ 'glue', 'catalogs/1/b' ], [ 'nessie', 'main%7Cw' ])
{
	$peer->requests;
	ours("BEGIN; ALTER SERVER cat OPTIONS (catalog_warehouse '$_->[0]'); TABLE d; ROLLBACK");
	is(($peer->requests)[-1], "GET /v1/$_->[1]/namespaces/public/tables/d", "the prefix of warehouse $_->[0] is used as it is");
}

ours(qq{CREATE SERVER brief FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $peer->url }', managed 'true');
	CREATE FOREIGN TABLE kept (i int) SERVER brief});
like(said(q{BEGIN; SELECT bifang.set_property('kept', 'a', 'b'); DROP SERVER brief CASCADE; COMMIT}), qr/WARNING: +lake table public.kept stays in its outside catalog/, 'DROP SERVER says what it cannot drop');
is(undelivered(), 0, '... and leaves nothing to deliver');

# ---- copies of the database ----

sub changes_in_copy
{
	my ($copy, $db, $what) = @_;

	$peer->requests;
	like(($copy->psql($db, q{INSERT INTO m VALUES (2); SELECT bifang.flush('m')}))[2], qr/from a copy of the database.*adopt/s, "$what cannot flush");
	like(($copy->psql($db, q{ALTER FOREIGN TABLE m RENAME TO n}))[2], qr/from a copy of the database/, '... or rename');
	$copy->safe_psql($db, 'DROP FOREIGN TABLE gone');
	return is_deeply([ changes() ], [], '... and its DROP leaves the catalog alone');
}

ours(join q{}, map { "CREATE FOREIGN TABLE $_ (i int) SERVER cat OPTIONS (managed 'true');" } qw(m gone));
$node->safe_psql('template1', 'CREATE DATABASE copied TEMPLATE postgres');
changes_in_copy($node, 'copied', 'a copied database');
$node->backup('copy');
my $restored = PostgreSQL::Test::Cluster->new('restored');
$restored->init_from_backup($node, 'copy');
$restored->start;
changes_in_copy($restored, 'postgres', 'a restored base backup');
is($restored->safe_psql('postgres', q{SELECT FROM bifang.adopt(); SELECT (bifang.flush('m')).rows}), 1, '... until bifang.adopt()');
$restored->stop;

# ---- authentication ----

sub tokens { return scalar grep { /oauth/ } $peer->requests; }
sub login { return "DROP USER MAPPING FOR postgres SERVER cat; CREATE USER MAPPING FOR postgres SERVER cat OPTIONS ($_[0]);\n"; }
my $log_size = -s $node->logfile;
my $quiet = "SET log_statement = none; SET log_min_error_statement = panic;\n";

$peer->modes('oauth');
is(ours($quiet . login("catalog_token 'fixed'") . 'TABLE d'), 1, 'a fixed token');
like(said($quiet . login("catalog_token 'wrong-token'") . 'TABLE d'), qr/HTTP status 419: the reason is withheld/, 'a refused token is not repeated');
like(said($quiet . login("catalog_client_id 'me', catalog_client_secret 'wrong-secret'") . 'TABLE d'), qr/OAuth token: HTTP status 401 \(invalid_client\)/, 'a refused secret');
tokens();
ours($quiet . login("catalog_client_id 'me', catalog_client_secret 's&cret'") . 'TABLE d; TABLE d');
is(tokens(), 1, 'a session keeps its token');
$peer->modes(qw(oauth revoke));
ours('TABLE d');
is(tokens(), 1, 'the retry after 419 carries a new token');
$peer->modes(qw(oauth brief));
$peer->faults('config => refuse 419');
ours('TABLE d; SELECT pg_sleep(1); TABLE d');
cmp_ok(tokens(), '>=', 2, 'a token is renewed before it expires');
$peer->faults(('oauth => refuse 400') x 2);
is(($node->psql('postgres', 'DO $$BEGIN PERFORM pg_sleep(1); END$$; TABLE d; TABLE d; TABLE d', on_error_stop => 0))[1], 1, 'after two failed renewals the third succeeds');
unlike(slurp_file($node->logfile, $log_size), qr/wrong-token|wrong-secret|s&cret|s%26cret/, 'no secret reaches the log');
$peer->modes('sigv4');
is(ours('BEGIN;' . login("s3_access_key_id 'AK', s3_secret_access_key 'SK'")
	. "ALTER SERVER cat OPTIONS (catalog_auth 'sigv4', catalog_signing_name 's3tables', catalog_region 'eu-north-1'); TABLE d; ROLLBACK"), 1, 'requests are signed');
$peer->modes('server-planning');
like(said('TABLE d'), qr/demands scan planning on the server/, 'planning on the server is refused by name');
for my $restriction (qw(row-filter column-mask))
{
	$peer->modes($restriction);
	like(said('TABLE d'), qr/catalog demands a row filter or column masks/, "so is a table with a $restriction");
}
$peer->modes('unrestricted');
is(ours('TABLE d'), 1, 'but not one whose restrictions are empty');

# ---- options ----

for ([ "catalog 'rest'", qr/needs option "catalog_uri"/ ], [ "catalog_uri 'http://127.0.0.1:1'", qr/needs catalog 'rest' or 'hive'/ ],
	[ "catalog 'rest', catalog_uri 'http://u:p\@127.0.0.1:1'", qr/must be http/ ], [ "catalog 'hive', catalog_uri 'thrift://127.0.0.1:0'", qr/must be thrift/ ],
	[ "catalog 'hive', catalog_uri 'thrift://127.0.0.1:1', catalog_auth 'kerberos'", qr/Kerberos.* not supported/ ])
{
	like(said("CREATE SERVER bad FOREIGN DATA WRAPPER bifang_fdw OPTIONS ($_->[0])"), $_->[1], "refused: $_->[0]");
}
like(said(q{BEGIN; ALTER SERVER cat OPTIONS (DROP catalog, DROP catalog_uri); INSERT INTO d VALUES (1)}), qr/belongs to an outside catalog/,
	'a mirror is not used without its catalog');

done_testing();
