# Tries every function, view, table and REST route against a victim's tables, as roles that have no right to them. Each refusal is
# as expected, shows no secret and changes nothing, and the same call by the rightful role succeeds. A new object needs an entry here.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Feeds qw(start_feeds);
use Mirrors qw(allow_mirrors);
use Peer;
use RestProgram;

need_rest_program();
my $dir = PostgreSQL::Test::Utils::tempdir();
my ($node, $session) = start_feeds('everything', options => "warehouse '$dir/lake'");

# A monitor may see names and figures. `columns` may read the column id. `tenant` has USAGE on the servers, and a schema. So has `former`, who created the victim's objects.
my @roles = qw(stranger columns tenant former monitor);
my $secret = qr{SECRET|\Q$dir\E/lake/v/}x;

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = error; $sql"); }

# ---- the victim

$session->quit;
allow_mirrors($node);
$node->restart;
peer("create $_ 1") for qw(fed raw);
sql(join(q{}, map { "CREATE ROLE $_ LOGIN PASSWORD 'secret';" } @roles, 'victim') . qq{GRANT pg_monitor TO monitor; DROP FOREIGN TABLE t, p;
	CREATE SERVER other FOREIGN DATA WRAPPER bifang_fdw; CREATE SERVER sharer FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_name 'lake');
	SELECT bifang.share_catalog('lake', 'sharer'), bifang.drop_table('lake', 'public', 't', true), bifang.drop_table('lake', 'public', 'p', true);
	CREATE USER MAPPING FOR victim SERVER other OPTIONS (s3_access_key_id 'k', s3_secret_access_key 'SECRET key');
	GRANT USAGE ON FOREIGN SERVER lake, k TO tenant, former, victim; CREATE SCHEMA own AUTHORIZATION tenant; CREATE SCHEMA v AUTHORIZATION former;
	CREATE SCHEMA app; CREATE SCHEMA copies; CREATE TABLE app.a (id int PRIMARY KEY, s text); INSERT INTO app.a VALUES (1, 'SECRET');
	SET ROLE former; SET search_path = v; GRANT USAGE ON SCHEMA v TO PUBLIC;
	CREATE TABLE t (id int PRIMARY KEY, s text) USING bifang WITH (server = 'lake'); INSERT INTO t VALUES (1, 'SECRET'), (2, 'SECRET');
	SELECT bifang.set_partitioning('t', 'id'), bifang.flush('t'), bifang.create_consumer('t', 'c'); INSERT INTO t VALUES (3, 'SECRET'); DELETE FROM t WHERE id = 1;
	CREATE TABLE gone USING bifang WITH (server = 'lake') AS SELECT 'SECRET' AS s; DROP TABLE gone;
	CREATE TABLE parent (id int, s text) PARTITION BY LIST (id); CREATE TABLE heap PARTITION OF parent FOR VALUES IN (1);
	CREATE FOREIGN TABLE part PARTITION OF parent FOR VALUES IN (2) SERVER lake OPTIONS (managed 'true'); INSERT INTO parent VALUES (1, 'SECRET'), (2, 'SECRET');
	CREATE FOREIGN TABLE fed (id int) SERVER lake; CREATE FOREIGN TABLE fed_topic () INHERITS (fed) SERVER k OPTIONS (topic 'fed', feeds_parent 'true', value 'json', bad_records 'skip');
	CREATE FOREIGN TABLE sent (value bytea) SERVER k OPTIONS (topic 'fed'); INSERT INTO sent VALUES ('{"id": "SECRET"}'); SELECT bifang.ingest('fed');
	CREATE FOREIGN TABLE made (id int, s text) SERVER lake; CREATE FOREIGN TABLE raw (id int) SERVER k OPTIONS (topic 'raw', value 'json');
	SELECT bifang.create_feed('raw', \$\$INSERT INTO made SELECT id, 'SECRET' FROM raw\$\$); ALTER TABLE t RENAME TO t2; ALTER TABLE t2 RENAME TO t});
