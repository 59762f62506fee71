# A lake table has no lasting ctid, so only queries that do not depend on its value can use it.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('ctids', fsync => 'off');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub said { my ($sql) = @_; return (outcome($node, $sql))[2]; }

sql('INSERT INTO t (i) VALUES (1), (1), (2)');
is(sql('SELECT count(ctid) FROM t'), 3, 'ctids can be counted');
is(sql('SELECT count(*) FROM (SELECT row_number() OVER (PARTITION BY i ORDER BY ctid) FROM t) s WHERE row_number = 1'), 2, 'and can number rows');
like(said($_), qr/no\ lasting\ ctid/x, "refused: $_") for 'SELECT rank() OVER (ORDER BY ctid) FROM t', 'SELECT row_number() OVER (PARTITION BY ctid) FROM t',
	'SELECT count(ctid) FROM t GROUP BY ctid', q{SELECT count(ctid) FILTER (WHERE ctid > '(0,1)') FROM t}, 'SELECT x FROM t, LATERAL (SELECT t.ctid::text OFFSET 0) l (x)',
	'SELECT max(x) FROM (SELECT ctid::text FROM t UNION ALL SELECT s FROM twin) u (x)';
done_testing();
