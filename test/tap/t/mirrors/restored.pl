# Mirrors after a restart, and after a restore, which gives types other OIDs.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors new_source accept_all);

my $node = new_lake('mirror_restored', fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'error');
my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump';

allow_mirrors($node);
$node->restart;

sub restored { my ($sql) = @_; return $node->safe_psql('restored', $sql); }

$node->safe_psql('postgres', q{CREATE EXTENSION citext; CREATE EXTENSION ltree; CREATE SCHEMA s; CREATE DOMAIN price AS numeric(9,2); CREATE DOMAIN rounded AS numeric(9,1);
	CREATE TYPE grade AS ENUM ('b', 'a'); CREATE TYPE state AS ENUM ('open', 'done'); CREATE COLLATION bytes FROM "C";
	CREATE TABLE src (id int PRIMARY KEY, p price, c citext, g grade, chosen price, b text COLLATE bytes, l ltree); INSERT INTO src VALUES (1, 1.23, 'x', 'a', 1.23), (2, 1, 'X', 'b', 1);
	CREATE FOREIGN TABLE m (id int, p price, c citext, g grade, chosen rounded, b text COLLATE bytes, l citext) SERVER lake OPTIONS (primary_key 'id'); SELECT bifang.create_mirror('src', 'm');
	CREATE TABLE s.cases AS SELECT 'open'::state AS s; SELECT bifang.mirror_schema('s', 'copy', 'lake'); SELECT bifang.ingest_schema('copy')});
$node->safe_psql('postgres', q{CREATE TYPE tier AS ENUM ('b', 'a'); CREATE TABLE grid (gap int, id int PRIMARY KEY, t tier, g int[][], ts tier[][]); INSERT INTO grid VALUES (0, 1, 'a'), (0, 2, 'b');
	SELECT bifang.create_mirror('grid', 'of_grid', 'lake'); ALTER TABLE grid DROP gap; SELECT bifang.ingest('of_grid'); ALTER FOREIGN TABLE of_grid OPTIONS (ADD bad_values 'null'); ALTER FOREIGN TABLE of_grid RENAME t TO renamed});
$node->safe_psql('postgres', q{CREATE TYPE tier2 AS ENUM ('open'); CREATE TABLE bills (s tier2, junk int, billing text, shipping text); ALTER TABLE bills REPLICA IDENTITY FULL; INSERT INTO bills VALUES ('open', 0, 'bill', 'ship');
	SELECT bifang.create_mirror('bills', 'of_bills', 'lake'); ALTER TABLE bills DROP junk; SELECT bifang.ingest('of_bills')});

# Nothing may write between the start and the ingest, so the catalogs have nothing left to prune.
$node->safe_psql('postgres', q{INSERT INTO s.cases VALUES ('done'); VACUUM FREEZE});
$node->restart;
is($node->safe_psql('postgres', q{SELECT bifang.ingest_schema('copy')}), 1, 'the first ingest after a restart reads the changes from before it');

system_or_bail(qw(pg_dump -Fc -f), $dump, $node->connstr('postgres'));
$node->safe_psql('postgres', 'CREATE DATABASE restored');
system_or_bail(qw(pg_restore -d), $node->connstr('restored'), $dump);

restored(q{DROP DATABASE postgres; SELECT bifang.adopt(); ALTER TYPE grade RENAME TO former; CREATE TYPE grade AS ENUM ('a', 'b');
	ALTER TABLE src ALTER p TYPE numeric(9,4), ALTER c TYPE text, ALTER b TYPE text COLLATE "POSIX", ALTER g TYPE grade USING g::text::grade; DROP TYPE former; UPDATE src SET p = 1.2345;
	SELECT bifang.ingest('m')});
is(restored('SELECT max(p), count(DISTINCT c), max(g), pg_typeof(max(g)), collation for (max(b)) FROM m'), '1.2345|2|b|grade|"POSIX"', 'a single mirror follows what replaces a domain, citext, an enum and a collation');
is(restored('SELECT pg_typeof(chosen), chosen, pg_typeof(l) FROM m WHERE id = 1'), 'rounded|1.2|citext', 'but keeps the types that its owner has chosen');
restored(q{CREATE TYPE level AS ENUM ('b', 'a'); ALTER TABLE grid ALTER t TYPE level USING t::text::level, DROP ts; DROP TYPE tier; UPDATE grid SET g = '{{1},{2}}'; SELECT bifang.ingest('of_grid')});
is(restored('SELECT max(renamed) FROM of_grid'), 'a', 'a dump closes the gaps between the numbers of columns, and they still get new types');
is(restored('SELECT DISTINCT g FROM of_grid'), '{{1},{2}}', 'arrays keep the dimensions that a dump leaves out');

# This is what a worker stores if it makes the new slot, and a writer delays the copy.
restored(q{SELECT pg_create_logical_replication_slot(slot_name || '_2', 'bifang_fdw') FROM bifang.mirror WHERE target = 'of_bills'::regclass;
	UPDATE bifang.mirror m SET slot_name = s.slot_name, applied_lsn = confirmed_flush_lsn, leaves = ARRAY[source::oid::bigint, 0, 1] FROM pg_replication_slots s WHERE s.slot_name = m.slot_name || '_2'});
