# A table with a variant is created in an outside catalog, and another database reads and changes it.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'");
my $variant = q{jsonb OPTIONS (lake_type 'variant')};
my $fill = q{INSERT INTO v SELECT g, jsonb_build_object('n', g, 'rare' || g, 1.50) FROM generate_series(1, 500) g; SELECT bifang.flush('v');};
my $sums = q{SELECT sum((doc->'n')::int), max(doc->>'rare7') FROM v WHERE (doc->'n')::int <= 100};

ours("CREATE FOREIGN TABLE v (id int, doc $variant) SERVER cat; $fill");
my $metadata = $peer->metadata('v');
is("$metadata->{'format-version'} $metadata->{schemas}[-1]{fields}[1]{type} $metadata->{properties}{'write.parquet.shred-variants'}", '3 variant true', 'the catalog has the table');
is(theirs("CREATE FOREIGN TABLE v () SERVER cat; $sums"), '5050|1.50', 'another database reads it');
theirs(q{UPDATE v SET id = 0 WHERE id = 7; SELECT bifang.flush('v')});
ours(q{SELECT bifang.optimize('v', rewrite => 'all')});
is(ours("$sums AND id = 0"), '7|1.50', '... and changes it');

done_testing();
