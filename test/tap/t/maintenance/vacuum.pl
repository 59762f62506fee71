# VACUUM of a lake table does no more than the worker would, and its failure keeps no other table from being vacuumed.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('vacuum', options => "warehouse '$dir/lake'", fsync => 'off', autovacuum => 'off');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub snapshots { my ($table) = @_; return sql("SELECT count(*) FROM bifang.snapshots('$table')"); }
sub files { my ($table) = @_; return sql("SELECT string_agg(f::text, ' ' ORDER BY f::text) FROM bifang.files('$table') f"); }

sub flush_thrice
{
	my ($table) = @_;

	sql("INSERT INTO $table (id) VALUES ($_); SELECT bifang.flush('$table')") for 1 .. 3;
	return;
}

# ---- another engine's table, whose snapshots are older than five days

system_or_bail('cp', '-r', "$ENV{BIFANG_TEST_DATA}/shop/orders", "$dir/orders");
sql(qq{SELECT bifang.register_table('lake', 'spark', 'orders', '$dir/orders'); IMPORT FOREIGN SCHEMA spark FROM SERVER lake INTO public;
	CREATE TABLE all_orders (LIKE orders) PARTITION BY LIST (order_id); ALTER TABLE all_orders ATTACH PARTITION orders DEFAULT});
my $theirs = files('orders');
for my $statement ('VACUUM ANALYZE orders', 'VACUUM FULL orders', 'VACUUM all_orders')
{
	sql($statement);
	is(snapshots('orders'), 3, "$statement keeps the history of a registered table");
	ok(files('orders') eq $theirs, 'and its files');
}

my $paths = q{SELECT count(*) FILTER (WHERE file IN (TABLE theirs)) = (SELECT count(*) FROM theirs), count(*) FILTER (WHERE file NOT IN (TABLE theirs)) FROM bifang.files('orders')};
sql(q{CREATE TABLE theirs AS SELECT file FROM bifang.files('orders'); CREATE TABLE one AS SELECT * FROM orders LIMIT 1});
sql(q{INSERT INTO orders TABLE one; SELECT bifang.flush('orders')}) for 1, 2;
sql('VACUUM FULL orders');
is(sql($paths), 't|1', 'of a registered table that is written here, only our own files are merged');
is(sql(q{SELECT count(*) FROM bifang.snapshots('orders') WHERE committed_at < now() - interval '5 days'}), 3, 'and the old snapshots stay');

# ---- tables that were created here

sql(q{CREATE TABLE own (id int) USING bifang; CREATE TABLE by_hand (id int) USING bifang WITH (worker = 'off')});
for my $table (qw(own by_hand))
{
	flush_thrice($table);
	sql("SELECT bifang.set_property('$table', 'history.expire.max-snapshot-age-ms', '1'); INSERT INTO $table VALUES (4)");
	my $snapshots = snapshots($table);

	is((outcome($node, "VACUUM $table"))[2], q{}, "VACUUM takes the table $table, whatever its option worker");
	is(sql("SELECT count(*), sum(rows) FROM bifang.files('$table')"), '1|4', 'the table is flushed and compacted');
	cmp_ok(snapshots($table), '<', $snapshots, 'and expired');
}

# ---- a lake partition that fails

sql(q{CREATE TABLE parted (id int) PARTITION BY RANGE (id); CREATE TABLE cold PARTITION OF parted FOR VALUES FROM (0) TO (10) USING bifang;
	CREATE TABLE hot PARTITION OF parted DEFAULT; CREATE TABLE later (id int) USING bifang});
flush_thrice('cold');

# What VACUUM complains of, after the size of the emptied heap partition and the flushed rows of a later table.
sub vacuum_parted
{
	sql('INSERT INTO hot VALUES (10); DELETE FROM hot; INSERT INTO later VALUES (1)');
	my $complaints = (outcome($node, 'VACUUM parted, later'))[2];

	return sql(q{SELECT pg_relation_size('hot'), sum(rows) FROM bifang.table_size('later') WHERE tier = 'parquet'}) . $complaints;
}

sql(q{SELECT bifang.set_property('cold', 'gc.enabled', 'false')});
is(vacuum_parted(), '0|1', 'gc.enabled = false only keeps the snapshots');
rename("$dir/lake/public/cold", "$dir/away") or die "cold: $!";
like(vacuum_parted(), qr/^0\|2[^\n]*WARNING:[^\n]*"cold"/x, 'an unreadable lake partition gives a warning, and the other tables are vacuumed');
sql('CREATE TABLE sound PARTITION OF parted FOR VALUES FROM (-10) TO (0) USING bifang; INSERT INTO parted VALUES (10), (11), (12), (-1)');
unlike((outcome($node, 'VACUUM ANALYZE parted'))[2], qr/ERROR/x, 'also with ANALYZE');
is(sql(q{SELECT n_distinct FROM pg_stats WHERE tablename = 'hot'}), -1, 'and the heap partition has its statistics');
is(sql(q{SELECT n_distinct FROM pg_stats WHERE tablename = 'sound'}), -1, 'like the other lake partition');

sql(q{CREATE TABLE elder (id int); CREATE TABLE lacking () INHERITS (elder) USING bifang; INSERT INTO lacking VALUES (1); SELECT bifang.flush('lacking'); CREATE TABLE plain AS SELECT 1 AS id});
unlink(glob("$dir/lake/public/lacking/data/*.parquet")) or die "lacking: $!";
like((outcome($node, 'VACUUM ANALYZE lacking, elder, plain'))[2], qr/\A[^\n]*WARNING:[^\n]*"lacking"/x, 'a missing data file only skips its table');
is(sql(q{SELECT count(*) FROM pg_stats WHERE tablename = 'plain'}), 1, 'and the next one has its statistics');
like((outcome($node, 'VACUUM ANALYZE by_hand (unknown)'))[2], qr/ERROR:.*"unknown"/x, 'a wrong column is an error');

sql(q{BEGIN; LOCK plain, own IN SHARE MODE; PREPARE TRANSACTION 'holder'});
unlike((outcome($node, q{SET lock_timeout = '10s'; VACUUM (ANALYZE, SKIP_LOCKED) plain, own}))[2], qr/timeout/x, 'SKIP_LOCKED holds for ANALYZE too');
sql(q{ROLLBACK PREPARED 'holder'});

sql(q{CREATE TABLE many (id int) PARTITION BY LIST (id); CREATE TABLE many_0 PARTITION OF many FOR VALUES IN (0) USING bifang;
	CREATE TABLE many_1 PARTITION OF many FOR VALUES IN (1); CREATE TABLE many_2 PARTITION OF many FOR VALUES IN (2); INSERT INTO many VALUES (0), (1), (2); CREATE INDEX ON many_1 (id)});
sql('VACUUM ANALYZE many');
is(sql(q{SELECT count(DISTINCT xmin::text) FROM pg_statistic WHERE starelid::regclass::text LIKE 'many%'}), 4, 'each partition is analyzed by itself');

done_testing();
