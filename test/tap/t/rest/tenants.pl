# Roles that share a server reach none of each other's tables, views and namespaces through the REST catalog, and a new name shows nobody more.
use strict;
use warnings;
use JSON::PP;
use Lake;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('tenants', options => "warehouse '$warehouse'", fsync => 'off', client_min_messages => 'error');

sub sql { return $node->safe_psql('postgres', $_[0]) }
sub as { return join q{}, ($node->psql('postgres', "SET ROLE $_[0]; $_[1]"))[ 1, 2 ] }

sub answer
{
	my ($role, $operation, @arguments) = @_;
	my ($parameters, $body) = map { encode_json($_ // {}) } @arguments[ 0, 1 ];
	my ($status, $answer) = split /[|]/x, sql("SET ROLE $role; SELECT status, convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', '$operation', '$parameters', '$body')"), 2;

	return { status => $status, %{ decode_json($answer || '{}') } };
}

sub ask { return answer(@_)->{status} }

sub at
{
	my ($name, $key) = @_;
	my @levels = split /[.]/x, $name;

	return { $key // 'table' => pop @levels, namespace => \@levels };
}

sub schema
{
	my $id = 0;

	return { type => 'struct', fields => [ map { { id => ++$id, name => $_, type => 'int', required => \0 } } split q{ }, $_[0] ] };
}

sub renaming { return ({}, { source => at($_[0], 'name'), destination => at($_[1], 'name') }) }
sub create { return ask($_[0], createTable => at($_[1]), { schema => schema($_[2] // 'id'), 'stage-create' => $_[3] ? \1 : \0 }) }
sub drop { return ask($_[0], dropTable => { %{ at($_[1]) }, purgeRequested => \1 }) }
sub move { return ask($_[0], renameTable => renaming(@_[ 1, 2 ])) }
sub load { return ask($_[0], loadTable => at($_[1])) }
sub reads { return sql("SELECT has_any_column_privilege('$_[0]', '$_[1]', 'SELECT')") eq 't' }
sub listed { return join q{ }, map { $_->{name} } @{ answer($_[0], $_[1], { namespace => [ $_[2] ] })->{identifiers} // [] } }

sub create_view
{
	return ask($_[0], createView => at($_[1]), { schema => schema('id'), 'view-version' => { 'version-id' => 1, 'timestamp-ms' => 1, 'schema-id' => 0,
		summary => {}, 'default-namespace' => [], representations => [ { type => 'sql', dialect => 'spark', sql => 'SELECT 1' } ] } });
}

my $change = { requirements => [], updates => [ { action => 'set-properties', updates => { k => 'v' } } ] };

# The distinct statuses of all routes on a table, and whether it is listed.
sub table_routes
{
	my ($role, $name) = @_;
	my $at = at($name);
	my %statuses = map { $_ => 1 } (map { ask($role, $_, $at) } qw(loadTable tableExists loadCredentials)), ask($role, updateTable => $at, $change),
	  ask($role, commitTransaction => {}, { 'table-changes' => [ { identifier => at($name, 'name'), %{$change} } ] }), move($role, $name, "${name}_moved"),
	  ask($role, registerTable => $at, { 'metadata-location' => '/none.json', overwrite => \1 }), drop($role, $name);

	return join q{ }, (sort keys %statuses), grep { $_ eq $at->{table} } split q{ }, listed($role, listTables => $at->{namespace}[0]);
}

sub view_routes
{
	my ($role, $name) = @_;
	my $at = at($name);
	my %statuses = map { $_ => 1 } (map { ask($role, $_, $at) } qw(loadView viewExists)), ask($role, replaceView => $at, $change),
	  ask($role, renameView => renaming($name, "${name}_moved")), ask($role, dropView => $at);

	return join q{ }, (sort keys %statuses), grep { $_ eq $at->{table} } split q{ }, listed($role, listViews => $at->{namespace}[0]);
}

sub namespace_routes
{
	my ($role, $ns) = @_;
	my $at = { namespace => [$ns] };

	return join q{ }, answer($role, loadNamespaceMetadata => $at)->{properties}{k} // 'hidden', ask($role, updateProperties => $at, { updates => { k => 'theirs' } }),
	  ask($role, dropNamespace => $at);
}

sql(q{CREATE ROLE tenant; GRANT USAGE ON FOREIGN SERVER lake TO tenant; CREATE ROLE ann IN ROLE tenant; CREATE ROLE bob IN ROLE tenant; CREATE ROLE eve; CREATE ROLE kim;
	CREATE SCHEMA sh; GRANT USAGE ON SCHEMA sh TO PUBLIC; GRANT CREATE ON SCHEMA sh TO tenant; CREATE SCHEMA a AUTHORIZATION ann; GRANT USAGE ON SCHEMA a TO eve, kim});

# USAGE on the server. The namespace bare has no schema, so its table has no foreign table.
ask(ann => createNamespace => {}, { namespace => [$_], properties => { k => 'secret' } }) for qw(a bare empty);
is(join(q{ }, create(ann => 'sh.t'), create(ann => 'bare.t'), create(bob => 'sh.own'), map { create_view(ann => $_) } qw(sh.v bare.v a.v)), '200 200 200 200 200 200',
	'tenants create tables and views');
as(ann => 'CREATE FOREIGN TABLE sh.kept (id int) SERVER lake; DROP FOREIGN TABLE sh.kept');
sql(q{SELECT bifang.create_table('lake', 'sh', 'unbound', 'id int')});
is(table_routes(bob => $_), 403, "a tenant has no route to $_") for qw(sh.t bare.t sh.kept sh.unbound public.t);
is(view_routes(bob => $_), 403, "nor to the view $_") for qw(sh.v bare.v a.v);
is(namespace_routes(bob => $_), 'hidden 403 403', "nor to the namespace $_") for qw(a bare empty);
is(ask(bob => dropNamespace => { namespace => ['public'] }) . ask(bob => createNamespace => {}, { namespace => ['public'] }), '403409', 'nor to a schema without CREATE');
is(create_view(bob => 'a.planted'), 403, 'a view needs USAGE on its schema');
is(load(ann => 'bare.t') . load(ann => 'sh.kept'), '200200', 'the owner needs no foreign table');
sql('GRANT SELECT ON t TO bob');
is(join(q{ }, map { ask(bob => loadView => at($_)) } qw(sh.v bare.v a.v)), '200 200 403', "a reader of another role's table reads the views of its schemas");
sql('REVOKE SELECT ON t FROM bob');

# Former owners, and new roles of an old name
sub possess
{
	my ($role, $ns) = @_;

	sql("CREATE ROLE $role IN ROLE tenant");
	ask($role, createNamespace => {}, { namespace => [$ns], properties => { k => 'secret' } });
	return create($role, "$ns.t") . create_view($role, "$ns.v");
}

sub reach { return join ', ', table_routes($_[0], "$_[1].t"), view_routes($_[0], "$_[1].v"), namespace_routes(@_) }
sub owns { return join q{ }, ask($_[0], updateTable => at("$_[1].t"), $change), ask($_[0], replaceView => at("$_[1].v"), $change), namespace_routes(@_) =~ /\A\w+[ ](\d+)/x }
my ($nothing, $all) = ('403, 403, hidden 403 403', '200 200 200');

possess(old => 'given');
create(old => 'sh.given');
sql('REASSIGN OWNED BY old TO bob');
is(table_routes(old => 'sh.given'), 403, 'a creator has nothing once its foreign table is given away');
is(reach(old => 'given'), $nothing, 'REASSIGN OWNED also takes what has no object in PostgreSQL');
is(owns(bob => 'given'), $all, 'and the new owner has it');
as(bob => 'DROP FOREIGN TABLE sh.given');
is(table_routes(old => 'sh.given') . load(bob => 'sh.given'), '403200', 'the creator does not return when the foreign table is dropped');
possess(gone => 'left');
sql('CREATE DATABASE elsewhere');
$node->safe_psql('elsewhere', 'DROP ROLE gone; CREATE ROLE gone IN ROLE tenant');
is(reach(gone => 'left'), $nothing, "a new role of a dropped role's name has nothing");
possess(first => 'renamed');
sql('ALTER ROLE first RENAME TO second; CREATE ROLE first IN ROLE tenant');
is(reach(first => 'renamed'), $nothing, "nor has one of a renamed role's name");
is(owns(second => 'renamed'), $all, 'the renamed role stays the owner');
possess(retired => 'disowned');
sql('DROP OWNED BY retired');
is(reach(retired => 'disowned'), $nothing, 'DROP OWNED ends an ownership');

# Names that another role's foreign table stands for
as(ann => 'CREATE TABLE sh.w (id int) USING bifang; CREATE VIEW sh.on_w AS TABLE sh.w');
sql('CREATE TABLE sh.mine (id int) USING bifang; ALTER TABLE sh.mine OWNER TO kim');
is(drop(ann => 'sh.w'), 204, 'an engine drops a table below a view');
is(move(kim => 'sh.mine', $_), 403, "a role without USAGE does not rename a table to $_") for qw(sh.w sh.free);
is(join(q{ }, move(bob => 'sh.own', 'sh.w'), create(bob => 'sh.w'), create(bob => 'sh.w', 'id', 'staged'), create_view(bob => 'sh.w')), '403 403 403 403',
	'a tenant does not take the name');
is(create(ann => 'sh.w') . as(ann => 'INSERT INTO sh.w VALUES (1); TABLE sh.on_w'), '2001', 'its owner does');
sql(q{CREATE FOREIGN TABLE second_name () SERVER lake OPTIONS (namespace 'sh', "table" 't')});
is(drop(ann => 'sh.t') . create(bob => 'sh.t') . create(ann => 'sh.t'), '204403200', "only the former table's owner supplies a superuser's second name");
is(as(ann => 'INSERT INTO sh.t VALUES (2); RESET ROLE; TABLE second_name'), 2, 'which reads the new table');
drop(ann => 'sh.w');
sql('ALTER TABLE sh.w OWNER TO bob');
is(create(ann => 'sh.w'), 403, 'the former owner of a waiting table does not');

# Swaps
sub swap
{
	my ($name, $columns) = @_;

	create(ann => "${name}_new", $columns);
	return move(ann => $name, "${name}_old") . move(ann => "${name}_new", $name);
}

sub replace { return drop(ann => $_[0]) . create(ann => @_) }

as(ann => q{CREATE TABLE a.past (id int) USING bifang WITH (time_travel = 'off'); GRANT SELECT ON a.past TO eve});
is(swap('a.past') . load(eve => 'a.past_old') . load(eve => 'a.past'), '204204403403', 'a swap opens no history');
ok(!reads(eve => 'a.past_old') && reads(eve => 'a.past'), 'the grant stays with the name');
is(replace('a.past') . load(eve => 'a.past'), '204200403', 'nor does a drop and create');

as(ann => q{CREATE TABLE a.part (id int, ssn int) USING bifang; SET bifang.create_on_ddl = off; ALTER TABLE a.part DROP ssn; GRANT SELECT ON a.part TO eve});
is(swap('a.part', 'id ssn'), '204204', 'a table that leaves out a column is swapped');
like(as(eve => 'SELECT ssn FROM a.part_old'), qr/permission[ ]denied/x, 'the old table does not show the column');
like(as(eve => 'SELECT ssn FROM a.part'), qr/does[ ]not[ ]exist/x, 'nor does the new one');
like(replace('a.part', 'id ssn') . as(eve => 'SELECT ssn FROM a.part'), qr/\A204200.*does[ ]not[ ]exist/x, 'nor one after a drop and create');

as(ann => 'ALTER DEFAULT PRIVILEGES IN SCHEMA a GRANT SELECT ON TABLES TO kim');
for my $name (qw(a.plain a.viewed))
{
	create(ann => $name);
	as(ann => "REVOKE SELECT ON $name FROM kim; GRANT SELECT, UPDATE (id) ON $name TO eve WITH GRANT OPTION; SET ROLE eve; GRANT SELECT, UPDATE (id) ON $name TO bob");
	as(ann => "CREATE VIEW a.on_viewed AS TABLE $name") if $name eq 'a.viewed';
	my $lists = "SELECT relacl, attacl FROM pg_class, pg_attribute WHERE oid = '$name'::regclass AND attrelid = oid AND attname = 'id'";
	my $before = sql($lists);

	is(swap($name) . sql($lists), "204204$before", "$name has the same privileges and grantors after a swap");
	ok(!reads(kim => "${name}_old"), 'default privileges do not open the old table');
	is(replace($name) . sql($lists), "204200$before", 'and after a drop and create');
	as(ann => "REVOKE ALL ON $name FROM eve CASCADE");
	ok(!reads(bob => $name), 'so REVOKE CASCADE reaches them');
}
sql('CREATE ROLE middle; GRANT USAGE ON SCHEMA a TO middle; GRANT SELECT ON a.plain TO middle WITH GRANT OPTION; SET ROLE middle; GRANT SELECT ON a.plain TO eve');
drop(ann => 'a.plain');
sql('DROP OWNED BY middle; DROP ROLE middle');
ok(create(ann => 'a.plain') == 200 && !reads(eve => 'a.plain'), "a dropped role's grants do not return");

# Dropped columns
as(ann => q{CREATE TABLE a.d (id int, ssn text) USING bifang; CREATE FOREIGN TABLE a.ids (id int) SERVER lake OPTIONS ("table" 'd');
	CREATE FOREIGN TABLE a.whole () SERVER lake OPTIONS ("table" 'd'); REVOKE ALL ON a.d, a.ids FROM kim; GRANT SELECT (id) ON a.d TO eve; GRANT ALL ON a.whole TO kim});
is(load(kim => 'a.d') . ask(kim => updateTable => at('a.d'), { requirements => [], updates => [] }), '200403', 'a second name with all columns opens a table for reading');
as(ann => 'DROP FOREIGN TABLE a.whole; GRANT SELECT ON a.ids TO kim; ALTER TABLE a.d DROP ssn');
is(load(eve => 'a.d'), 403, 'a dropped column does not open a table to the reader of the other columns');
is(load(kim => 'a.d'), 403, 'nor to the reader of a second name');
as(ann => 'GRANT SELECT ON a.d TO eve');
is(load(eve => 'a.d'), 200, 'SELECT on the table does');

# Another cluster, whose roles have other OIDs
my $dump = $node->basedir . '/dump.sql';
sql('DROP ROLE first');
$node->command_ok([ 'env', 'PGOPTIONS=-c bifang.dump_rows=off', qw(pg_dumpall -f), $dump ], 'the cluster is dumped');
$node->stop;
$node = new_lake('restored', fsync => 'off', client_min_messages => 'error');
sql('SET client_min_messages = error; DROP EXTENSION bifang_fdw CASCADE');
$node->psql('postgres', "\\i $dump", on_error_stop => 0);
sql('SELECT bifang.adopt(force => true)');
is(ask(second => replaceView => at('renamed.v'), $change) . load(ann => 'a.d'), '200200', 'a restore keeps the owners');
is(reach(gone => 'left'), $nothing, 'and gives nothing to a namesake');
$node->safe_psql('elsewhere', 'DROP ROLE second; CREATE ROLE second IN ROLE tenant');
is(reach(second => 'renamed'), $nothing, 'also to a later one');

done_testing();
