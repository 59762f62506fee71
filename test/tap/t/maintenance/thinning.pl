# The worker's snapshots are thinned with age, while positions and time travel keep their five days. Random changes go to a table and its
# twin, whose trigger logs them; the same run without thinning must give the same answers. THIN_STEPS, THIN_START and SEED make other runs.
use strict;
use warnings;
use JSON::PP;
use List::Util qw(first);
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $steps = $ENV{THIN_STEPS} // 50;
my $day = 86_400;

my $node = new_lake('thinning', fsync => 'off', log_statement => 'none', 'bifang.garbage_grace' => '1h',
	'bifang.worker_garbage_interval' => '6h');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }

sql(q{SET client_min_messages = warning;
	DROP FOREIGN TABLE t, p;
	CREATE FOREIGN TABLE thin (k int, v int, change text OPTIONS (meta 'change')) SERVER lake;
	CREATE FOREIGN TABLE full_history (k int, v int, change text OPTIONS (meta 'change')) SERVER lake OPTIONS (thin_age '100000000');
	CREATE FOREIGN TABLE appends (k int, v int) SERVER lake;
	CREATE TABLE heap (k int, v int);
	CREATE TABLE log (id serial, k int, v int, sign int);
	CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
		INSERT INTO log (k, v, sign) SELECT OLD.k, OLD.v, -1 WHERE TG_OP <> 'INSERT' UNION ALL SELECT NEW.k, NEW.v, 1 WHERE TG_OP <> 'DELETE';
		RETURN NULL; END$$;
	CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON heap FOR EACH ROW EXECUTE FUNCTION note();
	SELECT bifang.set_property('appends', 'write.metadata.previous-versions-max', '10')});
$clock->start_worker;