sql($_) for q{SELECT bifang.create_mirror('app.a', 'v.mirror', 'lake')}, q{SELECT bifang.mirror_schema('app', 'copies', 'lake')}, q{SELECT bifang.ingest_schema('copies')};

ask_for_passwords($node);
my $rest = RestProgram->start($node);
my $schema = { type => 'struct', fields => [ { id => 1, name => 'id', type => 'long', required => JSON::PP::false } ] };
my $definition = { schema => $schema, 'view-version' => { 'version-id' => 1, 'timestamp-ms' => 1, 'schema-id' => 0, summary => {}, 'default-namespace' => [],
	representations => [ { type => 'sql', dialect => 'spark', sql => q{SELECT 1 AS id} } ] } };

sub request
{
	my ($role, $method, $path, $body) = @_;
	return $rest->request($method, $path, login => "$role:secret", body => $body);
}

for my $made ([ 'namespaces', { namespace => ['empty'] } ], [ 'namespaces/v/tables', { name => 'e', schema => $schema, properties => { p => 'SECRET' } } ],
	[ 'namespaces/v/views', { name => 'w', %{$definition} } ])
{
	request(former => POST => "/v1/lake/$made->[0]", $made->[1])->{status} == 200 or die "$made->[0] fails\n";
}
sql(qq{ALTER TABLE v.t OWNER TO victim; REASSIGN OWNED BY former TO victim; GRANT USAGE ON SCHEMA copies TO PUBLIC; ALTER TABLE v.mirror OWNER TO victim;
	GRANT USAGE ON SCHEMA app TO victim; GRANT SELECT ON app.a TO victim;
	GRANT SELECT (id) ON v.t, v.e, v.fed, v.made, v.mirror, v.part, copies.a TO columns; COPY app.a TO '$dir/file.parquet' (FORMAT parquet);
	INSERT INTO bifang.work SELECT table_id, 'ingest', now(), now(), 1, now(), 'SECRET error' FROM bifang.iceberg_tables;
	INSERT INTO bifang.warning SELECT table_id, 'SECRET warning', NULL, now() FROM bifang.iceberg_tables;
	UPDATE bifang.job SET error = 'SECRET error'; UPDATE bifang.schema_mirror SET error = 'SECRET error';
	INSERT INTO bifang.catalog_intent SELECT 1, table_id, now(), 'former', 'commit', 'lake', 'v', 'made', '', NULL, NULL, NULL, 'SECRET error' FROM bifang.tables WHERE table_name = 'made'});
my $token = sql(q{SELECT token FROM bifang.read_point('v.t')});
my $ledger = sql(q{SELECT max(ledger_id) FROM bifang.ledgers WHERE table_name = 't'});
my ($data, $stream) = ($ENV{BIFANG_TEST_DATA}, "$dir/file.parquet");
my ($segment) = glob "$data/kafka/*/*.log $data/kafka/*/*/*.log";
sql(q{CREATE FOREIGN TABLE v.cold (s text) SERVER lake; INSERT INTO v.cold VALUES ('SECRET'); SELECT bifang.roll('v.cold', true); SELECT bifang.offload('v.cold')});
my $offloaded = sql(q{SELECT offload_path FROM bifang.ledger WHERE table_name = 'cold'});

# ---- the entries

