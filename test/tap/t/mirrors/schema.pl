# The mirrors of a schema, of this database and of another server, driven by hand: tables, migrations, partitions, values and checks.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of contents_query accept_all behind_its_back);
use Peer;

my ($kind, $lake, $source, $arguments, $here, $there);

sub sql { my ($sql) = @_; return said($here, $sql); }
sub app { my ($sql) = @_; return said($there, $sql); }
sub ingest { return sql(q{SELECT bifang.ingest_schema('copy')}); }
sub again { my ($more) = @_; return sql("SELECT FROM bifang.mirror_schema($arguments, $more)"); }
sub state_of { my ($name) = @_; return sql("SELECT state, error FROM bifang.mirrors WHERE source_name = 'shop.$name'"); }
sub types_of { my ($name) = @_; return sql("SELECT string_agg(format_type(atttypid, atttypmod), ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = 'copy.$name'::regclass AND attnum > 0 AND NOT attisdropped"); }
sub slots { return $source->safe_psql('postgres', 'SELECT count(*) FROM pg_replication_slots'); }

sub differs
{
	my ($names) = @_;
	my ($theirs, $ours) = (app(contents_query('shop', $names)), sql(contents_query('copy', $names)));

	return $theirs eq $ours && $ours ne q{} ? q{} : " but\n$theirs\nis not\n$ours\n" . sql('SELECT source_name, state, error FROM bifang.mirrors');
}

# The statements are followed by writing so many rows and changes. Then these tables equal their mirrors.
sub follows
{
	my ($names, $statements, $rows, $title) = @_;

	return is(app($statements) . ingest() . differs($names), $rows, "$kind: $title");
}

sub gives { my ($got, $expected, $title) = @_; return ref $expected ? like($got, $expected, "$kind: $title") : is($got, $expected, "$kind: $title"); }

sub first_copy
{
	app(q{CREATE TYPE state AS ENUM ('new', 'paid'); CREATE DOMAIN price AS numeric(8,2) CHECK (VALUE >= 0); CREATE TYPE pair AS (a int, b text);
		CREATE FUNCTION big(i int) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT string_agg(md5(i || '/' || g), '') FROM generate_series(1, 300) g$$;
		CREATE TABLE a (id int PRIMARY KEY, st state, cost price, sts state[], p pair, span interval, doc text, code varchar(10), at timestamp, bytes bytea);
		INSERT INTO a SELECT g, 'new', g, '{paid}', (g, 'x y')::pair, '1 day', big(g), E'\t\\\\N\n', '2026-01-01', '\x00ff' FROM generate_series(1, 20) g;
		CREATE TABLE "Odd ""name" ("a b" int PRIMARY KEY); CREATE TABLE log (n int, note text); INSERT INTO log SELECT g % 3, NULL FROM generate_series(1, 9) g});
	gives(sql("BEGIN; SELECT FROM bifang.mirror_schema($arguments); ROLLBACK; SELECT to_regnamespace('copy')") . slots(), 0, 'a rollback leaves nothing');
	gives(sql("BEGIN; SELECT FROM bifang.mirror_schema($arguments); SELECT bifang.ingest_schema('copy'); ROLLBACK") . slots(), qr/^25001.*0$/x, 'and no slot is made before the commit');
	gives(sql("SELECT FROM bifang.mirror_schema($arguments); SELECT state FROM bifang.mirrors"), 'starting', 'the call returns before the copy');
	follows(undef, 'SELECT', 29, 'the first copy') or BAIL_OUT('nothing else can work');
	gives(types_of('a') . ' ' . slots(), 'integer, copy.state, numeric(8,2), copy.state[], text, interval, text, character varying(10), timestamp without time zone, bytea 1', 'the types, and one slot');
	follows(undef, q{UPDATE a SET cost = 0 WHERE id < 4; UPDATE a SET id = 100 WHERE id = 1; DELETE FROM a WHERE id = 5; INSERT INTO "Odd ""name" VALUES (1)}, 6, 'changes');
	follows(undef, 'SELECT', 0, 'are applied once');
	app('CREATE TABLE later (id int PRIMARY KEY)');
	sql(q{BEGIN; SELECT bifang.ingest_schema('copy'); ROLLBACK});
	follows(undef, 'INSERT INTO later VALUES (1)', 1, 'a new table joins');
	gives(sql("$_ copy.later" . (/INSERT/x ? ' VALUES (2)' : /UPDATE/x ? ' SET id = 3' : q{})), qr/^55000:\ cannot/x, "$_ is refused") for 'INSERT INTO', 'UPDATE', 'DELETE FROM', 'TRUNCATE';
	return;
}

