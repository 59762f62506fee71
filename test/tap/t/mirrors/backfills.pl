# Migrations that need no copy: columns with defaults, backfills under queries, and partitions that are published as their root.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(source_of contents_query await_following accept_all);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', wal_writer_delay => '5ms');
my $lake = new_lake('backfills', %settings, 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);
my ($source, $arguments) = source_of($lake, 'remote', %settings);
my ($here, $there) = map { open_session($_) } $lake, $source;

sub sql { my ($sql) = @_; return said($here, $sql); }
sub app { my ($sql) = @_; return said($there, $sql); }
sub await { my ($sql) = @_; return $lake->poll_query_until('postgres', $sql); }

# The statements are followed by copying and changing so many rows.
sub follows
{
	my ($name, $statements, $rows, $title) = @_;

	return is(app($statements) . sql(q{SELECT bifang.ingest_schema('copy')}) . q{ } . sql(contents_query('copy', $name)), "$rows " . app(contents_query('shop', $name)), $title);
}

sql('SET client_min_messages = error');
app(q{SET client_min_messages = error; SET ROLE app; SET search_path = shop; CREATE TYPE mood AS ENUM ('calm');
	CREATE TABLE two (id int PRIMARY KEY, v int); CREATE TABLE three (LIKE two INCLUDING ALL); CREATE TABLE loose (LIKE two); ALTER TABLE loose REPLICA IDENTITY FULL;
	CREATE TABLE p (id int PRIMARY KEY, v int) PARTITION BY RANGE (id); CREATE TABLE p0 PARTITION OF p DEFAULT; CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10);
	CREATE TABLE h (id int PRIMARY KEY, v int) PARTITION BY RANGE (id); CREATE TABLE h1 PARTITION OF h FOR VALUES FROM (0) TO (100);
	CREATE TABLE parent (id int PRIMARY KEY); CREATE TABLE child () INHERITS (parent);
	CREATE PUBLICATION given FOR TABLE two, three, loose, p, h, ONLY parent WITH (publish_via_partition_root)});
app("INSERT INTO $_ SELECT g, 0 FROM generate_series(1, 50) g") for qw(two three loose p h);
sql("SELECT bifang.mirror_schema($arguments, 'given')");
like(sql(q{SELECT FROM bifang.ingest_schema('copy'); SELECT problem FROM bifang.lag WHERE table_name = 'parent'}), qr/tables\ that\ inherit/x, 'an inheritance parent has an alert');
app('CREATE TABLE heir () INHERITS (loose)');
like(sql(q{SELECT FROM bifang.ingest_schema('copy'); SELECT problem FROM bifang.lag WHERE table_name = 'loose'}), qr/tables\ that\ inherit/x, 'also one that gets its first heir later');
sql(accept_all());
app('DROP TABLE heir');

# ---- defaults

sql(q{SELECT bifang.set_property('copy.three', 'format-version', '3')});
sql("SELECT FROM bifang.flush('copy.$_')") for qw(two three);
for my $t (qw(two three loose p))
{
	follows($t, "UPDATE $t SET v = 1 WHERE id = 1; INSERT INTO $t VALUES (60); ALTER TABLE $t ADD a text NOT NULL DEFAULT 'it''s', ADD b timestamptz DEFAULT now(), ADD c mood DEFAULT 'calm',
		ADD d interval DEFAULT '1 day'; ALTER TABLE $t ALTER a SET DEFAULT 'later'; UPDATE $t SET b = NULL WHERE id = 2; DELETE FROM $t WHERE id = 3; INSERT INTO $t VALUES (61)",
		5, "$t: columns with defaults need no copy");
}
is(join(q{ }, map { sql("SELECT sum(rows) < 60 FROM bifang.files('copy.$_')") } qw(three two)), 't f', 'in format version 3 no row is written again, and in version 2 the rows reach other engines with the column');
follows('three', q{ALTER TABLE three ADD e int[] DEFAULT '{1,NULL}', ADD f float8 DEFAULT 'NaN', ADD g box DEFAULT '(1,1),(0,0)', ADD i jsonb DEFAULT '{}'}, 0, 'nor defaults that Iceberg lacks');
follows('three', q{ALTER TABLE three ALTER a DROP DEFAULT, ALTER a TYPE inet USING '::1'}, 51, 'such a column gets another type');
is(sql('CREATE SCHEMA again; IMPORT FOREIGN SCHEMA copy LIMIT TO (three) FROM SERVER lake INTO again; DROP SCHEMA again CASCADE'), q{}, 'and no default of the former one');
follows('two', 'ALTER TABLE two ADD r float8 DEFAULT random()', 51, 'a volatile default needs one');
follows('h', q{ALTER TABLE h ADD w int; CREATE TABLE h2 (id int NOT NULL, v int); INSERT INTO h2 VALUES (100); ALTER TABLE h2 ADD w int DEFAULT 7;
	ALTER TABLE h ATTACH PARTITION h2 FOR VALUES FROM (100) TO (200)}, 51, 'the default of an attached table is not that of the other partitions');

