# A mirror and its views show what the source has, or bifang.lag has an alert. The mirrors are driven by hand.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of accept_all behind_its_back);
use Peer;

my $lake = new_lake('alerts', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', options => q{worker 'off'});

allow_mirrors($lake);
$lake->restart;
my ($source, $arguments) = source_of($lake, 'remote', wal_writer_delay => '5ms', log_statement => 'all');
my ($here, $there) = map { open_session($_) } $lake, $source;
my $lag = q{SELECT table_name, alert, problem FROM bifang.lag WHERE alert IS NOT NULL ORDER BY 1};

sub sql { my ($sql) = @_; return said($here, $sql); }
sub app { my ($sql) = @_; return said($there, $sql); }
sub migrate { my ($sql) = @_; return app($sql) . sql(q{SELECT FROM bifang.ingest_schema('copy');} . $lag); }
sub acknowledge { my ($table) = @_; return sql("SELECT bifang.acknowledge('$table'); $lag"); }
sub verify { my ($table) = @_; return join q{}, ($lake->psql('postgres', "SELECT * FROM bifang.verify_mirror('$table')"))[ 1, 2 ]; }

# Returns the statements that the source gets while the code runs.
sub source_log
{
	my ($code) = @_;
	my $offset = -s $source->logfile;

	$code->();
	return slurp_file($source->logfile, $offset);
}

sub first_copy
{
	app(q{CREATE TABLE t (id int PRIMARY KEY, v varchar(10), n int); INSERT INTO t VALUES (1, 'a', 1); CREATE TABLE ends (id int PRIMARY KEY, day date); INSERT INTO ends VALUES (1, 'infinity')});
	sql("SELECT FROM bifang.mirror_schema($arguments)");
	like(migrate('SELECT'), qr/\Ashop.ends\|stopped\|the\ table\ has\ no\ mirror:\ .*bad_values[^\n]*\z/x, 'a table whose first copy fails has an alert');
	is(sql("CREATE ROLE ann; CREATE ROLE monitor IN ROLE pg_monitor; SET ROLE ann; $lag; SET ROLE monitor; $lag; RESET ROLE"),
		'shop.ends|stopped|the table has no mirror: (hidden)', 'of which a monitor sees no value, and another role nothing');
	sql(qq{SELECT FROM bifang.mirror_schema($arguments, options => '{"bad_values": "null"}')});
	is(migrate('SELECT'), q{}, 'until it has a mirror');
	return like(verify('copy.ends'), qr/\A[^|]*NOTICE:\ \ option\ bad_values\ has\ replaced\ 1\ value[^|]*\z/x, 'whose replaced values are counted, and are no differences');
}

sub columns
{
	sql('CREATE VIEW report AS SELECT id, n FROM copy.t');
	is(migrate('ALTER TABLE t ADD a int, DROP v; CREATE TABLE other (id int PRIMARY KEY)') . migrate('ALTER TABLE t RENAME n TO m; ALTER TABLE t RENAME a TO b; DROP TABLE other')
		  . migrate('ALTER TABLE t ADD a int, ALTER m TYPE bigint') . migrate('ALTER TABLE t RENAME m TO n'), q{}, 'ordinary migrations raise no alert');
	migrate('ALTER TABLE t ADD n2 bigint; UPDATE t SET n2 = 2');
	is(migrate('BEGIN; ALTER TABLE t RENAME n TO n_old; ALTER TABLE t RENAME n2 TO n; ALTER TABLE t DROP n_old; COMMIT') . sql('TABLE report'), '1|2', 'nor does a column that is replaced at once');
	migrate('ALTER TABLE t ADD n2 bigint; UPDATE t SET n2 = 3');
	like(migrate('ALTER TABLE t RENAME n TO n_old; ALTER TABLE t RENAME n2 TO n'), qr/\At\|stale\|view\ public.report\ uses\ column\ "n_old",\ whose\ former\ name\ "n"/x,
		'a view that stays with a replaced column has one');
	like(migrate('ALTER TABLE t RENAME n_old TO older'), qr/"older",\ whose\ former\ name\ "n"/x, 'also after another rename');
	like(sql(q{SET ROLE ann; SELECT bifang.acknowledge('copy.t'); RESET ROLE}), qr/^42501/x, 'only the owner can acknowledge it');
	is(acknowledge('copy.t'), 1, 'which ends it');
	like(migrate('ALTER TABLE t DROP older'), qr/\At\|stale\|view\ public.report\ uses\ column\ "older",\ which\ has\ no\ source/x, 'a dropped column is a new cause');
	return is(sql("CREATE OR REPLACE VIEW report AS SELECT id, n FROM copy.t; $lag"), q{}, 'that ends with the change of the view');
}

sub replaced_column
{
	migrate(q{CREATE TABLE again (id int PRIMARY KEY, x text); INSERT INTO again VALUES (1, 'x')});
	sql('ALTER TABLE copy.again DROP x, ADD x text');
	like((outcome($lake, 'TABLE copy.again'))[2], qr/column\ "x"\ has\ no\ source.*HINT:.*bifang.reload_mirror/sx, "a column that the mirror's owner has replaced needs a new copy");
	sql(q{SELECT bifang.reload_mirror('copy.again')});
	return is(migrate('SELECT') . sql('TABLE copy.again'), '1|x', 'which fills it');
}

sub tables
{
	migrate('CREATE TABLE t2 (LIKE t INCLUDING ALL)');
	is(migrate('ALTER TABLE t RENAME TO t_old'), q{}, 'a renamed table has no alert');
	like(migrate('ALTER TABLE t2 RENAME TO t'), qr/\A\w+\|stale\|view\ public.report\ uses\ the\ mirror,\ whose\ former\ name\ "t"[^\n]*\z/x, 'until another one takes its name');
	like(migrate('DROP TABLE t_old'), qr/\|stale\|view\ public.report\ uses\ the\ mirror,\ which\ follows\ no\ table/x, 'a view of a dropped table has one');
	is(sql("DROP VIEW report; $lag"), q{}, 'and the table itself has none');

	like(migrate('CREATE TABLE public.chunk () INHERITS (ends)'), qr/\Aends\|differs\|the\ mirror\ lacks\ the\ rows\ of\ the\ tables\ that\ inherit/x, 'an inheritance parent has an alert');
	like(verify('copy.ends'), qr/child\ tables\|missing/x, 'which verify_mirror lists too');
	like(migrate('INSERT INTO ends VALUES (2)') . sql(accept_all() . 'SELECT count(*) FROM copy.ends'), qr/differs.*2\z/sx, 'and goes on following');
	return is(migrate('DROP TABLE public.chunk'), q{}, 'the alert goes with the last child');
}

sub checksums
{
	migrate(q{CREATE TYPE mood AS ENUM ('low', 'high'); CREATE TYPE pair AS (a int, b text); CREATE DOMAIN id AS bigint;
		CREATE TABLE kinds (k text, id id, s int2, b bool, d date, t time, ts timestamp, tz timestamptz, u uuid, bytes bytea, n numeric, f float8, c char(3), j jsonb, a int[], m mood, p pair, "a ""b" inet, PRIMARY KEY (id, k));
		INSERT INTO kinds SELECT 'k' || g, -g, g, g > 5, '2026-01-01'::date + g, '12:00', now(), now(), gen_random_uuid(), '\x00ff', g / 8.0, g / 3.0, 'a', '{"a": 1}', ARRAY[g], 'low', (g, NULL)::pair, '::1' FROM generate_series(1, 900) g;
		INSERT INTO kinds (k, id) VALUES ('', 0); CREATE TABLE bag AS SELECT g % 3 AS n FROM generate_series(1, 9) g});
	app(q{UPDATE kinds SET m = 'high' WHERE id = -1; DELETE FROM kinds WHERE id = -2; DELETE FROM bag WHERE n = 1; INSERT INTO bag VALUES (2)});
	my $found;
	my $log = source_log(sub { $found = verify('copy.kinds') . verify('copy.bag') });

	is($found, q{}, 'equal tables have no differences');
	ok($log =~ /COPY\ \(SELECT\ k\ &/x && $log !~ /COPY\ \(SELECT\ "/x, 'and their source sends sums, but no rows');
	migrate('SELECT');
	sql(behind_its_back('copy.kinds', q{UPDATE copy.kinds SET s = 7 - s WHERE id IN (-3, -4); UPDATE copy.kinds SET n = round(n, 3) WHERE id = -5; UPDATE copy.kinds SET c = '' WHERE id = 0}));
	is(verify('copy.kinds') =~ s/\(id,\ k\)=|\|different//grx, "(-3, k3)\n(-4, k4)\n(-5, k5)\n(0, )", 'swapped values, another scale and an empty text are found');
	acknowledge('copy.kinds');
	migrate('ALTER TABLE t ADD twice int GENERATED ALWAYS AS (id * 2) STORED');
	return is(verify('copy.t') =~ /WARNING:\ \ mirror\ "t"\ lacks\ column\ "twice"/x ? 'lacks' : 'has',
		sql(q{SELECT CASE count(*) WHEN 0 THEN 'lacks' ELSE 'has' END FROM pg_attribute WHERE attrelid = 'copy.t'::regclass AND attname = 'twice'}), 'a column that the source does not send is named');
}

sub single
{
	sql(q{CREATE TABLE heap (id int PRIMARY KEY, n int)});
	sql(q{SELECT bifang.create_mirror('heap', 'single', 'lake')});
	sql('CREATE VIEW counts AS SELECT n FROM single; ALTER TABLE heap RENAME n TO n_old; ALTER TABLE heap ADD n int');
	like(sql("SELECT FROM bifang.ingest('single'); $lag"), qr/\Asingle\|stale\|view\ public.counts\ uses\ column\ "n_old"/x, 'a single mirror has alerts too');
	is(acknowledge('single') . sql("SELECT FROM bifang.ingest('single'); $lag"), 1, 'and keeps their acknowledgement');
	sql(q{ALTER TABLE heap RENAME n TO other; SELECT FROM bifang.ingest('single')});
	sql('ALTER TABLE heap ADD n int');
	like(sql("SELECT FROM bifang.ingest('single'); $lag"), qr/\Asingle\|stale/x, 'until the cause has ended, and comes again');
	sql(q{DROP VIEW counts; ALTER TABLE heap RENAME TO heap_old; SELECT FROM bifang.ingest('single'); CREATE TABLE heap (LIKE heap_old INCLUDING ALL)});
	like(sql("SELECT FROM bifang.ingest('single'); $lag"), qr/\Asingle\|stale\|another\ table\ has\ taken/x, 'a swap in two steps needs no view for its alert');
	return like(acknowledge('t'), qr/^42809/mx, 'another table has none to acknowledge');
}

sql('SET client_min_messages = error');
app('RESET ROLE; GRANT CREATE ON SCHEMA public TO app; SET client_min_messages = error; SET ROLE app; SET search_path = shop');
$_->() for \&first_copy, \&columns, \&replaced_column, \&tables, \&checksums, \&single;
$_->quit for $here, $there;
done_testing();
