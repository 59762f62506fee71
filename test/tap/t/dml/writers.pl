# Writers fight for few rows while these move through the tiers and the server is killed. A heap that gets the same
# statements, and a consumer that knows nothing but changes, must have what the table has. BIFANG_DML_STEPS: per client.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $steps = $ENV{BIFANG_DML_STEPS} // 60;
my $seed = $ENV{BIFANG_SEED} // int rand 1e9;
my $node = new_lake('dml', fsync => 'off', client_min_messages => 'warning', log_statement => 'none');

note "BIFANG_SEED=$seed";
srand $seed;
sub sql { return $node->safe_psql('postgres', $_[0]); }
sub any { return $_[ rand @_ ]; }

# The consumer is the one that docs/time-travel.md shows.
my $begin = q{
ALTER FOREIGN TABLE events ADD change text OPTIONS (meta 'change');
BEGIN ISOLATION LEVEL REPEATABLE READ;
CREATE TABLE totals AS SELECT kind, sum(amount) AS amount FROM events GROUP BY kind;
CREATE UNIQUE INDEX ON totals (kind) NULLS NOT DISTINCT;
CREATE TABLE seen AS SELECT bifang.position('events') AS up_to;
COMMIT;
};
my $catch_up = q{
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT set_config('bifang.changes_since', up_to, true) FROM seen;
INSERT INTO totals
    SELECT kind, sum(CASE WHEN change IN ('insert', 'update_after') THEN amount ELSE -amount END) FROM events GROUP BY kind
    ON CONFLICT (kind) DO UPDATE SET amount = totals.amount + excluded.amount;
UPDATE seen SET up_to = bifang.position('events');
COMMIT;
};
sql(q{CREATE FOREIGN TABLE events (kind text, amount numeric(12,2)) SERVER lake OPTIONS (partition_by 'bucket(2, kind)');
	CREATE TABLE same AS SELECT i::text AS kind, 0::numeric(12,2) AS amount FROM generate_series(0, 3) i;
	INSERT INTO events TABLE same;
	CREATE VIEW wrong AS SELECT count(*) FROM ((TABLE same EXCEPT ALL SELECT kind, amount FROM events) UNION ALL (SELECT kind, amount FROM events EXCEPT ALL TABLE same)) x;}
	. $begin);

sub transaction
{
	my ($client) = @_;
	my ($n, $own) = (1 + int rand 99, "'$client." . int(rand 3) . "'");
	my $statement = any(("UPDATE @ SET amount = amount + $n WHERE kind = '" . int(rand 4) . "'") x 3,
		"INSERT INTO @ SELECT $own, generate_series(1, $n)", "DELETE FROM @ WHERE kind = $own AND amount < $n", "UPDATE @ SET amount = amount + 1 WHERE kind = $own");

	return 'BEGIN; ' . join('', map { ($statement =~ s/@/$_/r) . '; ' } qw(events same)) . any(('COMMIT') x 5, 'ROLLBACK') . ";\n";
}

sub start_all
{
	my ($n) = @_;
	my @scripts = map { my $client = $_; join '', map { transaction($client) } 1 .. $n } 1 .. 3;

	push @scripts, join '', map { 'SELECT FROM bifang.' . any(qw(commit commit roll offload optimize)) . "('events'), pg_sleep(0.01);\n" } 1 .. $n / 3;
	push @scripts, "TABLE wrong;\n$catch_up" x ($n / 3);
	return map { start_script($node, $_) } @scripts;
}

sub agree
{
	sql($catch_up);
	is(sql('TABLE wrong'), 0, "$_[0]: the rows of the heap");
	is(sql('SELECT kind, amount FROM totals WHERE amount <> 0 ORDER BY 1'), sql('SELECT kind, sum(amount) FROM same GROUP BY 1 HAVING sum(amount) <> 0 ORDER BY 1'),
		'the consumer got each change once');
	is(sql(q{SELECT * FROM bifang.check('events') WHERE severity = 'error'}), '', 'check');
	return;
}

my @said = map { [ finish_script($_) ] } start_all($steps);
is(join('', map { $_->[1] } @said), '', 'no statement fails');
is(scalar(() = $said[-1][0] =~ /^0$/mg), int($steps / 3), 'each snapshot on the way agrees');
agree('at the end');

my $jobs = sql('SELECT count(*) FROM bifang.jobs');
my @runs = start_all(3000);
$node->poll_query_until('postgres', "SELECT count(*) > $jobs + 3 FROM bifang.jobs") or die 'nothing happens';
crash($node);
finish_script($_) for @runs;
agree('after kill -9');

# A prepared transaction keeps its rows through a restart. Who waits for it meets many batches of new rows.
sql(q{INSERT INTO p SELECT i, 0, '' FROM generate_series(1, 9000) i; BEGIN; UPDATE p SET s = s || w; PREPARE TRANSACTION 'first'});
crash($node);
like((outcome($node, q{SET lock_timeout = 1; SELECT bifang.optimize('p')}))[2], qr/lock timeout/, 'rows stay where a prepared transaction has taken them');
my $second = start_script($node, q{UPDATE p SET s = s || '.' WHERE w % 7 = 0});
$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'transactionid'}) or die 'does not wait';
sql(q{COMMIT PREPARED 'first'});
finish_script($second);
is(sql(q{SELECT count(*), count(DISTINCT w) FILTER (WHERE s = w || repeat('.', (w % 7 = 0)::int)) FROM p}), '9000|9000', 'both updates count');

# The worker publishes deletes though no row is added.
sql(q{CREATE FOREIGN TABLE main (w int) SERVER lake OPTIONS (table 'p', ref 'main');
	SELECT bifang.optimize('p'); DELETE FROM p WHERE w > 5000; ALTER SERVER lake OPTIONS (commit_age '100000')});
start_worker($node);
ok($node->poll_query_until('postgres', 'SELECT count(*) = 5000 FROM main'), 'the worker commits deletes');

done_testing();