is(restored(q{SELECT FROM bifang.ingest('of_bills'); SELECT billing, shipping FROM of_bills}), 'bill|ship', 'a later copy still knows of the restore');

restored(q{ALTER TYPE state RENAME VALUE 'open' TO 'new'; ALTER TYPE state ADD VALUE 'open'; SELECT bifang.mirror_schema('s', 'copy', 'lake'); SELECT bifang.ingest_schema('copy')});
is(restored('SELECT min(s) FROM copy.cases'), 'new', 'a label that is renamed meanwhile reaches the rows');

my $enum = q{CREATE TYPE step AS ENUM ('a'); CREATE TABLE s.%s AS SELECT 'a'::step AS s};
restored("$_; SELECT bifang.ingest_schema('copy')") for sprintf($enum, 'ended'), 'DROP TABLE s.ended; DROP TYPE step', sprintf($enum, 'anew'), q{ALTER TYPE step RENAME VALUE 'a' TO 'z'};
is(restored('TABLE copy.ended'), 'z', 'a rename in an enum that was made again reaches the mirror of a dropped table');

restored(q{CREATE TYPE size AS ENUM ('s', 'm'); CREATE TABLE s.shirts AS SELECT 's'::size AS z; CREATE TABLE s.socks AS TABLE s.shirts; SELECT bifang.ingest_schema('copy');
	CREATE VIEW small AS SELECT count(*) FROM copy.shirts JOIN copy.socks USING (z) WHERE z = 's'; DROP TABLE s.socks; SELECT bifang.ingest_schema('copy');
	SELECT pg_drop_replication_slot(slot_name) FROM bifang.schema_mirror;
	ALTER TYPE size RENAME TO fit; ALTER TYPE fit RENAME VALUE 's' TO 'xs'; ALTER TABLE s.shirts RENAME TO tops; ALTER TABLE s.tops ADD n int; SELECT bifang.ingest_schema('copy')});
is(restored(accept_all() . q{SELECT z, (TABLE small), to_regclass('copy.shirts') FROM copy.socks}), 'xs|1|', 'after a lost slot, the OIDs still tell a renamed table, enum and label');

restored(q{DROP VIEW small; COMMENT ON TYPE copy.fit IS NULL; SELECT bifang.mirror_schema('s', 'copy', 'lake'); SELECT bifang.ingest_schema('copy')});
is(restored('SELECT z FROM copy.tops'), 'xs', 'an enum that has lost its comment is replaced');

# A dump creates its objects in the order of their names. So in a new cluster, the enums and the tables swap their OIDs.
my ($old, $new) = map { new_source($_) } qw(old_source new_source);
$old->safe_psql('postgres', q{SET ROLE app; SET search_path = shop; CREATE TYPE role AS ENUM ('user'); CREATE TYPE plan AS ENUM ('free');
	CREATE TABLE users (r role PRIMARY KEY); CREATE TABLE plans (p plan PRIMARY KEY); INSERT INTO users VALUES ('user')});
my $oids = q{SELECT 'shop.%s'::regtype::oid, min(oid) FROM pg_class WHERE relnamespace = 'shop'::regnamespace AND relkind = 'r'};
restored(qq{CREATE SERVER app FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '@{[ $old->host ]}', port '@{[ $old->port ]}', dbname 'postgres');
	CREATE USER MAPPING FOR CURRENT_USER SERVER app OPTIONS (user 'app'); SELECT bifang.mirror_schema('shop', 'moved', 'lake', 'app'); SELECT bifang.ingest_schema('moved')});
$new->safe_psql('postgres', q{SET ROLE app; SET search_path = shop; CREATE TYPE plan AS ENUM ('free'); CREATE TYPE role AS ENUM ('user'); CREATE TABLE plans (r plan PRIMARY KEY)});
is($new->safe_psql('postgres', sprintf $oids, 'plan'), $old->safe_psql('postgres', sprintf $oids, 'role'), 'another enum and another table have the former OIDs');
restored("ALTER SERVER app OPTIONS (SET port '@{[ $new->port ]}'); SELECT bifang.ingest_schema('moved')");
is(restored('TABLE moved.users'), 'user', 'the mirror of a missing table keeps its rows and their labels');

restored(q{SELECT bifang.mirror_schema('shop', 'moved', 'lake', exclude => '{plans}'); SELECT bifang.ingest_schema('moved')});
$old->safe_psql('postgres', 'DROP TABLE shop.plans; ALTER TABLE shop.users RENAME TO news');
restored("ALTER SERVER app OPTIONS (SET port '@{[ $old->port ]}')");
like(($node->psql('restored', q{SET client_min_messages = warning; SELECT bifang.ingest_schema('moved')}))[2], qr/"news"\ is\ left\ out/x, 'a table with the OID of an excluded one is left out with a warning');

done_testing();
