# An engine's change of columns or comments is ALTER TABLE or COMMENT on the foreign tables, and comments reach engines.
use strict;
use warnings;
use JSON::PP;
use Test::More;
use Lake;
use RestProgram;

need_rest_program();
my $node = new_lake('columns', fsync => 'off', autovacuum => 'off', client_min_messages => 'error');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub stderr_of { my ($sql) = @_; return ($node->psql('postgres', "SET client_min_messages = warning; $sql"))[2]; }

sql(q{CREATE ROLE app LOGIN PASSWORD 'secret'; CREATE ROLE reader LOGIN PASSWORD 'secret'; CREATE ROLE other LOGIN PASSWORD 'secret';
	CREATE ROLE root LOGIN PASSWORD 'secret' SUPERUSER; GRANT CREATE ON SCHEMA public TO app, other; GRANT USAGE ON FOREIGN SERVER lake TO app, other});
ask_for_passwords($node);
my $rest = RestProgram->start($node);
my $tables = '/v1/lake/namespaces/public/tables';

sub app { my ($sql) = @_; return sql("SET ROLE app; $sql"); }
sub load { my ($table, $role) = @_; return $rest->request(GET => "$tables/$table", login => ($role // 'root') . ':secret'); }
sub metadata { my ($table) = @_; return decode_json(sql(qq{SELECT convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', 'loadTable', '{"namespace": ["public"], "table": "$table"}', NULL)}))->{metadata}; }
sub fields { my ($m) = @_; return map { @{ $_->{fields} } } grep { $_->{'schema-id'} == $m->{'current-schema-id'} } @{ $m->{schemas} }; }

sub columns
{
	my ($table) = @_;

	return sql(qq{SELECT string_agg(concat_ws(' ', attname, format_type(atttypid, atttypmod), CASE WHEN attnotnull THEN '!' END, col_description(attrelid, attnum)), ', ' ORDER BY attnum)
		FROM pg_attribute WHERE attrelid = '$table'::regclass AND attnum > 0 AND NOT attisdropped});
}

# The updates for a new schema, in reverse order. A column's change is undef to drop it, and else has members of its field.
sub schema_with
{
	my ($table, %changes) = @_;
	my $m = metadata($table);
	my %fields = map { $_->{name} => $_ } fields($m);

	for my $name (sort keys %changes)
	{
		$fields{$name} //= { id => ++$m->{'last-column-id'}, name => $name, type => 'string', required => \0 };
		$fields{$name} = $changes{$name} && { %{ $fields{$name} }, %{ $changes{$name} } };
	}
	return ({ action => 'add-schema', schema => { type => 'struct', fields => [sort { $b->{id} <=> $a->{id} } grep { defined } values %fields] } },
		{ action => 'set-current-schema', 'schema-id' => -1 });
}

sub begin_commit
{
	my ($role, $table, @updates) = @_;

	return $rest->begin(POST => "$tables/$table", login => "$role:secret", body => encode_json({ requirements => [], updates => \@updates }));
}

sub result { my ($request) = @_; my $answer = answer_of($request); return $answer->{status} == 200 ? 200 : "$answer->{status} $answer->{body}"; }
sub alter_as { my ($role, $table, %changes) = @_; return result(begin_commit($role, $table, schema_with($table, %changes))); }
sub alter { my (@change) = @_; return alter_as('app', @change); }

# Each kind of change, beside unflushed rows.
app(q{CREATE TABLE k (id int PRIMARY KEY, a varchar(5), b text, n numeric(5,1) NOT NULL, gone int) USING bifang;
	CREATE INDEX ON k (a); GRANT SELECT ON k TO reader; INSERT INTO k VALUES (1, 'a', 'b', 1, 1)});
is(alter('k', id => { name => 'key', type => 'long' }, a => { name => 'b' }, b => { name => 'a' }, n => { type => 'decimal(9, 1)', required => \0 }, gone => undef, w => { doc => 'new' }),
	200, 'one commit changes all columns');
is(columns('k'), 'key bigint !, b character varying(5), a text, n numeric(9,1), w text new', 'the foreign table follows');
is(app(q{UPDATE k SET w = 'w' RETURNING *}), '1|a|b|1.0|w', 'UPDATE works');
like(stderr_of('INSERT INTO k VALUES (1)'), qr/duplicate\ key/x, 'the key holds');
like(sql(q{SELECT ftoptions FROM pg_foreign_table WHERE ftrelid = 'k'::regclass}), qr/primary_key=key.*\(b\)/x, 'the options follow');
is(alter('k', w => { required => \1 }), 200, 'a column becomes required beside unflushed rows');
is(load('k', 'reader')->{status}, 200, 'a reader loads the table');
alter('k', gone => {}, xmin => {});
like(columns('k'), qr/w\ text\ !\ new,\ xmin_\ text,\ gone\ text$/x, 'a column comes back, and a system name is avoided');
like(alter('k', gone => { required => \1 }), qr/^400/x, 'a column with NULLs cannot become required');
app(q{SELECT bifang.set_property('k', 'format-version', '3')});
alter('k', d => { type => 'int', required => \1, 'initial-default' => 3, 'write-default' => 4 });
is(app(q{INSERT INTO k (key, w) VALUES (2, ''); SELECT array_agg(d ORDER BY key) FROM k}), '{3,4}', 'defaults follow');
is(alter('k', key => undef), 200, 'the key goes with its column');
is(app(q{INSERT INTO k (w) VALUES (''); SELECT count(*) FROM k}), 3, 'and the table takes rows');

app(q{CREATE TYPE pair AS (x int, y int); CREATE TABLE nested (p pair, l int[]) USING bifang; GRANT SELECT ON nested TO reader; INSERT INTO nested VALUES ((1, 2), '{1}')});
my ($struct, $list) = map { $_->{type} } fields(metadata('nested'));
($struct->{fields}[0]{name}, $struct->{fields}[1]{name}, $list->{element}) = qw(y x long);
push @{ $struct->{fields} }, { id => 20, name => 'z', type => 'string', required => \0 };
is(alter('nested', p => { type => $struct }, l => { type => $list }), 200, 'nested fields change');
is(app(q{UPDATE nested SET p.z = 'z', l = l || 5000000000 RETURNING to_json(p), l}), '{"y":1,"x":2,"z":"z"}|{1,5000000000}', 'the composite type follows');
is(load('nested', 'reader')->{status}, 200, 'and a reader loads the table');

# Dependencies.
app(q{CREATE FOREIGN TABLE d (id int, v int) SERVER lake OPTIONS (primary_key 'id'); CREATE VIEW dv AS SELECT v FROM d;
	CREATE TABLE parent (id int) PARTITION BY LIST (id); CREATE FOREIGN TABLE part PARTITION OF parent DEFAULT SERVER lake});
like(alter('d', v => undef, w => {}), qr/^400.*depend/x, 'a view keeps its column');
like(alter('d', id => undef), qr/^400.*primary\ key/x, 'so does the option primary_key');
is(join(' ', map { $_->{name} } fields(metadata('d'))), 'id v', 'the lake table stays as it was');
is(alter('part', id => { name => 'i', type => 'long' }, w => {}) . columns('part'), '200id integer', "a partition keeps its parent's columns");
is(app(q{INSERT INTO parent VALUES (1); ALTER TABLE parent RENAME id TO i; ALTER TABLE parent ADD w text; UPDATE parent SET w = 'w' RETURNING *}), '1|w', 'until the parent changes');
like(alter('part', w => undef), qr/^400.*inherited/x, 'and cannot lose one');
app(q{CREATE TABLE wide (v int) USING bifang; INSERT INTO wide VALUES (1); CREATE VIEW on_wide AS TABLE wide});
is(alter('wide', v => { type => 'long' }, w => {}) . columns('wide') . app('TABLE on_wide'), '200v integer, w text1', 'a column below a view keeps its type, and the rest follows');
like(sql(q{SELECT warnings FROM bifang.lag WHERE table_name = 'wide'}), qr/used\ by\ a\ view/x, 'with a warning');

sql(q{BEGIN; INSERT INTO d VALUES (1, 1); PREPARE TRANSACTION 'writer'});
my $body = encode_json({ requirements => [], updates => [schema_with('d', w => {})] });
like(stderr_of(qq{SELECT bifang.rest_request('lake', 'updateTable', '{"namespace": ["public"], "table": "d", "waitMs": 1}', '$body')}), qr/lock\ timeout/x, 'the change needs the lock of ALTER TABLE');
my $waiting = begin_commit('app', 'd', schema_with('d', w => {}));
$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_locks WHERE relation = 'd'::regclass AND NOT granted});
sql(q{COMMIT PREPARED 'writer'});
is(result($waiting) . ' ' . sql('TABLE d'), '200 1|1|', 'and waits for a writer');

# Other foreign tables of the lake table.
app(q{CREATE TABLE s (id int, secret text) USING bifang; CREATE FOREIGN TABLE whole () SERVER lake OPTIONS ("table" 's');
	CREATE FOREIGN TABLE subset (id int) SERVER lake OPTIONS ("table" 's'); CREATE FOREIGN TABLE own_name (nr int OPTIONS (column_name 'id')) SERVER lake OPTIONS ("table" 's');
	RESET ROLE; GRANT app TO other; SET ROLE other; CREATE FOREIGN TABLE theirs () SERVER lake OPTIONS ("table" 's')});
alter_as('root', 's', secret => undef, id => { name => 'i' });
alter_as('root', 's', secret => {});
is(join('; ', map { columns($_) } qw(s whole subset own_name theirs)), 'i integer, secret text; i integer, secret text; i integer; nr integer; i integer', 'no column leaks');
is(alter('s', i => { name => 'j' }) . ' ' . columns('theirs'), '200 i integer', 'a table that the role may not alter stays');

# A statement that repeats the engine's change gets PostgreSQL's answer.
app(q{CREATE TABLE r (a int, b int, v text) USING bifang});
alter('r', b => undef, v => { name => 'v_old' }, w => {});
like(stderr_of("ALTER TABLE r $_"), qr/ERROR.*exist/x, "$_ is an error") for 'ADD w jsonb', 'DROP b', 'RENAME v TO v_old';
app('ALTER TABLE r ADD IF NOT EXISTS w text, DROP IF EXISTS b');
is(columns('r'), 'a integer, v_old text, w text', 'and nothing changes');

# Comments.
sub comments { my ($table) = @_; my $m = metadata($table); return join '|', map { $_ // '' } $m->{properties}{comment}, map { $_->{doc} } sort { $a->{name} cmp $b->{name} } fields($m); }

app(q{CREATE TABLE c (a int, b int) USING bifang; INSERT INTO c VALUES (1, 1); SET bifang.create_on_ddl = off; COMMENT ON COLUMN c.b IS 'old'; RESET bifang.create_on_ddl;
	COMMENT ON TABLE c IS 'table'; COMMENT ON COLUMN c.a IS 'column'; BEGIN; COMMENT ON TABLE c IS 'never'; ROLLBACK});
is(comments('c'), 'table|column|old', 'comments reach engines');
is(scalar @{ metadata('c')->{schemas} }, 1, 'without a schema for each');
app(q{COMMENT ON COLUMN c.b IS NULL; ALTER TABLE c ALTER a TYPE text; CREATE TABLE alike (LIKE c INCLUDING COMMENTS) USING bifang; COMMENT ON TABLE subset IS 'its own'});
is(comments('c'), 'table|column|', 'a comment can be removed, and outlives a new type');
is(comments('alike') . comments('s'), '|column|||', 'LIKE brings comments, and a second foreign table does not');
result(begin_commit('app', 'c', schema_with('c', a => { doc => '' }, b => { doc => 'theirs' }), { action => 'set-properties', updates => { comment => 'engine' } }));
is(columns('c') . ' ' . sql(q{SELECT obj_description('c'::regclass)}), 'a text, b integer theirs engine', "an engine's comments reach SQL");
my $migration = $node->background_psql('postgres');
$migration->query_safe(q{BEGIN; COMMENT ON FOREIGN TABLE alike IS 'late'; SAVEPOINT s; COMMENT ON COLUMN alike.a IS 'undone'; ROLLBACK TO s; SET LOCAL ROLE other});
is(stderr_of(q{SET lock_timeout = '1s'; INSERT INTO alike VALUES ('a', 1); SELECT bifang.flush('alike')}), '', 'an open COMMENT delays no flush');
$migration->query_safe('COMMIT');
is(comments('alike'), 'late|column|', 'and reaches engines when it commits');
$migration->query_safe(q{BEGIN ISOLATION LEVEL REPEATABLE READ; COMMENT ON FOREIGN TABLE alike IS 'early'});
stderr_of(q{SET lock_timeout = 1; INSERT INTO alike VALUES ('a', 2); SELECT bifang.flush('alike')});
$migration->query_safe('COMMIT');
$migration->quit;
is(comments('alike'), 'early|column|', 'also from a transaction with one snapshot');
sql(q{BEGIN; SELECT bifang.set_property('c', 'k', 'v'); PREPARE TRANSACTION 'job'});
like(stderr_of(q{SET lock_timeout = 1; COMMENT ON FOREIGN TABLE c IS 'local'}), qr/WARNING:\ \ other\ engines/x, 'a lake table that cannot be changed fails no COMMENT');
sql(q{ROLLBACK PREPARED 'job'});

my $field = { id => 1, name => 'a', type => 'int', required => \0, doc => 'column' };
$rest->request(POST => $tables, login => 'app:secret', body => { name => 'made', schema => { type => 'struct', fields => [$field] }, properties => { comment => 'table' } });
alter('made', a => { doc => undef }, b => {});
is(columns('made') . ' ' . sql(q{SELECT obj_description('made'::regclass)}), 'a integer column, b text table', "a new table's comments reach SQL, and outlive a change of columns that lacks them");

my $dump = $node->basedir . '/dump.sql';
$node->command_ok(['pg_dump', '--clean', '--include-foreign-data=lake', '-t', 'c', '-f', $dump, 'postgres'], 'a dump with rows');
sql("\\i $dump");
is(comments('c') . sql('TABLE c'), 'engine||theirs1|1', "keeps the lake table's comments");

$rest->stop;
done_testing();