# The periods of thinning follow the clock. From 07:12 UTC on, one of them ends between a TRUNCATE and the next offload.
$clock->pass_time((($ENV{THIN_START} // 25_943) - time) % $day);

my $digest = q{md5(coalesce(string_agg(k || ' ' || v, ',' ORDER BY k, v), ''))};
my $events = q{md5(coalesce(string_agg(concat_ws(' ', k, v, sign), ',' ORDER BY k, v, sign), ''))};

sub change
{
	my ($step) = @_;
	my $dice = rand;
	my $some = 'k % 7 = ' . int rand 7;
	my @statements = ("INSERT INTO TABLE (k, v) SELECT $step * 10 + g, 0 FROM generate_series(0, 9) g");

	push @statements, "UPDATE TABLE SET v = $step WHERE $some" if $dice < 0.25;
	push @statements, "DELETE FROM TABLE WHERE $some AND k % 3 = 0" if $dice > 0.85;
	unshift @statements, 'TRUNCATE TABLE_' if $step == int $steps / 2;
	for my $table (qw(thin full_history heap))
	{
		sql(join ';', 'BEGIN', (map { s/TRUNCATE\ TABLE_/$table eq 'heap' ? 'DELETE FROM heap' : "TRUNCATE $table"/erx =~ s/TABLE/$table/rx } @statements), 'COMMIT');
	}
	sql("INSERT INTO appends SELECT $step, g FROM generate_series(0, 9) g");
	return;
}

sub moment
{
	my %moment;

	@moment{qw(time seconds log state thin full_history appends)} = split /[|]/x, sql(qq{
		SELECT now(), extract(epoch FROM now()), (SELECT coalesce(max(id), 0) FROM log), (SELECT $digest FROM heap),
			bifang.position('thin'), bifang.position('full_history'), bifang.position('appends')});
	return \%moment;
}

sub changes_since
{
	my ($table, $position) = @_;

	return sql(qq{BEGIN; SET LOCAL bifang.changes_since = '$position';
		SELECT $events FROM (SELECT k, v, CASE WHEN change IN ('insert', 'update_after') THEN 1 ELSE -1 END AS sign FROM $table) c; COMMIT});
}

sub metadata
{
	my ($table) = @_;

	return decode_json(slurp_file(sql("SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = '$table'")));
}

# Bursts of a change every 70 seconds, with hours between them; four and a half days in all.
srand($ENV{SEED} // 1);
my @moments = (moment());
my $by_hand;
for my $step (1 .. $steps)
{
	change($step);
	push @moments, moment();
	$by_hand = sql(q{SELECT snapshot_id FROM bifang.flush('appends')}) if $step == 15;
	$clock->pass_time(70);
	push @moments, moment();
	$clock->pass_time(int(4.4 * $day * 10 / $steps)) if $step % 10 == 0;
}
is(sql('SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL'), q{}, 'no job has failed');

my %snapshots = map { $_ => sql("SELECT count(*) FROM bifang.snapshots('$_')") } qw(thin full_history appends);
note join ', ', map { "$_: $snapshots{$_} snapshots" } sort keys %snapshots;
cmp_ok($snapshots{appends}, '<', $steps / 2 + 10, 'appends leave few snapshots, and the last two bursts');
cmp_ok($snapshots{thin}, '<', 0.7 * $snapshots{full_history}, 'with updates they are fewer, too');
is(sql("SELECT count(*) FROM bifang.snapshots('appends') WHERE snapshot_id = $by_hand"), 1, 'a snapshot that was made by hand stays');
is(sql(q{SELECT bool_and(is_current_ancestor) FROM bifang.history('appends')}), 't', 'all that are left are ancestors');

my (@wrong_changes, @wrong_past);
for my $i (0 .. $#moments)
{
	my $moment = $moments[$i];
	my $wanted = sql("SELECT $events FROM log WHERE id > $moment->{log}");
	my $appended = sql("BEGIN; SET LOCAL bifang.changes_since = '$moment->{appends}'; SELECT count(*) FROM appends; COMMIT");

	push @wrong_changes, "thin $i" if changes_since('thin', $moment->{thin}) ne $wanted;
	push @wrong_changes, "full_history $i" if $i % 10 == 0 && changes_since('full_history', $moment->{full_history}) ne $wanted;
	push @wrong_changes, "appends $i" if $appended != 10 * ($steps - int(($i + 1) / 2));
	next if $i < 22;

	# The last flushed state of that time, or a refusal that names one that was still current within the same four hours.
	my (undef, $state, $said) = outcome($node, "SET bifang.as_of_timestamp = '$moment->{time}'; SELECT $digest FROM thin");
	my ($nearest) = $said =~ /was\ thinned\nDETAIL:.*?snapshot\ \d+\ of\ ([^,]*)/x;
	$state = sql("BEGIN; SET LOCAL bifang.as_of_timestamp = '$nearest'; SELECT $digest FROM thin; COMMIT") if defined $nearest;
	my $shown = first { $moments[$_]{state} eq $state } reverse 0 .. $i;
	push @wrong_past, $i if !defined $shown || (!defined $nearest && $shown < $i - $i % 2)
		|| ($shown < $i && $moment->{seconds} - $moments[ $shown + 1 ]{seconds} > 4 * 3600 + 70);
}
is("@wrong_changes", q{}, 'every position gives exactly the changes since then');
is("@wrong_past", q{}, 'time travel shows a state that the table had');
is(sql(q{SELECT count(*) FROM bifang.check() WHERE severity <> 'notice'}), 0, 'check agrees');

my $metadata = metadata('appends');
my %exists = map { $_->{'snapshot-id'} => 1 } @{ $metadata->{snapshots} };
is(scalar(grep { !-e $_->{'metadata-file'} =~ s{^file://}{}rx } @{ $metadata->{'metadata-log'} }), 0, 'the log names only files that exist');
ok(-e sql(q{SELECT replace(previous_metadata_location, 'file://', '') FROM bifang.iceberg_tables WHERE table_name = 'appends'}), 'so does the catalog');
is(scalar(grep { !$exists{ $_->{'snapshot-id'} } } @{ $metadata->{'snapshot-log'} }), 0, 'and only snapshots that exist');
ok(scalar(grep { $_->{summary}{'bifang.thinned'} && !$exists{ $_->{'parent-snapshot-id'} } } @{ $metadata->{snapshots} }),
	'other engines can see where snapshots are missing');
is_deeply([ sort keys %{ $metadata->{refs} } ], [qw(bifang-thinned main)], 'a second ref makes their expiry look at what is reachable');

# As the days pass, a position is right or refused; never fewer rows.
my ($refused, $wrong, $early) = (0, 0, 0);
for my $round (1 .. 2)
{
	$clock->pass_time(0.5 * $day) for 1 .. 3;
	my $now = sql('SELECT extract(epoch FROM now())');
	for my $i (grep { $_ % 7 == $round } 0 .. $#moments)
	{
		my (undef, $count, $error) = outcome($node, "SET bifang.changes_since = '$moments[$i]{appends}'; SELECT count(*) FROM appends");

		$refused++ if $error =~ /has\ expired/x;
		$early++ if $error && $now - $moments[$i]{seconds} < 5 * $day;
		$wrong++ if !$error && $count != 10 * ($steps - int(($i + 1) / 2));
	}
}
cmp_ok($refused, '>', 0, 'old positions expire');
is("$early early, $wrong wrong", '0 early, 0 wrong', 'not before five days, and never silently');

# The snapshot of a read point is older than the point, and stays until valid_until all the same.
sub append_and_wait
{
	my ($seconds) = @_;

	sql('INSERT INTO appends VALUES (0, 0)');
	$clock->pass_time($seconds);
	return;
}
append_and_wait(300);
my ($token, $valid_until) = split /[|]/x, sql(q{INSERT INTO appends VALUES (0, 0); SELECT token, valid_until FROM bifang.read_point('appends')});
append_and_wait($_) for 70, 3300, 70;
is(sql("SELECT count(*), now() < '$valid_until' FROM bifang.read_point_rows(NULL::appends, '$token')"), '1|t', 'a read point lasts as long as it says');
$clock->finish;
done_testing();
