# Feeds against a real broker; `make bench-feeds` runs it. PARTS chooses among: latency grouping ingest memory.
# The figures are medians of RUNS. CPU time is that of the backend with its threads.
use strict;
use warnings;
use List::Util qw(sum);
use POSIX ();
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(time sleep);
use Brokers;
use Lake;
use Peer;

my %wanted = map { $_ => 1 } split q{ }, $ENV{PARTS} || 'latency grouping ingest memory';
my $runs = $ENV{RUNS} || 3;
my $columns = 'id bigint, version bigint, kind text, amount numeric(12,2), at timestamptz, note text';

make_brokers(1);
my $broker = address('PLAIN');
start_peer($broker);
my $node = new_lake('feeds', jit => 'off', fsync => 'on', log_statement => 'none', 'bifang.worker' => 'on',
	options => q{warehouse '} . PostgreSQL::Test::Utils::tempdir() . q{'});
my $session = open_session($node);

sub sql { my ($sql) = @_; my $said = said($session, $sql); die "$sql: $said\n" if $said =~ /^\w{5}: /m; return $said; }
sub quantile { my ($q, @x) = @_; return (sort { $a <=> $b } @x)[ $q * $#x ]; }
sub cpu_of { my ($pid) = @_; return sum((split q{ }, slurp_file("/proc/$pid/stat") =~ s/.*\)//r)[ 11, 12 ]) / POSIX::sysconf(POSIX::_SC_CLK_TCK); }
sub followers { return split /\n/, sql(q{SELECT pid FROM pg_stat_activity WHERE backend_type = 'bifang feed'}); }

sub topic
{
	my ($name, $partitions) = @_;

	eventually("topic $name is made", sub { eval { peer("create $name $partitions 1"); 1 } });
	return eventually("topic $name has leaders", sub { peer("leaders $name") eq '1' x $partitions });
}

sub fed
{
	my ($name, $topic, $key, $options) = @_;

	return sql("CREATE FOREIGN TABLE $name ($columns" . ($key ? ', PRIMARY KEY (id)' : q{}) . ') SERVER lake' . ($options // q{}) . ";
		CREATE FOREIGN TABLE ${name}_topic () INHERITS ($name) SERVER k OPTIONS (topic '$topic', value 'json', feeds_parent 'true')");
}

# The milliseconds of a statement, as the server's clock has them between two others.
sub ms_of
{
	my ($statement) = @_;

	return (sql("\\timing on\n$statement;\n\\timing off\n") =~ /Time: ([\d.]+)/)[0];
}

sub cpu_for
{
	my ($statement) = @_;
	my $pid = sql('SELECT pg_backend_pid()');
	my $before = cpu_of($pid);

	sql($statement);
	return cpu_of($pid) - $before;
}

# From before a record is produced to the first answer that has it, while 20,000 others arrive each second.
sub latency
{
	my ($form) = @_;
	my $name = "stream_$form";
	my $seconds = $ENV{SECONDS_EACH} || 90;
	my @delays;

	topic($name, 96);
	$form eq 'statement'
		? sql("CREATE FOREIGN TABLE $name ($columns) SERVER lake; CREATE FOREIGN TABLE ${name}_topic ($columns) SERVER k OPTIONS (topic '$name', value 'json');
			SELECT bifang.create_feed('${name}_topic', 'INSERT INTO $name SELECT * FROM ${name}_topic')")
		: fed($name, $name, $form eq 'key');
	peer("produce_json $name 96 0 96");
	eventually('the follower has begun', sub { followers() && sql("SELECT count(*) FROM ONLY $name") == 96 });
	my $stream = peer_aside($broker, "produce_json $name 96 96 " . 20_000 * $seconds . ' 0 20000');
	my ($follower) = followers();
	my $cpu = cpu_of($follower);
	for (my ($id, $end) = (2e9, time + $seconds); time < $end; $id++)
	{
		my $began = time;

		peer("produce_json $name 96 $id 1");
		sleep 0.01 while sql("SELECT count(*) FROM $name WHERE id = $id") == 0;
		push @delays, time - $began;
		sleep rand 0.2;
	}
	$stream->();
	diag(sprintf 'latency, %s: median %.3f s, 99th percentile %.3f s, of %d records; the follower took %.0f%% of a core', $form,
		quantile(0.5, @delays), quantile(0.99, @delays), scalar @delays, 100 * (cpu_of($follower) - $cpu) / $seconds);
	eventually('all is stored', sub { sql("SELECT count(*) FROM ONLY $name") == 96 + 20_000 * $seconds + @delays });
	pass("$form: each record is stored once");
	return sql("DROP FOREIGN TABLE $name CASCADE");
}

# The round trip is what the same query takes longer on an empty table.
sub grouping
{
	my ($key) = @_;
	my $name = $key ? 'keyed' : 'plain';
	my $query = sub { return "SELECT kind, count(*), sum(amount) FROM $_[0] GROUP BY kind" };

	topic($name, 12);
	topic("${name}_empty", 12);
	fed($_, $_, $key, q{ OPTIONS (worker 'off')}) for $name, "${name}_empty";
	sql("INSERT INTO $name SELECT g, g, 'kind ' || g % 7, g % 100000 / 100.0, now(), 'order ' || g FROM generate_series(1, 10000000) g;
		SELECT bifang.flush('$name'), bifang.flush('${name}_empty')");
	for my $waiting (0, 2000)
	{
		peer("produce_json $name 12 9999000 $waiting");
		for my $cache (qw(on off))
		{
			my %ms;

			sql($cache eq q{on} ? q{RESET bifang.aggregate_cache} : q{SET bifang.aggregate_cache = 0});
			for (1 .. 7 * $runs)
			{
				push @{ $ms{$_} }, ms_of($query->($_)) for $name, "ONLY $name", "${name}_empty", "ONLY ${name}_empty";
			}
			my ($whole, $only, $empty, $empty_only) = map { quantile(0.5, @{ $ms{$_} }) } $name, "ONLY $name", "${name}_empty", "ONLY ${name}_empty";
			diag(sprintf 'grouping, %s, %d waiting, aggregate cache %s: %.1f ms, with ONLY %.1f ms, round trip %.1f ms: ratio %.2f', $name, $waiting, $cache,
				$whole, $only, $empty - $empty_only, ($whole - $empty + $empty_only) / $only);
		}
	}
	return is(sql("SELECT count(*) FROM $name"), $key ? 10_000_999 : 10_002_000, "$name: the waiting records count");
}

# The second million of records replaces half of the keys of the first. The time of parallel workers would not be counted.
sub ingest
{
	my %cpu;
	my $upsert = 'ON CONFLICT (id) DO UPDATE SET ' . join ', ', map { "$_ = excluded.$_" } qw(version kind amount at note);

	sql('SET max_parallel_workers_per_gather = 0');
	for my $round (qw(new half))
	{
		topic($round, 12);
		peer("produce_json $round 12 " . ($round eq 'new' ? 0 : 500_000) . ' 1000000');
		sql("CREATE FOREIGN TABLE $round ($columns) SERVER k OPTIONS (topic '$round', value 'json'); CREATE TABLE ${round}_rows AS TABLE $round");
		for (1 .. $runs)
		{
			fed("a$round$_", $round, 1, q{ OPTIONS (worker 'off')});
			sql("CREATE FOREIGN TABLE b$round$_ ($columns, PRIMARY KEY (id)) SERVER lake OPTIONS (worker 'off')");
			sql("INSERT INTO a$round$_ TABLE new_rows; INSERT INTO b$round$_ TABLE new_rows") if $round eq 'half';
			push @{ $cpu{$round}{ingest} }, cpu_for("SELECT bifang.ingest('a$round$_')");
			push @{ $cpu{$round}{scan} }, cpu_for("SELECT count(id), count(version), count(kind), count(amount), count(at), count(note) FROM $round");
			push @{ $cpu{$round}{upsert} }, cpu_for("INSERT INTO b$round$_ TABLE ${round}_rows $upsert");
			is(sql("SELECT count(*), sum(version) FROM ONLY a$round$_"), sql("SELECT count(*), sum(version) FROM b$round$_"), 'both have the same rows');
		}
		my ($ingest, $scan, $sql) = map { quantile(0.5, @{ $cpu{$round}{$_} }) } qw(ingest scan upsert);
		diag(sprintf 'ingest with a key, %s: %.2f CPU seconds, scan %.2f, upsert %.2f: ratio %.2f', $round, $ingest, $scan, $sql, $ingest / ($scan + $sql));
	}
	return sql('RESET max_parallel_workers_per_gather');
}

sub memory
{
	for (1 .. 100)
	{
		topic("many$_", 4);
		fed("many$_", "many$_", $_ % 2);
	}
	for my $round (1 .. 10)
	{
		peer("produce_json many$_ 4 " . 1000 * $round . ' 1000') for 1 .. 100;
	}
	eventually('all is stored', sub { sql('SELECT ' . join ' + ', map { "(SELECT count(*) FROM ONLY many$_)" } 1 .. 100) == 1_000_000 });
	my @pids = followers();
	my $before = sum(map { cpu_of($_) } @pids);
	sleep 20;
	diag(sprintf 'memory of %d followers for 100 feeds: %d MB at most, with shared buffers; idle, they take %.1f%% of a core', scalar @pids,
		sum(map { slurp_file("/proc/$_/status") =~ /VmHWM:\s*(\d+)/ } @pids) / 1024, 5 * (sum(map { cpu_of($_) } @pids) - $before));
	return pass('each record is stored once');
}

sql("CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$broker')");
if ($wanted{grouping}) { grouping($_) for 0, 1; }
ingest() if $wanted{ingest};
if ($wanted{latency}) { latency($_) for split q{ }, $ENV{FORMS} || 'plain key statement'; }
memory() if $wanted{memory};
$session->quit;
done_testing();
