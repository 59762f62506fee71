# An INSERT takes the engine's chunks, and an UPDATE or DELETE finds its rows by a join on vectors: beside heap twins.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(difference_query);
use Peer;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('chunks', options => "warehouse '$dir/lake'", fsync => 'off', jit => 'off', log_statement => 'none', client_min_messages => 'warning',
	'bifang.direct_load_rows' => 8000, 'bifang.thread_rows_min' => 0);
my ($session, $other) = map { open_session($node) } 1, 2;
sub sql { my ($sql) = @_; return said($session, $sql); }

# Runs the statements on the twin and on the table, and returns what each has said. TBL stands for the table.
sub both { my ($sql) = @_; return map { sql($sql =~ s/TBL/$_/grx =~ s/\ LAKE/$_ eq 'heap' ? q{} : ' USING bifang'/gerx) =~ s/\b(?:heap|lake)/TBL/grx =~ s/^23505\K.*//rx } qw(heap lake); }

sub create
{
	my ($definition) = @_;
	my @said = both("DROP TABLE IF EXISTS TBL; CREATE TABLE TBL $definition");
	return is("@said", q{ }, $definition =~ s/;.*//srx);
}

sub agrees
{
	my ($sql, $what) = @_;
	my ($heap, $lake) = both($sql);
	return is($lake . sql(difference_query('heap', 'lake')), $heap . sql('SELECT count(*) FROM heap') . '|0|0', "... $what");
}

# A value of EXPLAIN ANALYZE, for a statement that is rolled back.
sub explained { my ($sql) = @_; return sql("BEGIN; EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) $sql; ROLLBACK"); }
sub taken { my ($sql) = @_; return explained($sql) =~ /Rows\ Taken\ in\ Chunks:\ (\d+)/x ? $1 : 0; }

sql(q{CREATE TABLE source USING bifang AS SELECT g AS id, g % 7 AS k, nullif('é' || g % 300, 'é7') AS s, (g / 7.0)::numeric(12, 3) AS n,
	timestamp '2026-01-01' + g * interval '10 min' AS ts FROM generate_series(1, 30000) g; SELECT bifang.flush('source')});

# ---- constraints and defaults

create('(id int, CHECK (tableoid > 0), CHECK (TBL IS NOT NULL)) LAKE');
agrees('INSERT INTO TBL SELECT id FROM source', 'a CHECK may read a system column or the whole row');

create(q{(no bigserial, same bigint GENERATED ALWAYS AS IDENTITY, id int NOT NULL, s varchar(5), n numeric(9, 1) CHECK (n <> 3000), day date, origin text DEFAULT 'x') LAKE});
my $insert = 'INSERT INTO TBL (id, s, n, day) SELECT id, upper(s), n, ts FROM source';
agrees("$insert WHERE id < 20000 ORDER BY s, id", 'sequences follow the order of the rows');
agrees("$insert WHERE id < 20000 AND id % 2 = 0;\n\\echo :ROW_COUNT\n", 'the command tag counts all rows');
agrees($insert, 'a late row fails its CHECK');
agrees('INSERT INTO TBL (id) SELECT nullif(id, 25000) FROM source', 'or its NOT NULL');
agrees(q{INSERT INTO TBL (id, s) SELECT id, id * 4 FROM source}, 'or its cast');
cmp_ok(taken("$insert WHERE id < 20000" =~ s/TBL/lake/rx), '>', 15000, '... all but the first rows come in chunks');
is(sql('SET bifang.enable_batch_load = off') . taken("$insert WHERE id < 20000" =~ s/TBL/lake/rx) . sql('RESET bifang.enable_batch_load'), 0, '... unless that is switched off');
like(sql(q{INSERT INTO lake (id, day) SELECT id, CASE WHEN id = 25000 THEN 'infinity' ELSE ts END FROM source}), qr/^22008:.*cannot\ store\ infinity/x,
	'... a value that the lake cannot hold is refused');

create('(id int, s text, twice int GENERATED ALWAYS AS (id * 2) STORED) LAKE');
agrees('INSERT INTO TBL SELECT id, s FROM source', 'generated columns are computed');
create('(id int, s text) LAKE; CREATE OR REPLACE FUNCTION mark() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN NEW.s = NEW.id; RETURN NEW; END$$;
	CREATE TRIGGER mark BEFORE INSERT ON TBL FOR EACH ROW EXECUTE FUNCTION mark()');
agrees('INSERT INTO TBL SELECT id, s FROM source', 'triggers see every row');
create('(id int, s text) LAKE');
agrees('WITH new AS (INSERT INTO TBL SELECT id, s FROM source RETURNING id) SELECT sum(id) FROM new', 'so does RETURNING');
agrees('INSERT INTO TBL SELECT id + 1, s FROM TBL', 'a table is copied into itself once');
agrees(q{INSERT INTO TBL SELECT id, CASE WHEN id % 9000 = 0 THEN repeat(s, 600000) ELSE repeat(s, id % 50) END FROM source}, 'rows may be very wide');
agrees('CREATE VIEW TBL_low AS SELECT * FROM TBL WHERE id < 29000 WITH CHECK OPTION; INSERT INTO TBL_low SELECT id, s FROM source; DROP VIEW TBL_low', 'a view checks its rows');
sql(q{ALTER FOREIGN TABLE lake OPTIONS (ADD direct_load 'false')});
agrees('INSERT INTO TBL SELECT id, s FROM source WHERE id % 3 = 0', 'the log takes chunks too');

# ---- partitions

my $parts = join q{}, map { "; CREATE TABLE TBL_$_ PARTITION OF TBL FOR VALUES FROM ($_ * 5000) TO ($_ * 5000 + 5000) LAKE" } 0 .. 3;
create("(id int, k int, s text) PARTITION BY RANGE (id) $parts; CREATE TABLE TBL_4 (s text, gone int, k int CHECK (k < 7), id int) LAKE; ALTER TABLE TBL_4 DROP gone;
	ALTER TABLE TBL ATTACH PARTITION TBL_4 FOR VALUES FROM (20000) TO (25000); CREATE TABLE TBL_5 PARTITION OF TBL FOR VALUES FROM (25000) TO (30001)");
agrees('INSERT INTO TBL SELECT id, k, s FROM source ORDER BY k, id; SELECT tableoid::regclass::text, count(*), sum(id) FROM TBL GROUP BY 1 ORDER BY 1', 'rows reach their partitions');
agrees('INSERT INTO TBL SELECT id, k + id / 24000, s FROM source', 'each partition has its own constraints');
agrees('INSERT INTO TBL SELECT id + 1, k, s FROM source', 'a row without a partition fails');
agrees('INSERT INTO TBL_1 SELECT 5000 + id / 5, k, s FROM source', 'so does one beyond the bounds of its table');
sql(q{CREATE TABLE months (LIKE source) PARTITION BY RANGE (id);}
	. join q{}, map { "CREATE TABLE months_$_ PARTITION OF months FOR VALUES FROM ($_ * 30000) TO ($_ * 30000 + 30000) USING bifang;" } 0 .. 5);
sql('INSERT INTO months SELECT id - 1 + g * 30000, k FROM source, generate_series(0, 5) g ORDER BY 1');
is(sql(q{SELECT count(DISTINCT table_name) FROM bifang.ledger WHERE table_name ~ 'months' AND offload_path ~ 'load.avro$'; SELECT count(DISTINCT id) FROM months}),
	"6\n180000", 'the load of a partition that gets no more rows makes way for another');

# ---- joins of UPDATE and DELETE

for my $layout (q{}, q{ WITH (partition_by = 'bucket(3, k)')})
{
	both('DROP TABLE TBL');
	sql("CREATE TABLE heap (id int PRIMARY KEY, gone int, k int, s text); CREATE TABLE lake (id int PRIMARY KEY, gone int, k int, s text) USING bifang $layout");
	both('ALTER TABLE TBL DROP gone; INSERT INTO TBL SELECT id, k, s FROM source');
	my $update = 'UPDATE TBL t SET k = t.k + x.k + 1, s = t.s || x.id FROM source x WHERE x.id = t.id AND x.id % 3 > 0';
	like(explained($update =~ s/TBL/lake/rx), qr/Rows\ Loaded\ Directly:\ 1\d{4}.*Vector\ Join/sx, "an UPDATE joins on vectors, and loads its rows$layout");
	agrees("WITH new AS ($update RETURNING t.id, x.n) SELECT sum(id), sum(n) FROM new", 'it returns its rows');

	# The second statement waits, follows the rows into the load, and tests its join again for each.
	for my $t (qw(heap lake))
	{
		said($other, "BEGIN; $update" =~ s/TBL/$t/rx);
		my $run = start_script($node, "UPDATE $t t SET s = t.s || '+' || t.k FROM source x WHERE x.id = t.id AND x.id % 50 < 2 AND (t.k + x.k) % 5 > 0");
		$node->poll_query_until('postgres', 'SELECT count(*) = 1 FROM pg_locks WHERE NOT granted') or BAIL_OUT('the second UPDATE does not wait');
		said($other, 'COMMIT');
		finish_script($run);
	}
	agrees(q{}, 'a concurrent UPDATE goes on with the loaded rows');
	said($other, "BEGIN; $update" =~ s/TBL/lake/rx);
	like(sql('SET lock_timeout = 20; INSERT INTO lake VALUES (29999); RESET lock_timeout'), qr/^55P03/x, '... a writer of one of its keys waits');
	said($other, 'ROLLBACK');
	agrees('UPDATE TBL SET id = CASE WHEN id = 29000 THEN 1 ELSE id END', 'a late row with a new key is checked');
	agrees('UPDATE TBL SET id = CASE WHEN id = 29000 THEN 3 ELSE id END WHERE id <> 3', 'also against a row that stays');
	agrees('DELETE FROM TBL t USING source x WHERE x.id = t.id + 1 AND x.k = 2', 'a DELETE joins');
}

is($node->safe_psql('postgres', q{CREATE TABLE many USING bifang AS SELECT g AS id, g AS n FROM generate_series(1, 60000) g; ANALYZE many;
	CREATE TABLE routed (id int, n int) PARTITION BY RANGE (id); CREATE TABLE routed_low PARTITION OF routed FOR VALUES FROM (-9) TO (0);
	CREATE TABLE routed_rest (n int, id int) USING bifang; ALTER TABLE routed ATTACH PARTITION routed_rest DEFAULT;
	CREATE VIEW positive AS SELECT * FROM routed WHERE n > 0 WITH CHECK OPTION; INSERT INTO positive TABLE many; SELECT count(n) FROM routed}),
	60000, 'a check option sees whole rows of a default partition with another order of columns');

create(q{(id int, k int) PARTITION BY LIST (k); CREATE TABLE TBL0 PARTITION OF TBL FOR VALUES IN (0) LAKE;
	CREATE FUNCTION TBL_ends_before(i int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN NOT EXISTS (SELECT FROM TBL0 WHERE id > i); END';
	CREATE TABLE TBL1 PARTITION OF TBL (CHECK (TBL_ends_before(id))) DEFAULT});
agrees('INSERT INTO TBL SELECT id, (id = 7000)::int FROM source WHERE id < 9000', "a partition's CHECK sees no later rows of another");

done_testing();
