# A request on a namespace or a table is the SQL statement.
use strict;
use warnings;
use File::Find;
use JSON::PP;
use Lake;
use PostgreSQL::Test::Utils;
use Test::More;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('statements', options => "warehouse '$warehouse'", fsync => 'off', client_min_messages => 'error');
my $role = 'engine';

sub sql { return $node->safe_psql('postgres', $_[0]) }
sub failure { return ($node->psql('postgres', $_[0]))[2] }
sub tables { return sql("SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class WHERE relnamespace = '$_[0]'::regnamespace AND relkind = 'f'") }

# Returns the answer, with the status in it.
sub ask
{
	my ($operation, @arguments) = @_;
	my ($parameters, $body) = map { encode_json($_ // {}) } @arguments[ 0, 1 ];
	my ($status, $answer) = split /[|]/x, sql("SET ROLE $role; SELECT status, convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', '$operation', '$parameters', '$body')"), 2;

	return { status => $status, %{ decode_json($answer || '{}') } };
}

sub must
{
	my $answer = ask(@_);

	die "$_[0]: $answer->{error}{message}\n" if $answer->{status} >= 300;
	return $answer;
}

sub at
{
	my ($name, $key) = @_;
	my @levels = split /[.]/x, $name;

	return { $key // 'table' => pop @levels, namespace => \@levels };
}

# The columns are integers. A name that ends with ! is an identifier field.
sub schema
{
	my ($columns) = @_;
	my $id = 0;
	my @fields = map { { id => ++$id, name => s/!//rx, type => 'int', required => /!/x ? JSON::PP::true : JSON::PP::false } } split q{ }, $columns;

	return { type => 'struct', fields => \@fields, 'identifier-field-ids' => [ map { $_->{id} } grep { $_->{required} } @fields ] };
}

sub create { return must(createTable => at(shift), { schema => schema(shift), @_ }) }

sub alter
{
	return must(updateTable => at($_[0]),
		{ requirements => [], updates => [ { action => 'add-schema', schema => schema($_[1]) }, { action => 'set-current-schema', 'schema-id' => -1 } ] });
}

sub drop { return must(dropTable => { %{ at($_[0]) }, purgeRequested => $_[1] ? \1 : \0 }) }
sub move { return must(renameTable => {}, { source => at($_[0], 'name'), destination => at($_[1], 'name') }) }

sub fill { return sql("INSERT INTO $_[0] VALUES ($_[1]); SELECT bifang.flush('$_[0]')") }

# Commits a row as an engine does, in the lake table's own order of columns. Its file is that of a scratch table.
my $n_scratch = 0;

sub append
{
	my ($name, $row) = @_;
	my $scratch = 'scratch.t' . ++$n_scratch;
	my $target = must(loadTable => at($name))->{metadata};

	must(createTable => at($scratch), { schema => $target->{schemas}[0] });
	fill($scratch, $row);
	my $snapshot = must(loadTable => at($scratch))->{metadata}{snapshots}[-1];
	@{$snapshot}{qw(summary parent-snapshot-id)} = ({ operation => 'append' }, $target->{'current-snapshot-id'});
	return must(updateTable => at($name), { requirements => [], updates => [ { action => 'add-snapshot', snapshot => $snapshot },
		{ action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $snapshot->{'snapshot-id'} } ] });
}

sub files_in
{
	my @files;

	find(sub { push @files, $File::Find::name if -f }, grep { -d } $_[0] =~ s{\Afile://}{}rx);
	return @files;
}

sub sweep
{
	return $node->poll_query_until('postgres', q{SET bifang.garbage_grace = 0; DO 'BEGIN PERFORM bifang.remove_garbage(); END';
		SELECT NOT EXISTS (TABLE bifang.dropped_table) AND NOT EXISTS (SELECT FROM bifang.garbage WHERE reason = 'table dropped')}, "SET\nDO\nt");
}

sql(q{CREATE ROLE engine IN ROLE pg_read_server_files; CREATE ROLE admin; CREATE ROLE stranger; CREATE ROLE reader; CREATE ROLE guest;
	GRANT USAGE ON FOREIGN SERVER lake TO engine, admin, stranger; GRANT CREATE ON DATABASE postgres TO engine, admin, guest;
	ALTER DEFAULT PRIVILEGES FOR ROLE engine GRANT USAGE ON SCHEMAS TO PUBLIC; ALTER DEFAULT PRIVILEGES FOR ROLE engine GRANT SELECT ON TABLES TO reader;
	CREATE SCHEMA bare AUTHORIZATION engine; CREATE SCHEMA closed; CREATE SCHEMA given AUTHORIZATION stranger});

# Namespaces
must(createNamespace => {}, { namespace => $_ }) for ['m'], ['old'], [qw(m nested)];
is(join(q{ }, map { @{$_} } @{ must('listNamespaces')->{namespaces} }), 'bare m old public', 'the schemas that the role may use are namespaces');
is(sql(q{SELECT nspowner::regrole FROM pg_namespace WHERE nspname LIKE 'm%'}), 'engine', 'a new namespace is a schema');
is_deeply([ keys %{ must(loadNamespaceMetadata => { namespace => ['m'] })->{properties} } ], ['location'], 'without further properties');

# Create, rename and drop
must(createNamespace => {}, { namespace => ['scratch'] });
my $made = create('m.a', 'id! v');
is(sql('INSERT INTO m.a VALUES (1, 2); SET ROLE reader; TABLE m.a'), '1|2', 'a new table has default privileges');
like(failure('INSERT INTO m.a VALUES (1, 3)'), qr/duplicate[ ]key/x, 'and its key');
ok($made->{metadata}{properties}{'bifang.origin'}, 'and maintenance');
move('m.a', 'bare.b');
is(tables('m') . sql('TABLE bare.b'), '1|2', 'a rename moves the SQL table');
sql(q{ALTER TABLE bare.b RENAME TO c; ALTER TABLE bare.c SET SCHEMA m; SELECT bifang.rename_table('lake', 'm', 'c', 'm', 'd')});
is(tables('m') . ask(tableExists => at('m.d'))->{status}, 'd204', 'the names agree after renames in SQL');
drop('m.d');
is(tables('m'), q{}, 'a drop drops the SQL table');
is(sql(q{SELECT FROM bifang.undrop_table('lake', 'm', 'd'); IMPORT FOREIGN SCHEMA m FROM SERVER lake INTO closed; TABLE closed.d}), '1|2', 'and can be undone');
sql('CREATE TABLE bare.heap ()');
create($_, 'id') for 'bare.heap', 'm.nested.a', 'public.a', 'm.' . 'x' x 64;
is(tables('m') . tables('bare') . tables('public'), 'p t', 'where SQL cannot have the table, the lake table is created alone');
drop('bare.heap');
sql('DROP TABLE bare.heap');
must(dropNamespace => { namespace => ['bare'] });
is(sql(q{SELECT to_regnamespace('bare')}), q{}, 'a dropped namespace is no schema');
$role = 'stranger';
create('given.a', 'id');
drop('given.a');
must(dropNamespace => { namespace => ['given'] });
must(createNamespace => {}, { namespace => ['given'] });
create('given.a', 'id');
is(tables('given'), 'a', 'a schema stays if the role could not create it again');
drop('given.a');
$role = 'engine';

# Identifier fields
create('m.i', 'a! b! c!');
alter('m.i', 'a! b!');
like(failure('INSERT INTO m.i VALUES (1, 1), (1, 1)'), qr/duplicate[ ]key/x, 'an engine drops an identifier field, and the others stay the key');
sql(q{COMMENT ON COLUMN m.i.a IS 'kept'});
my $stripped = { %{ schema('a! b! c') }, 'identifier-field-ids' => [] };
$stripped->{fields}[2]{id} = 4;
my $completed = must(updateTable => { %{ at('m.i') }, bareSchemas => \1 },
	{ requirements => [], updates => [ { action => 'add-schema', schema => $stripped }, { action => 'set-current-schema', 'schema-id' => -1 } ] })->{metadata}{schemas}[-1];
is_deeply([ $completed->{'identifier-field-ids'}, $completed->{fields}[0]{doc} ], [ [ 1, 2 ], 'kept' ], "DuckDB's ALTER TABLE keeps the key and the comments");
alter('m.i', 'a b');
is(failure('INSERT INTO m.i VALUES (1, 1), (1, 1)'), q{}, 'the key ends with the identifier fields');
drop('m.i');

# Scripts that declare the tables
create("old.$_", 'id v') for qw(a b);
sql('INSERT INTO old.a VALUES (1, 2); GRANT CREATE ON SCHEMA old TO admin');
my $objects = q{SELECT nspowner, nspacl, c.oid, relowner, relacl FROM pg_namespace n, pg_class c WHERE nspname = 'old' AND relnamespace = n.oid ORDER BY 3};
my $before = sql($objects);
for my $who (qw(admin engine postgres))
{
	like(failure("SET ROLE $who; $_"), qr/already[ ]exists/x, "$who: $_") for 'CREATE SCHEMA old', 'CREATE FOREIGN TABLE old.a (id int, v int) SERVER lake';
}
isnt(failure("SET ROLE $_; IMPORT FOREIGN SCHEMA old FROM SERVER lake INTO old"), q{}, "$_ imports no table over an engine's") for qw(engine postgres);
failure("SET ROLE admin; $_") for 'CREATE SCHEMA IF NOT EXISTS old', 'IMPORT FOREIGN SCHEMA old FROM SERVER lake INTO old';
like(failure('SET ROLE admin; DROP FOREIGN TABLE IF EXISTS old.a'), qr/must[ ]be[ ]owner/x, "a role does not drop an engine's table");
is(sql($objects), $before, 'and nothing changes');
is(sql(q{SET ROLE engine; DROP FOREIGN TABLE old.a; IMPORT FOREIGN SCHEMA old LIMIT TO (a) FROM SERVER lake INTO old; GRANT SELECT ON old.a TO guest;
	SET ROLE reader; TABLE old.a}), '1|2', 'after DROP FOREIGN TABLE, the owner declares the table itself');
sql('CREATE VIEW on_a AS TABLE old.a');
drop('old.a');
create('old.a', 'v id');
append('old.a', '4, 3');
is(sql('TABLE on_a; SET ROLE guest; TABLE old.a'), "3|4\n3|4", 'an imported table keeps its grants and views through a drop and create');
create('old.e', 'id');
is(sql('INSERT INTO old.e VALUES (5); DROP SCHEMA old CASCADE; CREATE SCHEMA old; IMPORT FOREIGN SCHEMA old FROM SERVER lake INTO old; TABLE old.e') . tables('old'),
	'5a b e', 'DROP SCHEMA keeps the rows of an automatic table');

sql('GRANT ALL ON SCHEMA old TO engine, admin');

# Drop and create
sql(q{SET ROLE engine; CREATE FOREIGN TABLE m.k (id int, v int) SERVER lake OPTIONS (managed 'true', primary_key 'id'); GRANT SELECT ON m.k TO guest;
	RESET ROLE; CREATE VIEW on_k AS SELECT v FROM m.k});
drop('m.k');
create('m.k', 'w v id');
append('m.k', '3, 2, 1');
is(sql('TABLE on_k; TABLE m.k'), "2\n1|2|3", 'a table below a view gets the new rows and columns');
like(failure('INSERT INTO m.k VALUES (1)'), qr/duplicate[ ]key/x, 'and keeps its key');
drop('m.k');
like(ask(createTable => at('m.k'), { schema => schema('v') })->{error}{message}, qr/cannot[ ]have[ ]the[ ]primary[ ]key[ ][(]id[)]/x, 'a successor without its column is refused');
sql('ALTER TABLE m.k OPTIONS (DROP primary_key)');
create('m.k', 'v');
sql('DROP VIEW on_k');
drop('m.k');
create('m.k', 'id');
is(sql('SET ROLE guest; SELECT count(*) FROM m.k'), 0, 'grants outlast a drop and create');
sql(q{DROP TABLE m.k});
is(ask(tableExists => at('m.k'))->{status}, 404, 'DROP TABLE drops the lake table of an automatic table');

sql(q{SET ROLE engine; CREATE TABLE m.u (id bigint PRIMARY KEY, j jsonb) USING bifang});
for my $run (1, 2)
{
	drop('m.u');
	create('m.u', 'j id');
	like(failure('INSERT INTO m.u VALUES (1, 1), (2, 1)'), qr/duplicate[ ]key/x, "the key of a table without a view outlasts run $run");
}
drop('m.u');
create('m.u', 'j');
is(failure('INSERT INTO m.u VALUES (1), (1)'), q{}, "but it ends with its column");
for my $columns ('j!', 'j') { drop('m.u'); create('m.u', $columns) }
is(failure('INSERT INTO m.u VALUES (1), (1)'), q{}, "an engine's own key ends with its table");
drop('m.u');
create('m.u', 'j!');
sql('CREATE VIEW on_u AS TABLE m.u');
drop('m.u');
create('m.u', 'j');
is(failure('INSERT INTO m.u VALUES (1), (1); DROP VIEW on_u'), q{}, 'also below a view');
drop('m.u');

create('m.s', 'a b');
sql('CREATE VIEW on_s AS TABLE m.s');
drop('m.s');
create('m.s', 'a c');
append('m.s', '1, 2');
like(failure('TABLE on_s'), qr/column[ ]"b"/x, 'a view that needs a lost column fails');
is(sql('SET ROLE reader; SELECT a, c FROM m.s'), '1|2', 'the other columns follow');
like(sql(q{SELECT warnings FROM bifang.lag WHERE foreign_table = 'm.s'::regclass}), qr/cannot[ ]drop[ ]column[ ]b/x, 'with a warning');
drop('m.s');
my $retyped = schema('a b c d');
$retyped->{fields}[0]{type} = 'string';
must(createTable => at('m.s'), { schema => $retyped });
is(sql('SET ROLE reader; SELECT count(d) FROM m.s'), 0, 'so they do beside a column whose type the view keeps');
like(eval { append('m.s', q{'x', 2, 3, 4}); 1 } // $@, qr/refused.*cannot[ ]be[ ]read[ ]as[ ]integer/x, 'rows that this type cannot show are refused');
sql('DROP VIEW on_s; CREATE VIEW on_s AS SELECT a FROM m.s');
drop('m.s');
create('m.s', 'a c');
is(sql('INSERT INTO m.s VALUES (1, 2) RETURNING c; DROP VIEW on_s'), 2, 'once the view is corrected, the next run brings the columns');
drop('m.s');

# dbt's swap
for my $run (1 .. 4)
{
	create('m.tmp', $run % 2 ? "id v c$run" : "v id c$run");
	sql("INSERT INTO m.tmp (id, v, c$run) VALUES (0, $run, $run)");
	move('m.rev', 'm.backup') if $run > 1;
	move('m.tmp', 'm.rev');
	sql(q{GRANT SELECT ON m.rev TO guest; CREATE FOREIGN TABLE rev (id int, v int) SERVER lake OPTIONS (namespace 'm', "table" 'rev')}) if $run == 1;
	next if $run == 1;
	sql('CREATE VIEW on_rev AS SELECT v FROM m.rev') if $run == 2;
	is(sql("SELECT v + 1 FROM m.backup; TABLE on_rev; TABLE rev; SET ROLE guest; SELECT c$run FROM m.rev"), "$run\n$run\n0|$run\n$run", "all names show run $run");
	drop('m.backup');
}
is(tables('m'), 'rev', 'and no other table stays');
move('m.rev', 'm.archive');
sql('GRANT CREATE ON SCHEMA m TO stranger');
$role = 'stranger';
create('m.rev', 'id v');
is(sql('TABLE on_rev; TABLE rev'), "4\n0|4", 'another role does not get its table below the view');
is(ask(updateTable => at('old.e'), { requirements => [], updates => [] })->{status}, 403, 'nor may it write');
create('given.b', 'id');
$role = 'admin';
is(ask(updateTable => at('given.b'), { requirements => [], updates => [] })->{status}, 403, 'USAGE on the server does not write a table');
$role = 'engine';
move('m.archive', 'm.kept');
sql('CREATE VIEW on_kept AS SELECT v FROM m.kept');
create('m.archive', 'id v');
is(sql('TABLE on_kept'), 4, 'a view on the new name keeps the renamed table');

create('m.imported', 'id');
sql('SET ROLE engine; DROP FOREIGN TABLE m.imported; IMPORT FOREIGN SCHEMA m LIMIT TO (imported) FROM SERVER lake INTO m');
create('m.tmp', 'id');
move('m.imported', 'm.backup');
move('m.tmp', 'm.imported');
drop('m.backup');
unlike(tables('m'), qr/tmp|backup/x, 'a swap below an imported table leaves no other table');

sub swap
{
	my ($name, $columns, $row) = @_;

	create('m.tmp', $columns);
	fill('m.tmp', $row);
	move($name, 'm.backup');
	move('m.tmp', $name);
	return drop('m.backup');
}

sql(q{SET ROLE engine; CREATE FOREIGN TABLE m.declared (id text CHECK (id ~ 'a'), v bool DEFAULT false) SERVER lake OPTIONS (managed 'true')});
swap('m.declared', 'id v z', '1, 2, 3');
is(($node->psql('postgres', 'TABLE m.declared'))[1], '1|2|3', 'a column of another type gives up its check and its default');

sql('GRANT SELECT ON m.declared TO guest');
swap('m.declared', 'id', 1);
sql('REVOKE SELECT ON m.declared FROM guest');
swap('m.declared', 'id', 2);
is(sql(q{SELECT has_table_privilege('guest', 'm.declared', 'SELECT')}), 'f', "the last run's backup does not undo a REVOKE");

create('m.box', 'id xmin');
sql('CREATE VIEW on_box AS TABLE m.box');
swap('m.box', 'id xmin z', '1, 2, 3');
is(($node->psql('postgres', 'TABLE on_box; TABLE m.box'))[1], "1|2\n1|2|3", 'a column that could not have its name follows a swap');

create('m.events', 'id');
move('m.events', 'm.events_old');
sql('ALTER TABLE m.events_old ADD CHECK (id < 0)');
create('m.tmp', 'id');
move('m.tmp', 'm.events');
is(sql(q{SELECT conrelid::regclass FROM pg_constraint WHERE conname ~ '^events'}), 'm.events_old', 'what a table gets under its new name stays with it');

create('m.opened', 'id');
sql('CREATE VIEW on_opened AS TABLE m.opened');
move('m.opened', 'm.opened_old');
sql('GRANT SELECT ON m.opened_old TO guest');
create('m.tmp', 'id');
move('m.tmp', 'm.opened');
is(sql(q{SELECT has_table_privilege('guest', 'm.opened', 'SELECT')}), 'f', 'and so does a grant');
like(sql(q{SELECT warnings FROM bifang.lag WHERE table_name = 'opened_old'}), qr/views.*do[ ]not[ ]return/x, 'with a warning of its views');

create('m.granted', 'id v');
sql('GRANT SELECT (id, v) ON m.granted TO guest');
drop('m.granted');
create('m.granted', 'id');
is(sql(q{SELECT has_column_privilege('guest', 'm.granted', 'id', 'SELECT')}), 't', 'the grants on columns outlast a drop and create');
sql('DROP VIEW on_box, on_opened; DROP FOREIGN TABLE m.declared, m.box, m.events, m.events_old, m.opened, m.opened_old, m.granted');
sweep();

# The backup's name is too long for SQL.
my $long = 'm.' . 'y' x 55;
create($long, 'id');
sql("GRANT SELECT ON $long TO guest; SELECT bifang.set_primary_key('$long', 'id')");
create('m.tmp', 'id');
sql('INSERT INTO m.tmp VALUES (1)');
move($long, "${long}__dbt_backup");
move('m.tmp', $long);
drop("${long}__dbt_backup");
is(sql("SET ROLE guest; TABLE $long"), 1, 'a table that cannot follow the first rename keeps its grants');
like(failure("INSERT INTO $long VALUES (1)"), qr/duplicate[ ]key/x, 'and its key');

create('m.guarded', 'v');
sql('ALTER TABLE m.guarded ADD CHECK (v > 0)');
move('m.guarded', 'm.backup');
for my $run ([ -1, 400 ], [ -2, 400 ], [ 3, 204 ])
{
	ask(dropTable => at($_)) for 'm.tmp', $run->[0] == -2 ? 'm.backup' : ();
	create('m.tmp', 'v');
	fill('m.tmp', $run->[0]);
	is(ask(renameTable => {}, { source => at('m.tmp', 'name'), destination => at('m.guarded', 'name') })->{status}, $run->[1], "a check judges the run with $run->[0]");
}
sql(q{SELECT FROM bifang.create_consumer('m.guarded', 'rollup', existing_rows => false)});
create('m.tmp', 'v');
move('m.guarded', 'm.backup');
move('m.tmp', 'm.guarded');
drop('m.backup');
is(sql(q{SELECT alert FROM bifang.consumers WHERE foreign_table = 'm.guarded'::regclass}), 'lost', 'a swap tells that it has ended the consumers');
drop('m.guarded');
create('m.guarded', 'v');
like(failure('INSERT INTO m.guarded VALUES (0)'), qr/check[ ]constraint/x, 'and outlasts a drop and create');

create('m.month', 'id');
sql('CREATE TABLE months (id int) PARTITION BY LIST (id); ALTER TABLE months ATTACH PARTITION m.month FOR VALUES IN (1); INSERT INTO months VALUES (1)');
move('m.month', 'm.january');
create('m.month', 'id');
is(sql('INSERT INTO m.month VALUES (2); TABLE months'), 1, 'a renamed partition keeps its rows beside a new table of its old name');

sql('CREATE FOREIGN TABLE m.brief (id int) SERVER lake');
my $brief = sql(q{SELECT 'm.brief'::regclass::oid});
sql('DROP FOREIGN TABLE m.brief');
is(failure("SELECT FROM bifang.lag_row($brief) FULL JOIN bifang.lag_danger($brief) ON true"), q{}, 'bifang.lag passes over a table that is dropped while it runs');

# Register
create('m.r', 'id');
my $empty = must(loadTable => at('m.r'))->{'metadata-location'};
must(updateTable => at('m.r'), { requirements => [], updates => [ { action => 'set-properties', updates => { k => 'v' } } ] });
is(ask(registerTable => at('m.r'), { 'metadata-location' => $empty })->{status}, 409, 'register does not overwrite unasked');
is(must(registerTable => at('m.r'), { 'metadata-location' => $empty, overwrite => \1 })->{'metadata-location'}, $empty, 'but with overwrite');
fill('m.r', 7);
my $filled = must(loadTable => at('m.r'))->{'metadata-location'};
drop('m.r');
must(registerTable => at('m.r2'), { 'metadata-location' => $filled });

# Locations and files
my %gone;
for my $way (qw(wiped dropped purged))
{
	my $location = "file://$warehouse/m/$way";

	create("m.$way", 'id', location => $location);
	fill("m.$way", 1);
	drop("m.$way", $way eq 'purged');
	$gone{$_} = 1 for grep { /[.](?:parquet|json|avro)\z/x } files_in($location);
	unlink files_in($location) if $way eq 'wiped';
	is(create("m.$way", 'id', location => $location)->{metadata}{location} eq $location, $way eq 'wiped', "a table asks for the location of a $way one");
	fill("m.$way", 2);
}
my $shared = create('m.shared', 'id', properties => { 'gc.enabled' => 'false' })->{metadata}{location};
drop('m.shared');
ok(sweep(), 'garbage removal ends');
is(sql('TABLE m.wiped; TABLE m.dropped; TABLE m.purged; TABLE m.r2'), "2\n2\n2\n7", 'it spares the new tables, and a registered one');
is_deeply([ grep { -e } keys %gone ], [], 'the old files are gone');
is(sql(q{SELECT 'file://' || path FROM bifang.leftovers()}), $shared, 'only a table with gc.enabled off keeps its files');

my $registered = must(loadTable => at('m.r2'))->{'metadata-location'};
drop('m.r2');
is(sql('SELECT table_name FROM bifang.dropped_tables'), 'r2', 'the drop of a registered table can be undone');
sweep();
ask(registerTable => at('m.r2'), { 'metadata-location' => $registered });
is(($node->psql('postgres', 'TABLE m.r2'))[1], 7, 'and its files stay for good');
drop('m.wiped');
unlink files_in("$warehouse/m/wiped");
like(failure(q{SELECT bifang.undrop_table('lake', 'm', 'wiped')}), qr/have[ ]been[ ]deleted/x, 'a table without files does not come back');
sql('SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage()');
is(sql('TABLE bifang.dropped_tables'), q{}, 'a dropped table is forgotten if a client has deleted its files');

# Dumps
my $dump = $node->basedir . '/dump.sql';
$node->command_ok([ qw(pg_dump -f), $dump, 'postgres' ], 'a dump');
sql('CREATE DATABASE copy');
is($node->safe_psql('copy', "\\o /dev/null\n\\i $dump\n\\o\nSET ROLE reader; TABLE m.dropped"), 2, 'restores an automatic table with its grants');
is($node->safe_psql('copy', q{SELECT count(*) FROM bifang.created_table JOIN bifang.iceberg_tables USING (table_id) WHERE table_name = 'dropped'}), 1, 'and knows whose files a drop may delete');

done_testing();