sub migrations
{
	sql(q{CREATE VIEW v AS SELECT id, code, at FROM copy.a; CREATE VIEW w AS SELECT max(code::text) AS code, max(at) AS at FROM v; GRANT SELECT ON w TO PUBLIC});
	follows('a', q{UPDATE a SET cost = 1 WHERE id = 2; ALTER TABLE a ADD x int; UPDATE a SET x = 1 WHERE id = 2; ALTER TABLE a ADD y int; UPDATE a SET y = 2 WHERE id = 3}, 3, 'new columns need no copy');
	follows('a', q{ALTER TABLE a RENAME x TO z; ALTER TABLE a RENAME y TO x; ALTER TABLE a RENAME z TO y; UPDATE a SET x = 7 WHERE id = 4}, 1, 'nor swapped names');
	follows('a', q{UPDATE a SET y = 8 WHERE id = 4; ALTER TABLE a DROP x; UPDATE a SET y = 9 WHERE id = 6}, 2, 'nor a dropped column');
	follows('a', q{ALTER TABLE a DROP y, ADD y int}, 19, 'a column that is replaced loses its values');
	follows('a', q{ALTER TABLE a ALTER code TYPE varchar(20); UPDATE a SET code = repeat('x', 20) WHERE id = 2; ALTER TYPE state ADD VALUE 'lost'}, 1, 'a longer type and a new label need none');
	follows('a', q{SET TimeZone = 'UTC'; ALTER TABLE a ALTER at TYPE timestamptz, ALTER id TYPE text, ALTER cost TYPE numeric(12,4)}, 19, 'types that Iceberg cannot change');
	gives(sql(accept_all() . q{SELECT code, pg_typeof(at), has_table_privilege('public', 'w', 'SELECT') FROM w}), ('x' x 20) . '|timestamp with time zone|t', 'views follow');
	gives(sql(q{SELECT count(*), count(at) FROM bifang.check('copy.a') c FULL JOIN copy.a ON false WHERE severity IS DISTINCT FROM 'notice'}), '19|19', 'the lake table is sound');
	follows('a', q{ALTER TYPE state RENAME VALUE 'new' TO 'open'}, 19, 'a renamed label');
	follows('a', q{ALTER TYPE pair ADD ATTRIBUTE c int}, 19, 'a wider composite type');
	follows('a', q{BEGIN; ALTER TABLE a DROP st, DROP sts; DROP TYPE state; DROP DOMAIN price; COMMIT}, 0, 'types are dropped');
	follows('a', q{BEGIN; ALTER TABLE a REPLICA IDENTITY FULL; ALTER TABLE a DROP CONSTRAINT a_pkey; UPDATE a SET y = 1; INSERT INTO a (id, y) VALUES ('2', 2); ALTER TABLE a ADD PRIMARY KEY (id, y), REPLICA IDENTITY DEFAULT; COMMIT}, 20, 'a wider key, with an UPDATE while there is none');
	follows('a', q{UPDATE a SET y = 3 WHERE y = 2}, 1, 'is the key of the mirror');
	follows('later', q{BEGIN; TRUNCATE later; INSERT INTO later VALUES (5), (6); COMMIT}, 2, 'TRUNCATE');
	sql('CREATE VIEW of_later AS TABLE copy.later');
	follows(undef, q{CREATE TABLE later_new (id bigint PRIMARY KEY, v text); INSERT INTO later_new VALUES (7, 'new')}, 1, 'a table to swap in');
	follows(undef, q{BEGIN; ALTER TABLE later RENAME TO later_old; ALTER TABLE later_new RENAME TO later; COMMIT}, 3, 'a swap by rename');
	gives(sql('TABLE of_later'), 7, 'keeps the views on the name');
	follows(undef, q{ALTER TABLE later_old RENAME TO archive; INSERT INTO archive VALUES (8)}, 1, 'a rename needs no copy');
	gives(app('INSERT INTO archive VALUES (9); DROP TABLE archive') . ingest() . state_of('archive') . sql('SELECT count(*) FROM copy.archive'), '1dropped|4', 'a dropped table keeps its last rows');
	gives(sql('DROP FOREIGN TABLE copy.archive, copy.log') . ingest() . differs(), 9, 'a mirror that is dropped comes back if it has a source');
	app('ALTER TABLE a DROP code');
	gives(ingest() . sql('SELECT count(code) FROM v'), qr/\A2055000.*"code",\ which\ has\ no\ source/x, 'a dropped column stays for its views, which fail');
	sql('DROP VIEW v CASCADE; ALTER FOREIGN TABLE copy.a DROP code');
	return;
}

