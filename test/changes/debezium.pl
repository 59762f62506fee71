# One pgbench run, followed by Debezium's embedded engine with and without schemas, and by mirrors. All copies end equal to the source.
# The events reach the lake tables through librdkafka's mock of a cluster. run.sh starts this file.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Debezium qw(start_engine await_engine engine_records stop_engine);
use Lake;
use Mirrors qw(allow_mirrors difference_query);
use Peer;

# The mock keeps only 5 MB of a partition.
my $PORTION_BYTES = 3_000_000;
my %key_of = (pgbench_accounts => 'aid', pgbench_tellers => 'tid', pgbench_branches => 'bid', pgbench_history => undef, docs => 'id');
my %schemas = (plain => 'false', typed => 'true');
my $brokers = start_peer();
my $node = new_lake('debezium', fsync => 'off', jit => 'off', log_statement => 'none', listen_addresses => '127.0.0.1',
	'bifang.worker' => 'on', 'bifang.worker_naptime' => 2, 'bifang.worker_launch_interval' => 1);

allow_mirrors($node);
$node->restart;
sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = error; $sql"); }

sub await_mark
{
	my ($engine, $text) = @_;

	sql("INSERT INTO marks VALUES ('$text')");
	return await_engine($engine, $text);
}

sub create_feed
{
	my ($name, $table) = @_;
	my $copy = "${table}_$name";
	my $columns = sql(qq{SELECT string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY attnum) FROM pg_attribute
		WHERE attrelid = '$table'::regclass AND attnum > 0});

	peer("create $copy 4");
	sql(qq{CREATE FOREIGN TABLE $copy ($columns) SERVER lake OPTIONS (worker 'false'} . ($key_of{$table} ? ", primary_key '$key_of{$table}'" : q{}) . qq{);
		CREATE FOREIGN TABLE ${copy}_raw (key text, value text, headers jsonb) SERVER k OPTIONS (topic '$copy');
		CREATE FOREIGN TABLE ${copy}_topic () INHERITS ($copy) SERVER k OPTIONS (topic '$copy', feeds_parent 'true', value 'json', envelope 'debezium')});
	sql("ALTER FOREIGN TABLE ${copy}_topic ALTER mtime OPTIONS (unit 'us')") if $name eq 'plain' && $table eq 'pgbench_history';
	sql("ALTER FOREIGN TABLE ${copy}_topic ALTER price OPTIONS (base64_scale '2'), OPTIONS (fixed_scales 'true')") if $name eq 'plain' && $table eq 'docs';
	return $copy;
}

sub produce
{
	my ($copy, $lines) = @_;

	return sql("SELECT bifang.ingest('$copy'); COPY ${copy}_raw FROM STDIN;\n$lines\\.\n");
}

# The last portion stays in the topic. Returns the kinds of events.
sub send_events
{
	my ($engine, $table, $copy) = @_;
	my ($portion, %kinds) = (q{});

	for my $line (engine_records($engine, $table))
	{
		$kinds{ $line =~ /"op":"(\w)"/ ? $1 : 'tombstone' } = 1;
		$kinds{unavailable} = 1 if index($line, '__debezium_unavailable_value') >= 0;
		if (length $portion > $PORTION_BYTES)
		{
			produce($copy, $portion);
			$portion = q{};
		}
		$portion .= $line;
	}
	produce($copy, $portion);
	return keys %kinds;
}

# ---- the run, with a tenth of the accounts, because an event with its schema has 3 kB

system_or_bail(qw(pgbench -i -q), $node->connstr('postgres'));
sql(qq{CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170');
	DELETE FROM pgbench_accounts WHERE aid % 10 <> 0;
	CREATE TABLE marks (mark text PRIMARY KEY);
	CREATE TABLE docs (id int PRIMARY KEY, price numeric(10,2), body text, raw bytea, words text[], numbers int[], longs bigint[], ids uuid[]);
	CREATE FUNCTION add_docs(first int, last int) RETURNS void LANGUAGE sql AS \$\$
		INSERT INTO docs SELECT id, id / 4.0, string_agg(h, ''), string_agg(h, '')::bytea, array_agg(h), array_agg(hashtext(h)),
			array_agg(hashtextextended(h, 0)), array_agg(h::uuid)
		FROM generate_series(first, last) id, generate_series(1, 700) g, md5(id || '/' || g) h GROUP BY id\$\$;
	SELECT add_docs(1, 5);
	INSERT INTO pgbench_history (delta) VALUES (1);
	CREATE PUBLICATION debezium FOR TABLE marks, } . join ', ', sort keys %key_of);
my %engines = map { $_ => start_engine('postgres', $node->port, $_, 'skipped.operations=none', "converter.schemas.enable=$schemas{$_}") } keys %schemas;
sql("SELECT bifang.create_mirror('$_', '${_}_mirror', 'lake')") for sort keys %key_of;
await_mark($engines{$_}, "began_$_") for keys %engines;

system_or_bail(qw(pgbench -c 4 -t 1000), $node->connstr('postgres'));
sql(q{DELETE FROM pgbench_accounts WHERE aid % 100 = 0; UPDATE pgbench_accounts SET aid = -aid WHERE aid % 1000 = 10;
	TRUNCATE docs; SELECT add_docs(6, 30); UPDATE docs SET price = -price; DELETE FROM docs WHERE id % 7 = 0; UPDATE docs SET body = 'short' WHERE id % 2 = 0});
await_mark($engines{$_}, "ended_$_") for keys %engines;
stop_engine($_) for values %engines;

# ---- the copies

my $lsn = sql('SELECT pg_current_wal_lsn()');
ok($node->poll_query_until('postgres', "SELECT bool_and(applied_lsn >= '$lsn') FROM bifang.mirrors"), 'the worker has brought the mirrors up to date');
my %rows = map { $_ => sql("SELECT count(*) FROM $_") } keys %key_of;
is(sql(difference_query($_, "${_}_mirror")), "$rows{$_}|0|0", "the mirror of $_") for sort keys %key_of;
for my $name (sort keys %schemas)
{
	my %kinds;

	for my $table (sort keys %key_of)
	{
		my $copy = create_feed($name, $table);

		$kinds{$_} = 1 for send_events($engines{$name}, $table, $copy);
		is(sql(difference_query($table, $copy)), "$rows{$table}|0|0", "$copy with the topic's newest records");
		sql("SELECT bifang.flush('$copy')");
		is(sql(difference_query($table, "ONLY $copy")), "$rows{$table}|0|0", "$copy in Parquet");
	}
	is(join(q{ }, sort keys %kinds), 'c d r t tombstone u unavailable', "the $name events were of all kinds");
}

done_testing();
