# A read point's snapshot and rest add up to the table of that moment, whatever happens afterwards.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $seed = $ENV{BIFANG_SEED} // 1;
my $node = new_lake('read_points', init => [ allows_streaming => 1 ], fsync => 'off', 'bifang.log_storage' => 'wal');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub error_of { my ($sql) = @_; return (outcome($node, $sql))[2]; }

# union_at() does what an engine does: by positions as Spark, or by whole files as Trino.
sql(<<'SQL');
CREATE FOREIGN TABLE e (gone int, id int, v text, part int) SERVER lake OPTIONS (partition_by 'part');
ALTER TABLE e DROP gone;
CREATE FOREIGN TABLE placed (id int, v text, file text OPTIONS (meta 'file'), pos bigint OPTIONS (meta 'pos')) SERVER lake OPTIONS (table 'e', ref 'main');
CREATE TABLE snapshots (snapshot_id bigint, LIKE placed);
CREATE TABLE points AS SELECT 0 AS n, p.*, '' AS expected FROM bifang.read_point('e') p WITH NO DATA;
CREATE SEQUENCE ids;
CREATE FUNCTION main_rows(bigint) RETURNS SETOF placed LANGUAGE plpgsql STRICT AS 'BEGIN RETURN QUERY TABLE placed; END';
CREATE PROCEDURE take() LANGUAGE sql AS $$
	INSERT INTO points SELECT (SELECT count(*) FROM points), p.*, (SELECT count(*) || ' ' || coalesce(md5(string_agg(id || v, ' ' ORDER BY id)), '') FROM e)
	FROM bifang.read_point('e') p;
	INSERT INTO snapshots SELECT snapshot_id, r.* FROM ((SELECT snapshot_id FROM points ORDER BY n DESC LIMIT 1) EXCEPT SELECT snapshot_id FROM snapshots) new, main_rows(snapshot_id) r $$;
CREATE FUNCTION snapshot_rows(bigint) RETURNS SETOF placed LANGUAGE sql AS 'SELECT id, v, file, pos FROM snapshots WHERE snapshot_id = $1';
CREATE FUNCTION union_at(p points, pieces int, by_files boolean) RETURNS text LANGUAGE sql AS $$
	SELECT count(*) || ' ' || coalesce(md5(string_agg(id || v, ' ' ORDER BY id)), '') FROM (
		SELECT id, v FROM snapshot_rows(p.snapshot_id) s WHERE NOT EXISTS (SELECT FROM bifang.read_point_deletes('e', p.token) d
			WHERE regexp_replace(d.file, '^file:(//)?', '') = s.file AND (by_files OR d.pos IS NULL OR d.pos = s.pos))
		UNION ALL
		SELECT id, v FROM generate_series(0, pieces - 1) piece, bifang.read_point_rows(NULL::e, p.token, piece, pieces, by_files)) r $$;
CREATE VIEW wrong AS SELECT n FROM points p WHERE union_at(p, 1 + n % 4, false) <> expected OR union_at(p, 1 + n % 3, true) <> expected;
SQL

srand $seed;
my $insert = q{INSERT INTO e SELECT nextval('ids'), 'new', g % 3 FROM generate_series(1, 40) g};
my @steps = (
	($insert) x 4,
	('DELETE FROM e WHERE id % 11 = NUMBER') x 2,
	("UPDATE e SET v = v || 'NUMBER' WHERE id % 11 = NUMBER") x 2,
	(map { "SELECT bifang.$_('e')" } qw(commit commit flush optimize)),
	q{SELECT bifang.commit('e'), bifang.roll('e'), bifang.offload('e')},
	q{SELECT bifang.optimize('e', rewrite => 'all')});
my $script = 'CALL take();';
for my $n (1 .. 60)
{
	my $step = $n % 25 == 0 ? 'TRUNCATE e' : $steps[ rand @steps ];
	my $number = int rand 11;

	$step =~ s/NUMBER/$number/gx;
	$script .= "$step; CALL take();\n";
}
sql($script);
is(sql('SELECT count(*) FILTER (WHERE snapshot_id IS NULL) > 0, count(*) FILTER (WHERE log_rows > 0 AND changed_files > 0) > 0 FROM points'),
	't|t', "seed $seed: there are points without a snapshot, and points with rows and deletes");
is(sql(q{SELECT string_agg(n::text, ' ') FROM wrong}), q{}, 'each point gives the rows of its moment');

sql(q{SELECT bifang.flush('e')});
my $token = sql("$insert; SELECT token FROM bifang.read_point('e')");
my $count = "SELECT count(*) FROM bifang.read_point_rows(NULL::e, '$token')";
is(sql("SELECT array_agg(n) FROM generate_series(0, 2) piece, LATERAL (SELECT count(*) n FROM bifang.read_point_rows(NULL::e, '$token', piece, 3)) c"),
	'{14,14,12}', 'pieces have about the same size');

