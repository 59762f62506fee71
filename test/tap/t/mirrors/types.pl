# The same SQL gives the same answers on a mirror as on its source: built-in types, enums, extensions and collations, also in keys.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of contents_query accept_all);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', wal_writer_delay => '5ms');
my ($kind, $lake, $source, $arguments, $here, $there);

# The order of each type's values differs from that of their texts, where it can.
my %VALUES = (
	(map { $_ => [ 9, 10, -11 ] } qw(int2 int4 int8 money), 'numeric(6,2)'),
	(map { $_ => [ 9.5, 10, '-1e10', 'NaN', 'Infinity' ] } qw(float4 float8 numeric)),
	(map { $_ => [ 9, 10, 11 ] } qw(oid xid xid8 cid)),
	(map { $_ => [ 'b', 'a ', 'C' ] } qw(text varchar bpchar name citext), 'char(3)', 'varchar(3)'),
	(map { $_ => [ '2026-01-02', '0099-01-01 BC', '10000-01-01' ] } qw(date timestamp timestamptz)),
	(map { $_ => [ '10.0.0.0/8', '9.0.0.0/8', '::1/128' ] } qw(inet cidr)),
	(map { $_ => [ '[9,20)', '[10,20)', 'empty' ] } qw(int4range int8range numrange)),
	(map { $_ => [ '[2026-01-02,)', '(,2026-01-01)', 'empty' ] } qw(daterange tsrange tstzrange)),
	(map { $_ => [ '{[9,20)}', '{[10,20),[30,40)}', '{}' ] } qw(int4multirange int8multirange nummultirange)),
	(map { $_ => [ '{[2026-01-02,)}', '{(,2026-01-01)}', '{}' ] } qw(datemultirange tsmultirange tstzmultirange)),
	(map { $_ => [ '10', '9', '{"a": 1}' ] } qw(json jsonb)),
	(map { $_ => [ '((0,0),(9,9))', '((0,0),(10,10))', '((0,0),(1,2))' ] } qw(box lseg path polygon)),
	(map { $_ => [ '10:20:10,14', '9:20:', '11:11:' ] } qw(pg_snapshot txid_snapshot)),
	(map { $_ => [ '9 1', '10 1', '1' ] } qw(int2vector oidvector)),
	(map { $_ => [ '{9}', '{10,1}', '{}' ] } qw(int4[] numeric[] money[] interval[])),
	bool => [qw(t f)], '"char"' => [qw(b a C)], bytea => [ '\x09', '\x10ff', q{} ], 'bit(2)' => [qw(01 10 11)], varbit => [qw(01 1 110)],
	time => [ '09:00', '10:00', '23:59:59.9' ], timetz => [ '09:00-05', '10:00+02', '11:00+00' ], interval => [ '9 days', '10 days', '-1 month', '25 hours' ],
	uuid => [ map { "$_" x 32 } qw(a 9 0) ], macaddr => [ '08:00:2b:01:02:03', '0a:00:2b:01:02:03' ], macaddr8 => [ '08:00:2b:01:02:03:04:05', '0a:00:2b:01:02:03:04:05' ],
	tid => [ '(9,1)', '(10,1)', '(9,10)' ], pg_lsn => [qw(9/0 10/0 9/A)], tsvector => [ 'b a', 'c', 'aa:1' ], tsquery => [ 'b & a', 'c', '!a' ], jsonpath => [ '$.a', '$[1]' ],
	point => [ '(9,1)', '(10,1)' ], line => [ '{1,2,3}', '{2,1,0}' ], circle => [ '<(0,0),9>', '<(0,0),10>' ], xml => [ '<a/>', 'text' ], refcursor => [qw(b a)],
	priority => [qw(low high medium)], 'priority[]' => [ '{high}', '{low,high}', '{}' ], 'public.colour' => [qw(red blue)], span => [ '9 days', '10 days' ]);
$VALUES{oid8} = [ 9, 10, 11 ] if (run_command([ 'postgres', '--version' ]))[0] =~ /(\d+)/x && $1 >= 19;
my @TYPES = sort keys %VALUES;

sub sql { my ($sql) = @_; return said($here, $sql); }
sub app { my ($sql) = @_; return said($there, $sql); }
sub ingest { return sql(q{SELECT bifang.ingest_schema('copy')}); }
sub gives { my ($got, $expected, $title) = @_; return is($got, $expected, "$kind: $title"); }
sub same { my ($query, $title) = @_; return gives(sql($query), app($query), $title); }
sub troubles_of_mirrors { return sql(q{SELECT source_name, state, error FROM bifang.mirrors WHERE state NOT IN ('following', 'dropped')}); }

# A type that lacks an operator must fail alike.
sub questions
{
	my ($table, $type) = @_;
	my $constant = "'$VALUES{$type}[0]'";

	return join q{}, map { "SELECT $_;" } "v FROM $table ORDER BY v", "min(v), max(v) FROM $table", "sum(v) FROM $table", "count(DISTINCT v) FROM $table",
		map { "n FROM $table WHERE v $_ $constant ORDER BY n" } qw(= < >=);
}

