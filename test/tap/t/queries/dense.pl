# Full batches without NULLs, of few different values, go ways of their own. They give what a heap gives, also at the edges of those ways.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('dense', jit => 'off', fsync => 'off', client_min_messages => 'warning', max_parallel_workers_per_gather => 0);
sub sql { return $node->safe_psql('postgres', $_[0]); }
sub same
{
	my ($query, $name) = @_;

	return is(sql($query =~ s/FROM x/FROM lake/r), sql($query =~ s/FROM x/FROM heap/r), $name);
}

# `late` leaves its dictionary half way, for far greater values; `holes` has NULLs, and no 0 among its values.
sql(q{CREATE FOREIGN TABLE lake (i int, a text, b text, small bigint, late bigint, holes bigint) SERVER lake;
	CREATE TABLE heap AS SELECT g AS i, 'a' || hashint4(g) % 3 AS a, 'b' || g / 9000 || hashint4(-g) % 2 AS b, hashint4(3 * g) % 9 * 1001::bigint AS small,
		CASE WHEN g < 7000 THEN hashint4(g) % 5 * 1001 WHEN g < 15000 THEN g ELSE abs(hashint4(g))::bigint << 31 END AS late,
		nullif(hashint4(g) & 7, 0) * 1001::bigint AS holes FROM generate_series(1, 30001) g;
	INSERT INTO lake TABLE heap;
	SELECT bifang.set_property('lake', 'write.parquet.page-row-limit', '3000'), bifang.commit('lake'), bifang.optimize('lake')});
like(sql('EXPLAIN ANALYZE SELECT a, b, sum(small) FROM lake GROUP BY 1, 2'), qr/\A(?!.*one by one).*Vector Aggregate/s, 'rows are taken on vectors');

for my $where ('true', 'small <> 1001', "i % 11 > 0 AND (a <> 'a1' OR b <> 'b11')")
{
	same("SELECT $_, count(*), sum(small), sum(i), sum(-i), sum(small * i), sum(small + 1), sum(small + 2), sum(holes)
		FROM x WHERE $where GROUP BY $_ ORDER BY $_", "by $_ where $where") for 'a', 'a, b', 'upper(a || b)', 'i % 64', 'i % 65', 'holes';
}
for my $bits (36, 40, 49, 53)
{
	my $large = "sum(small - (1::bigint << $bits))";

	same("SELECT i / 20000, count(*), $_ FROM x GROUP BY 1 ORDER BY 1", "sums of $bits bits") for $large, "sum(i), $large";
}
same('SELECT sum(late), sum(small) FROM x', 'values outside of the dictionary');
same("SELECT count(*), sum(i) FROM x WHERE $_", $_)
	for 'small >= -1001 AND small <= 2002', 'small > -1002 AND small < 2003', 'holes >= 0 AND holes < 2002', 'i > 5 AND i < 6',
	'i > 2147483647 AND i <= 7', 'holes >= 2002 AND small <= 3003';
same("SELECT i FROM x ORDER BY $_, i LIMIT 70", "the best by $_") for 'small', 'small DESC', 'i DESC', 'holes DESC';

# The executor is spared conditions that vectors have decided, but neither further ones nor batches that could not be computed.
same("SELECT md5(string_agg(i::text, '' ORDER BY i)) FROM x WHERE $_", "rows where $_")
	for "b NOT LIKE '%1-1'", 'i + small > 500 AND ascii(reverse(lower(a))) % 2 = 0', 'late::numeric * 1000 > small::numeric * late';

# Numerics are stored by 64 bits as far as those go.
for my $type ('numeric(18,0)', 'numeric(18,1)', 'numeric(17,6)', 'numeric(18,18)')
{
	my ($precision, $scale) = $type =~ /(\d+),(\d+)/;

	is(sql(qq{CREATE FOREIGN TABLE "$type" (n $type, s text) SERVER lake OPTIONS (table 'n${precision}_$scale');
		INSERT INTO "$type" SELECT n, n FROM generate_series(1, $precision) digits, generate_series(0, $precision - digits) zeroes, unnest('{+,-}'::text[]) sign,
			CAST(sign || repeat('9', digits) || 'e' || zeroes - $scale AS $type) n;
		SELECT bool_and(n::text = s) FROM "$type"}), 't', "$type keeps its digits");
}
done_testing();
