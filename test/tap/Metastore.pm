# A Hive Metastore as a scripted peer (Scripted.pm), with locks.
#
# Faults: "lose" and "drop" close the connection before and after the call is applied; "garbage" answers with other bytes.
# Modes: busy (somebody else holds every table's lock), old (the expected parameter is ignored), sasl.
package Metastore;
use strict;
use warnings;
use parent 'Scripted';

# A value is [type, content]. Structs are hashes by field id, and lists and maps are [types, items...].
my %sizes = (2 => 'c', 3 => 'c', 6 => 's>', 8 => 'l>', 10 => 'q>');
my (%databases, %tables, @locks);
my $n_locks = 0;

sub new { return $_[0]->start(\&serve); }
sub uri { return "thrift://127.0.0.1:$_[0]{port}"; }

sub take
{
	my ($in, $n) = @_;
	read($in, my $bytes, $n) == $n or die "closed\n";
	return $bytes;
}

sub decode
{
	my ($in, $type) = @_;
	my %fields;

	return [ $type, unpack $sizes{$type}, take($in, length pack $sizes{$type}, 0) ] if $sizes{$type};
	return [ 11, take($in, unpack 'N', take($in, 4)) ] if $type == 11;
	if ($type != 12)
	{
		my @types = unpack 'C*', take($in, $type == 13 ? 2 : 1);
		my $n = unpack 'N', take($in, 4);

		return [ $type, [ \@types, map { decode($in, $_) } (@types) x $n ] ];
	}
	while (my $inner = ord take($in, 1))
	{
		my $id = unpack 'n', take($in, 2);

		$fields{$id} = decode($in, $inner);
	}
	return [ 12, \%fields ];
}

sub encode
{
	my ($type, $v) = @{ $_[0] };

	return pack $sizes{$type}, $v if $sizes{$type};
	return pack 'N/a*', $v if $type == 11;
	return join('', map { pack('Cn', $v->{$_}[0], $_) . encode($v->{$_}) } sort { $a <=> $b } keys %$v) . "\0" if $type == 12;
	my ($types, @items) = @$v;
	return pack('C*', @$types) . pack('N', @items / @$types) . join '', map { encode($_) } @items;
}

sub texts { return map { $_->[1] } @{ $_[0][1] }[ 1 .. $#{ $_[0][1] } ]; }
sub exception { return { $_[0] => [ 12, { 1 => [ 11, $_[1] ] } ] }; }
sub key { return lc join '.', map { $_->[1] } @_; }

sub lock_state
{
	my ($self, $id) = @_;
	return { 0 => [ 12, { 1 => [ 10, $id ], 2 => [ 8, $locks[0]{1}[1] == $id && !$self->has('busy') ? 1 : 2 ] } ] };
}

# Field 99 stands for those that a client does not know.
sub alter
{
	my ($self, $args) = @_;
	my $key = key(@$args{ 1, 2 });
	my %context = texts($args->{4}[1]{1});
	my %now = texts($tables{$key}[1]{9});

	return exception(1, 'a field was lost') if !$args->{3}[1]{99};
	return exception(2, 'The table has been modified.') if !$self->has('old') && $context{expected_parameter_value} ne $now{ $context{expected_parameter_key} };
	delete $tables{$key};
	$tables{ key(@{ $args->{3}[1] }{ 2, 1 }) } = $args->{3};
	return {};
}

my %methods = (
	get_database => sub { $databases{ key($_[1]{1}) } ? { 0 => $databases{ key($_[1]{1}) } } : exception(1, 'no such database') },
	create_database => sub {
		$databases{ key($_[1]{1}[1]{1}) } = $_[1]{1};
		$tables{ key($_[1]{1}[1]{1}, [ 11, 'plain_hive' ]) } = [ 12, { 9 => [ 13, [ [ 11, 11 ] ] ] } ];
		return {};
	},
	get_all_tables => sub { my $db = key($_[1]{1}); return { 0 => [ 15, [ [11], map { [ 11, $_ ] } map { /^\Q$db\E\.(.*)/ } sort keys %tables ] ] } },
	get_table_req => sub { my $t = $tables{ key(@{ $_[1]{1}[1] }{ 1, 2 }) }; return $t ? { 0 => [ 12, { 1 => $t } ] } : exception(2, 'no such table') },
	create_table => sub {
		my $key = key(@{ $_[1]{1}[1] }{ 2, 1 });

		return exception(1, 'exists') if $tables{$key};
		$tables{$key} = [ 12, { %{ $_[1]{1}[1] }, 99 => [ 15, [ [12], [ 12, { 1 => [ 6, 7 ] } ] ] ] } ];
		return {};
	},
	drop_table => sub { delete $tables{ key(@{ $_[1] }{ 1, 2 }) } ? {} : exception(1, 'no such table') },
	alter_table_with_environment_context => \&alter,
	lock => sub { push @locks, { 1 => [ 10, ++$n_locks ], 13 => $_[1]{1}[1]{5} }; return $_[0]->lock_state($n_locks) },
	check_lock => sub { $_[0]->lock_state($_[1]{1}[1]{1}[1]) },
	show_locks => sub { +{ 0 => [ 12, { 1 => [ 15, [ [12], map { [ 12, $_ ] } @locks ] ] } ] } },
	heartbeat => sub { $locks[0]{1}[1] == $_[1]{1}[1]{1}[1] ? {} : exception(1, 'no such lock') },
	unlock => sub { my $id = $_[1]{1}[1]{1}[1]; @locks = grep { $_->{1}[1] != $id } @locks; return {} });

sub serve
{
	my ($self, $client) = @_;

	while (read $client, my $version, 4)
	{
		my $name = decode($client, 11)->[1];
		my $sequence = take($client, 4);
		my $args = decode($client, 12)->[1];
		my $fault = $self->arrives($name);

		return print $client pack 'CN/a*', 4, 'Invalid status -128' if $self->has('sasl');
		return print $client "\x80\x01\0\x02", pack('N/a*', $name), $sequence, "\x0f\0\0\x0c\x7f\xff\xff\xff\x63\0\0" if $fault eq 'garbage';
		return if $fault eq 'lose';
		my $result = $methods{$name}->($self, $args);
		return if $fault eq 'drop';
		print $client "\x80\x01\0\x02", pack('N/a*', $name), $sequence, encode([ 12, $result ]);
	}
	return;
}

1;
