# Two changes of type in a row, among related types, give a lake table the values of its heap twin. The rows are in Parquet and in the log.
use strict;
use warnings;
use Test::More;
use Lake;

my $seed = $ENV{BIFANG_SEED} // 1;
my $cases = 8;    # for each family
my $node = new_lake('retype_matrix', fsync => 'off', timezone => 'Europe/Oslo');

$node->safe_psql('postgres', <<'SQL');
CREATE DOMAIN short AS varchar(3); CREATE DOMAIN cents AS numeric(50,2); CREATE DOMAIN seconds AS interval(0);

CREATE FUNCTION passes(command text) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE command;
	RETURN true;
EXCEPTION WHEN OTHERS THEN
	RETURN false;
END$$;

-- The values under each type, and the state that ends the changes. The last one rolls all back.
CREATE FUNCTION outcome(is_lake boolean, types text[], rows text, with_using boolean) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	seen text := '';
	shown text;
	type text;
BEGIN
	EXECUTE format(CASE WHEN is_lake THEN 'CREATE FOREIGN TABLE changed (c %s) SERVER lake OPTIONS (managed ''true'')' ELSE 'CREATE TABLE changed (c %s)' END, types[1]);
	EXECUTE 'INSERT INTO changed VALUES ' || rows;
	PERFORM bifang.flush('changed') WHERE is_lake;
	EXECUTE 'INSERT INTO changed VALUES ' || rows;
	FOREACH type IN ARRAY types[2:] LOOP
		EXECUTE 'ALTER TABLE changed ALTER c TYPE ' || type || CASE WHEN with_using THEN ' USING c::' || type ELSE '' END;
		EXECUTE 'SELECT array_agg(concat(c) ORDER BY concat(c)) FROM changed' INTO shown;
		seen := seen || shown;
	END LOOP;
	RAISE 'done';
EXCEPTION WHEN OTHERS THEN
	RETURN seen || SQLSTATE;
END$$;

-- A heap table needs USING where there is no assignment cast, and its twin then gets it too.
CREATE FUNCTION differences(types text[], samples text[], seed text, n int) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	path text[];
	rows text;
	with_using boolean;
	heap text;
	lake text;
	n_whole int := 0;
BEGIN
	FOR path IN SELECT ARRAY[a, b, c] FROM unnest(types) a, unnest(types) b, unnest(types) c WHERE b NOT IN (a, c) ORDER BY md5(a || b || c || seed) LOOP
		SELECT string_agg(format('(%L::text::%s)', v, path[1]), ',') INTO rows FROM unnest(samples) v
		WHERE passes(format('SELECT %L::text::%s', v, array_to_string(path, '::')));
		CONTINUE WHEN rows IS NULL;
		rows := rows || ',(NULL)';
		with_using := n % 2 = 0 OR outcome(false, path, rows, false) LIKE '%42804';
		heap := outcome(false, path, rows, with_using);
		lake := outcome(true, path, rows, with_using);
		IF heap <> lake THEN
			RETURN NEXT format('%s of %s, USING %s: %s instead of %s', path, rows, with_using, lake, heap);
		END IF;
		n_whole := n_whole + (heap LIKE '%P0001')::int;
		n := n - 1;
		EXIT WHEN n = 0;
	END LOOP;
	ASSERT n_whole > 0, 'no case ran to its end: ' || heap;
END$$;
SQL

for (
	[ 'text;varchar(3);short;char(3);char(6);bpchar;name;numeric;numeric(50,1);cents;numeric(6,2);json;jsonb;int;float8;bytea;xml', '1e3;1    ;1.449;-0.0; 2;1.50' ],
	[ 'text;varchar(8);interval;interval(1);interval(0);seconds;interval day;interval minute to second;time;time(0);timetz;timetz(1);timetz(0)', '1:2:3.46;1:2;1 day 0:0:59.96' ],
	[ 'smallint;int;bigint;real;float8;numeric;numeric(6,2);numeric(9,2);numeric(6,0);numeric(50,1);money;text;oid', '0.1;-1.449;2.5;32767' ],
	[ 'text[];varchar(3)[];char(3)[];char(6)[];numeric[];numeric(50,1)[];jsonb[];json[];smallint[];bigint[];text;name[]', '{1e3,NULL};{};{1.449};{"1    "}' ],
	[ 'text;json;jsonb;varchar(9);char(20);name', '{"b":1,  "a":2};{ };"\u0041";[1,2,3,4,5]' ],
	[ 'text;varchar(10);date;timestamp;timestamp(0);timestamptz;timestamptz(1);time', '2026-03-29 02:30:00.46;0044-03-15 BC' ],
	[ 'text;inet;cidr;varchar(8);char(12);bpchar;name', '10.0.0.1;10.0.0.1/8;10.0.0.0/8' ],
	[ 'text;bit(3);varbit;varbit(2);varchar(2);int;char(4)', '101;1;b10' ])
{
	my ($types, $samples) = @$_;

	is($node->safe_psql('postgres', "SET client_min_messages = warning; SELECT differences(string_to_array('$types', ';'), string_to_array('$samples', ';'), '$seed', $cases)"),
		q{}, "seed $seed: $types");
}

# A domain has one dimension, so its field cannot be written again with two. Every pair of types has the heap's values or an error.
is($node->safe_psql('postgres', <<'SQL'), q{}, 'arrays with more dimensions than their new type');
SET client_min_messages = warning; SET intervalstyle = sql_standard; SET datestyle = german;
CREATE TABLE samples (type, value) AS VALUES ('int', '16777217'), ('bigint', '1'), ('real', '0.1'), ('float8', '0.30000000000000004'), ('numeric', '1.449'),
	('numeric(6,2)', '2.5'), ('text', '1e3'), ('varchar(12)', '-1 2:03:04'), ('char(4)', 'a'), ('name', '\x41'), ('jsonb', '1.50'), ('bytea', 'A'), ('date', '2026-03-29'),
	('time', '1:2:3.46'), ('timestamp', '2026-03-29 02:30:00.46'), ('timestamptz', '2026-01-01'), ('interval', '1 day'), ('interval day', '1 day'), ('inet', '10.0.0.1');
SELECT format('CREATE DOMAIN %I AS %s[]', 'of ' || type, type) FROM samples \gexec
WITH pairs AS MATERIALIZED (SELECT ARRAY[a.type || '[][]', quote_ident('of ' || b.type)] AS path, format('(ARRAY[[%L::%s, NULL]])', a.value, a.type) AS rows
	FROM samples a, samples b WHERE passes(format('SELECT %L::%s::%s', a.value, a.type, b.type)))
SELECT path, lake, heap FROM pairs, outcome(true, path, rows, true) lake, outcome(false, path, rows, true) heap WHERE lake <> heap AND lake LIKE '%P0001';
SQL
done_testing();