sub all_types
{
	my (%questions, @keyed);

	for my $i (0 .. $#TYPES)
	{
		my $rows = join ', ', map { "('$VALUES{$TYPES[$i]}[$_]', $_, big($_))" } 0 .. $#{ $VALUES{ $TYPES[$i] } };

		app("CREATE TABLE v$i (v $TYPES[$i], n int PRIMARY KEY, doc text); INSERT INTO v$i VALUES $rows");
		$questions{ $TYPES[$i] } = questions("v$i", $TYPES[$i]);
		next if app("CREATE TABLE k$i (v $TYPES[$i] PRIMARY KEY, n int, doc text)") ne q{};
		app("INSERT INTO k$i VALUES $rows");
		$questions{"$TYPES[$i] as a key"} = questions("k$i", $TYPES[$i]);
		push @keyed, "k$i";
	}
	gives(app(q{SELECT string_agg(typname, ' ') FROM pg_type t WHERE oid < 10000 AND typtype IN ('b', 'r', 'm') AND typcategory <> 'Z' AND typname !~ '^(_|reg|aclitem|gtsvector)'
		AND NOT EXISTS (SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE atttypid = t.oid AND attname = 'v' AND relnamespace = 'shop'::regnamespace)}), q{}, 'the list has every built-in type');
	ingest();
	app("UPDATE $_ SET n = n + 10 WHERE n = 0; DELETE FROM $_ WHERE n = 1; INSERT INTO $_ SELECT v, 21, doc FROM @{[ s/k/v/r ]} WHERE n = 1") for @keyed;
	gives(ingest() . troubles_of_mirrors(), 3 * @keyed, 'changes by keys of all types need no copy');
	is_deeply({ map { $_ => sql($questions{$_}) } keys %questions }, { map { $_ => app($questions{$_}) } keys %questions }, "$kind: comparisons, aggregates and ORDER BY");
	same(contents_query('%s') =~ s/to_regnamespace[(]'%s'[)]/current_schema::regnamespace/rx, 'and unchanged TOAST values');
	gives(app(q{SELECT count(*) FROM pg_class WHERE relnamespace = 'shop'::regnamespace AND relreplident = 'f'}), 0, 'with the identities that the tables had');
	return app(q{SELECT 'DROP TABLE ' || string_agg(relname, ', ') FROM pg_class WHERE relnamespace = 'shop'::regnamespace AND relkind = 'r' \gexec});
}

sub spellings
{
	app(q{CREATE TABLE s (id numeric, email citext, doc text, PRIMARY KEY (id, email)); INSERT INTO s VALUES (1.0, 'Ada@x.example', big(1)), (2, 'bo', big(2))});
	ingest();
	gives(app(q{UPDATE s SET id = 1.00, email = 'ADA@x.example' WHERE id = 1}) . ingest(), 1, 'a key gets another spelling');
	same(q{SELECT id, email, md5(doc) FROM s WHERE id = 1 AND email = 'ada@x.example'}, 'and is found by its value');
	return if $kind ne 'local';
	sql(q{CREATE VIEW emails AS SELECT email FROM s WHERE email <> 'x'});
	gives(app('RESET ROLE; BEGIN; ALTER TABLE s ALTER email TYPE text; DROP EXTENSION citext; COMMIT; SET ROLE app'), q{}, 'a mirror does not keep its source from dropping an extension');
	sql('DROP VIEW emails');
	app(q{RESET ROLE; CREATE SCHEMA tools; GRANT USAGE ON SCHEMA tools TO PUBLIC; CREATE EXTENSION citext SCHEMA tools; SET ROLE app; ALTER TABLE s ALTER email TYPE tools.citext});
	ingest();
	app('RESET ROLE; BEGIN; ALTER TABLE s ALTER email TYPE text; DROP SCHEMA tools CASCADE; COMMIT; SET ROLE app');
	ingest();
	return same('SELECT id, email FROM s ORDER BY 1', 'nor does it lose its column with the extension\'s schema');
}

sub views
{
	my $query = q{SELECT count(*) AS n, min(CASE a.e WHEN 'ann' THEN 1 END) AS one, min(nullif(a.e, 'ann')) AS none FROM va a JOIN vb USING (e)
		WHERE a.e IS NOT DISTINCT FROM 'ann' AND (e, a.id) IN (SELECT e, id FROM vb)};

	app(q{CREATE TABLE va (id int PRIMARY KEY, e citext, n varchar(5)); CREATE TABLE vb (LIKE va INCLUDING ALL); INSERT INTO va VALUES (1, 'Ann'); INSERT INTO vb VALUES (1, 'ANN')});
	ingest();
	sql("CREATE VIEW joined AS $query; CREATE VIEW replaced AS SELECT 0 AS version FROM va; BEGIN; CREATE OR REPLACE VIEW replaced AS SELECT 1 AS version FROM va");
	app('ALTER TABLE va ALTER n TYPE varchar(10)');
	my $round = start_script($lake, q{SELECT bifang.ingest_schema('copy')});
	$lake->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_locks WHERE relation = 'copy.replaced'::regclass AND NOT granted}) or die "the round does not wait\n";
	sql('COMMIT');
	finish_script($round);
	gives(troubles_of_mirrors() . sql('TABLE joined'), '1|1|', 'a view keeps the operators of an extension when a column gets another type');
	gives(sql('TABLE replaced'), 1, 'and stays as it was replaced meanwhile');
	sql(q{CREATE VIEW shouted AS SELECT upper(a.n) FROM va a WHERE e = 'ann'; DROP VIEW joined});
	app(q{UPDATE va SET n = 'x'; ALTER TABLE va ALTER n TYPE text});
	ingest();
	sql(q{CREATE OR REPLACE VIEW shouted AS SELECT upper(a.n) FROM va a WHERE e = 'ann'; CREATE FUNCTION public.upper(varchar) RETURNS text RETURN 'foreign'});
	gives(app('ALTER TABLE va ALTER n TYPE varchar(9)') . ingest() . sql('TABLE shouted'), '1X', 'and takes no other function from the schema of an operator');
	sql('DROP VIEW shouted, replaced; DROP FUNCTION public.upper(varchar)');
	my $problem = q{SELECT problem FROM bifang.lag WHERE table_name = 'vb'};
	sql('CREATE VIEW rounded AS SELECT coalesce(id, 9999999999) FROM vb; CREATE VIEW exact AS SELECT e, n || n AS twice FROM vb');
	app('ALTER TABLE vb ALTER id TYPE numeric(9,2)');
	gives(join(q{ }, (ingest() . sql($problem)) =~ /view\ copy.(\w+)\ was\ made/gx), 'rounded', 'an alert names a view whose implicit cast now rounds');
	app('DROP TABLE vb; CREATE TABLE vb (id numeric(9,2) PRIMARY KEY, e citext, city varchar(5))');
	like(ingest() . sql($problem), qr/view\ copy.exact\ was\ made/x, "$kind: and a column of views that another table fills from another name");
	sql(q{DROP VIEW rounded, exact; CREATE VIEW in_rome AS SELECT id FROM vb WHERE city = 'rome'; CREATE VIEW lowered AS SELECT lower(e) FROM vb});
	app('ALTER TABLE vb ALTER city TYPE citext');
	gives(join(q{ }, (ingest() . sql($problem)) =~ /view\ copy.(\w+)\ was\ made/gx), 'in_rome', 'and a view that compares a new citext column as text');
	app('DROP TABLE vb; CREATE TABLE vb (id numeric(9,2) PRIMARY KEY, e citext, city citext, price float8, share float8)');
	ingest();
	sql(accept_all() . q{CREATE VIEW gross AS SELECT price * 1.1 FROM vb; CREATE VIEW shares AS SELECT share * 1.1 AS more FROM vb});
	app('ALTER TABLE vb ALTER price TYPE numeric(9,2)');
	gives(join(q{ }, (ingest() . sql($problem)) =~ /view\ copy.(\w+)\ was\ made/gx), 'gross', 'or computes with a new numeric column as a float');
	sql(q{DROP VIEW in_rome, lowered, gross, shares});
	app('ALTER TABLE vb ADD day date, ADD qty int');
	ingest();
	sql(q{CREATE VIEW late AS SELECT id FROM vb WHERE day > '2026-01-01 12:00'; CREATE VIEW doubled AS SELECT qty * 2 FROM vb});
	app('ALTER TABLE vb ALTER day TYPE timestamp, ALTER qty TYPE bigint');
	gives(join(q{ }, (ingest() . sql($problem)) =~ /view\ copy.(\w+)\ was\ made/gx), 'late', 'or has a constant of the former type, unless that is only a smaller integer');
	sql(q{DROP VIEW late, doubled; CREATE VIEW cents AS SELECT sum(price) FROM vb});
	app('ALTER TABLE vb ALTER price TYPE numeric(12,4)');
	gives(join(q{ }, (ingest() . sql($problem)) =~ /(was\ made)/gx), q{}, 'but no view of a column that only gets more digits');
	sql('DROP VIEW cents');
	app(q{ALTER TABLE vb ADD p priority; INSERT INTO vb (id, p) VALUES (1, 'low'), (2, 'high')});
	ingest();
	sql(q{CREATE VIEW first AS SELECT min(p) FROM (SELECT p FROM vb UNION ALL SELECT NULL) u});
	app(q{CREATE TYPE urgency AS ENUM ('high', 'low'); ALTER TABLE vb ALTER p TYPE urgency USING p::text::urgency});
	ingest();
	gives(sql('TABLE first; DROP VIEW first'), 'high', 'a constant without a column name gets the new type');
	app('ALTER TABLE vb ADD tag varchar(9), ADD fee float8, ADD rate float8');
	ingest();
	sql(q{CREATE VIEW tagged AS SELECT id FROM vb WHERE tag LIKE 'a%'; CREATE VIEW fees AS SELECT fee FROM vb UNION ALL SELECT NULL;
		CREATE VIEW crossed AS SELECT rate * 3 AS a, price * 3 AS b FROM vb; CREATE VIEW fields AS SELECT (x).rate * 3 FROM (SELECT vb AS x FROM vb) t});
	app('ALTER TABLE vb ALTER tag TYPE text[] USING ARRAY[tag], ALTER fee TYPE numeric, ALTER rate TYPE numeric, ALTER price TYPE float8');
	my %named = map { $_ => 1 } (ingest() . sql($problem)) =~ /view\ copy.(\w+)\ was\ made/gx;
	gives(join(q{ }, sort keys %named), 'crossed fees fields tagged', "an alert also tells of columns that take each other's types, of a UNION, of a row's field, and of a new array");
	sql(q{DROP VIEW tagged, fees, crossed, fields; CREATE VIEW paid AS SELECT id FROM vb WHERE p = 'low' AND id > 0 AND share > 0.5});
	app('UPDATE vb SET share = 1; ALTER TABLE vb ALTER p TYPE priority USING p::text::priority, ALTER id TYPE numeric(12,2), ALTER share TYPE numeric');
	ingest();
	gives(troubles_of_mirrors() . sql(accept_all() . 'TABLE paid; DROP VIEW paid'), '1.00', 'numbers keep their types while other constants get new ones');
	app(q{CREATE TABLE orders (k int PRIMARY KEY, code varchar(5)); CREATE TABLE buyers (k int PRIMARY KEY, note text, name text); INSERT INTO orders VALUES (1); INSERT INTO buyers VALUES (1, 'note', 'Ada')});
	ingest();
	sql('CREATE VIEW joined AS SELECT j.name FROM (orders JOIN buyers USING (k)) j');
	app('ALTER TABLE orders ADD added text, ALTER code TYPE varchar(20)');
	ingest();
	gives(sql('TABLE joined; DROP VIEW joined'), 'Ada', 'a view keeps its columns when one round adds a column and changes a type');
	sql('CREATE VIEW counted AS SELECT (SELECT count(*) FROM orders WHERE k = n) FROM (SELECT 1 AS n) a FULL JOIN (SELECT 1 AS n) b USING (n)');
	app('ALTER TABLE orders ADD n int, ALTER code TYPE varchar(30)');
	ingest();
	like(troubles_of_mirrors() . sql(accept_all() . 'TABLE counted; DROP VIEW counted'), qr/newer\ column.*1\z/sx, 'the mirror stops if a new column would capture a name in a view');
	app(q{CREATE TYPE flow AS ENUM ('a', 'b'); ALTER TABLE orders ADD f flow DEFAULT 'a'; ALTER TABLE buyers ADD f flow DEFAULT 'b'});
	ingest();
	sql(q{CREATE VIEW signed AS SELECT CASE WHEN o.f = 'a' THEN -1 ELSE -2 END AS s FROM orders o JOIN buyers b USING (k) WHERE b.f = 'b'});
	app(q{CREATE TYPE ebb AS ENUM ('b', 'a'); ALTER TABLE orders ALTER f DROP DEFAULT, ALTER f TYPE ebb USING f::text::ebb, ALTER n TYPE bigint});
	ingest();
	gives(troubles_of_mirrors() . sql('SELECT s, pg_typeof(s) FROM signed; DROP VIEW signed'), '-1|integer', 'only the labels of a column that gets another enum change their type');
	app('DROP TABLE va, vb, orders, buyers');
	ingest();
	return sql('DROP FOREIGN TABLE IF EXISTS va, vb, orders, buyers');
}

