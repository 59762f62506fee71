# A session that goes on from its last commit misses nothing that others have done since.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('write_cache', fsync => 'off', autovacuum => 'off', client_min_messages => 'warning');

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub other { return "\\! psql -Xq -o /dev/null -d \"" . $node->connstr('postgres') . '"' . join('', map { " -c \"$_\"" } @_) . "\n"; }
sub said { return join '', (outcome($node, $_[0], on_error_stop => 0))[ 1, 2 ]; }

sql(q{CREATE SEQUENCE numbers;
	CREATE PROCEDURE put(int = 1) LANGUAGE sql AS $$
		WITH x AS (INSERT INTO twin (i, s) SELECT nextval('numbers'), md5(g::text) FROM generate_series(1, $1) g RETURNING *) INSERT INTO t TABLE x $$});
my $warm = "CALL put();\n" x 3;

sql(q{CREATE FOREIGN TABLE kept (i int, a int[]) SERVER lake OPTIONS (partition_by 'bucket(2, i)');
	CREATE FUNCTION inside() RETURNS int LANGUAGE sql AS 'INSERT INTO kept VALUES (100, ARRAY[100]) RETURNING 0'});
like(said(q{INSERT INTO kept VALUES (1, NULL); INSERT INTO kept SELECT 1 / g, ARRAY[g] FROM generate_series(-30, 0) g; INSERT INTO kept VALUES (NULL, '{2}');
	INSERT INTO kept SELECT g + inside(), ARRAY[g] FROM generate_series(1, 20) g; INSERT INTO kept VALUES (3, '{4}');
	SELECT count(*), sum(i), sum(a[1]) FROM kept}), qr/^43\|2214\|2216\D.*division by zero/, 'statements that fail, or run inside others, share no rows');

for my $storage (qw(wal files))
{
	my @events = ([ 'CALL put(3)' ], [ 'CALL put(400)' ], [ 'BEGIN', 'CALL put(400)', 'ROLLBACK' ], [ "SELECT bifang.settle('t')" ],
		[ 'BEGIN', 'CALL put(3)', "PREPARE TRANSACTION 'x'", "COMMIT PREPARED 'x'" ], [ 'CALL put(3)', 'VACUUM FREEZE bifang.ledger' ],
		[ 'VACUUM FULL bifang.ledger', 'CALL put(3)' ], [ "SELECT bifang.roll('t'), bifang.offload('t')" ],
		[ "SELECT bifang.commit('t'), bifang.optimize('t'), pg_sleep(0.002), bifang.expire('t', '0')" ]);

	sql("ALTER DATABASE postgres SET bifang.log_storage = $storage; SELECT bifang.roll('t')");
	is(said(join($warm, '', (map { other(@$_) } @events), '')), '', "$storage: others take the ledger in between");
	is(said(join($warm, '', (map { join(';', @$_, '') } @events), "SELECT bifang.roll('t'); CALL put();
		BEGIN; CALL put(); SELECT bifang.roll('t'), bifang.offload('t'); COMMIT;", '')) =~ s/^[^a-z]*//r, '', 'or the session itself');
	is(differences($node) . troubles($node), '0 lost, 0 invented; 0 lost, 0 invented', 'all rows are there once');
}

sql(q{CREATE FOREIGN TABLE a (i int) SERVER lake;
	CREATE SERVER guest FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_name 'lake'); SELECT bifang.share_catalog('lake', 'guest');
	CREATE FOREIGN TABLE b (i int) SERVER guest OPTIONS (table 'a')});
for ([ 'b', "unshare_catalog('lake', 'guest')", 'belongs to server "lake"' ], [ 'a', "adopt_catalog('lake', 'guest')", 'belongs to server "guest"' ],
	[ 'b', "drop_table('guest', 'public', 'a', purge => true)", 'does not exist' ])
{
	my ($table, $call, $error) = @$_;
	my $insert = "INSERT INTO $table VALUES (1);\n";

	sql(q{SELECT bifang.share_catalog('guest', 'lake');}) if $call =~ /^drop/;
	sql(q{SELECT bifang.share_catalog('lake', 'guest');}) if $call =~ /^adopt/;
	sql(hand_over($table eq 'a' ? ('b', 'a') : ('a', 'b')));
	like(said($insert x 3 . other("SELECT bifang.$call") . $insert), qr/\A[^\n]*:5: ERROR: .*$error/, "no insert after $call");
}

# It would build an index without the open transaction's row.
sql("SELECT bifang.adopt_catalog('lake', 'lake')");
like(said("BEGIN; CALL put();\n" . other('SET lock_timeout = 20', 'REINDEX INDEX CONCURRENTLY bifang.tail_pkey') . "COMMIT; $warm"),
	qr/lock timeout/, 'REINDEX CONCURRENTLY waits for writers');
is(differences($node), '0 lost, 0 invented; 0 lost, 0 invented', 'and loses none of their rows');

done_testing();
