# A column reads a member in any letter case, unless the case tells two columns or members apart.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to becomes stops goes_on accept_reuse event);

my ($node, $session) = start_feeds('feed_letter_case');
my $debezium = q{, value 'json', envelope 'debezium'};
my $lsn = 0;

sub row { my ($members) = @_; return [ undef, event('c', "{$members}", ++$lsn) ]; }
sub rewind { my ($name) = @_; return "SELECT FROM bifang.seek_feed('${name}_topic', 0)"; }

fed('added', 1, 'id int, a text', 'id', $debezium);
becomes('added', [ row('"id": 1, "a": "old"') ], '(1,old)', 'a source has a column');
stops('added', [ row('"id": 2, "a": "low", "A": "up"') ], qr/no column reads: A\n/, 'its name in another case is a new column');
goes_on('added', 'ALTER TABLE added ADD "A" text', '(1,old,)(2,low,up)', '... which the lake table gets');
goes_on('added', rewind('added'), '(1,old,)(2,low,up)', '... and older events lack');
stops('added', [ row('"id": 3, "A": "up"') ], qr/HINT: .*Drop or rename/, 'the other column does not hide a DROP');
sql('ALTER TABLE added DROP a');
accept_reuse('added');
goes_on('added', 'SELECT', '(1,)(2,up)(3,up)', '... which the lake table follows');

fed('early', 1, 'id int, a text, "A" text', 'id', $debezium);
becomes('early', [ row('"id": 1, "a": "old"'), row('"id": 2, "a": "low", "A": "up"') ], '(1,old,)(2,low,up)', 'the lake table has the column first');
send_to('early', row('"id": 3, "a": "low", "A": "up"'), row('"id": 4, "b": "low", "A": "up"'));
sql('ALTER TABLE early RENAME a TO b');
stops('early', [], qr/two spellings of the former name a\b.*HINT: .*create it again/s, 'a former name is not told from the other one');
goes_on('early', qq{DROP FOREIGN TABLE early_topic; CREATE FOREIGN TABLE early_topic () INHERITS (early) SERVER k
	OPTIONS (topic 'early', feeds_parent 'true', ignored_members 'a', may_be_absent 'true'$debezium)}, '(1,old,)(2,low,up)(3,,up)(4,low,up)', '... but by a new feed');

fed('renamed', 1, 'id int, a text, x text', 'id', $debezium);
send_to('renamed', row('"id": 1, "a": "low", "x": "up"'), row('"id": 2, "a": "low", "A": "up"'));
goes_on('renamed', 'ALTER TABLE renamed RENAME x TO "A"', '(1,low,up)(2,low,up)', 'a RENAME gives the second spelling');

fed('ignored', 1, 'id int, a text', 'id', "$debezium, ignored_members 'A'");
becomes('ignored', [ row('"id": 1, "A": "up", "a": "low"') ], '(1,low)', 'one spelling can be ignored');

stops('ignored', [ row('"id": 2, "A": "secret"') ], qr/no member of this name, but one called A\n/, '... and is not read when the other is gone');

for my $form ([ change => $debezium, \&row ], [ record => q{, value 'json'}, sub { [ undef, "{$_[0]}" ] } ])
{
	my ($name, $options, $make) = @$form;

	fed($name, 1, 'id int, seenat text, raw text', 'id', $options);
	sql("ALTER FOREIGN TABLE ${name}_topic ALTER raw OPTIONS (member 'seenAt')");
	stops($name, [ $make->('"id": 1, "seenAt": "x"') ], qr/one called seenAt\n.*HINT: .*"member"/s, "$name: only an option has the other spelling");
	goes_on($name, "ALTER FOREIGN TABLE ${name}_topic ALTER seenat OPTIONS (member 'seenAt')", '(1,x,x)', '... and both columns may read it');
}

fed('keyed', 1, 'id int, "ID" int', '"ID"', $debezium);
stops('keyed', [ map { [ qq({"id": $_}), row(qq{"id": $_, "ID": 5})->[1] ] } 1, 2 ], qr/another primary key/, 'the key of the source has the other spelling');

fed('folded', 1, 'id int, name text', 'id', $debezium);
becomes('folded', [ row('"ID": 1, "Name": "a"'), row('"Id": 2, "NAME": "b"') ], '(1,a)(2,b)', 'a single column reads any spelling');
stops('folded', [ row('"id": 3, "Name": "c", "NAME": "d"') ], qr/no column reads: Name, NAME/, '... but does not choose between two');
sql(q{ALTER FOREIGN TABLE folded_topic OPTIONS (ignored_members '"NAME"')});
stops('folded', [], qr/but one called Name/, '... also if one is ignored');
goes_on('folded', q{ALTER FOREIGN TABLE folded_topic ALTER name OPTIONS (member 'Name')}, '(1,a)(2,b)(3,c)', '... until it names the other');

fed('plain', 1, 'e text, "E" text', undef, q{, value 'json'});
becomes('plain', [ map { [ undef, $_ ] } '{"e": "a"}', '{"E": "b"}', '{"E": "d", "e": "c"}' ], '(,b)(a,)(c,d)', 'plain records');
is(send_to('plain', [ undef, '{"e": "a"}' ]) . sql('SELECT count("E") FROM plain'), 2, '... also if a query reads one column');

$session->quit;
$node->stop;
done_testing();