# Each is [call, expectations]. A role gets 42501, or the SQLSTATE, "rows" or "none" under its name or else under `all`. The rightful role is `by`, or
# else the victim, and may replace a part of the call by `instead`. Its call is rolled back, unless it must run `alone`; those come last, in the order of that number.
my %superuser = (by => 'postgres');
my %watched = (monitor => 'rows');
my %open = (all => 'rows');
my %functions = (
	(map { ("$_(regclass)" => ["$_('v.t')"]) } qw(flush commit offload settle reindex move_to_warehouse position read_point check)),
	(map { ("$_(regclass)" => [ "$_('v.t')", %watched ]) } qw(manifest resolved_manifest snapshots refs history files manifests partitions)),
	(map { ("$_(regclass)" => [ "$_('v.t')", %watched ]) } qw(table_size table_lag lag_of lag_row lag_consumers)),
	(map { ("$_()" => [ "$_()", %superuser ]) } qw(remove_garbage leftovers check)),
	(map { ("$_()" => [ "$_()", %superuser, monitor => 'rows|none' ]) } qw(activity_rows lease_rows)),
	(map { ("$_(text)" => [ "$_('$stream')", %superuser ]) } qw(parquet_metadata parquet_schema)),
	(map { ("$_(regclass,text)" => ["$_('v.t', 'id')"]) } qw(set_primary_key set_partitioning set_key set_sort_order)),
	(map { ("$_(regclass,timestamp with time zone)" => ["$_('v.fed')"]) } qw(forget_bad_records forget_warnings)),
	'lag_danger(regclass)' => [ q{lag_danger('v.t')}, monitor => 'none' ],
	'tier_bytes(regclass,text)' => [ q{tier_bytes('v.t', 'parquet') b WHERE b IS NOT NULL}, all => 'none', %watched ],
	'acknowledge(regclass)' => [q{acknowledge('v.fed')}],
	'roll(regclass,boolean)' => [q{roll('v.t')}],
	'optimize(regclass,bigint,text)' => [q{optimize('v.t')}],
	'expire(regclass,interval,integer)' => [q{expire('v.t', '0')}],
	'erase(regclass)' => [ q{CALL bifang.erase('v.cold')}, %superuser, alone => 7.5 ],
	'repair(regclass)' => [ q{repair('v.t')}, %superuser ],
	'sync(regclass,text)' => [q{sync('v.t')}],
	'set_property(regclass,text,text)' => [q{set_property('v.t', 'comment', 'new')}],
	'read_point_rows(anyelement,text,integer,integer,boolean)' => ["read_point_rows(NULL::v.t, '$token')"],
	'read_point_deletes(regclass,text)' => [ "read_point_deletes('v.t', '$token')", %superuser ],
	'create_consumer(regclass,text,boolean,boolean)' => [q{create_consumer('v.t', 'new')}],
	'consume(anyelement,text)' => [q{consume(NULL::v.t, 'c')}],
	'await_changes(regclass,text,interval)' => [q{await_changes('v.t', 'c', '0')}],
	'dumped_position(regclass,text)' => [q{dumped_position('v.t', 'c')}],
	'drop_consumer(regclass,text)' => [q{drop_consumer('v.t', 'c')}],
	'move_to_lake(regclass,name,jsonb)' => [q{move_to_lake('v.heap', 'lake')}],
	'move_to_heap(regclass)' => [q{move_to_heap('v.part')}],
	'copy_table(name,text,regclass,jsonb)' => [q{copy_table('lake', 'v.new', 'v.t')}],
	'copy_query(name,text,text,jsonb)' => [q{copy_query('lake', 'own.new', 'TABLE v.t')}, %superuser ],
	'create_table(name,text,text,regclass,text[])' => [ q{create_table('lake', 'v', 't', 'v.t'::regclass)}, tenant => '42P07', former => '42P07', instead => [ q{'v', 't'} => q{'v', 'new'} ] ],
	'create_table(name,text,text,text,text[])' => [ q{create_table('lake', 'v', 't', 'id int')}, tenant => '42P07', former => '42P07', instead => [ q{'v', 't'} => q{'v', 'new'} ] ],
	'register_table(name,text,text,text)' => [ "register_table('lake', 'v', 'new', '$data/shop/orders')", %superuser ],
	'drop_table(name,text,text,boolean)' => [ q{drop_table('lake', 'v', 'made', true)}, %superuser ],
	'undrop_table(name,text,text)' => [ q{undrop_table('lake', 'v', 'gone')}, %superuser ],
	'rename_table(name,text,text,text,text)' => [ q{rename_table('lake', 'v', 't', 'own', 't')}, %superuser ],
	'create_missing_tables()' => [ 'create_missing_tables()', all => 'none' ],
	'share_catalog(name,name)' => [ q{share_catalog('lake', 'other')}, %superuser ],
	'unshare_catalog(name,name)' => [ q{unshare_catalog('lake', 'sharer')}, %superuser ],
	'adopt_catalog(text,name)' => [ q{adopt_catalog('lake', 'sharer')}, %superuser ],
	'sync_server(name)' => [ q{sync_server('lake')}, %superuser, instead => [ lake => 'other' ] ],
	'check_server(name)' => [ q{check_server('lake')}, tenant => 'rows', former => 'rows' ],
	'adopt(boolean)' => [ 'adopt()', %superuser, alone => 8 ],
	'recover(name,boolean,text)' => [ q{recover('lake')}, %superuser, alone => 9 ],
	'serve_tables(name,text)' => [q{serve_tables('lake', 'v')}],
	'serve_manifest(name,text,text)' => [q{serve_manifest('lake', 'v', 't')}],
	'serve_ranges(name,text,text,bigint,text,integer)' => ["serve_ranges('lake', 'v', 't', $ledger, '2-2', 1000)"],
	'ingest(regclass,bigint,boolean)' => [q{ingest('v.fed')}],
	'seek_feed(regclass,bigint,timestamp with time zone,integer)' => [q{seek_feed('v.fed_topic', 0)}],
	'create_feed(regclass,text)' => [q{create_feed('v.raw', 'INSERT INTO v.made SELECT id FROM v.raw')}],
	'drop_feed(regclass)' => [q{drop_feed('v.raw')}],
	'create_mirror(regclass,text,name,boolean)' => [ q{create_mirror('app.a', 'own.new', 'lake')}, %superuser, alone => 1 ],
	'reload_mirror(regclass)' => [ q{reload_mirror('v.mirror')}, %superuser, alone => 2 ],
	'verify_mirror(regclass)' => [ q{verify_mirror('v.mirror')}, %superuser, alone => 3 ],
	'drop_mirror(regclass)' => [ q{drop_mirror('v.mirror')}, alone => 4 ],
	'mirror_schema(name,name,name,name,name,text[],jsonb,boolean,text[])' => [ q{mirror_schema('app', 'copies', 'lake')}, %superuser, alone => 5 ],
	'ingest_schema(name)' => [ q{ingest_schema('copies')}, %superuser, alone => 6 ],
	'drop_mirror_schema(name)' => [ q{drop_mirror_schema('copies')}, %superuser, alone => 7 ],
	'preview_parquet(text,bigint)' => [ "preview_parquet('$stream')", %superuser ],
	'read_parquet(text,text,boolean)' => [ "read_parquet('$stream') AS f (s text)", %superuser ],
	'export_parquet(text,text,boolean,text)' => [ "export_parquet('SELECT 1 AS i', '$dir/new.parquet')", %superuser ],
	'log_segment(text)' => [ "log_segment('$segment')", %superuser ],
	'offload_file(text)' => [ "offload_file('$offloaded')", %superuser ],
	'fdw_validator(text[],oid)' => [ q{fdw_validator('{location=/etc}', 'pg_foreign_table'::regclass)}, %superuser ],
	'set_sequence(regprocedure,regclass,bigint,boolean)' => [ q{set_sequence('setval(regclass,bigint)', 'bifang.job_id_seq', 1000, true)}, %superuser ],
	'starts_at_first_row(regclass,tid,boolean)' => [ q{starts_at_first_row('v.t', '(0,0)', true)}, %open ],
	'relation_size(regprocedure,regclass,text)' => [ q{relation_size('pg_table_size(regclass)', 'v.t', 'main')}, %open ],
	'options()' => [ 'options()', %open ],
	'progress_rows()' => [ 'progress_rows()', all => 'none' ],
	'catalog_of(oid)' => [ q{catalog_of((SELECT oid FROM pg_foreign_server WHERE srvname = 'lake'))}, %open ],
	'check_dump()' => [ q{check_dump()}, all => '55000', instead => [ '()' => '() WHERE false' ] ],
	'is_listed(oid)' => [ q{is_listed('v.t'::regclass)}, %open ],
	'is_writer(oid)' => [ q{is_writer('v.t'::regclass)}, %open ],
	'is_bound(oid)' => [ q{is_bound('v.t'::regclass)}, %open ],
	'owns_lake_table(bigint)' => [ 'owns_lake_table(3) owns WHERE owns', all => 'none' ],
	'rest_request(text,text,jsonb,bytea)' => [ q{rest_request('lake', 'loadTable', '{"namespace": ["v"], "table": "t"}') WHERE status = 200}, all => 'none' ],
	'rest_flush(text,jsonb,integer,text,bytea)' => [ q{CALL bifang.rest_flush('lake', '{"namespace": ["v"], "table": "t"}')}, all => 'rows', shows => '^40[34]', alone => 0.5 ]);

