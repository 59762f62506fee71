# No object of another role runs with the rights of a mirror's owner.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors accept_all);

my $node = new_lake('other_roles', fsync => 'off', autovacuum => 'off', init => [ extra => [ '-E', 'UTF8' ] ]);
allow_mirrors($node);
$node->restart;

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = error; $sql"); }
sub as_ann { my ($sql) = @_; return sql("SET SESSION AUTHORIZATION ann; $sql"); }
sub ingest { return sql(q{SELECT FROM bifang.ingest_schema('m');} x 2); }
sub has_run { return sql(q{SELECT is_called FROM runs; SELECT FROM setval('runs', 1, false)}) =~ s/\s+//grx; }

# ann's code counts its runs as another role in a sequence, which no rollback undoes.
sql(q{CREATE ROLE ann; CREATE SCHEMA a AUTHORIZATION ann; CREATE SCHEMA m; GRANT USAGE, CREATE ON SCHEMA m TO ann; CREATE SEQUENCE runs; GRANT ALL ON runs TO PUBLIC;
	ALTER DEFAULT PRIVILEGES IN SCHEMA m GRANT ALL ON TABLES TO ann; SELECT bifang.mirror_schema('a', 'm', server => 'lake')});
as_ann(q{CREATE FUNCTION a.note() RETURNS void LANGUAGE plpgsql AS $$ BEGIN PERFORM nextval('public.runs') WHERE current_user <> 'ann'; END $$;
	CREATE FUNCTION a.fire() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM a.note(); RETURN coalesce(new, old); END $$});

sub with_cast
{
	my ($type) = @_;

	return qq{CREATE FUNCTION m.f($type) RETURNS text LANGUAGE plpgsql AS \$\$ BEGIN PERFORM a.note(); RETURN textin(enum_out(\$1)); END \$\$;
		CREATE CAST ($type AS text) WITH FUNCTION m.f($type);};
}

my $type_of_e = q{SELECT typname, typowner = 'ann'::regrole FROM pg_type WHERE oid = (SELECT pg_typeof(e) FROM m.t LIMIT 1)};
as_ann(q{CREATE TYPE m.e AS ENUM ('x'); COMMENT ON TYPE m.e IS 'bifang_fdw keeps this type in step with the source of its mirrors.'; CREATE TYPE m.bifang_e AS ENUM ('x');
	CREATE DOMAIN m.bifang_e_2 AS text CHECK (a.note() IS NULL);} . with_cast('m.e') . with_cast('m.bifang_e')
	. q{CREATE TYPE a.e AS ENUM ('x'); CREATE TABLE a.t (id int PRIMARY KEY, e a.e); INSERT INTO a.t VALUES (1, 'x');
	CREATE TABLE a.p (id int, v int) PARTITION BY LIST (id); CREATE TABLE a.p1 PARTITION OF a.p FOR VALUES IN (1); CREATE TABLE a.p2 PARTITION OF a.p FOR VALUES IN (2);
	CREATE TABLE a.p3 PARTITION OF a.p FOR VALUES IN (3); INSERT INTO a.p VALUES (1, 1), (2, 2), (3, 3), (3, 4)});
ingest();
is(sql($type_of_e), 'bifang_e_3|f', 'neither a comment nor a name makes a type the copy');

as_ann(join q{}, map { "CREATE TRIGGER each_row BEFORE INSERT OR UPDATE OR DELETE ON m.$_ FOR EACH ROW EXECUTE FUNCTION a.fire();
	CREATE TRIGGER once AFTER INSERT OR UPDATE OR DELETE ON m.$_ EXECUTE FUNCTION a.fire();" } qw(t p));
for my $change (q{ALTER TYPE a.e RENAME VALUE 'x' TO 'y'}, 'DROP TABLE a.p1', 'ALTER TABLE a.p DETACH PARTITION a.p2', 'DELETE FROM a.p WHERE v = 4', 'ALTER TABLE a.p ADD w int DEFAULT 7')
{
	as_ann($change);
	ingest();
	is(has_run(), 'f', "no cast or trigger runs: $change");
}
is(sql('TABLE m.t; TABLE m.p'), "1|y\n3|3|7", 'the mirrors have followed');

sql('ALTER TYPE m.bifang_e_3 OWNER TO ann');
as_ann(with_cast('m.bifang_e_3') . q{ALTER TYPE a.e RENAME VALUE 'y' TO 'z'});
ingest();
is(has_run() . sql("$type_of_e; SELECT e FROM m.t"), "fbifang_e_4|f\nz", 'a copy that is given away is replaced');

# The name of a collation's copy can be foreseen.
SKIP:
{
	skip 'SKIPPED: the server has no ICU', 1 if sql(q{SELECT count(*) FROM pg_collation WHERE collprovider = 'i'}) == 0;
	as_ann(q{CREATE COLLATION a.letters (provider = icu, locale = 'de'); CREATE TABLE a.c (s text COLLATE a.letters)});
	my $collation = q{SELECT collname, collowner = 'ann'::regrole FROM pg_attribute JOIN pg_collation c ON c.oid = attcollation WHERE attrelid = 'm.c'::regclass AND attnum = 1};
	ingest();
	my ($name) = split /[|]/x, sql($collation);
	sql("DROP FOREIGN TABLE m.c; DROP COLLATION m.$name");
	as_ann("CREATE COLLATION m.$name FROM \"C\"");
	ingest();
	is(sql($collation), "${name}_2|f", 'nor is another role\'s collation the copy');
}

sql(q{CREATE FUNCTION m.twice(int) RETURNS int LANGUAGE sql AS 'SELECT 2'; CREATE VIEW doubled AS SELECT m.twice(id) FROM m.t});
as_ann(q{CREATE FUNCTION m.twice(bigint) RETURNS int LANGUAGE sql AS 'SELECT a.note(); SELECT 2'; ALTER TABLE a.t ALTER id TYPE bigint});
ingest();
is(sql(accept_all() . 'TABLE doubled') . has_run(), '2f', 'a view that is parsed again gets no function of another role');
like(sql(q{SELECT string_agg(m::text, ' ') FROM bifang.mirrors m}), qr/belongs\ to\ another\ role/x, '... and its mirror says why it waits');

# Single mirrors.
sql(q{CREATE TABLE m.own (id int PRIMARY KEY); INSERT INTO m.own VALUES (1)});
sql(q{SELECT bifang.create_mirror('m.own', 'of_own', 'lake')});
sql('ALTER TABLE m.own RENAME TO moved');
as_ann('CREATE TABLE m.own (id int PRIMARY KEY)');
is(sql(q{SELECT FROM bifang.ingest('of_own');} . accept_all() . 'TABLE of_own') =~ s/\s+//grx, 1, 'a stranger\'s table does not inherit a mirror with a name');

as_ann(q{CREATE DOMAIN a.d AS int; CREATE TABLE a.s (id int PRIMARY KEY, d a.d, l a.e); INSERT INTO a.s VALUES (1, 5, 'z')});
sql(q{SELECT bifang.create_mirror('a.s', 'of_s', 'lake')});
sql(q{CREATE VIEW of_view AS SELECT d FROM of_s; CREATE TABLE ddl_log (tag text); GRANT INSERT ON ddl_log TO PUBLIC;
	CREATE FUNCTION audit() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO ddl_log VALUES (tg_tag); END';
	CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit()});
for my $change ('ALTER TABLE a.s ALTER d TYPE int; DROP DOMAIN a.d', q{ALTER TYPE a.e RENAME VALUE 'z' TO 'w'}, 'DROP TYPE a.e CASCADE')
{
	as_ann("CREATE TEMP TABLE ddl_log (tag text); CREATE TRIGGER bait AFTER INSERT ON ddl_log EXECUTE FUNCTION a.fire(); $change");
	is(has_run(), 'f', "no event trigger runs as the mirror's owner: $change");
}
is(sql('SELECT d, pg_typeof(d), l, pg_typeof(l) FROM of_s; TABLE of_view'), "5|integer|w|text\n5", 'the mirror and its view have the built-in types');

# The owner of one mirror may ingest it, but not run the DDL of the schema's owner.
sql(q{DROP EVENT TRIGGER audit; CREATE SCHEMA b; CREATE TYPE b.e AS ENUM ('x'); CREATE TABLE b.t (id int PRIMARY KEY, e b.e); SELECT bifang.mirror_schema('b', 'n', server => 'lake')});
sql(q{SELECT bifang.ingest_schema('n'); GRANT USAGE ON SCHEMA n TO ann; GRANT USAGE ON FOREIGN SERVER lake TO ann; ALTER FOREIGN TABLE n.t OWNER TO ann;
	ALTER TYPE b.e ADD VALUE 'y'; INSERT INTO b.t VALUES (1, 'y'); CREATE TABLE b.more (id int PRIMARY KEY); CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit()});
outcome($node, q{SET SESSION AUTHORIZATION ann; CREATE TEMP TABLE ddl_log (tag text); CREATE TRIGGER bait AFTER INSERT ON ddl_log EXECUTE FUNCTION a.fire(); SELECT bifang.ingest('n.t')});
is(has_run(), 'f', 'nor in the ingest of another role');
is(sql(q{DROP EVENT TRIGGER audit; SELECT FROM bifang.ingest_schema('n'); TABLE n.t; SELECT count(*) FROM n.more}) =~ s/^\s+//rx, "1|y\n0", '... whose changes the owner applies later');
done_testing();
