# ON CONFLICT DO UPDATE beside heap twins, row by row and as a set, and beside other transactions.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(difference_query);
use Peer;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('do_update', options => "warehouse '$dir/lake'", fsync => 'off', jit => 'off', log_statement => 'none', client_min_messages => 'warning',
	'bifang.direct_load_rows' => 800, deadlock_timeout => '50ms');
my ($session, $other) = map { open_session($node) } 1, 2;
sub sql { my ($sql) = @_; return said($session, $sql); }
sub of { my ($t, $sql) = @_; return $sql =~ s/TBL/$t/grx =~ s/\ LAKE/$t eq 'heap' ? q{} : ' USING bifang'/gerx; }
sub plain { my ($said) = @_; return $said =~ s/^(\w{5}):.*/$1/gmrx =~ s/\b(?:heap|lake)/TBL/grx; }
sub both { my ($sql) = @_; return map { plain(sql(of($_, $sql))) } qw(heap lake); }
sub same_rows { return sql(difference_query('heap', 'lake')) eq sql('SELECT count(*) FROM heap') . '|0|0' ? q{} : ' with other rows'; }
sub agrees { my ($sql, $what) = @_; my ($heap, $lake) = both($sql); return is($lake . same_rows(), $heap, $what); }
my $last_ledger = 0;
sub loads { return sql("SELECT count(*) FROM bifang.ledger WHERE ledger_id > $last_ledger AND offload_path ~ 'load.avro\$'"); }
sub loaded_files { return scalar(() = glob "$dir/lake/public/lake*/_bifang/*.parquet"); }

# Keys up to 300 are in Parquet, and those up to 400 in the log.
sub create
{
	my ($more) = @_;
	both('DROP TABLE IF EXISTS TBL CASCADE; CREATE TABLE TBL (id int PRIMARY KEY, n int NOT NULL CHECK (n < 10000), s text' . ($more // q{}) . q{) LAKE;
		INSERT INTO TBL SELECT g, g, 'old' FROM generate_series(1, 300) g});
	sql(q{SELECT bifang.flush('lake')});
	$last_ledger = sql('SELECT max(ledger_id) FROM bifang.ledger');
	both(q{INSERT INTO TBL SELECT g, g, 'old' FROM generate_series(301, 400) g});
	return;
}

sub upsert { my ($first, $last) = @_; return "INSERT INTO TBL AS t SELECT g, 1, 'new' FROM generate_series($first, $last) g ON CONFLICT (id) DO"; }
my $add = 'UPDATE SET n = t.n + excluded.n';

# ---- one session

for my $range ([ 299, 302 ], [ 390, 410 ], [ 200, 500 ])
{
	my $upsert = upsert(@$range);

	create(', twice int GENERATED ALWAYS AS (n * 2) STORED');
	agrees("$upsert $add;\n\\echo :ROW_COUNT\n", "keys @$range: old values, and columns that are not set");
	is(loads(), $range->[1] == 500 ? 1 : 0, '... only many rows are a load');
	agrees("$upsert $add WHERE t.id % 2 = 0;\n\\echo :ROW_COUNT\n", '... WHERE');
	agrees("$upsert UPDATE SET (n, s) = (SELECT count(*), max(s) || excluded.s FROM TBL WHERE id < t.id)", '... a subquery sees the table as it was');
	agrees("$upsert UPDATE SET id = t.id + 1000, s = t::text", '... a new key');
	agrees("$upsert UPDATE SET id = 1; $upsert UPDATE SET id = 1; $upsert UPDATE SET id = NULL", '... a key that exists, and none');
	agrees("$upsert UPDATE SET n = t.n + 9999; $upsert UPDATE SET n = NULL", '... the new version is checked');
	agrees($upsert =~ s/g,\ 1/g, 10000/rx . ' UPDATE SET n = 1', '... and so is the proposed row');
	agrees($upsert =~ s/SELECT\ g/SELECT g \/ 2/rx . " $add", '... a key twice is an error');
	agrees($upsert =~ s/SELECT\ g/SELECT g \/ 2/rx . " $add WHERE false", '... unless its row stays');
	agrees("BEGIN; $upsert $add; $upsert $add;" . $upsert =~ s/SELECT\ g/SELECT $range->[1] - g % 2/rx . " $add; COMMIT", "... also for a row of the same transaction");
	agrees("BEGIN; $upsert $add; SAVEPOINT s; $upsert $add; ROLLBACK TO s; $upsert $add; COMMIT", '... again in one transaction');
	agrees('WITH new AS (' . upsert($range->[0], $range->[1] + 3) . " $add RETURNING id, twice, xmax = 0 AS is_new) SELECT is_new, sum(id), sum(twice) FROM new GROUP BY 1 ORDER BY 1",
		'... RETURNING, with xmax');
	is(sql(q{SELECT * FROM bifang.check('lake')}), q{}, '... check finds nothing');
}

