# A source adds, renames and drops columns with few names, and has an event after all or some steps. The lake table follows early or late, and ends equal.
# Only where events are missing may the feed ask for a snapshot.
# HISTORIES=1000 SEED=7 for more and others.
use strict;
use warnings;
use Time::HiRes qw(sleep time);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows);
use Peer;

my ($node, $session) = start_feeds('feed_random_migrations');
my @names = qw(a b c d);

sub pick { my @items = @_; return $items[ rand @items ]; }

# A column is [name, number], and a row maps the numbers to its values. Returns the statement.
sub migrate
{
	my ($s) = @_;
	my $column = pick(@{ $s->{columns} });
	my $name = pick(grep { my $free = $_; !grep { $_->[0] eq $free } @{ $s->{columns} } } @names);
	my $kind = pick($name ? 'add' : (), $column ? 'drop' : (), $name && $column ? 'rename' : ());

	if ($kind eq 'add')
	{
		my $number = ++$s->{n_columns};

		push @{ $s->{columns} }, [ $name, $number ];
		$_->{$number} = "default$number" for @{ $s->{rows} };
		return "ADD $name text DEFAULT 'default$number'";
	}
	$s->{columns} = [ grep { $_ != $column } @{ $s->{columns} } ] if $kind eq 'drop';
	my $statement = $kind eq 'drop' ? "DROP $column->[0]" : "RENAME $column->[0] TO $name";
	$column->[0] = $name;
	return $statement;
}

sub insert_row
{
	my ($s) = @_;
	my $id = @{ $s->{rows} };
	my %row = (id => $id, map { $_->[1] => "row$id.$_->[1]" } @{ $s->{columns} });
	my $members = join q{}, map { qq(, "$_->[0]": "$row{$_->[1]}") } @{ $s->{columns} };

	push @{ $s->{rows} }, \%row;
	sleep 0.002;
	push @{ $s->{log} }, "event $id$members";
	return send_to($s->{name}, [ undef, qq({"op": "c", "after": {"id": $id$members}, "source": {"ts_ms": @{[ int(time * 1000) ]}}}), int rand $s->{partitions} ]);
}

sub run { my ($s, $sql) = @_; push @{ $s->{log} }, $sql; sleep 0.002; return sql($sql); }

sub follow
{
	my ($s, $eagerness, @statements) = @_;

	for my $statement (@statements)
	{
		run($s, "ALTER TABLE $s->{name} $statement");
		run($s, "SELECT bifang.ingest('$s->{name}', @{[ pick(1, 2, 100) ]})") if rand() < $eagerness;
	}
	return;
}

sub send_snapshot
{
	my ($s) = @_;
	my @marks = ('first', ('true') x $#{ $s->{rows} });

	$marks[-1] = 'last';
	push @{ $s->{log} }, 'snapshot';
	for my $row (@{ $s->{rows} })
	{
		my $members = join q{}, map { qq(, "$_->[0]": "$row->{$_->[1]}") } @{ $s->{columns} };

		sleep 0.002;
		send_to($s->{name}, [ undef, qq({"op": "r", "after": {"id": $row->{id}$members}, "source": {"snapshot": "@{[ shift @marks ]}"}, "ts_ms": @{[ int(time * 1000) ]}}), int rand $s->{partitions} ]);
	}
	return;
}

# Does what the errors' hints say.
sub settle
{
	my ($s) = @_;

	run($s, "SELECT bifang.seek_feed('$s->{name}_topic', 0)") if $s->{partitions} > 1 && rows($s->{name}) =~ /was stored in a column that no longer had this name/;
	send_snapshot($s) if $s->{is_quiet} && rows($s->{name}) =~ /do not tell when the name/;
	return;
}

sub try_history
{
	my ($number) = @_;
	my $t = "h$number";
	my $s = { name => $t, partitions => pick(1, 3), columns => [ [ 'a', 1 ], [ 'b', 2 ] ], n_columns => 2, rows => [], log => [] };
	my $eagerness = pick(0, 0.3, 0.6, 1);
	my @waiting;

	$s->{is_quiet} = $number % 2;
	fed($t, $s->{partitions}, 'id int, a text, b text', 'id', q{, value 'json', envelope 'debezium', snapshots 'replace'});
	insert_row($s);
	for (1 .. 7)
	{
		run($s, "SELECT bifang.ingest('$t', @{[ pick(1, 100) ]})") if rand() < $eagerness;
		push @waiting, migrate($s);
		push @{ $s->{log} }, "source: $waiting[-1]";
		insert_row($s) if !$s->{is_quiet} || rand() < 0.4;
		follow($s, $eagerness, splice @waiting, 0, 1 + rand 3) if rand() < $eagerness;
	}
	follow($s, $eagerness, @waiting);
	settle($s);

	my $expected = join q{}, map { '(' . join(',', @{$_}{ 'id', map { $_->[1] } @{ $s->{columns} } }) . ')' } @{ $s->{rows} };
	my $ingest = "SELECT FROM bifang.ingest('$t', @{[ pick(1, 100) ]}); " x (2 * @{ $s->{rows} });
	my @got = (rows($t), sql($ingest) . rows("ONLY $t"), sql("SELECT FROM bifang.seek_feed('${t}_topic', 0)") . rows($t));

	return is("@got", "$expected $expected $expected", "history $number, in $s->{partitions} partitions") || diag(join "\n", @{ $s->{log} });
}

srand($ENV{SEED} // 1);
try_history($_) for 1 .. $ENV{HISTORIES} // 60;

$session->quit;
$node->stop;
done_testing();
