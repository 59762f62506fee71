# Where a variant cannot be written, and what a mirror does with a document that it cannot hold.
use strict;
use warnings;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

my $node = new_lake('variant_refusals', fsync => 'off', client_min_messages => 'warning', wal_level => 'logical');
my $variant = q{jsonb OPTIONS (lake_type 'variant')};

sub sql { return $node->safe_psql($_[1] // 'postgres', $_[0]); }
sub said { return ($node->psql($_[1] // 'postgres', $_[0]))[2]; }

sql("CREATE FOREIGN TABLE v (id int, doc $variant) SERVER lake; INSERT INTO v VALUES (1, '[1]'); SELECT bifang.flush('v')");

for my $type (qw(text json))
{
	sql(qq{CREATE FOREIGN TABLE as_$type (id int, doc $type) SERVER lake OPTIONS ("table" 'v')});
	like(said('BEGIN;' . hand_over('v', "as_$type") . "INSERT INTO as_$type VALUES (2, '2')"), qr/cannot be written.*HINT:  Declare it as jsonb/s, "$type would not keep its text");
	is(sql("SELECT doc FROM as_$type WHERE id = 1"), '[1]', '... but can be read');
}

allow_mirrors($node);
$node->restart;
sql(qq{CREATE TABLE source (id int PRIMARY KEY, doc jsonb, plain jsonb); INSERT INTO source VALUES (1, '1', '1');
	CREATE FOREIGN TABLE mirror (id int NOT NULL, doc $variant, plain jsonb) SERVER lake OPTIONS (primary_key 'id');
	ALTER FOREIGN TABLE mirror ALTER doc OPTIONS (DROP lake_type); SELECT bifang.create_mirror('source', 'mirror')});
sql(q{INSERT INTO source VALUES (2, '{"a": 1e40}', '1e40'), (3, (repeat('[', 101) || repeat(']', 101))::jsonb, '3')});
like(said(q{SELECT bifang.ingest('mirror')}), qr/cannot store this document.*bad_values/s, 'a mirror stops at a document that is no variant');
sql(q{ALTER FOREIGN TABLE mirror OPTIONS (ADD bad_values 'null')});
for my $call (qw(ingest reload_mirror))
{
	is(said("SELECT bifang.$call('mirror')") . sql(q{SELECT count(*), count(doc), count(plain) FROM mirror}), '3|1|3', "$call follows bad_values");
}

done_testing();