sub without_key
{
	follows('log', q{UPDATE log SET note = 'x' WHERE ctid = (SELECT min(ctid) FROM log)}, $kind eq 'local' ? 9 : 1, 'an UPDATE of a table without an identity');
	follows('log', q{ALTER TABLE log REPLICA IDENTITY FULL; DELETE FROM log WHERE ctid = (SELECT min(ctid) FROM log WHERE n = 2); UPDATE log SET note = big(n) WHERE n = 0;
		INSERT INTO log VALUES (5, 'a'), (5, 'a'); DELETE FROM log WHERE ctid = (SELECT min(ctid) FROM log WHERE n = 5)}, 7, 'one of several equal rows');
	follows('log', q{UPDATE log SET n = NULL WHERE n = 0}, 3, 'large values');
	follows('log', q{DELETE FROM log WHERE n IS NULL}, 3, 'NULLs');
	return;
}

sub partitions
{
	my $ids = q{SELECT string_agg(id::text, ' ' ORDER BY id) FROM copy.p};

	app(q{CREATE TABLE p (day date, id int, v int, PRIMARY KEY (day, id)) PARTITION BY RANGE (day); CREATE TABLE p1 (v int, junk int, id int NOT NULL, day date NOT NULL);
		ALTER TABLE p1 DROP junk; ALTER TABLE p ATTACH PARTITION p1 FOR VALUES FROM (MINVALUE) TO ('2026-01-02'); CREATE TABLE p0 PARTITION OF p DEFAULT});
	app("CREATE TABLE p$_ PARTITION OF p FOR VALUES FROM ('2026-01-0$_') TO ('2026-01-0@{[ $_ + 1 ]}')") for 2 .. 4;
	follows('p', q{INSERT INTO p SELECT date '2026-01-01' + g / 2, g, 0 FROM generate_series(0, 9) g}, 10, 'a partitioned table');
	follows('p', q{UPDATE p SET v = 1 WHERE id < 3; UPDATE p SET day = day + 1 WHERE id = 1}, 5, 'rows that move');
	follows('p', q{CREATE TABLE p9 PARTITION OF p FOR VALUES FROM ('2026-02-01') TO (MAXVALUE); INSERT INTO p VALUES ('2026-02-01', 10); UPDATE p SET v = 2 WHERE id = 10}, 1, 'only a new partition is copied');
	follows('p', q{UPDATE p SET v = 3 WHERE id = 0; DROP TABLE p1; INSERT INTO p VALUES ('2026-01-01', 11)}, 1, 'a dropped one needs no copy');
	follows('p', q{DROP TABLE p0}, 0, 'nor the default partition');
	sql(q{ALTER FOREIGN TABLE copy.p OPTIONS (dropped_partitions 'keep')});
	gives(app(q{DELETE FROM p WHERE id = 1; DROP TABLE p2}) . ingest() . ' ' . sql(accept_all() . $ids), '1 2 3 4 5 6 7 10', 'by option its rows stay');
	gives(app(q{ALTER TABLE p RENAME day TO d; DROP TABLE p3; ALTER TABLE p ALTER v TYPE text}) . ingest() . ' ' . sql(accept_all() . $ids), '3 2 3 4 5 6 7 10', 'also through a new copy');
	gives(app(q{CREATE TABLE p2 PARTITION OF p FOR VALUES FROM ('2026-01-02') TO ('2026-01-03'); INSERT INTO p VALUES ('2026-01-02', 2, 'new')}) . ingest() . app('VACUUM FULL p') . ingest()
		  . sql(accept_all() . q{SELECT v FROM copy.p WHERE id = 2; SELECT count(*) FROM bifang.verify_mirror('copy.p');} . $ids), "14new\n0\n2 3 4 5 6 7 10", 'and beside new rows of their range');
	app('DROP TABLE p');
	sql('DROP FOREIGN TABLE copy.p');
	return;
}

