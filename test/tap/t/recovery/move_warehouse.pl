# bifang.move_to_warehouse() takes each kind of table out of an embedded warehouse, and on into a store.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);
use Peer;
use RestCatalog;
use StorePeer qw(start_store);

my ($brokers, $store, $shared) = (start_peer(), start_store(), PostgreSQL::Test::Utils::tempdir());
my $catalog = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = PostgreSQL::Test::Cluster->new('primary');

$node->init(allows_streaming => 1);
allow_mirrors($node);
$node->append_conf('postgresql.conf', "client_min_messages = warning");
$node->start;
peer('create orders 1');

sub sql
{
	my ($statements) = @_;

	return $node->safe_psql('postgres', $statements);
}

sub messages
{
	my ($statements) = @_;

	return (outcome($node, $statements))[2];
}

sql(<<~"SQL");
	CREATE EXTENSION bifang_fdw;
	CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (worker 'off');
	CREATE ROLE plain;
	GRANT USAGE ON FOREIGN SERVER lake TO plain;
	GRANT CREATE ON SCHEMA public TO plain;

	CREATE TABLE keyed (gone int, id int PRIMARY KEY, v int, tags text[], twice int GENERATED ALWAYS AS (2 * id) STORED)
		USING bifang WITH (partition_by = 'bucket(2, id)');
	ALTER TABLE keyed DROP gone;
	INSERT INTO keyed SELECT g, g, ARRAY[g::text] FROM generate_series(1, 70000) g;
	SELECT bifang.flush('keyed');
	SELECT bifang.set_sort_order('keyed', 'v DESC'), bifang.set_property('keyed', 'colour', 'red'), bifang.set_property('keyed', 'format-version', '3');
	UPDATE keyed SET v = 0 WHERE id <= 10;
	DELETE FROM keyed WHERE id = 11;
	CREATE VIEW total AS SELECT count(*) FROM keyed;
	GRANT SELECT ON keyed TO plain;
	CREATE FOREIGN TABLE narrow (id int) SERVER lake OPTIONS (table 'keyed');

	CREATE FOREIGN TABLE renamed (i int) SERVER lake OPTIONS (log_storage 'files');
	INSERT INTO renamed VALUES (1);
	ALTER TABLE renamed RENAME TO former;
	ALTER TABLE former OWNER TO plain;
	CREATE FOREIGN TABLE renamed (i int) SERVER lake;
	INSERT INTO renamed VALUES (2);
	CREATE TABLE empty (i int) USING bifang;

	CREATE TABLE fed (id int) USING bifang;
	CREATE SERVER bus FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers');
	CREATE FOREIGN TABLE topic (value text, key text) SERVER bus OPTIONS (topic 'orders');
	CREATE FOREIGN TABLE feed () INHERITS (fed) SERVER bus OPTIONS (topic 'orders', value 'json', feeds_parent 'true', bad_records 'skip');
	INSERT INTO topic VALUES ('{"id": 1}', NULL), ('no JSON', 'k'), (repeat('long ', 9999), NULL);
	SELECT bifang.ingest('fed');
	INSERT INTO topic VALUES ('{"id": 2}');

	CREATE SCHEMA app;
	CREATE TABLE app.orders (id int PRIMARY KEY, v int);
	INSERT INTO app.orders VALUES (1, 1), (2, 2);
	SELECT bifang.mirror_schema('app', 'copy', server => 'lake');
	SELECT bifang.ingest_schema('copy');

	CREATE SERVER far FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $catalog->url }', worker 'off');
	CREATE TABLE outside (id int PRIMARY KEY, v int) USING bifang WITH (server = 'far');
	INSERT INTO outside VALUES (1, 1), (2, 2);
	SQL

my $standby = PostgreSQL::Test::Cluster->new('standby');
$node->backup('base');
$standby->init_from_backup($node, 'base', has_streaming => 1);
$standby->start;
$node->wait_for_catchup($standby);

my @tables = qw(renamed former keyed empty fed copy.orders);
my $contents = join ';', map { "SELECT '$_', count(*), sum(hashtext(t::text)) FROM $_ t" } @tables, qw(total narrow outside), 'ONLY fed';
my $move = "SELECT sum(bifang.move_to_warehouse(t)) FROM unnest('{${\ join ',', @tables }}'::regclass[]) t";
my $definition = <<~'SQL';
	SELECT m -> 'format-version', m -> 'schemas', m -> 'partition-specs', m -> 'sort-orders', m -> 'default-sort-order-id', m #> '{properties,colour}'
	FROM bifang.tables, CAST(pg_read_file(replace(metadata_location, 'file://', '')) AS jsonb) m WHERE foreign_table = 'keyed'::regclass
	SQL