sub enums
{
	my $query = 'SELECT * FROM e ORDER BY m, id; SELECT max(m) FROM e; TABLE good';

	app(q{CREATE TYPE mood AS ENUM ('sad', 'fine'); CREATE TABLE e (id int PRIMARY KEY, m mood); INSERT INTO e VALUES (1, 'sad'), (2, 'fine')});
	ingest();
	$_->(q{CREATE VIEW good AS SELECT id, m FROM e WHERE m IN ('fine', 'sad') AND m >= 'fine'}) for \&sql, \&app;
	app(q{ALTER TYPE mood ADD VALUE 'awful' BEFORE 'sad'; ALTER TYPE mood ADD VALUE 'ok' AFTER 'sad'; ALTER TYPE mood ADD VALUE 'great'; INSERT INTO e VALUES (3, 'ok'), (4, 'awful'), (5, 'great')});
	gives(ingest(), 3, 'new labels need no copy');
	same($query . '; SELECT enum_range(NULL::mood)', 'and have their places');
	app('CREATE TABLE e2 (LIKE e INCLUDING ALL); INSERT INTO e2 TABLE e');
	ingest();
	$_->(q{CREATE VIEW best AS SELECT id FROM e JOIN e2 USING (id) WHERE e.m = 'great' OR e2.m = ANY ('{ok}') ORDER BY 1}) for \&sql, \&app;
	app(q{ALTER TYPE mood RENAME VALUE 'great' TO 'superb'});
	ingest();
	same('TABLE best', 'a view follows a renamed label');
	for my $renames ('superb great', 'ok swap, great ok, swap great', 'ok next, great ok', 'next great')
	{
		app(join ';', map { sprintf q{ALTER TYPE mood RENAME VALUE '%s' TO '%s'}, split } split /,/x, $renames);
		ingest();
		same('TABLE best', "also from $renames");
	}
	sql(q{ALTER TYPE mood RENAME TO dumped; CREATE TYPE mood AS ENUM ('awful', 'sad', 'ok', 'fine', 'great'); CREATE TABLE public.notes AS SELECT 'ok'::mood AS m;
		SELECT format('COMMENT ON TYPE mood IS %L', obj_description('dumped'::regtype)) \gexec});
	app(q{ALTER TYPE mood RENAME VALUE 'ok' TO 'fair'});
	sql('DROP VIEW best, good');
	ingest();
	gives(sql('TABLE notes; DROP TABLE notes'), 'fair', 'and so does an enum that has come from a dump');
	app(q{DROP VIEW best; DROP TABLE e2; ALTER TYPE mood RENAME VALUE 'fair' TO 'ok'});
	ingest();
	sql(q{CREATE VIEW good AS SELECT id, m FROM e WHERE m IN ('fine', 'sad') AND m >= 'fine'});
	sql(q{CREATE OR REPLACE VIEW best AS SELECT id FROM e WHERE m = ANY ('{ok}')});
	gives(app('ALTER TYPE mood RENAME TO temper') . ingest(), 0, 'nor does a new name of the type');
	same(q{SELECT id FROM e WHERE m = 'ok'::temper}, 'which the mirror follows');
	app(q{DROP VIEW good; CREATE TYPE other AS ENUM ('great', 'fine', 'sad', 'ok', 'awful'); ALTER TABLE e ALTER m TYPE other USING m::text::other; DROP TYPE temper;
		ALTER TYPE other RENAME TO temper; CREATE VIEW good AS SELECT id, m FROM e WHERE m IN ('fine', 'sad') AND m >= 'fine'});
	gives(ingest() . troubles_of_mirrors(), 5, 'labels in another order');
	same($query =~ s/TABLE\ good/TABLE good ORDER BY 1/rx, 'change the type of the column and of its view');
	app(q{CREATE SCHEMA apart; CREATE TYPE apart.temper AS ENUM ('z', 'a'); ALTER TABLE e ADD o apart.temper DEFAULT 'a'; UPDATE e SET o = 'z' WHERE id = 2});
	gives(ingest(), 1, 'an enum of the same name from another schema');
	same('SELECT * FROM e ORDER BY o, m', 'is another type');
	sql(q{DROP VIEW good, best; CREATE TYPE taken AS ENUM ('b', 'a')});
	app(q{DROP VIEW good; CREATE TYPE taken AS ENUM ('a', 'b'); ALTER TABLE e ALTER m TYPE taken USING CASE WHEN id = 1 THEN 'b'::taken ELSE 'a' END; DROP TYPE temper; CREATE TABLE temper (id int PRIMARY KEY)});
	ingest();
	return same('SELECT * FROM e ORDER BY m, id; TABLE temper', 'a table takes the name of an enum, and an enum that of a type of the mirrors\' schema');
}

# The value 'infinity' keeps `stuck` from its next copy, so it shows the rows from before the new labels. `clash` waits for a column's name, and `out` is excluded.
sub renamed_labels
{
	my $query = q{CREATE VIEW of_%1$s AS SELECT id, s, past FROM %1$s WHERE s = 'open' OR past @> '{done}' ORDER BY 1};
	my $swap = q{ALTER TYPE step RENAME VALUE 'open' TO 'x'; ALTER TYPE step RENAME VALUE 'done' TO 'open'; ALTER TYPE step RENAME VALUE 'x' TO 'done';};

	app(q{CREATE TYPE step AS ENUM ('open', 'done', 'it''s'); CREATE TABLE whole (id int, s step, past step[], day date);
		INSERT INTO whole VALUES (1, 'open', '{open,NULL}'), (1, 'done', NULL), (2, 'done', NULL), (3, 'it''s', '{done,it''s}');
		CREATE TABLE gone (LIKE whole, PRIMARY KEY (id, s)); CREATE TABLE stuck (LIKE gone INCLUDING ALL); CREATE TABLE clash (LIKE gone INCLUDING ALL); CREATE TABLE out (LIKE gone INCLUDING ALL);
		CREATE TABLE parted (LIKE gone INCLUDING ALL) PARTITION BY RANGE (id); CREATE TABLE parted1 PARTITION OF parted FOR VALUES FROM (1) TO (3); CREATE TABLE parted3 PARTITION OF parted FOR VALUES FROM (3) TO (9);
		CREATE TABLE by_step (LIKE gone INCLUDING ALL) PARTITION BY LIST (s); CREATE TABLE by_step1 PARTITION OF by_step FOR VALUES IN ('open'); CREATE TABLE by_step2 PARTITION OF by_step FOR VALUES IN ('done', 'it''s');
		ALTER TABLE whole REPLICA IDENTITY FULL;} . join q{}, map { "INSERT INTO $_ TABLE whole;" } qw(gone stuck clash out parted by_step));
	ingest();
	sql(sprintf $query, $_) for qw(whole gone stuck clash out parted by_step);
	sql("ALTER FOREIGN TABLE $_ OPTIONS (ADD dropped_partitions 'keep')") for qw(parted by_step);
	sql("ALTER FOREIGN TABLE clash RENAME day TO night; SELECT bifang.mirror_schema($arguments, exclude => '{out}')");
	app('DROP TABLE gone, parted1, by_step1; ALTER TABLE clash ADD night date');
	ingest();
	for my $renames (q{ALTER TYPE step RENAME VALUE 'it''s' TO 'a\b'; UPDATE stuck SET day = 'infinity' WHERE id = 2;}, $swap, q{ALTER TYPE step RENAME VALUE 'open' TO 'closed'})
	{
		app($renames);
		ingest();
		gives(sql(accept_all() . "TABLE of_$_"), sql('TABLE of_whole'), "$_: the rows get new labels together with their views") for qw(gone stuck clash out parted by_step);
	}
	gives(sql('TABLE of_whole'), "1|done|{done,NULL}\n" . q{3|a\b|{closed,"a\\\\b"}}, 'which are those of the source');
	app(q{UPDATE stuck SET day = NULL; DELETE FROM by_step WHERE id = 2; VACUUM FULL by_step; DROP TABLE clash, out});
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{}')");
	ingest();
	gives(troubles_of_mirrors() . sql('TABLE of_stuck; SELECT id, s FROM by_step ORDER BY 1, 2'), sql('TABLE of_whole') . "\n1|done\n1|closed\n3|a\\b", 'the next copy keeps the same rows');
	app('DROP TABLE whole, stuck, parted, by_step');
	ingest();
	return sql('DROP FOREIGN TABLE whole, gone, stuck, clash, out, parted, by_step CASCADE');
}

