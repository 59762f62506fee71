# optimize moves old rows into the current partitioning. The table equals a heap before and after.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('repartition', fsync => 'off', timezone => 'UTC', client_min_messages => 'warning');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

# Partition values prune, so a row in the wrong partition is missed by one of these.
sub answers
{
	my ($t) = @_;

	return join q{}, map { "SELECT count(*), sum(hashtext(r::text)) FROM $t r WHERE $_;" }
		'true', 's IS NULL', q{s = 'b4'}, q{ts < '2026-01-02'}, q{ts >= '2026-01-03'}, q{id = 77 AND ts = '2026-01-01 05:08'};
}

sub both { my ($sql) = @_; return join q{;}, map { $sql =~ s/@/$_/gr } qw(e h); }

sub moves
{
	my ($arguments, $expected, $what) = @_;

	is(sql(qq{SELECT rewritten, rewritten_to FROM bifang.optimize('e', $arguments);
		SELECT count(DISTINCT spec_id), count(*) FROM bifang.partitions('e'); SELECT * FROM bifang.check('e');} . answers('e')),
		"$expected\n" . sql(answers('h')), $what);
	return;
}

my $rows = q{INSERT INTO @ SELECT g, timestamptz '2026-01-01' + g * interval '4 min', chr(97 + g % 3) || nullif(g % 7, 0) FROM generate_series};
sql(q{CREATE TABLE h (id int, ts timestamptz, s text);
	CREATE FOREIGN TABLE e (id int, ts timestamptz, s text) SERVER lake OPTIONS (partition_by 'bucket(4, id)', primary_key 'id, ts');}
	. both("$rows(0, 999) g") . q{; SELECT bifang.flush('e');} . both('DELETE FROM @ WHERE id % 10 = 0') . q{; SELECT bifang.flush('e');
	SELECT bifang.set_partitioning('e', 'day(ts)'), bifang.set_sort_order('e', 's DESC');}
	. both("$rows(1080, 1099) g") . q{; SELECT bifang.flush('e');} . both('DELETE FROM @ WHERE id = 5'));

my $before = sql(q{SELECT bifang.position('e')});
is(sql(q{BEGIN; SELECT rewritten FROM bifang.optimize('e', rewrite => 'partitioning'); ROLLBACK;
	SELECT count(DISTINCT spec_id) FROM bifang.files('e')}), "4\n2", 'a rollback keeps the old files');
moves(q{rewrite => 'partitioning'}, "4|3\n1|4", 'only the files of the earlier partitioning are written, without their deleted rows');
is(sql("SET bifang.changes_since = '$before'; SELECT count(*) FROM e"), 0, 'the change feed has nothing of it');
like((outcome($node, q{INSERT INTO e VALUES (77, '2026-01-01 05:08')}))[2], qr/duplicate key/, 'the key is found in its new place');
moves(q{rewrite => 'partitioning'}, "0|0\n1|4", 'a second call has nothing to do');

sql(q{SELECT bifang.set_primary_key('e', NULL), bifang.set_property('e', 'format-version', '3');} . both("$rows(2000, 2009) g")
	. q{; SELECT bifang.flush('e'); SELECT bifang.set_partitioning('e', 'truncate(1, s)');
	CREATE FOREIGN TABLE ids (id int, row_id bigint OPTIONS (meta 'row_id')) SERVER lake OPTIONS (table 'e')});
my $lineage = 'SELECT count(row_id), sum(id * row_id) FROM ids';
$before = sql($lineage);
moves(q{rewrite => 'all'}, "5|4\n1|4", q{'all' moves them too, also into the partition of NULL});
is(sql($lineage), $before, 'rows keep their ids');

sql(both("$rows(3000, 3009) g") . q{; SELECT bifang.commit('e'); SELECT bifang.set_partitioning('e', '')});
moves(q{rewrite => 'partitioning', target_bytes => 1}, "8|8\n1|1", 'in portions, with rows that were committed before the change');
done_testing();
