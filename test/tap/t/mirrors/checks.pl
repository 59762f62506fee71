# With verify_interval, the worker finds where a mirror differs from its source, and copies it again or raises an alert.
use strict;
use warnings;
use JSON::PP;
use List::Util qw(first);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of await_following behind_its_back);
use Peer;

my $lake = new_lake('checks', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', client_min_messages => 'error',
	'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);

allow_mirrors($lake);
$lake->restart;
my ($source, $arguments) = source_of($lake, 'remote', log_statement => 'all');

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub app { my ($sql) = @_; return $source->safe_psql('postgres', "SET ROLE app; SET search_path = shop; $sql"); }
sub await { my ($sql) = @_; return $lake->poll_query_until('postgres', $sql); }
sub lag_has { my ($table, $condition) = @_; return await("SELECT $condition FROM bifang.lag WHERE foreign_table = '$table'::regclass"); }

# Waits for a check that begins after the code has begun, and that passes.
sub is_verified_after
{
	my ($table, $code) = @_;
	my $now = sql('SELECT now()');

	$code->();
	return await("SELECT verified_at > '$now' FROM bifang.mirrors WHERE foreign_table = '$table'::regclass");
}

# Runs the statement on a read-only mirror, for which %s stands.
sub plant
{
	my ($table, $statement) = @_;

	return sql(behind_its_back($table, sprintf $statement, $table));
}

sub location { return sql(q{SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = 'a'}); }
sub metadata_at { my ($location) = @_; return decode_json(slurp_file($location =~ s/^file://rx)); }
sub head_of { my ($metadata) = @_; return first { $_->{'snapshot-id'} == $metadata->{'current-snapshot-id'} } @{ $metadata->{snapshots} }; }

# Commits a snapshot that has only the files of an earlier one. An engine names the state that it builds on, and a pointer that is set by hand does not.
sub engine_deletes_since
{
	my ($earlier, $previous) = @_;

	for (my $is_done = 0; !$is_done;)
	{
		my $location = location();
		my $metadata = metadata_at($location);
		my $edited = $location =~ s/-[^\/]*$/-engine-$previous.metadata.json/rx;
		my $id = ++$metadata->{'last-sequence-number'};

		push @{ $metadata->{snapshots} }, { %{$earlier}, 'snapshot-id' => $id, 'parent-snapshot-id' => $metadata->{'current-snapshot-id'}, 'sequence-number' => $id,
			'timestamp-ms' => $metadata->{'last-updated-ms'}, summary => { operation => 'delete' } };
		$metadata->{'current-snapshot-id'} = $metadata->{refs}{main}{'snapshot-id'} = $id;
		append_to_file($edited =~ s/^file://rx, encode_json($metadata));
		$is_done = sql("UPDATE bifang.iceberg_tables SET metadata_location = '$edited', previous_metadata_location = $previous WHERE metadata_location = '$location' RETURNING 1");
	}
	return;
}

app(q{CREATE TABLE a (id int PRIMARY KEY, v text); INSERT INTO a SELECT g, 'x' FROM generate_series(1, 100) g; CREATE TABLE idle (id int PRIMARY KEY)});
sql("SELECT bifang.mirror_schema($arguments)");
await_following($lake, $source);
sql(q{SELECT bifang.flush('copy.a')});
my $first_rows = head_of(metadata_at(location()));

app('INSERT INTO a VALUES (101)');
await_following($lake, $source);
sql(q{SELECT bifang.flush('copy.a')});
ok(is_verified_after('copy.a', sub { sql(q{ALTER FOREIGN TABLE copy.a OPTIONS (verify_interval '1 d')}) }), 'a mirror is checked when it gets the option');
like(eval { engine_deletes_since($first_rows, 'metadata_location'); 'accepted' } // $@, qr/changes\ the\ rows\ of\ a\ mirror/x, 'an engine cannot change its rows through the SQL catalog');
ok(is_verified_after('copy.a', sub { engine_deletes_since($first_rows, 'NULL') }), 'a check follows a commit that gets past that');
like(sql(q{SELECT (SELECT count(*) FROM copy.a), alert, warnings FROM bifang.lag WHERE table_name = 'a'}), qr/\A101\|\|mirror\ "a"\ differed\ from\ its\ source/x,
	'the row that it has deleted is back, with a warning and no alert');

plant('copy.a', q{UPDATE %s SET v = 'y' WHERE id = 7});
app('ALTER TABLE a ADD w int');
ok(lag_has('copy.a', q{alert = 'differs'}), 'a check follows DDL, and a difference that returns raises an alert');
is(sql(q{SELECT * FROM bifang.verify_mirror('copy.a')}), '(id)=(7)|different', 'and no copy');
like(($lake->psql('postgres', 'TABLE copy.a'))[2], qr/differs\ from\ its\ source\ in\ 1\ of/x, 'its queries fail');
ok(is_verified_after('copy.a', sub { sql(q{SELECT bifang.reload_mirror('copy.a')}) }) && lag_has('copy.a', 'alert IS NULL'), 'a copy by hand ends it');

SKIP:
{
	skip 'the source sends generated columns', 2 if app('SHOW server_version_num') >= 180_000;
	app('ALTER TABLE a ADD twice int GENERATED ALWAYS AS (id * 2) STORED');
	ok(lag_has('copy.a', q{alert = 'differs' AND problem ~ 'lacks column "twice"'}), 'a column that the source does not send raises an alert');
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{a.twice}')");
	ok(lag_has('copy.a', 'alert IS NULL'), 'until it is excluded');
}
is(sql(q{SELECT verified_at FROM bifang.mirrors WHERE source_name = 'shop.idle'}), q{}, 'a mirror without the option is left alone');

# The query for the definitions names its tables by an array, unless it wants all.
my $logged = -s $source->logfile;
my $idle = app(q{SELECT 'idle'::regclass::oid});

app('TRUNCATE idle; INSERT INTO idle VALUES (1)');
await('SELECT count(*) = 1 FROM copy.idle');
sql(q{SELECT bifang.acknowledge('copy.idle')});
app('INSERT INTO idle VALUES (2)');
await('SELECT count(*) = 2 FROM copy.idle');
my %described = map { $_ => 1 } slurp_file($source->logfile, $logged) =~ /FROM\ pg_class\ c\ WHERE\ (.*?)\ AND\ [^\n]*jsonb_strip_nulls/gx;
is(join(q{ }, keys %described), "oid = ANY ('{$idle}'::oid[])", 'neither a TRUNCATE nor a new connection describes the other tables');

sql('CREATE TABLE heap (id int PRIMARY KEY); INSERT INTO heap VALUES (1)');
sql(q{SELECT bifang.create_mirror('heap', 'single', 'lake')});
ok(is_verified_after('single', sub { sql(q{ALTER SERVER lake OPTIONS (verify_interval '1')}) }), "a server's option applies to a single mirror");
plant('single', 'INSERT INTO %s VALUES (2)');
ok(lag_has('single', q{warnings ~ 'differed from its source'}), 'which is found to differ');
ok(await(q{SELECT state = 'following' FROM bifang.mirrors WHERE foreign_table = 'single'::regclass}) && lag_has('single', 'alert IS NULL'), 'and is copied again');
is(sql('TABLE single'), 1, 'with the rows of its source');

app('CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2); INSERT INTO p VALUES (1), (2)');
await(q{SELECT to_regclass('copy.p') IS NOT NULL});
sql(q{ALTER FOREIGN TABLE copy.p OPTIONS (dropped_partitions 'keep')});
app('DROP TABLE p1');
await_following($lake, $source);
ok(is_verified_after('copy.p', sub { }), 'kept rows are no difference');
plant('copy.p', 'DELETE FROM %s WHERE id = 2');
ok(lag_has('copy.p', q{alert = 'differs'}), 'a mirror that has some gets an alert');
is(sql(q{SELECT FROM bifang.acknowledge('copy.p'); TABLE copy.p}), 1, 'and no copy');

# A check that waits for its source has the mirror locked.
my $migration = open_session($source);
my $gave_way = qr/verify\ of\ table\ copy.p\ gave\ way/x;

said($migration, 'BEGIN; LOCK shop.p2');
$logged = -s $lake->logfile;
for (my $try = 0; $try < 3 && !$lake->log_contains($gave_way, $logged); $try++)
{
	await(q{SELECT count(*) > 0 FROM pg_locks WHERE relation = 'copy.p'::regclass AND mode = 'ShareUpdateExclusiveLock'});
	sql('ALTER FOREIGN TABLE copy.p OWNER TO CURRENT_USER');
}
ok($lake->log_contains($gave_way, $logged), 'a check gives way to a statement that waits for the mirror');
$migration->quit;
# A check that meets the drop of a partition above is postponed.
is(sql(q{SELECT count(error) FROM bifang.jobs}), 0, 'no job has failed');
done_testing();