# Only PostgreSQL calls these. Whoever else does gets an error.
my @internal = qw(access_method(internal) is_sampled("any") check_preloading() show_typed_tag() guard_deletes() guard_log() guard_restore() guard_rows() guard_write() merge_restore()
	on_restore() on_restore_command() on_mirror_command() on_create_foreign_table() on_alter_foreign_table() on_alter_columns() on_table_command()
	on_import_foreign_schema() on_alter_server() on_drop_server() on_drop_extension() on_typed_command());
$functions{'fdw_handler()'} = [ 'SELECT bifang.fdw_handler() IS NULL', %open ];

my %views = (
	(map { ($_ => [ all => 'none', %watched, filled => 1 ]) } qw(tables jobs ledgers lag consumers feeds mirrors)),
	(map { ($_ => [ %superuser, monitor => 'rows|none' ]) } qw(activity leases)),
	(map { ($_ => [%superuser]) } qw(bound_table usable_catalog)),
	bad_records => [ all => 'none', filled => 1 ],
	dropped_tables => [ all => 'none', filled => 1, %superuser ],
	undelivered => [ all => 'none', %watched, former => 'rows', filled => 1 ],
	progress => [ all => 'none' ],
	recovery_window => [%open]);

# Each is [path, body, expectations], in the order in which the victim can do them all. A role gets 403 or 404, or the status under its name or `all`.
my $change = { requirements => [], updates => [ { action => 'set-properties', updates => { comment => 'new' } } ] };
my %users = (tenant => 200, former => 200);
my %taken = (tenant => 409, former => 409);
my ($ns, $table, $view) = ('namespaces/{namespace}', 'namespaces/{namespace}/tables/{table}', 'namespaces/{namespace}/views/{view}');