sub kept_rows
{
	my $rows = q{SELECT string_agg(y || r, ' ' ORDER BY y, r) FROM copy.k};
	my $keeps = sub {
		my ($statements, $expected, $title) = @_;

		for my $step (split m{[ ]/[ ]}x, $statements)
		{
			app($step);
			ingest();
		}
		return gives(sql(accept_all() . $rows), $expected, $title);
	};

	app('CREATE TABLE k (y int, r text) PARTITION BY LIST (y); CREATE TABLE k0 PARTITION OF k DEFAULT');
	app("CREATE TABLE k$_ PARTITION OF k FOR VALUES IN ($_) PARTITION BY LIST (r); CREATE TABLE k${_}a PARTITION OF k$_ FOR VALUES IN ('a')") for 1 .. 3;
	$keeps->(q{INSERT INTO k SELECT generate_series(1, 4), 'a'}, '1a 2a 3a 4a', 'partitions of partitions, without a key');
	sql(q{ALTER FOREIGN TABLE copy.k OPTIONS (dropped_partitions 'keep')});
	$keeps->('DROP TABLE k1; ALTER TABLE k ADD z int DEFAULT 0', '1a 2a 3a 4a', 'one is kept that was dropped beside a copy');
	$keeps->(q{INSERT INTO k VALUES (1, 'a') / VACUUM FULL k / VACUUM FULL k}, '1a 1a 2a 3a 4a', 'copies double no row within its bounds');
	$keeps->('ALTER TABLE k DETACH PARTITION k2 / ALTER TABLE k ATTACH PARTITION k2 FOR VALUES IN (2); TRUNCATE k3', '1a 1a 2a 4a', 'nor those of one that comes back');
	$keeps->(q{DROP TABLE k0 / CREATE TABLE k5 PARTITION OF k FOR VALUES IN (5); INSERT INTO k VALUES (5, 'a') / TRUNCATE k5}, '1a 1a 2a 4a', 'a dropped default keeps no later rows');
	app('DROP TABLE k');
	ingest();
	sql('DROP FOREIGN TABLE IF EXISTS copy.k, copy.k2');
	return;
}

sub types_that_change_twice
{
	follows('twice', q{CREATE TYPE e AS ENUM ('a'); CREATE TYPE c AS (x int); CREATE TABLE twice (id int PRIMARY KEY, e e, c c); INSERT INTO twice VALUES (1, 'a')}, 1, 'a table with types');
	follows('twice', q{ALTER TYPE e ADD VALUE 'b'; INSERT INTO twice VALUES (2, 'b')}, 1, 'a new label in use needs no copy');
	follows('twice', q{ALTER TYPE e ADD VALUE 'x'; INSERT INTO twice VALUES (3, 'x'); ALTER TYPE e RENAME VALUE 'x' TO 'y'}, 3, 'but one that is renamed at once');
	$source->safe_psql('postgres', 'CREATE TABLE public.address (street text)');
	follows('homes', q{CREATE TABLE homes (id int PRIMARY KEY, at public.address[]); INSERT INTO homes VALUES (1, '{(a)}')}, 1, 'the row type of a table in another schema');
	$source->safe_psql('postgres', 'ALTER TABLE public.address ADD town text');
	gives(ingest() . sql('SELECT at FROM copy.homes'), '1{"(a,)"}', 'and a column that this table gets');
	follows('twice', q{ALTER TYPE c ADD ATTRIBUTE y int; INSERT INTO twice VALUES (4, NULL, '(1,2)'); ALTER TYPE c DROP ATTRIBUTE y}, 4, 'and a member that comes and goes');
	follows('twice', q{CREATE UNIQUE INDEX by_id ON twice (id); ALTER TABLE twice REPLICA IDENTITY USING INDEX by_id}, 0, 'an index as the identity');
	gives(app('DROP INDEX by_id') . ingest() . app('UPDATE twice SET e = NULL WHERE id = 1'), '0', 'can be dropped a moment before an UPDATE');
	app('DROP TABLE twice, homes');
	sql('DROP FOREIGN TABLE copy.twice, copy.homes');
	return;
}