sub warnings_of { my ($table) = @_; return sql("SELECT warnings FROM bifang.lag WHERE foreign_table = '$table'::regclass"); }

sub reused_names
{
	my $reuse = q{ALTER TYPE %1$s RENAME VALUE 'active' TO 'legacy'; ALTER TYPE %1$s ADD VALUE 'active'};

	app(q{CREATE TYPE state AS ENUM ('active', 'closed'); CREATE TYPE later AS ENUM ('active', 'closed'); CREATE TABLE cases (id int PRIMARY KEY, s state); INSERT INTO cases VALUES (1, 'active');
		CREATE TABLE bare (id int PRIMARY KEY)});
	ingest();
	$_->(q{CREATE VIEW running AS SELECT id FROM cases WHERE s = 'active'}) for \&sql, \&app;
	app(sprintf($reuse, 'state') . q{; INSERT INTO cases VALUES (2, 'active')});
	ingest();
	same('TABLE running', 'a view follows a label whose name a new label takes in the same round');
	app(q{ALTER TABLE cases ADD l later; UPDATE cases SET l = 'active';} . sprintf $reuse, 'later');
	ingest();
	same('SELECT id, l FROM cases ORDER BY 1', 'and so do the rows of a new column');
	app(q{CREATE TYPE coin AS ENUM ('a', 'b')});
	app(q{BEGIN; ALTER TABLE cases ADD c coin; UPDATE cases SET c = 'a';} . swap_of('coin') . 'COMMIT');
	ingest();
	same('SELECT id, c FROM cases ORDER BY 1', 'also if their own transaction swaps all labels');
	app(q{ALTER TYPE state RENAME TO former; CREATE TYPE state AS ENUM ('legacy', 'x'); ALTER TABLE bare ADD s state});
	ingest();
	sql(q{CREATE FOREIGN TABLE public.mine (s former) SERVER lake});
	app(q{ALTER TYPE former RENAME VALUE 'legacy' TO 'old'});
	sql(q{BEGIN; ALTER FOREIGN TABLE mine ADD n int; SELECT bifang.ingest_schema('copy'); COMMIT});
	like(troubles_of_mirrors(), qr/cases\|stopped\|cannot\ rename\ a\ label.*"mine"/x, "$kind: the mirror stops while another lake table has the label");
	sql('DROP FOREIGN TABLE mine');
	ingest();
	same(q{TABLE running; SELECT pg_typeof(s), s FROM cases ORDER BY id; SELECT pg_typeof((NULL::bare).s)}, 'two enums do not share a copy when one takes the name of the other');
	app('CREATE TABLE zone (s former)');
	ingest();
	app(q{DROP TABLE zone; ALTER TYPE former RENAME VALUE 'old' TO 'older'; ALTER TYPE former ADD VALUE 'spare'});
	sql("SELECT bifang.mirror_schema($arguments)");
	ingest();
	same('TABLE running', 'a table that is dropped beside a rename does not undo it');
	app(q{ALTER TYPE former RENAME TO oldest; ALTER TABLE bare ADD o oldest});
	gives(ingest(), 0, 'a new column beside a new name of its enum needs no copy');
	$_->('DROP VIEW running') for \&sql, \&app;
	app('DROP TABLE cases, bare');
	ingest();
	return sql('DROP FOREIGN TABLE cases, bare, mine, zone');
}

# A change of a type waits for no writer, whose changes come with the type's former texts.
sub open_writers
{
	my $writer = open_session($source);

	app(q{CREATE TYPE phase AS ENUM ('a', 'b'); CREATE TYPE spot AS (x int, y int); CREATE TABLE jobs (id int PRIMARY KEY, p phase, s spot)});
	ingest();
	# Each case: a migration in the same round, the table and the column that are written, and the change of the type.
	for my $case ([ q{}, 'jobs', 'p', q{phase RENAME VALUE 'a' TO 'z'} ], [ q{}, 'jobs', 'p', 'spot DROP ATTRIBUTE x' ],
		[ 'ALTER TABLE jobs ADD q phase', 'jobs', 'q', q{phase RENAME VALUE 'z' TO 'a'} ],
		[ 'CREATE TABLE tasks (id int PRIMARY KEY, p phase, s spot)', 'tasks', 'p', q{phase RENAME VALUE 'a' TO 'z'} ],
		[ 'CREATE TABLE chores (id int PRIMARY KEY, p text); ALTER TABLE chores ADD s spot', 'chores', 'p', 'spot ADD ATTRIBUTE z int' ])
	{
		my ($migration, $table, $column, $change) = @$case;

		app($migration) if $migration;
		said($writer, qq{BEGIN; INSERT INTO shop.$table (id, $column, s) SELECT count(*), enum_first(NULL::shop.phase), jsonb_populate_record(NULL::shop.spot, '{"x": 3, "y": 4}') FROM shop.$table});
		app("ALTER TYPE $change");
		my $round = start_script($lake, q{SELECT 'open', bifang.ingest_schema('copy'); CREATE TABLE public.ended ()});
		$lake->poll_query_until('postgres', q{SELECT to_regclass('public.ended') IS NOT NULL OR EXISTS (SELECT FROM pg_stat_activity WHERE query LIKE 'SELECT ''open%' AND now() > query_start + '1 s')});
		said($writer, 'COMMIT');
		finish_script($round);
		sql('DROP TABLE public.ended');
		ingest();
		same("SELECT id, $column, s FROM $table ORDER BY 1", "a transaction that writes $table.$column is open during ALTER TYPE $change");
	}
	for my $case ([ 'ALTER TABLE plain ADD p phase', 'p', q{'z'}, q{RENAME VALUE 'z' TO 'a'} ],
		[ q{ALTER TYPE phase ADD VALUE 'c'}, 'p', q{'c'}, q{RENAME VALUE 'c' TO 'd'; ALTER TYPE phase ADD VALUE 'c'} ])
	{
		my ($migration, $column, $value, $change) = @$case;

		app('CREATE TABLE IF NOT EXISTS plain (id int PRIMARY KEY)');
		ingest();
		app($migration);
		said($writer, "BEGIN; INSERT INTO shop.plain (id, $column) SELECT count(*), $value FROM shop.plain");
		app("ALTER TYPE phase $change");
		gives(sql(q{SELECT state FROM bifang.ingest('plain'), bifang.mirrors WHERE source_name = 'shop.plain'}), 'following', "$migration waits for no writer");
		said($writer, 'COMMIT');
		ingest();
		same('TABLE plain ORDER BY 1', 'whose row gets the new name of its label');
	}
	if ($kind eq 'local')
	{
		sql(q{BEGIN; ALTER TYPE shop.phase RENAME VALUE 'b' TO 'y'; SELECT bifang.ingest_schema('copy')});
		said($writer, q{INSERT INTO shop.jobs VALUES (8, 'b')});
		sql(q{COMMIT; SELECT bifang.ingest_schema('copy')});
		same('SELECT p FROM jobs WHERE id = 8', 'or writes after an ingest in the transaction of the rename');
		app('CREATE TABLE late (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE late1 PARTITION OF late FOR VALUES IN (1)');
		ingest();
		app('ALTER TABLE late ADD p phase');
		said($writer, q{INSERT INTO shop.late1 VALUES (1, 'c'); DELETE FROM shop.late1});
		sql(q{BEGIN; CREATE TABLE shop.late2 PARTITION OF shop.late FOR VALUES IN (2); ALTER TYPE shop.phase RENAME VALUE 'c' TO 'e'; SELECT bifang.ingest_schema('copy')});
		said($writer, q{INSERT INTO shop.late1 VALUES (1, 'c')});
		sql(q{COMMIT; SELECT bifang.ingest_schema('copy')});
		same('TABLE late', 'also into a column that is new to its mirror');
		said($writer, q{INSERT INTO shop.jobs (id, s) VALUES (20, '(1,2)')});
		sql(q{BEGIN; ALTER TYPE shop.spot ADD ATTRIBUTE w int; SELECT bifang.ingest_schema('copy')});
		said($writer, q{INSERT INTO shop.jobs (id, s) SELECT 21, s FROM shop.jobs WHERE id = 20});
		sql(q{COMMIT; SELECT bifang.ingest_schema('copy')});
		same('SELECT s FROM jobs WHERE id = 21', 'or in the transaction of ADD ATTRIBUTE');
		app('DROP TABLE late');
		said($writer, q{BEGIN; INSERT INTO shop.jobs VALUES (9)});
		app(q{ALTER TYPE phase RENAME VALUE 'y' TO 'b'});
		gives(sql(q{SELECT FROM bifang.ingest('copy.e')}), q{}, 'the ingest of another mirror does not wait');
		my $round = start_script($lake, q{SET statement_timeout = '20s'; BEGIN; SELECT pg_advisory_xact_lock(1); SELECT bifang.ingest_schema('copy')});
		$lake->poll_query_until('postgres', q{SELECT count(*) > 0 FROM pg_stat_activity WHERE query LIKE 'SELECT bifang.ingest%' AND wait_event_type IN ('Lock', 'Extension')});
		like(said($writer, 'SELECT pg_advisory_xact_lock(1); ROLLBACK') . join(q{}, finish_script($round)), qr/deadlock\ detected/x, 'the server finds a deadlock with such a writer');
	}
	$writer->quit;
	app('DROP TABLE jobs, tasks, chores, plain');
	ingest();
	return sql('DROP FOREIGN TABLE IF EXISTS jobs, tasks, chores, plain, late');
}

