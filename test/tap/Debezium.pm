# Debezium's embedded engine (test/changes/DebeziumEvents.java), which writes its records into a file.
package Debezium;
use strict;
use warnings;
use Exporter 'import';
use IPC::Run;
use Time::HiRes qw(sleep);
use PostgreSQL::Test::Utils;
use Test::More;

our @EXPORT_OK = qw(start_engine await_engine engine_records stop_engine);

sub start_engine
{
	my ($source, $port, $name, @settings) = @_;
	my $classes = $ENV{BIFANG_DEBEZIUM};
	my $engine = { name => $name, file => PostgreSQL::Test::Utils::tempdir() . "/$name", input => q{} };

	$engine->{run} = IPC::Run::start([ qw(nice java -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp), "$classes:$classes/*", 'DebeziumEvents', $source, $port,
		$name, $engine->{file}, @settings ], \$engine->{input}, '&>', "$engine->{file}.log");
	return $engine;
}

# Returns when the engine has written a record with that text.
sub await_engine
{
	my ($engine, $text) = @_;

	while (system('grep', '-qs', $text, $engine->{file}) != 0)
	{
		BAIL_OUT('Debezium has ended: ' . slurp_file("$engine->{file}.log")) if !$engine->{run}->pumpable;
		$engine->{run}->pump_nb;
		sleep 0.1;
	}
	return;
}

# The table's records so far, as lines of COPY with key, value and headers.
sub engine_records
{
	my ($engine, $table) = @_;

	return map { /^$engine->{name}\.public\.$table\t(.*\n)/ ? $1 : () } split /^/m, slurp_file($engine->{file});
}

sub stop_engine { my ($engine) = @_; return $engine->{run}->finish; }

1;