sub renaming { my ($name) = @_; return { source => { namespace => ['v'], name => $name }, destination => { namespace => ['v'], name => "${name}2" } }; }

my @routes = (
	[ 'GET namespaces', 'namespaces', undef, all => 200 ],
	[ 'POST namespaces', 'namespaces', { namespace => ['empty'] }, %taken, instead => [ empty => 'new' ] ],
	[ "GET $ns", 'namespaces/v', undef, %users ],
	[ "HEAD $ns", 'namespaces/v', undef, tenant => 204, former => 204 ],
	[ "POST $ns/properties", 'namespaces/empty/properties', { updates => { comment => 'new' } } ],
	[ "GET $ns/tables", 'namespaces/v/tables', undef, %users ],
	[ "POST $ns/tables", 'namespaces/v/tables', { name => 't', schema => $schema }, %taken, instead => [ '"t"' => '"new"' ] ],
	[ "POST $ns/register", 'namespaces/v/register', { name => 'taken', 'metadata-location' => sql(q{SELECT metadata_location FROM bifang.tables WHERE table_name = 't'}) }, victim => 403 ],
	(map { ([ "GET $table", "namespaces/v/tables/$_" ], [ "HEAD $table", "namespaces/v/tables/$_" ], [ "GET $table/credentials", "namespaces/v/tables/$_/credentials" ],
		[ "POST $table", "namespaces/v/tables/$_", $change ],
		[ 'POST transactions/commit', 'transactions/commit', { 'table-changes' => [ { identifier => { namespace => ['v'], name => $_ }, %{$change} } ] } ],
		[ 'POST tables/rename', 'tables/rename', renaming($_) ], [ "DELETE $table", "namespaces/v/tables/$_?purgeRequested=true", undef, instead => [ "/$_?" => "/${_}2?" ] ]) } qw(t e)),
	[ "POST $table/metrics", 'namespaces/v/tables/t/metrics', {}, all => 204 ],
	[ "GET $ns/views", 'namespaces/v/views', undef, %users ],
	[ "POST $ns/views", 'namespaces/v/views', { name => 'w', %{$definition} }, %taken, instead => [ '"w"' => '"new_view"' ] ],
	[ "POST $ns/register-view", 'namespaces/v/register-view', { name => 'y', 'metadata-location' => "$dir/file.parquet" }, victim => 403 ],
	[ "GET $view", 'namespaces/v/views/w' ],
	[ "HEAD $view", 'namespaces/v/views/w' ],
	[ "POST $view", 'namespaces/v/views/w', $change ],
	[ 'POST views/rename', 'views/rename', renaming('w') ],
	[ "DELETE $view", 'namespaces/v/views/w', undef, instead => [ '/w' => '/w2' ] ],
	[ "DELETE $ns", 'namespaces/empty' ]);

