# Generated migrations of an application under writes, with crashes and cut connections. Its mirrors follow without help.
# Beside it run pgbench, long reports and a job queue whose transactions overlap. No statement fails, although none waits for more than 250 ms.
# BIFANG_SEED chooses them, and BIFANG_MIGRATIONS says how many.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep);
use Lake;
use Mirrors qw(allow_mirrors source_of contents_query await_following cut_connections);

my $seed = $ENV{BIFANG_SEED} // 1;
my $migrations = $ENV{BIFANG_MIGRATIONS} // 200;
my $BETWEEN_CHECKS = 50;
my $dir = PostgreSQL::Test::Utils::tempdir();
my %SCRIPTS = (
	write => [ 'SELECT work.write()', qw(-c 2 -R 60) ],
	report => [ 'BEGIN; SELECT count(*) FROM pgbench_accounts, (SELECT count(*) FROM jobs) j; SELECT pg_sleep(2); COMMIT', qw(-c 1) ],
	job => [ 'BEGIN; UPDATE jobs SET n = n + 1 WHERE id = :client_id; SELECT pg_sleep(0.5 + random()); COMMIT', qw(-c 4) ]);
my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', deadlock_timeout => '50ms');
my ($lake, $source, @writers);

sub app { my ($sql) = @_; return outcome($source, "SET search_path = shop, work; SET client_min_messages = error;\n$sql", extra_params => [qw(-U app)]); }

sub pgbench
{
	my ($timeout, @options) = @_;

	return IPC::Run::start([ 'pgbench', @options, $source->connstr('postgres') . " user=app options='-c search_path=shop -c lock_timeout=$timeout'" ], '&>', '/dev/null');
}

# The migrations themselves make the writers of their tables wait.
sub start_writers
{
	@writers = (pgbench('250ms', qw(-n -c 2 -R 100 -T 3600)),
		map { pgbench($_ eq 'write' ? 0 : '250ms', qw(-n -T 3600 -f), "$dir/$_", @{ $SCRIPTS{$_} }[ 1 .. $#{ $SCRIPTS{$_} } ]) } sort keys %SCRIPTS);
	return;
}

sub stop_writers
{
	$_->kill_kill for @writers;
	return;
}

sub disturb
{
	my $node = ($lake, $source, undef, undef)[ rand 4 ];

	return cut_connections($source) unless $node;
	crash($node);
	return if $node != $source;
	stop_writers();
	return start_writers();
}

# Returns those that have failed, or have waited for 250 ms.
sub migrate
{
	my @failed;

	for my $i (1 .. $BETWEEN_CHECKS)
	{
		my ($rc, $sql, $error) = app(qq{SELECT FROM setseed(@{[ rand ]}); SELECT migration() AS m \\gset\n\\echo :m\nSET lock_timeout = '250ms'; SELECT :'m' \\gexec});

		note $sql;
		push @failed, "$sql: $error" if $rc != 0;
		sleep rand 0.1;
		disturb() if $i % 20 == 0;
	}
	return join "\n", @failed;
}

sub compare
{
	my ($title) = @_;

	ok($lake->poll_query_until('postgres', q{SELECT count(*) = 5 FROM bifang.mirrors WHERE source_name ~ 'pgbench|jobs' AND state = 'following'}), "$title: the busy tables follow under their load");
	stop_writers();
	$source->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = 'pgbench'});
	is(await_following($lake, $source), q{}, "$title: every mirror follows") or BAIL_OUT('later ones would wait too');

	my @tables = split /\n/x, (app(contents_query('shop')))[1];

	die "the application has lost its tables\n" if @tables < 40;
	return is_deeply([ split /\n/x, $lake->safe_psql('postgres', contents_query('copy', join '|', map { s/\|.*//rx } @tables)) ], \@tables, "$title: each equals its table");
}

append_to_file("$dir/$_", $SCRIPTS{$_}[0]) for keys %SCRIPTS;
for my $kind (qw(local remote))
{
	srand $seed;
	$lake = new_lake("random_$kind", %settings, 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);
	allow_mirrors($lake);
	$lake->restart;
	($source, my $arguments) = source_of($lake, $kind, %settings);
	$source->safe_psql('postgres', slurp_file("$ENV{TESTDIR}/migrations.sql")
		  . "SELECT setseed(@{[ rand ]}); SELECT creation('t' || g, g % 5 = 0) FROM generate_series(1, 50) g \\gexec");
	pgbench(0, '-i')->finish;
	app('CREATE TABLE jobs (id int PRIMARY KEY, n int); INSERT INTO jobs SELECT generate_series(0, 3), 0');
	for my $round (1 .. $migrations / $BETWEEN_CHECKS)
	{
		start_writers();
		$lake->safe_psql('postgres', "SELECT bifang.mirror_schema($arguments)") if $round == 1;
		is(migrate(), q{}, "$kind $round: no migration fails or waits");
		compare("$kind $round");
	}
	is(join("\n", slurp_file($source->logfile) =~ /(pgbench\ ERROR:.*)/gx), q{}, "$kind: no write fails");
	is($lake->safe_psql('postgres', q{SELECT foreign_table, c.* FROM bifang.mirrors, bifang.check(foreign_table) c WHERE severity = 'error'}), q{}, "$kind: the lake tables are sound");
	$_->stop for $lake, $source == $lake ? () : $source;
}
done_testing();
