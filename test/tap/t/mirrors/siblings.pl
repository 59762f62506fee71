# The single mirrors of a database advance together, so their joins are right and pass.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);
use Peer;

my $lake = new_lake('siblings', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', client_min_messages => 'error', options => q{worker 'off'});

allow_mirrors($lake);
$lake->restart;
my ($here, $other) = map { open_session($_) } $lake, $lake;
my $sum = 'SELECT (SELECT coalesce(sum(n), 0) FROM one) + (SELECT sum(n) FROM two);';
my $transfer = 'BEGIN; UPDATE s1.a SET n = n - 30; UPDATE s2.b SET n = n + 30; COMMIT;';
my %of = map { $_ => "SELECT FROM bifang.ingest('$_');" } qw(one two third);

# Returns the rows, and then the SQLSTATE of each error.
sub sql { my ($sql) = @_; return said($here, $sql) =~ s/^(\w{5}):\ .*/$1/gmrx; }

sql('CREATE SCHEMA s1; CREATE SCHEMA s2; CREATE TABLE s1.a (id int PRIMARY KEY, n int, day date); CREATE TABLE s2.b (LIKE s1.a INCLUDING ALL); CREATE TABLE s1.c (LIKE s1.a INCLUDING ALL);
	INSERT INTO s1.a VALUES (1, 100); INSERT INTO s2.b VALUES (1, 0); INSERT INTO s1.c VALUES (1, 0)');
sql("SELECT bifang.create_mirror($_, 'lake')") for q{'s1.a', 'one'}, q{'s1.c', 'third'};
is(sql('SELECT one.n + third.n FROM one, third'), 100, 'new mirrors can be joined at once');
sql("$transfer SELECT bifang.create_mirror('s2.b', 'two', 'lake')");
is(sql($sum), 100, 'also those of two schemas, and after a change');
is(sql("$transfer $_; $sum SELECT n FROM two; UPDATE s1.a SET n = 70; UPDATE s2.b SET n = 30; $of{one} $of{two}"), "100\n60", "the others go along: $_")
	for $of{one}, $of{two}, map { "SELECT FROM bifang.$_('two')" } qw(flush reload_mirror);
is(sql("UPDATE s1.a SET n = 1; $of{one} UPDATE s1.a SET n = 2; UPDATE s1.c SET n = 3; $of{third} SELECT one.n, third.n FROM one, third"), '2|3', 'so two ingests can be made under writes');
is(sql("UPDATE s1.a SET n = 70; $of{one} $transfer ALTER TABLE s2.b ADD more int; $of{one} $sum SELECT more FROM two"), "100\n", 'a mirror that goes along follows a migration');
is(sql("BEGIN; TRUNCATE s1.a; UPDATE s2.b SET n = 100; COMMIT; $of{one} $sum"), 100, 'TRUNCATE is a change too');
sql("INSERT INTO s1.a VALUES (1, 0); $of{one}");
is(sql("$transfer BEGIN; $of{one} ROLLBACK; SELECT n FROM two; $of{one} SELECT n FROM two"), "100\n130", 'a rollback undoes all');

said($other, 'BEGIN; LOCK two IN SHARE MODE');
is(sql("$transfer $of{one} SELECT n FROM one; $sum"), "-60\n40001", 'a locked mirror stays behind, and its join is refused');
said($other, 'COMMIT');
is(sql("$of{one} $sum"), 100, 'until the next ingest');
is(sql("$transfer UPDATE s2.b SET day = 'infinity'; $of{one} SELECT n FROM one; $sum"), "-90\n40001", 'the error of one mirror stops no other');
is(sql("UPDATE s2.b SET day = NULL; $of{two} $sum"), 100, 'and it catches up');

sql('CREATE ROLE ann; GRANT USAGE ON SCHEMA s1 TO ann; GRANT SELECT ON s1.a TO ann; GRANT USAGE ON FOREIGN SERVER lake TO ann; ALTER TABLE one OWNER TO ann');
is(sql("$transfer SET SESSION AUTHORIZATION ann; $of{one} RESET SESSION AUTHORIZATION; SELECT n FROM one; $sum"), "-120\n40001", 'a role moves no mirror of another');
is(sql("$of{one} $sum"), 100, 'but a superuser does');

$lake->append_conf('postgresql.conf', "bifang.worker = on\nbifang.worker_naptime = 1");
$_->quit for $here, $other;
$lake->safe_psql('postgres', q{ALTER SERVER lake OPTIONS (DROP worker); ALTER FOREIGN TABLE third OPTIONS (ADD worker 'off'); UPDATE s1.c SET n = 4});
$lake->restart;
$here = open_session($lake);

my (%sums, %seen);
for (my $end = time + $PostgreSQL::Test::Utils::timeout_default; keys %seen < 5 && time < $end;)
{
	$sums{ sql("$transfer $sum SELECT FROM pg_sleep(0.02)") } = 1;
	$seen{ sql('SELECT n FROM two') } = 1;
}
is(keys(%seen) . q{ } . join(q{ }, keys %sums), '5 100', 'the worker moves busy mirrors of two owners at once');
is(sql('SELECT n FROM third'), 3, 'but none that it is to leave alone');
$here->quit;
done_testing();
