# An Iceberg REST catalog as a scripted peer (Scripted.pm). It keeps metadata in memory, and checks requirements and
# sequence numbers as Iceberg's own server does.
#
# Faults: "refuse N" and "bare N" answer with that status, the second without a body; "apply N" does so after applying
# the request; "lose" and "drop" close the connection before and after applying it; "hang" and "apply hang" never
# answer; "delay" closes the connection, and applies the request when the next commit arrives; "late" answers a load as a
# read replica does that lacks the last change; "answer N TEXT" has that body, and "throttle N SECONDS" a Retry-After.
#
# Modes: down, oauth, brief (tokens of a second), revoke (the next token in use is refused), etag, 400 (for conflicts),
# 200 (for 204), snapshots (a commit may add several), sigv4, server-planning, and read-only (endpoints say so).
# With row-filter, column-mask or unrestricted, a load has read-restrictions.
# A new table's field ids are chosen depth-first or backwards. With logs, metadata has a metadata-log. With table-token, a
# commit needs the token of the table's config. With pairs, a page of a list has two tables. With role, only
# the keys of the scripted store's role may sign. With no-role those keys are refused, and with narrow-role they get only
# the configuration.
#
# The name of a service in RestProfiles.pm is a mode too, which brings that service's rules.
package RestCatalog;
use strict;
use warnings;
use parent 'Scripted';
use HTTP::Tiny;
use JSON::PP;
use Time::HiRes qw(time);
use RestProfiles qw(quirk_of);

my $json = JSON::PP->new->utf8->canonical;
my %prefixes = ('arn:aws:s3tables:r:1:bucket/b' => 'arn%3Aaws%3As3tables%3Ar%3A1%3Abucket%2Fb', glue => 'catalogs/1/b', nessie => 'main%7Cw');
my (%namespaces, %tables, %replica, %lags, @delayed, @hanging, %tokens);
my $count = 0;

my %restrictions = (
	'row-filter' => { 'required-row-filter' => { type => 'eq', left => { type => 'reference', id => 1 }, right => 2 } },
	'column-mask' => { 'required-column-projections' => [ { 'field-id' => 1, action => 'show-last-4' } ] },
	unrestricted => { 'required-column-projections' => [], 'required-row-filter' => undef });

# `extra` gets the peer, the request and the table, and returns more members for an answer that loads it. Without a table,
# it answers a request to sign. The peer's file "configuration" replaces members of the catalog's configuration.
sub new
{
	my ($class, $warehouse, $extra) = @_;
	return $class->start(sub { @{ $_[0] }{qw(warehouse extra)} = ($warehouse, $extra); return serve(@_); });
}

sub url { return "http://127.0.0.1:$_[0]{port}"; }

# ---- profiles ----

# A peer with the service's rules and its access: paths, login, and tables in the scripted store at that URL.
sub of_service
{
	my ($class, $service, $store) = @_;
	return $class->start(sub { @{ $_[0] }{qw(service store extra)} = ($service, $store, \&give_access); return serve(@_); });
}