my ($rows, $defined) = (sql($contents), sql($definition));

is(sql($move), 0, 'without a new warehouse, no table moves');
sql("ALTER SERVER lake OPTIONS (ADD warehouse '$shared/lake'); ALTER SERVER far OPTIONS (ADD warehouse '$shared/far')");
like(messages(q{SET ROLE plain; SELECT bifang.move_to_warehouse('keyed')}), qr/must be owner/, 'another role cannot move a table');
like(messages(q{SELECT bifang.move_to_warehouse('narrow')}), qr/read-only second name/, 'nor does a second name');
is(sql("BEGIN; ALTER SERVER lake OPTIONS (SET warehouse '$shared/undone'); $move; ROLLBACK; $contents"), "6\n$rows", 'a move can be rolled back');

my ($reader, $writer) = (open_session($node), open_session($node));
said($reader, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
said($writer, 'UPDATE keyed SET v = v WHERE id = 20');
is(sql("$move; $move; $contents"), "6\n0\n$rows", 'the tables move once, and keep their rows');
is(sql($definition), $defined, 'and their definitions');
is(said($reader, 'TABLE total; COMMIT'), '69999', 'an older snapshot still has the rows');
like(said($writer, 'INSERT INTO keyed VALUES (20)'), qr/duplicate key/, 'the key holds, also for a session that knew the old table');
is(sql('SET ROLE plain; SELECT count(*) FROM keyed'), '69999', 'privileges stay');
is(sql(q{SELECT key, encode(substr(value, 1, 7), 'escape'), length(value) FROM bifang.bad_records ORDER BY 3}), "\\x6b|no JSON|7\n|long lo|49995",
	'bad records stay, with their keys and values');
is(sql('BEGIN; INSERT INTO former VALUES (3); SELECT sum(i) FROM former; ROLLBACK; TABLE renamed'), "4\n2", 'a moved table keeps its writer');

like(messages(q{SELECT bifang.move_to_warehouse('outside')}), qr/HINT.*bifang[.]flush/x, 'an outside catalog must have all rows first');
sql(q{SELECT bifang.flush('outside'); SELECT bifang.sync('outside')});
is(sql(q{SELECT bifang.move_to_warehouse('outside')}), '1', 'then the local copy moves');

$node->wait_for_catchup($standby);
is($standby->safe_psql('postgres', $contents), $rows, 'the standby reads all tables');
$standby->stop;

sql(<<~"SQL");
	ALTER SERVER lake OPTIONS (SET warehouse 's3://bucket/lake', ADD s3_endpoint '$store', ADD s3_region 'us-east-1');
	CREATE USER MAPPING FOR PUBLIC SERVER lake OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	$move;
	SQL
$node->poll_query_until('postgres', <<~'SQL', "SET\nt") or fail('garbage is left');
	SET bifang.garbage_grace = 0;
	SELECT bifang.remove_garbage() = 0 AND NOT EXISTS (SELECT FROM bifang.garbage)
	SQL
is_deeply([ glob $node->data_dir . "/base/*/pgsql_tmp.bifang/*/*data $shared/lake/*/*/*data" ], [], 'the old files become garbage');
is(sql(q{SELECT count(*) FROM bifang.stored_file WHERE path ~ 'data/'}), 0, 'and so do their rows');
$node->stop('immediate');
$node->start;
is(sql($contents), $rows, 'the tables are in a store');

sql(<<~'SQL');
	UPDATE app.orders SET v = 5 WHERE id = 1;
	SELECT bifang.ingest_schema('copy');
	SELECT bifang.ingest('fed');
	INSERT INTO outside VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET v = excluded.v;
	SELECT bifang.flush('outside');
	SELECT bifang.sync('outside');
	SQL
is(sql('TABLE copy.orders ORDER BY 1'), "1|5\n2|2", 'the mirror goes on');
is(sql('TABLE ONLY fed ORDER BY 1'), "1\n2", 'the feed goes on at its offset');
is(sql('TABLE outside ORDER BY 1'), "1|5\n2|2", 'the outside table takes an upsert');
is(sql(q{SELECT * FROM bifang.check() WHERE severity <> 'notice'}), '', 'all tables are consistent');
done_testing();