sub large_values
{
	return follows('wide', q{CREATE TABLE wide (id int PRIMARY KEY, v text); ALTER TABLE wide ALTER v SET STORAGE EXTERNAL; INSERT INTO wide SELECT g, repeat('x', 60000) FROM generate_series(1, 320) g},
		320, 'pages that are copied in parts') && app('DROP TABLE wide') . sql('DROP FOREIGN TABLE copy.wide');
}

sub left_out
{
	my $all = q{SELECT string_agg(attrelid::regclass || '.' || attname, ' ' ORDER BY attrelid::regclass::text, attnum) FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
		WHERE relnamespace = 'copy'::regnamespace AND relname ~ 'user|secret|hidden' AND attnum > 0 AND NOT attisdropped};

	app(q{CREATE TABLE users (id int PRIMARY KEY, pw text); INSERT INTO users VALUES (1, 'x'); CREATE TABLE secrets (id int)});
	gives((outcome($lake, "SELECT bifang.mirror_schema($arguments, exclude => '{users.pw, SECRET*, user}')"))[2], qr/\A\S+\ ERROR:\ \ pattern\ "user"\ matches\ no/x, 'a pattern that matches nothing');
	gives(again(q{exclude => '{users.pw, SECRET*}'}) . ingest() . sql($all) . state_of('secrets'), '1copy.users.idleft out|', 'tables and columns are left out');
	app(q{ALTER TABLE users ADD pw2 text; UPDATE users SET pw2 = pw; ALTER TABLE secrets RENAME TO hidden});
	gives(ingest() . sql($all), '1copy.users.id', 'and stay out under other names');
	app(q{BEGIN; ALTER TABLE users RENAME TO users_old; CREATE TABLE users (LIKE users_old); COMMIT});
	gives(ingest() . sql($all), '1copy.users.id copy.users_old.id', 'also after a swap');
	gives(again(q{exclude => '{users.pw, SECRET*, *.pw}'}) . ingest() . sql($all), '0copy.users.id copy.users_old.id', 'and after one more pattern');
	sql('ALTER FOREIGN TABLE copy.users RENAME id TO pw2');
	again(q{exclude => '{*.pw}', admit => '{users.pw2}'});
	ingest();
	gives(state_of('users'), qr/has\ no\ place/x, 'an admitted column needs its name');
	sql('ALTER FOREIGN TABLE copy.users RENAME pw2 TO id');
	gives(again(q{exclude => '{*.pw}', admit => '{hidden, users*.pw2}'}) . ingest() . sql($all), '1copy.hidden.id copy.users.id copy.users.pw2 copy.users_old.id copy.users_old.pw2', 'until they are admitted');
	sql('CREATE VIEW of_users AS TABLE copy.users_old');
	gives(app('ALTER TABLE users_old DROP pw2; ALTER TABLE users_old RENAME pw TO pw2') . ingest() . sql(accept_all() . 'TABLE of_users; DROP VIEW of_users'), '11|', 'a column that is kept for a view gets none of them');
	app('DROP TABLE users, users_old, hidden');
	sql('DROP FOREIGN TABLE copy.users, copy.users_old, copy.hidden');
	return;
}