sub access { return quirk_of($_[0]{service} // '', $_[1]); }

sub rule
{
	my ($self, $name) = @_;
	my ($value) = grep { defined } map { quirk_of($_, $name) } $self->{service} // (), $self->lines('modes');

	return $value // $self->has($name);
}

sub refuse_by_rule
{
	my ($self, $what) = @_;
	my $refusal = $self->rule("refuse_$what");

	return $refusal && refuse(@$refusal);
}

# The scripted store takes the token "gcs-token" in place of a signature too.
sub give_access
{
	my ($self, $r, $table) = @_;
	my $gives = $r->{headers}{'x-iceberg-access-delegation'} && $self->access('gives') || '';
	my $region = $self->access('region');

	refuse(400, 'Region does not match') if !$table && $region && $r->{json}{region} ne $region;
	return (uri => $r->{json}{uri}, headers => { Authorization => ['Bearer gcs-token'] }) if !$table;
	return (config => { 's3.remote-signing-enabled' => 'true', 's3.signer.endpoint' => 'v1/aws/s3/sign', $region ? ('client.region' => $region) : () })
		if $gives eq 'signatures';
	return (config => { 'gcs.oauth2.token' => 'gcs-token' }) if $gives eq 'token';
	return if $gives ne 'keys';
	my $keys = $json->decode(HTTP::Tiny->new(proxy => undef, http_proxy => undef, https_proxy => undef)
			->get("$self->{store}/container", { headers => { authorization => 'pod-token' } })->{content});
	my $config = { 's3.access-key-id' => $keys->{AccessKeyId}, 's3.secret-access-key' => $keys->{SecretAccessKey}, 's3.session-token' => $keys->{Token} };
	my $prefix = $table->{metadata}{properties}{'write.data.path'};
	return $prefix ? ('storage-credentials' => [ { prefix => $prefix, config => $config } ]) : (config => $config);
}

# ---- tables ----

# As another engine.
sub call
{
	my ($self, $method, $path, $body) = @_;
	my $answer = HTTP::Tiny->new(proxy => undef, http_proxy => undef, https_proxy => undef)
		->request($method, $self->url . "/v1/$path", { headers => { 'x-other' => 1 }, $body ? (content => $json->encode($body)) : () });

	die "$method $path: $answer->{status} $answer->{content}" if !$answer->{success};
	return $answer->{content} ? $json->decode($answer->{content}) : {};
}

sub metadata { return $_[0]->call(GET => "namespaces/public/tables/$_[1]")->{metadata}; }
sub update { return $_[0]->call(POST => "namespaces/public/tables/$_[1]", { updates => [ @_[ 2 .. $#_ ] ] }); }

sub refuse { die [ $_[0], { error => { message => $_[1], code => $_[0] } } ]; }    ## no critic (RequireCarping)
sub unescape { my $text = $_[0] =~ s/%(..)/chr hex $1/ger; utf8::decode($text); return $text; }
sub copy { return $json->decode($json->encode($_[0])); }

my %asserted = ('current-schema-id' => 'current-schema-id', 'last-assigned-field-id' => 'last-column-id', 'default-spec-id' => 'default-spec-id',
	'last-assigned-partition-id' => 'last-partition-id', 'default-sort-order-id' => 'default-sort-order-id');

sub holds
{
	my ($m, $r) = @_;
	my $what = $r->{type} =~ s/^assert-//r;

	return $r->{uuid} eq $m->{'table-uuid'} if $what eq 'table-uuid';
	return ($r->{'snapshot-id'} // 0) == (($m->{refs}{ $r->{ref} } // {})->{'snapshot-id'} // 0) if $what eq 'ref-snapshot-id';
	return $r->{$what} == $m->{ $asserted{$what} // refuse(400, "unknown requirement $what") };
}

sub raise_to
{
	my ($m, $key, @values) = @_;
	for (grep { defined } @values) { $m->{$key} = $_ if $_ > ($m->{$key} // 0); }
	return;
}

sub add_snapshot
{
	my ($self, $m, $s) = @_;

	refuse(400, 'snapshot exists') if grep { $_->{'snapshot-id'} == $s->{'snapshot-id'} } @{ $m->{snapshots} };
	refuse(400, 'stale sequence number') if $m->{'format-version'} > 1 && $s->{'sequence-number'} <= $m->{'last-sequence-number'};
	refuse(400, 'stale row id') if $m->{'format-version'} > 2 && $s->{'first-row-id'} < $m->{'next-row-id'};
	$self->refuse_by_rule('position_deletes') if $s->{summary}{'added-position-delete-files'};
	push @{ $m->{snapshots} }, $s;
	raise_to($m, 'last-sequence-number', $s->{'sequence-number'});
	raise_to($m, 'next-row-id', $s->{'first-row-id'} + $s->{'added-rows'}) if $m->{'format-version'} > 2;
	return;
}

sub set_ref
{
	my ($self, $m, $u) = @_;

	$self->refuse_by_rule('branches') if $u->{'ref-name'} ne 'main';
	$m->{refs}{ $u->{'ref-name'} } = { type => $u->{type}, 'snapshot-id' => $u->{'snapshot-id'} };
	return if $u->{'ref-name'} ne 'main';
	$m->{'current-snapshot-id'} = $u->{'snapshot-id'};
	push @{ $m->{'snapshot-log'} }, { 'snapshot-id' => $u->{'snapshot-id'}, 'timestamp-ms' => int(time * 1000) };
	return;
}

sub remove_ref
{
	my (undef, $m, $u) = @_;

	delete $m->{refs}{ $u->{'ref-name'} };
	$m->{'current-snapshot-id'} = -1 if $u->{'ref-name'} eq 'main';
	return;
}

sub keep_snapshots
{
	my ($m, $keeps) = @_;
	$m->{$_} = [ grep { $keeps->($_->{'snapshot-id'}) } @{ $m->{$_} } ] for qw(snapshots snapshot-log);
	return;
}

sub current
{
	my ($m, $list, $key, $id) = @_;
	return $id == -1 ? $m->{$list}[-1]{$key} : $id;
}

my %actions = (
	'add-snapshot' => sub { add_snapshot(@_[ 0, 1 ], $_[2]{snapshot}) },
	'set-snapshot-ref' => \&set_ref,
	'remove-snapshot-ref' => \&remove_ref,
	'remove-snapshots' => sub { my $id = $_[2]{'snapshot-ids'}[0]; keep_snapshots($_[1], sub { $_[0] != $id }) },
	'set-properties' => sub { %{ $_[1]{properties} } = (%{ $_[1]{properties} }, %{ $_[2]{updates} }) },
	'remove-properties' => sub { delete @{ $_[1]{properties} }{ @{ $_[2]{removals} } } },
	'upgrade-format-version' => sub { @{ $_[1] }{qw(format-version next-row-id)} = ($_[2]{'format-version'}, 0) },
	'add-schema' => sub { push @{ $_[1]{schemas} }, $_[2]{schema}; raise_to($_[1], 'last-column-id', $_[2]{'last-column-id'}) },
	'add-spec' => sub { push @{ $_[1]{'partition-specs'} }, $_[2]{spec}; raise_to($_[1], 'last-partition-id', map { $_->{'field-id'} } @{ $_[2]{spec}{fields} }) },
	'remove-partition-specs' => sub { my $id = $_[2]{'spec-ids'}[0]; @{ $_[1]{'partition-specs'} } = grep { $_->{'spec-id'} != $id } @{ $_[1]{'partition-specs'} } },
	'remove-schemas' => sub { my $id = $_[2]{'schema-ids'}[0]; @{ $_[1]{schemas} } = grep { $_->{'schema-id'} != $id } @{ $_[1]{schemas} } },
	'add-sort-order' => sub { push @{ $_[1]{'sort-orders'} }, $_[2]{'sort-order'} },
	'set-current-schema' => sub { $_[1]{'current-schema-id'} = current($_[1], 'schemas', 'schema-id', $_[2]{'schema-id'}) },
	'set-default-spec' => sub { $_[1]{'default-spec-id'} = current($_[1], 'partition-specs', 'spec-id', $_[2]{'spec-id'}) },
	'set-default-sort-order' => sub { $_[1]{'default-sort-order-id'} = current($_[1], 'sort-orders', 'order-id', $_[2]{'sort-order-id'}) });

sub store
{
	my ($self, $key, $m) = @_;

	$m->{'last-updated-ms'} = int(time * 1000);
	if ($self->rule('one_snapshot'))
	{
		keep_snapshots($m, sub { $_[0] == $m->{'current-snapshot-id'} });
		delete $_->{'parent-snapshot-id'} for @{ $m->{snapshots} };
		$m->{properties}{'gc.enabled'} = 'false';
	}
	$replica{$key} = $tables{$key};
	$lags{$key} = $tables{$key} && $self->rule('replica');
	push @{ $m->{'metadata-log'} }, { 'metadata-file' => $tables{$key}{'metadata-location'}, 'timestamp-ms' => $tables{$key}{metadata}{'last-updated-ms'} }
		if $tables{$key} && $self->has('logs');
	return $tables{$key} = { metadata => $m, 'metadata-location' => "$m->{location}/metadata/" . ++$count . '.metadata.json' };
}

sub commit
{
	my ($self, $key, $body) = @_;
	my $m = copy($tables{$key}{metadata});

	holds($m, $_) or refuse($self->has('400') ? 400 : 409, "Requirement failed: $_->{type}") for @{ $body->{requirements} };
	refuse(400, 'Adding multiple snapshots is not supported')
		if !$self->has('snapshots') && 1 < grep { $_->{action} eq 'add-snapshot' } @{ $body->{updates} };
	($actions{ $_->{action} } // refuse(400, "unknown action $_->{action}"))->($self, $m, $_) for @{ $body->{updates} };
	return $self->store($key, $m);
}

# References to the field ids of a type, depth first.
sub ids_in
{
	my ($type) = @_;

	return if !ref $type;
	return map { (\$_->{id}, ids_in($_->{type})) } @{ $type->{fields} } if $type->{type} eq 'struct';
	return map { (\$type->{"$_-id"}, ids_in($type->{$_})) } $type->{type} eq 'list' ? 'element' : qw(key value);
}

sub renumber
{
	my ($self, $body) = @_;
	my @ids = ids_in($body->{schema});
	my ($n, %new) = (0);

	$$_ = $new{"$$_"} = ++$n for $self->has('backwards') ? reverse @ids : @ids;
	$_ = $new{"$_"} for @{ $body->{schema}{'identifier-field-ids'} // [] };
	$_->{'source-id'} = $new{"$_->{'source-id'}"} for @{ ($body->{'partition-spec'} // {})->{fields} // [] };
	return;
}

sub key_of
{
	my ($self, @names) = @_;
	return join '/', map { $self->rule('folds_case') ? lc : $_ } @names;
}

sub new_location
{
	my ($self) = @_;

	$self->refuse_by_rule('no_location');
	return $self->{service} ? sprintf($self->access('place'), $count) : "$self->{warehouse}/$count" =~ s{^/}{file:/}rx;
}

sub create
{
	my ($self, $ns, $body) = @_;
	$self->renumber($body) if $self->rule('depth-first') || $self->has('backwards');
	my $key = $self->key_of($ns, $body->{name});
	my $spec = $body->{'partition-spec'} // { 'spec-id' => 0, fields => [] };
	my %m = ('format-version' => 0 + (delete $body->{properties}{'format-version'} // 2), 'table-uuid' => sprintf('00000000-0000-4000-8000-%012d', ++$count),
		location => $body->{location} // $self->new_location, 'last-sequence-number' => 0, 'last-partition-id' => 999,
		schemas => [ $body->{schema} ], 'current-schema-id' => 0, 'partition-specs' => [$spec], 'default-spec-id' => 0,
		'sort-orders' => [ { 'order-id' => 0, fields => [] } ], 'default-sort-order-id' => 0, properties => $body->{properties} // {},
		'current-snapshot-id' => -1, refs => {}, snapshots => [], 'snapshot-log' => []);
	$m{'next-row-id'} = 0 if $m{'format-version'} > 2;

	refuse(409, 'Table already exists') if $tables{$key};
	$m{properties}{'write.data.path'} = sprintf $self->access('data_path'), $count if $self->access('data_path') && !$body->{location};
	$self->refuse_by_rule('identifiers') if @{ $body->{schema}{'identifier-field-ids'} // [] };
	refuse(400, 'Stage-create is not supported') if $body->{'stage-create'};
	raise_to(\%m, 'last-column-id', map { 0 + $_ } $json->encode($body->{schema}) =~ /id":(\d+)/g);
	raise_to(\%m, 'last-partition-id', map { $_->{'field-id'} } @{ $spec->{fields} });
	return $self->store($key, \%m);
}

sub list
{
	my ($self, $ns, $query) = @_;
	my $size = $self->has('pairs') ? 2 : 100;
	my ($first) = $query =~ /pageToken=a%2F%2B(\d+)/;
	my @names = map { m{^\Q$ns\E/(.*)}s } sort keys %tables;

	$first //= 0;
	return { identifiers => [ map { { name => $_ } } grep { defined } @names[ $first .. $first + $size - 1 ] ],
		$self->rule('page_token') || 'next-page-token' => $first + $size < @names ? 'a/+' . ($first + $size) : undef };
}

sub as_loaded
{
	my ($self, $table) = @_;
	my $shown = $self->rule('empty_schema') ? copy($table) : {%$table};

	unshift @{ $shown->{metadata}{schemas} }, { type => 'struct', 'schema-id' => 99, fields => [] } if $self->rule('empty_schema');
	$shown->{config} = { token => "of-$table->{metadata}{'table-uuid'}" } if $self->has('table-token');
	return %$shown;
}

sub on_table
{
	my ($self, $r, $key, $rest) = @_;
	my $late = $r->{late} || ($r->{method} eq 'GET' && !$r->{headers}{'x-other'} && delete $lags{$key});
	my $table = ($late ? $replica{$key} : $tables{$key}) // refuse(404, 'Table does not exist');

	if ($r->{method} eq 'DELETE')
	{
		$self->refuse_by_rule($r->{query} eq 'purgeRequested=true' ? 'purge' : 'plain_drop');
		$replica{$key} = delete $tables{$key};
		return [ $self->has('200') ? 200 : 204 ];
	}
	refuse(403, 'A commit needs the token of its table')
		if $r->{method} eq 'POST' && $self->has('table-token') && ($r->{headers}{authorization} // '') ne "Bearer of-$table->{metadata}{'table-uuid'}";
	return [ 200, $self->commit($key, $r->{json}) ] if $r->{method} eq 'POST' && !$rest;
	my $etag = '"' . ($table->{'metadata-location'} =~ s/.*\///r) . '"';
	return [304] if $self->has('etag') && !$rest && ($r->{headers}{'if-none-match'} // '') eq $etag;
	return [ 200, { $rest ? () : $self->as_loaded($table), $self->has('server-planning') ? (config => { 'scan-planning-mode' => 'server' }) : (),
		(map { ('read-restrictions' => $restrictions{$_}) } grep { $self->has($_) } keys %restrictions),
		$self->{extra} ? $self->{extra}->($self, $r, $table) : () }, $self->has('etag') ? "ETag: $etag\r\n" : '' ];
}

sub rename_table
{
	my ($self, $body) = @_;
	my ($from, $to) = map { $self->key_of(join("\x1f", @{ $_->{namespace} }), $_->{name}) } @$body{qw(source destination)};

	$self->refuse_by_rule('rename');
	refuse(409, 'Table already exists') if $tables{$to};
	$tables{$to} = $replica{$from} = delete $tables{$from} // refuse(404, 'Table does not exist');
	delete $replica{$to};
	return [ $self->has('200') ? 200 : 204 ];
}

# ---- requests ----

sub authenticate
{
	my ($self, $r) = @_;
	my $login = $r->{headers}{authorization} // '';

	return if $r->{headers}{'x-other'};
	refuse(403, 'Missing signature') if $self->has('sigv4') && $login !~ m{^AWS4-HMAC-SHA256 Credential=AK/\d+/eu-north-1/s3tables/aws4_request};
	refuse(403, 'Missing signature') if $self->access('sigv4') && $login !~ m{^AWS4-HMAC-SHA256 Credential=[^/]+/\d+/us-east-1/${\ $self->access('sigv4') }/};
	refuse(401, 'Invalid token') if $self->access('bearer') && index($login, 'Bearer ' . $self->access('bearer')) != 0;
	refuse(403, 'Only the role has rights') if $self->has('role') && $login !~ /Credential=role-/;
	refuse(403, 'The role has no rights') if $login =~ /Credential=role-/ && ($self->has('no-role') || $self->has('narrow-role') && $r->{path} !~ m{/config});
	return if $self->has('table-token') && $login =~ /^Bearer of-/;
	return if !($self->has('oauth') || $self->access('oauth')) || $login eq 'Bearer fixed';
	delete $tokens{$login} if $self->has('revoke') && $tokens{$login} && !$self->{revoked}++;
	refuse(419, "$login has expired") if !$tokens{$login};
	return;
}

sub grant_token
{
	my ($self, $r, $scope) = @_;
	my %form = map { unescape($_) } map { split /=/, $_, 2 } split /&/, $r->{body};

	return [ 401, { error => 'invalid_client', error_description => $r->{body} } ]
		if join(' ', map { "$_=$form{$_}" } sort keys %form) ne "client_id=me client_secret=s&cret grant_type=client_credentials scope=$scope";
	$tokens{ 'Bearer token' . ++$count } = 1;
	return [ 200, { access_token => "token$count", expires_in => $self->has('brief') ? 1 : 3600 } ];
}

sub configuration
{
	my ($self, $r) = @_;
	my $warehouse = unescape($r->{query} =~ s/^warehouse=//r);
	my %known = $self->{service} ? @{ $self->access('prefix') } : %prefixes;
	my $endpoints = $self->has('read-only') ? [ grep { /^GET/ } @{ quirk_of(onelake => 'endpoints') } ] : $self->access('endpoints');

	refuse(404, 'Warehouse does not exist') if $self->{service} && !$known{$warehouse};
	my $more = -e "$self->{dir}/configuration" ? $json->decode(($self->lines('configuration'))[0]) : {};
	return [ 200, { defaults => {}, overrides => { prefix => $known{$warehouse} }, $endpoints ? (endpoints => $endpoints) : (), %$more } ];
}

sub create_namespace
{
	my ($self, $body) = @_;
	my $ns = join "\x1f", @{ $body->{namespace} };

	$self->refuse_by_rule('capitals') if $ns ne lc $ns;
	return [ 200, $namespaces{ $self->key_of($ns) } = {} ];
}

# `path` is what follows the prefix.
sub on_path
{
	my ($self, $r, $path) = @_;
	my (undef, $ns, $tables, $name, $rest) = map { unescape($_) } split m{/}, $path;

	$self->refuse_by_rule('writes') if $r->{method} ne 'GET' && !$r->{headers}{'x-other'};
	return $self->rename_table($r->{json}) if $path eq 'tables/rename';
	return [ 200, { namespaces => [ map { [ split /\x1f/ ] } sort keys %namespaces ] } ] if "$r->{method} $path" eq 'GET namespaces';
	return $self->create_namespace($r->{json}) if $path eq 'namespaces';
	$ns = $self->key_of($ns);
	refuse(404, 'Namespace does not exist') if !$namespaces{$ns};
	return $self->on_table($r, $self->key_of($ns, $name), $rest) if defined $name;
	return [ 200, !$tables ? {} : $r->{method} eq 'POST' ? { $self->as_loaded($self->create($ns, $r->{json})) } : $self->list($ns, $r->{query}) ];
}

# Another engine may leave out the service's path and prefix.
sub route
{
	my ($self, $r) = @_;
	my ($token_path, $scope) = @{ $self->access('oauth') // [ '/v1/oauth/tokens', 'catalog' ] };
	my ($header, $value) = @{ $self->access('header') // [] };
	my $strict = $self->{service} && !$r->{headers}{'x-other'};
	my $prefix = join '|', map { quotemeta } $self->{service} ? $self->access('prefix')->[1] : values %prefixes;
	my $path = $r->{path} =~ s{^http://[^/]*}{}r;    # as a proxy is asked

	refuse(400, "Header $header is missing") if $strict && $header && ($r->{headers}{ lc $header } // '') ne $value;
	return $self->grant_token($r, $scope) if $path eq $token_path;
	$self->authenticate($r);
	return [ 404, '404 page not found' ] if $path !~ s{^\Q${\ ($self->access('path') // '') }\E(?=/v1/)}{} && $strict;
	return $self->configuration($r) if $path eq '/v1/config';
	return [ 200, { $self->{extra}->($self, $r) } ] if $path =~ m{^/v1/(?:aws/s3|.*/tables/[^/]+)/sign$};
	return [ 404, '404 page not found' ] if $path !~ s{^/v1/(?:$prefix)/}{} && $strict;
	return $self->on_path($r, $path =~ s{^/v1/}{}r);
}

sub answer_to
{
	my ($self, $r) = @_;
	return eval { $self->route($r) } // (ref $@ ? $@ : [ 500, { error => { message => "$@" } } ]);
}

sub serve
{
	my ($self, $client) = @_;
	my $head = do { local $/ = "\r\n\r\n"; <$client> } // return;
	my %r = (headers => { map { /^(.*?): (.*)/ ? (lc $1, $2) : () } split /\r\n/, $head }, body => '');

	@r{qw(method path query)} = $head =~ /^(\w+) ([^? ]*)\??(\S*)/;
	print $client "HTTP/1.1 100 Continue\r\n\r\n" if $r{headers}{expect};
	read $client, $r{body}, $r{headers}{'content-length'} // 0;
	$r{json} = $json->decode($r{body}) if $r{body} =~ /^\{/;
	my @updates = map { $_->{action} } @{ $r{json}{updates} // [] };
	my $fault = $r{headers}{'x-other'} ? '' : $self->arrives(join ' ', $r{method}, $r{path}, $updates[0] // ());

	return if $fault eq 'lose' || ($self->has('down') && !$r{headers}{'x-other'});
	$r{late} = $fault eq 'late';
	return push @delayed, \%r if $fault eq 'delay';
	$self->answer_to(shift @delayed) while @updates && @delayed;
	my $answer = $fault =~ /^(refuse|bare|hang|answer|throttle)/ ? [] : $self->answer_to(\%r);
	return if $fault eq 'drop';
	return push @hanging, $client if $fault =~ /hang$/;
	$answer = [ $2, $1 eq 'bare' ? undef : { error => { message => 'as scripted' } } ] if $fault =~ /^(\w+) (\d+)$/;
	$answer = [ $1, $2 ] if $fault =~ /^answer (\d+) (.*)/;
	$answer = [ $1, undef, "Retry-After: $2\r\n" ] if $fault =~ /^throttle (\d+) (\d+)/;
	my $body = ref $answer->[1] ? $json->encode($answer->[1]) : $answer->[1] // '';
	return print $client "HTTP/1.1 $answer->[0] X\r\nConnection: close\r\nContent-Length: ", length $body, "\r\n", $answer->[2] // '', "\r\n", $body;
}

1;
