# What the worker puts on main is a state that the table had. Changes that come while it writes follow their rows.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);
use RestCatalog;

my $node = new_lake('whole_states', fsync => 'off', 'bifang.worker' => 'on', 'bifang.worker_naptime' => '1s',
	'bifang.worker_launch_interval' => '1s', 'bifang.job_size_max' => '1kB', options => q{worker 'off'});
allow_mirrors($node);
$node->restart;

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub becomes { my ($sql) = @_; return $node->poll_query_until('postgres', $sql) || BAIL_OUT("never true: $sql"); }
sub worker { my ($state) = @_; return sql(join q{}, map { "ALTER SERVER $_ OPTIONS (SET worker '$state');" } qw(lake cat)); }
sub digest { my ($rows) = @_; return "SELECT count(*) || ' ' || md5(string_agg(id || ':' || n, ' ' ORDER BY id, n)) FROM $rows"; }
sub on_main { my ($sql) = @_; return sql("SET bifang.ref = 'main'; $sql"); }
sub published { my ($table) = @_; return becomes("SELECT unpublished_rows = 0 FROM bifang.lag WHERE table_name = '$table'"); }

# No flush is due, but a commit is.
sql(q{CREATE FOREIGN TABLE many (id int, n int) SERVER lake OPTIONS (worker 'on', freshness '3600');
	INSERT INTO many SELECT g, 0 FROM generate_series(1, 30000) g; SELECT bifang.flush('many');
	UPDATE many SET n = 1 WHERE id <= 3000});
becomes('SELECT count(*) = 0 FROM bifang.change WHERE sequence_number = 0');
is(on_main('SELECT count(*), sum(n) FROM many'), '30000|3000', 'deletes reach main with the new rows');

# One transaction fills three ledgers, each larger than a job may be.
sql(q{CREATE FOREIGN TABLE wide (id int, n int) SERVER lake OPTIONS (freshness '1');
	BEGIN;} . q{INSERT INTO wide SELECT g, g FROM generate_series(1, 2000) g; SELECT bifang.roll('wide');} x 3 . q{COMMIT;
	ALTER TABLE wide OPTIONS (ADD worker 'on')});
published('wide');
is(sql(q{SELECT string_agg(rows::text, ' ') FROM bifang.jobs WHERE table_name = 'wide' AND kind = 'optimize'}), '6000',
	'a transaction that spans ledgers arrives at once');

sql(q{CREATE TABLE source AS SELECT generate_series(1, 10) id; ALTER TABLE source REPLICA IDENTITY FULL});
sql(q{SELECT bifang.create_mirror('source', 'copy', 'lake'); SELECT bifang.flush('copy');
	VACUUM FULL source; SELECT bifang.ingest('copy'); SELECT bifang.commit('copy')});
is(on_main('SELECT count(*) FROM copy'), 10, 'a new copy of a mirror without a key takes the place of the old one at once');
sql(q{SELECT bifang.drop_mirror('copy')});

sql(q{CREATE FUNCTION snapshot_rows(t anyelement, snapshot_id bigint) RETURNS TABLE (id int, n int, file text, pos bigint)
	LANGUAGE plpgsql SET bifang.as_of_snapshot = '' AS $$ BEGIN
		PERFORM set_config('bifang.as_of_snapshot', snapshot_id::text, true);
		RETURN QUERY EXECUTE 'TABLE ' || pg_typeof(t) || '_placed';
	END $$});
my ($holder, $commits, $aborts, $reader) = map { $node->background_psql('postgres') } 1 .. 4;
$_->set_query_timer_restart for $holder, $commits, $aborts, $reader;

