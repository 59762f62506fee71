# Statements that succeeded on a lake table with a wrong value, or where the heap refuses them.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('like_heap', fsync => 'off');

sub error_of { my ($sql) = @_; return (outcome($node, $sql))[2]; }

$node->safe_psql('postgres', q{CREATE TABLE parent (i int) PARTITION BY LIST (i); CREATE TABLE hot PARTITION OF parent FOR VALUES IN (1);
	CREATE TABLE cold PARTITION OF parent FOR VALUES IN (2) USING bifang; INSERT INTO parent VALUES (1), (2)});
for my $column (qw(xmin xmax cmin cmax))
{
	like(error_of("$_ RETURNING ${column}::text = '0'"), qr/cannot return a system column/, "$_ cannot return $column")
		for 'INSERT INTO cold VALUES (2)', 'INSERT INTO parent VALUES (2)', 'UPDATE cold SET i = 2', 'UPDATE parent SET i = i';
}
like(error_of('INSERT INTO parent VALUES (2) RETURNING ctid'), qr/cannot return a system column/, 'a routed row has no ctid');
is($node->safe_psql('postgres', q{UPDATE parent SET i = i WHERE i + 0 = 1 RETURNING xmin = pg_current_xact_id()::xid}), 't', 'a heap partition has its own');
is($node->safe_psql('postgres', q{UPDATE cold SET i = 2 FROM hot RETURNING cold.tableoid::regclass, hot.xmin::text <> '0'}), 'cold|t',
	'tableoid and the columns of another table are returned');

like(error_of(q{CREATE TABLE both_ways USING bifang AS WITH c (s) AS (SELECT 'a' COLLATE "C"), p (s) AS (SELECT 'b' COLLATE "POSIX") TABLE c UNION ALL TABLE p}),
	qr/could not determine the collation/, 'CREATE TABLE AS does not guess a collation');
like(error_of('VACUUM cold (i)'), qr/ANALYZE option must be specified/, 'VACUUM takes columns only with ANALYZE');

$node->stop;
done_testing();
