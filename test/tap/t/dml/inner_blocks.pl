# A statement whose function uses the same table in a block with EXCEPTION, beside a heap twin.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(difference_query);
use Peer;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('inner_blocks', options => "warehouse '$dir/lake'", fsync => 'off', log_statement => 'none', client_min_messages => 'warning',
	'bifang.enable_direct_load' => 'off');
my $session = open_session($node);
sub sql { my ($sql) = @_; return said($session, $sql); }
sub both { my ($sql) = @_; return map { sql($sql =~ s/TBL/$_/grx) =~ s/^(\w{5}):.*/$1/gmrx } qw(heap lake); }

sub agrees
{
	my ($sql, $what) = @_;
	my ($heap, $lake) = both("TRUNCATE TBL; $sql");

	return is("$lake " . sql(difference_query('heap', 'lake')), "$heap " . sql('SELECT count(*) FROM heap') . '|0|0', $what);
}

my %blocks = (
	'reads' => 'PERFORM count(*) FROM TBL',
	'reads and fails' => 'PERFORM count(*) FROM TBL; PERFORM 1 / 0',
	'writes' => q{INSERT INTO TBL VALUES (-g, 'inner')},
	'writes and fails' => q{INSERT INTO TBL VALUES (-g, 'inner'); PERFORM 1 / 0});

for my $case ([ 'files', q{} ], [ 'wal', q{} ], [ 'files', 'PRIMARY KEY' ])
{
	my ($storage, $key) = @$case;

	sql("SET bifang.log_storage = $storage; DROP TABLE IF EXISTS heap; DROP TABLE IF EXISTS lake; CREATE TABLE heap (id int $key, s text); CREATE TABLE lake (id int $key, s text) USING bifang");
	for my $block (sort keys %blocks)
	{
		both("CREATE OR REPLACE FUNCTION TBL_block(g int) RETURNS int LANGUAGE plpgsql AS \$\$BEGIN BEGIN $blocks{$block}; EXCEPTION WHEN division_by_zero THEN NULL; END; RETURN g; END\$\$");
		agrees(q{RESET bifang.ledger_size_max; BEGIN; INSERT INTO TBL VALUES (100, 'before'); SAVEPOINT s;
			INSERT INTO TBL SELECT CASE g WHEN 2 THEN TBL_block(g) WHEN 3 THEN 1 / (g - 3) ELSE g END, 'undone' FROM generate_series(1, 3) g;
			ROLLBACK TO s; INSERT INTO TBL VALUES (200, 'after'); COMMIT}, "$storage $key: a failed statement whose block $block leaves no row");
		agrees(q{SET bifang.ledger_size_max = 64; INSERT INTO TBL SELECT CASE g WHEN 5990 THEN TBL_block(g) ELSE g END, md5(g::text) FROM generate_series(1, 6000) g},
			"$storage $key: a statement whose block $block in a full ledger keeps all rows");
	}

	# The stable function has the snapshot of its query, which is older than the inner INSERT.
	both(q{CREATE OR REPLACE FUNCTION TBL_write(g int) RETURNS int LANGUAGE plpgsql AS $$BEGIN INSERT INTO TBL VALUES (-g, 'inner'); RETURN 0; END$$;
		CREATE OR REPLACE FUNCTION TBL_count() RETURNS bigint LANGUAGE plpgsql STABLE AS $$BEGIN RETURN (SELECT count(*) FROM TBL); END$$;
		CREATE OR REPLACE FUNCTION TBL_both(g int) RETURNS text LANGUAGE plpgsql AS $$DECLARE n bigint; BEGIN SELECT TBL_write(g) + TBL_count() INTO n; RETURN n; END$$});
	agrees('INSERT INTO TBL SELECT g, CASE g WHEN 4 THEN TBL_both(g) END FROM generate_series(1, 5) g',
		"$storage $key: an older snapshot has the rows of an INSERT whose function has written the table");
	agrees('INSERT INTO TBL SELECT generate_series(1, 5); UPDATE TBL SET s = CASE id WHEN 4 THEN TBL_both(id) END', "$storage $key: and the new versions of an UPDATE");

	# The cursor is older than the inner INSERT, and reads the table only after further outer rows.
	both(q{CREATE OR REPLACE FUNCTION TBL_span(g int) RETURNS text LANGUAGE plpgsql AS $$DECLARE c refcursor := 'span'; n bigint; BEGIN
		IF g = 2 THEN OPEN c FOR SELECT count(*) FROM TBL; PERFORM TBL_write(g); END IF;
		IF g = 5 THEN FETCH c INTO n; CLOSE c; END IF; RETURN n; END$$});
	agrees('INSERT INTO TBL SELECT g, TBL_span(g) FROM generate_series(1, 5) g', "$storage $key: a cursor across calls has the rows of an INSERT");
	agrees('INSERT INTO TBL SELECT generate_series(1, 5); UPDATE TBL SET s = TBL_span(id)', "$storage $key: and every row of an UPDATE");
}

# Another session commits between the opening of a cursor and the outer statement's first row.
sql(q{CREATE FOREIGN TABLE late (id int) SERVER lake OPTIONS (log_storage 'files'); INSERT INTO late VALUES (-1);
	CREATE FUNCTION late_span(g int) RETURNS int LANGUAGE plpgsql AS $$DECLARE c refcursor := 'late'; n int; BEGIN
	IF g = 1 THEN OPEN c FOR SELECT count(*) FROM late WHERE id < 0; PERFORM pg_advisory_xact_lock(2, 2); RETURN 0; END IF;
	FETCH c INTO n; CLOSE c; RETURN n; END$$});
sql('SELECT pg_advisory_lock(2, 2)');
my $outer = open_session($node);
$outer->query_until(qr/begun/x, "\\echo begun\nSET bifang.tail_limit = 0; INSERT INTO late SELECT late_span(g) FROM generate_series(1, 2) g;\n");
$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted});
sql('INSERT INTO late VALUES (-2); SELECT pg_advisory_unlock(2, 2)');
is(said($outer, 'SELECT max(id) FROM late'), 1, 'a cursor does not see what another session has committed since it was opened');
$outer->quit;
$session->quit;
$node->stop;
done_testing();
