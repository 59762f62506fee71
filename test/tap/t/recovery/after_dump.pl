# A dump's settings outlast it in the session. The statements that follow do what they say, as on a heap table.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = PostgreSQL::Test::Cluster->new('after');
$node->init;
$node->start;
local $ENV{PGPORT} = $node->port;

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }
sub dump_of { my @how = @_; return (run_command([ 'pg_dump', @how ]))[0] . "\n"; }
sub said { my ($database, $sql) = @_; return join "\n", ($node->psql($database, $sql, on_error_stop => 0))[ 1, 2 ]; }

# The rows and error codes of a script that follows a dump.
sub after
{
	my ($database, $dump, $script) = @_;

	return said($database, "\\o /dev/null\n$dump\n\\o\n\\set VERBOSITY sqlstate\n$script") =~ s/^psql:\S+[ ]//gmrx;
}

sub fresh
{
	my ($database, $method) = @_;

	sql('postgres', "DROP DATABASE IF EXISTS $database; CREATE DATABASE $database");
	sql($database, qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE TABLE seed (id int); INSERT INTO seed VALUES (1);
		CREATE TABLE t (id int, v int, w int, ts timestamp) USING $method; INSERT INTO t VALUES (1, 1, 1, '2020-01-01 10:00:00.7'), (2, NULL, 2, NULL)}) if $method;
	return $database;
}

my $insert = "INSERT INTO public.t VALUES (3, 3, 3, NULL);\nCOPY public.t (id) FROM stdin;\n4\n\\.\nTABLE public.t ORDER BY id;";
my $alter = q{ALTER TABLE public.t DROP v; ALTER TABLE public.t ADD v int DEFAULT 0; INSERT INTO public.t (id) VALUES (5);
	ALTER TABLE public.t RENAME w TO w_old; ALTER TABLE public.t ADD w int; ALTER TABLE public.t ADD s text DEFAULT 'new'; ALTER TABLE public.t ALTER w_old TYPE text;
	ALTER TABLE public.t ALTER v TYPE bigint; UPDATE public.t SET v = 5000000000 WHERE id = 5; ALTER TABLE public.t ALTER ts TYPE timestamp(0);
	ALTER TABLE public.t ADD CHECK (id < 0); ALTER TABLE ONLY public.t ALTER w SET NOT NULL; TABLE public.t ORDER BY id;};
my $key = 'ALTER TABLE ONLY public.t ADD CONSTRAINT k PRIMARY KEY (id); INSERT INTO public.t (id) VALUES (7), (7);';

# Each case has pg_dump's options, whether it is restored into its own database, and the script.
for my $case (
	[ '--data-only -t seed', 1, "$insert $alter $key" ],
	[ '--clean -t t', 1, "ALTER TABLE ONLY public.t ALTER v SET NOT NULL; ALTER TABLE public.t ADD CHECK (id < 0); $alter" ],
	[ '--schema-only', 0, "$insert $alter" ],
	[ '--schema-only', 0, $alter ],
	[ '--schema-only', 0, "CREATE INDEX ON public.t (v); $key $insert" ],
	[ '--include-foreign-data=lake --inserts', 0, "$insert $alter $key" ],
	[ '--inserts', 0, $insert ],
	[ '--clean', 1, "$insert SELECT FROM bifang.adopt(); $alter" ])
{
	my ($options, $in_place, $script) = @{$case};
	my ($lake, $heap) = map { after($in_place ? 'app' : fresh('copy'), dump_of(split(q{ }, $options), fresh('app', $_)), $script) } qw(bifang heap);

	is($lake, $heap, "a script after a dump with $options");
}

my $seed = dump_of(qw(--data-only -t seed), fresh('app', 'bifang'));
is(after('app', $seed, q{CREATE TABLE public.u (id int) USING bifang; CREATE FOREIGN TABLE public.f (id int) SERVER lake; SELECT count(*) FROM public.u, public.f;
	DROP FOREIGN TABLE public.u; SELECT count(*) FROM bifang.dropped_tables; DROP TABLE public.f}), "0\n1\n", 'tables are created and dropped');