sub doubted_values
{
	my $other = open_session($source);

	app(q{CREATE TYPE face AS ENUM ('a', 'b'); CREATE TYPE work AS ENUM ('in work'); CREATE TYPE pos AS (x int); CREATE TABLE dice (id int); ALTER TABLE dice REPLICA IDENTITY FULL; INSERT INTO dice VALUES (1);
		CREATE TABLE busy (id int PRIMARY KEY, w work[], p pos); INSERT INTO busy VALUES (1), (2), (3)});
	ingest();
	said($other, q{BEGIN; INSERT INTO shop.busy VALUES (4, '{"in work"}', '(1)')});
	app(q{ALTER TYPE work ADD VALUE 'done'});
	ingest();
	said($other, 'COMMIT');
	gives(ingest(), 1, 'a new label needs no copy beside an open writer of a composite value and a quoted label');
	app(q{UPDATE busy SET id = 5 WHERE id = 4; BEGIN; CREATE TYPE flag AS ENUM ('on', 'off'); ALTER TABLE busy ADD f flag DEFAULT 'off'; COMMIT; UPDATE busy SET f = 'on' WHERE id = 1});
	gives(ingest(), 2, 'nor does a new column of a new enum');
	gives(app(q{BEGIN; ALTER TYPE flag RENAME VALUE 'on' TO 'up'; ROLLBACK}) . sql(q{SELECT bifang.verify_mirror('busy')}), q{}, 'a rename that is rolled back changes nothing');
	for ('CREATE UNIQUE INDEX once ON busy (id, f)', 'ALTER TABLE busy ADD UNIQUE USING INDEX once')
	{
		app($_);
		ingest();
	}
	gives(sql(q{SELECT bifang.verify_mirror('busy')}), q{}, 'a constraint for an index is noticed');
	app(q{ALTER TABLE dice ADD f face DEFAULT 'a'; DELETE FROM dice;} . swap_of('face') . q{INSERT INTO dice VALUES (1, 'a')});
	ingest();
	same('TABLE dice', 'a removed row with a former label cancels no new one');
	app('ALTER TABLE busy ADD g face');
	said($other, 'BEGIN; SELECT pg_current_xact_id()');
	app(q{UPDATE busy SET g = 'a'});
	said($other, swap_of('shop.face') . 'COMMIT');
	ingest();
	same('SELECT DISTINCT g FROM busy', 'a swap reaches a new column although its transaction began before the writer');
	for (q{CREATE TYPE nothing AS (); ALTER TABLE dice ADD n nothing; UPDATE dice SET n = '()'}, 'ALTER TYPE nothing ADD ATTRIBUTE x int, ADD ATTRIBUTE y int')
	{
		app($_);
		ingest();
	}
	same('SELECT n FROM dice', 'an empty composite type gets its members');
	$other->quit;
	app('DROP TABLE dice, busy');
	ingest();
	return sql('DROP FOREIGN TABLE dice, busy');
}

sub dimensions
{
	app(q{CREATE TABLE grid (id int PRIMARY KEY, g int[][]); INSERT INTO grid VALUES (1, '{{1,2},{3,4}}')});
	ingest();
	sql(q{ALTER FOREIGN TABLE grid OPTIONS (ADD bad_values 'null')});
	for ('CREATE TABLE next (LIKE grid INCLUDING ALL); INSERT INTO next TABLE grid; DROP TABLE grid; ALTER TABLE next RENAME TO grid', q{INSERT INTO grid VALUES (2, '{{5}}')})
	{
		app($_);
		ingest();
		same('TABLE grid ORDER BY 1', 'arrays keep their dimensions after a swap with a table that LIKE has made');
	}
	app(q{INSERT INTO grid VALUES (3, '{6}')});
	gives(ingest() . sql('SELECT g IS NULL FROM grid WHERE id = 3'), '1t', 'with bad_values, an array of other dimensions becomes NULL');
	app(q{ALTER TABLE grid ALTER g TYPE text[] USING '{a}'});
	ingest();
	same('TABLE grid ORDER BY 1', 'until they get another type');
	app('DROP TABLE grid');
	ingest();
	return sql('DROP FOREIGN TABLE grid');
}

sub swap_of
{
	my ($type) = @_;

	return join q{}, map { sprintf q{ALTER TYPE %s RENAME VALUE '%s' TO '%s';}, $type, split } 'a x', 'b a', 'x b';
}

# Only the second enum of `pair` is used by a mirror that follows.
sub locked_labels
{
	my $locker = open_session($lake);

	app(q{CREATE TYPE e1 AS ENUM ('a', 'b'); CREATE TYPE e2 AS ENUM ('a', 'b'); CREATE TABLE pair AS SELECT 'a'::e1 AS x, 'a'::e2 AS y; CREATE TABLE half AS SELECT y FROM pair});
	ingest();
	sql(qq{CREATE VIEW of_pair AS SELECT count(*) FROM pair WHERE y = 'a'; SELECT bifang.mirror_schema($arguments, exclude => '{pair}')});
	ingest();
	said($locker, 'BEGIN; CREATE TRIGGER t BEFORE UPDATE ON copy.pair FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()');
	app(swap_of('e1') . swap_of('e2'));
	sql(q{SET lock_timeout = '100ms'});
	like(ingest() . sql('RESET lock_timeout;' . accept_all() . 'TABLE of_pair'), qr/is[ ]locked.*1\z/sx, "$kind: a view keeps its rows while a lock keeps a label from any column");
	$locker->quit;
	app('DROP TABLE pair, half');
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{}')");
	ingest();
	return sql('DROP FOREIGN TABLE pair, half CASCADE');
}

sub last_labels
{
	app(q{CREATE TYPE e3 AS ENUM ('a', 'b'); CREATE TABLE brief (id int PRIMARY KEY, e e3); INSERT INTO brief VALUES (1, 'a'); CREATE TABLE lasting AS TABLE brief});
	ingest();
	app(swap_of('e3') . q{INSERT INTO brief VALUES (2, 'b'); DROP TABLE brief});
	ingest();
	gives(sql('TABLE brief'), '1|b', 'a dropped table gets no row whose label is not certain');
	app(swap_of('e3') . q{INSERT INTO lasting VALUES (2, 'a'); DROP TABLE lasting});
	ingest();
	gives(sql('TABLE lasting'), '1|b', 'nor does the last table with that enum');
	return sql('DROP FOREIGN TABLE brief, lasting');
}

