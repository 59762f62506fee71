# Who may write the extension's tables with SQL: not pg_write_all_data, and a JDBC engine only within its own tables.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('catalog_writes', options => "warehouse '$dir/lake'", fsync => 'off', client_min_messages => 'warning', wal_level => 'logical', max_wal_senders => 2);

sub sql { my ($sql, $database) = @_; return $node->safe_psql($database // 'postgres', $sql); }

# The output of a new session of the role, or its SQLSTATE.
sub as
{
	my ($role, $sql) = @_;
	my (undef, $out, $err) = outcome($node, "\\set VERBOSITY sqlstate\n$sql", extra_params => [ '-U', $role ]);

	return $err =~ /ERROR:\s+(\w+)/x ? $1 : $out;
}

sql(qq{CREATE ROLE writer LOGIN IN ROLE pg_write_all_data, pg_read_all_data; CREATE ROLE friend LOGIN; CREATE ROLE engine LOGIN;
	GRANT CREATE ON SCHEMA public TO writer; GRANT SET ON PARAMETER session_replication_role TO writer; CREATE SEQUENCE ordinary;
	CREATE SERVER own FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/own'); GRANT USAGE ON FOREIGN SERVER own TO engine; CREATE SCHEMA e AUTHORIZATION engine;
	GRANT SELECT, INSERT, UPDATE, DELETE ON bifang.iceberg_tables, bifang.iceberg_namespace_properties TO engine;
	INSERT INTO t (i) VALUES (1); SELECT bifang.flush('t')});

# ---- pg_write_all_data

as(writer => q{CREATE VIEW over AS TABLE bifang.feed_statement; GRANT ALL ON over TO friend;
	CREATE TABLE ruled (i int); CREATE RULE r AS ON INSERT TO ruled DO ALSO DELETE FROM bifang.job; GRANT ALL ON ruled TO friend});
my @tables = split /\n/x, sql(q{SELECT oid::regclass FROM pg_class WHERE relnamespace = 'bifang'::regnamespace AND relkind = 'r'});
my @attempts = (
	[ writer => q{UPDATE bifang.feed_statement SET statement = 'x'} ], [ writer => q{UPDATE bifang.schema_mirror_table SET kept = 'x'} ],
	[ writer => q{INSERT INTO bifang.release VALUES ('0.1')} ], [ writer => "COPY bifang.mirror FROM stdin;\n\\." ], [ writer => 'TRUNCATE bifang.tail' ],
	[ writer => 'MERGE INTO bifang.job USING (SELECT) s ON true WHEN MATCHED THEN DELETE' ], [ writer => 'WITH d AS (DELETE FROM bifang.job RETURNING 1) TABLE d' ],
	[ writer => 'SET session_replication_role = replica; DELETE FROM bifang.job' ], [ writer => 'DELETE FROM bifang.dropped_tables' ],
	map { ([ $_ => q{UPDATE over SET statement = 'x'} ], [ $_ => 'INSERT INTO ruled VALUES (1)' ]) } qw(writer friend));

sub writes_are_refused
{
	my ($server) = @_;
	my (undef, undef, $said) = $node->psql('postgres', join(q{}, map { "DELETE FROM $_;" } @tables), on_error_stop => 0, extra_params => [qw(-U writer)]);

	is(scalar(() = $said =~ /permission\ denied\ to\ write/gx), scalar @tables, "$server: no table can be emptied");
	is(as(@{$_}), '42501', "$server: @{$_}" =~ s/\n.*//srx) for @attempts;
	return;
}
writes_are_refused('preloaded');
sql('ALTER TABLE bifang.job DISABLE TRIGGER ALL');
is(as(writer => 'DELETE FROM bifang.job'), '42501', 'the library needs no trigger for it');
sql('ALTER TABLE bifang.job ENABLE ALWAYS TRIGGER guard_grant; GRANT DELETE ON bifang.warning TO writer');
is(as(writer => 'DELETE FROM bifang.warning; INSERT INTO t (i) VALUES (2); SELECT count(*) FROM t'), 2, 'a grant counts, and lake tables can be written');
is(as(writer => q{UPDATE bifang.warning SET hint = ''}), '42501', 'but only for its own command');
sql('REVOKE ALL ON bifang.warning FROM writer');

my $set = q{setval('bifang.change_id_seq', 1)};
is(as(writer => $_), '42501', $_) for "SELECT $set", "SELECT * FROM $set", q{SELECT setval(oid, 1, false) FROM pg_class WHERE relname = 'ledger_id_seq'},
	"DO \$\$ DECLARE n bigint := $set; BEGIN END \$\$", "PREPARE p (bigint) AS SELECT \$1; EXECUTE p($set)", "CREATE TABLE c (i int CHECK ($set > 0)); INSERT INTO c VALUES (1)",
	q{CREATE OPERATOR ### (FUNCTION = setval, LEFTARG = regclass, RIGHTARG = bigint); SELECT 'bifang.job_id_seq'::regclass ### 1},
	q{SELECT bifang.set_sequence('setval(regclass,bigint)', 'bifang.job_id_seq', 1, true)};
is(as(writer => q{SELECT setval('ordinary', 7), nextval('ordinary'); SELECT * FROM setval('ordinary', 3, false); SELECT nextval('ordinary')}), "7|8\n3\n3", 'other sequences can be set');

SKIP:
{
	skip 'only superusers subscribe', 1 if sql('SHOW server_version_num') < 160_000;
	sql(q{CREATE DATABASE source; GRANT pg_create_subscription TO writer; GRANT CREATE ON DATABASE postgres TO writer});
	sql(q{CREATE SCHEMA bifang; CREATE TABLE bifang.created_table (table_id bigint PRIMARY KEY); CREATE PUBLICATION p FOR ALL TABLES}, 'source');
	sql(q{SELECT pg_create_logical_replication_slot('s', 'pgoutput')}, 'source');
	sql(qq{CREATE SUBSCRIPTION s CONNECTION 'host=${\ $node->host } port=${\ $node->port } dbname=source user=postgres' PUBLICATION p
		WITH (create_slot = off, copy_data = off, run_as_owner = on, password_required = off, disable_on_error = on, enabled = off);
		ALTER SUBSCRIPTION s OWNER TO writer; ALTER SUBSCRIPTION s ENABLE});
	sql('INSERT INTO bifang.created_table VALUES (99)', 'source');
	$node->poll_query_until('postgres', 'SELECT NOT subenabled OR EXISTS (SELECT FROM bifang.created_table WHERE table_id = 99) FROM pg_subscription');
	like(slurp_file($node->logfile), qr/denied\ to\ write\ to\ "bifang.created_table"\n.*\n.*\n.*remote\ data/x, 'nor can a subscription write');
}

# ---- a JDBC engine

as(engine => 'CREATE FOREIGN TABLE e.mine (i int) SERVER own');
sql(q{CREATE FOREIGN TABLE dropped (i int) SERVER lake OPTIONS (managed 'true')});
my %location = map { $_ => sql("SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = '$_'") } qw(t p dropped mine);
sql('DROP FOREIGN TABLE dropped');
symlink "$dir/lake/public/t", "$dir/link" or die "symlink: $!\n";

sub insert { my ($name, $location) = @_; return "INSERT INTO bifang.iceberg_tables VALUES ('own', 'e', '$name', '$location');"; }
sub update { my ($name, $assignment) = @_; return "UPDATE bifang.iceberg_tables SET $assignment WHERE table_name = '$name';"; }

# Writes the metadata of a new table into the directory, as an engine does.
sub new_table
{
	my ($directory, $digit) = @_;
	my $file = "$directory/metadata/00000-$digit.metadata.json";

	system_or_bail('mkdir', '-p', "$directory/metadata");
	append_to_file($file, qq({"format-version": 2, "table-uuid": "${\ ($digit x 8) }-0000-4000-8000-000000000000", "location": "$directory", "last-sequence-number": 0,
		"last-updated-ms": 1, "last-column-id": 1, "current-schema-id": 0, "default-spec-id": 0, "last-partition-id": 999, "default-sort-order-id": 0,
		"schemas": [{"type": "struct", "schema-id": 0, "fields": [{"id": 1, "name": "i", "required": false, "type": "int"}]}],
		"partition-specs": [{"spec-id": 0, "fields": []}], "sort-orders": [{"order-id": 0, "fields": []}]}));
	return $file;
}

sql(q{INSERT INTO bifang.iceberg_tables VALUES ('lake', 'public', 'theirs', '} . ($location{theirs} = new_table("$dir/lake/public/theirs", 1)) . q{')});
my $fresh = new_table("$dir/own/e/fresh", 2);
my %thefts = (
	(map { ("a copy of the row of $_" => insert(x => $location{$_})) } qw(t theirs dropped)),
	'a link to the directory' => insert(x => $location{t} =~ s{.*/public/t}{$dir/link}rx),
	'a file that is still to come' => insert(x => "$dir/lake/public/t/metadata/v9.metadata.json"),
	(map { ("a copy of the deleted row of $_" => "DELETE FROM bifang.iceberg_tables WHERE table_name = '$_';" . insert(x => $location{$_})) } qw(p theirs)),
	'a row that is pointed away first' => update(theirs => "metadata_location = '$fresh'") . insert(x => $location{theirs}),
	'a row that is made a view first' => update(theirs => q{iceberg_type = 'VIEW'}) . insert(x => $location{theirs}),
	'a row that is given no type first' => update(theirs => q{iceberg_type = ''}) . insert(x => $location{theirs}),
	'a row that is given no uuid first' => update(theirs => q{table_uuid = ''}) . insert(x => $location{theirs}),
	'a row that is pointed nowhere first' => update(theirs => q{metadata_location = metadata_location || 'x'}) . insert(x => $location{theirs}),
	'a view that is made a table' => "INSERT INTO bifang.iceberg_tables VALUES ('own', 'e', 'x', '$location{t}', NULL, 'VIEW');" . update(x => q{iceberg_type = 'TABLE'}),
	'its own row, pointed there' => insert(x => $fresh) . update(x => "metadata_location = '$location{t}'"),
	'a move into its catalog' => update(t => q{catalog_name = 'own'}),
	'another number' => update(mine => 'table_id = 99'),
	'another uuid' => update(mine => 'table_uuid = NULL'),
	'a creator' => update(t => q{creator = 'engine'}),
	"a dropped table's number" => "INSERT INTO bifang.iceberg_tables VALUES ('own', 'e', 'x', '$fresh', NULL, NULL, 4);",
	map { ("the property $_" => "INSERT INTO bifang.iceberg_namespace_properties VALUES ('own', 'public', '$_', 'engine');") } qw(bifang.automatic-schema bifang.creator));
is(as(engine => "BEGIN; $thefts{$_}"), '42501', "an engine gets no table by $_") for sort keys %thefts;
is(as(engine => insert(fresh => $fresh) . update(fresh => q{table_name = 'old'}) . insert(fresh => new_table("$dir/own/e/fresh", 3))
	. q{DELETE FROM bifang.iceberg_tables WHERE table_name = 'fresh';} . insert(fresh => new_table("$dir/own/e/fresh", 4))
	. insert(again => new_table("$dir/lake/public/dropped", 5)) . q{INSERT INTO bifang.iceberg_namespace_properties VALUES ('own', 'e', 'exists', 'true')}),
	q{}, 'it creates, renames and drops tables, also in directories that were in use');
is(as(engine => update(t => "metadata_location = '$location{t}'")), q{}, 'and commits');

# ---- without preloading, each attempt is the first statement of its session

$node->append_conf('postgresql.conf', q{shared_preload_libraries = ''});
$node->restart;
writes_are_refused('not preloaded');

done_testing();