both(q{CREATE FUNCTION TBL_has(i int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN i IS NULL OR EXISTS (SELECT FROM TBL WHERE id = i); END';
	CREATE DOMAIN TBL_id AS int CHECK (TBL_has(VALUE))});
for my $parent ('int CHECK (TBL_has(parent))', 'TBL_id')
{
	create(", parent $parent");
	agrees(q{INSERT INTO TBL SELECT g, 1, 'new', g - 1 FROM generate_series(400, 520) g ON CONFLICT DO NOTHING}, "the function of $parent sees the earlier rows of an upsert");
}
agrees(q{BEGIN; SET LOCAL cpu_tuple_cost = 1; INSERT INTO TBL SELECT id + 1000, n, s, nullif(id, 1) + 999 FROM TBL WHERE id <= 300; COMMIT}, '... and of an INSERT that could run on vectors');

create();
both(q{CREATE FUNCTION TBL_run(command text) RETURNS int LANGUAGE plpgsql AS 'BEGIN EXECUTE command; RETURN 7; END'});
for my $change ('UPDATE TBL SET n = 0 WHERE id = 1', 'DELETE FROM TBL WHERE id = 2')
{
	my $upsert = upsert(($change =~ /(\d)$/x) x 2) . ' UPDATE SET n =';

	agrees("$upsert TBL_run('$change')", "a function of SET must not take the old row: $change");
	agrees("WITH w AS ($change RETURNING id) " . $upsert =~ s/g,\ 1/g, TBL_run('CREATE TEMP TABLE TBL_later () ON COMMIT DROP')/rx . " (SELECT count(*) FROM w);\n\\echo :ROW_COUNT\n", '... but a query of WITH that it reads may');
}
both(q{CREATE DOMAIN TBL_takes AS int CHECK (TBL_run('DELETE FROM TBL WHERE id = 4') > 0);
	ALTER TABLE TBL ADD CHECK (n <> -1 OR TBL_run('DELETE FROM TBL WHERE id = 3') > 0)});
agrees(upsert(3, 3) . ' UPDATE SET n = -1', 'a CHECK must not take the old row');
agrees(upsert(4, 4) . ' UPDATE SET n = excluded.n::TBL_takes', '... nor that of a domain');

for my $change ('UPDATE TBL SET n = n + 1', 'DELETE FROM TBL')
{
	create();
	agrees("WITH w AS ($change RETURNING id) INSERT INTO TBL SELECT id + 1, 0 FROM w LIMIT 100 ON CONFLICT DO NOTHING", "an upsert finds the rows that WITH has not reached: $change");
}

create();
agrees('WITH w AS (' . upsert(501, 600) . ' NOTHING RETURNING id) INSERT INTO TBL SELECT id + 1, 0 FROM w ON CONFLICT DO NOTHING', '... and misses those that it has not added');
create();
agrees('WITH w AS (DELETE FROM TBL RETURNING id) INSERT INTO TBL SELECT id + 1, 0 FROM w', 'an INSERT finds the keys that WITH has not reached');
agrees('WITH w AS (DELETE FROM TBL RETURNING id) UPDATE TBL t SET n = 0 WHERE EXISTS (SELECT FROM w WHERE id = t.id - 1 OFFSET 0)', '... and an UPDATE the rows');
create();
both('CREATE TABLE TBL_parent (LIKE TBL) PARTITION BY RANGE (id); ALTER TABLE TBL_parent ATTACH PARTITION TBL DEFAULT');
agrees('WITH w AS (DELETE FROM TBL_parent RETURNING id) INSERT INTO TBL SELECT id + 1, 0 FROM w ON CONFLICT DO NOTHING', '... also those of a partition');
sql('ALTER TABLE heap_parent ADD PRIMARY KEY (id)');
agrees('WITH w AS (' . upsert(9000, 9000) =~ s/TBL/TBL_parent/rx . " $add) INSERT INTO TBL SELECT generate_series(1001, 9400), 0", 'DO UPDATE changes no row that its statement has loaded');
both('ALTER TABLE TBL_parent DETACH PARTITION TBL');

create();
agrees('INSERT INTO TBL SELECT id + 1, 0 FROM (TABLE TBL ORDER BY id FOR UPDATE) locked ON CONFLICT (id) DO UPDATE SET n = 0', 'FOR UPDATE skips the rows that its upsert has changed');

both(q{CREATE TABLE TBL_log (id int, seen bigint);
	CREATE FUNCTION TBL_look() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.seen = (SELECT sum(n) FROM TBL); RETURN NEW; END';
	CREATE TRIGGER look BEFORE INSERT ON TBL_log FOR EACH ROW EXECUTE FUNCTION TBL_look()});
for my $change ('INSERT INTO TBL SELECT id, 0 FROM w ON CONFLICT (id) DO UPDATE SET n = 0', 'UPDATE TBL t SET n = 0 WHERE EXISTS (SELECT FROM w WHERE id = t.id OFFSET 0)')
{
	create();
	agrees("WITH w AS (INSERT INTO TBL_log SELECT generate_series(1, 100) RETURNING id) $change; SELECT sum(seen) FROM TBL_log", "a trigger in WITH sees the rows so far: $change");
}

sql(q{CREATE TABLE spread (id int PRIMARY KEY, n int, s text) USING bifang WITH (partition_by = 'truncate(50, id)')});
$last_ledger = sql('SELECT max(ledger_id) FROM bifang.ledger');
is(sql(of('spread', upsert(1, 300) . " $add")) . loads(), 0, 'few rows for each partition are no load');
is(sql(of('spread', upsert(1, 900) . " $add; SELECT sum(n) FROM spread")) . q{ } . loads(), '1200 1', '... unless they are many in all');
is(sql(q{CREATE TABLE late (id int PRIMARY KEY, n int, s text) USING bifang WITH (partition_by = 'truncate(8000, id)'); BEGIN; SET LOCAL bifang.direct_load_rows = 65536;}
	. of('late', upsert(1, 12000) . ' NOTHING; COMMIT;' . upsert(1, 12000) . ' UPDATE SET id = CASE t.id WHEN 9000 THEN -1 ELSE t.id END, n = 2') . '; SELECT sum(n), min(id) FROM late'),
	'24000|-1', 'an upsert can give up its load after some buffers');

create();
like(sql(of('lake', upsert(201, 600) =~ s/SELECT\ g,\ 1/SELECT g \/ 2 + 200, g/rx . ' UPDATE SET n = excluded.n, s = excluded.s')), qr/^21000/x, 'a key twice is an error also where whole rows are replaced');

is(sql(q{SELECT count(*) FROM bifang.row_lock; SELECT pg_relation_size('bifang.row_lock') AS before \\gset
	INSERT INTO lake SELECT 1, 1 FROM generate_series(1, 5000) ON CONFLICT (id) DO UPDATE SET n = 1 WHERE false;
	DO $$BEGIN FOR i IN 1 .. 500 LOOP PERFORM FROM lake WHERE id = 2 FOR UPDATE; END LOOP; END$$;
	SELECT pg_relation_size('bifang.row_lock') <= :before + 8192}), "0\nt", 'a transaction locks a row once, however often it asks');
my $keep = of('lake', upsert(1, 400) . " $add WHERE false;");
is(sql("BEGIN; $keep SELECT pg_relation_size('bifang.row_lock') AS before \\gset\n" . $keep x 5 . q{SELECT pg_relation_size('bifang.row_lock') = :before; COMMIT}), 't', '... also in large upserts');

create();
both(q{DROP TABLE IF EXISTS TBL_log; CREATE TABLE TBL_log (no serial, what text);
	CREATE FUNCTION TBL_note() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
		INSERT INTO TBL_log (what) VALUES (concat_ws(' ', TG_WHEN, TG_OP, TG_LEVEL, OLD, NEW));
		IF TG_LEVEL = 'ROW' AND TG_OP = 'UPDATE' THEN NEW.s = 'seen'; END IF;
		RETURN CASE WHEN TG_OP = 'INSERT' OR NEW.id <> 400 THEN NEW END;
	END$$;
	CREATE TRIGGER a BEFORE INSERT OR UPDATE ON TBL FOR EACH ROW EXECUTE FUNCTION TBL_note(); CREATE TRIGGER b AFTER INSERT OR UPDATE ON TBL FOR EACH ROW EXECUTE FUNCTION TBL_note();
	CREATE TRIGGER c BEFORE INSERT OR UPDATE ON TBL EXECUTE FUNCTION TBL_note(); CREATE TRIGGER d AFTER INSERT OR UPDATE ON TBL EXECUTE FUNCTION TBL_note()});
agrees(upsert(398, 402) . " $add RETURNING *; SELECT what FROM TBL_log ORDER BY no", 'triggers fire as on a heap');
agrees('DROP TRIGGER a ON TBL; TRUNCATE TBL_log;' . upsert(250, 450) . " $add; SELECT md5(string_agg(what, ',' ORDER BY no)) FROM TBL_log", '... also for many rows');

create();
agrees('CREATE VIEW TBL_low AS SELECT * FROM TBL WHERE n < 302 WITH CHECK OPTION;' . join(q{;}, map { upsert(@$_) =~ s/TBL/TBL_low/rx . " $add" } [ 1, 300 ], [ 1, 301 ]), 'a view checks the new version');

agrees(upsert(@$_) =~ s/TBL/TBL_low/rx . ' UPDATE SET n = 1', '... and hides an old one where the server does') for [ 400, 400 ], [ 200, 400 ];

sql(q{ALTER FOREIGN TABLE lake OPTIONS (ADD on_conflict 'update'); UPDATE lake SET n = 500 WHERE id = 7; SELECT bifang.flush('lake'); UPDATE lake SET n = 500 WHERE id = 8});
like(sql("INSERT INTO lake_low VALUES ($_, 1)"), qr/^44000:\ cannot\ replace/x, "a view's check option protects row $_ from an INSERT that replaces rows") for 7, 8;
is(sql(q{BEGIN; INSERT INTO lake VALUES (998, 1); INSERT INTO lake_low VALUES (9, 0), (9, 1), (9, 1), (9, 2), (999, 3); COMMIT; SELECT n FROM lake WHERE id IN (7, 8, 9, 999) ORDER BY id}), "500\n500\n2\n3", '... and no row that the view shows');
sql('CREATE ROLE inserter; CREATE VIEW barrier WITH (security_barrier) AS SELECT * FROM lake WHERE n < 0; GRANT SELECT, INSERT ON lake_low, barrier TO inserter');
sub as_inserter { my ($sql) = @_; return sql("SET ROLE inserter; $sql; RESET ROLE"); }
like(as_inserter("INSERT INTO $_ VALUES (10, 1, 'mine')"), qr/^42501/x, "INSERT on view $_ replaces no row") for qw(barrier lake_low);
like(as_inserter(q{INSERT INTO barrier VALUES (10, 1, 'mine') ON CONFLICT (id) DO UPDATE SET s = 'mine'}), qr/^42501/x, '... nor does DO UPDATE');
sql('GRANT UPDATE ON barrier TO inserter');
like(as_inserter(q{INSERT INTO barrier VALUES (10, 1, 'mine')}), qr/^42501/x, '... nor does UPDATE on the view');
is(as_inserter(q{INSERT INTO barrier VALUES (10, 1, 'mine') ON CONFLICT DO NOTHING}), q{}, 'DO NOTHING needs no more than INSERT');
sql('CREATE TABLE inbox (LIKE lake); CREATE RULE passes AS ON INSERT TO inbox DO INSTEAD INSERT INTO lake (id, n, s) VALUES (new.id, new.n, new.s); GRANT INSERT ON inbox TO inserter');
like(as_inserter(q{INSERT INTO inbox VALUES (10, 1, 'mine')}), qr/^42501/x, 'a rule replaces no row either');
is(sql(q{SELECT count(*) FROM lake WHERE s = 'mine'}), 0, '... and the row is unchanged');
sql('DROP TABLE inbox; GRANT UPDATE ON lake TO inserter');
is(as_inserter(q{INSERT INTO barrier VALUES (10, 1, 'mine')}), q{}, 'UPDATE on the table lets a role replace rows through a view');
like(as_inserter(q{INSERT INTO lake_low VALUES (11, 1, 'mine')}), qr/^42501/x, '... but a check option reads the old row, and needs SELECT');
sql('REVOKE ALL ON lake FROM inserter');
like(sql(q{WITH x AS (INSERT INTO lake VALUES (2000, 500) RETURNING id) INSERT INTO lake_low SELECT id, 1 FROM x}), qr/^4\d{4}:/x, '... and a hidden row of the same statement is not replaced');
is(sql(q{WITH x AS (DELETE FROM lake WHERE id = -1) INSERT INTO lake_low VALUES (2001, 1), (2001, 2); SELECT n FROM lake WHERE id = 2001}), 2, 'a key may repeat beside another part of WITH');
is(sql(q{WITH x AS (INSERT INTO lake VALUES (2002, 1)) INSERT INTO lake_low VALUES (2003, 1), (2003, 2); SELECT n FROM lake WHERE id = 2003}), 2, '... also if that adds rows');

both(q{DROP TABLE TBL CASCADE; CREATE FUNCTION TBL_peek(i int) RETURNS int LANGUAGE plpgsql AS $$BEGIN
	BEGIN PERFORM count(*) FROM TBL; PERFORM 1 / (i % 3); EXCEPTION WHEN OTHERS THEN NULL; END; RETURN i; END$$});
sql(q{CREATE TABLE heap (id int PRIMARY KEY, n int); CREATE TABLE lake (LIKE heap, PRIMARY KEY (id)) USING bifang WITH (partition_by = 'bucket(3, id)')});
agrees("INSERT INTO TBL AS t SELECT g, TBL_peek(g) FROM generate_series(1, $_) g ON CONFLICT (id) DO $add", 'subtransactions read the buffered rows') for 9, 20;

both('DROP TABLE TBL CASCADE; CREATE TABLE TBL (id int, n int, s text) PARTITION BY RANGE (id); CREATE TABLE TBL_1 (s text, n int, id int PRIMARY KEY) LAKE;
	ALTER TABLE TBL ATTACH PARTITION TBL_1 FOR VALUES FROM (0) TO (10); CREATE TABLE TBL_2 (id int PRIMARY KEY, n int, s text) LAKE;
	ALTER TABLE TBL ATTACH PARTITION TBL_2 FOR VALUES FROM (10) TO (99)');
sql('ALTER TABLE heap ADD PRIMARY KEY (id)');
agrees(upsert(5, 12) . " $add;" . upsert(8, 15) . " $add RETURNING *", 'a partitioned table takes the key of its partitions');
agrees('CREATE ROLE TBL_user; GRANT ALL ON TBL TO TBL_user; ALTER TABLE TBL ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON TBL USING (n < 2) WITH CHECK (n < 3); SET ROLE TBL_user;'
	. join(q{;}, upsert(5, 6) . " $add", upsert(8, 8) . " $add", upsert(7, 7) . ' UPDATE SET n = 3') . '; RESET ROLE', '... and applies its policies');
like(sql(of('lake', 'SET ROLE TBL_user;' . upsert(8, 8) . " $add WHERE t.s::int > 0; RESET ROLE")), qr/^42501/x, '... before WHERE sees the row');
sql('ALTER TABLE heap DISABLE ROW LEVEL SECURITY');
like(sql(q{CREATE TRIGGER audit AFTER UPDATE ON lake REFERENCING NEW TABLE AS changed EXECUTE FUNCTION lake_note();} . of('lake', upsert(5, 5) . " $add")),
	qr/cannot\ collect\ transition\ tuples/x, '... but fills no transition table');

sql(q{CREATE TABLE top (id int, n int) PARTITION BY RANGE (id); CREATE TABLE middle PARTITION OF top DEFAULT PARTITION BY RANGE (id);
	CREATE TABLE leaf (id int PRIMARY KEY, n int) USING bifang; ALTER TABLE middle ATTACH PARTITION leaf FOR VALUES FROM (0) TO (9)});
like(sql("PREPARE add AS INSERT INTO top AS t VALUES (1, 1) ON CONFLICT (id) DO $add; EXECUTE add; CREATE TABLE unkeyed PARTITION OF middle DEFAULT; EXECUTE add"),
	qr/^42P10/x, 'a cached plan notices a partition without the key');
like(sql('INSERT INTO leaf VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET n = 6 RETURNING (SELECT old.n)'), $node->pg_version >= 18 ? qr/^0A000/x : qr/^42P01/x, 'no subquery returns the old row');
is(sql('INSERT INTO leaf AS t VALUES (1, 5), (2, 5) ON CONFLICT (id) DO UPDATE SET n = excluded.n RETURNING (SELECT t.xmax = 0)'), "f\nt", '... but xmax');

sql(q{CREATE TABLE wide (id int PRIMARY KEY, n int) USING bifang; CREATE FOREIGN TABLE narrow (id int, n int) SERVER lake OPTIONS (table 'wide'); ALTER TABLE wide ADD s text});
for my $rows ([ 1, 9 ], [ 10001, 19000 ])
{
	my ($first, $last) = @$rows;
	my $replace = "INSERT INTO narrow SELECT g, 1 FROM generate_series($first, %d) g ON CONFLICT (id) DO UPDATE SET n = excluded.n";

	sql("INSERT INTO wide SELECT g, 0, CASE g WHEN $last THEN 'kept' END FROM generate_series($first, $last) g;" . hand_over('wide', 'narrow'));
	like(sql(sprintf $replace, $last), qr/^0A000:\ cannot\ replace/x, "rows @$rows of the log keep a column that the foreign table lacks");
	is(sql(join q{;}, 'BEGIN', (sprintf $replace, $last - 1) x 2, 'COMMIT'), q{}, '... and those without a value are replaced');
	sql(hand_over('narrow', 'wide'));
}
sql(hand_over('wide', 'narrow'));
my $set = 'ON CONFLICT (id) DO UPDATE SET n = excluded.n';
is(sql("BEGIN; INSERT INTO narrow VALUES (-3, 0); WITH x AS (DELETE FROM narrow WHERE id = -1) INSERT INTO narrow VALUES (-3, 1) $set; COMMIT"), q{}, 'an earlier row of the transaction is replaced');
like(sql("WITH x AS (INSERT INTO narrow VALUES (-4, 0)) INSERT INTO narrow VALUES (-5, 1), (-5, 2) $set"), qr/^21000/x, 'but not one of the same part of WITH');

# A restore leaves a table without its index, which the first write builds.
my $without_index = 'DELETE FROM bifang.key_index; DELETE FROM bifang.key_entry;';
like(sql("$without_index INSERT INTO narrow VALUES (9, 1) $set"), qr/^0A000:\ cannot\ replace/x, 'a statement that builds the index keeps the values of old rows');
for my $range ([ 350, 351 ], [ 1, 9000 ])
{
	create();
	sql($without_index);
	agrees(upsert(@$range) . " $add", "... and updates rows @$range");
}

# ---- two sessions

create();
sql('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
said($other, "INSERT INTO lake VALUES (500, 1); $without_index");
like(sql(of('lake', 'SAVEPOINT s;' . upsert(500, 500) . " $add")), qr/^40001/x, 'a statement that builds the index sees that a row is newer than its transaction');
is(sql(of('lake', join q{;}, 'ROLLBACK TO s', (map { upsert($_, $_) . " $add" } 400, 400, 501, 501), 'ROLLBACK')), q{}, '... and updates older rows and its own');

sql('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
said($other, 'INSERT INTO lake VALUES (502, 1)');
is(sql(of('lake', upsert(400, 400) . " $add; ROLLBACK")), q{}, 'an index that another transaction has built makes no old row new');
sql(q{ALTER FOREIGN TABLE lake OPTIONS (ADD on_conflict 'update')});
is(sql(q{BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO lake VALUES (600, 1); COPY lake (id, n) FROM PROGRAM 'printf "%s,7\n" 1 400 600' (FORMAT csv);
	SELECT id FROM lake WHERE n = 7 ORDER BY id; COMMIT}), "1\n7\n400\n600", 'COPY replaces rows in a transaction with one snapshot');

# The second statement begins while the first one's transaction is open, and must wait for it.
sub meet
{
	my ($first, $second, $end, $what) = @_;
	my %said;

	create();
	for my $t (qw(heap lake))
	{
		said($other, of($t, "BEGIN; $first"));
		my $run = start_script($node, "\\set VERBOSITY sqlstate\n" . of($t, $second));
		$node->poll_query_until('postgres', 'SELECT count(*) = 1 FROM pg_locks WHERE NOT granted') or BAIL_OUT("$what: no wait on $t");
		said($other, of($t, $end));
		$said{$t} = join q{ }, map { /ERROR:\s+(\w+)/x ? $1 : $_ } finish_script($run);
	}
	return is($said{lake} . same_rows(), $said{heap}, $what);
}

my %firsts = (
	'an update' => 'UPDATE TBL SET n = n + 100 WHERE id = 300',
	'a delete' => 'DELETE FROM TBL WHERE id = 300',
	'an insert' => 'INSERT INTO TBL VALUES (401, 7)',
	'a row lock' => 'SELECT FROM TBL WHERE id = 300 FOR SHARE',
	'a row that WHERE has kept' => upsert(200, 350) . " $add WHERE false",
	'a large upsert' => upsert(301, 500) . " $add");
for my $first (sort keys %firsts)
{
	my $few = upsert(300, 401) =~ s/\)\ g/) g WHERE g IN (300, 401)/rx;

	meet($firsts{$first}, "$few $add", 'COMMIT', "a small upsert waits for $first");
	meet($firsts{$first}, upsert(250, 450) . " $add", 'COMMIT', '... and so does a large one');
	is(loads(), $first eq 'a large upsert' ? 2 : 1, '... which is still a load');
}
meet($firsts{'an update'}, upsert(290, 310) . " $add", 'COMMIT', 'an old row that was read ahead is read again after a wait');
for my $range ([ 300, 300 ], [ 101, 300 ])
{
	my ($lower, $raise) = ('UPDATE TBL SET n = 0 WHERE id = 300', upsert(@$range) . ' UPDATE SET n = t.n + 9700');

	meet($lower, $raise, 'COMMIT', "keys @$range: a check waits for the value that is being changed");
	meet($firsts{'a row lock'}, $raise, "$lower; COMMIT", '... or locked');
}
meet($firsts{'an update'}, upsert(250, 450) . " $add", 'ROLLBACK', 'a large upsert goes on after a rollback');
meet($firsts{$_}, upsert(250, 450) . ' NOTHING', 'COMMIT', "DO NOTHING waits for $_") for 'a delete', 'an insert';
meet($firsts{$_}, 'BEGIN ISOLATION LEVEL REPEATABLE READ;' . upsert(250, 450) . " $add; COMMIT", 'COMMIT', "with one snapshot it fails for $_") for 'an update', 'an insert';
meet(upsert(250, 450) . " $add", 'UPDATE TBL SET n = n * 2 WHERE id % 40 = 0', 'COMMIT', 'an UPDATE follows the rows of a large upsert');
meet(upsert(250, 450) . " $add", 'INSERT INTO TBL VALUES (440, 1)', 'COMMIT', 'an INSERT finds its new keys');
meet(upsert(1, 9000) =~ s/\)\ g/) g ORDER BY md5(g::text)/rx . " $add; INSERT INTO TBL SELECT g, 1 FROM generate_series(9001, 9009) g",
	'UPDATE TBL SET n = n * 2 + id', 'COMMIT', '... also in another order');
