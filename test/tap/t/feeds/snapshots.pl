# Unless snapshots are merged, a query sees a whole snapshot of the source or fails.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows becomes stops goes_on);
use Peer;

my ($node, $session) = start_feeds('feed_snapshots');
my $unfinished = qr/^40001: .*snapshot of its source is not complete/;
my $clock = 0;

for my $n (1, 3)
{
	my $t = "s$n";
	my $seen = sub {
		my ($op, $id, $mark) = @_;
		return [ $id, qq({"op": "$op", "after": {"id": $id}, "source": {"snapshot": "$mark"}, "ts_ms": @{[ ++$clock ]}}), $id % $n ];
	};
	my $snapshot = sub { my $first = shift; return $seen->('r', $first, 'first'), map { $seen->('r', $_, 'true') } @_; };
	my $last = sub { return $seen->('r', $_[0], 'last_in_data_collection'); };
	my $ingest = "SELECT FROM bifang.ingest('$t')";

	fed($t, $n, 'id int', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	sql("SELECT bifang.create_consumer('$t', 'all'); ALTER TABLE $t SET (verify_interval = '1h')");
	becomes($t, [ $last->(9) ], '(9)', "$n partitions: a first snapshot of one row");
	becomes($t, [ $snapshot->(1, 2), $last->(3), $seen->('c', 4, 'false') ], '(1)(2)(3)(4)', 'a whole snapshot');

	send_to($t, $snapshot->(2, 3));
	like(rows($t), $unfinished, 'half a snapshot fails a query');
	is(rows("ONLY $t"), '(1)(2)(3)(4)', '... but not one of the rows before it');
	is(sql($ingest), q{}, 'it is ingested');
	like(sql($_), $unfinished, "and then fails $_") for "TABLE $t", "TABLE ONLY $t", "SELECT count(*) FROM ONLY $t", "SELECT * FROM ONLY $t WHERE id = 4",
		"COPY (TABLE ONLY $t) TO STDOUT", "SELECT FROM bifang.consume(NULL::$t, 'all')", "SELECT bifang.read_point('$t')",
		qq{SELECT status FROM bifang.rest_request('lake', 'loadTable', '{"namespace": ["public"], "table": "$t"}')};
	is(sql("SELECT FROM bifang.flush('$t'); DELETE FROM ONLY $t WHERE id < 0"), q{}, 'maintenance goes on');
	like((run_command([ 'pg_dump', '-d', $node->connstr('postgres') ]))[0], qr/dump complete/, 'and so does a dump');
	becomes($t, [ $seen->('r', 4, 'true'), $last->(5) ], '(2)(3)(4)(5)', 'the last row ends that');

	send_to($t, $snapshot->(1, 2));
	sql($ingest);
	becomes($t, [ $snapshot->(2), $last->(6) ], '(2)(6)', 'so does a snapshot that starts again');
	send_to($t, $snapshot->(1, 2));
	sql($ingest);
	send_to($t, $seen->('c', 3, 'false'));
	like(rows($t), $unfinished, 'a change that follows does not');
	is(sql("$ingest; CREATE FOREIGN TABLE ${t}_second (id int) SERVER lake OPTIONS (\"table\" '$t')"), q{}, 'a second name');
	like(rows("${t}_second"), $unfinished, '... fails too');
	send_to($t, $snapshot->(4, 5));
	is(sql("$ingest; SELECT bifang.acknowledge('$t')") . rows($t) . rows("ONLY $t"), '1(4)(5)(4)(5)', 'bifang.acknowledge() ends that');

	becomes($t, [ $last->(7) ], '(4)(5)(7)', 'a last row that comes after all still belongs to its snapshot');
	becomes($t, [ $last->(8) ], '(8)', 'a snapshot of one row replaces the rows');
	becomes($t, [ $snapshot->(2, 1), $last->(3), $seen->('c', 4, 'false'), $last->(6), $seen->('c', 5, 'false') ], '(5)(6)', '... also behind another one');
	is(sql("SELECT FROM bifang.seek_feed('${t}_topic', 0)") . rows($t) . sql($ingest) . rows("ONLY $t"), '(5)(6)(5)(6)', '... and after a rewind');

	my @whole = ($snapshot->(1 .. 5), $last->(6));
	becomes($t, [ @whole, $whole[5] ], '(1)(2)(3)(4)(5)(6)', "a producer's repeat of the last row is no new snapshot");
	becomes($t, [ @whole[ 2, 5 ] ], '(1)(2)(3)(4)(5)(6)', '... nor is that of a batch');

	# Each run of a connector has its own position, and marks its rows so.
	my $lsn = 0;
	my $run = sub {
		my @rows = @_;
		$lsn += 100;
		$_->[1] =~ s/"source": \{/$&"lsn": $lsn, / for @rows;
		return @rows;
	};
	my $with_version = sub { return map { [ $_->[0], $_->[1] =~ s/"source": \{/$&"version": "3", /r, $_->[2] ] } @_; };
	becomes($t, [ $run->($snapshot->(1, 2)), $run->($last->(3)) ], '(3)', 'a snapshot of one row follows one that was given up');
	send_to($t, $run->($snapshot->(4, 5)));
	sql($ingest);
	becomes($t, [ $run->($last->(6)) ], '(6)', '... which was ingested');
	becomes($t, [ $with_version->($run->($snapshot->(1)), $run->($last->(3))) ], '(3)', '... or had only its first row');
	becomes($t, [ $with_version->($run->($snapshot->(1), $last->(3))) ], '(1)(3)', 'two rows with one position are one snapshot');
	my @counted = map { $run->($_) } $snapshot->(1, 2, 4), $last->(3);
	becomes($t, [ $with_version->(@counted[ 0, 1, 1, 2, 3 ]) ], '(1)(2)(3)(4)', 'so are rows that each have their own');
	fed("given_up$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium'});
	send_to("given_up$n", $run->($snapshot->(1, 2)), $run->($last->(3)));
	like(rows("given_up$n"), qr/another snapshot of the source begins/, 'without the option, the second snapshot stops the feed');
	fed("again$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	send_to("again$n", $run->(map { $seen->('r', $_, 'true') } 1, 2), $run->($seen->('r', 3, 'true'), $last->(4)));
	like(rows("again$n"), $n == 1 ? qr/^\(3\)\(4\)$/ : qr/has no first row/, 'a connector that marks no first row starts again');

	sql("CREATE FOREIGN TABLE ${t}_offsets (partition int, \"offset\" bigint) SERVER k OPTIONS (topic '$t')");
	my $start = sql("SELECT max(\"offset\") + 2 FROM ${t}_offsets WHERE partition = 1 % $n");
	send_to($t, $snapshot->(1, 4, 7));
	like(sql("$ingest; SELECT FROM bifang.seek_feed('${t}_topic', $start" . ($n > 1 ? ', partition => 1)' : ')')) . rows($t), $unfinished, 'a rewind does not complete a snapshot');
	becomes($t, [ $last->(3) ], '(1)(3)(4)(7)', '... but its last row does');

	fed("loaded$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium'});
	sql("INSERT INTO loaded$n VALUES (1), (9); SELECT bifang.ingest('loaded$n')");
	send_to("loaded$n", $snapshot->(1), $last->(2));
	like(rows("loaded$n"), qr/another snapshot of the source begins/, 'a first snapshot follows loaded rows as a second one does');
	is(sql("ALTER FOREIGN TABLE loaded${n}_topic OPTIONS (snapshots 'replace')") . rows("loaded$n"), '(1)(2)', '... and can replace them');
	fed("once$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium'});
	becomes("once$n", [ $snapshot->(1, 2), $last->(3) ], '(1)(2)(3)', 'a first snapshot');
	becomes("once$n", [ $seen->('c', 4, 'false') ], sql("SELECT FROM bifang.seek_feed('once${n}_topic', 0)") . '(1)(2)(3)(4)', '... can be read again');

	fed("tied$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium'});
	send_to("tied$n", map { $clock--; $seen->('r', @{$_}) } [ 1, 'first' ], [ 2, 'true' ]);
	like(rows("tied$n"), $unfinished, 'half a snapshot can be from one millisecond');

	fed("old$n", $n, 'id int, v numeric(10,4), gone int', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	my $with = sub { my $members = shift; return map { [ $_->[0], $_->[1] =~ s/"id": \d+/$&, $members/r, $_->[2] ] } @_; };
	becomes("old$n", [ $with->('"v": 1.2345, "gone": 1', $seen->('c', 1, 'false')) ], '(1,1.2345,1)', 'an event');
	sql("DROP FOREIGN TABLE old${n}_topic; ALTER TABLE old$n DROP gone, ALTER v TYPE numeric(10,2), ADD c int DEFAULT 0 NOT NULL; ALTER TABLE old$n ALTER c DROP DEFAULT;
		CREATE FOREIGN TABLE old${n}_topic () INHERITS (old$n) SERVER k OPTIONS (topic 'old$n', feeds_parent 'true', value 'json', envelope 'debezium', snapshots 'replace')");
	becomes("old$n", [ $with->('"v": 1.5, "c": 2', $snapshot->(2), $last->(3)) ], '(2,1.50,2)(3,1.50,2)', '... that no longer fits does not stop a snapshot');

	fed("cut$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	# The mock keeps 5 MB of a partition.
	sql(qq{INSERT INTO cut${n}_raw (partition, value) SELECT 0, convert_to(replace('$_->[1]', '"op"', format('"pad": "%s", "op"', string_agg(md5(random()::text), ''))), 'UTF8')
		FROM generate_series(1, 29000)}) for $snapshot->(1 .. 6), $last->(7);
	like(sql($_), qr/^55000: .*no longer has its first change events/, "a new feed refuses a topic without its start: $_") for "TABLE cut$n", "SELECT bifang.ingest('cut$n', 1)";
	like(sql("SELECT FROM bifang.seek_feed('cut${n}_topic', 0)") . rows("cut$n"), qr/^55000/, '... also after a rewind');
	like(sql("SELECT FROM bifang.seek_feed('cut${n}_topic', 0, partition => 0)") . rows("cut$n"), qr/^55000/, '... or the rewind of a partition');
	peer("create beside$n 1");
	like(sql(qq{BEGIN; CREATE FOREIGN TABLE beside$n () INHERITS (cut$n) SERVER k OPTIONS (topic 'beside$n', feeds_parent 'true', value 'json', envelope 'debezium');
		INSERT INTO cut$n VALUES (0); TABLE cut$n}) . sql('ROLLBACK'), qr/^55000/, '... and beside rows that may be those of another feed');
	is(sql("BEGIN; INSERT INTO cut$n VALUES (0); SELECT min(id), max(id) FROM cut$n") . sql('ROLLBACK'), '0|7', '... unless the table was loaded');
	becomes("cut$n", [ $snapshot->(1), $last->(2) ], '(1)(2)', '... or gets a snapshot');

	fed("shards$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	peer("create shard$n 1");
	sql(qq{CREATE FOREIGN TABLE shard${n}_raw (partition int, "timestamp" timestamptz, key bytea, value bytea) SERVER k OPTIONS (topic 'shard$n');
		CREATE FOREIGN TABLE shard${n}_topic () INHERITS (shards$n) SERVER k OPTIONS (topic 'shard$n', feeds_parent 'true', value 'json', envelope 'debezium')});
	send_to("shard$n", [ undef, $seen->('c', 11, 'false')->[1] ]);
	stops("shards$n", [ $snapshot->(1), $last->(2) ], qr/would delete the rows of other feeds.*HINT: .*'merge'/s, 'a snapshot does not replace the rows of another feed');
	goes_on("shards$n", "ALTER FOREIGN TABLE shards${n}_topic OPTIONS (SET snapshots 'merge')", '(1)(11)(2)', '... but is merged with them');
	send_to("shard$n", [ undef, '{"op": "t", "source": {"ts_ms": 9999999}}' ]);
	stops("shards$n", [], qr/"shard$n-0": the event at offset 1 would delete.*HINT: .*seek_feed\(\) with offset 2/s, 'nor does a truncate delete them');
	goes_on("shards$n", "SELECT FROM bifang.seek_feed('shard${n}_topic', 2); DELETE FROM ONLY shards$n WHERE id > 10", '(1)(2)', '... whose hint leads on');
	sql("ALTER FOREIGN TABLE shards${n}_topic OPTIONS (SET snapshots 'replace')");
	stops("shards$n", [ $last->(1), $last->(2) ], qr/would delete the rows of other feeds/, 'a snapshot without a first row is no exception');

	fed("unmarked$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	becomes("unmarked$n", [ map { $seen->('r', $_, 'true') } 1, 2 ], '(1)(2)', 'a connector that marks no first row marks no last one either');
	fed("lone$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	becomes("lone$n", [ $snapshot->(1) ], '(1)', "the only row of a connector's first table is marked as first");
	fed("later$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	send_to("later$n", (map { $seen->('c', $_, 'false') } 2, 5), $snapshot->(1));
	like(rows("later$n"), $unfinished, '... but it replaces no earlier row unnoticed');

	fed("first$n", $n, 'id int', 'id', q{, value 'json', envelope 'debezium'});
	send_to("first$n", $snapshot->(1, 2));
	like(rows("first$n"), $unfinished, 'without the option, half of the first snapshot fails a query');
	like(sql("SELECT FROM bifang.ingest('first$n')") . rows("ONLY first$n"), $unfinished, '... also with ONLY');
	is(sql("BEGIN; ALTER FOREIGN TABLE first${n}_topic OPTIONS (snapshots 'merge')") . rows("first$n") . sql('ROLLBACK'), '(1)(2)', '... unless it is merged');
	becomes("first$n", [ $last->(3) ], '(1)(2)(3)', '... until its last row');
	if ($n == 1)
	{
		becomes('unmarked1', [ $last->(3) ], '(1)(2)(3)', 'a connector that marks only the last row');
		send_to('unmarked1', $seen->('r', 1, 'true'));
		like(rows('unmarked1'), $unfinished, '... shows no half of its next snapshot');
		next;
	}

	my $unmarked = qr/^40001: .*snapshot .* has no first row/;
	send_to('unmarked3', $last->(3));
	sql(q{SELECT FROM bifang.ingest('unmarked3')});
	send_to('unmarked3', map { [ @{$_}, 1 ] } $seen->('r', 1, 'true'), $last->(3));
	like(sql($_), $unmarked, "among partitions, a snapshot without a first row is not merged: $_") for 'TABLE unmarked3', q{SELECT bifang.ingest('unmarked3', 1)};
	is(sql(q{BEGIN; SELECT FROM bifang.seek_feed('unmarked3_topic', at => '2030-01-01'); DELETE FROM ONLY unmarked3; END}) . rows('unmarked3'), '(1)(3)', "... and the hint's way replaces the rows");

	send_to($t, (map { $seen->('c', 4, 'false') } 1 .. 5), $snapshot->(1, 3));
	is(sql("SELECT FROM bifang.ingest('$t', 2); SELECT bifang.acknowledge('$t')"), 1, 'an ingest of a part goes on to the first row');
	becomes($t, [ $seen->('r', 2, 'true') ], '(1)(2)(3)', 'the rows of an acknowledged snapshot still have theirs');

	$clock++;
	my @tied = map { $clock--; $seen->('r', @{$_}) } [ 1, 'first' ], [ 2, 'true' ], [ 3, 'last' ];
	send_to($t, $tied[2]);
	sql($ingest);
	becomes($t, [ @tied[ 0, 1 ] ], '(1)(2)(3)', 'a last row may overtake the others of its millisecond');

	my @late = $snapshot->(1, 2);
	send_to($t, $last->(3));
	sql($ingest);
	send_to($t, $late[1]);
	sql($ingest);
	becomes($t, [ $late[0] ], '(1)(2)(3)', 'a last row may overtake the others');

	send_to($t, $snapshot->(map { 3 * $_ + 1 } 1 .. 5), $last->(3));
	is(sql("SELECT FROM bifang.ingest('$t', 1); SELECT count(*) FROM ONLY $t"), 6, 'an ingest that takes the last row takes all');
}

$session->quit;
$node->stop;
done_testing();
