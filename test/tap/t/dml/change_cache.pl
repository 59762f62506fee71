# What a session remembers of pending changes gives the same rows as reading them all, and keeps an UPDATE's reads constant.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('change_cache', fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'warning');

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub both { return join '', map { "$_[0];" =~ s/%s/$_/gr } qw(t twin); }
sub other { return "\n\\! psql -Xq -o /dev/null -d \"" . $node->connstr('postgres') . "\" -c \"$_[0]\"\n"; }

my $next = 0;
sub change { $next += 2; return both("DELETE FROM %s WHERE i = $next") . both("UPDATE %s SET w = w + 1 WHERE i = $next + 1"); }
my $same = 'SELECT count(*) FROM ((TABLE t EXCEPT ALL TABLE twin) UNION ALL (TABLE twin EXCEPT ALL TABLE t)) d;';

sql(both('INSERT INTO %s SELECT 0, g FROM generate_series(1, 999, 2) g') . q{SELECT bifang.commit('t'), bifang.optimize('t');}
	. both('INSERT INTO %s SELECT 0, g FROM generate_series(2, 1000, 2) g')
	. join '', map { "CREATE FUNCTION rows_of_$_() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM $_); END';" } qw(t twin));

my %scripts = (
	'a rollback' => sub { 'BEGIN;' . change() . "$same ROLLBACK; $same" . change() },
	'a savepoint' => sub { 'BEGIN;' . change() . 'SAVEPOINT s;' . change() . "$same ROLLBACK TO s;" . change() . "$same COMMIT;" },
	'changes of another session' => sub { other(change()) . "$same BEGIN;" . change() . other(change()) . "$same COMMIT;" },
	'a commit to the lake' => sub { other(q{SELECT bifang.commit('t')}) . $same . change() . other(q{SELECT bifang.optimize('t')}) },
	'an older snapshot' => sub { "BEGIN; DECLARE c CURSOR FOR $same" . other(change()) . "$same FETCH c; COMMIT;" },
	'a cursor from before its own changes' => sub { 'BEGIN;' . change() . "DECLARE c CURSOR FOR $same" . change() . "$same FETCH c; COMMIT;" },
	'scans inside a DELETE' => sub { both('DELETE FROM %s WHERE i BETWEEN 900 AND 909 AND rows_of_%s() > 0') },
	'a prepared transaction' => sub { 'BEGIN;' . change() . "$same PREPARE TRANSACTION 'x'; $same COMMIT PREPARED 'x';" },
	'TRUNCATE' => sub { 'BEGIN;' . both('TRUNCATE %s') . both('INSERT INTO %s VALUES (0, 1)') . "$same ROLLBACK;" });
like(sql(change() . $same . $scripts{$_}->() . $same), qr/\A0(\n0)+\z/, "the right rows after $_") for sort keys %scripts;

my $begun = sql(q{SELECT count(*) FROM t});
is(sql('BEGIN;' . change() . 'DECLARE c CURSOR FOR SELECT FROM t; MOVE c;' . change() . "$same MOVE ALL c; \\echo :ROW_COUNT\nROLLBACK"),
	"0\n" . ($begun - 2), 'a cursor that has begun keeps its rows');

# Catalog rows that one more UPDATE reads, after so many in its transaction.
sub reads
{
	my ($updates, $settings) = @_;

	return sql(qq{BEGIN; $settings CREATE FOREIGN TABLE k (id int, v int) SERVER lake OPTIONS (key_column 'id');
		INSERT INTO k SELECT g, 0 FROM generate_series(1, 1024) g;
		DO 'BEGIN FOR i IN 1 .. $updates LOOP UPDATE k SET v = 1 WHERE id = i; END LOOP; END';
		CREATE VIEW reads AS SELECT sum(pg_stat_get_xact_tuples_returned(oid)) AS n FROM pg_class WHERE relnamespace = 'bifang'::regnamespace AND relkind = 'i';
		TABLE reads \\gset
		UPDATE k SET v = 1 WHERE id = 1000;
		SELECT n - :n FROM reads, k WHERE id = 1 AND v = 1; ROLLBACK});
}
cmp_ok(reads(650, ''), '<', reads(74, '') + 64, 'an UPDATE reads no more after many others');
cmp_ok(reads(200, 'SET LOCAL bifang.change_cache = off;'), '>', 600, 'unless the cache is off');

done_testing();
