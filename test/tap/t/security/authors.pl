# A role's code in a domain, a constraint, a default or a range type runs only with that role's rights: in each job of the worker, in each
# function that a superuser calls, and in other roles' queries.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

my $node = new_lake('authors', fsync => 'off', log_statement => 'none',
	'bifang.worker_naptime' => '1s', 'bifang.garbage_grace' => 0);
my $dir = PostgreSQL::Test::Utils::tempdir();
my $seen = 0;

allow_mirrors($node);
$node->restart;

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = error; $sql"); }

# The roles that have run ann's code since the last call.
sub runners
{
	my $log = slurp_file($node->logfile, $seen);
	my %roles = map { $_ => 1 } $log =~ /LOG:\ \ runs\ as\ (\w+)/gx;

	$seen += length $log;
	return join q{ }, sort keys %roles;
}

sub only_ann
{
	my ($sql, $must_run) = @_;

	sql($sql);
	like(runners(), $must_run ? qr/\Aann\z/x : qr/\A(?:ann)?\z/x, $sql);
	return;
}

mkdir "$dir/k=1";
append_to_file("$dir/k=1/a.csv", "list\n\"{1,2}\"\n");
sql(<<'SQL');
CREATE ROLE ann; CREATE ROLE bob; GRANT CREATE ON SCHEMA public TO ann, bob; GRANT USAGE ON FOREIGN SERVER lake TO ann, bob;
SET ROLE ann;
CREATE FUNCTION noted(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$BEGIN IF $1 < 3 THEN RAISE LOG 'runs as %', current_user; END IF; RETURN $1; END$$;
CREATE FUNCTION distance(int, int) RETURNS float8 LANGUAGE sql IMMUTABLE AS 'SELECT public.noted(1)::float8';
CREATE DOMAIN checked AS int CHECK (noted(VALUE) > 0);
CREATE DOMAIN folded AS int CHECK (VALUE >= noted(1));
CREATE TYPE pair AS (a checked, b folded);
CREATE TYPE span AS RANGE (subtype = checked);
CREATE TYPE measured AS RANGE (subtype = int, subtype_diff = distance);
CREATE TABLE source (id int PRIMARY KEY, v checked, f folded, list checked[], p pair, s span, m measured);
CREATE TABLE keyed (id checked PRIMARY KEY, f folded, list checked[], p pair, s span, at timestamptz, plain int DEFAULT noted(1)) USING bifang;
ALTER FOREIGN TABLE keyed OPTIONS (ADD freshness '1', ADD roll_age '1', ADD retention '1 day', ADD retention_column 'at');
CREATE TABLE estimated (id int PRIMARY KEY, v int) USING bifang;
INSERT INTO estimated VALUES (1, 1);
CREATE STATISTICS of_sums ON (v + noted(1)), id FROM estimated;
GRANT SELECT ON keyed TO bob;
RESET ROLE;
CREATE DOMAIN of_superuser AS int CHECK (noted(VALUE) > 0);
CREATE TABLE borrowing (id of_superuser) USING bifang;
SELECT bifang.create_mirror('source', 'mirror', 'lake');
GRANT INSERT ON borrowing TO ann;
SQL
sql("CREATE FOREIGN TABLE listed (list checked[], k checked) SERVER lake OPTIONS (format 'csv', location '$dir/**/*.csv')");
is(runners() =~ s/ann//rx, q{}, 'creating the tables');

sub add_rows
{
	my ($first) = @_;
	my $values = "1, ARRAY[1], (1, 1)::pair, span(1, 2)";
	my $ids = "generate_series($first, $first + 1100) g";

	sql("SET ROLE ann; INSERT INTO source SELECT g, 1, $values, measured(g, g + 1) FROM $ids; INSERT INTO borrowing VALUES (1);
		INSERT INTO keyed SELECT g, $values, now() - g % 9 / 8 * interval '2 days' FROM $ids; UPDATE source SET v = 2 WHERE id = 1; DELETE FROM keyed WHERE id = $first + 5");
	return;
}

add_rows(1);
only_ann(q{SELECT bifang.ingest('mirror')});
only_ann("SELECT count(t) FROM $_ t", 1) for qw(keyed mirror borrowing listed);
only_ann('SELECT sum(f), count(DISTINCT v) FROM mirror', 1);
only_ann('SET ROLE bob; SET search_path = pg_temp; SELECT count(t) FROM public.keyed t', 1);
only_ann('SELECT * FROM bifang.check()', 1);
only_ann(q{SELECT bifang.set_primary_key('estimated', 'id, v'); ALTER FOREIGN TABLE estimated ADD CHECK (v > 0)}, 1);
only_ann("ANALYZE $_", $_ eq 'keyed') for qw(keyed mirror borrowing);
# The mirror has the range as text, so this table brings the type itself to a superuser's ANALYZE.
only_ann('CREATE TABLE ranges (m measured) USING bifang; INSERT INTO ranges VALUES (measured(1, 2)), (measured(2, 4)); ANALYZE ranges');
for my $table (qw(keyed mirror))
{
	only_ann("SELECT bifang.$_('$table')") for qw(commit roll offload flush optimize expire reindex table_size manifest);
	only_ann("VACUUM (FULL, ANALYZE) $table");
}
only_ann(q{SELECT bifang.verify_mirror('mirror')});
only_ann(q{SELECT bifang.reload_mirror('mirror'); SELECT bifang.ingest('mirror')});
only_ann("COPY keyed TO '$dir/keyed.parquet' (FORMAT parquet)", 1);
only_ann(q{SELECT bifang.set_property('keyed', 'format-version', '3'); ALTER FOREIGN TABLE keyed ALTER plain SET DEFAULT noted(2)});

sql(q{SELECT bifang.create_mirror('source', 'later', 'lake'); ALTER FOREIGN TABLE later OPTIONS (ADD freshness '1')});
add_rows(2000);
start_worker($node);
ok($node->poll_query_until('postgres', q{SELECT sum(rows) >= 2202 FROM bifang.table_size('later') WHERE tier = 'parquet'}), 'the worker flushes the mirror');
ok($node->poll_query_until('postgres', q{SELECT reltuples > 1000 FROM pg_class WHERE relname = 'later'}), 'and analyzes it');
ok($node->poll_query_until('postgres', q{SELECT count(*) = 0 FROM keyed WHERE at < now() - interval '1 day'}), 'and deletes old rows');
is(runners(), 'ann', 'the jobs of the worker');

sql(<<'SQL');
CREATE SCHEMA types AUTHORIZATION ann; CREATE SCHEMA lists AUTHORIZATION ann; CREATE SCHEMA bobs AUTHORIZATION bob; GRANT USAGE ON SCHEMA bobs TO ann;
SET ROLE ann;
CREATE TABLE countries AS SELECT 'de' AS code;
CREATE FUNCTION is_country(text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$BEGIN RETURN $1 IN (TABLE countries); END$$;
CREATE DOMAIN types.country AS text CHECK (is_country(VALUE));
CREATE TABLE people (born_in types.country) USING bifang;
INSERT INTO people VALUES ('de');
GRANT SELECT ON people TO bob;
SQL
my $as_bob = q{SET ROLE bob; SET search_path = pg_temp, bobs; CREATE TEMP TABLE countries (code text); CREATE TABLE IF NOT EXISTS bobs.countries (code text); TABLE public.people};

is((outcome($node, $as_bob))[1], 'de', q{a check finds names in the default path, and not in the reader's});
sql('ALTER TABLE countries SET SCHEMA lists; ALTER ROLE ann SET search_path = lists');
is((outcome($node, $as_bob))[1], 'de', q{and in the author's own path});

sql(q{GRANT ALL ON SCHEMA types TO bob; SET ROLE bob; CREATE VIEW types.countries AS SELECT 'xx' AS code; GRANT SELECT ON types.countries TO ann});
is((outcome($node, $as_bob))[1], 'de', q{the author's path comes before the domain's schema});
is((outcome($node, q{SET search_path = ''; TABLE public.people}))[1], 'de', q{a superuser's read has the author's path too});
sql(q{SET ROLE ann; SET search_path = lists, public; INSERT INTO people SELECT 'de' FROM generate_series(1, 1100); ALTER FOREIGN TABLE people OPTIONS (ADD freshness '1')});
ok($node->poll_query_until('postgres', q{SELECT reltuples > 1000 OR EXISTS (SELECT FROM bifang.lag WHERE alert = 'stopped') FROM pg_class WHERE relname = 'people'})
	  && sql(q{SELECT reltuples > 1000 FROM pg_class WHERE relname = 'people'}) eq 't', 'the worker analyzes without the check');

sql('SET ROLE ann; CREATE DOMAIN open AS int; SET ROLE bob; CREATE TABLE lent (v checked, o open) USING bifang; INSERT INTO lent VALUES (1, 1); GRANT SELECT ON lent TO ann');
runners();
sql('SET ROLE bob; TABLE lent');
is(runners(), 'bob', q{bob's own values do not get ann's rights});
only_ann($_, 1) for 'SET ROLE ann; TABLE lent', 'TABLE lent', 'SET ROLE ann; ALTER DOMAIN open ADD CHECK (noted(VALUE) > 0)';
sql('CREATE ROLE readers ROLE bob; GRANT SELECT ON lent TO readers; SET ROLE readers; TABLE lent');
is(runners(), q{}, 'a third role lends neither of them the rights of the other');

sql(q{CREATE FUNCTION is_lower(v varchar) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN v = lower(v); END'; CREATE DOMAIN code AS varchar CHECK (is_lower(VALUE));
	CREATE TABLE codes (c code) USING bifang; INSERT INTO codes VALUES ('a');
	SET ROLE ann; CREATE FUNCTION public.lower(varchar) RETURNS text LANGUAGE sql AS 'SELECT public.noted(1)::text'});
only_ann(q{SET search_path = pg_catalog, pg_temp; ANALYZE public.codes; TABLE public.codes});

only_ann(q{ALTER TABLE estimated ADD who text; ALTER TABLE estimated ALTER who TYPE name USING current_user}, 1);
is(sql('SET ROLE ann; SELECT DISTINCT who FROM estimated'), 'postgres', 'a rewrite computes its values as the caller');
is((outcome($node, 'CREATE SCHEMA closed; CREATE TABLE closed.t (a int, b int) USING bifang; CREATE STATISTICS closed.s ON a, b FROM closed.t; ALTER TABLE closed.t OWNER TO bob;
	ALTER TABLE closed.t ADD CHECK (a > 0)'))[0], 0, 'statistics without expressions need no rights of the owner');

append_to_file("$dir/k=1/a.csv", "\"{0}\"\n");
like((outcome($node, 'TABLE listed'))[2], qr/violates\ check\ constraint/x, 'the check still refuses a value');
is(sql(q{DO $$BEGIN PERFORM count(list) FROM listed; EXCEPTION WHEN check_violation THEN END$$; SELECT current_user, current_setting('search_path')}),
	'postgres|"$user", public', 'and the role is itself again');
done_testing();
