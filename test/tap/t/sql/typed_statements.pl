# A translated statement means what the typed one means: for event triggers, for other hooks, for keys, for LIKE and in a restore.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('typed', fsync => 'off', client_min_messages => 'warning');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $session = open_session($node);
sub sql { my ($sql) = @_; return said($session, $sql); }
sub complaints { my ($sql) = @_; return (outcome($node, $sql))[2]; }
sub option { my ($table, $name) = @_; return sql("SELECT option_value FROM pg_foreign_table, pg_options_to_table(ftoptions) WHERE ftrelid = '$table'::regclass AND option_name = '$name'"); }

# ---- event triggers

sql(q{CREATE TABLE seen (n serial, what text); CREATE TABLE model (id int PRIMARY KEY, v text); COMMENT ON COLUMN model.v IS 'said';
	CREATE FUNCTION see() RETURNS event_trigger LANGUAGE plpgsql AS $$
	DECLARE objects text;
	BEGIN
		IF tg_event = 'sql_drop' THEN
			SELECT string_agg(object_name, ',' ORDER BY object_name) INTO objects FROM pg_event_trigger_dropped_objects() WHERE original;
		ELSIF tg_event = 'ddl_command_end' THEN
			SELECT string_agg(DISTINCT object_identity, ',') INTO objects FROM pg_event_trigger_ddl_commands() WHERE object_type LIKE '%table';
		ELSE
			objects = to_regclass('e');
		END IF;
		INSERT INTO seen (what) VALUES (concat_ws(' ', tg_event, tg_tag, objects));
	END$$});