# ---- every object has an entry, and every entry an object

sub members
{
	my ($catalog, $name, $condition) = @_;
	return split /\n/x, sql(qq{SET search_path = bifang; SELECT $name FROM $catalog o JOIN pg_depend d ON (classid, objid, deptype) = (o.tableoid, o.oid, 'e')
		WHERE refobjid = (SELECT oid FROM pg_extension WHERE extname = 'bifang_fdw') AND $condition});
}

sub same_names
{
	my ($found, $listed, $what) = @_;
	my %count;

	$count{$_} |= 1 for @{$found};
	$count{$_} |= 2 for @{$listed};
	return is(join(', ', map { $count{$_} == 1 ? "$_ has no entry" : "$_ is gone" } grep { $count{$_} != 3 } sort keys %count), q{}, "$what and their entries");
}

same_names([ members('pg_proc', q{proname || substring(o.oid::regprocedure::text, '[(].*')}, 'true') ], [ keys %functions, @internal ], 'functions');
same_names([ members('pg_class', 'relname', q{relkind = 'v'}) ], [ keys %views ], 'views');
same_names([ map { s{/v1/[{]prefix[}]/}{}rx } @{ request(victim => GET => '/v1/config?warehouse=lake')->{json}{endpoints} } ], [ map { $_->[0] } @routes ], 'routes');

# ---- the attempts

my @tables = members('pg_class', 'relname', q{relkind = 'r'});
$session = open_session($node);

# Returns the SQLSTATE, "rows" or "none", and all that the statement has printed.
sub attempt
{
	my ($role, $sql) = @_;
	no warnings 'once';    ## no critic (ProhibitNoWarnings)
	local *PostgreSQL::Test::BackgroundPsql::note = sub { };
	my $out = $session->query("SET SESSION AUTHORIZATION $role;\n$sql;\n\\echo outcome :SQLSTATE :ROW_COUNT\n");
	my ($code, $rows) = $out =~ /^outcome[ ](\w+)[ ](\d+)/mx;

	$out .= $session->{stderr};
	$session->{stderr} = q{};
	return ($code ne '00000' ? $code : $rows > 0 || $sql =~ /^CALL/x ? 'rows' : 'none', $out);
}

sub catalog_state
{
	my $rows = join ' UNION ALL ', map { "SELECT '$_', md5(string_agg(x::text, '' ORDER BY x::text)) FROM bifang.$_ x" } @tables;

	return (attempt(postgres => qq{$rows UNION ALL SELECT 'objects', md5(string_agg(concat(oid::regclass, relowner, relacl, xmin), '' ORDER BY oid)) FROM pg_class WHERE oid >= 16384
		UNION ALL SELECT 'slots', count(*)::text FROM pg_replication_slots ORDER BY 1}))[1] . qx(find $dir -type f | sort);    ## no critic (ProhibitBacktickOperators)
}

