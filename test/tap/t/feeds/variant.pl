# A record whose document a variant cannot hold follows the feed's option bad_records.
use strict;
use warnings;
use Test::More;
use Feeds qw(start_feeds sql fed send_to becomes);

my ($node) = start_feeds('variant_feed');
my $columns = q{id int, doc jsonb OPTIONS (lake_type 'variant')};
my $id = 0;
my @records = map { [ undef, '{"id": ' . ++$id . qq(, "doc": $_}) ] } '1e40', '[1]';

fed('skips', 1, $columns, undef, q{, value 'json', bad_records 'skip'});
becomes('skips', \@records, '(2,[1])', 'it is skipped');
fed('nulls', 1, $columns, 'id', q{, value 'json', bad_members 'null'});
becomes('nulls', \@records, '(1,)(2,[1])', 'or its member is NULL');
fed('stops', 1, $columns, undef, q{, value 'json'});
send_to('stops', @records);
like(sql(q{SELECT bifang.ingest('stops')}), qr/^22000: .*as a variant/, 'or it stops the ingest');
done_testing();
