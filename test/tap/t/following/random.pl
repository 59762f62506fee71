# Two databases change different rows of one table, in a seeded random order with refused deliveries, compactions, expiry and the
# removal of orphans. The table always equals its twin. BIFANG_SEEDS="1 2 3" and BIFANG_STEPS=200 give other runs.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use PostgreSQL::Test::BackgroundPsql;
use Outside;
use RestCatalog;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $peer = RestCatalog->new($dir);
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'", undef, fsync => 'off');
my %sessions = map { $_ => $node->background_psql($_ eq 'theirs' ? 'other' : 'postgres', on_error_stop => 0) } qw(ours open theirs);
my %first_key = (ours => 0, open => 10, theirs => 20);
my $flush = q{SELECT bifang.flush('t');};
my $rows = q{SELECT string_agg(i || s, ' ' ORDER BY i, s) FROM };
my ($is_keyed, $is_down, $is_open, @orphans, @history);

$_->set_query_timer_restart for values %sessions;

sub pick { return $_[ rand @_ ]; }

sub files
{
	my @files;

	find(sub { push @files, $File::Find::name if -f }, $dir);
	return @files;
}

# During an outage the catalog refuses our commits, and our new files are orphans.
sub run
{
	my ($who, $sql) = @_;
	my $session = $sessions{$who};
	my $is_refused = $is_down && $who ne 'theirs';
	my %old = map { $_ => 1 } $is_refused ? files() : ();

	push @history, "$who: $sql" if $sql !~ /^SELECT\ string_agg/x;
	$peer->faults($is_refused ? ('^POST => refuse 403') x 20 : ());
	no warnings qw(once redefine);    ## no critic (ProhibitNoWarnings)
	local *PostgreSQL::Test::BackgroundPsql::note = sub { };
	my $out = $session->query($sql);
	my $said = $session->{stderr};
	$session->{stderr} = q{};
	die "$sql: $said\n" if $said =~ /ERROR|FATAL/x || grep { !/has\ committed|withdrawn/x } $said =~ /(WARNING.*)/gx;
	push @orphans, grep { !$old{$_} } files() if $is_refused;
	return $out;
}

# A statement on the keys of that session, with %s for the table. Without a key, many rows are equal.
sub statement
{
	my ($who) = @_;
	my $low = $first_key{$who};
	my $i = $low + int rand($is_keyed ? 10 : 3);
	my $s = pick($is_keyed ? 'a' .. 'z' : 'a' .. 'b');
	my $one = "ctid = (SELECT ctid FROM %s WHERE i = $i ORDER BY s LIMIT 1)";
	my $insert = $is_keyed ? "INSERT INTO %s SELECT g, '$s' FROM generate_series($i, least($i + 4, $low + 9)) g ON CONFLICT (i) DO UPDATE SET s = excluded.s"
		: "INSERT INTO %s SELECT $low + g % 3, '$s' FROM generate_series(1, 5) g";

	return pick($insert, $insert, $insert, "DELETE FROM %s WHERE $one", "DELETE FROM %s WHERE $one", "UPDATE %s SET s = '$s' WHERE $one",
		"UPDATE %s SET s = '$s' WHERE i = $i", "DELETE FROM %s WHERE i BETWEEN $i AND least($i + 2, $low + 9)");
}

sub on_table { return $_[0] =~ s/%s/t/grx =~ s/ON\ CONFLICT.*//rx . q{;}; }
sub on_twin { return $_[0] =~ s/%s/twin/grx . q{;}; }
sub change { my $sql = statement($_[0]); return on_table($sql) . on_twin($sql); }

sub their_change
{
	my $sql = statement('theirs');

	run(theirs => on_table($sql) . $flush);
	return run(ours => on_twin($sql));
}

sub end_transaction
{
	run(open => pick(qw(COMMIT COMMIT ROLLBACK))) if $is_open;
	return $is_open = 0;
}

sub end_outage
{
	($is_down, @orphans) = (0);
	return run(ours => q{SELECT bifang.sync('t')});
}

sub compact { return sprintf q{SELECT bifang.optimize('t', %s)}, pick(q{rewrite => 'all'}, q{rewrite => 'all'}, q{rewrite => 'small'}, q{rewrite => 'due'}); }
my $expire = q{SET bifang.garbage_grace = 0; SELECT bifang.expire('t', '0'); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()};
my @steps = (
	(sub { run(ours => change('ours')) }) x 7,
	(\&their_change) x 2,
	(sub { run(theirs => compact()) }) x 4,
	(sub { run(theirs => $expire) }) x 2,
	(sub { end_transaction(); run(ours => $flush) }) x 3,
	sub { end_transaction(); run(ours => pick(compact(), q{SELECT bifang.commit('t')})) },
	sub { end_transaction(); run(ours => pick(compact(), $expire)) },
	(sub { run(open => ($is_open++ ? q{} : 'BEGIN;') . 'SAVEPOINT a;' . change('open') . pick((q{}) x 3, 'ROLLBACK TO a')) }) x 2,
	\&end_transaction,
	(sub { $is_down = 1 }) x 2,
	sub { end_transaction(); end_outage() },
	sub { push @history, 'orphans are removed' if unlink splice @orphans });

sub compare
{
	my ($who) = @_;
	my ($got, $want) = (run($who => "$rows t"), run(($who eq 'theirs' ? 'ours' : $who) => "$rows twin"));

	die "$who has\n$got\nand the twin\n$want\n" if $got ne $want;
	return;
}

sub live
{
	my ($seed) = @_;
	my $options = "table 't$seed'" . ($is_keyed ? q{, primary_key 'i', on_conflict 'update'} : q{}) . ($seed % 2 ? q{, partition_by 'bucket(2, i)'} : q{});
	my $create = "DROP FOREIGN TABLE t; CREATE FOREIGN TABLE t (i int, s text) SERVER cat OPTIONS ($options);";

	run(ours => "DROP TABLE twin; CREATE TABLE twin (i int ${\ ($is_keyed ? 'PRIMARY KEY' : q{}) }, s text); $create"
			. ($seed % 3 == 2 ? q{SELECT bifang.set_property('t', 'format-version', '3')} : q{}));
	run(theirs => $create);
	for (1 .. $ENV{BIFANG_STEPS} // 40)
	{
		pick(@steps)->();
		compare($is_open ? pick(qw(ours open)) : 'ours') if rand() < 0.7;
	}
	end_transaction();
	end_outage();
	run(ours => $flush);
	compare($_) for qw(ours theirs);
	return 1;
}

for my $seed (split q{ }, $ENV{BIFANG_SEEDS} // '1 2 3')
{
	srand $seed;
	($is_keyed, $is_down, $is_open, @orphans, @history) = ($seed % 3 == 0);
	next if ok(eval { live($seed) }, "seed $seed");
	diag(join "\n", @history, $@);
	$is_down = 0;
	eval { run(open => 'ROLLBACK'); 1 } or note($@);
}
$_->quit for values %sessions;

done_testing();
