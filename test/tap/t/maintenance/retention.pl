# The worker deletes old rows as the table's owner, by whole files where it can, and DDL keeps the options usable.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

my $node = new_lake('retention', fsync => 'off', autovacuum => 'off', timezone => 'Asia/Tokyo', deadlock_timeout => '200ms',
	client_min_messages => 'warning', 'bifang.worker_naptime' => '1s', 'bifang.worker_freshness' => '1s');
allow_mirrors($node);
$node->restart;

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub becomes { my ($query, $what) = @_; return ok($node->poll_query_until('postgres', $query), $what) || diag(sql('TABLE bifang.work')); }
sub work { my ($table) = @_; return "FROM bifang.work JOIN bifang.tables USING (table_id) WHERE kind = 'retention' AND table_name = '$table'"; }
sub keep { my ($age) = @_; return "retention '$age', retention_column 'ts'"; }

sql(qq{CREATE ROLE keeper; GRANT USAGE ON FOREIGN SERVER lake TO keeper;
	CREATE TABLE fired (who name); GRANT INSERT ON fired TO keeper;
	CREATE FUNCTION fires() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.fired VALUES (current_user); RETURN OLD; END';
	CREATE DOMAIN day AS date;
	CREATE TABLE parent (ts timestamptz, age int) PARTITION BY RANGE (age);
	CREATE FOREIGN TABLE days PARTITION OF parent DEFAULT SERVER lake OPTIONS (partition_by 'day(ts)', ${\ keep('5 days')});
	CREATE FOREIGN TABLE cut (ts timestamp, age int) SERVER lake OPTIONS (primary_key 'age', ${\ keep('47.5 hours')});
	CREATE FOREIGN TABLE dates (ts day) SERVER lake OPTIONS (partition_by 'ts', ${\ keep('3 days')});
	CREATE FOREIGN TABLE unmeasured (ts timestamptz) SERVER lake OPTIONS (${\ keep('1 year')});
	CREATE FOREIGN TABLE soon (ts timestamptz) SERVER lake OPTIONS (${\ keep('4 s')});
	CREATE TABLE heir () INHERITS (dates); INSERT INTO heir VALUES ('2000-01-01');
	CREATE TRIGGER f AFTER DELETE ON dates FOR EACH ROW EXECUTE FUNCTION fires(); ALTER TABLE dates OWNER TO keeper;
	SELECT bifang.set_property('unmeasured', 'write.metadata.metrics.default', 'none');
	INSERT INTO parent SELECT now() - nullif(g, 0) * interval '1 hour', g FROM generate_series(0, 240) g;
	INSERT INTO cut SELECT localtimestamp - nullif(g, 0) * interval '1 hour', g FROM generate_series(0, 50) g UNION ALL SELECT '2000-01-01', 99;
	INSERT INTO cut SELECT localtimestamp, g FROM generate_series(-100, -1) g;
	INSERT INTO dates SELECT current_date - g FROM generate_series(0, 9) g;
	INSERT INTO unmeasured VALUES (now()), ('2000-01-01');
	SELECT bifang.flush(t) FROM unnest('{days,cut,dates,unmeasured}'::regclass[]) t});

