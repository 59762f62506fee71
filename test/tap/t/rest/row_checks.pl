# The rows of an engine's commit are checked against partition bounds, the key and the constraints.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('row_checks', fsync => 'off', autovacuum => 'off', client_min_messages => 'error', options => "worker 'off'");

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub failure { my ($sql) = @_; return ($node->psql('postgres', $sql))[2]; }

sub request
{
	my ($operation, $table, @updates) = @_;
	my $body = encode_json({ requirements => [], updates => \@updates });

	return split /[|]/x, sql(qq{SELECT status, convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', '$operation', '{"namespace": ["public"], "table": "$table"}', '$body')}), 2;
}

sub metadata { my ($table) = @_; return decode_json((request('loadTable', $table))[1])->{metadata}; }
sub commit { my (@what) = @_; my ($status, $answer) = request('updateTable', @what); return $status == 200 ? 200 : "$status " . decode_json($answer)->{error}{message}; }

my $snapshot = 0;

sub branch { my ($name) = @_; return { action => 'set-snapshot-ref', 'ref-name' => $name, type => 'branch', 'snapshot-id' => $snapshot }; }

# The engine runs its statement on the table "files", which has no rules, and commits all files of that table.
sub engine
{
	my ($table, $statement, %how) = @_;
	my $source = $how{from} // 'files';

	sql("$statement; SELECT FROM bifang.flush('$source')");
	my ($from, $to) = (metadata($source), metadata($table));
	my ($head) = grep { $_->{'snapshot-id'} eq $from->{'current-snapshot-id'} } @{ $from->{snapshots} };
	my %parent = $to->{refs}{main} ? ('parent-snapshot-id' => $to->{'current-snapshot-id'}) : ();
	my %new = (%parent, %$head{qw(manifest-list sequence-number timestamp-ms)}, 'snapshot-id' => ++$snapshot, summary => { operation => $how{operation} // 'append' });

	return commit($table, { action => 'add-snapshot', snapshot => \%new }, branch($how{branch} // 'main'));
}

sub only { my ($table, $rows, %how) = @_; return engine($table, "TRUNCATE files; INSERT INTO files VALUES $rows", operation => 'overwrite', %how); }

sql(q{CREATE FOREIGN TABLE files (id int, v int, s text) SERVER lake;
	CREATE ROLE app; CREATE ROLE monitor IN ROLE pg_monitor; GRANT CREATE ON SCHEMA public TO app; GRANT USAGE ON FOREIGN SERVER lake TO app; GRANT pg_read_server_files TO app; SET ROLE app;
	CREATE TABLE parent (id int, v int, s text) PARTITION BY RANGE (id); CREATE FOREIGN TABLE part PARTITION OF parent FOR VALUES FROM (0) TO (10) SERVER lake;
	CREATE DOMAIN positive AS int CHECK (VALUE > 0 AND current_user = 'app');
	CREATE FUNCTION counted() RETURNS boolean LANGUAGE plpgsql AS $$BEGIN
		RAISE LOG 'checked as %', current_user || (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND mode = 'ShareLock'); RETURN true; END$$;
	CREATE FOREIGN TABLE strict (id int CHECK (id < 100), v positive, s varchar(2)) SERVER lake OPTIONS (primary_key 'id');
	CREATE FOREIGN TABLE small (id int, v int CONSTRAINT small CHECK (v < 10), s text) SERVER lake OPTIONS (primary_key 'id');
	CREATE FOREIGN TABLE computed (id int, v int GENERATED ALWAYS AS (id * 2) STORED, s text) SERVER lake;
	CREATE FOREIGN TABLE padded (id int, v int, s char(3)) SERVER lake OPTIONS (primary_key 's');
	CREATE FOREIGN TABLE costly (id int CHECK (counted()), v int, s text) SERVER lake;
	SET bifang.create_on_ddl = off; ALTER TABLE strict ALTER s SET NOT NULL});

like(only('part', '(1), (10)'), qr/^400.*partition\ constraint/x, 'a row outside the bounds is refused');
is(only('part', '(1), (9)'), 200, 'rows within them are not');
is(only('part', '(NULL)', branch => 'audit'), 200, 'a branch takes any row');
like(commit('part', branch('main')), qr/^400.*partition\ constraint/x, 'but its fast-forward is checked');

sql(q{SET ROLE app; INSERT INTO strict VALUES (50, 1, '')});
my %refused = (q{(100, 1, '')} => 'strict_id_check', q{(1, 0, '')} => 'positive', q{(1, 1, 'long')} => '"s"', '(1, 1, NULL)' => 'not-null',
	q{(1, 1, ''), (1, 2, '')} => '(id)=(1)', q{(NULL, 1, '')} => 'refused');
like(only('strict', $_), qr/^400.*\Q$refused{$_}\E/x, "a commit is refused for $_") for sort keys %refused;
like(only('strict', q{(50, 1, '')}), qr/^409.*[(]id[)]=[(]50[)]/x, 'the key of an unflushed row is a conflict');
is(only('strict', q{(1, 1, ''), (2, 1, '')}), 200, 'and takes valid rows');
is(engine('strict', 'UPDATE files SET v = 2 WHERE id = 1', operation => 'overwrite'), 200, 'an update is no duplicate');
like(engine('strict', q{INSERT INTO files VALUES (2, 1, '')}), qr/^400.*duplicate/x, "an older file's key is one");
sql(q{SET ROLE app; DELETE FROM strict WHERE id = 2; BEGIN; INSERT INTO strict VALUES (4, 1, ''); PREPARE TRANSACTION 'writer'});
is(engine('strict', q{INSERT INTO files VALUES (3, 1, '')}), 200, 'an unflushed delete frees it, and an open writer is no obstacle');
like(engine('strict', q{INSERT INTO files VALUES (4, 1, '')}), qr/^409/x, "that writer's key is a conflict");
sql(q{ROLLBACK PREPARED 'writer'});

like(only('computed', $_), qr/^400.*generated\ column\ "v"/x, "a wrong generated value is refused: $_") for '(1, 3)', '(1, NULL)';
is(only('computed', '(1, 2), (NULL, NULL)'), 200, 'right ones are not');
like(only('padded', q{(1, 1, 'a  '), (2, 1, 'a')}), qr/^400.*spelled/x, 'a key in another spelling would be there twice');
is(only('padded', q{(1, 1, 'a  '), (2, 1, 'b  ')}), 200, "PostgreSQL's spelling passes");

sql(q{CREATE FOREIGN TABLE later (id int, v int, s text) SERVER lake});
only('later', '(1, -1), (2, 2)');
sql('ALTER TABLE later ADD CHECK (v > 0) NOT VALID');
like(only('later', '(1, -1)'), qr/^400.*later_v_check.*may\ be\ an\ old\ one/x, 'an engine that copies a row past a NOT VALID check is told so');

sql(q{CREATE FOREIGN TABLE intact (id int, v int, s text) SERVER lake OPTIONS (primary_key 'id')});
only('intact', '(1, 1)');
my $damaged = metadata('intact');
my $folder = "$damaged->{location}/metadata";
my %appended = (%{ $damaged->{snapshots}[-1] }, 'parent-snapshot-id' => $snapshot, 'manifest-list' => "$folder/junk.avro", 'sequence-number' => ++$damaged->{'last-sequence-number'});
$appended{'snapshot-id'} = $damaged->{'current-snapshot-id'} = $damaged->{refs}{main}{'snapshot-id'} = ++$snapshot;
push @{ $damaged->{snapshots} }, \%appended;
append_to_file("$folder/junk.avro" =~ s/^file://xr, 'junk');
append_to_file("$folder/damaged.metadata.json" =~ s/^file://xr, encode_json($damaged));
like(failure(qq{UPDATE bifang.iceberg_tables SET metadata_location = '$folder/damaged.metadata.json', previous_metadata_location = metadata_location WHERE table_name = 'intact'}),
	qr/is\ refused:\ its\ snapshot\ cannot\ be\ read/x, 'a commit through the SQL catalog that makes the table unreadable is refused');
is(failure('TABLE intact'), q{}, 'and the table stays readable');

# The SQL catalog. Its engine commits a metadata file that the REST catalog has written without the rules.
sub by_sql
{
	my ($rows, $previous) = @_;
	my $pointer = q{SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = 'small'};
	my $old = sql($pointer);

	sql('ALTER TABLE small DROP CONSTRAINT small, OPTIONS (DROP primary_key)');
	only('small', $rows) eq '200' or die "the rows $rows were refused\n";
	my $new = sql($pointer);
	sql(qq{UPDATE bifang.iceberg_tables SET metadata_location = '$old' WHERE table_name = 'small'; DELETE FROM bifang.suspect_commit;
		ALTER TABLE small ADD CONSTRAINT small CHECK (v < 10), OPTIONS (ADD primary_key 'id')});
	return failure(qq{UPDATE bifang.iceberg_tables SET metadata_location = '$new', previous_metadata_location = ${\ ($previous // 'metadata_location') } WHERE table_name = 'small'});
}

like(by_sql('(1, 10)'), qr/is\ refused.*check\ constraint\ "small"/x, 'a commit through the SQL catalog is refused for a check');
like(by_sql('(1, 1), (1, 2)'), qr/is\ refused:\ duplicate\ key/x, 'and for the key');
is(by_sql('(1, 1), (2, 2)') . sql('SELECT count(*) FROM small'), 2, 'valid rows pass');

# Nothing checks a pointer that is set by hand, as nothing checked the commits of release 0.6.
is(by_sql('(1, 1), (1, 2), (2, 10), (3, 11)', 'NULL'), q{}, 'a pointer can be set by hand');
like(failure("SET constraint_exclusion = on; $_"), qr/violates\ check\ constraint\ "small".*UPDATE\ or\ DELETE/sx, "its rows fail $_")
	for 'TABLE small', 'SELECT count(*) FROM small WHERE v > 10', 'COPY small TO STDOUT', 'INSERT INTO small SELECT 9, 1 FROM small LIMIT 1',
	'WITH d AS (DELETE FROM small WHERE false) SELECT * FROM small', 'WITH d AS (DELETE FROM small WHERE false) UPDATE files SET v = (SELECT max(v) FROM small)';
my $dump = $node->basedir . '/dump.sql';
system_or_bail('env', 'PGOPTIONS=-c bifang.dump_rows=off', 'pg_dump', '-f', $dump, $node->connstr('postgres'));
sql('CREATE DATABASE copy');
like(($node->psql('copy', "\\o /dev/null\n\\i $dump\nTABLE public.small"))[2], qr/violates\ check/x, 'also in a restored dump');
is(sql(q{CREATE FOREIGN TABLE as_it_is () SERVER lake OPTIONS ("table" 'small'); SELECT count(*) FROM as_it_is}), 4, 'a second name shows the rows');
sql('SET constraint_exclusion = on; UPDATE small SET v = 9 WHERE v >= 10');
like(failure('TABLE small'), qr/duplicate\ key\ [(]id[)]=[(]1[)]/x, 'UPDATE repairs rows, which leaves the key');
sql('CREATE ROLE partly; GRANT SELECT (v) ON small TO partly; CREATE VIEW of_small AS SELECT v FROM small; GRANT SELECT ON of_small TO partly');
like(failure("SET ROLE partly; $_"), qr/\A[^=]*"small"\ violates\ a\ constraint[^=]*\z/x, "a role that cannot read the key is not shown it: $_") for 'SELECT v FROM small', 'TABLE of_small';
like(failure('TABLE small'), qr/HINT.*DELETE\ the\ rows\ with\ that\ key/x, 'the hint names a repair');
is(sql("BEGIN; $_; SELECT sum(v) FROM small; ROLLBACK"), 23, "which works: $_")
	for 'DELETE FROM small WHERE id = 1; INSERT INTO small VALUES (1, 5)', 'INSERT INTO small VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET v = excluded.v, s = excluded.s';
like(failure("BEGIN; DELETE FROM small WHERE v = 2; TABLE small; ROLLBACK; TABLE small"), qr/\A[^\n]*duplicate\ key[^\n]*\nHINT[^\n]*\z/x, 'a repair that is rolled back is none');
is(sql('DELETE FROM small WHERE v = 2; SELECT sum(v) FROM small; SELECT count(*) FROM bifang.suspect_commit'), "19\n0", 'after the repair, one query ends the checks');

# Release 0.6 has accepted a row that violates a check.
sql('CREATE FOREIGN TABLE old (id int, v int, s text) SERVER lake');
only('old', '(1, -1), (2, 2)');
sql(q{ALTER TABLE old ADD CONSTRAINT old CHECK (v > 0) NOT VALID; UPDATE pg_constraint SET convalidated = true WHERE conname = 'old';
	CREATE FUNCTION end_update(text) RETURNS void LANGUAGE C STRICT AS 'bifang_fdw', 'bifang_end_update'; SELECT end_update(extversion) FROM pg_extension WHERE extname = 'bifang_fdw'});
like(failure('TABLE old'), qr/violates\ check\ constraint\ "old"/x, 'after the update, its queries fail');
is(sql('SET constraint_exclusion = on; DELETE FROM old WHERE v < 0; SELECT id FROM old'), 2, 'until the row is deleted');

# Another lake table takes the name for which a foreign table waits.
my $names = 0;

sub successor
{
	my ($columns, $options, $rows, $arrival) = @_;
	my $name = 'waiting' . ++$names;

	sql(qq{CREATE FOREIGN TABLE next$names (id int, v int) SERVER lake; INSERT INTO next$names VALUES $rows; SELECT bifang.flush('next$names'); DROP FOREIGN TABLE next$names;
		CREATE FOREIGN TABLE $name ($columns) SERVER lake $options; DELETE FROM bifang.iceberg_tables WHERE table_name = '$name'});
	return failure(($arrival =~ s/OLD/next$names/gxr =~ s/NEW/$name/gxr) . "; SET constraint_exclusion = on; SELECT count(*) FROM $name WHERE v < 0");
}

my %arrivals = (
	"an engine's CREATE TABLE" => [ 'is refused: ', q{WITH d AS (DELETE FROM bifang.iceberg_tables WHERE table_name = 'OLD' RETURNING *)
		INSERT INTO bifang.iceberg_tables SELECT catalog_name, table_namespace, 'NEW', metadata_location FROM d} ],
	"an engine's rename" => [ 'is refused: ', q{UPDATE bifang.iceberg_tables SET table_name = 'NEW' WHERE table_name = 'OLD'} ],
	'bifang.rename_table' => [ 'ERROR:  ', q{SELECT bifang.rename_table('lake', 'public', 'OLD', 'public', 'NEW')} ]);
for my $what (sort keys %arrivals)
{
	my ($how, $arrival) = @{ $arrivals{$what} };
	my @keyed = ('id int, v int', q{OPTIONS (primary_key 'id')});

	like(successor('id int, v int CHECK (v > 0)', q{}, '(1, -1)', $arrival), qr/\Q${how}\Ea\ row.*check\ constraint/x, "$what gets no row past a check");
	like(successor(@keyed, '(1, 1), (1, 2)', $arrival), qr/\Q${how}\Eduplicate\ key/x, 'nor past the key');
	is(successor(@keyed, '(1, 1), (2, 2)', $arrival), q{}, 'valid rows are read');
	like(failure("INSERT INTO waiting$names VALUES (2, 3)"), qr/duplicate\ key/x, 'and the key holds for them');
}
like(failure(q{CREATE FOREIGN TABLE lax (v int) SERVER lake; CREATE FOREIGN TABLE heir (v int CHECK (v > 0)) SERVER lake OPTIONS ("table" 'lax'); INSERT INTO lax VALUES (-1);
	SELECT bifang.flush('lax'); DROP FOREIGN TABLE lax; ALTER FOREIGN TABLE heir OPTIONS (SET read_only 'false'); TABLE heir}), qr/heir_v_check/x, 'a second name that becomes the writer has its rows checked');

# No writer checks the constraints of a second name, or of a past state.
sql(q{CREATE TABLE w (id int, v int, s text) USING bifang; INSERT INTO w VALUES (1, 1, '1'); CREATE TABLE ranges (LIKE w) PARTITION BY RANGE (v); CREATE TABLE positives (v int CHECK (v > 0));
	CREATE FOREIGN TABLE bounded PARTITION OF ranges FOR VALUES FROM (-5) TO (10) SERVER lake OPTIONS ("table" 'w');
	CREATE FOREIGN TABLE inheriting () INHERITS (positives) SERVER lake OPTIONS ("table" 'w');
	CREATE FOREIGN TABLE required (id int NOT NULL, v int NOT NULL) SERVER lake OPTIONS ("table" 'w');
	CREATE FOREIGN TABLE numbers (id int, s text CHECK (s::int > 0)) SERVER lake OPTIONS ("table" 'w'); GRANT SELECT (id) ON numbers TO partly});
is(sql('SELECT count(*) FROM ranges, positives, required, numbers'), 1, 'second names return rows that meet their constraints');
sql(q{INSERT INTO w VALUES (2, 60, 'secret'), (3, -1, '1'), (4, NULL, '1')});
my %broken = (ranges => 'partition constraint', positives => 'positives_v_check', required => 'column "v"', numbers => 'secret');
for my $where ('the log', 'a file')
{
	like(failure("SELECT count(*) FROM $_"), qr/\Q$broken{$_}\E/x, "a row in $where fails the queries of $_") for sort keys %broken;
	like(failure('SET ROLE partly; SELECT id FROM numbers'), qr/\A(?!.*secret).*could\ not\ check/sx, "a check's error shows no hidden value");
	sql(q{SELECT bifang.flush('w')});
}
my $then = sql('SELECT clock_timestamp()');
sql(qq{CREATE TABLE ages (LIKE w) PARTITION BY RANGE (v);
	CREATE FOREIGN TABLE aged PARTITION OF ages FOR VALUES FROM (0) TO (10) SERVER lake OPTIONS ("table" 'w', as_of_timestamp '$then')});
like(failure('TABLE ages'), qr/"aged"\ violates\ partition\ constraint/x, "so does a past state's row");
sql('DROP TABLE ages; DELETE FROM heir; CREATE DATABASE whole');
system_or_bail('pg_dump', '-f', $dump, '--exclude-table=waiting*', $node->connstr('postgres'));
is(($node->psql('whole', "\\o /dev/null\n\\i $dump\n\\o\nSELECT count(*) FROM public.w", on_error_stop => 0))[1], 4, 'such second names stop neither a dump nor its restore');
is(sql('DELETE FROM w WHERE id > 1; SELECT count(*) FROM ranges, positives, required, numbers'), 1, "the writer's DELETE repairs them");
sql(q{SELECT bifang.flush('w'); INSERT INTO w VALUES (5, NULL); ALTER TABLE w SET (managed = 'false', read_only = 'true'); ALTER TABLE required RESET (read_only)});
like(failure('TABLE required'), qr/column\ "v".*not-null/x, 'a new writer has the unflushed rows checked');
is(sql('DELETE FROM required WHERE v IS NULL; SELECT count(*) FROM required'), 1, 'and can repair them');
sql(q{CREATE FOREIGN TABLE loose (v int) SERVER lake; INSERT INTO loose VALUES (-1); DROP FOREIGN TABLE loose; CREATE FOREIGN TABLE turned (v int CHECK (v > 0)) SERVER lake});
like(failure(q{ALTER FOREIGN TABLE turned OPTIONS (SET "table" 'loose'); TABLE turned}), qr/turned_v_check/x, 'so has a table that turns to another lake table');
like(failure(q{CREATE FOREIGN TABLE nulls (v int) SERVER lake; INSERT INTO nulls VALUES (NULL); DROP FOREIGN TABLE nulls;
	CREATE FOREIGN TABLE nulls (v int NOT NULL) SERVER lake OPTIONS ("table" 'nulls'); TABLE nulls}), qr/not-null/x, 'and a new table with NOT NULL');

# Iceberg's times have six digits.
sql(q{CREATE DOMAIN second AS time(0); CREATE FOREIGN TABLE exact (t timestamp, a timestamptz[], d time) SERVER lake;
	CREATE FOREIGN TABLE rounded (t timestamp(0), a timestamptz(3)[], d second) SERVER lake OPTIONS (primary_key 't')});

sub timed { my ($row) = @_; return engine('rounded', "TRUNCATE exact; INSERT INTO exact VALUES $row", from => 'exact', operation => 'overwrite'); }

my %too_exact = (t => q{('2024-01-01 00:00:00.0001')}, a => q{('2024-01-01', '{"2024-01-01 00:00:00.0001"}')}, d => q{('2024-01-01', NULL, '00:00:00.5')});
like(timed($too_exact{$_}), qr/^400.*precision\ of\ column\ "$_"/x, "a time with more digits than column $_ is refused") for sort keys %too_exact;
is(timed(q{('2024-01-01 00:00:01', '{"2024-01-01 00:00:00.001", NULL}', '00:00:01'), ('2024-01-02', NULL, NULL)}), 200, 'rounded times are not');

# Strings of a table that an engine has defined.
sql(q{CREATE FOREIGN TABLE texts (id int, n text, j text, c text, a text[]) SERVER lake;
	INSERT INTO texts SELECT g, g, '{"a": 1}', 'ab ', '{1,2}' FROM generate_series(1, 5000) g;
	INSERT INTO texts VALUES (-1, '1e3', NULL, NULL, NULL), (-2, NULL, '{"a":1}', NULL, NULL), (-3, NULL, NULL, 'a', NULL), (-4, NULL, NULL, NULL, '{1,1e3}');
	SELECT bifang.flush('texts'); DROP FOREIGN TABLE texts; UPDATE bifang.iceberg_tables SET creator = 'postgres' WHERE table_name = 'texts';
	CREATE FOREIGN TABLE typed (id int, n numeric, j jsonb, c char(3), a numeric[]) SERVER lake OPTIONS ("table" 'texts');
	CREATE FOREIGN TABLE stored (id int, n text) SERVER lake OPTIONS ("table" 'texts')});
like(failure("UPDATE typed SET id = id WHERE id IN (7, 4000, -$_)"), qr/column\ "${\ (qw(n j c a))[$_ - 1] }"\ has\ another\ engine's\ string/x, "UPDATE does not respell string $_") for 1 .. 4;
like(failure('ALTER TABLE typed ALTER id TYPE text'), qr/another\ spelling/x, 'nor does a rewrite');
is(sql('UPDATE typed SET id = id + 1 WHERE id > 0; SELECT sum(id) FROM typed WHERE id > 0; SELECT n FROM stored WHERE id = -1'), "12507500\n1e3", 'other rows can be updated');
is(sql('UPDATE typed SET n = n WHERE id = -1; SELECT n FROM stored WHERE id = -1'), 1000, 'and so can a column that is assigned');

only('costly', '(1), (2), (3)');
engine('costly', 'INSERT INTO files VALUES (4)');
only('costly', '(1), (2), (3), (4)', operation => 'replace');
is(join(' ', slurp_file($node->logfile) =~ /LOG:\ \ checked\ as\ (\w+)/gx), 'app1 app1 app1 app0', 'the owner checks each row once, an append beside all writers, and no compaction');

sql('INSERT INTO files VALUES (10); SELECT FROM bifang.flush($$files$$)');
request('dropTable', 'part');
my $swap = encode_json({ source => { namespace => ['public'], name => 'files' }, destination => { namespace => ['public'], name => 'part' } });
like(sql("SELECT convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', 'renameTable', NULL, '$swap')"), qr/partition\ constraint/x, "a table that takes a partition's place is checked");

done_testing();
