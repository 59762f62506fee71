# ALTER TABLE that needs new values writes the rows again. Each statement runs on a lake table and on a heap twin.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('rewrites', fsync => 'off', timezone => 'Europe/Oslo');

sub sql { my ($text) = @_; return $node->safe_psql('postgres', "SET client_min_messages = warning; $text") }
sub error_of { my ($text) = @_; return (outcome($node, "SET client_min_messages = warning; $text"))[2] }

sub state_of
{
	my ($text) = @_;
	my $error = error_of("\\set VERBOSITY sqlstate\n$text");

	return $error =~ /ERROR: +(\w+)/ ? $1 : 'ok';
}

sql(q{CREATE SCHEMA heap; CREATE SCHEMA lake; CREATE DOMAIN positive AS int CHECK (VALUE > 0); CREATE DOMAIN given AS int NOT NULL;
	CREATE DOMAIN seven AS int DEFAULT 7; CREATE TYPE pair AS (a int, b text); CREATE TYPE mood AS ENUM ('w0', 'w1', 'w2');
	CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''a trigger fired''; END'});

# The rows are in Parquet, in the log and deleted. The triggers must not fire.
sub make_tables
{
	my ($options) = @_;
	my $columns = 'id int NOT NULL, n bigint, price numeric(8,3), word text, code char(4), digits text, at timestamp, tags int[]';
	my $rows = q{SELECT i, nullif(i % 7, 0), i / 8.0, 'w' || i % 3, 'c' || i % 5, i::text, '2026-03-01 10:00:00.7'::timestamp + i * interval '7 h', ARRAY[i, 1]};

	sql(qq{DROP TABLE IF EXISTS heap.t CASCADE; DROP FOREIGN TABLE IF EXISTS lake.t CASCADE;
		CREATE TABLE heap.t ($columns@{[ $options =~ /primary_key/ ? ', PRIMARY KEY (id)' : q{} ]});
		CREATE FOREIGN TABLE lake.t ($columns) SERVER lake OPTIONS (managed 'true'$options);}
		  . join q{}, map { qq{INSERT INTO $_.t $rows FROM generate_series(1, 40) i; SELECT bifang.flush('lake.t');
			INSERT INTO $_.t $rows FROM generate_series(41, 50) i; DELETE FROM $_.t WHERE id IN (3, 44); ALTER TABLE $_.t DROP COLUMN tags, ADD tags int[];
			CREATE TRIGGER r BEFORE INSERT OR UPDATE OR DELETE ON $_.t FOR EACH ROW EXECUTE FUNCTION refuse();} } qw(heap lake));
	return;
}

sub rows_of { my ($schema) = @_; return sql("SELECT t::text FROM $schema.t t ORDER BY 1") }

sub same_as_heap
{
	my ($action, $expected) = @_;

	is_deeply([ map { state_of("SET search_path = $_, public; ALTER TABLE t $action") } qw(lake heap) ], [ ($expected // 'ok') x 2 ], $action);
	is(rows_of('lake'), rows_of('heap'), '... leaves the same rows');
	return;
}

sub is_whole
{
	my ($what) = @_;

	is(sql(q{SELECT string_agg(DISTINCT tier, ' ') FROM bifang.table_size('lake.t') WHERE rows > 0}), 'parquet', "$what: other engines have all rows");
	is(sql(q{SELECT count(*) FROM bifang.check('lake.t') WHERE severity = 'error'}), 0, "$what: the table is sound");
	return;
}

for my $options (q{}, q{, primary_key 'id', partition_by 'month(at), word', key_column 'digits'})
{
	make_tables($options);
	same_as_heap($_) for
	  'ADD flag boolean NOT NULL DEFAULT false',
	  'ADD s seven, ADD p pair DEFAULT ROW(1, \'x\'), ADD empty text',
	  'ADD status text DEFAULT \'old\', ALTER status SET DEFAULT \'new\'',
	  'ADD twice bigint GENERATED ALWAYS AS (id * 2) STORED',
	  'DROP twice, ALTER n TYPE smallint',
	  'ALTER n TYPE text USING coalesce(n, -id) || word, ADD l int[] DEFAULT \'{1,2}\'',
	  'ALTER price TYPE numeric(8,1)',
	  'ALTER code TYPE text, ALTER at TYPE timestamp(0)',
	  'ALTER at TYPE timestamptz',
	  'ALTER digits TYPE varchar(1) USING digits::varchar(1)',
	  'ALTER digits TYPE int USING digits::int',
	  'ALTER word TYPE mood USING word::mood',
	  'ALTER id TYPE int USING 100 - t.id',
	  'ALTER id TYPE text USING \'k\' || id';
	is_whole("options ($options)");
	same_as_heap(@$_) for
	  [ 'ALTER id TYPE int', '42804' ],
	  [ 'ALTER id TYPE int USING id::int', '22P02' ],
	  [ 'ALTER id TYPE text USING nullif(id, \'k99\')', '23502' ],
	  [ 'ALTER digits TYPE int USING 1 / (digits - 2)', '22012' ],
	  [ 'ALTER digits TYPE positive USING digits - 1', '23514' ],
	  [ 'ALTER digits TYPE int USING sum(digits)', '42803' ],
	  [ 'ALTER digits TYPE int USING (SELECT 1)', '0A000' ],
	  [ 'ALTER digits TYPE int USING word', '42804' ],
	  [ 'ALTER nothing TYPE int USING 1', '42703' ],
	  [ 'ADD c int DEFAULT 0 CHECK (c > 0)', '23514' ],
	  [ 'ADD c int DEFAULT 1, ADD d given', '23502' ],
	  [ 'ADD c int DEFAULT 1, ADD d int NOT NULL', '23502' ];
	same_as_heap($_) for 'ADD CHECK (digits > 5) NOT VALID', 'ADD e int DEFAULT 1';
}
same_as_heap(q{ALTER id TYPE text USING 'same'}, '23505');
is(sql(q{SELECT ftoptions @> '{primary_key=id, "partition_by=month(at), word", key_column=digits}' FROM pg_foreign_table WHERE ftrelid = 'lake.t'::regclass}),
	't', 'the layout moves to the new fields');
like(sql(q{EXPLAIN SELECT * FROM lake.t WHERE id = 'k99'}), qr/Primary Key/, 'the key serves look-ups');

make_tables(q{});
sql(q{ALTER TABLE lake.t ADD serial bigserial, ADD luck float8 DEFAULT random(), ADD who int GENERATED ALWAYS AS IDENTITY});
is(sql(q{SELECT count(DISTINCT serial), count(DISTINCT luck), count(DISTINCT who) FROM lake.t}), '48|48|48', 'a volatile default is computed for each row');
sql(q{ALTER TABLE lake.t ALTER digits TYPE bigint USING digits::bigint; SELECT bifang.set_primary_key('lake.t', 'digits, who')});
is_whole('a key of rewritten columns');

make_tables(q{});
same_as_heap('ADD c int, ADD IF NOT EXISTS c int DEFAULT 2, ALTER c SET DEFAULT 3');
is(error_of(q{ALTER TABLE lake.t ADD d int DEFAULT 1, ADD IF NOT EXISTS d int PRIMARY KEY}), q{}, 'a skipped column brings no key');
is(sql('ALTER TABLE lake.t ADD s serial, ALTER s SET DEFAULT 0; SELECT count(DISTINCT s) FROM lake.t'), 48, 'the rows get the default with which their column came');

# Nested values, and values that are stored as text.
make_tables(q{});
same_as_heap($_) for
  q{ADD a int[] DEFAULT '{1,NULL}', ADD b int[] DEFAULT '{1}', ADD p pair DEFAULT '(1,x)', ADD q pair DEFAULT '(1,x)', ADD v numeric DEFAULT 12.345},
  'ALTER a TYPE text',
  'ALTER p TYPE text USING p::text',
  'ALTER b TYPE int[][] USING ARRAY[b]',
  q{ALTER q DROP DEFAULT, ALTER q TYPE jsonb USING jsonb_build_object('x', (q).a)},
  'ALTER v TYPE numeric(50,2)',
  q{ADD s text[][] DEFAULT '{{1e3},{2}}', ADD z timestamptz[][] DEFAULT '{{2026-03-01}}'},
  'ALTER s DROP DEFAULT, ALTER s TYPE numeric[] USING s::numeric[], ALTER b TYPE text[]',
  'ALTER s TYPE text[]',
  'ALTER z DROP DEFAULT, ALTER z TYPE text[]';

# A cast may spell a value otherwise, which the next type shows.
for (
	[ 'text', '1e3', 'numeric', 'text' ], [ 'json', '{"b":1,  "a":2}', 'jsonb', 'json' ], [ 'char(2)', 'a', 'char(4)', 'bpchar' ],
	[ 'text[]', '{1e3}', 'numeric[]', 'text[]' ], [ 'timetz', '1:2:3.6+1', 'timetz(0)', 'timetz' ], [ 'interval', '1 day', 'text', 'varchar' ],
	[ 'text', '1.555', 'numeric(50,2)', 'text' ], [ 'text[]', '{1.555}', 'numeric(50,2)[]', 'text[]' ], [ 'text', 'x' x 70, 'name' ],
	[ 'timetz', '1:2:3.46+1', 'timetz(1)', 'timetz(0)' ], [ 'cidr', '10.0.0.1', 'inet', 'name' ], [ 'name', '1  ', 'bpchar' ])
{
	my ($first, $value, @next) = @$_;
	my $steps = join q{}, map { "ALTER TABLE t ALTER c TYPE $_ USING c::$_;" } @next;
	my @values = map { sql("SET search_path = $_; SET intervalstyle = iso_8601; ALTER TABLE t ADD c $first DEFAULT '$value'; ALTER TABLE t ALTER c DROP DEFAULT; $steps SELECT DISTINCT concat(c, '.') FROM t; ALTER TABLE t DROP c") } qw(lake heap);

	is($values[0], $values[1], "$first to @next");
}

# A foreign table needs no USING for that, and keeps the stored text unless it is managed.
sql(q{CREATE FOREIGN TABLE spelled (c text, m text) SERVER lake OPTIONS (managed 'true'); INSERT INTO spelled VALUES ('1e3', 'w1');
	CREATE FOREIGN TABLE other_name (c text, m text) SERVER lake OPTIONS ("table" 'spelled')});
sub there_and_back { my ($table) = @_; return "ALTER TABLE $table ALTER c TYPE numeric, ALTER m TYPE mood; ALTER TABLE $table ALTER c TYPE text, ALTER m TYPE text; SELECT c, m FROM $table" }
is(sql(there_and_back('other_name')), '1e3|w1', 'another name for a lake table writes no row');
my $lacking = 'ALTER TABLE spelled ADD more int; SET LOCAL bifang.create_on_ddl = off; ALTER TABLE spelled DROP more; RESET bifang.create_on_ddl;';
like(error_of("BEGIN; $lacking" . there_and_back('spelled')), qr/cannot[ ]write[ ]the[ ]rows/x, 'a managed table that lacks a column refuses to show the stored text');
is(sql("BEGIN; UPDATE spelled SET c = '1000'; $lacking" . there_and_back('spelled') . '; ROLLBACK'), '1000|w1', '... unless the cast gives the same');
is(sql(there_and_back('spelled')), '1000|w1', 'a managed table gets the values of the cast');

sub managed { my ($columns, $row) = @_; return "DROP FOREIGN TABLE IF EXISTS m, m2; CREATE FOREIGN TABLE m ($columns) SERVER lake OPTIONS (managed 'true'); INSERT INTO m VALUES $row;" }
is(sql(managed('c text[]', q{('{}'), ('{a}')}) . 'ALTER TABLE m ALTER c TYPE jsonb; TABLE m ORDER BY 1'), qq{[]\n["a"]}, 'a list that is declared as jsonb is an array');
is(state_of(managed('c text[], n int', q{('{}', 1)}) . 'ALTER TABLE m ALTER c TYPE jsonb, ALTER n TYPE int USING n + 1'), '42804', '... and a rewrite has no cast for it');
for (
	[ 'text', '{ }', 'jsonb' ], [ 'jsonb', '{ }', 'text' ], [ 'text', '1e3', 'numeric' ], [ 'numeric', '1.5', 'numeric(50,2)' ],
	[ 'text', 'a', 'char(3)' ], [ 'text[]', '{a}', 'varchar(3)[]' ], [ 'interval', '1.6 s', 'interval(0)' ])
{
	my ($from, $value, $to) = @$_;

	sql(managed("c $from", "('$value')"));
	unlike(error_of("SET client_min_messages = notice; ALTER TABLE m ALTER c TYPE $to"), qr/ERROR|written[ ]again/x, "$from to $to writes no row that reads as the cast's value");
}
my $second = q{CREATE FOREIGN TABLE m2 (c text) SERVER lake OPTIONS ("table" 'm');};
is(sql(managed('c numeric', '(1)') . $second . hand_over('m', 'm2') . "INSERT INTO m2 VALUES ('n/a');" . hand_over('m2', 'm') . "ALTER TABLE m SET (managed = 'true'); ALTER TABLE m ALTER c TYPE text; TABLE m ORDER BY 1"), "1\nn/a", 'text shows a value that the old type cannot read');
is(sql('CREATE TABLE gone ();' . managed('c regclass', q{('gone')}) . 'DROP TABLE gone; ALTER TABLE m ALTER c TYPE text; TABLE m'), 'public.gone', '... such as the name of a dropped table');
is(sql(managed('c text, l int[]', q{('1', '{1}')}) . 'ALTER TABLE m ALTER c TYPE jsonb, ALTER l TYPE jsonb; TABLE m'), '1|[1]', 'a new declaration needs no cast for another column');
is(sql(managed('c text, d date', q{('1', NULL)}) . 'SET bifang.create_on_ddl = off; ALTER TABLE m ALTER d TYPE text; RESET bifang.create_on_ddl; ALTER TABLE m ALTER c TYPE jsonb; TABLE m'),
	'1|', '... nor that the other columns can be written');

is(sql(managed('c interval(1), d int', q{('1.6 s', 1)}) . q{CREATE FOREIGN TABLE m2 (c interval(1)) SERVER lake OPTIONS ("table" 'm');
	ALTER TABLE m2 ALTER c TYPE interval(0); TABLE m2; TABLE m}), "00:00:02\n00:00:01.6|1", 'another name for a lake table rounds only what it shows');
is(sql(q{BEGIN; CREATE TABLE mixed (a int[]); CREATE FOREIGN TABLE deep (a int[][]) SERVER lake OPTIONS (managed 'true'); ALTER TABLE deep INHERIT mixed;
	CREATE FOREIGN TABLE flat () INHERITS (mixed) SERVER lake OPTIONS (managed 'true'); INSERT INTO deep VALUES ('{{1}}'); INSERT INTO flat VALUES ('{2}');
	ALTER TABLE mixed ALTER a TYPE bigint[]; TABLE mixed ORDER BY 1; ROLLBACK}), "{{1}}\n{2}", 'the tables below a parent keep their own dimensions');
for ([ 'timestamptz', 'timestamp[]' ], [ 'timestamp', 'text[]' ], [ 'bytea', 'text[]' ], [ 'date', 'text[]' ])
{
	my ($from, $to) = @$_;

	is(state_of(qq{BEGIN; SET datestyle = german; CREATE TABLE mixed (a $from\[]); CREATE FOREIGN TABLE deep (a $from\[][]) SERVER lake OPTIONS (managed 'true'); ALTER TABLE deep INHERIT mixed;
		CREATE FOREIGN TABLE flat () INHERITS (mixed) SERVER lake OPTIONS (managed 'true'); INSERT INTO deep VALUES ('{{2026-03-01}}');
		ALTER TABLE mixed ALTER a TYPE $to; ROLLBACK}), '2202E', "... and a deeper array of $from is not just declared as $to");
}
for ([ 'float8', '0.30000000000000004', 'numeric' ], [ 'text', '\x41', 'bytea' ])
{
	my ($from, $value, $to) = @$_;

	is(state_of(qq{BEGIN; CREATE DOMAIN flat AS $to\[]; CREATE FOREIGN TABLE deep (a $from\[][]) SERVER lake OPTIONS (managed 'true'); INSERT INTO deep VALUES (ARRAY[['$value'::$from]]);
		ALTER TABLE deep ALTER a TYPE flat USING a::flat; ROLLBACK}), '2202E', "... nor one of $from as a domain over $to\[]");
}

# These styles print China's zone as CST, which is read as Chicago's, and round a float.
my $zoned = q{BEGIN; SET datestyle = sql; SET timezone = 'Asia/Shanghai'; SET extra_float_digits = 0;
	CREATE TABLE years (c timestamptz DEFAULT '2026-01-01', f float8) PARTITION BY RANGE (c);
	CREATE FOREIGN TABLE zoned (c timestamptz, f float8) SERVER lake OPTIONS (managed 'true'); INSERT INTO zoned VALUES ('2026-01-01 05:00', 0.3);};
for ([ q{zoned ADD CHECK (c < '2026-01-01')}, '23514' ], [ q{zoned ADD CHECK (f >= '0.30000000000000004')}, '23514' ],
	[ q{years ATTACH PARTITION zoned FOR VALUES FROM ('2025-01-01') TO ('2026-01-01')}, '23514' ],
	[ q{years ATTACH PARTITION zoned FOR VALUES FROM ('2026-01-01') TO ('2027-01-01')}, 'ok' ], [ 'years ATTACH PARTITION zoned DEFAULT', 'ok' ])
{
	is(state_of("$zoned ALTER TABLE $_->[0]; ROLLBACK"), $_->[1], "the rows are checked against the exact constants of $_->[0]");
}
is(sql(qq{$zoned SELECT bifang.copy_table('lake', 'copied', 'years'); INSERT INTO copied DEFAULT VALUES RETURNING c = '2026-01-01'; ROLLBACK}),
	"0\nt", 'bifang.copy_table() copies the exact default');

for ([ q{LIST ((k COLLATE "und-x-icu" < 'a'))}, 'IN (true)', '23514' ], [ q{LIST ((k COLLATE "und-x-icu" < 'a'))}, 'IN (false)', 'ok' ],
	[ 'RANGE (k COLLATE "und-x-icu")', q{FROM ('a') TO ('c')}, 'ok' ])
{
	is(state_of(qq{BEGIN; CREATE TABLE letters (k text COLLATE "C") PARTITION BY $_->[0]; CREATE FOREIGN TABLE letter (k text COLLATE "C") SERVER lake OPTIONS (managed 'true');
		INSERT INTO letter VALUES ('B'); ALTER TABLE letters ATTACH PARTITION letter FOR VALUES $_->[1]; ROLLBACK}), $_->[2], "a partition $_->[1] is checked with its key's collation");
}

like(error_of(q{BEGIN; SELECT bifang.create_table('lake', 'public', 'keyless', 'id bigint not null primary key'); ROLLBACK}),
	qr/ERROR: .* can[ ]only[ ]be[ ]NOT[ ]NULL/x, 'bifang.create_table() refuses a constraint that it cannot keep');

is(state_of(q{BEGIN; CREATE FOREIGN TABLE worded (k text) SERVER lake; INSERT INTO worded VALUES ('NULL');
	ALTER TABLE worded ADD CONSTRAINT listed CHECK (coalesce(k = ANY ('{NULL,b}'), false)) NOT VALID;
	SET LOCAL array_nulls = off; ALTER TABLE worded VALIDATE CONSTRAINT listed; ROLLBACK}), '23514', 'a NULL in a check stays one without array_nulls');

my $nulls = q{BEGIN; CREATE TABLE source (c text[] DEFAULT '{NULL}', x xml DEFAULT 'a'); SET LOCAL array_nulls = off; SET LOCAL xmloption = document;};
is(sql(qq{$nulls SELECT bifang.copy_table('lake', 'copied', 'source'); INSERT INTO copied DEFAULT VALUES RETURNING c[1] IS NULL, x; ROLLBACK}), "0\nt|a", '... and in a copied default');
is(state_of("$nulls RESET xmloption; CREATE TABLE copied (LIKE source INCLUDING ALL) USING bifang WITH (server = 'lake'); ROLLBACK"), '0A000', '... and LIKE refuses to change it');
is(sql(q{BEGIN; CREATE TABLE source (u text DEFAULT upper('a'), d date DEFAULT '2026-01-01') PARTITION BY LIST (u); CREATE TABLE part PARTITION OF source DEFAULT;
	CREATE INDEX ON source (upper(u)); CREATE FUNCTION public.upper(text) RETURNS text IMMUTABLE RETURN 'other'; CREATE DOMAIN public.date AS timestamp;
	SET LOCAL search_path = public, pg_catalog; CREATE TABLE copied (LIKE source INCLUDING DEFAULTS) USING bifang WITH (server = 'lake'); INSERT INTO copied DEFAULT VALUES RETURNING *;
	SELECT bifang.move_to_lake('part', 'lake'); INSERT INTO part DEFAULT VALUES RETURNING *; SELECT bifang.move_to_heap('part');
	SELECT count(*) FROM pg_index WHERE indrelid = 'part'::regclass; ROLLBACK}), "A|2026-01-01\n0\nA|2026-01-01\n1\n1", 'LIKE and moves keep the names that the search path hides');
is(sql(q{BEGIN; CREATE SEQUENCE copied_id_seq START 100; CREATE TABLE source (n int DEFAULT nextval('copied_id_seq'), "it's" text DEFAULT $$'source'::regclass$$, r regclass[] DEFAULT '{source}');
	SET LOCAL search_path = lake, public; CREATE TABLE copied (id serial, LIKE source INCLUDING DEFAULTS) USING bifang WITH (server = 'lake');
	INSERT INTO copied DEFAULT VALUES RETURNING *; ROLLBACK}), "1|100|'source'::regclass|{source}", 'LIKE keeps a sequence that the new table\'s own hides');
is(sql(q{BEGIN; CREATE TYPE regclasses AS ENUM ('pg_class'); CREATE TABLE source (c regclasses DEFAULT 'pg_class'); CREATE TABLE copied (LIKE source INCLUDING DEFAULTS) USING bifang WITH (server = 'lake');
	INSERT INTO copied DEFAULT VALUES RETURNING *; ROLLBACK}), 'pg_class', '... and a constant whose type only begins like regclass');
is(sql(q{BEGIN; CREATE TABLE source (k text COLLATE "und-x-icu") PARTITION BY LIST ((k COLLATE "C" < 'a')); CREATE TABLE part PARTITION OF source FOR VALUES IN (true);
	INSERT INTO source VALUES ('Z'); SELECT bifang.move_to_lake('part', 'lake'); SELECT bifang.move_to_heap('part'); ROLLBACK}), "1\n1", 'a move checks its bounds with the collations of the key');

# The stored text would read as another value than the cast's.
for ([ 'text', '1:2:3', q{timetz; SET timezone = 'Asia/Tokyo'}, '01:02:03+00' ], [ 'text', '1:2', 'interval; ALTER TABLE m ALTER c TYPE interval minute to second', '01:02:00' ],
	[ 'text', '-1 2:03:04', 'interval; RESET intervalstyle', '-1 days -02:03:04', 'SET intervalstyle = sql_standard;' ],
	[ 'int[]', '{1,2}', 'jsonb; ALTER TABLE m ALTER c TYPE text', '[1, 2]' ], [ 'char(1)[]', '{a,NULL}', 'char(5)[]; ALTER TABLE m ALTER c TYPE bpchar[]', '{"a    ",NULL}', 'SET array_nulls = off;' ],
	[ 'text', '1', 'interval day; ALTER TABLE m ALTER c TYPE text', '1 day' ],
	[ 'text[][]', '{{1e3}}', 'numbers; ALTER TABLE m ALTER c TYPE words', '{{1000}}', 'CREATE DOMAIN numbers AS numeric[]; CREATE DOMAIN words AS text[];' ])
{
	my ($from, $value, $to, $result, $settings) = @$_;

	is(sql(managed("c $from", "('$value')") . "SET timezone = 'UTC'; @{[ $settings // q{} ]} ALTER TABLE m ALTER c TYPE $to; TABLE m"), $result, "$from to $to");
}

# Both types have the same field, but the cast has the user's function.
for ([ 'mood', 'w0', 'text', q{'low'}, 'low' ], [ 'text', 'w0', 'mood', q{'w2'::mood}, 'w2' ], [ 'pair', '(1,a)', 'jsonb', 'to_jsonb($1.a)', '1' ],
	[ 'text[]', '{a}', 'jsonb', 'to_jsonb($1[1])', '"a"' ])
{
	my ($from, $value, $to, $body, $result) = @$_;

	is(sql(qq{BEGIN; CREATE FUNCTION own($from) RETURNS $to RETURN $body; CREATE CAST ($from AS $to) WITH FUNCTION own($from);
		CREATE FOREIGN TABLE cast_by_user (c $from) SERVER lake OPTIONS (managed 'true'); INSERT INTO cast_by_user VALUES ('$value');
		ALTER TABLE cast_by_user ALTER c TYPE $to USING c::$to; TABLE cast_by_user; ROLLBACK}), $result, "a user's cast from $from to $to is called");
}

# A key compares stored bytes, which a new declaration leaves as they are.
for ([ 'a', 'char(3)', q{} ], [ '1e3', 'numeric', q{ALTER TABLE m ALTER c OPTIONS (lake_type 'literal');} ])
{
	my ($value, $type, $option) = @$_;
	my $key = q{SELECT bifang.set_primary_key('m', 'i, c');};

	for my $flush (q{}, q{SELECT bifang.flush('m');})
	{
		sql(managed('i int, c text', "(1, '$value')") . "$flush ALTER TABLE m ALTER c TYPE $type; $option");
		is(state_of($key), '55000', "no key is built over text that a $type would spell otherwise");
		sql("UPDATE m SET c = c; $key");
		is(state_of("INSERT INTO m VALUES (1, '$value')"), '23505', '... and after an UPDATE, the key finds the row');
	}
}

# Functions run as often as in the heap, and see the table with its rows.
sql(q{CREATE FUNCTION size() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM t); END';
	CREATE FUNCTION fixed(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1; END'});
same_as_heap($_) for 'ADD size int DEFAULT size()', 'ADD g int GENERATED ALWAYS AS (fixed(id)) STORED, ADD CHECK (fixed(id) > 0), ALTER n TYPE text';
sql(q{CREATE OR REPLACE FUNCTION fixed(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''called''; END'});
same_as_heap($_) for 'ADD h int DEFAULT 1', 'ALTER price TYPE int';

# A type that writes no row can still break a check, and a collation the key.
make_tables(q{});
same_as_heap($_) for q{ADD CHECK (word::text < 'w3'), ADD CHECK (octet_length(digits) < 3)}, 'ALTER word TYPE varchar(5)';
same_as_heap($_, '23514') for 'ALTER digits TYPE char(5)', q{ALTER digits TYPE text USING 'long'};
sql(q{CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level2', deterministic = false); CREATE FOREIGN TABLE cased (k text) SERVER lake OPTIONS (primary_key 'k')});
like(error_of('ALTER TABLE cased ALTER k TYPE text COLLATE loose'), qr/nondeterministic collation/, 'a key keeps a collation that compares bytes');
sql(q{CREATE FOREIGN TABLE capitals (k text COLLATE "C" CHECK (k < 'a')) SERVER lake; INSERT INTO capitals VALUES ('Z')});
like(error_of('ALTER TABLE capitals ALTER k TYPE text COLLATE loose'), qr/violated[ ]by[ ]some[ ]row/x, 'a new collation is checked against the rows');

# A required field stays one, and no snapshot of the rewrite is empty.
make_tables(q{});
sql(q{CREATE TABLE moments (at timestamptz); CREATE FUNCTION moment(text) RETURNS boolean LANGUAGE sql AS $$
		INSERT INTO moments SELECT clock_timestamp() FROM pg_sleep(0.002) RETURNING true $$;
	CREATE FUNCTION noted(text) RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN moment($1); END';
	ALTER TABLE lake.t ALTER id TYPE text, ADD g boolean GENERATED ALWAYS AS (noted(word)) STORED});
my $during = sql('SELECT max(at) FROM moments');
isnt(sql("SET bifang.as_of_timestamp = '$during'; SELECT count(*) FROM lake.t"), 0, 'time travel finds rows while they are written again');
is(sql(q{SELECT pg_read_file(substr(i.metadata_location, 6))::jsonb #>> '{schemas,-1,fields,0,required}' FROM bifang.tables i WHERE foreign_table = 'lake.t'::regclass}),
	'true', 'a NOT NULL column is required in its new field');

# The columns behind one whose width changes keep their values.
sql(q{CREATE FOREIGN TABLE widths (a bigint CHECK (a < 9), b boolean, c int) SERVER lake; INSERT INTO widths VALUES (1, true, 7), (2, false, 8)});
is(sql(q{INSERT INTO widths VALUES (3, false, 9) RETURNING widths::text; ALTER TABLE widths ALTER a TYPE int; TABLE widths ORDER BY a}), "(3,f,9)\n1|t|7\n2|f|8\n3|f|9",
	'a narrower column moves no other');

sql(q{CREATE FUNCTION forbid() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''no rewrite of %'', pg_event_trigger_table_rewrite_oid()::regclass; END';
	CREATE EVENT TRIGGER guard ON table_rewrite WHEN TAG IN ('ALTER TABLE') EXECUTE FUNCTION forbid()});
like(error_of("ALTER TABLE widths $_"), qr/no rewrite of widths/, "a trigger on table_rewrite stops $_") for 'ALTER a TYPE text', 'ADD d int DEFAULT 1';
like(error_of('ALTER FOREIGN TABLE widths ALTER a TYPE text'), qr/no rewrite of widths/, 'and ALTER FOREIGN TABLE, under the same tag');
sql('DROP EVENT TRIGGER guard');

# Format version 3 has defaults of its own.
make_tables(q{});
sql(q{SELECT bifang.set_property('lake.t', 'format-version', '3')});
my $files = sql(q{SELECT string_agg(f::text, '' ORDER BY f::text) FROM bifang.table_size('lake.t') f});
same_as_heap('ADD c int DEFAULT 5, ALTER id TYPE bigint USING id::bigint, ALTER word TYPE varchar(9)');
is(sql(q{SELECT string_agg(f::text, '' ORDER BY f::text) FROM bifang.table_size('lake.t') f}), $files, 'what Iceberg can do writes no row');
same_as_heap($_) for q{ADD d float8 DEFAULT 'NaN', ADD e int DEFAULT 3}, q{ADD f date DEFAULT '0044-03-15 BC'}, 'ADD g int DEFAULT 1, ALTER g SET DEFAULT 2';

# The past, and a rollback.
make_tables(q{});
my ($snapshot, $position) = split /\|/, sql(q{SELECT (SELECT snapshot_id FROM bifang.flush('lake.t')), bifang.position('lake.t')});
sql(q{BEGIN; ALTER TABLE lake.t ALTER n TYPE text USING 'x'; ROLLBACK});
is(rows_of('lake'), rows_of('heap'), 'a rollback leaves the rows');
sql(q{ALTER TABLE lake.t ALTER digits TYPE int USING digits::int});
is(sql("SET bifang.as_of_snapshot = '$snapshot'; SELECT sum(id) FROM lake.t"), sql('SELECT sum(id) FROM heap.t'), 'earlier snapshots stay');
like(error_of("SET bifang.as_of_snapshot = '$snapshot'; SELECT sum(digits) FROM lake.t"), qr/had another type at that time/, 'their old field is not read as NULL');
is(sql(qq{CREATE FOREIGN TABLE lake.old () SERVER lake OPTIONS ("table" 't', as_of_snapshot '$snapshot'); SELECT max(digits) FROM lake.old; DROP FOREIGN TABLE lake.old}), 9,
	'a table of that snapshot reads the old field');
like(error_of("SET bifang.changes_since = '$position'; SELECT count(*) FROM lake.t"), qr/All rows were written again/, 'an earlier position ends');
$position = sql(q{SELECT bifang.position('lake.t')});
is(sql("SET bifang.changes_since = '$position'; SELECT count(*) FROM lake.t"), 0, 'a later one is valid');
sql("SET bifang.as_of_snapshot = '$snapshot'; ALTER TABLE lake.t ADD c int DEFAULT 1");
is(sql("ALTER TABLE lake.t ALTER c TYPE numeric(4,0); SET bifang.as_of_snapshot = '$snapshot'; SELECT count(c) FROM lake.t"), 0, 'a column that came later is NULL in any type');
is(sql('SELECT sum(digits), sum(c) FROM lake.t'), sql('SELECT sum(id), count(*) FROM heap.t'), 'the session\'s point in time does not choose the rows');
is(sql("ALTER TABLE lake.t ADD later int NOT NULL DEFAULT 5; SET bifang.as_of_snapshot = '$snapshot'; SELECT count(*) > 0 FROM lake.t WHERE later IS NULL; RESET ALL; ALTER TABLE lake.t DROP later"), 't',
	'IS NULL finds the past of a column that is NOT NULL');

# Rows need not obey a constraint that came later, and the planner must not exclude their table by it.
sql(q{CREATE TABLE ages (k int, c int) PARTITION BY LIST (k); CREATE FOREIGN TABLE past PARTITION OF ages DEFAULT SERVER lake OPTIONS (managed 'true')});
my $start = sql(q{INSERT INTO past VALUES (0, 1); SELECT FROM bifang.flush('past')}) . sql(q{SELECT bifang.position('past')});
my $earlier = sql(q{INSERT INTO past VALUES (1, NULL), (2, -1); SELECT FROM bifang.flush('past')}) . sql('SELECT clock_timestamp()');
sql(qq{UPDATE past SET c = 1; SELECT bifang.flush('past'); ALTER TABLE ages ALTER c SET NOT NULL, ADD CHECK (c > 0); CREATE TABLE frozen (LIKE ages INCLUDING CONSTRAINTS) PARTITION BY LIST (k);
	CREATE FOREIGN TABLE named PARTITION OF frozen DEFAULT SERVER lake OPTIONS ("table" 'past', as_of_timestamp '$earlier')});
sub breaking { my (@tables) = @_; return 'SELECT ' . join ', ', map { "(SELECT count(*) FROM $_ t WHERE c IS NULL), (SELECT count(*) FROM $_ t WHERE c < 0)" } @tables }
my $prepared = q{PREPARE q AS } . breaking('ages', '(TABLE past UNION ALL TABLE past)') . '; EXECUTE q;';
is(sql("$prepared SET bifang.as_of_timestamp = '$earlier'; EXECUTE q; SHOW constraint_exclusion"), "0|0|0|0\n1|1|2|2\npartition", 'a prepared query finds earlier rows that break a constraint');
is(sql("$prepared SET bifang.changes_since = '$start'; EXECUTE q"), "0|0|0|0\n1|1|2|2", '... and such changes');
like(error_of(q{SET constraint_exclusion = on;} . breaking($_)), qr/"named"\ violates/x, "a table with the option declares its own constraints, and fails: $_") for qw(frozen named);
unlike(sql('EXPLAIN SELECT FROM ages WHERE c < 0'), qr/Foreign\ Scan/x, 'a constraint still excludes current rows');
is(sql(q{CREATE FOREIGN TABLE wide (n bigint) SERVER lake OPTIONS (managed 'true'); INSERT INTO wide VALUES (1e12);
	CREATE FOREIGN TABLE narrow (n int NOT NULL) SERVER lake OPTIONS ("table" 'wide', out_of_range 'null');
	SELECT count(*) FROM (TABLE narrow UNION ALL TABLE narrow) t WHERE n IS NULL}), 2, 'NOT NULL excludes no table that reads a misfit as NULL');
is(sql(q{CREATE FUNCTION lacks(int) RETURNS bool IMMUTABLE RETURN $1 IS NULL; SELECT count(*) FROM (SELECT lacks(n) AS b FROM narrow UNION ALL SELECT lacks(n) FROM narrow) t WHERE b}),
	2, '... also if a member of a union has the test in a function');
is(sql(q{CREATE TABLE months (m int NOT NULL); CREATE FOREIGN TABLE later (CHECK (m = 2)) INHERITS (months) SERVER lake OPTIONS (format 'csv', location '/nowhere/2.csv', bad_records 'null');
	SELECT count(*) FROM months WHERE m = 1}), 0, 'a check excludes such a table from a query that has no test for NULL');

# A consumer that is up to date is told too, also of rows that were never flushed.
for my $flush (q{}, q{SELECT FROM bifang.flush('fed')})
{
	for my $action ('ALTER n TYPE text', 'ADD s serial')
	{
		$position = sql(qq{DROP FOREIGN TABLE IF EXISTS fed; CREATE FOREIGN TABLE fed (n int) SERVER lake OPTIONS (managed 'true'); INSERT INTO fed VALUES (1); $flush; SELECT bifang.position('fed')});
		$position =~ s/^\s+//;
		is(state_of("ALTER TABLE fed $action; SET bifang.changes_since = '$position'; TABLE fed"), '55000', "$action ends a position ($flush)");
	}
}
like(error_of('SET client_min_messages = notice; ALTER TABLE fed ALTER n TYPE numeric'), qr/will read numeric column "n" as a string/, 'plain numeric gets its notice');
is(sql(q{ALTER TABLE fed ADD u int; UPDATE fed SET u = 5; ALTER TABLE fed ADD PRIMARY KEY (u); SELECT n FROM fed WHERE u = 5}), 1, 'a column that was filled later becomes the key');
is(sql('ALTER TABLE fed DROP CONSTRAINT fed_pkey; INSERT INTO fed (u) VALUES (5); SELECT count(*) FROM fed WHERE u = 5'), 2, 'a new session drops the key');
is(sql(q{ALTER TABLE fed ADD c text, ADD b bit(3)[]; UPDATE fed SET c = 'abc', b = '{101}'; ALTER TABLE fed ALTER c TYPE char(2) USING c::char(2); ALTER TABLE fed ALTER b TYPE bit(2)[] USING b::bit(2)[]; SELECT DISTINCT c, b FROM fed}),
	'ab|{10}', 'a written cast cuts the values');

# What would lose values is refused.
make_tables(q{});
sql(q{CREATE FOREIGN TABLE lake.narrow (id int, n bigint) SERVER lake OPTIONS (namespace 'lake', "table" 't', managed 'false'); CREATE VIEW lake.v AS SELECT word FROM lake.t});
my $narrow_writes = 'BEGIN;' . hand_over('lake.t', 'lake.narrow');
like(error_of("$narrow_writes ALTER TABLE lake.narrow $_"), qr/lacks column "price"/, "$_ needs all columns") for 'ADD c int DEFAULT 1', 'ALTER n TYPE bigint USING n + 1';
is(error_of("$narrow_writes ALTER TABLE lake.narrow ADD digits text; ALTER TABLE lake.narrow ALTER digits TYPE varchar(2) USING digits::varchar(2)"), q{}, 'a cast that cuts nothing writes nothing');
my $local = q{BEGIN; ALTER TABLE lake.t SET (alter_columns = 'local');};
like(error_of("$local ALTER TABLE lake.t DROP n, ALTER price TYPE int"), qr/lacks column "n"/, 'a column that stays in the lake table keeps its values');
like(error_of("$local ALTER TABLE lake.t DROP n, ADD n bigint, ALTER price TYPE int"), qr/would lose its values/, 'and so does one that is added again');
like(error_of('ALTER TABLE lake.t ALTER word TYPE int USING 1 / 0'), qr/used by rule _RETURN on view/, 'a view is named before a row is read');
like(error_of('SET bifang.create_on_ddl = off; ALTER TABLE lake.t ALTER n TYPE bigint USING n + 1'), qr/cannot compute new values/, 'USING is never ignored');
is(rows_of('lake'), rows_of('heap'), 'and the rows are as before');

# Through a parent.
sql(q{CREATE TABLE parent (k int, v numeric(6,2)) PARTITION BY LIST (k); CREATE TABLE hot PARTITION OF parent FOR VALUES IN (1);
	CREATE FOREIGN TABLE cold PARTITION OF parent FOR VALUES IN (2) SERVER lake; INSERT INTO parent VALUES (1, 1.5), (2, 2.5);
	ALTER TABLE parent ALTER v TYPE int USING v::int, ADD w text NOT NULL DEFAULT 'w'});
is(sql('TABLE parent ORDER BY k'), "1|2|w\n2|3|w", 'a parent changes its heap and lake partitions alike');
like(error_of('ALTER TABLE parent ALTER v TYPE int USING v + 1'), qr/HINT: +Detach/, 'PostgreSQL cannot pass other values to a foreign partition');

SKIP:
{
	skip 'SET EXPRESSION needs PostgreSQL 17', 6 if $node->pg_version < 17;
	make_tables(q{});
	sql("ALTER TABLE $_.t ADD g int GENERATED ALWAYS AS (id) STORED") for qw(heap lake);
	same_as_heap('ALTER g SET EXPRESSION AS (id + 1)');
	for my $step (2, 3)
	{
		sql("CREATE OR REPLACE FUNCTION fixed(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN \$1 + $step; END'");
		same_as_heap('ALTER g SET EXPRESSION AS (fixed(id))');
	}
}

SKIP:
{
	skip 'NOT NULL NOT VALID needs PostgreSQL 18', 6 if $node->pg_version < 18;
	make_tables(q{});
	same_as_heap($_) for 'ADD NOT NULL n NOT VALID', 'ADD c int DEFAULT 1', 'ALTER n TYPE bigint USING n + 1';
}

# The function sees the command's own progress.
sql(q{CREATE FUNCTION phase() RETURNS text LANGUAGE sql AS $$
	SELECT pg_stat_clear_snapshot(); SELECT concat_ws(' ', command, phase, done) FROM bifang.progress WHERE pid = pg_backend_pid() $$;
	CREATE FOREIGN TABLE two (a text) SERVER lake; INSERT INTO two VALUES (''), ('');
	ALTER TABLE two ALTER a TYPE text USING phase()});
is(sql('SELECT max(a) FROM two'), 'alter table reading rows 1', 'bifang.progress counts the rows');

$node->stop;
done_testing();