# Each statement is undone, and gives its SQLSTATE or the option's new value.
my @commands = (
	(map { [ "ALTER FOREIGN TABLE days OPTIONS (SET retention '$_')", 'HV024' ] } '90', 'long', '0 days', '1 month -1 day', '5000 years'),
	[ q{ALTER FOREIGN TABLE days OPTIONS (DROP retention_column)}, 'HV00J' ],
	[ q{ALTER FOREIGN TABLE days OPTIONS (SET retention_column 'age')}, '42804' ],
	[ q{CREATE FOREIGN TABLE n (t date) SERVER lake OPTIONS (} . keep('1 day') . ')', '42703' ],
	[ q{CREATE FOREIGN TABLE n (ts timestamptz OPTIONS (meta 'timestamp'), v int) SERVER lake OPTIONS (} . keep('1 day') . ')', '42804' ],
	[ q{CREATE FOREIGN TABLE n (ts timestamp) SERVER lake OPTIONS (table 'cut', } . keep('1 day') . ')', '55000' ],
	[ q{CREATE FOREIGN TABLE n (ts timestamp) SERVER lake OPTIONS (table 'cut', ref 'main', } . keep('1 day') . ')', '0A000' ],
	[ q{ALTER TABLE cut DROP ts}, '42703' ],
	[ q{ALTER FOREIGN TABLE days OPTIONS (DROP partition_by); ALTER TABLE parent RENAME ts TO "At"}, 'At' ],
	[ q{SELECT bifang.create_mirror('source', 'soon')}, '55006' ]);
sql(q{CREATE TABLE source (ts timestamptz)});
for my $command (@commands)
{
	my ($statement, $expected) = @$command;
	my (undef, $out, $err) = outcome($node, qq{\\set VERBOSITY sqlstate\nBEGIN; $statement; SELECT option_value FROM pg_foreign_table, pg_options_to_table(ftoptions)
		WHERE ftrelid = 'days'::regclass AND option_name = 'retention_column'});

	is($err =~ /ERROR:\s+(\w+)/ ? $1 : $out, $expected, $statement);
}
sql(q{SELECT bifang.create_mirror('source', 'mirrored', server => 'lake')});
like((outcome($node, 'ALTER FOREIGN TABLE mirrored OPTIONS (' . keep('1 day') . ')'))[2], qr/cannot have a retention.*HINT/s, 'a mirror has none');
sql(q{DROP FOREIGN TABLE mirrored});

sql(q{BEGIN; SELECT FROM cut WHERE age = 99 FOR SHARE; PREPARE TRANSACTION 'holds'});
start_worker($node);
becomes(q{SELECT error ~ 'lock timeout' } . work('cut'), 'the job does not wait long for a locked row');
sql(q{COMMIT PREPARED 'holds'});

my $published = q{SELECT count(DISTINCT table_id) = 4 AND bool_and(sequence_number > 0) FROM bifang.change};
becomes($published, 'four tables lose rows, and other engines see that');
is(sql(q{SELECT max(age) BETWEEN 119 AND 144, count(*) = max(age) + 1, (SELECT sum(delete_files) FROM bifang.files('days')) FROM days}),
	't|t|0', 'daily partitions go whole, and NULL stays');
is(sql(q{SELECT max(age), count(*) FROM cut}), '47|148', 'a file with overdue rows is cut, in local time');
is(sql('SELECT (SELECT min(ts) FROM ONLY dates) - started_at::date ' . work('dates')), -3, 'a date stays until its whole day is old');
is(sql(q{SELECT DISTINCT who FROM fired; SELECT count(*) FROM heir}), "keeper\n1", 'triggers fire as the owner, and children keep their rows');
is(sql(q{SELECT count(*) FROM unmeasured}), 1, 'files need no bounds');
is(sql(q{SELECT sum(rows) FROM bifang.jobs WHERE kind = 'retention' AND table_name = 'cut'}), 4, 'bifang.jobs has the count');

my $runs = join q{;}, map { 'SELECT started_at ' . work($_) } qw(cut unmeasured);
my $before = sql($runs);
sql(q{INSERT INTO soon VALUES (now()); SELECT bifang.flush('soon')});
becomes(q{SELECT count(*) = 0 FROM soon}, 'a row of an idle table goes when its time has come');
is(sql($runs), $before, 'the jobs of the other tables have not run again');

# A compaction moves the rows of a file that an open transaction has dropped, one of which was deleted before.
sql(q{CREATE FOREIGN TABLE moved (id int) SERVER lake;}
	. join(q{}, map { "INSERT INTO moved SELECT generate_series(${_}00, ${_}99); SELECT bifang.flush('moved');" } 1 .. 3)
	. q{DELETE FROM moved WHERE id = 250; SELECT bifang.flush('moved');
	BEGIN; DELETE FROM moved WHERE id BETWEEN 200 AND 299; PREPARE TRANSACTION 'drops';
	ALTER SYSTEM SET bifang.worker_compact_age = 1; SELECT pg_reload_conf(); INSERT INTO moved VALUES (0)});
becomes(q{SELECT count(*) > 0 FROM bifang.jobs WHERE kind = 'compact' AND table_name = 'moved' AND error IS NULL}, 'files are compacted beside an open DELETE of one of them');
is(sql(q{SELECT count(*) FROM moved; COMMIT PREPARED 'drops'; SELECT count(*), sum(id) FROM moved; SELECT bifang.flush('moved') \g /dev/null
	SET bifang.ref = 'main'; SELECT count(*), sum(id) FROM moved}), "300\n201|49900\n201|49900", 'which takes its rows in their new place');
done_testing();