sub seen_with
{
	my ($filter, $method) = @_;
	my @events = qw(ddl_command_start sql_drop ddl_command_end);

	return sql(join(q{}, map { "CREATE EVENT TRIGGER a_$_ ON $_ $filter EXECUTE FUNCTION see();" } @events) . qq{TRUNCATE seen; SET default_table_access_method = $method;
		CREATE TABLE e (id int, v text); ALTER TABLE e ADD PRIMARY KEY (id); ALTER TABLE e DROP CONSTRAINT e_pkey, ADD w int; COMMENT ON TABLE e IS 'e';
		CREATE TABLE e2 (LIKE model INCLUDING ALL); CREATE TABLE e3 AS TABLE e; SELECT 1 AS i INTO e4; CREATE TABLE e5 () USING heap;
		CREATE TABLE IF NOT EXISTS e3 AS TABLE e; CREATE TABLE IF NOT EXISTS e (i int);
		DROP TABLE e; DROP TABLE IF EXISTS e2, e3, e4, e5, e6; RESET default_table_access_method;}
		  . join(q{}, map { "DROP EVENT TRIGGER a_$_;" } @events) . q{SELECT what FROM seen ORDER BY n});
}
for my $filter (q{}, q{WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'ALTER TABLE', 'DROP TABLE')},
	q{WHEN TAG IN ('CREATE TABLE', 'CREATE FOREIGN TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'DROP TABLE', 'DROP FOREIGN TABLE')})
{
	is(seen_with($filter, 'bifang'), seen_with($filter, 'heap'), "event triggers see what they see of heap tables $filter");
}
is(scalar(() = seen_with(q{WHEN TAG IN ('CREATE FOREIGN TABLE', 'DROP FOREIGN TABLE')}, 'bifang') =~ /^(?:sql_drop|ddl_command_end[ ]CREATE[ ]TABLE[ ]public[.]e$)/gmx),
	3, 'those for foreign tables fire too');

sql(q{CREATE TABLE kept (id int) USING bifang; CREATE FUNCTION guard() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'no'; END$$;
	CREATE EVENT TRIGGER guard ON ddl_command_start WHEN TAG IN ('CREATE TABLE', 'DROP TABLE', 'ALTER TABLE') EXECUTE FUNCTION guard()});
is(sql('DROP TABLE kept; ALTER TABLE kept ADD PRIMARY KEY (id); CREATE TABLE more (id int) USING bifang; SELECT count(*) FROM kept'), "0\nP0001: no\nP0001: no\nP0001: no", 'a guard holds');
is(sql('ALTER EVENT TRIGGER guard ENABLE REPLICA; CREATE TABLE more (id int) USING bifang; SET session_replication_role = replica; CREATE TABLE most (id int) USING bifang;
	RESET session_replication_role; DROP EVENT TRIGGER guard'), 'P0001: no', 'where it is enabled');
is(sql(q{CREATE FUNCTION stamp() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN ALTER TABLE stamped ADD s text; END';
	CREATE EVENT TRIGGER add_stamp ON ddl_command_end WHEN TAG IN ('CREATE TABLE AS') EXECUTE FUNCTION stamp();
	CREATE TABLE stamped USING bifang AS SELECT 1 AS i; DROP EVENT TRIGGER add_stamp; TABLE stamped}), '1|', 'a trigger at the end finds the table filled');

# ---- DROP TABLE

is(sql(q{CREATE TABLE d1 (i int) USING bifang; CREATE TABLE d2 () INHERITS (d1); CREATE TABLE d3 () INHERITS (d2) USING bifang; CREATE TABLE d4 (r d3);
	DROP TABLE d1, d2, d3, d4; SELECT count(*) FROM pg_class WHERE relname ~ '^d\d$'}), 0, 'lake and heap tables that depend on each other are dropped together');
like(sql('CREATE VIEW over AS TABLE kept; DROP TABLE kept, model; DROP TABLE kept, over; DROP TABLE more, pg_am; CREATE ROLE r; SET ROLE r; DROP TABLE more; RESET ROLE'),
	qr/\A2BP01.*\n42809.*\n42501.*\n42501/x, 'but no others');
is(sql('CREATE SCHEMA of_r AUTHORIZATION r; CREATE TABLE of_r.t (i int) USING bifang; SET ROLE r; DROP TABLE of_r.t; RESET ROLE'), q{}, "a schema's owner may drop");
unlike(complaints('ALTER TABLE model SET ACCESS METHOD bifang'), qr/preload/x, 'no hint asks to load a library that is loaded');

# ---- the primary key

my $twice = q{INSERT INTO u VALUES (1, 1); INSERT INTO u VALUES (1, 2); SELECT count(*) FROM u; DROP TABLE u};
for my $case (
	[ 'id int PRIMARY KEY', 'DROP CONSTRAINT IF EXISTS u_pkey', 2 ],
	[ 'id int PRIMARY KEY', 'DROP CONSTRAINT u_pkey', 2 ],
	[ 'id int CONSTRAINT pk PRIMARY KEY', 'DROP CONSTRAINT IF EXISTS pk', 2 ],
	[ 'id int CONSTRAINT pk PRIMARY KEY', 'DROP CONSTRAINT IF EXISTS u_pkey', 1 ],
	[ 'id int CONSTRAINT pk PRIMARY KEY', q{DROP CONSTRAINT pk; SELECT FROM bifang.set_primary_key('u', 'id'); ALTER TABLE u DROP CONSTRAINT IF EXISTS u_pkey}, 2 ],
	[ 'id int PRIMARY KEY', 'DROP CONSTRAINT IF EXISTS positive', 1 ],
	[ 'id int PRIMARY KEY CONSTRAINT u_pkey2 CHECK (id > 0)', 'DROP CONSTRAINT u_pkey2', 1 ],
	[ 'id int', 'ADD CONSTRAINT pk PRIMARY KEY (id); ALTER TABLE u DROP CONSTRAINT IF EXISTS pk', 2 ],
	[ 'id int PRIMARY KEY', 'DROP CONSTRAINT IF EXISTS u_pkey, ADD PRIMARY KEY (id, v)', 2 ],
	[ 'id int PRIMARY KEY', 'DROP CONSTRAINT u_pkey, ALTER id DROP NOT NULL', 2 ],
	[ 'id int CONSTRAINT pk PRIMARY KEY', 'DROP CONSTRAINT pk, ADD PRIMARY KEY (id); ALTER TABLE u DROP CONSTRAINT IF EXISTS pk', 1 ])
{
	is(sql("CREATE TABLE u ($case->[0], v int) USING bifang; ALTER TABLE u $case->[1]; $twice") =~ s/\n23505.*//rx, $case->[2], "$case->[0]: $case->[1]");
}
like(sql('CREATE TABLE old (id int) USING bifang WITH (primary_key = id); ALTER TABLE old RENAME TO renamed; ALTER TABLE renamed DROP CONSTRAINT IF EXISTS old_pkey'), qr/^42704/x,
	'a name that the key may have had is not skipped');
like(sql('SET ROLE r; ALTER TABLE renamed DROP CONSTRAINT renamed_pkey; RESET ROLE'), qr/^42501/x, 'only the owner drops the key');

sub required { my ($table) = @_; return sql("SELECT string_agg(attname, ',' ORDER BY attnum) FROM pg_attribute WHERE attrelid = '$table'::regclass AND attnum > 0 AND attnotnull"); }
like(sql('CREATE TABLE n (a int, b int, c int) USING bifang; INSERT INTO n VALUES (1, 1, NULL), (1, 2, NULL); ALTER TABLE n ADD PRIMARY KEY (c); ALTER TABLE n ADD PRIMARY KEY (a)'),
	qr/\A23502.*\n23505/x, 'ADD PRIMARY KEY checks the rows');
is(sql('ALTER TABLE n ADD PRIMARY KEY (b, a)') . required('n'), 'a,b', 'and makes its columns NOT NULL');
is(sql('CREATE TABLE tree (a int, b int) PARTITION BY LIST (a); CREATE TABLE twig PARTITION OF tree (PRIMARY KEY (b)) DEFAULT USING bifang') . required('twig'), 'b', 'as does a key of inherited columns');

# ---- LIKE

sql(q{CREATE TABLE source (id int, day date, v text, PRIMARY KEY (id)) USING bifang WITH (partition_by = 'month(day)', on_conflict = 'update', key_column = 'v');
	CREATE FOREIGN TABLE second (id int, day date, v text) SERVER lake OPTIONS (table 'source')});
for my $creation ('TEMP TABLE s (LIKE source INCLUDING ALL)', 'UNLOGGED TABLE s (LIKE source INCLUDING INDEXES)', 'TABLE s (LIKE source INCLUDING ALL)',
	'TABLE s (LIKE second INCLUDING ALL)', 'TABLE s (LIKE second INCLUDING ALL) USING bifang', 'TABLE s (LIKE source INCLUDING ALL, PRIMARY KEY (id))')
{
	is(sql("CREATE $creation; INSERT INTO s VALUES (1), (1) ON CONFLICT DO NOTHING; SELECT count(*) FROM s; DROP TABLE s"), 1, "$creation has the key");
}
is(sql('CREATE TEMP TABLE s (LIKE source INCLUDING ALL EXCLUDING INDEXES); INSERT INTO s VALUES (1), (1); DROP TABLE s'), q{}, 'unless it excludes indexes');
sql(q{CREATE TABLE whole (LIKE source INCLUDING ALL) USING bifang; CREATE TABLE bare (LIKE source) USING bifang;
	CREATE TABLE own (LIKE source INCLUDING ALL) USING bifang WITH (partition_by = 'year(day)', on_conflict = 'ignore')});
for my $case ([ 'whole', 'month(day)|update|v' ], [ 'bare', q{||} ], [ 'own', 'year(day)|ignore|v' ])
{
	is(join(q{|}, map { option($case->[0], $_) } qw(partition_by on_conflict key_column)), $case->[1], "the layout of the copy $case->[0]");
}
like(complaints('CREATE TABLE h (a int UNIQUE, b int); CREATE UNIQUE INDEX by_b ON h (b); CREATE INDEX plain ON h (a, b); CREATE TABLE like_h (LIKE h INCLUDING ALL) USING bifang'),
	qr/ERROR.*h_a_key.*EXCLUDING[ ]INDEXES/sx, 'a unique index that cannot be the key is refused');
like(complaints('CREATE TABLE two (id int PRIMARY KEY, email text NOT NULL UNIQUE); CREATE TABLE like_two (LIKE two INCLUDING ALL) USING bifang'), qr/ERROR.*two_email_key/x, 'and so is a second one');
like(complaints('CREATE TABLE parent (LIKE source INCLUDING ALL) PARTITION BY LIST (id)'), qr/ERROR.*primary[ ]key/x, 'and the key that would keep lake partitions from a parent');
is(complaints('CREATE TABLE parent (LIKE source INCLUDING ALL EXCLUDING INDEXES) PARTITION BY LIST (id); CREATE TABLE child PARTITION OF parent DEFAULT USING bifang'), q{}, 'the hint helps');

# ---- options that an earlier release stored

my $restoring = q{SET check_function_bodies = off; SET row_security = off; SET search_path = ''};
is(complaints(qq{$restoring; CREATE SERVER spaced FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'parquet');
	CREATE SERVER old FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_name 'old', warehouse '$dir/old lake ');
	CREATE FOREIGN TABLE public.spaced (i int) SERVER spaced OPTIONS (location '$dir/files '); RESET ALL;
	ALTER SERVER old OPTIONS (ADD freshness '30'); ALTER FOREIGN TABLE spaced OPTIONS (ADD missing_columns 'null'); ALTER TABLE spaced SET (missing_columns = 'error')}) =~ s/^(?!.*ERROR).*\n?//gmrx,
	q{}, 'a stored path that ends with a space blocks no other option');
like(sql("ALTER FOREIGN TABLE spaced OPTIONS (SET location '$dir/other '); ALTER SERVER old OPTIONS (SET warehouse '$dir/new lake ')"),
	qr/\A(?:.*ends[ ]with[ ]a[ ]space.*\n?){2}\z/x, 'a new one is refused');
sql('DROP SERVER spaced, old CASCADE');
$session->quit;

# ---- a dump of heap tables

$node->safe_psql('postgres', 'CREATE DATABASE heaps');
$node->safe_psql('heaps', q{CREATE TABLE filled (id serial PRIMARY KEY, v text CHECK (v <> '')); INSERT INTO filled (v) VALUES ('a'), ('b'); CREATE TABLE empty (id int CONSTRAINT pk PRIMARY KEY)});
system_or_bail(qw(pg_dump -Fc -f), "$dir/dump", $node->connstr('heaps'));
system_or_bail(qw(pg_dump -Fc --inserts -f), "$dir/inserts", $node->connstr('heaps'));
$node->safe_psql('postgres', 'CREATE DATABASE lakes');
$node->safe_psql('lakes', 'CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; ALTER DATABASE lakes SET default_table_access_method = bifang');

sub restores
{
	my ($name, @runs) = @_;
	my $failures = grep { !run_log([ qw(pg_restore --no-table-access-method --exit-on-error -d), $node->connstr('lakes'), @{$_} ]) } @runs;
	my (undef, $out) = $node->psql('lakes', q{INSERT INTO filled VALUES (1, 'c') ON CONFLICT DO NOTHING;
		SELECT (SELECT count(*) FROM filled), (SELECT count(*) FROM empty), string_agg(table_name, ' ' ORDER BY table_name) FROM bifang.tables; INSERT INTO empty VALUES (1)});

	return is("$failures $out", '0 2|0|empty filled', "heap tables are restored into the lake $name");
}
restores('by several connections', [ '--jobs=2', "$dir/dump" ]);
restores('over earlier ones', [ '--clean', "$dir/inserts" ]);
restores('also with --if-exists', [ '--clean', '--if-exists', '--jobs=2', "$dir/dump" ]);
$node->psql('lakes', 'DROP TABLE filled, empty');
restores('section by section', map { [ "--section=$_", "$dir/dump" ] } qw(pre-data data post-data));

# ---- pgaudit

SKIP:
{
	if ($node->safe_psql('postgres', q{SELECT count(*) FROM pg_available_extensions WHERE name = 'pgaudit'}) == 0)
	{
		diag('SKIPPED: pgaudit is not installed');
		skip('pgaudit is not installed', 4);
	}
	for my $libraries ('pgaudit, bifang_fdw', 'bifang_fdw, pgaudit')
	{
		$node->append_conf('postgresql.conf', "shared_preload_libraries = '$libraries'");
		$node->restart;
		for my $extension ('DROP EXTENSION IF EXISTS pgaudit', 'CREATE EXTENSION pgaudit')
		{
			my @statements = (
				[ 'DDL,CREATE', 'CREATE TABLE au (LIKE model INCLUDING COMMENTS) USING bifang' ], [ 'DDL,ALTER TABLE', 'ALTER TABLE au ADD PRIMARY KEY (id)' ],
				[ 'DDL,', 'CREATE TABLE au2 USING bifang AS TABLE au' ], [ 'DDL,CREATE TABLE', 'CREATE TABLE au3 ()' ], [ 'MISC,VACUUM', 'VACUUM ANALYZE au, au3' ],
				[ 'MISC,BEGIN', 'BEGIN' ], [ 'MISC,LOCK TABLE', 'LOCK au, au3, au2' ], [ 'MISC,COMMIT', 'COMMIT' ],
				[ 'READ,', "COPY au TO '$dir/au' (FORMAT parquet)" ], [ 'WRITE,', "COPY au FROM '$dir/au' (FORMAT parquet)" ], [ 'DDL,DROP TABLE', 'DROP TABLE au, au2, au3' ]);
			my $log = complaints(join ";\n", $extension, q{SET pgaudit.log = 'all'; SET pgaudit.log_client = on; SET pgaudit.log_level = warning}, map { $_->[1] } @statements);
			my @missing = grep { $log !~ /AUDIT:[ ]SESSION,\d+,\d+,\Q$_->[0]\E.*\Q$_->[1]\E/x } @statements;

			is(join("\n", $log =~ /(ERROR.*)/gx, map { $_->[1] } @missing), q{}, "pgaudit logs each statement in its class: $libraries; $extension");
		}
	}
}
done_testing();
