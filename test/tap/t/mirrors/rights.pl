# Whose tables a schema's mirrors may replace, and with whose rights the code of a source's owner runs.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);
use Peer;

my $node = new_lake('mirror_rights', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');

allow_mirrors($node);
$node->restart;

my $session = open_session($node);
sub sql { my ($sql) = @_; return said($session, $sql); }
sub as_ann { my ($sql) = @_; return sql("SET ROLE ann; $sql; RESET ROLE"); }
sub ingest { return sql(q{SELECT FROM bifang.ingest_schema('dst')}); }
sub source { my ($name) = @_; return sql("CREATE TABLE src.$name (id int PRIMARY KEY, v text); INSERT INTO src.$name VALUES (1, 'secret')"); }
sub lake_table { my ($name, $options) = @_; return "CREATE FOREIGN TABLE $name (id int, v text) SERVER lake @{[ $options // q{} ]}; INSERT INTO $name VALUES (1, 'own')"; }
sub shown { my ($name) = @_; return sql("SELECT v FROM dst.$name; SELECT state, error ~ 'already exists' FROM bifang.mirrors WHERE source_name = 'src.$name'"); }

my $replace = q{SELECT FROM bifang.mirror_schema('src', 'dst', 'lake', replace => true)};

sql('SET client_min_messages = error; CREATE ROLE ann; CREATE SCHEMA src; CREATE SCHEMA dst; GRANT USAGE, CREATE ON SCHEMA dst, public TO ann; GRANT USAGE ON FOREIGN SERVER lake TO ann');

# ---- replace => true

source('a');
sql(lake_table('dst.a') . q{;} . lake_table('dst.unmatched'));
sql($replace);
source('unmatched');
is(ingest() . shown('a'), "secret\nfollowing|", 'a table of the call is replaced');
is(shown('unmatched'), "own\nstopped|t", 'but none that had no source then');
sql(lake_table('dst.later'));
as_ann(lake_table('dst.notes'));
source($_) for qw(later notes);
is(ingest() . shown($_), "own\nstopped|t", "nor the later table $_") for qw(later notes);
sql('UPDATE bifang.schema_mirror SET replaces = true');
is(ingest() . shown('later'), "own\nstopped|t", 'also if release 0.4 has stored the argument');
like(sql($replace), qr/\A42501:.*dst[.]notes/x, 'a new call refuses to give rows to the owner of another table');
is(ingest() . shown('notes'), "own\nstopped|t", 'which stays as it is');
sql("GRANT SELECT ON src.notes TO ann; $replace");
is(ingest() . shown($_), "secret\nfollowing|", "unless that role can read the source: $_ is replaced") for qw(notes later unmatched);

as_ann(lake_table('dst.kept') . '; DROP FOREIGN TABLE dst.kept');
sql('CREATE TABLE src.kept (id int, v text)');
sql(q{SELECT bifang.mirror_schema('src', 'dst', 'lake', options => '{"managed": "false"}')});
like(ingest() . sql(q{SELECT state, error FROM bifang.mirrors WHERE source_name = 'src.kept'}), qr/\Astopped.*already\ exists/x, 'a new mirror is not bound to a lake table with other rows');

# ---- the code of the source's owner

as_ann(q{CREATE FUNCTION f(int) RETURNS boolean LANGUAGE plpgsql AS $$BEGIN RAISE LOG 'runs as %', current_user; RETURN true; END$$;
	CREATE DOMAIN d AS int CHECK (public.f(VALUE)); CREATE TYPE pair AS (a d); CREATE TYPE e AS ENUM ('one');
	CREATE FUNCTION number(e) RETURNS int LANGUAGE plpgsql AS $$BEGIN RETURN public.f(1)::int; END$$; CREATE CAST (e AS int) WITH FUNCTION number AS ASSIGNMENT;
	CREATE FUNCTION fixed(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$BEGIN PERFORM public.f(1); RETURN $1; END$$});
for my $case (
	[ 'an array of a domain', '(id int PRIMARY KEY, v d[])', q{'{1}'} ],
	[ 'a record with a domain', '(id int PRIMARY KEY, v pair)', q{'(1)'} ],
	[ 'a cast', '(id int PRIMARY KEY, v e)', q{'one'}, '(id int, v int)' ],
	[ 'a default, a check, a generated column, an index and a partition key',
		'(id int, v int CHECK (f(v)), w int DEFAULT fixed(1), g int GENERATED ALWAYS AS (fixed(v)) STORED) PARTITION BY LIST ((id + fixed(0))); CREATE TABLE s1 PARTITION OF s DEFAULT; CREATE INDEX ON s ((v + fixed(1)))', 1 ])
{
	my ($title, $definition, $value, $columns) = @{$case};
	my $logged = -s $node->logfile;

	as_ann("CREATE TABLE s $definition; INSERT INTO s VALUES (1, $value)");
	sql("CREATE FOREIGN TABLE m $columns SERVER lake") if $columns;
	my $rows = sql(q{SELECT bifang.create_mirror('s', 'm'} . ($columns ? ')' : q{, 'lake')}));

	$rows .= as_ann("INSERT INTO s VALUES (2, $value); ALTER TABLE s ADD later d") . sql(q{SELECT bifang.ingest('m'); SELECT count(*) FROM bifang.verify_mirror('m')});
	like(join(q{ }, $rows, grep { $_ ne 'ann' } slurp_file($node->logfile, $logged) =~ /LOG:\ \ runs\ as\ (\w+)/gx), qr/\A1[12]\n0\z/x, "$title: no code runs as the mirror's owner");
	sql(q{DROP FOREIGN TABLE m; DROP TABLE s; SELECT bifang.drop_table('lake', 'public', 'm')});
}

# ---- a table that takes the name of a single mirror's source

sql('CREATE TABLE log (id int PRIMARY KEY); INSERT INTO log VALUES (1)');
sql(q{SELECT bifang.create_mirror('log', 'of_log', 'lake')});
sql('ALTER TABLE log RENAME TO log_old; CREATE TABLE log (id int PRIMARY KEY)');
is(sql(q{SELECT FROM bifang.ingest('of_log'); SELECT count(*) FROM of_log}), 0, 'a single mirror follows the name of its source');

$session->quit;
# ---- types

sql(q{CREATE SCHEMA ext; CREATE EXTENSION citext SCHEMA ext; CREATE SCHEMA names; CREATE TABLE names.t (id int PRIMARY KEY, v ext.citext); CREATE SCHEMA of_names AUTHORIZATION ann;
	GRANT USAGE ON SCHEMA names TO ann; GRANT SELECT ON names.t TO ann; GRANT EXECUTE ON FUNCTION bifang.mirror_schema TO ann});
as_ann(q{SELECT bifang.mirror_schema('names', 'of_names', 'lake')});
like((outcome($node, q{SELECT bifang.ingest_schema('of_names')}))[2], qr/"v".*is\ text\ instead\ of\ citext/x, 'a warning tells of a type that the owner may not use');
is(sql(q{GRANT USAGE ON SCHEMA ext TO ann; INSERT INTO names.t VALUES (1, 'a'), (2, 'A'); SELECT FROM bifang.ingest_schema('of_names'); SELECT count(DISTINCT v) FROM of_names.t}), 1, 'and the column gets it with the right');
like((outcome($node, q{REVOKE USAGE ON SCHEMA ext FROM ann; INSERT INTO names.t VALUES (3); SELECT bifang.ingest_schema('of_names')}))[2], qr/is\ text\ instead/x, 'or loses it, with that warning');
sql(q{SELECT bifang.forget_warnings('of_names.t'); ALTER TABLE names.t ADD w text; SELECT bifang.ingest_schema('of_names'); ALTER TABLE names.t ALTER w TYPE ext.citext; SELECT bifang.ingest_schema('of_names')});
like(sql(q{SELECT warnings FROM bifang.lag WHERE foreign_table = 'of_names.t'::regclass}), qr/"w".*is\ text\ instead/x, 'which also comes for a text column that becomes of that type');

# ---- views

sql(q{CREATE SCHEMA hidden; CREATE TABLE hidden.t (id int PRIMARY KEY, v int)});
sql(q{SELECT bifang.create_mirror('hidden.t', 'hidden.m', 'lake'); CREATE VIEW public.of_m AS TABLE hidden.m; ALTER VIEW of_m OWNER TO ann; ALTER TABLE hidden.t ALTER v TYPE bigint});
like((outcome($node, q{SELECT bifang.ingest('hidden.m')}))[2], qr/Grant\ that\ role\ USAGE/x, 'a hint names the right that the owner of a view lacks');
is(sql(q{GRANT USAGE ON SCHEMA hidden TO ann; SELECT FROM bifang.ingest('hidden.m'); SELECT pg_typeof((NULL::of_m).v)}), 'bigint', 'and the mirror follows with it');

sql(q{CREATE ROLE bob SUPERUSER; SET ROLE bob; CREATE TYPE tone AS ENUM ('a'); CREATE TABLE toned (id int PRIMARY KEY, t tone)});
sql(q{SELECT bifang.create_mirror('toned', 'of_toned', 'lake'); CREATE MATERIALIZED VIEW tones AS TABLE of_toned; RESET ROLE});
is(sql(q{DROP OWNED BY bob; SELECT to_regclass('of_toned') IS NULL}), 't', 'DROP OWNED takes a mirror together with its enum and its materialized view');

done_testing();
