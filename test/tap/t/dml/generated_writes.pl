# Generated statements that write give the heap's rows, counts and errors: on vectors and as sets, and with all that switched off.
# Both lake tables must also have the same change feed. BIFANG_SEED and STATEMENTS choose other statements, and more.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(difference_query);
use Peer;

srand($ENV{BIFANG_SEED} // 1);
my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('writes', options => "warehouse '$dir/lake'", fsync => 'off', jit => 'off', log_statement => 'none', client_min_messages => 'warning',
	'bifang.direct_load_rows' => 1000, 'bifang.thread_rows_min' => 0);
my $session = open_session($node);
sub sql { my ($sql) = @_; return said($session, $sql); }
sub pick { my @all = @_; return $all[ rand @all ]; }

sql(q{CREATE TABLE source USING bifang AS SELECT g AS id, g % 7 AS k, nullif(g % 1000, 3)::smallint AS small, nullif('é' || g % 300, 'é7') AS s,
		(g / 7.0 - 900)::numeric(12, 3) AS n, timestamptz '2026-01-01' + g * interval '10 min' AS ts, g / 8.0::float8 AS f, md5(g::text)::uuid AS u
		FROM generate_series(1, 14000) g;
	SELECT bifang.flush('source'); INSERT INTO source SELECT id + 14000, k, small, s, n, ts, f, u FROM source WHERE id < 100;
	CREATE TABLE kinds USING bifang AS SELECT g AS k, 'kind ' || g AS name FROM generate_series(0, 5) g});

# Each column with its type and the expressions that it is given.
my %columns = (
	k => [ 'bigint NOT NULL', 'k', 'k * 100000000000', 'coalesce(small, 0)' ],
	s => [ 'varchar(60)', 's', 'lower(s) || k', 'md5(id::text)', 'NULL', 'n::text' ],
	n => [ 'numeric(14, 2)', 'n', 'n * k', 'small', 'CASE WHEN k = 1 THEN n END' ],
	wide => [ 'numeric(30, 4)', 'n * 1e15', 'n', 'id::bigint * id * id' ],
	free => [ 'numeric', 'n * n', 'n / 3', 'CASE WHEN k < 3 THEN n ELSE k END', q{CASE WHEN id = 6000 THEN 'NaN' ELSE n - n END}, 'n * 1e40' ],
	day => [ 'date', 'ts', q{date '1969-12-20' + k * 3} ],
	ts => [ 'timestamptz', 'ts', 'NULL', q{ts - interval '100 years'} ],
	f => [ 'real', 'f', q{CASE WHEN k = 2 THEN 'NaN' ELSE -f END}, 'small' ],
	b => [ 'boolean', 'small > 500', 'true' ],
	u => [ 'uuid', 'u' ],
	tags => [ 'text[]', 'ARRAY[s, k::text]', 'NULL' ],
	doc => [ 'jsonb', q{jsonb_build_object('k', k)}, 'NULL' ]);
my @names = sort keys %columns;
my $definition = 'id int NOT NULL, ' . join(', ', map { "$_ $columns{$_}[0]" } @names) . q{, origin text DEFAULT 'none', CHECK (n < 90000)};
my %fails = (k => 'nullif(k, id - 5990)', n => 'n + id * 10', s => q{repeat('x', id / 100)});

sub value_of { my ($name) = @_; my (undef, @all) = @{ $columns{$name} }; return rand() < 0.02 && $fails{$name} ? $fails{$name} : pick(@all); }

# Rows of the source whose ids are distinct.
sub some_rows
{
	my $condition = pick('true', 'id % 3 <> ' . int rand 3, 'id BETWEEN 3000 AND 9000', 'small > 300', 'id % 11 = 0', 'id < 40');
	return pick(
		"source WHERE $condition",
		"source JOIN kinds USING (k) WHERE $condition",
		"source WHERE $condition ORDER BY u",
		"(SELECT *, row_number() OVER (PARTITION BY id / 2 ORDER BY id) AS r FROM source) x WHERE r = 1 AND $condition");
}

sub insert
{
	my ($id) = @_;
	my @some = ('k', grep { $_ ne 'k' && rand() < 0.8 } @names);
	return 'INSERT INTO TBL AS t (id, ' . join(', ', @some) . ") SELECT $id, " . join(', ', map { value_of($_) } @some) . ' FROM ' . some_rows();
}

sub upsert
{
	my $all = join ', ', map { "$_ = excluded.$_" } @names, 'origin';
	my $action = pick('NOTHING', "UPDATE SET $all", 'UPDATE SET k = t.k + excluded.k, s = coalesce(excluded.s, t.s), id = excluded.id',
		'UPDATE SET free = t.free + 1, tags = t.tags || excluded.tags WHERE t.k % 2 = 0 OR t.s IS DISTINCT FROM excluded.s',
		'UPDATE SET id = -t.id - 1 WHERE t.id % 1000 = 999', 'UPDATE SET s = (SELECT name FROM kinds WHERE k = t.k), n = t.n + ' . pick(1, 1, 90000));
	return insert('id + ' . pick(0, 0, 5000)) . " ON CONFLICT (id) DO $action";
}

sub change
{
	my $condition = pick('true', 'x.k > 1', 'x.id % 10 = 0', 't.k <> x.k');
	return pick(
		"UPDATE TBL t SET s = x.s, n = x.n, k = t.k + 1 FROM source x WHERE x.id = t.id AND $condition",
		"UPDATE TBL t SET s = name FROM source x JOIN kinds USING (k) WHERE x.id = t.id AND $condition",
		q{UPDATE TBL SET f = f + 1, origin = 'all'},
		'UPDATE TBL SET id = CASE WHEN id = 12001 THEN ' . pick(-5, 1) . ' ELSE id END, b = NOT b',
		"DELETE FROM TBL t USING source x WHERE x.id = t.id AND x.id % 4 = 1 AND $condition",
		"DELETE FROM TBL t USING source x WHERE x.id / 5 * 3 = t.id AND $condition",
		"UPDATE TBL t SET k = t.k + 1 FROM source x WHERE x.id / 3 = t.id AND $condition",
		'UPDATE TBL t SET s = (SELECT s FROM source x WHERE x.k = t.k AND x.id < t.id ORDER BY x.id DESC LIMIT 1) WHERE t.id % 50 = 0',
		'DELETE FROM TBL t WHERE NOT EXISTS (SELECT FROM source x WHERE x.id = t.id AND x.small < 900)');
}

my %settings = (heap => q{}, fast => q{}, slow => 'SET LOCAL bifang.enable_direct_load = off; SET LOCAL bifang.enable_batch_load = off; SET LOCAL bifang.enable_delete_bitmaps = off;');
my %seen;

# The number of rows that the statement counts, or its SQLSTATE.
sub run
{
	my ($twin, $statement, $memory) = @_;
	my $said = sql("BEGIN; $settings{$twin} $memory " . ($statement =~ s/TBL/$twin/grx) . ";\n\\echo :ROW_COUNT\nCOMMIT");

	return $said =~ /^(\w{5}):/mx ? "error $1" : $said;
}

sub create
{
	my ($key, $options, $order) = @_;
	my $columns = $definition . ($key ? ', PRIMARY KEY (id)' : q{});

	sql("DROP TABLE IF EXISTS heap; DROP TABLE IF EXISTS fast; DROP TABLE IF EXISTS slow; CREATE TABLE heap ($columns)");
	for my $t (qw(fast slow))
	{
		sql("CREATE TABLE $t ($columns) USING bifang $options");
		sql("SELECT bifang.set_sort_order('$t', '$order')") if $order;
		sql("DROP TABLE IF EXISTS ${t}_feed; CREATE FOREIGN TABLE ${t}_feed (id int, k bigint, s varchar(60), change text OPTIONS (meta 'change')) SERVER lake OPTIONS (table '$t')");
	}
	return;
}

sub feed
{
	my ($t, $position) = @_;
	return sql("BEGIN; SET LOCAL bifang.changes_since = '$position'; SELECT change, count(*), sum(hashtext((id, k, s)::text)) FROM ${t}_feed GROUP BY 1 ORDER BY 1; COMMIT");
}

for my $case ([ 0, q{} ], [ 1, q{} ], [ 1, q{WITH (partition_by = 'bucket(3, k)')}, 's' ])
{
	my ($key) = @$case;

	create(@$case);
	for my $i (0 .. $ENV{STATEMENTS} // 9)
	{
		my $statement = $i == 0 ? insert('id') : $key && $i % 3 != 0 ? upsert() : $i % 4 == 1 ? insert("id + $i * 20000") : change();
		my $memory = pick(q{}, q{SET LOCAL work_mem = '64kB'; SET LOCAL maintenance_work_mem = '1MB';});
		my %positions = map { $_ => sql("SELECT bifang.position('$_')") } qw(fast slow);
		my $loads = sql(q{SELECT count(*) FROM bifang.ledger WHERE offload_path ~ 'load.avro$'});
		my $expected = run('heap', $statement, q{});
		my $rows = sql('SELECT count(*) FROM heap');

		is(run('fast', $statement, $memory) . q{ } . sql(difference_query('heap', 'fast')), "$expected $rows|0|0", "$memory $statement");
		$seen{ $statement =~ /(^UPDATE|DO\ NOTHING|DO\ UPDATE)/x ? $1 : 'INSERT' }++ if $loads ne sql(q{SELECT count(*) FROM bifang.ledger WHERE offload_path ~ 'load.avro$'});
		is(run('slow', $statement, q{}) . q{ } . sql(difference_query('heap', 'slow')), "$expected $rows|0|0", '... switched off');
		is(feed('fast', $positions{fast}), feed('slow', $positions{slow}), '... with the same change feed');
		is(sql(difference_query(map { "(SELECT t.id, t.k FROM generate_series(0, 20000, 97) g, LATERAL (SELECT * FROM $_ WHERE id = g OFFSET 0) t)" } qw(heap fast))) =~ s/^\d+//rx,
			'|0|0', '... and rows that their keys find') if $key;
		sql(q{SELECT bifang.flush('fast'), bifang.flush('slow')}) if rand() < 0.4;
	}
	is(sql(q{SELECT * FROM bifang.check('fast'); SELECT FROM bifang.flush('fast'); SELECT * FROM bifang.check('fast'); SET bifang.ref = 'main'})
		. sql(difference_query('heap', 'fast')) . sql('RESET bifang.ref'), sql('SELECT count(*) FROM heap') . '|0|0', 'main has the same rows, and check finds nothing');
}
is(join(', ', sort keys %seen), 'DO NOTHING, DO UPDATE, INSERT, UPDATE', 'each kind of statement has been a load') if !$ENV{BIFANG_SEED};

done_testing();
