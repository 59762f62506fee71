# Changes that are published together share rows of bifang.change, and mean what they meant before.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('packed_changes', fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'error');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

# Each statement replaces a row, in Parquet at first, and adds another. So its changes have files and details.
sub upserts
{
	my ($first, $end) = @_;

	return sql(qq{DO \$\$BEGIN FOR i IN $first .. $end LOOP
		INSERT INTO k VALUES (1000 + i, i), (i % 50, i) ON CONFLICT (id) DO UPDATE SET v = excluded.v; COMMIT; END LOOP; END\$\$;
		SELECT bifang.position('k')});
}

sub changes_since
{
	my ($position) = @_;

	return sql("SET bifang.changes_since = '$position'; SELECT change, count(*), sum(id), sum(v) FROM feed GROUP BY 1 ORDER BY 1");
}

my $start = sql(q{CREATE TABLE k (id int PRIMARY KEY, v int) USING bifang; INSERT INTO k SELECT g, 0 FROM generate_series(0, 49) g;
	CREATE FOREIGN TABLE feed (id int, v int, change text OPTIONS (meta 'change')) SERVER lake OPTIONS (table 'k');
	SELECT FROM bifang.flush('k'); SELECT bifang.position('k')});
my $middle = upserts(1, 30);
upserts(31, 300);
my @pending = map { changes_since($_) } $start, $middle;
my $before = sql('SELECT pg_current_wal_insert_lsn()');

sql(q{SELECT FROM bifang.commit('k')});
cmp_ok(sql("SELECT (pg_current_wal_insert_lsn() - '$before') / 600"), '<', 250, 'publishing a change writes little WAL');
cmp_ok(sql('SELECT count(*) FROM bifang.change'), '<', 5, '600 published changes have few rows');
is(changes_since($start), $pending[0], 'a change feed has them all');
is(changes_since($middle), $pending[1], 'also from a position within a row');

sql(q{DROP FOREIGN TABLE feed; DROP TABLE k});
is(sql('SELECT count(*) FROM bifang.deleted'), 0, 'their deleted rows go with them');
done_testing();
