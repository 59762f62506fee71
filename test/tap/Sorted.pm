# Random statements around a sorted view, CTE or subquery. They have no ORDER BY of their own, and rely on the inner one. The heap's
# plan need not keep that order, so each statement comes with an oracle: the same statement with the order spelled out.
# All tables have the columns id, k, v and s, and id is unique. The caller's srand() decides which statements are made.
package Sorted;

use strict;
use warnings;
use Exporter 'import';
use Queries 'pick';

our @EXPORT_OK = qw(sorted_views around_sorted);

# The query, its order, which has no ties, and its limit. Only `customers` is a heap table.
my %views = (
	latest => [ 'SELECT * FROM orders', 'id DESC', q{} ],
	largest => [ 'SELECT * FROM orders WHERE id % 3 > 0', 'v DESC NULLS LAST, id', q{} ],
	by_customer => [ 'SELECT * FROM orders', 'k, id DESC', q{} ],
	first_page => [ 'SELECT * FROM orders', 's, v, id', 'LIMIT 40' ],
	totals => [ 'SELECT max(id) AS id, k, sum(v) AS v, min(s) AS s FROM orders GROUP BY k', 'v DESC, id', q{} ],
	named => [ 'SELECT a.id, a.k, a.v, c.s FROM orders a JOIN customers c ON c.id = a.k', 's DESC, id', q{} ],
	best => [ 'SELECT * FROM customers', 'v DESC, id', q{} ],
	top_ten => [ 'SELECT * FROM customers', 'v DESC, id', 'LIMIT 10' ]);

sub definition { my ($name) = @_; return sprintf '%s ORDER BY %s %s', @{ $views{$name} }; }

# Returns the statements that make the views, and those that make the oracle's tables, in which each row has its place.
sub sorted_views
{
	return (join(q{}, map { "CREATE VIEW $_ AS " . definition($_) . q{;} } sort keys %views),
		join q{}, map { "CREATE TABLE $_ AS SELECT *, row_number() OVER (ORDER BY $views{$_}[1]) AS place FROM (" . definition($_) . ') o;' } sort keys %views);
}

# Each step adds a condition, a join or a result to the sorted rows `o`. It reads the table @ as #, and repeats no row.
my @steps = (
	(map { { where => "o.k $_ (SELECT id FROM @ WHERE v < 60)" } } 'IN', 'NOT IN'),
	(map { { where => "$_ (SELECT FROM @ # WHERE #.id = o.k AND #.v > 30)" } } 'EXISTS', 'NOT EXISTS'),
	{ where => 'o.id IN (SELECT k FROM @ WHERE v > 20)' },
	{ where => '(o.v < 10 OR o.k IN (SELECT id FROM @ WHERE v > 50))' },
	{ where => 'o.v < (SELECT max(v) FROM @ # WHERE #.k = o.k)' },
	(map { { join => "$_ @ # ON #.id = o.k AND #.v > 15", result => '#.s' } } 'JOIN', 'LEFT JOIN'),
	{ join => 'LEFT JOIN (SELECT k, count(*) AS n FROM @ GROUP BY k) # ON #.k = o.k', result => '#.n' },
	{ result => '(SELECT count(*) FROM @ # WHERE #.k = o.k)' },
	{ result => '(SELECT id FROM @ # WHERE #.k = o.k ORDER BY id DESC LIMIT 1)' },
	{ result => 'EXISTS (SELECT FROM @ # WHERE #.id = o.k AND #.v > 40)' });

# Only the oracle has the parts in braces.
my @forms = (
	(map { "SELECT <results> <from> {ORDER BY o.place} $_" } q{}, 'LIMIT 3', 'LIMIT 100', 'LIMIT 5 OFFSET 4', 'OFFSET 7'),
	'SELECT row_number() OVER ({ORDER BY o.place}), <results> <from> {ORDER BY o.place} LIMIT 50',
	'SELECT array_agg(concat_ws(\':\', <results>) {ORDER BY o.place}) <from>',
	'SELECT ARRAY(SELECT concat_ws(\':\', <results>) <from> {ORDER BY o.place} LIMIT 20)',
	'SELECT count(*), sum(leading_id) FROM (SELECT <results> <from> {ORDER BY o.place} LIMIT 6) page (leading_id)',
	map { "INSERT INTO $_ (line) SELECT concat_ws(':', <results>) <from> {ORDER BY o.place} LIMIT 30" } qw(lake_sink heap_sink));
my $first_of_each = 'SELECT DISTINCT ON (o.k) <results> <from> ORDER BY o.k{, o.place}';

# Returns a statement and its oracle.
sub around_sorted
{
	my $view = pick(sort keys %views);
	my $query = definition($view);
	my %parts = (result => ['o.id'], join => [], where => [ pick('true', 'true', 'o.v > 12', q{o.s <> 's3'}) ]);

	for my $alias (('x', 'y')[ 0 .. pick(-1, 0, 0, 0, 0, 1, 1) ])
	{
		my $step = pick(@steps);
		my $table = pick('orders', 'accounts', $query =~ /orders/x ? 'customers' : ());

		push @{ $parts{$_} }, $step->{$_} =~ s/@/$table/grx =~ s/[#]/$alias/grx for keys %{$step};
	}
	my %words = (results => join(', ', @{ $parts{result} }), from => "FROM SORTED o @{ $parts{join} } WHERE " . join ' AND ', @{ $parts{where} });
	my $form = ($view eq 'by_customer' && rand() < 0.5 ? $first_of_each : pick(@forms)) =~ s/<(\w+)>/$words{$1}/grx;
	my ($with, $source) = @{ pick(([ q{}, $view ]) x 2, [ q{}, "($query)" ], map { [ "WITH saved AS $_($query) ", 'saved' ] } q{}, 'MATERIALIZED ') };

	return ($with . $form =~ s/[{].*?[}]//grx =~ s/SORTED/$source/rx, $form =~ tr/{}//dr =~ s/SORTED/$view/rx);
}

1;
