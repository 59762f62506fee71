# The order of the folders of src: who may need whom. layers.pl looks at what is included, objects.pl
# at what is linked.
package Layers;
use strict;
use warnings;
use Exporter 'import';
our @EXPORT = qw(layer_of folder_of is_layer is_placed why_not shares_internals pg_folder pg_folders pg_may_use);

my @ground = qw(base kernels);
my @second = (@ground, qw(vec json codec net store io));
my @third = (@second, qw(parquet avro log));
my @fourth = (@third, qw(iceberg read));
my %may = (
	base => ['base'],
	kernels => [@ground],
	(map { $_ => [@ground, $_] } qw(vec codec)),
	json => [@ground, qw(vec json)],
	net => [@ground, qw(vec codec net)],
	store => [@ground, qw(codec net store)],
	io => [@ground, qw(codec net store io)],
	(map { $_ => [@second, $_] } qw(parquet avro log)),
	(map { $_ => [@third, $_] } qw(iceberg read)),
	engine => [@third, qw(read engine)],
	'lake/write' => [@fourth, qw(engine lake/write)],
	'lake/policy' => [@ground, 'lake/policy'],
	mirror => [@ground, 'mirror'],
	'lake/inspect' => [@fourth, 'lake/inspect'],
	'read/format' => [@fourth, 'read/format'],
	manifest => [@fourth, qw(read/format manifest)],
	scan => [@fourth, qw(read/format manifest scan)],
	'lake/moved_rows' => [@fourth, qw(read/format manifest scan lake/moved_rows)],
	'lake/maintain' => [@fourth, qw(engine read/format lake/write lake/policy manifest scan lake/maintain)],
	catalogs => [@third, qw(iceberg catalogs)],
	options => [@fourth, qw(manifest scan catalogs options)],
	rest => [qw(base rest)],
	pg => [@fourth, qw(engine read/format lake/write lake/policy mirror lake/inspect manifest scan lake/moved_rows lake/maintain catalogs options pg)]);

# The folders of src/pg from the bottom to the top, each with the folders that it may use.
my @pg = (
	[server => qw()],
	[convert => qw(server)],
	[expr => qw(server convert)],
	[catalog => qw(server)],
	[table => qw(server convert catalog)],
	[scan => qw(server convert expr catalog table)],
	[facade => qw(server catalog scan)],
	[query => qw(server convert expr catalog scan facade)],
	[dml => qw(server convert expr catalog table scan query)],
	[outside => qw(server catalog table scan dml)],
	[maintain => qw(server catalog table scan dml outside)],
	[ddl => qw(server convert catalog table scan dml outside maintain)],
	[ingest => qw(server convert catalog table scan dml maintain ddl)],
	[worker => qw(server catalog table dml outside maintain ingest)],
	[admin => qw(server convert catalog table scan dml outside maintain ddl ingest worker)],
	[rest => qw(server convert catalog table scan dml maintain ddl ingest worker admin)],
	[entry => qw(server catalog table scan facade query dml outside maintain ddl ingest worker admin)]);

# The subfolders of each divided folder of src/pg, from the bottom to the top. "." stands for the folder's own files.
my %subfolders = (
	server => [qw(. storage)],
	expr => [qw(. json push compute)],
	catalog => [qw(rows option changes log tables remote store work . key)],
	table => [qw(owner ledger . commit write)],
	'table/commit' => [qw(. driver)],
	scan => [qw(read follow source)],
	'scan/source' => [qw(. database files kafka kafka_dir lake offload_files pulsar rocketmq)],
	query => [qw(. planner executor subquery vector binding)],
	'query/vector' => [qw(fragment node executor planner)],
	dml => [qw(. change keys constraints apply files load unload)],
	maintain => [qw(gc . optimize)],
	ddl => [qw(options export tables columns . move utility)],
	ingest => [qw(. capture mirror feed job)],
	'ingest/capture' => [qw(. remote)],
	admin => [qw(. dump update recovery inspect calls erase)]);

# The tables of source types and of catalogs name their rows, which lie in subfolders above them.
my $kinds = 'src/pg/scan/source/kinds';
my $catalogs = 'src/pg/table/commit/catalogs';

# Folders that are divided into rooms, from below to above. A room may use the internal headers of
# those below it.
my %rooms = (
	'src/read' => [qw(value flat)],
	'src/iceberg' => [qw(spec table plan commit serve outside)],
	'src/log' => [qw(kafka ledger offload)],
	'src/rest' => [qw(protocol program)],
	'src/pg/scan' => [qw(read follow source)],
	'src/pg/query/vector' => [qw(fragment node executor planner)]);

my %rank = map { $pg[$_][0] => $_ } 0 .. $#pg;

# A layer is a folder of src, or a subfolder that has a row of its own in %may.
sub layer_of
{
	return $1 if $_[0] =~ m{^src/([^/]+/[^/]+)/} && $may{$1};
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

sub pg_folders
{
	return map { $_->[0] } @pg;
}

# The folders of src/pg that a folder may use.
sub pg_may_use
{
	my (undef, @below) = @{ $pg[ $rank{ $_[0] } ] };
	return @below;
}

sub is_layer
{
	return exists $may{ $_[0] };
}

# The folders on the way from src/pg to a file, and "." for the file itself.
sub steps_to
{
	my @steps = split m{/}, $_[0] =~ s{^src/pg/}{}r;
	$steps[-1] = '.';
	return @steps;
}

# The position of a subfolder in the order of its parent; undef if the order lacks it.
sub subfolder_rank
{
	my ($parent, $name) = @_;
	my @names = @{ $subfolders{$parent} // ['.'] };
	my ($found) = grep { $names[$_] eq $name } 0 .. $#names;
	return $found;
}

# Is a file of src/pg in a folder that has its place in the order, at every level?
sub is_placed
{
	my @steps = steps_to($_[0]);
	return defined $rank{ $steps[0] } && !grep { !defined subfolder_rank(join('/', @steps[ 0 .. $_ - 1 ]), $steps[$_]) } 1 .. $#steps;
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

# Why a file must not need another one of the same folder of src/pg.
sub why_not_in_folder
{
	my ($from, $to) = @_;
	my @a = steps_to($from);
	my @b = steps_to($to);
	my @same;
	push @same, shift @a and shift @b while @a && $a[0] eq $b[0];
	return undef if !@a || $from =~ /^(?:\Q$kinds\E|\Q$catalogs\E)\.\w$/;
	my $parent = join '/', @same;
	my ($low, $high) = map { subfolder_rank($parent, $_) // 0 } $a[0], $b[0];
	return $low < $high ? 'an arrow from ' . join(' up to ', map { "pg/$parent/$_" =~ s{/\.$}{}r } $a[0], $b[0]) : undef;
}

sub why_not_in_pg
{
	my ($from, $to) = @_;
	my ($a, $b) = (pg_folder($from), pg_folder($to));
	return undef unless defined $a && defined $rank{$a} && $to =~ m{^src/pg/};
	return 'which is in no folder of src/pg' if !defined $b || !defined $rank{$b};
	return "an arrow from pg/$a up to pg/$b" if $rank{$b} > $rank{$a};
	return "the kind of tables pg/scan/source/$1 is known by more than the table of kinds"
		if $to =~ m{^src/pg/scan/source/([^/]+)/} && $from !~ m{^src/pg/scan/source/\Q$1\E/} && $from !~ /^\Q$kinds\E\.\w$/;
	return why_not_in_folder($from, $to) if $a eq $b;
	return (grep { $_ eq $b } pg_may_use($a)) ? undef : "pg/$b is not among the folders that pg/$a may use";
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