sub old_snapshots
{
	my $reader = open_session($lake);

	app(q{CREATE TYPE e4 AS ENUM ('a', 'b'); CREATE TYPE holder AS (e e4); CREATE TABLE seen (id int PRIMARY KEY, e e4, list e4[], h holder); INSERT INTO seen VALUES (1, 'a', '{a}', '(a)'), (2, 'b', '{b}', '(b)')});
	ingest();
	sql(q{SELECT bifang.create_mirror('shop.seen', 'public.of_seen', 'lake')}) if $kind eq 'local';
	said($reader, "\\set ON_ERROR_ROLLBACK on\nBEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
	app(q{ALTER TYPE e4 ADD VALUE 'c'});
	ingest();
	gives(said($reader, 'SELECT max(e) FROM copy.seen'), 'b', 'an old snapshot reads a mirror whose enum has a new label');
	app(swap_of('e4'));
	ingest();
	like(said($reader, "SELECT $_"), qr/\A40001/x, "$kind: but not $_ after a swap") for 'e FROM copy.seen', 'list FROM copy.seen', $kind eq 'local' ? 'h FROM of_seen' : ();
	gives(said($reader, 'SELECT max(id) FROM copy.seen; COMMIT; BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT max(e) FROM copy.seen'), "2\na", 'other columns and later snapshots are read');
	$reader->quit;
	sql('DROP FOREIGN TABLE IF EXISTS of_seen');
	app('DROP TABLE seen');
	ingest();
	return sql('DROP FOREIGN TABLE seen');
}

# The cursors are open during the swap. `part` has converted only some of its rows by then.
sub old_readers
{
	my $reader = open_session($lake);
	my @mirrors = ('past', 'ended', $kind eq 'local' ? 'of_past' : ());

	app(q{CREATE TYPE e5 AS ENUM ('a', 'b'); CREATE TABLE past (id int PRIMARY KEY, e e5); INSERT INTO past SELECT generate_series(1, 5000), 'a'; CREATE TABLE ended AS TABLE past});
	ingest();
	app('DROP TABLE ended');
	ingest();
	sql(q{SELECT bifang.create_mirror('shop.past', 'public.of_past', 'lake')}) if $kind eq 'local';
	sql("SELECT bifang.flush('$_')") for @mirrors;
	my $before = sql('SELECT clock_timestamp()');
	said($reader, "\\set ON_ERROR_ROLLBACK on\n" . q{BEGIN; DECLARE fresh CURSOR FOR SELECT count(*) FROM copy.ended WHERE e = 'a'; DECLARE part CURSOR FOR SELECT e FROM copy.past; FETCH part});
	app(swap_of('e5'));
	ingest();
	like(said($reader, "SELECT FROM bifang.mirrors LIMIT 0; FETCH ALL $_"), qr/\A40001/x, "$kind: the cursor $_ does not read former names") for qw(fresh part);
	$reader->quit;
	for my $mirror (@mirrors)
	{
		like(sql("SET bifang.as_of_timestamp = '$before'; SELECT max(e) FROM $mirror"), qr/another[ ]name/x, "$kind: nor does time travel in $mirror");
		gives(sql("SELECT max(id) FROM $mirror"), 5000, 'which reads other columns');
		gives(sql("SELECT FROM set_config('bifang.as_of_timestamp', now()::text, false); SELECT max(e) FROM $mirror; RESET bifang.as_of_timestamp"), 'b', 'and later snapshots');
	}
	gives(sql(qq{CREATE FOREIGN TABLE public.texts (e text) SERVER lake OPTIONS (namespace 'copy', "table" 'past', as_of_timestamp '$before'); SELECT max(e) FROM texts}), 'a', 'the former names are read as text');
	sql('DROP FOREIGN TABLE IF EXISTS of_past, texts');
	app('DROP TABLE past');
	ingest();
	return sql('DROP FOREIGN TABLE past, ended');
}

# The copy has its snapshot when it waits for the lock. The value 'infinity' prevents the next copy.
sub labels_during_copy
{
	my ($locker, $copier) = map { open_session($_) } $source, $lake;

	app(q{CREATE TYPE e6 AS ENUM ('a', 'b'); CREATE TABLE raced (id int PRIMARY KEY, e e6, day date); INSERT INTO raced VALUES (1, 'a'), (2, 'b')});
	ingest();
	app('VACUUM FULL raced');
	said($locker, 'SET search_path = shop; BEGIN; LOCK raced');
	$copier->query_until(qr/begun/x, "\\echo begun\nSELECT bifang.ingest_schema('copy');\n");
	$lake->poll_query_until('postgres', q{SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event_type = 'Extension' AND query LIKE '%ingest_schema%' AND now() > query_start + '1 s'});
	said($locker, swap_of('e6') . q{UPDATE raced SET day = 'infinity' WHERE id = 2; COMMIT});
	said($copier, 'SELECT 1');
	$_->quit for $locker, $copier;
	ingest();
	sql(accept_all());
	same('SELECT id, e FROM raced ORDER BY id', 'a swap during a copy leaves the right labels');
	app('DROP TABLE raced');
	ingest();
	return sql('DROP FOREIGN TABLE raced');
}

sub inner_labels
{
	app(q{CREATE TYPE hand AS ENUM ('l', 'r'); CREATE TYPE glove AS (h hand, size int); CREATE TABLE worn (id int PRIMARY KEY, g glove) PARTITION BY LIST (id);
		CREATE TABLE worn1 PARTITION OF worn FOR VALUES IN (1); CREATE TABLE worn2 PARTITION OF worn FOR VALUES IN (2); INSERT INTO worn VALUES (1, '(l,7)'), (2, '(l,8)')});
	ingest();
	sql(q{ALTER FOREIGN TABLE worn OPTIONS (ADD dropped_partitions 'keep')});
	app(q{DROP TABLE worn1; ALTER TYPE hand RENAME VALUE 'r' TO 'right'});
	ingest();
	like(sql(q{SELECT warnings FROM bifang.lag WHERE foreign_table = 'worn'::regclass}), qr/has[ ]the[ ]former[ ]label[ ]"r"/x, "$kind: kept rows keep a label within a composite, which is a fault");
	app(q{ALTER TYPE hand RENAME VALUE 'l' TO 'left'; ALTER TYPE hand RENAME VALUE 'right' TO 'l'});
	ingest();
	like(troubles_of_mirrors(), qr/worn[|]stopped[|]cannot[ ]rename[ ]label[ ]"l"/x, "$kind: the mirror stops if another label gets that name");
	sql(q{ALTER FOREIGN TABLE worn OPTIONS (SET dropped_partitions 'delete')});
	ingest();
	sql(accept_all());
	same('TABLE worn', 'and follows again without the kept rows');
	app('DROP TABLE worn');
	ingest();
	return sql('DROP FOREIGN TABLE worn');
}

sub single_views
{
	my $query = 'TABLE public.firsts; TABLE public.listed; SELECT id FROM of_two JOIN sides USING (s) ORDER BY s';

	return if $kind ne 'local';
	app(q{CREATE TYPE side AS ENUM ('l', 'r', 'm'); CREATE TABLE two (id int PRIMARY KEY, s side, t text) PARTITION BY LIST (id); CREATE TABLE two1 PARTITION OF two FOR VALUES IN (1);
		CREATE TABLE two2 PARTITION OF two FOR VALUES IN (2, 3); INSERT INTO two VALUES (1, 'l', 'l'), (2, 'r', 'l'), (3, 'm', 'r')});
	sql(q{CREATE FOREIGN TABLE public.of_two (id int, s shop.side, t text, twice int GENERATED ALWAYS AS (2 * id) STORED) SERVER lake OPTIONS (primary_key 'id')});
	sql(q{SELECT bifang.create_mirror('shop.two', 'public.of_two'); CREATE VIEW public.firsts AS SELECT id FROM of_two WHERE s = 'l' AND t = 'l';
		CREATE VIEW public.listed AS SELECT id FROM of_two WHERE s IN ('r', 'm') AND s = ANY ('{l,r}'); CREATE MATERIALIZED VIEW public.sides AS SELECT s FROM of_two; ALTER FOREIGN TABLE of_two OPTIONS (ADD dropped_partitions 'keep')});
	app('DROP TABLE two1');
	for my $renames ('l x, r l, x r', 'l right')
	{
		gives(app(join ';', map { sprintf q{ALTER TYPE side RENAME VALUE '%s' TO '%s'}, split } split /,/x, $renames), q{}, 'no view is in the way of a rename');
		gives(sql($query), "1\n2\n1\n2\n3", "a single mirror keeps its order, and its views their rows, after $renames");
		gives(sql(q{SELECT FROM bifang.ingest('of_two');} . accept_all()) . sql($query), "1\n2\n1\n2\n3", 'and after its next copy');
	}
	gives(sql('SELECT id, s, twice FROM of_two ORDER BY s'), "1|r|2\n2|right|4\n3|m|6", 'which gives kept rows the new labels');
	return sql('DROP FOREIGN TABLE of_two CASCADE');
}

sub single_replaced_enum
{
	my $query = 'SELECT id FROM of_staff ORDER BY r; TABLE public.chiefs';

	return if $kind ne 'local';
	app(q{CREATE TYPE rank AS ENUM ('user', 'admin', 'unused'); CREATE TABLE staff (id int PRIMARY KEY, r rank, n rank); INSERT INTO staff VALUES (1, 'user', 'user'), (2, 'admin', 'admin')});
	sql(q{SELECT bifang.create_mirror('shop.staff', 'public.of_staff', 'lake'); CREATE VIEW public.chiefs AS SELECT id FROM of_staff WHERE r >= 'admin'});
	app(q{BEGIN; CREATE TYPE rank_new AS ENUM ('user', 'admin'); ALTER TABLE staff ALTER r TYPE rank_new USING r::text::rank_new, ALTER n TYPE int USING id + 8;
		ALTER TYPE rank RENAME TO rank_old; ALTER TYPE rank_new RENAME TO rank; DROP TYPE rank_old; COMMIT});
	gives(sql($query), "1\n2\n2", 'a single mirror keeps its order when a migration replaces an enum');
	gives(sql(qq{SELECT FROM bifang.ingest('of_staff'); $query; SELECT max(n) FROM of_staff}), "1\n2\n2\n10", 'and follows the new types');
	app('ALTER TABLE staff DROP r');
	sql(q{SELECT FROM bifang.ingest('of_staff'); DROP VIEW chiefs; CREATE VIEW public.ranks AS SELECT r FROM of_staff});
	sql('CREATE MATERIALIZED VIEW public.stored_ranks AS TABLE ranks WITH NO DATA');
	gives(app('BEGIN; RESET ROLE; DROP TYPE rank CASCADE; ROLLBACK') . sql('DROP MATERIALIZED VIEW stored_ranks'), q{}, 'CASCADE takes a column that only views have kept');
	gives(app('DROP TYPE rank'), q{}, 'and without it, such a column does not keep its enum');
	for (q{CREATE SCHEMA former; CREATE TYPE former.post AS ENUM ('a'); ALTER TABLE staff ADD p former.post DEFAULT 'a'}, 'ALTER TABLE staff ALTER p DROP DEFAULT, ALTER p TYPE text; DROP SCHEMA former CASCADE')
	{
		app($_);
		sql(q{SELECT FROM bifang.ingest('of_staff')});
	}
	gives(sql('SELECT DISTINCT p FROM of_staff'), 'a', 'a column outlives the schema of its former type');
	app(q{CREATE SCHEMA former; CREATE TYPE former.older AS ENUM ('a'); CREATE TYPE former.newer AS ENUM ('a'); ALTER TABLE staff ADD o former.newer DEFAULT 'a'});
	sql(q{SELECT FROM bifang.ingest('of_staff')});
	app('ALTER TABLE staff ALTER o DROP DEFAULT, ALTER o TYPE former.older USING o::text::former.older; DROP SCHEMA former CASCADE');
	gives(sql('SELECT DISTINCT o FROM of_staff'), 'a', 'also if its new type goes with it');
	app(q{CREATE TYPE badge AS (n int); CREATE SCHEMA former; CREATE TYPE former.shift AS ENUM ('a'); ALTER TABLE staff ADD b badge, ADD s former.shift});
	sql(q{SELECT FROM bifang.ingest('of_staff'); CREATE MATERIALIZED VIEW public.shifts AS SELECT s FROM of_staff});
	like(app('DROP TYPE former.shift CASCADE'), qr/\A0A000/x, 'a column that cannot change is not given up for its type');
	like((outcome($lake, 'DROP SCHEMA former CASCADE'))[2], qr/"of_staff"\ loses\ its\ columns/x, 'but for its schema, with a warning');
	app('ALTER TABLE staff ALTER b TYPE text; DROP TYPE badge CASCADE');
	like(sql(q{SELECT FROM bifang.ingest('of_staff')}) . warnings_of('of_staff'), qr/no\ longer\ has\ column\ "b"/x, 'a warning tells of a column that went with a composite type');
	app('DROP TABLE staff; CREATE TABLE staff (id int PRIMARY KEY, p priority, b int)');
	like((outcome($lake, q{SELECT bifang.create_mirror('shop.staff', 'of_staff', replace => true)}))[2], qr/"p".*has\ another\ type.*lacks\ column\ "b"/sx, 'and of the columns that differ from those of a new source');
	return sql('DROP FOREIGN TABLE of_staff CASCADE');
}

sub single_replaced_types
{
	return if $kind ne 'local';
	app(q{RESET ROLE; CREATE EXTENSION citext SCHEMA public; SET ROLE app; CREATE DOMAIN digits AS text;
		CREATE TABLE mail (id int PRIMARY KEY, address citext, code citext, n digits); INSERT INTO mail VALUES (1, 'B', '9', '9'), (2, 'a', '10', '10')});
	sql(q{SELECT bifang.create_mirror('shop.mail', 'public.of_mail', 'lake')});
	gives(app(q{ALTER DOMAIN digits ADD CHECK (true); RESET ROLE; BEGIN; ALTER TABLE mail ALTER address TYPE text COLLATE "POSIX", ALTER code TYPE int USING code::text::int,
		ALTER n TYPE int USING n::int; DROP EXTENSION citext; COMMIT; SET ROLE app}) . sql('SELECT collation for (max(address)) FROM of_mail'), '"POSIX"', 'a single mirror takes the collation that replaces citext');
	gives(sql(q{SELECT FROM bifang.ingest('of_mail'); SELECT max(code), max(n) FROM of_mail}), '10|10', 'and the types that replace it or a domain');
	app('CREATE DOMAIN cents AS numeric(9,2); CREATE DOMAIN counts AS int[]; CREATE TABLE prices (id int PRIMARY KEY, p cents, ps cents[], c counts)');
	sql(q{SELECT bifang.create_mirror('shop.prices', 'public.of_prices', 'lake')});
	app(q{ALTER DOMAIN counts ADD CHECK (true); ALTER TABLE prices ALTER p TYPE numeric(9,3), ALTER ps TYPE numeric(9,3)[], ALTER c TYPE numeric[];
		DROP DOMAIN cents; INSERT INTO prices VALUES (1, 1.125, '{1.125}', '{1.5}')});
	gives(sql(q{SELECT FROM bifang.ingest('of_prices'); TABLE of_prices}), '1|1.125|{1.125}|{1.5}', 'also if only the digits change, and in arrays');
	for ('CREATE DOMAIN fees AS numeric(9,2); ALTER TABLE prices ADD fee fees', 'ALTER DOMAIN fees ADD CHECK (true)', 'ALTER TABLE prices ALTER fee TYPE numeric(9,3); UPDATE prices SET fee = 1.125')
	{
		app($_);
		sql(q{SELECT FROM bifang.ingest('of_prices')});
	}
	gives(sql('SELECT fee FROM of_prices'), '1.125', 'or change only after another ingest');
	app(q{CREATE TYPE gone AS ENUM ('1'); CREATE DOMAIN one_gone AS gone; CREATE DOMAIN short AS varchar(9); CREATE DOMAIN checked AS text;
		CREATE TABLE words (id int PRIMARY KEY, e gone, s short, c checked, es one_gone[]); INSERT INTO words VALUES (1)});
	sql(q{SELECT bifang.create_mirror('shop.words', 'public.of_words', 'lake')});
	app(q{ALTER DOMAIN checked ADD CHECK (true); ALTER TABLE words ALTER e TYPE text COLLATE "POSIX", ALTER s TYPE varchar(9) COLLATE "POSIX", ALTER c TYPE checked COLLATE "POSIX",
		ALTER es TYPE int[] USING NULL; DROP DOMAIN short, one_gone; DROP TYPE gone});
	gives(sql(q{SELECT FROM bifang.ingest('of_words'); SELECT collation for (e), collation for (s), collation for (c), pg_typeof(es) FROM of_words}), '"POSIX"|"POSIX"|"POSIX"|integer[]', 'or only the collation');
	for ('CREATE TYPE own_range AS RANGE (subtype = int); ALTER TABLE words ADD r regclass, ADD o own_range, ADD p own_range', 'ALTER TABLE words ALTER p TYPE priority USING NULL, ALTER r TYPE int USING 9, ALTER o TYPE int4range USING NULL')
	{
		app($_);
		sql(q{SELECT FROM bifang.ingest('of_words')});
	}
	gives(sql('SELECT pg_typeof(r), pg_typeof(o), pg_typeof(p) FROM of_words'), 'integer|int4range|shop.priority', 'and a type that replaces one which the mirror had as text');
	for ('CREATE TYPE link AS (t regclass); ALTER TABLE words ADD l link', 'ALTER TABLE words ALTER l TYPE jsonb USING to_jsonb(l)')
	{
		app($_);
		sql(q{SELECT FROM bifang.ingest('of_words')});
	}
	like(warnings_of('of_words'), qr/casts\ the\ new\ source\ of\ column\ "l"\ to\ text/x, 'or warns that it keeps the text of a composite type');
	return sql('DROP FOREIGN TABLE of_mail, of_prices, of_words');
}

sub single_replaced_columns
{
	return if $kind ne 'local';
	app('CREATE TABLE stock (id int PRIMARY KEY, a int, b int, c int); INSERT INTO stock VALUES (1)');
	sql(q{SELECT bifang.create_mirror('shop.stock', 'public.of_stock', 'lake'); CREATE VIEW public.in_stock AS SELECT a, b, c FROM of_stock});
	app('ALTER TABLE stock ADD new_a numeric DEFAULT 1.5, DROP c');
	sql(q{SELECT bifang.ingest('of_stock')});
	app('ALTER TABLE stock DROP a, DROP b, ADD b numeric DEFAULT 2.5, ADD c numeric DEFAULT 3; ALTER TABLE stock RENAME new_a TO a');
	like(sql(q{SELECT FROM bifang.ingest('of_stock'); TABLE in_stock}), qr/\A55000.*casts\ the\ new\ source\ of\ column\ "c"/x, 'a mirror fails if a column may round the values of a new source');
	gives(sql(accept_all() . 'TABLE in_stock'), '1.5|2.5|3', 'a column under a view gets the type of the one that replaces its source');
	gives(join(q{ }, sql(q{SELECT warnings FROM bifang.lag WHERE table_name = 'of_stock'}) =~ /new\ source\ of\ column\ "(\w+)"/gx), 'c', 'unless it had no source meanwhile');
	sql('ALTER FOREIGN TABLE of_stock DROP c CASCADE');
	app('ALTER TABLE stock ADD new_a int; ALTER TABLE stock DROP a');
	like(sql(q{SELECT FROM bifang.ingest('of_stock')}) . warnings_of('of_stock'), qr/loses\ column\ "a"/x, 'a mirror that gets no new columns warns when it loses one');
	return sql('DROP FOREIGN TABLE of_stock CASCADE');
}

sub single
{
	return if $kind ne 'local';
	app(q{CREATE TYPE size AS ENUM ('small', 'large'); CREATE TYPE sizes AS RANGE (subtype = size); CREATE DOMAIN took AS interval; CREATE DOMAIN ranked AS priority; CREATE TABLE one (id numeric PRIMARY KEY, s size, t took, r sizes, c text COLLATE "POSIX", s2 size DEFAULT 'large', d ranked);
		INSERT INTO one VALUES (9, 'small', '9 days'), (10, 'large', '10 days'); UPDATE one SET d = CASE id WHEN 9 THEN 'low' ELSE 'high' END::priority});
	sql(q{SELECT bifang.create_mirror('shop.one', 'public.of_one', 'lake'); CREATE VIEW public.small AS SELECT id FROM of_one WHERE s = 'small'});
	app(q{ALTER TYPE size RENAME VALUE 'large' TO 'huge'; ALTER DOMAIN took ADD CHECK (VALUE > '0'); ALTER DOMAIN ranked ADD CHECK (true); ALTER TABLE one ALTER c TYPE text COLLATE "C"});
	sql(q{SELECT bifang.ingest('of_one')});
	return gives(sql('SELECT max(id), max(s), max(t), collation for (max(c)), max(d), (TABLE small) FROM of_one'), '10|huge|10 days|"C"|high|9', 'a single mirror keeps its answers when its types are altered');
}

sub collations
{
	SKIP:
	{
		skip 'SKIPPED: the server has no ICU', 1 if app(q{SELECT count(*) FROM pg_collation WHERE collname = 'und-x-icu'}) == 0;
		app(q{CREATE COLLATION ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
			CREATE TABLE c (folded text COLLATE ci PRIMARY KEY, icu text COLLATE "und-x-icu", bytes varchar COLLATE "C", plain text);
			INSERT INTO c SELECT w, w, w, w FROM unnest('{b,A,C,_d}'::text[]) w});
		ingest();
		same(join(q{}, map { "SELECT $_ FROM c ORDER BY 1; SELECT max($_), count(*) FILTER (WHERE $_ = 'a') FROM c;" } qw(folded icu bytes plain)), 'columns keep their collations');
		gives(app('ALTER COLLATION ci RENAME TO folding') . ingest() . sql(q{SELECT bifang.verify_mirror('c')}), 0, 'which can be renamed');
	}
	return;
}

sub letters
{
	SKIP:
	{
		skip 'SKIPPED: the locale C.UTF-8 is missing', 1 if $kind ne 'remote' || app(q{SELECT count(*) FROM pg_collation WHERE collname = 'C.utf8'}) == 0;
		my $ours = sql(q{SELECT upper(chr(233)) = chr(201)}) eq 't' ? 'C' : 'C.utf8';

		$source->safe_psql('postgres', "CREATE DATABASE other OWNER app ENCODING 'UTF8' LOCALE '$ours' TEMPLATE template0");
		$source->safe_psql('other', q{SET ROLE app; CREATE SCHEMA shop; CREATE TABLE shop.names AS SELECT chr(233) AS n;
			RESET ROLE; CREATE EXTENSION citext; ALTER TABLE shop.names ADD folded citext});
		sql('CREATE EXTENSION IF NOT EXISTS citext SCHEMA public');
		sql(qq{CREATE SERVER other FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '@{[ $source->host ]}', port '@{[ $source->port ]}', dbname 'other');
			CREATE USER MAPPING FOR CURRENT_USER SERVER other OPTIONS (user 'app'); SELECT bifang.mirror_schema('shop', 'other', 'lake', 'other'); SELECT bifang.ingest_schema('other')});
		gives(sql('SELECT upper(n) = n, upper(n) <> n FROM other.names'), $source->safe_psql('other', 'SELECT upper(n) = n, upper(n) <> n FROM shop.names'), "and the letters of the source's locale");
		like(warnings_of('other.names'), qr/"folded".*may\ ignore\ case/x, 'or a warning for citext, which has those of the database');
		sql('DROP SCHEMA other CASCADE');
	}
	return;
}

