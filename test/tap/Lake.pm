# What the TAP tests share: a server with the extension, and a lake table with an ordinary twin that
# is written in the same transactions. Whatever happens, one statement must find both equal.
package Lake;

use strict;
use warnings;
use Digest::MD5 'md5_hex';
use Exporter 'import';
use Fcntl ':flock';
use IPC::Run;
use Time::HiRes qw(sleep);
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;

our @EXPORT = qw(hand_over rows_in_files lakes_in_store plain_warehouse watched_directory new_lake start_worker stop_worker build_forget start_forgetful crash crash_backends outcome start_script finish_script differences troubles);

my $in_files = 0;

# For tests that are about the files of live ledgers: in servers that are made from now on every row goes there at once.
sub rows_in_files
{
	$in_files = 1;
	return;
}

my $store;

# Servers that are made from now on share one test store, and new_lake() puts its warehouse there. Returns the directory of its buckets.
sub lakes_in_store
{
	return $store //= PostgreSQL::Test::Utils::tempdir();
}

# The option for a warehouse in a new directory. A test that removes files needs one, because an embedded warehouse writes them again.
sub plain_warehouse
{
	return "warehouse '" . PostgreSQL::Test::Utils::tempdir() . "'";
}

# A cluster is a copy of a template that all tests share. Within a test, each has another template, and so a system identifier of its own.
my $run = \&PostgreSQL::Test::Utils::system_or_bail;
my $clusters = 0;

# PostgreSQL 15 sorts all settings again for each one that a library defines, unless the configuration already names it. That is a third
# of a short session's work, so the templates name our flags and numbers with their defaults.
sub name_defaults
{
	my ($template) = @_;
	my $sql = qq{LOAD 'bifang_fdw'; COPY (SELECT name || ' = ' || boot_val FROM pg_settings WHERE name LIKE 'bifang.%' AND vartype <> 'string') }
		. qq{TO PROGRAM 'cat >>postgresql.conf'\n};

	# An earlier release lacks some of the settings, and a mirror's source from another installation lacks the library.
	return if $ENV{BIFANG_RELEASES} || $ENV{BIFANG_SOURCE_PREFIX} || slurp_file("$template/PG_VERSION") != 15;
	IPC::Run::run([ qw(postgres --single -F -c exit_on_error=on -D), $template, 'postgres' ], '<', \$sql) or die "the settings cannot be listed\n";
	return;
}

sub copy_or_run
{
	my ($data, @command) = @_;
	my $kind = md5_hex(join ' ', (grep { $_ ne $data } @command), map { "$_=$ENV{$_}" } sort grep { /^(?:LANG|LC_|TZ)/ } keys %ENV);
	my $template = "$ENV{TESTDIR}/template-$clusters-$kind";

	return $run->(@command) if $command[0] ne 'initdb';
	open(my $lock, '>', "$template.lock") or die "$template.lock: $!";
	flock($lock, LOCK_EX);
	unless (-d $template)
	{
		$run->(map { $_ eq $data ? $template : $_ } @command);
		name_defaults($template);
	}
	close $lock;
	return $run->('cp', '-a', $template, $data);
}