like(said(fresh('copy'), dump_of(qw(--schema-only app)) . 'TABLE public.t'), qr/HINT:.*create_missing_tables/x, 'a query names the way to empty tables');
like(said('copy', 'INSERT INTO t VALUES (1)'), qr/HINT:.*create_missing_tables/x, '... and so does an INSERT in another session');
like(said('app', dump_of(qw(--data-only -t seed --exclude-table-data=seed app)) . 'BEGIN; DROP FOREIGN TABLE public.t; CREATE FOREIGN TABLE public.t (id int) SERVER lake'),
	qr/already[ ]exists/x, 'a new table does not get the rows of a dropped one');

# ---- the rows of another dump are added

my $data = dump_of(qw(--data-only --inserts -t t), fresh('heaps', 'heap'));
my $count = 'SELECT count(*) FROM public.t';
sql('postgres', 'CREATE DATABASE cloned TEMPLATE app');
is(after('cloned', $data, $count), "4\n", 'in a clone');
dump_of('-Fc', '-f', "$dir/dump", 'app');
system_or_bail(qw(pg_restore -j 3 -d), fresh('copy'), "$dir/dump");
$node->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE datname = 'copy'}) or die "the jobs stay\n";
is(after('copy', $data, $count), "4\n", 'after a parallel restore');
system_or_bail(qw(pg_restore -d), fresh('copy'), "$dir/dump");
is(after('copy', dump_of(qw(--data-only -t t heaps)) x 2, $count) =~ s/WARNING.*\n.*\nHINT.*/warned/rx, "6\nwarned", 'by COPY, with a warning for the first write');

# ---- another session writes between the catalog and the rows

my $disturbed = dump_of(qw(--include-foreign-data=lake app)) =~ s/^\\(?:un)?restrict.*//gmrx =~ s/^(?=COPY[ ]public[.]t[ ])/\\! psql -Xqc 'INSERT INTO t VALUES (9)' copy\n/mrx;
like(said(fresh('copy'), $disturbed), qr/"t"[ ]was[ ]changed[ ]during[ ]its[ ]restore/x, 'a restore does not replace the rows of another session');
is(sql('copy', $count), 3, '... nor add its own twice');

my $with_inserts = dump_of(qw(--clean --inserts -t t --include-foreign-data=lake app));
like(said('app', "INSERT INTO t VALUES (7); $with_inserts $count"), qr/^2\n(?!.*ERROR)/msx, q{a plain dump with --clean and --inserts replaces a managed table's rows});

# ---- a table that is not managed

sql('app', 'ALTER FOREIGN TABLE t OPTIONS (DROP managed)');
like(said('app', dump_of(qw(--clean -t t --include-foreign-data=lake app)) . $count), qr/^2\n.*public[.]t,[ ]which[ ]stays/msx, 'its lake table is not dropped for the rows of a dump');
like(said('app', dump_of(qw(--clean -t t app)) . "INSERT INTO public.t VALUES (3); RESET ALL; INSERT INTO t VALUES (3); $count"), qr/^3\n.*RESET[ ]ALL/msx,
	'an INSERT that may be the dump\'s is refused');

# ---- the worker comes between the catalog and the rows

sql(fresh('app', 'bifang'), q{ALTER FOREIGN TABLE t OPTIONS (ADD retention '1 day', ADD retention_column 'ts'); SELECT bifang.flush('t')});
my $wait = q{DO $$ BEGIN FOR i IN 1 .. 1800 LOOP
	EXIT WHEN EXISTS (SELECT FROM bifang.work w WHERE w::text ~ 'retention' AND ended_at IS NOT NULL); PERFORM pg_sleep(0.1); END LOOP; END $$;};
my $slow = dump_of(qw(--include-foreign-data=lake app)) =~ s/^(?=COPY[ ]public[.]t[ ])/$wait\n/mrx;
$node->append_conf('postgresql.conf', "bifang.worker = on\nbifang.worker_naptime = 1\nmax_worker_processes = 20");
sql('postgres', "DROP DATABASE $_") for qw(heaps cloned);
fresh('copy');
$node->restart;
is(after('copy', $slow, "$count WHERE id = 2"), "1\n", 'retention does not disturb a restore');

done_testing();