# The worker's job has its snapshot and waits for the catalog's row, while rows of its inputs are changed.
sub beside_job
{
	my ($t, $job, $base, $name) = @_;
	my $both = sub { my ($sql) = @_; return join q{}, map { sprintf "$sql;", $_ } $t, "${t}_twin"; };
	my $same = sub { my ($what) = @_; return is($reader->query_safe(digest($t)), sql(digest("${t}_twin")), "$name: $what"); };
	my $before = sql(digest($t));
	my $position = sql("SELECT bifang.position('$t')");
	my $jobs = "SELECT count(*) FROM bifang.jobs WHERE table_name = '$t' AND kind = '$job'";
	my $done = sql($jobs);

	$holder->query_safe("BEGIN; SELECT FROM bifang.iceberg_tables WHERE table_name = '$t' FOR UPDATE");
	worker('on');
	becomes(q{SELECT count(*) = 1 FROM pg_stat_activity WHERE backend_type = 'bifang worker' AND wait_event_type = 'Lock'});
	sql('BEGIN;' . $both->("UPDATE %s SET n = n + 1 WHERE id %% 50 = $base") . $both->("DELETE FROM %s WHERE id %% 50 = $base + 1") . 'COMMIT');
	$commits->query_safe('BEGIN;' . $both->("UPDATE %s SET n = n + 10 WHERE id %% 50 = $base + 2"));
	$aborts->query_safe('BEGIN;' . $both->("DELETE FROM %s WHERE id %% 50 = $base + 3"));
	my @points = sql("SELECT snapshot_id, token, (${\ digest($t)}) FROM bifang.read_point('$t')");

	worker('off');
	$holder->query_safe('COMMIT');
	becomes("SELECT ($jobs) > $done AND NOT EXISTS (TABLE bifang.undelivered)");
	is(on_main(digest($t)), $before, "$name: main has the state of that snapshot");
	$same->('committed changes have followed their rows, and open ones do not show');
	is($commits->query_safe(digest($t)), $commits->query_safe(digest("${t}_twin")), "$name: an open transaction sees its own");
	is(sql("SELECT count(*) FROM $t WHERE id = $base + 2"), 1, "$name: a look-up finds a row that it has taken");
	push @points, sql("SELECT snapshot_id, token, (${\ digest($t)}) FROM bifang.read_point('$t')");

	my $second = start_script($node, 'BEGIN;' . $both->("UPDATE %s SET n = n * 2 WHERE id IN ($base + 2, $base + 3)") . 'COMMIT');
	becomes(q{SELECT count(*) = 1 FROM pg_stat_activity WHERE backend_type = 'client backend' AND wait_event = 'transactionid' AND query LIKE 'UPDATE%'});
	$commits->query_safe('COMMIT');
	$aborts->query_safe('ROLLBACK');
	is(join(q{}, finish_script($second)), q{}, "$name: a second writer waits for the row in its new place");
	$same->('and goes on with the new version');
	is(sql("SELECT count(*) FROM $t WHERE id IN ($base + 1, $base + 2)"), 1, "$name: look-ups follow too");

	my $feed = "SET bifang.changes_since = '$position'; SELECT change, count(*), sum(id) FROM ${t}_changes GROUP BY 1 ORDER BY 1";
	my $updated = 9500 * 2 + 20 * (2 * $base + 2) + 2 * $base + 5;
	my $expected = "delete|20|${\ (9500 + 20 * ($base + 1))}\nupdate_after|42|$updated\nupdate_before|42|$updated";
	is(sql($feed), $expected, "$name: the change feed has each change once");
	is(sql("SELECT * FROM bifang.check('$t')"), q{}, "$name: check finds nothing");
	worker('on');
	published($t);
	worker('off');
	is(on_main(digest($t)), sql(digest("${t}_twin")), "$name: the next flush publishes them");
	is(sql($feed), $expected, "$name: and the feed stays the same");
	for (@points)
	{
		my ($snapshot, $token, $rows) = split /[|]/;

		is(sql(digest(qq{(SELECT id, n FROM snapshot_rows(NULL::$t, $snapshot) s WHERE NOT EXISTS (SELECT FROM bifang.read_point_deletes('$t', '$token') d
				WHERE regexp_replace(d.file, '^file:(//)?', '') = s.file AND d.pos = s.pos)
			UNION ALL SELECT id, n FROM bifang.read_point_rows(NULL::$t, '$token')) r})), $rows, "$name: a read point adds up");
	}
	return;
}

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
sql(qq{CREATE SERVER cat FOREIGN DATA WRAPPER bifang_fdw OPTIONS (worker 'off', catalog 'rest', catalog_uri '${\ $peer->url }');
	CREATE USER MAPPING FOR postgres SERVER cat});

