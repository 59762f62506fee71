# Large writes go straight to Parquet, and behave like any other: beside heap twins, with the feature on and off.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);
use Peer;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('direct', options => "warehouse '$dir/lake'", fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none',
	client_min_messages => 'warning', 'bifang.direct_load_rows' => 8000, 'bifang.garbage_grace' => 0, 'bifang.worker_naptime' => '1s');
allow_mirrors($node);
$node->restart;

my ($session, $other) = map { open_session($node) } 1, 2;
sub sql { my ($sql) = @_; return said($session, $sql); }
sub differs { my ($table) = @_; return sql(difference_query("${table}_twin", $table)); }
sub loads { my ($table) = @_; return sql("SELECT loads('$table')"); }
sub data_files { my ($table) = @_; return scalar(() = glob "$dir/lake/public/$table/{data,_bifang}/*.parquet"); }

# Runs the statements on the table and on its twin. Each % stands for the table.
sub both
{
	my ($table, $sql) = @_;
	return sql($sql =~ s/%/${table}_twin/gr . ';' . $sql =~ s/%/$table/gr);
}

sub create
{
	my ($table, $options, $server) = @_;
	my $columns = 'id int, n numeric(12,3), s varchar(40), ts timestamptz';

	return sql("CREATE TABLE ${table}_twin ($columns); CREATE FOREIGN TABLE $table ($columns) SERVER " . ($server // 'lake') . ($options ? " OPTIONS ($options)" : q{}));
}

sub rows { my ($from, $to) = @_; return "SELECT * FROM source WHERE id BETWEEN $from AND $to"; }

sql(q{CREATE FUNCTION loads(t text) RETURNS bigint LANGUAGE sql AS
		$$SELECT count(*) FROM bifang.ledger WHERE table_name = t AND offload_path ~ 'load.avro$'$$;
	CREATE TABLE source AS SELECT g AS id, (g / 7.0)::numeric(12,3) AS n, nullif('é' || g % 300, 'é7')::varchar(40) AS s,
		timestamptz '2026-01-01' + g * interval '10 s' AS ts FROM generate_series(1, 30000) g;
	ANALYZE source});

# ---- rows in every state

my $round = 0;
for my $case ([ q{}, 'on' ], [ q{}, 'off' ], [ q{partition_by 'bucket(3, id)'}, 'on' ], [ q{primary_key 'id'}, 'on' ])
{
	my ($options, $on) = @$case;
	my $t = 'r' . ++$round;
	my $what = "$on ($options)";

	is(create($t, $options) . sql("SET bifang.enable_direct_load = $on; ALTER FOREIGN TABLE $t ADD change text OPTIONS (meta 'change'); ALTER TABLE ${t}_twin ADD change text"), q{}, $what);
	sql("SELECT bifang.set_sort_order('$t', 's')") if $options =~ /partition_by/;
	my $position = sql("SELECT bifang.position('$t')");
	my $same = sub { return sql(difference_query("(SELECT id, n, s, ts FROM ${t}_twin)", "(SELECT id, n, s, ts FROM $t)")) };

	sql('BEGIN');
	is(both($t, 'INSERT INTO % ' . rows(1, 10000)) . $same->() . loads($t), '10000|0|0' . ($on eq 'on' ? 1 : 0), '... a transaction sees its own load');
	is(said($other, "SELECT count(*) FROM $t"), 0, '... and others do not');
	my $files = data_files($t);
	is(sql('SAVEPOINT s') . both($t, 'INSERT INTO % ' . rows(10001, 20000)) . sql('ROLLBACK TO s') . $same->() . data_files($t), "10000|0|0$files", '... a savepoint takes one back');
	is(both($t, 'INSERT INTO % ' . rows(10001, 20000) . '; UPDATE % SET n = -n WHERE id IN (5, 9000); DELETE FROM % WHERE id = 9001') . sql('COMMIT') . $same->(),
		'19999|0|0', '... its rows are updated and deleted at once');
	is(sql("SELECT FROM bifang.commit('$t'); SELECT n FROM $t WHERE id = 15001") . $same->(), '2143.00019999|0|0', '... and are found after a commit');
	is(sql("SELECT rows FROM bifang.flush('$t'); SET bifang.ref = 'main'") . $same->() . sql('RESET bifang.ref'), '1999919999|0|0', '... main gets them');
	is(both($t, 'DELETE FROM % WHERE id = 19000') . sql("SELECT FROM bifang.optimize('$t', rewrite => 'all'); SELECT FROM bifang.remove_garbage(); SELECT FROM bifang.remove_garbage()")
		. $same->(), '19998|0|0', '... compaction');
	is(sql("BEGIN; SET LOCAL bifang.changes_since = '$position'; SELECT change, count(*), sum(id) FROM $t GROUP BY 1 ORDER BY 1; COMMIT"),
		"delete|2|28001\ninsert|20000|200010000\nupdate_after|2|9005\nupdate_before|2|9005", '... the change feed');
	is(sql("SELECT * FROM bifang.check('$t')"), q{}, '... check');
	sql("SELECT bifang.expire('$t', '0 s', 1); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()");
	is($same->() . loads($t) . data_files($t), '19998|0|00' . sql("SELECT files FROM bifang.table_size('$t') WHERE tier = 'parquet'"),
		'... expiry leaves only the files of main');
}

# ---- what is written

create('once');
my $lsn = sql('SELECT pg_current_wal_insert_lsn()');
sql('INSERT INTO once TABLE source');
my @loaded = glob "$dir/lake/public/once/_bifang/*.parquet";
sql(q{SELECT bifang.flush('once'), bifang.roll('once'), bifang.offload('once')});
cmp_ok(sql("SELECT pg_current_wal_insert_lsn() - '$lsn'"), '<', 100_000, 'the rows are not in WAL');
is(join(' ', glob "$dir/lake/public/once/{data/*,_bifang/*.parquet,_offload/*.bfo}"), "@loaded", 'main takes the files as they are, and there is no offload file');

# ---- sources

create('copied');
sql("COPY source TO '$dir/rows'");
is(both('copied', "COPY % FROM '$dir/rows'") . differs('copied') . loads('copied'), '30000|0|01', 'COPY turns into a load');
is(sql(q{SELECT bifang.copy_table('lake', 'whole', 'source')}) . sql(difference_query('source', 'whole')) . loads('whole'), '3000030000|0|01', 'copy_table is a load');
is(sql(q{ALTER TABLE source ADD PRIMARY KEY (id)}) . sql(q{SELECT bifang.create_mirror('source', 'mirror', 'lake')}) . loads('mirror'), '300001', 'so is the copy of a mirror');
is(sql(q{UPDATE source SET n = n WHERE id = 25000; DELETE FROM source WHERE id = 30000}) . sql(q{SELECT bifang.ingest('mirror')}) . sql(difference_query('source', 'mirror')),
	'229999|0|0', '... which follows its source');
is(sql(q{SELECT FROM bifang.reload_mirror('mirror'); SELECT FROM bifang.ingest('mirror'); SELECT FROM bifang.flush('mirror')}) . sql(difference_query('source', 'mirror')) . loads('mirror'),
	'29999|0|02', '... and is copied again');
sql(q{SELECT bifang.drop_mirror('mirror')});

for my $on (qw(on off))
{
	create("batch_$on");
	is(sql("SET bifang.enable_batch_load = $on") . both("batch_$on", q{INSERT INTO % SELECT * FROM once WHERE id > 10 AND s IS DISTINCT FROM 'é9'}) . differs("batch_$on") . loads("batch_$on"),
		'29891|0|01', "batches of a scan: $on");
}
sql('RESET bifang.enable_batch_load');
like(sql('EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) INSERT INTO batch_on TABLE once'), qr/Rows Loaded Directly: 30000/, 'EXPLAIN counts them');
is(sql(q{INSERT INTO batch_on TABLE once;} . "\n" . '\echo :ROW_COUNT'), 30000, 'and so does the command tag');
like(sql(q{CREATE FOREIGN TABLE holes (id int, n numeric(12,3), s varchar(40) NOT NULL, ts timestamptz) SERVER lake;
	INSERT INTO holes SELECT * FROM once WHERE s IS NOT NULL OR id > 20000}), qr/^23502/, 'a NULL among them is refused');

# A function of the statement reads the table, in a subtransaction that is rolled back.
create('watched');
is(sql(q{CREATE FUNCTION peek(i int) RETURNS numeric LANGUAGE plpgsql AS $$
	DECLARE n bigint; BEGIN IF i = 9000 THEN BEGIN SELECT count(*) INTO n FROM watched; RAISE 'undo'; EXCEPTION WHEN raise_exception THEN END; END IF; RETURN n; END$$;
	INSERT INTO watched SELECT g, peek(g) FROM generate_series(1, 20000) g; SELECT count(*), count(DISTINCT id), max(n) FROM watched}), '20000|20000|8999.000', 'a function sees the rows so far');

is(sql(q{CREATE FOREIGN TABLE lists (id int, tags text[]) SERVER lake; CREATE VIEW lists_twin AS SELECT id, ARRAY[s::text, NULL] FROM source WHERE id <= 9000;
	INSERT INTO lists TABLE lists_twin; SELECT FROM bifang.flush('lists')}) . differs('lists') . loads('lists'), '9000|0|01', 'nested columns');
is(sql(q{CREATE TABLE parent (LIKE source) PARTITION BY RANGE (id);} . join q{}, map { "CREATE FOREIGN TABLE part$_ PARTITION OF parent FOR VALUES FROM ($_ * 5000 + 1) TO ($_ * 5000 + 5001) SERVER lake;" } 0 .. 5)
	. sql('BEGIN; SET LOCAL bifang.direct_load_rows = 4096; INSERT INTO parent SELECT * FROM source ORDER BY id % 100; COMMIT') . sql(difference_query('source', 'parent')) . sql(q{SELECT sum(loads('part' || g)) FROM generate_series(0, 5) g}),
	'29999|0|04', 'a parent has up to four loads at once');

# ---- what happens before main has a load

create('alike', q{partition_by 'truncate(3000, id)'});
is(both('alike', q{INSERT INTO % SELECT g, g / 3000 * 10 + mod(g, 7), g / 3000 || '-' || mod(g, 7) FROM generate_series(0, 17999) g}) . differs('alike'),
	'18000|0|0', 'each file of a load has its own dictionaries');

for my $change (q{SELECT FROM bifang.set_property('%', 'format-version', '3')}, q{SELECT FROM bifang.set_partitioning('%', 'day(ts)')},
	q{ALTER TABLE % ALTER id TYPE bigint, DROP n, ADD z int}, 'TRUNCATE %; INSERT INTO % ' . rows(5, 9004))
{
	my $t = 'r' . ++$round;

	create($t, q{partition_by 'truncate(5000, id)'});
	is(both($t, 'INSERT INTO % ' . rows(1, 9000)) . ($change =~ /^SELECT/ ? sql($change =~ s/%/$t/r) : both($t, $change)) . differs($t)
			. sql("SELECT FROM bifang.flush('$t'); SELECT * FROM bifang.check('$t'); SET bifang.ref = 'main'") . differs($t) . sql('RESET bifang.ref'),
		'9000|0|0' x 2, $change);
}

# Many rows are deleted as bitmaps, and whole files by their metadata.
for my $options (q{partition_by 'truncate(3000, id)'}, q{partition_by 'truncate(3000, id)', primary_key 'id'})
{
	my $t = 'r' . ++$round;

	create($t, $options);
	is(both($t, 'INSERT INTO % ' . rows(1, 12000) . '; DELETE FROM % WHERE id < 3000; UPDATE % SET n = 0 WHERE id BETWEEN 3000 AND 4999') . differs($t), '9001|0|0', "large changes of a load ($options)");
	is(sql("SELECT FROM bifang.flush('$t')") . both($t, 'DELETE FROM % WHERE id BETWEEN 6000 AND 8999; INSERT INTO % VALUES (1), (8000)')
			. sql("SELECT FROM bifang.flush('$t'); SELECT * FROM bifang.check('$t'); SET bifang.ref = 'main'") . differs($t) . sql('RESET bifang.ref'),
		'6003|0|0', '... and of its files on main');
}

sql(qq{CREATE SERVER far FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_host '${\ $node->host }', catalog_port '${\ $node->port }', catalog_dbname 'postgres', remote 'lake');
	CREATE USER MAPPING FOR postgres SERVER far OPTIONS (user 'postgres'); CREATE SCHEMA far; IMPORT FOREIGN SCHEMA public LIMIT TO (copied) FROM SERVER far INTO far});
is(sql(difference_query('copied_twin', 'far.copied')), '30000|0|0', 'a remote server reads it');

create('skew');
is(sql('BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM skew') . said($other, 'BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM skew')
		. sql('INSERT INTO skew SELECT generate_series(1, 8192); COMMIT') . said($other, 'INSERT INTO skew SELECT generate_series(1, 8192); COMMIT') =~ s/:.*//sr,
	'0040001', 'it conflicts with serializable readers');

# ---- primary keys

create('k', q{primary_key 'id'});
sql('INSERT INTO k VALUES (15000)');
like(sql('INSERT INTO k ' . rows(1, 20000)), qr/^23505/, 'a key that the table has');
like(sql('INSERT INTO k SELECT least(g, 9999) FROM generate_series(1, 10000) g'), qr/^23505/, 'a key twice in the load');
like(sql('INSERT INTO k SELECT g % 9999 FROM generate_series(1, 10000) g'), qr/^23505/, 'a key that the statement has put into the log');
like(sql('INSERT INTO k SELECT nullif(g, 9999) FROM generate_series(1, 10000) g'), qr/^23502/, 'no key');
is(data_files('k'), 0, 'leave no file');
sql('BEGIN; INSERT INTO k ' . rows(1, 10000));
like(sql('SAVEPOINT s; INSERT INTO k VALUES (9000); ROLLBACK TO s'), qr/^23505/, 'the transaction finds the keys of its load');
like(said($other, 'SET lock_timeout = 10; INSERT INTO k VALUES (9000)'), qr/^55P03/, 'another one waits for them');
is(said($other, 'INSERT INTO k VALUES (10001)'), q{}, 'but not for other keys');
sql('COMMIT');
like(said($other, 'INSERT INTO k VALUES (9000)'), qr/^23505/, 'and fails after the commit');
said($other, 'BEGIN; INSERT INTO k VALUES (29000)');
like(sql('SET lock_timeout = 10; INSERT INTO k ' . rows(20001, 30000)), qr/^55P03/, 'a load waits for an open writer of one of its keys');
said($other, 'ROLLBACK');
is(sql('RESET lock_timeout; INSERT INTO k ' . rows(19001, 29000) . q{; DELETE FROM k WHERE id = 29000; INSERT INTO k VALUES (29000); SELECT count(*) FROM k}) . loads('k'), '200022', 'a deleted key is free');
like(sql(q{SELECT FROM bifang.flush('k'); INSERT INTO k VALUES (9000)}), qr/^23505/, 'keys stay known on main');
is(sql(q{SELECT * FROM bifang.check('k'); INSERT INTO k } . rows(8001, 17000) . ' ON CONFLICT DO NOTHING; SELECT count(*) FROM k'), 27000, 'ON CONFLICT goes through the log');

# ---- which tables

sql('CREATE SERVER embedded FOREIGN DATA WRAPPER bifang_fdw');
for my $case ([ 'embedded', q{}, 1 ], [ 'embedded', q{log_storage 'wal'}, 1 ], [ 'lake', q{direct_load 'false'}, 0 ], [ 'lake', q{log_storage 'wal'}, 0 ],
	[ 'lake', q{log_storage 'wal', direct_load 'true'}, 1 ])
{
	my $t = 'r' . ++$round;
	is(create($t, $case->[1], $case->[0]) . sql("INSERT INTO $t " . rows(1, 9000)) . loads($t), $case->[2], "server $case->[0] ($case->[1])");
}
create('small');
is(sql('INSERT INTO small SELECT generate_series(1, 5000)') . loads('small'), 0, 'a small statement stays in the log');

# ---- the worker

create('served', q{freshness '1'});
sql('INSERT INTO served ' . rows(1, 10000));
create('brief', q{roll_age '3600', worker 'off'});
sql(q{INSERT INTO brief VALUES (1); SELECT bifang.flush('brief'); INSERT INTO brief VALUES (2); BEGIN; INSERT INTO brief VALUES (3); SELECT bifang.flush('brief'), bifang.expire('brief', '0 s', 1); COMMIT;
	SELECT bifang.roll('brief'); ALTER FOREIGN TABLE brief OPTIONS (DROP worker)});
create('kept');
sql(q{INSERT INTO kept VALUES (1); SELECT bifang.flush('kept'), bifang.roll('kept')});
start_worker($node);
ok($node->poll_query_until('postgres', q{SELECT rows = 10000 FROM bifang.table_size('served') WHERE tier = 'parquet'}), 'the worker publishes a load');
my $states = q{SELECT string_agg(table_name || ' ' || (offload_path IS NOT NULL), ', ' ORDER BY table_name) FROM bifang.ledger WHERE table_name IN ('brief', 'kept') AND state IN ('f', 't')};
ok($node->poll_query_until('postgres', $states, 'brief false, kept true'), 'and offloads only a ledger that a snapshot needs') or diag(sql($states));
is(sql('SELECT sum(id) FROM brief'), 6, '... while the other one has its rows in Parquet');

$_->quit for $session, $other;
done_testing();