for my $each (qw(local remote))
{
	$kind = $each;
	$lake = new_lake("types_$kind", %settings, max_locks_per_transaction => 256, init => [ extra => [ '-E', 'UTF8' ] ]);
	allow_mirrors($lake);
	$lake->restart;
	($source, $arguments) = source_of($lake, $kind, %settings);
	$_->safe_psql('postgres', q{CREATE EXTENSION IF NOT EXISTS citext; GRANT CREATE ON DATABASE postgres TO PUBLIC}) for $lake, $source;
	($here, $there) = map { open_session($_) } $lake, $source;
	sql(q{SET client_min_messages = error; SET search_path = copy, public});
	app(q{SET client_min_messages = error; CREATE TYPE public.colour AS ENUM ('red', 'blue'); SET ROLE app; SET search_path = shop, public;
		CREATE TYPE priority AS ENUM ('low', 'medium', 'high'); CREATE DOMAIN span AS interval;
		CREATE FUNCTION big(i int) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT string_agg(md5(i || '/' || g), '') FROM generate_series(1, 150) g$$});
	sql("SELECT FROM bifang.mirror_schema($arguments)");
	$_->() for \&all_types, \&views, \&spellings, \&enums, \&renamed_labels, \&reused_names, \&open_writers, \&doubted_values, \&dimensions, \&locked_labels, \&last_labels, \&old_snapshots, \&old_readers, \&labels_during_copy, \&inner_labels, \&single_views, \&single_replaced_enum, \&single_replaced_types, \&single_replaced_columns, \&single, \&collations, \&letters;
	$_->quit for $here, $there;
	$_->stop for $lake, $source == $lake ? () : $source;
}
done_testing();
