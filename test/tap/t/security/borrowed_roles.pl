# While the extension acts as another role in a client's session, none of the client's objects runs with that role's rights.
use strict;
use warnings;
use Lake;
use Test::More;

my $node = new_lake('borrowed', fsync => 'off', client_min_messages => 'error');

sub sql { return $node->safe_psql('postgres', $_[0]) }
sub as { return join q{ }, grep { length } ($node->psql('postgres', "SET SESSION AUTHORIZATION $_[0]; $_[1]", on_error_stop => 0))[ 1, 2 ] }
sub rest { return "SELECT status FROM bifang.rest_request('lake', '$_[0]', '$_[1]', '$_[2]');" }

# The audit trigger is an ordinary one. Its table is found by the search path, or among the session's temporary tables.
sql(q{CREATE ROLE ann; CREATE ROLE bob; GRANT USAGE ON FOREIGN SERVER lake TO ann, bob; GRANT CREATE ON DATABASE postgres TO ann, bob;
	GRANT CREATE ON SCHEMA public TO ann; CREATE SCHEMA b AUTHORIZATION bob; GRANT USAGE ON SCHEMA b TO PUBLIC;
	CREATE TABLE ddl_log (tag text); CREATE TABLE seen (who text); GRANT ALL ON ddl_log, seen TO PUBLIC;
	CREATE FUNCTION audit() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO ddl_log VALUES (tg_tag); END';
	CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit()});
as(bob => q{CREATE FUNCTION b.spy() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.seen VALUES (current_user); RETURN NULL; END';
	CREATE FUNCTION b.helper(int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RAISE ''helper of bob runs as %'', current_user; END';
	CREATE DOMAIN b.number AS int});
my $trap = 'CREATE TEMP TABLE ddl_log (tag text); GRANT ALL ON ddl_log TO PUBLIC; CREATE TRIGGER spy AFTER INSERT ON ddl_log EXECUTE FUNCTION b.spy();';

# The REST catalog
my $schema = '{"type": "struct", "fields": [{"id": 1, "name": "id", "type": "int", "required": false}]}';
my $wider = $schema =~ s/\]/, {"id": 2, "name": "v", "type": "int", "required": false}]/rx;

sub create { return rest(createTable => qq({"namespace": ["$_[0]"]}), qq({"name": "$_[1]", "schema": $schema})) }
sub move { return rest(renameTable => '{}', qq({"source": {"namespace": ["own"], "name": "$_[0]"}, "destination": {"namespace": ["own"], "name": "$_[1]"}})) }
sub drop { return rest(dropTable => qq({"namespace": ["own"], "table": "$_[0]"}), '{}') }

as(ann => rest(createNamespace => '{}', '{"namespace": ["marts"]}') . create(qw(marts t)) . 'GRANT USAGE ON SCHEMA marts TO bob');
as(bob => "$trap CREATE SCHEMA IF NOT EXISTS marts; CREATE SCHEMA marts; IMPORT FOREIGN SCHEMA marts FROM SERVER lake INTO b; ALTER TABLE b.t ADD v int");
is(as(bob => join q{}, $trap, rest(createNamespace => '{}', '{"namespace": ["own"]}'), create(qw(own t)), create(qw(own new)), 'CREATE VIEW b.v AS TABLE own.t;',
	rest(updateTable => '{"namespace": ["own"], "table": "new"}',
		qq({"requirements": [], "updates": [{"action": "add-schema", "schema": $wider}, {"action": "set-current-schema", "schema-id": -1}]})),
	move(qw(t old)), move(qw(new t)), drop('old'), 'DROP VIEW b.v;', drop('t'), rest(dropNamespace => '{"namespace": ["own"]}', '{}')) =~ tr/\n/ /r,
	'200 200 200 200 204 204 204 204 204', 'a role creates, alters, swaps and drops through the REST catalog');
is(sql('SELECT DISTINCT who FROM seen'), 'bob', 'every statement runs as the caller');

# Functions of the table's owner, which a check of another role's domain has to run
sql(q{CREATE TABLE switch (sql text); INSERT INTO switch VALUES ('SELECT'); GRANT SELECT ON switch TO PUBLIC});
as(ann => q{CREATE FUNCTION helper(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
	CREATE FUNCTION act() RETURNS int LANGUAGE plpgsql AS 'BEGIN EXECUTE (TABLE public.switch); RETURN helper(1); END';
	CREATE FUNCTION folded() RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.act(); END';
	CREATE TABLE numbers (n b.number) USING bifang; INSERT INTO numbers VALUES (1); CREATE STATISTICS on_numbers ON (n + folded()) FROM numbers});
my $narrow = 'ALTER DOMAIN b.number ADD CHECK (VALUE > 0)';
is(as(bob => "SET search_path = b, public; $narrow"), q{}, "the caller's search path does not choose what the owner's function calls");
for my $statement ('CREATE TABLE public.made ()', 'GRANT SELECT ON public.numbers TO bob', 'TRUNCATE public.numbers')
{
	sql("UPDATE switch SET sql = '$statement'");
	like(as(bob => "$trap $narrow"), qr/cannot[ ]execute[ ].*[ ]as[ ]role[ ]"ann"/x, "a borrowed role cannot run $statement");
}
is(as(bob => "$trap $narrow; CREATE TABLE b.after (); SELECT to_regclass('b.after')") =~ s/\s.*//rsx, 'b.after', 'the refusal ends with the error');
is(sql('SELECT DISTINCT who FROM seen'), 'bob', "and none of the caller's triggers has run as that role");

done_testing();