sub bad_values
{
	follows('ends', q{CREATE TABLE ends (id int PRIMARY KEY, until timestamptz(0), days date[], n numeric(4,1)); INSERT INTO ends VALUES (1), (2)}, 2, 'a table of times');
	follows('later', q{UPDATE ends SET until = 'infinity' WHERE id = 2; INSERT INTO later VALUES (20)}, 1, 'one table in trouble stops no other');
	gives(state_of('ends') . sql(q{SELECT alert FROM bifang.lag WHERE table_name = 'ends'}), qr/^stopped\|column\ "until"\ cannot\ store\ infinity.*key\ \(id\)=\(2\).*bad_values.*stopped$/x, 'infinity is reported');
	ingest() for 1 .. 2;
	gives($source->safe_psql('postgres', 'SELECT confirmed_flush_lsn FROM pg_replication_slots') ne sql(q{SELECT applied_lsn FROM bifang.mirrors WHERE source_name = 'shop.ends'}), 1, 'its slot moves on');
	follows('ends', q{UPDATE ends SET until = '2030-01-01' WHERE id = 2}, 2, 'a correction needs no copy');
	app(q{UPDATE ends SET until = 'infinity', days = '{-infinity, 2026-01-01}', n = 'NaN' WHERE id = 1});
	ingest();
	gives(again(q{options => '{"bad_values": "limit"}'}) . ingest() . sql(q{SET TimeZone = 'UTC'; SELECT * FROM copy.ends WHERE id = 1; RESET TimeZone}),
		'11|9999-12-31 23:59:59+00|{0001-01-01,2026-01-01}|', 'an option maps it');
	app('CREATE TABLE spans (until date PRIMARY KEY)');
	ingest();
	for my $day (qw(infinity 9999-12-31))
	{
		app("INSERT INTO spans VALUES ('$day')");
		ingest();
		gives(sql(q{SELECT count(*) FROM bifang.mirrors WHERE source_name = 'shop.spans' AND error ~ 'stands for infinity'}), $day eq 'infinity' ? 0 : 1, "whether the key $day stops the mirror");
	}
	app('DELETE FROM spans');
	ingest();
	gives(again(q{options => '{"bad_values": "null"}'}) . sql(q{SELECT bifang.reload_mirror('copy.ends'); SELECT * FROM copy.ends WHERE id = 1}), "2\n1||{NULL,2026-01-01}|", 'or makes it NULL');
	gives((outcome($lake, "SELECT bifang.mirror_schema($arguments, options => '{}')"))[2], qr/NOTICE:\ \ only\ the\ present\ mirrors\ keep\ option\ "bad_values"/x, 'an option that a call omits');
	app('DELETE FROM ends WHERE id = 1');
	again(q{options => '{"bad_values": "null"}'});
	return;
}

