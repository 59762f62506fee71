# A position or a consumer agrees with the full read of a fed table, although records wait in the topic.
use strict;
use warnings;
use Test::More;
use Feeds qw(start_feeds sql fed send_to rows);

start_feeds('fed_positions');

sub record { my ($id, $amount) = @_; return [ $id, qq({"id": $id, "amount": $amount}) ]; }

for my $key (undef, 'id')
{
	my $t = $key ? 'keyed' : 'plain';
	my $begin = 'BEGIN ISOLATION LEVEL REPEATABLE READ';
	my $position = "SELECT bifang.position('$t') AS up_to \\gset\n";
	my $sum = "SELECT sum(amount) FROM $t";
	my $changes = "BEGIN; SET LOCAL bifang.changes_since = :'up_to';
		SELECT sum(CASE WHEN change IN ('insert', 'update_after') THEN amount ELSE -amount END) FROM ONLY ${t}_changes; END";

	fed($t, 1, 'id int, amount int', $key, q{, value 'json'});
	sql("CREATE FOREIGN TABLE ${t}_changes (amount int, change text OPTIONS (meta 'change')) SERVER lake OPTIONS (table '$t')");
	send_to($t, record(1, 10));
	sql("SELECT bifang.ingest('$t')");
	is(sql("$begin; $sum; $position END"), 10, "$t: a position can follow a read that met no waiting record");

	send_to($t, record(2, 5), $key ? record(1, 11) : record(3, 1));
	like(sql("$begin; $sum; $position END"), qr/^16\n55000: cannot take a position/, "$t: it is refused after waiting records");
	like(sql("$begin; $sum; SELECT bifang.create_consumer('$t', 'late', existing_rows => false); END"), qr/^16\n55000/, "$t: so is a consumer that starts there");
	like(sql("SELECT ($sum), bifang.position('$t')"), qr/^55000/, "$t: also within a statement");
	is(sql("SELECT bifang.position('$t') IS NOT NULL, ($sum)"), 't|10', "$t: a statement that begins with the position reads the stored rows");
	is(sql("$begin; SELECT sum(amount) FROM ONLY $t; $position END"), 10, "$t: ONLY goes with a position");
	is(sql("BEGIN; $position $sum; END"), 16, "$t: a later snapshot sees the waiting records");
	is(sql("$begin; $position $sum; END; $sum"), "10\n16", "$t: a transaction that begins with the position reads the stored rows");

	my $consume = "SELECT sum(weight * (data).amount) FROM bifang.consume(NULL::$t, 'c')";
	is(sql("SELECT FROM bifang.create_consumer('$t', 'c'); $consume"), 10, "$t: so does a consumer");
	sql("SELECT bifang.ingest('$t')");
	is(sql("$changes; $consume; $sum"), "6\n6\n16", "$t: the changes have the rest");
}

done_testing();