# A TRUNCATE hides entries of the point that are in Parquet by then. Rows 1 and 2 were deleted before the point.
sql(q{CREATE FOREIGN TABLE cut (id int) SERVER lake; INSERT INTO cut SELECT generate_series(1, 5);
	DELETE FROM cut WHERE id = 1; SELECT bifang.commit('cut'); DELETE FROM cut WHERE id = 2});
my $before_cut = sql(q{SELECT token FROM bifang.read_point('cut')});
for my $step (q{DELETE FROM cut WHERE id = 3; SELECT bifang.flush('cut'); INSERT INTO cut VALUES (6); TRUNCATE cut},
	q{INSERT INTO cut VALUES (7); TRUNCATE cut; SELECT bifang.flush('cut')})
{
	sql($step);
	is(sql("SELECT array_agg(id ORDER BY id) FROM bifang.read_point_rows(NULL::cut, '$before_cut')"), '{3,4,5}', "a point keeps its rows after $step");
}
# Release 0.4 wrote only the first set of the detail. Here that has one entry, in 30 bytes.
like(error_of(qq{UPDATE bifang.change SET detail = substr(detail, 1, 30) WHERE kind = 't' AND table_id = (SELECT table_id FROM bifang.tables WHERE table_name = 'cut');
	SELECT FROM bifang.read_point_rows(NULL::cut, '$before_cut')}), qr/is\ not\ valid\ here.*earlier\ release/sx, 'a TRUNCATE of release 0.4 ends the point');

# A standby reads the primary's points and makes its own, and says so when it lags.
sql('CREATE FOREIGN TABLE fresh (id int) SERVER lake; INSERT INTO fresh VALUES (1), (2)');
$node->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'base', has_streaming => 1);
$standby->start;
$node->wait_for_catchup($standby);
is($standby->safe_psql('postgres', 'SELECT count(*) FROM wrong WHERE n > 50'), '0', 'a standby reads the points');
is($standby->safe_psql('postgres', q{SELECT log_rows FROM bifang.read_point('e')}), '40', 'and makes one');
$standby->safe_psql('postgres', 'SELECT pg_wal_replay_pause()');
$standby->poll_query_until('postgres', q{SELECT pg_get_wal_replay_pause_state() = 'paused'});
for my $change ('DELETE FROM e WHERE id % 2 = 0', $insert)
{
	my $ahead = sql("$change; SELECT token FROM bifang.read_point('e')");

	like((outcome($standby, "SELECT FROM bifang.read_point_rows(NULL::e, '$ahead')"))[2], qr/is\ not\ valid\ here.*standby/sx, "a lagging standby refuses: $change");
}
my $first = sql(q{DELETE FROM fresh WHERE id = 1; SELECT token FROM bifang.read_point('fresh')});
like((outcome($standby, "SELECT FROM bifang.read_point_rows(NULL::fresh, '$first')"))[2], qr/are\ not\ visible\ yet/x, "and so it does for a table's first delete");
$standby->stop;

like(error_of("SELECT FROM bifang.read_point_rows(NULL::t, '$token')"), qr/another\ lake\ table/x, "another table's token");
like(error_of("SELECT FROM bifang.read_point_rows(NULL::e, '$_')"), qr/invalid\ token/x, 'a damaged token') for q{}, '1.2.3', substr $token, 2;
like(error_of("SELECT FROM bifang.read_point_rows(NULL::e, '$token', 2, 2)"), qr/no\ piece\ 2\ of\ 2/x, 'a piece that is not there');
like(error_of("SELECT FROM bifang.read_point_rows(1, '$token')"), qr/NULL::events/x, 'a first argument that is no table');
like(error_of("ALTER TABLE e OPTIONS (ADD time_travel 'off'); $count"), qr/has\ no\ read\ points/x, 'time_travel off');
sql('ALTER TABLE e OPTIONS (DROP time_travel); CREATE ROLE engine; GRANT SELECT ON e TO engine');
is(error_of("SET ROLE engine; $count"), q{}, 'SELECT is enough for the rows');
like(error_of("SET ROLE engine; SELECT FROM bifang.read_point_deletes('e', '$token')"), qr/permission\ denied\ for\ table\ iceberg_tables/x, 'but not for paths');
is(error_of(q{SELECT FROM bifang.read_point('e')}), q{}, 'no warning while the columns are the same');
like(error_of(q{ALTER TABLE e ADD more int; SELECT FROM bifang.read_point('e')}), qr/columns\ of\ "e"\ have\ changed/x, 'and one after they have changed');
like(error_of(qq{SELECT bifang.flush('e'); SELECT bifang.expire('e', '0s'); $count}), qr/is\ not\ valid\ here.*has\ expired/sx, 'an expired point is an error');
$node->stop;
done_testing();
