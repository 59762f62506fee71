# The order of the folders of src: who may need whom. layers.pl looks at what is included, objects.pl
# at what is linked.
package Layers;
use strict;
use warnings;
use Exporter 'import';
our @EXPORT = qw(layer_of folder_of is_layer is_placed why_not shares_internals);

my @ground = qw(base kernels);
my @second = (@ground, qw(vec codec net store io));
my @third = (@second, qw(parquet avro log));
my @fourth = (@third, qw(iceberg exec));
my %may = (
	base => ['base'],
	kernels => [@ground],
	(map { $_ => [@ground, $_] } qw(vec codec)),
	net => [@ground, qw(vec codec net)],
	store => [@ground, qw(codec net store)],
	io => [@ground, qw(codec net store io)],
	(map { $_ => [@second, $_] } qw(parquet avro log)),
	(map { $_ => [@third, $_] } qw(iceberg exec)),
	policy => [@ground, 'policy'],
	scan => [@fourth, 'scan'],
	catalogs => [@third, qw(iceberg catalogs)],
	pg => [@fourth, qw(policy scan catalogs pg)]);

# From below to above; behind them what stands in src/pg itself.
my @pg = qw(server storage convert catalog push compute write commit scan subquery vector change keys apply capture outside gc maintain ddl mirror utility recovery inspect worker);
my @pg_top = qw(src/pg/entry/fdw src/pg/entry/module);
my $kinds = 'src/pg/scan/source/kinds';

# Folders that are divided into rooms, from below to above. A room may use the internal headers of
# those below it.
my %rooms = (
	'src/exec' => [qw(value flat)],
	'src/iceberg' => [qw(spec table plan commit outside)],
	'src/log' => [qw(kafka ledger offload)],
	'src/pg/scan' => [qw(read planner executor follow source)],
	'src/pg/query/vector' => [qw(flow node executor planner)]);

my %rank;
@rank{@pg} = 0 .. $#pg;

sub layer_of
{
	return $_[0] =~ m{^src/([^/]+)/} ? $1 : undef;
}

sub folder_of
{
	return $_[0] =~ s{/[^/]*$}{}r;
}

# The folder of src/pg that a path is in, undef for what stands in src/pg itself.
sub pg_folder
{
	return $_[0] =~ m{^src/pg/([^/]+)/} ? $1 : undef;
}

sub is_layer
{
	return exists $may{ $_[0] };
}

# Is a file of src/pg in a folder that has its place, or one of the few above them?
sub is_placed
{
	my ($file) = @_;
	my $in = pg_folder($file);
	return defined $in ? defined $rank{$in} : scalar grep { $_ eq $file =~ s/\.[cho]$//r } @pg_top;
}

# The divided folder that a path is in, and the rank of its room there.
sub room_of
{
	my ($path) = @_;
	for my $house (keys %rooms)
	{
		my @names = @{ $rooms{$house} };
		return ($house, $_) for grep { index($path, "$house/$names[$_]/") == 0 } 0 .. $#names;
	}
	return ('', 0);
}

# May one file use what another one's folder keeps to itself?
sub shares_internals
{
	my ($from, $to) = @_;
	my ($house, $upper) = room_of($from);
	my ($other, $lower) = room_of($to);
	return $house ne '' && $house eq $other && $lower < $upper;
}

sub why_not_in_pg
{
	my ($from, $to) = @_;
	my ($a, $b) = (pg_folder($from), pg_folder($to));
	return undef unless defined $a && $to =~ m{^src/pg/};
	return 'which stands above it' if !defined $b;
	return "an arrow from pg/$a up to pg/$b" if ($rank{$b} // 0) > ($rank{$a} // 0);
	return "the kind of tables pg/scan/source/$1 is known by more than the table of kinds"
		if $to =~ m{^src/pg/scan/source/([^/]+)/} && $from !~ m{^src/pg/scan/source/\Q$1\E/} && $from !~ /^\Q$kinds\E\.\w$/;
	return undef;
}

# Why one file of src must not need another one; undef where it may.
sub why_not
{
	my ($from, $to) = @_;
	my ($a, $b) = (layer_of($from), layer_of($to));
	return "$a is not above " . ($b // 'it') unless grep { $_ eq ($b // '') } @{ $may{$a} // [] };
	return 'an arrow from ' . join(' up to ', map { folder_of($_) =~ s{^src/}{}r } $from, $to) if shares_internals($to, $from);
	return why_not_in_pg($from, $to);
}

1;
