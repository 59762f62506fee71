# The rows of an engine's commit are checked against partition bounds, the key and the constraints.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('row_checks', fsync => 'off', autovacuum => 'off', client_min_messages => 'error', options => "worker 'off'");

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub alert { my ($table) = @_; return sql("SELECT concat_ws(': ', alert, problem) FROM bifang.lag WHERE table_name = '$table'"); }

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

	sql("$statement; SELECT FROM bifang.flush('files')");
	my ($from, $to) = (metadata('files'), metadata($table));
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
	CREATE FOREIGN TABLE strict (id int CHECK (id < 100), v positive, s varchar(2)) SERVER lake OPTIONS (primary_key 'id', check_commits 'true');
	CREATE FOREIGN TABLE lenient (id int, v int CONSTRAINT small CHECK (v < 10), s text) SERVER lake OPTIONS (primary_key 'id');
	CREATE FOREIGN TABLE costly (id int CHECK (counted()), v int, s text) SERVER lake;
	SET bifang.create_on_ddl = off; ALTER TABLE strict ALTER s SET NOT NULL});

like(only('part', '(1), (10)'), qr/^400.*partition\ constraint/x, 'a row outside the bounds is refused');
is(only('part', '(1), (9)'), 200, 'rows within them are not');
is(only('part', '(NULL)', branch => 'audit'), 200, 'a branch takes any row');
like(commit('part', branch('main')), qr/^400.*partition\ constraint/x, 'but its fast-forward is checked');

sql(q{SET ROLE app; INSERT INTO strict VALUES (50, 1, '')});
my %refused = (q{(100, 1, '')} => 'strict_id_check', q{(1, 0, '')} => 'positive', q{(1, 1, 'long')} => '"s"', '(1, 1, NULL)' => 'not-null',
	q{(1, 1, ''), (1, 2, '')} => '(id)=(1)', q{(50, 1, '')} => '(id)=(50)', q{(NULL, 1, '')} => 'refused');
like(only('strict', $_), qr/^400.*\Q$refused{$_}\E/x, "check_commits refuses $_") for sort keys %refused;
is(only('strict', q{(1, 1, ''), (2, 1, '')}), 200, 'and takes valid rows');
is(engine('strict', 'UPDATE files SET v = 2 WHERE id = 1', operation => 'overwrite'), 200, 'an update is no duplicate');
like(engine('strict', q{INSERT INTO files VALUES (2, 1, '')}), qr/^400.*duplicate/x, "an older file's key is one");
sql(q{SET ROLE app; DELETE FROM strict WHERE id = 2; BEGIN; INSERT INTO strict VALUES (4, 1, ''); PREPARE TRANSACTION 'writer'});
is(engine('strict', q{INSERT INTO files VALUES (3, 1, '')}), 200, 'an unflushed delete frees it, and an open writer is no obstacle');
like(engine('strict', q{INSERT INTO files VALUES (4, 1, '')}), qr/^409/x, "that writer's key is a conflict");
sql(q{ROLLBACK PREPARED 'writer'});
is(alert('strict'), '', 'refused commits leave no alert');

is(only('lenient', '(1, 1), (2, 10), (3, 11)'), 200, 'without the option, a violation is accepted');
like(alert('lenient'), qr/^violated.*"small"/x, 'and raises an alert');
like(sql(q{SET ROLE monitor; SELECT alert, problem FROM bifang.lag WHERE table_name = 'lenient'}), qr/^violated[|][(]hidden/x, 'whose text a monitor does not see');
engine('lenient', 'DELETE FROM files WHERE id = 3', operation => 'delete');
like(alert('lenient'), qr/^violated/x, 'it lasts while a row is left');
my $dump = $node->basedir . '/dump.sql';
system_or_bail('env', 'PGOPTIONS=-c bifang.dump_rows=off', 'pg_dump', '-f', $dump, $node->connstr('postgres'));
sql('CREATE DATABASE copy');
is($node->safe_psql('copy', "\\o /dev/null\n\\i $dump\n\\o\nSELECT alert FROM bifang.lag WHERE table_name = 'lenient'"), 'violated', 'also in a restored dump');
sql('UPDATE lenient SET v = 2 WHERE id = 2');
is(alert('lenient') . sql('TABLE bifang.suspect_commit'), '', 'and then ends');
sql(q{BEGIN; INSERT INTO lenient VALUES (4, 1); PREPARE TRANSACTION 'writer'});
is(engine('lenient', 'INSERT INTO files VALUES (4, 2)') . alert('lenient'), 200, "an open writer's key is no violation");
sql(q{COMMIT PREPARED 'writer'; SELECT FROM bifang.flush('lenient'); SELECT FROM bifang.optimize('lenient', rewrite => 'all')});
like(alert('lenient'), qr/^violated.*[(]id[)]=[(]4[)]/x, 'until it commits; the alert outlives a compaction');
sql('DELETE FROM lenient WHERE id = 4 AND v = 1');
is(alert('lenient'), '', 'and ends with either row');

only('costly', '(1), (2), (3)');
engine('costly', 'INSERT INTO files VALUES (4)');
only('costly', '(1), (2), (3), (4)', operation => 'replace');
is(join(' ', slurp_file($node->logfile) =~ /LOG:\ \ checked\ as\ (\w+)/gx), 'app1 app1 app1 app0', 'the owner checks each row once, an append beside all writers, and no compaction');

sql('INSERT INTO files VALUES (10); SELECT FROM bifang.flush($$files$$)');
request('dropTable', 'part');
my $swap = encode_json({ source => { namespace => ['public'], name => 'files' }, destination => { namespace => ['public'], name => 'part' } });
like(sql("SELECT convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', 'renameTable', NULL, '$swap')"), qr/partition\ constraint/x, "a table that takes a partition's place is checked");

done_testing();