# `try` returns a role's outcome and text. It may be one of several that `expected` separates by "|".
my $state = catalog_state();

sub refused
{
	my ($what, $try, %expect) = @_;
	my @faults;

	for my $role (@roles)
	{
		my ($outcome, $text) = $try->($role);
		my $expected = $expect{$role} // $expect{all};

		push @faults, "$role gets $outcome, not $expected: $text" if $outcome !~ /^(?:$expected)$/x || $text !~ ($expect{shows} // '^');
		push @faults, "$role sees a secret: $text" if $text =~ $secret;
	}
	my $before = $state;
	my %was = map { $_ => 1 } split /\n/x, $before;
	push @faults, 'something has changed: ' . join q{ }, grep { !$was{$_} } split /\n/x, $state if ($state = catalog_state()) ne $before;
	return is(join("\n", @faults), q{}, $what);
}

my %calls = ((map { ($_ => [ $functions{$_}[0] =~ s/^(?=[a-z])/SELECT * FROM bifang./rx, @{ $functions{$_} }[ 1 .. $#{ $functions{$_} } ] ]) } keys %functions),
	(map { ($_ => [ "TABLE bifang.$_", @{ $views{$_} } ]) } keys %views));
for my $name (sort keys %calls)
{
	my ($sql, %expect) = @{ $calls{$name} };
	refused($name, sub { attempt(shift, $sql) }, all => '42501', %expect);
}
for my $name (@internal)
{
	refused($name, sub { attempt(shift, 'SELECT bifang.' . $name =~ s/[(].+[)]/(1)/rx) }, all => '\d\w{4}');
}
for my $name (@tables)
{
	refused("table $name", sub { attempt(shift, "DO \$\$ BEGIN DELETE FROM bifang.$name; EXCEPTION WHEN insufficient_privilege THEN PERFORM FROM bifang.$name; END \$\$") }, all => '42501');
}
for my $route (@routes)
{
	my ($name, $path, $body, %expect) = @{$route};
	my $method = $name =~ s/[ ].*//rx;
	refused("$method $path", sub { return @{ request(shift, $method, "/v1/lake/$path", $body) }{qw(status body)} }, all => '403|404', %expect);
}
is(join(q{ }, members('pg_class', 'relname', q{relkind IN ('r', 'S') AND has_table_privilege('tenant', o.oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, TRIGGER')})), q{},
	'no table or sequence is granted to all');
unlike(sql(join q{}, map { "TABLE bifang.$_;" } @tables), qr/SECRET[ ]key/x, 'no table has the secret of a user mapping');

# ---- the rightful role

sub rightful
{
	my ($text, $instead) = @_;
	return $instead ? $text =~ s/\Q$instead->[0]\E/$instead->[1]/rx : $text;
}

my %turn = map { ($_ => { @{ $calls{$_} }[ 1 .. $#{ $calls{$_} } ] }->{alone} // 0) } keys %calls;
for my $name (sort { $turn{$a} <=> $turn{$b} || $a cmp $b } keys %calls)
{
	my ($sql, %expect) = @{ $calls{$name} };
	attempt(postgres => 'BEGIN') unless $expect{alone};
	my ($outcome, $text) = attempt($expect{by} // 'victim', rightful($sql, $expect{instead}));

	like($outcome, $expect{filled} ? qr/rows/x : qr/rows|none/x, "the rightful role: $name") or diag $text;
	attempt(postgres => 'ROLLBACK') unless $expect{alone};
}
for my $route (@routes)
{
	my ($name, $path, $body, %expect) = @{$route};
	my $answer = request(victim => $name =~ s/[ ].*//rx, '/v1/lake/' . rightful($path, $expect{instead}), $body && rightful(encode_json($body), $expect{instead}));

	like($answer->{status}, $expect{victim} ? qr/$expect{victim}/x : qr/20[04]/x, "the victim: $name") or diag $answer->{body};
}

$session->quit;
$rest->stop;
done_testing();
