# A maintenance call that waits for an idle transaction holds up no other writer, and VACUUM does not wait at all.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use IPC::Run;
use Lake;

my $node = new_lake('idle_writer', fsync => 'off', log_statement => 'none');
my $next = 100;

sub sql { return $node->safe_psql('postgres', shift) }
sub in_both { my ($text) = @_; return join ';', map { $text =~ s/TABLE/$_/gxr } qw(k heap) }

sql(q{
	CREATE TABLE k (id int NOT NULL, v int) PARTITION BY RANGE (id);
	CREATE TABLE heap (id int PRIMARY KEY, v int);
	CREATE TABLE low (id int PRIMARY KEY, v int) USING bifang;
	CREATE TABLE high (id int PRIMARY KEY, v int) USING bifang;
	ALTER TABLE k ATTACH PARTITION low FOR VALUES FROM (MINVALUE) TO (0);
	ALTER TABLE k ATTACH PARTITION high FOR VALUES FROM (0) TO (MAXVALUE);
} . in_both('INSERT INTO TABLE SELECT i, 0 FROM generate_series(-9, 9) i'));

# An insert and an update in each partition.
sub writes
{
	$next++;
	return "SET lock_timeout = '5s';" . in_both("INSERT INTO TABLE VALUES ($next, 0), (-$next, 0); UPDATE TABLE SET v = v + 1 WHERE id IN (-2, 2)");
}

# Runs the call while a prepared transaction has run the statement. Returns whether the call had to wait.
sub waits
{
	my ($statement, $call) = @_;
	my ($out, $err) = ('', '');

	sql(writes());
	sql("BEGIN; $statement; PREPARE TRANSACTION 'idle'");
	my $session = IPC::Run::start([ qw(psql -XAtq -d), $node->connstr('postgres'), '-c', $call, '-c', 'CREATE TABLE called ()' ], '>', \$out, '2>', \$err);
	$node->poll_query_until('postgres', q{SELECT to_regclass('called') IS NOT NULL OR EXISTS (SELECT FROM pg_locks WHERE NOT granted)}) or die "$call hangs\n";
	my $waits = sql(q{SELECT to_regclass('called') IS NULL}) eq 't';
	is((outcome($node, writes()))[2], '', "$call: others write");
	sql(q{COMMIT PREPARED 'idle'});
	$session->finish;
	is($err =~ s/^(?:NOTICE|HINT):.*\n//gmxr, '', '... and it succeeds');
	is(sql('DROP TABLE called; SELECT count(*) FROM ((TABLE k EXCEPT ALL TABLE heap) UNION ALL (TABLE heap EXCEPT ALL TABLE k)) d'), 0, '... with the right rows');
	return $waits;
}

my $update = in_both('UPDATE TABLE SET v = v + 1 WHERE id = 1');

ok(!waits($update, $_), '... without a wait') for 'VACUUM high', 'VACUUM (SKIP_LOCKED) high', 'VACUUM FULL high', 'VACUUM ANALYZE k';
ok(!waits($_, 'VACUUM high'), "... without a wait for $_") for 'SELECT FROM k WHERE id = 1 FOR SHARE', in_both('DELETE FROM TABLE WHERE id = 3');
for my $table (qw(high k))
{
	ok(waits($update, "SELECT bifang.$_('$table')"), '... after a wait') for qw(flush optimize);
	waits($update, "SELECT bifang.$_('$table')") for qw(commit roll offload expire);
}
waits($update, 'SELECT bifang.remove_garbage()');
waits(in_both('INSERT INTO TABLE VALUES (50, 0)'), q{SELECT bifang.flush('k')});

sql(q{BEGIN; INSERT INTO high VALUES (60, 0); SELECT bifang.flush('high'); PREPARE TRANSACTION 'flushed'});
like((outcome($node, 'VACUUM (SKIP_LOCKED) high'))[2], qr/WARNING:[ ]+skipping[ ]"high"/x, 'SKIP_LOCKED skips a table that another transaction maintains');
sql(qq{ROLLBACK PREPARED 'flushed'; BEGIN; $update; PREPARE TRANSACTION 'idle'});
like((outcome($node, qq{SET lock_timeout = 50; SELECT bifang.flush('$_')}))[2], qr/lock[ ]timeout/x, "lock_timeout ends the wait for $_") for qw(high k);
sql(q{COMMIT PREPARED 'idle'});
is(sql(q{SELECT count(*) FROM bifang.check() WHERE severity <> 'notice'}), 0, 'the tables are intact');
done_testing();