my %kinds = (
	outside => q{},
	plain => q{},
	sorted => q{},
	keyed => q{, primary_key 'id', partition_by 'bucket(20, id)'});
for my $t (sort keys %kinds)
{
	my $server = $t eq 'outside' ? 'cat' : 'lake';
	my $rows = 'SELECT g, g * 7919 % 1000 FROM generate_series(0, 999) g';

	sql(qq{CREATE FOREIGN TABLE $t (id int, n int) SERVER $server OPTIONS (freshness '1' $kinds{$t});
		CREATE FOREIGN TABLE ${t}_changes (id int, change text OPTIONS (meta 'change')) SERVER $server OPTIONS (table '$t');
		CREATE FOREIGN TABLE ${t}_placed (id int, n int, file text OPTIONS (meta 'file'), pos bigint OPTIONS (meta 'pos')) SERVER $server OPTIONS (table '$t');
		CREATE TABLE ${t}_twin (id, n) AS $rows;
		SELECT bifang.set_property('$t', 'format-version', '3'), bifang.set_sort_order('$t', 'n DESC') WHERE '$t' = 'sorted';
		SELECT bifang.set_property('$t', 'write.parquet.row-group-limit', '100'), bifang.set_property('$t', 'write.target-file-size-bytes', '2000');
		INSERT INTO $t $rows WHERE g < 300; SELECT bifang.flush('$t');
		INSERT INTO $t $rows WHERE g >= 300});
	beside_job($t, 'optimize', 0, "$t, flush");

	# So many deleted rows make a compaction due.
	sql("INSERT INTO $t SELECT g, 0 FROM generate_series(1000, 2999) g; SELECT bifang.optimize('$t', rewrite => 'all') FROM bifang.flush('$t');"
		. "DELETE FROM $t WHERE id >= 1000; SELECT bifang.flush('$t')");
	beside_job($t, 'compact', 10, "$t, compaction");
}
$_->quit for $holder, $commits, $aborts, $reader;

# A prepared transaction outlasts a flush, a compaction and a crash.
sql(q{CREATE FOREIGN TABLE long (id int, n int) SERVER lake OPTIONS (freshness '1'); INSERT INTO long SELECT g, 0 FROM generate_series(1, 100) g;
	BEGIN; UPDATE long SET n = 1 WHERE id > 90; PREPARE TRANSACTION 'long'});
worker('on');
published('long');
sql('DELETE FROM long WHERE id <= 50');
becomes(q{SELECT count(*) > 0 FROM bifang.jobs WHERE table_name = 'long' AND kind = 'compact'});
is(on_main('SELECT count(*), sum(n) FROM long'), '50|0', 'rows move twice beside a prepared transaction');
crash($node);
is(sql(q{COMMIT PREPARED 'long'; SELECT count(*), sum(n) FROM long}), '50|10', 'its changes have followed them');
published('long');
is(on_main('SELECT count(*), sum(n) FROM long'), '50|10', 'and are published');

is(sql('SELECT count(*) FROM bifang.change WHERE sequence_number = 0'), 0, 'no copy of a change that was rolled back stays');
is(sql('SELECT error FROM bifang.jobs WHERE error IS NOT NULL'), q{}, 'no job has failed');
unlike(slurp_file($node->logfile), qr/WARNING/, 'or warned');
done_testing();
