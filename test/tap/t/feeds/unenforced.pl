# A check that is NOT ENFORCED (PostgreSQL 18) makes no record of a feed bad.
use strict;
use warnings;
use Test::More;
use Feeds qw(start_feeds sql fed becomes);

my ($node) = start_feeds('unenforced');
my $loose = sql('SHOW server_version_num') >= 180_000 ? 'CHECK (v > 5) NOT ENFORCED' : q{};

is(fed('f', 1, "v int CHECK (v > 0) $loose", undef, q{, value 'json', bad_records 'skip'}), q{}, 'the table is fed');
becomes('f', [ [ undef, '{"v": 1}' ], [ undef, '{"v": 0}' ] ], '(1)', 'only enforced checks count');
done_testing();