# Whoever runs the tests, the superuser is postgres. The library is preloaded, unless the server is of another installation, and the
# background worker is off.
{
	no warnings 'redefine';
	my $init = \&PostgreSQL::Test::Cluster::init;

	*PostgreSQL::Test::Cluster::init = sub {
		my ($self, %params) = @_;
		local *PostgreSQL::Test::Utils::system_or_bail = sub { copy_or_run($self->data_dir, @_) };

		$clusters++;
		$params{extra} = [ @{ $params{extra} // [] }, '-U', 'postgres' ];
		$init->($self, %params);
		$self->append_conf('postgresql.conf', "shared_preload_libraries = bifang_fdw\nbifang.worker = off") unless $self->install_path;
		$self->append_conf('postgresql.conf', "bifang.log_storage = files\nbifang.tail_limit = 0") if $in_files;
		$self->append_conf('postgresql.conf', "bifang.test_store = '$store'") if $store;
		return;
	};
	$ENV{PGUSER} = 'postgres';
}

# A fresh server with table t and its twin. Among the settings `init` are arguments of the cluster's init(), `options` those of the
# foreign server.
sub new_lake
{
	my ($name, %settings) = @_;
	my $node = PostgreSQL::Test::Cluster->new($name);

	$settings{options} //= "warehouse 'bifang-test://lake/$name'" if $store;
	my $options = $settings{options} ? 'OPTIONS (' . delete($settings{options}) . ')' : '';

	$node->init(@{ delete $settings{init} // [] });
	$node->append_conf('postgresql.conf', "fsync = on\nmax_prepared_transactions = 10\n");
	$node->append_conf('postgresql.conf', "$_ = '$settings{$_}'\n") for keys %settings;
	$node->start;
	$node->safe_psql('postgres', qq{
		CREATE EXTENSION bifang_fdw;
		CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw $options;
		CREATE FOREIGN TABLE t (w int, i int, n numeric(12,3), s text, ts timestamptz) SERVER lake;
		CREATE FOREIGN TABLE p (w int, i int, s text) SERVER lake OPTIONS (partition_by 'bucket(3, w), truncate(10, i)');
		CREATE TABLE twin (w int, i int, n numeric(12,3), s text, ts timestamptz);
		CREATE TABLE ptwin (w int, i int, s text);
	});
	return $node;
}

sub switch_worker
{
	my ($node, $state, $is_done) = @_;

	$node->safe_psql('postgres', "ALTER SYSTEM SET bifang.worker = $state; SELECT pg_reload_conf()");
	$node->poll_query_until('postgres', "SELECT current_setting('bifang.worker') = '$state' AND $is_done") or die "the worker is not $state\n";
	return;
}

# Both last beyond a restart, and override postgresql.conf.
sub start_worker { return switch_worker(shift, 'on', 'true'); }
sub stop_worker { return switch_worker(shift, 'off', q{NOT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'bifang worker')}); }

# The directory where forget.c keeps what it does for start_forgetful(): calls, in the order in which they were made,
# shadow/, what a power failure would leave, and the file fail, whose lines make syncs fail. Without a compiler the test
# is skipped.
sub build_forget
{
	my $cc = (grep { -x } map { "$_/cc" } split /:/, $ENV{PATH})[0];
	my $dir = PostgreSQL::Test::Utils::tempdir();

	plan skip_all => 'needs a C compiler' unless $cc;
	system($cc, '-shared', '-fPIC', '-O1', '-o', "$dir/forget.so", "$ENV{TESTDIR}/forget.c", '-ldl') == 0
		or die "forget.c does not compile";
	mkdir "$dir/shadow" or die "$dir/shadow: $!";
	return $dir;
}

# The directory that forget.c watches. It is that of the live ledgers, until a call names another one.
sub watched_directory
{
	my ($node, $dir) = @_;

	$node->{watched} = $dir if defined $dir;
	return $node->{watched} // $node->data_dir . '/bifang';
}

# Starts a server with forget.c between it and its system calls; nobody else gets it.
sub start_forgetful
{
	my ($node, $dir) = @_;
	local %ENV = (%ENV, LD_PRELOAD => "$dir/forget.so", FORGET_ROOT => watched_directory($node), FORGET_SHADOW => "$dir/shadow",
		FORGET_LOG => "$dir/calls", FORGET_FAIL => "$dir/fail", FORGET_FAULT => "$dir/fault");

	$node->start;
	return;
}

# kill -9 of the whole server, then start it again.
sub crash
{
	my ($node) = @_;
	my $pid = (split /\n/, slurp_file($node->data_dir . '/postmaster.pid'))[0];

	# Stopped first, so that it does not restart what is killed; children are found by parent.
	kill 'STOP', $pid;
	my @children = split ' ', `ps -o pid= --ppid $pid`;
	# Children before it: those that see it gone would end in good order.
	kill 'KILL', @children, $pid;
	sleep 0.05 while kill 0, $pid;
	$node->{_pid} = undef;
	$node->start;
	return;
}

# kill -9 of all but the postmaster, which needs restart_after_crash. Unlike after a new start, writers go on in their ledgers.
sub crash_backends
{
	my ($node) = @_;
	my $pid = (split /\n/, slurp_file($node->data_dir . '/postmaster.pid'))[0];

	kill 'STOP', $pid;
	my @children = split ' ', `ps -o pid= --ppid $pid`;
	my $logged = -s $node->logfile;
	kill 'KILL', @children;
	kill 'CONT', $pid;
	$node->wait_for_log(qr/ready to accept connections/, $logged);
	return;
}

# What a statement that has to end by itself gives: exit code, output, complaints. Hanging is waiting
# for longer than any machine needs; how long something takes is the machine's affair, and no test's.
sub outcome
{
	my ($node, $sql, %params) = @_;
	my ($out, $err, $hangs) = ('', '', 0);
	my $rc = $node->psql('postgres', $sql, stdout => \$out, stderr => \$err,
		timeout => $PostgreSQL::Test::Utils::timeout_default, timed_out => \$hangs, %params);

	fail("hangs: $sql") if $hangs;
	return ($rc // -1, $out, $err);
}

my $scripts = 0;

# Runs a script in the background; what it says goes to files, so that nobody has to read along.
sub start_script
{
	my ($node, $script) = @_;
	my $name = PostgreSQL::Test::Utils::tempdir() . '/script' . ++$scripts;

	append_to_file("$name.sql", $script);
	return {
		name => $name,
		handle => IPC::Run::start(
			[ 'psql', '-X', '-A', '-t', '-q', '-v', 'ON_ERROR_STOP=0', '-d', $node->connstr('postgres'), '-f', "$name.sql" ],
			'>', "$name.out", '2>', "$name.err") };
}

# What it wrote, and what it complained of.
sub finish_script
{
	my ($run) = @_;

	eval { IPC::Run::finish($run->{handle}) };
	return map { slurp_file("$run->{name}.$_") } qw(out err);
}

my $compare = q{
	SELECT (SELECT count(*) FROM (SELECT * FROM %1$s EXCEPT ALL SELECT * FROM %2$s) x) || ' lost, ' ||
		(SELECT count(*) FROM (SELECT * FROM %2$s EXCEPT ALL SELECT * FROM %1$s) x) || ' invented'
};

# The statements that let a second name write its lake table. The former writer is not managed afterwards.
sub hand_over
{
	my ($writer, $heir) = @_;
	return "ALTER TABLE $writer SET (managed = 'false', read_only = 'true'); ALTER TABLE $heir RESET (read_only);";
}

# "0 lost, 0 invented" of both tables, in one statement each.
sub differences
{
	my ($node) = @_;

	return join('; ', map { $node->safe_psql('postgres', sprintf($compare, @$_)) } [ 'twin', 't' ], [ 'ptwin', 'p' ]);
}

# Errors that bifang.check finds, after left-overs of lost transactions were taken away.
sub troubles
{
	my ($node) = @_;

	$node->safe_psql('postgres', 'SELECT bifang.remove_garbage()');
	return $node->safe_psql('postgres', q{
		SELECT rel || ': ' || c.severity || ' ' || c.subject || ' ' || c.what FROM unnest('{t,p}'::regclass[]) rel, bifang.check(rel) c});
}

1;