# ---- partitions

follows('p', q{DELETE FROM p WHERE id >= 60; CREATE TABLE p6 PARTITION OF p FOR VALUES FROM (60) TO (70); INSERT INTO p VALUES (62), (70); UPDATE p SET v = 2 WHERE id = 20},
	3, 'a default partition is not copied beside a new one');
follows('p', 'DROP TABLE p1; UPDATE p SET v = 3 WHERE id = 21', 1, 'nor beside a dropped one');
follows('p', 'INSERT INTO p VALUES (63); DROP TABLE p6; INSERT INTO p VALUES (64)', 43, 'unless a change may be of either');
follows('h', q{CREATE TABLE h3 PARTITION OF h FOR VALUES FROM (200) TO (300) PARTITION BY HASH (id); CREATE TABLE h30 PARTITION OF h3 FOR VALUES WITH (MODULUS 2, REMAINDER 0);
	CREATE TABLE h31 PARTITION OF h3 FOR VALUES WITH (MODULUS 2, REMAINDER 1); INSERT INTO h SELECT generate_series(200, 205); UPDATE h SET v = 1 WHERE id = 1}, 7, 'a new partition with hash partitions');
follows('h', 'UPDATE h SET v = 2 WHERE id IN (1, 200); DROP TABLE h3', 1, 'and its end');
app(q{CREATE TABLE k (LIKE p INCLUDING ALL) PARTITION BY RANGE (id); CREATE TABLE k0 PARTITION OF k DEFAULT; CREATE TABLE k1 PARTITION OF k FOR VALUES FROM (0) TO (10);
	INSERT INTO k (id) VALUES (1), (11), (21); ALTER PUBLICATION given ADD TABLE k});
sql(q{SELECT bifang.ingest_schema('copy'); ALTER FOREIGN TABLE copy.k OPTIONS (ADD dropped_partitions 'keep')});
for my $migration ('DROP TABLE k1', 'DELETE FROM k WHERE id = 11; CREATE TABLE k2 PARTITION OF k FOR VALUES FROM (10) TO (20)')
{
	app($migration);
	sql(q{SELECT bifang.ingest_schema('copy')});
}
is(sql(accept_all() . 'SELECT array_agg(id ORDER BY id) FROM copy.k'), '{1,21}', 'beside kept rows, those go that were deleted to make room for a partition');

# ---- backfills

# A constraint of the last mirror keeps the round waiting, after the first one has got its column and its changes.
my $gate = open_session($lake);

sql(q{CREATE FUNCTION public.gate(v int) RETURNS boolean LANGUAGE sql SET lock_timeout = 0 SET deadlock_timeout = '1h' AS $$SELECT v <> 77 OR (SELECT true FROM pg_advisory_xact_lock_shared(1))$$;
	ALTER FOREIGN TABLE copy.two ADD CHECK (public.gate(v)); ALTER SYSTEM SET bifang.worker = on; SELECT pg_reload_conf()});
await_following($lake, $source);
said($gate, 'SELECT pg_advisory_lock(1)');
app('BEGIN; ALTER TABLE three ADD filled int; UPDATE three SET filled = id, v = 5; UPDATE two SET v = 77 WHERE id = 1; COMMIT');
await(q{SELECT count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = 1 AND classid = 0});
is(sql(q{SET lock_timeout = '1s'; SELECT sum(v) FROM copy.three; RESET lock_timeout}), 1, 'queries see the last good state during a backfill');
sql('BEGIN; SELECT FROM copy.three');
$gate->quit;
ok(await('SELECT v = 77 FROM copy.two WHERE id = 1'), 'a report that has begun meanwhile delays only its own mirror');
sql('COMMIT');
is(await_following($lake, $source) . sql(contents_query('copy', 'three')), app(contents_query('shop', 'three')), 'which follows afterwards');
$_->quit for $here, $there;
done_testing();
