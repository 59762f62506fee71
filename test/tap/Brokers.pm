# Real brokers of Kafka, from the jars in BIFANG_KAFKA_JARS. Number 1 is the controller too, so that the others may stop.
# Each listens as PLAIN, as LOGIN (SASL over TLS) and as CERT (TLS with a client certificate).
package Brokers;
use strict;
use warnings;
use Exporter 'import';
use IO::Socket::INET;
use POSIX ();
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;

our @EXPORT = qw(make_brokers start_broker stop_broker run_tool address brokers_dir eventually);

my $dir;
my (%port, %pid);
my @java = (qw(java -Xmx512m -XX:+UseSerialGC -XX:-UsePerfData -cp), "$ENV{BIFANG_KAFKA_JARS}/*");

sub brokers_dir { return $dir; }
sub address { return "127.0.0.1:$port{ $_[1] // 1 }{ $_[0] }"; }

sub eventually
{
	my ($what, $holds) = @_;

	for (my $end = time + $PostgreSQL::Test::Utils::timeout_default; !$holds->(); select undef, undef, undef, 0.5)
	{
		die "never: $what" if time > $end;
	}
	return;
}

sub certificates
{
	my @new = (qw(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -days 2));
	my @signed = ('-CA', "$dir/ca.crt", '-CAkey', "$dir/ca.key", '-addext', 'basicConstraints=CA:FALSE');
	my $files = sub { return ('-subj', "/CN=$_[0]", '-keyout', "$dir/$_[0].key", '-out', "$dir/$_[0].crt"); };

	system_or_bail(@new, $files->($_), '-nodes') for qw(ca other);
	system_or_bail(@new, $files->('broker'), @signed, '-nodes', '-addext', 'subjectAltName=IP:127.0.0.1');
	system_or_bail(@new, $files->('client'), @signed, '-passout', 'pass:key-secret');
	system_or_bail(qw(openssl pkcs12 -export -passout pass:store -in), "$dir/broker.crt", '-inkey', "$dir/broker.key", '-out', "$dir/broker.p12");
	return;
}

# Users alice and client may do all, user bob nothing.
sub configure
{
	my ($id, @properties) = @_;
	my @listeners = map { "$_://" . address($_, $id) } qw(PLAIN LOGIN CERT);
	my $controller = address('CONTROLLER');

	append_to_file("$dir/$id.properties", join "\n", "node.id=$id", "log.dirs=$dir/$id",
		'process.roles=broker' . ($id == 1 ? ',controller' : ''),
		'listeners=' . join(',', @listeners, $id == 1 ? "CONTROLLER://$controller" : ()),
		'advertised.listeners=' . join(',', @listeners),
		"controller.quorum.voters=1\@$controller", "ssl.keystore.location=$dir/broker.p12", "ssl.truststore.location=$dir/ca.crt",
		'listener.name.login.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required '
			. 'user_alice="alice-secret" user_bob="bob-secret";',
		'listener.name.login.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;',
		'listener.security.protocol.map=PLAIN:PLAINTEXT,LOGIN:SASL_SSL,CERT:SSL,CONTROLLER:PLAINTEXT',
		'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512',
		qw(controller.listener.names=CONTROLLER inter.broker.listener.name=PLAIN ssl.keystore.type=PKCS12 ssl.keystore.password=store
			ssl.truststore.type=PEM listener.name.cert.ssl.client.auth=required
			authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer super.users=User:ANONYMOUS;User:alice;User:CN=client
			transaction.state.log.replication.factor=1 transaction.state.log.min.isr=1 transaction.state.log.num.partitions=1
			offsets.topic.replication.factor=1 offsets.topic.num.partitions=1
			log.retention.ms=-1 log.cleaner.backoff.ms=500 log.cleaner.dedupe.buffer.size=8000000 broker.session.timeout.ms=60000
			initial.broker.registration.timeout.ms=600000 auto.leader.rebalance.enable=false num.network.threads=1 num.io.threads=2), @properties, '');
	return;
}

sub launch
{
	my ($id) = @_;

	return if $pid{$id} = fork // die $!;
	my $log = POSIX::open("$dir/$id.log", POSIX::O_WRONLY | POSIX::O_CREAT | POSIX::O_APPEND, 0644);
	POSIX::dup2($log, $_) for 1, 2;
	exec 'setpriv', '--pdeathsig', 'KILL', @java, '-XX:TieredStopAtLevel=1', 'kafka.Kafka', "$dir/$id.properties" or POSIX::_exit(1);
}

sub await_broker
{
	my ($id) = @_;

	return eventually("broker $id listens", sub {
		die "broker $id has ended: " . slurp_file("$dir/$id.log") if waitpid($pid{$id}, POSIX::WNOHANG) > 0;
		IO::Socket::INET->new(address('PLAIN', $id));
	});
}

# A broker that was killed refuses connections until the controller has given up its former session, which takes a minute.
sub start_broker { my ($id) = @_; launch($id); return await_broker($id); }

sub run_tool { my ($class, @arguments) = @_; return system_or_bail(@java, $class, '--bootstrap-server', address('PLAIN'), @arguments); }

sub stop_broker
{
	my ($id, $signal) = @_;

	kill $signal, $pid{$id};
	waitpid delete $pid{$id}, 0;
	return;
}

# Starts so many, with further properties, and waits until they listen.
sub make_brokers
{
	my ($n, @properties) = @_;
	my @ids = 1 .. $n;

	$dir = PostgreSQL::Test::Utils::tempdir();
	certificates();
	for my $id (@ids)
	{
		$port{$id}{$_} = PostgreSQL::Test::Cluster::get_free_port() for qw(PLAIN LOGIN CERT CONTROLLER);
		configure($id, @properties);
		if ($id == 1)
		{
			system_or_bail(@java, qw(kafka.tools.StorageTool format -t 5L6g3nShT-eMCtK--X86sw -c), "$dir/1.properties",
				'--add-scram', 'SCRAM-SHA-512=[name=alice,password=alice-secret]');
		}
		else
		{
			mkdir "$dir/$id";
			append_to_file("$dir/$id/meta.properties", "version=1\nnode.id=$id\ncluster.id=5L6g3nShT-eMCtK--X86sw\n");
		}
		launch($id);
	}
	await_broker($_) for @ids;
	return;
}

END
{
	local $?;
	stop_broker($_, 'KILL') for keys %pid;
}

1;