sub odd_catalogs
{
	my $unchecked = app('SHOW server_version_num') >= 180_000 ? 'ALTER TABLE loose ADD NOT NULL id NOT VALID;' : q{};

	ingest();
	follows('twice|loose|spread', qq{CREATE TABLE twice (id int NOT NULL); CREATE UNIQUE INDEX ON twice (id, id); CREATE TABLE loose (id int UNIQUE); INSERT INTO loose VALUES (NULL); $unchecked
		ALTER TABLE twice REPLICA IDENTITY FULL; ALTER TABLE loose REPLICA IDENTITY FULL; RESET ROLE; CREATE SCHEMA parts AUTHORIZATION app; SET ROLE app;
		CREATE TABLE spread (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE parts.spread1 PARTITION OF spread DEFAULT}, 1, 'a key is not taken from an unchecked column, nor has it a column twice');
	gives(app('RESET ROLE; ALTER SCHEMA parts RENAME TO pieces; SET ROLE app') . ingest() . sql(q{SELECT bifang.verify_mirror('copy.spread')}), 0, "a partition's schema can be renamed");
	again(q{options => '{"namespace": "elsewhere"}'});
	follows('twice', 'INSERT INTO twice VALUES (1)', 1, 'another namespace leaves the present mirrors where they are');
	again(q{options => '{}'});
	app('DROP TABLE twice, loose, spread');
	ingest();
	return sql('DROP FOREIGN TABLE copy.twice, copy.loose, copy.spread');
}

sub verification
{
	ingest();
	app(q{UPDATE a SET y = 9 WHERE id = '3'; DELETE FROM log WHERE n = 5; INSERT INTO log VALUES (6), (6); DELETE FROM later WHERE id = 20; INSERT INTO later SELECT g, 'x' FROM generate_series(31, 33) g});
	gives(sql(q{SELECT count(*) FROM bifang.mirrors, bifang.verify_mirror(foreign_table)}), 0, 'changes that are under way are no differences');
	ingest();
	sql(behind_its_back('copy.log', 'INSERT INTO copy.log VALUES (6)'));
	sql(behind_its_back('copy.later', 'DELETE FROM copy.later WHERE id = 31; UPDATE copy.later SET v = NULL WHERE id = 32; INSERT INTO copy.later VALUES (34)'));
	gives(sql(q{SELECT * FROM bifang.verify_mirror('copy.later'); SELECT * FROM bifang.verify_mirror('copy.log')}), "(id)=(31)|missing\n(id)=(32)|different\n(id)=(34)|extra\n(6,)|extra", 'differences are named');
	return;
}

sub slot
{
	my $rows = sql(accept_all() . q{SELECT sum(n) FROM (SELECT count(*) FROM copy.a UNION ALL SELECT count(*) FROM copy.later UNION ALL SELECT count(*) - 1 FROM copy.log) c (n)}) + 2;

	$source->poll_query_until('postgres', 'SELECT NOT active FROM pg_replication_slots');
	$source->safe_psql('postgres', 'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots');
	follows(undef, q{UPDATE later SET v = 'unseen'; ALTER TABLE later RENAME v TO w}, $rows, 'a lost slot leads to a new copy');
	gives(sql(q{ALTER SCHEMA copy RENAME TO "Other"; SELECT DISTINCT target_schema FROM bifang.mirrors; SELECT bifang.ingest_schema('Other'); ALTER SCHEMA "Other" RENAME TO copy}),
		qq{"Other"\n0}, 'the schema can be renamed');
	gives(sql(q{DROP SERVER lake CASCADE}), qr/^2BP01:\ cannot\ drop\ server/x, 'a server that is in use');
	gives(sql(q{SELECT FROM bifang.drop_mirror_schema('copy'); INSERT INTO copy.later VALUES (99); SELECT count(*) FROM bifang.mirrors}) . slots()
		  . app(q{SELECT count(*) FROM pg_publication; SELECT relreplident FROM pg_class WHERE oid IN ('a'::regclass, 'log'::regclass) ORDER BY relname}),
		$kind eq 'local' ? "000\nd\nf" : "000\nd\nd", 'the source is left as it was');
	gives(again('replace => false'), qr/^42P07/x, 'tables are in the way');
	sql(q{ALTER FOREIGN TABLE copy.ends OPTIONS (ADD retention '30 days', ADD retention_column 'until')});
	gives(again('replace => true'), qr/has\ a\ retention/x, 'a retention would remove rows that the source has');
	sql('ALTER FOREIGN TABLE copy.ends OPTIONS (DROP retention, DROP retention_column)');
	gives(again('replace => true') . ingest() . differs(), $rows, 'or are taken over');
	gives(sql('DROP SCHEMA copy CASCADE; SELECT count(*) FROM bifang.mirrors') . slots(), '00', 'DROP SCHEMA drops the slot');
	return;
}

for my $each (qw(local remote))
{
	$kind = $each;
	$lake = new_lake("schema_$kind", fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', wal_writer_delay => '5ms');
	allow_mirrors($lake);
	$lake->restart;
	($source, $arguments) = source_of($lake, $kind, wal_writer_delay => '5ms');
	($here, $there) = map { open_session($_) } $lake, $source;
	sql('SET client_min_messages = error');
	app('SET client_min_messages = error; SET ROLE app; SET search_path = shop');
	$_->() for \&first_copy, \&migrations, \&without_key, \&partitions, \&kept_rows, \&types_that_change_twice, \&large_values, \&left_out, \&bad_values, \&odd_catalogs, \&verification, \&slot;
	$_->quit for $here, $there;
	$lake->stop;
}
done_testing();
