# Long rows of bifang.tail, whose chunks are read from their pages: where they are not as they were written, the rows or the
# error are those that the server finds.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('chunks', 'bifang.log_compression' => 'none', autovacuum => 'off', fsync => 'off');

sub sql { return $node->safe_psql('postgres', $_[0]); }

my $digest = q{SELECT md5(string_agg(i || s, ',' ORDER BY i)) FROM };
sql(q{CREATE FOREIGN TABLE long (i int, s text) SERVER lake OPTIONS (log_storage 'wal');
	CREATE TABLE long_twin AS SELECT g AS i, repeat(md5(g::text), 3) AS s FROM generate_series(1, 1000) g;
	INSERT INTO long TABLE long_twin});
my $rows = sql("$digest long_twin");
my $toast = sql(q{SELECT reltoastrelid::regclass FROM pg_class WHERE oid = 'bifang.tail'::regclass});

# A TOAST table can't be written to, unless it passes for another.
sub tamper
{
	sql("UPDATE pg_class SET relkind = 'r' WHERE oid = '$toast'::regclass; $_[0];
		UPDATE pg_class SET relkind = 't' WHERE oid = '$toast'::regclass; VACUUM (INDEX_CLEANUP $_[1]) $toast");
}
sub error_of { return (outcome($node, $_[0]))[2] =~ /ERROR: +(.*)/ ? $1 : 'none'; }
sub fails_alike
{
	my ($error, $what) = @_;
	my $of_server = error_of('SELECT md5(batches) FROM bifang.tail');

	like($of_server, $error, $what);
	is(error_of("$digest long"), $of_server, 'in the same words');
}

is(sql("$digest long"), $rows, 'as written');
tamper("UPDATE $toast SET chunk_data = chunk_data WHERE chunk_seq = (SELECT max(chunk_seq) FROM $toast)", 'on');
is(sql("$digest long"), $rows, 'a chunk has moved within its page');
tamper("UPDATE $toast SET chunk_data = chunk_data WHERE chunk_seq = 5", 'off');
is(sql("$digest long"), $rows, 'the index still has where a chunk was');

sql("CREATE TABLE kept AS TABLE $toast");
my $anew = "DELETE FROM $toast; INSERT INTO $toast SELECT";
tamper("$anew * FROM kept ORDER BY md5(chunk_seq::text)", 'on');
is(sql("$digest long"), $rows, 'chunks in any order');
tamper("UPDATE $toast SET chunk_seq = 1000 WHERE chunk_seq = (SELECT max(chunk_seq) FROM $toast)", 'on');
fails_alike(qr/unexpected chunk number 1000/, 'a chunk has another number');
tamper("$anew chunk_id, chunk_seq, substr(chunk_data, 1 + (chunk_seq = 7)::int) FROM kept", 'on');
fails_alike(qr/unexpected chunk size/, 'a chunk is short');
tamper("$anew * FROM kept WHERE chunk_seq < 20", 'on');
fails_alike(qr/missing chunk number 20/, 'the last chunks are missing');
$node->stop;
done_testing();