meet('UPDATE TBL SET n = n + 1 WHERE id % 3 = 0', 'UPDATE TBL t SET n = t.n + x.n FROM (SELECT o.id, r.n FROM TBL o, LATERAL (SELECT n FROM TBL WHERE s = o.s AND id < o.id ORDER BY id DESC LIMIT 1) r) x WHERE x.id = t.id',
	'COMMIT', 'an UPDATE from an as-of join looks at the new rows again');
for my $subquery ('SELECT max(id) FROM TBL WHERE n = t.n', 'SELECT id FROM TBL WHERE s = t.s AND id < t.n ORDER BY id DESC LIMIT 1')
{
	my $moves = 'UPDATE TBL SET n = n + 7 WHERE id % 3 = 0';

	meet($moves, "UPDATE TBL t SET s = ($subquery)", 'COMMIT', 'the subquery of an UPDATE runs again for a new row');
	meet($moves, "DELETE FROM TBL t WHERE ($subquery) % 2 = 0", 'COMMIT', '... and so does that of a DELETE');
	unlike(sql(of('lake', "EXPLAIN UPDATE TBL t SET s = ($subquery)")), qr/^(?!.*Join)/sx, '... although it is a join');
}
my $files = loaded_files();
meet('INSERT INTO TBL VALUES (420, 7)', upsert(250, 450) . " $add", upsert(440, 440) . " $add; COMMIT", 'a writer in the order of the keys meets no deadlock');
is(loaded_files(), $files + 1, 'the files of an attempt that gave way are gone');

done_testing();
