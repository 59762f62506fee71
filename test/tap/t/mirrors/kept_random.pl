# Mirrors of partitioned tables against a model, in random histories of rows, partitions and columns.
# A mirror has its source's rows. With dropped_partitions 'keep' it also has the rows that each partition had when it went, and has
# not brought back. It may differ from that only after a warning that explains the difference, which ends its history.
#   BIFANG_SEED     the seed of the first batch (default 1)
#   BIFANG_BATCHES  how many batches of histories each kind of source gets (default 1)
#   BIFANG_KINDS    the kinds of sources (default "local remote root"; root is publish_via_partition_root)
use strict;
use warnings;
use List::Util qw(any first shuffle);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of accept_all);
use Peer;

my ($TABLES, $ROUNDS) = (30, 6);
my %VALUES = (k => 6, id => 3);
my ($kind, $arguments, $source, $here, $there, $locker, %count);

sub pick { my (@all) = @_; return $all[rand @all]; }
sub must { my ($session, $sql) = @_; my $said = said($session, $sql); die "$sql: $said" if $said =~ /^[0-9A-Z]{5}:/mx; return $said; }

# ---- the model ----
# A node is the root or a partition. `by` is the column that partitions it, and `values` are its bounds, which a default partition lacks.
# A row's `v` is never used again, so it names one version of that row.

sub is_below { my ($node, $top) = @_; return $node == $top || ($node->{parent} && is_below($node->{parent}, $top)); }
sub attached { my ($t) = @_; return grep { is_below($_, $t->{root}) } @{ $t->{nodes} }; }
sub children { my ($t, $node) = @_; return grep { $_->{parent} && $_->{parent} == $node } @{ $t->{nodes} }; }
sub leaves { my ($t, $top) = @_; return grep { !$_->{by} && is_below($_, $top) } @{ $t->{nodes} }; }
sub rows { my ($t, $top) = @_; return grep { is_below($_->{leaf}, $top) } @{ $t->{rows} }; }
sub live { my ($t) = @_; return rows($t, $t->{root}); }
sub key { my ($t, $row) = @_; return $t->{has_key} ? "$row->{k} $row->{id}" : $row->{v}; }
sub run { my ($t, $sql) = @_; push @{ $t->{$_} }, $sql for qw(due history); return; }

sub route
{
	my ($t, $node, $row) = @_;

	return $node if !$node->{by};
	my @children = children($t, $node);
	my $child = (first { any { $_ == $row->{ $node->{by} } } @{ $_->{values} // [] } } @children) // first { !$_->{values} } @children;

	return $child ? route($t, $child, $row) : 0;
}

sub fits { my ($t, $row) = @_; return route($t, $t->{root}, $row) && !any { key($t, $_) eq key($t, $row) } live($t); }
sub touch { my ($t, $row) = @_; $t->{touched}{ key($t, $row) } = 1; return; }
sub add { my ($t, $row, $leaf) = @_; push @{ $t->{rows} }, { %$row, leaf => $leaf }; return touch($t, $row); }
sub forget { my ($t, $row) = @_; $t->{rows} = [ grep { $_ != $row } @{ $t->{rows} } ]; return touch($t, $row); }
sub new_row { my ($t) = @_; return { v => ++$t->{serial}, map { $_ => int rand $VALUES{$_} } qw(k id) }; }

sub put
{
	my ($t, $row) = @_;

	return if !fits($t, $row);
	add($t, $row, route($t, $t->{root}, $row));
	return run($t, "INSERT INTO $t->{name} VALUES ($row->{k}, $row->{id}, $row->{v})");
}

sub remove
{
	my ($t, $row) = @_;

	forget($t, $row);
	return run($t, "DELETE FROM $row->{leaf}{name} WHERE $t->{v} = $row->{v}");
}

sub free_values
{
	my ($t, $parent) = @_;
	my %is_taken = map { $_ => 1 } map { @{ $_->{values} // [] } } children($t, $parent);
	my @values = pick(grep { !$is_taken{$_} } 0 .. $VALUES{ $parent->{by} } - 1) // return;

	push @values, $values[-1] + 1 while rand 2 < 1 && !$is_taken{ $values[-1] + 1 };
	return \@values;
}

sub is_free
{
	my ($t, $parent, $values) = @_;
	my %is_taken = map { $_ => 1 } map { @{ $_->{values} // ['default'] } } children($t, $parent);

	return !any { $is_taken{$_} } @{ $values // ['default'] };
}

sub bounds
{
	my ($t, $values) = @_;

	return 'DEFAULT' if !$values;
	return $t->{method} eq 'LIST' ? 'FOR VALUES IN (' . join(', ', @$values) . ')' : "FOR VALUES FROM ($values->[0]) TO (@{[ $values->[-1] + 1 ]})";
}

# Rows that the new bounds leave no room for are deleted first. Those of a default partition are inserted again.
sub place
{
	my ($t, $node, $parent, $values, $sql) = @_;

	@$node{qw(parent home values)} = ($parent, $parent, $values);
	my @astray = grep { route($t, $t->{root}, $_) != $_->{leaf} } live($t);
	my @given_up = grep { !is_below($_->{leaf}, $node) } @astray;

	remove($t, $_) for @astray;
	run($t, $sql);
	put($t, $_) for @given_up;
	return;
}

sub create
{
	my ($t, $parent) = @_;

	$parent //= pick(grep { $_->{by} } attached($t));
	my $values = rand 4 < 1 ? undef : free_values($t, $parent);

	return if !is_free($t, $parent, $values);
	my $node = { name => "$t->{schema}$t->{name}_" . ++$t->{serial}, by => $parent == $t->{root} && rand 6 < 1 ? 'id' : undef };

	push @{ $t->{nodes} }, $node;
	place($t, $node, $parent, $values, "CREATE TABLE $node->{name} PARTITION OF $parent->{name} " . bounds($t, $values) . ($node->{by} ? " PARTITION BY $t->{method} (id)" : q{}));
	run($t, "ALTER TABLE $node->{name} REPLICA IDENTITY FULL") if !$t->{has_key};
	create($t, $node) for $node->{by} ? 1 .. 2 : ();
	return;
}

# A partition that comes and goes before the mirror has seen it is out of reach.
sub take_out
{
	my ($t, $drops) = @_;
	my $node = pick(grep { $_->{parent} && !($t->{keeps} && any { !$_->{is_seen} } leaves($t, $_)) } attached($t)) // return;

	push @{ $t->{kept} }, map { +{ %$_, is_due => 1 } } $t->{keeps} ? rows($t, $node) : ();
	run($t, $drops ? "DROP TABLE $node->{name}" : "ALTER TABLE $node->{parent}{name} DETACH PARTITION $node->{name}");
	$node->{parent} = undef;
	return if !$drops;
	$t->{rows} = [ grep { !is_below($_->{leaf}, $node) } @{ $t->{rows} } ];
	$t->{nodes} = [ grep { !is_below($_, $node) } @{ $t->{nodes} } ];
	return;
}

# The partition replaces its kept rows within its new bounds. The others stay, unless the mirror has never missed the partition.
sub attach
{
	my ($t) = @_;
	my $node = pick(grep { !$_->{parent} && $_->{home} && is_below($_->{home}, $t->{root}) } @{ $t->{nodes} }) // return;
	my $old = $node->{values};
	my $values = $old ? pick($old, $old, [ @$old, $old->[-1] + 1 ], [ $old->[0] ], [ $old->[-1] ]) : undef;

	return if !is_free($t, $node->{home}, $values);
	place($t, $node, $node->{home}, $values, "ALTER TABLE $node->{home}{name} ATTACH PARTITION $node->{name} " . bounds($t, $values));
	my %is_live = map { $_->{v} => 1 } live($t);

	$t->{kept} = [ grep { !is_below($_->{leaf}, $node) || !($is_live{ $_->{v} } || route($t, $t->{root}, $_) == $_->{leaf}) } @{ $t->{kept} } ];
	for my $row (grep { is_below($_->{leaf}, $node) } @{ $t->{kept} })
	{
		$row->{is_due} &&= !$row->{leaf}{is_seen};
		$row->{leaf} = {};
	}
	$_->{is_seen} = 0 for leaves($t, $node);
	return;
}

sub update
{
	my ($t) = @_;
	my $old = pick(live($t)) // return;
	my $new = { %{ new_row($t) }, rand 2 < 1 ? %$old{qw(k id)} : () };

	return if key($t, $new) ne key($t, $old) && !fits($t, $new);
	forget($t, $old);
	add($t, $new, route($t, $t->{root}, $new));
	return run($t, "UPDATE $t->{name} SET $t->{k} = $new->{k}, id = $new->{id}, $t->{v} = $new->{v} WHERE $t->{v} = $old->{v}");
}

sub empty
{
	my ($t) = @_;
	my $node = pick(attached($t));

	forget($t, $_) for rows($t, $node);
	return run($t, "TRUNCATE $node->{name}");
}

# A detached table loses a row, which may go back into the source.
sub drain
{
	my ($t) = @_;
	my $row = pick(grep { !is_below($_->{leaf}, $t->{root}) } @{ $t->{rows} }) // return;

	remove($t, $row);
	return rand 3 < 2 ? put($t, $row) : undef;
}

# Detached tables get the same change, so that they can come back.
sub alter
{
	my ($t) = @_;
	my ($column, $name) = (pick(qw(k v)), 'c' . ++$t->{serial});
	my $how = pick('add', 'rename', 'type', @{ $t->{added} } ? 'drop' : ());
	my $change = $how eq 'add' ? "ADD $name int" . pick(q{}, ' DEFAULT 7')
		: $how eq 'drop' ? 'DROP ' . pop @{ $t->{added} }
		: $how eq 'type' ? "ALTER $t->{v} TYPE " . pick(qw(int bigint numeric(12)))
		: "RENAME $t->{$column} TO $name";

	push @{ $t->{added} }, $name if $how eq 'add';
	$t->{$column} = $name if $how eq 'rename';
	run($t, "ALTER TABLE $_->{name} $change") for grep { !$_->{parent} } @{ $t->{nodes} };
	return;
}

sub insert { my ($t) = @_; put($t, new_row($t)) for 1 .. 2; return; }
sub delete_row { my ($t) = @_; return remove($t, pick(live($t)) // return); }
sub rewrite { my ($t) = @_; return run($t, 'VACUUM FULL ' . pick(attached($t))->{name}); }
sub drop { my ($t) = @_; return take_out($t, 1); }

# A row of the source replaces a kept one with its key. Nothing promises that the kept one comes back afterwards.
sub step
{
	my ($t) = @_;

	pick((\&insert, \&create, \&attach) x 4, (\&take_out) x 3, (\&update, \&delete_row, \&drop, \&drain) x 2, \&empty, \&rewrite, \&alter)->($t);
	my %is_live = map { key($t, $_) => 1 } live($t);

	$_->{is_due} &&= !$is_live{ key($t, $_) } for @{ $t->{kept} };
	return;
}

sub new_table
{
	my ($name) = @_;
	my $root = { name => $name, by => 'k' };
	my $t = { name => $name, root => $root, nodes => [$root], k => 'k', v => 'v', method => pick(qw(RANGE LIST)), has_key => rand 2 < 1, keeps => rand 5 < 4,
		schema => rand 5 < 1 ? q{} : 'parts.', said => q{}, map { $_ => [] } qw(rows kept added) };

	run($t, "CREATE TABLE $name (k int, id int, v int@{[ $t->{has_key} ? ', PRIMARY KEY (k, id)' : q{} ]}) PARTITION BY $t->{method} (k)");
	run($t, "ALTER TABLE $name REPLICA IDENTITY FULL") if !$t->{has_key};
	create($t) for 1 .. 3;
	insert($t) for 1 .. 4;
	return $t;
}

# ---- the comparison ----

sub row_of { my ($text) = @_; my %row; @row{qw(k id v)} = $text =~ /(\d+)/gx; return { %row, text => $text }; }

# Returns the rows that the mirror lacks, and those that it should not have. Kept rows are compared without their added columns.
sub mismatches
{
	my ($t, $original, $copy) = @_;
	my @rest = @$copy;
	my (@missing, %has_key);
	my $take = sub { my ($is_it) = @_; my $i = first { $is_it->($rest[$_]) } 0 .. $#rest; return defined $i && splice @rest, $i, 1; };

	for my $row (@$original)
	{
		push @missing, $row if !$take->(sub { $_[0]{text} eq $row->{text} });
		$has_key{ key($t, $row) } = 1;
	}
	for my $row (reverse @{ $t->{kept} })
	{
		next if $t->{has_key} && $has_key{ key($t, $row) };
		$has_key{ key($t, $row) } = $take->(sub { "@{ $_[0] }{qw(k id v)}" eq "@$row{qw(k id v)}" });
		push @missing, $row if $row->{is_due} && !$has_key{ key($t, $row) };
	}
	return (\@missing, \@rest);
}

# No warning excuses a missing row of the source.
sub is_explained
{
	my ($t, $row, $is_missing) = @_;

	return 0 if !$t->{keeps} || ($is_missing && $row->{text});
	return 1 if $t->{touched}{ key($t, $row) } && $t->{said} =~ /may\ lack\ the\ last\ changes|after\ it\ was\ detached/x;
	return $is_missing ? $t->{may_lose} : $t->{said} =~ /may\ keep\ rows/x;
}

sub contents
{
	my ($session, $schema, @tables) = @_;
	my %rows = map { $_->{name} => [] } @tables;

	for (split /\n/x, must($session, join ' UNION ALL ', map { "SELECT '$_->{name}', x::text FROM $schema.$_->{name} x" } @tables))
	{
		my ($name, $text) = split /[|]/x;

		push @{ $rows{$name} }, row_of($text);
	}
	return \%rows;
}

# Returns how the history ends, or nothing if it goes on.
sub verdict
{
	my ($t, $original, $copy) = @_;
	my ($missing, $extra) = mismatches($t, $original, $copy);
	my $list = sub { return join q{ }, sort map { "($_->{k},$_->{id},$_->{v})" } @_; };

	die "the model is not the source: @{ $t->{history} }" if $list->(@$original) ne $list->(live($t));
	$t->{may_lose} ||= $t->{said} =~ /only\ until\ its\ next\ copy|loses\ the\ rows/x;
	$t->{has_warned} ||= $t->{said} =~ /may\ |only\ until|loses|leaves\ out/x;
	if ((any { !is_explained($t, $_, 1) } @$missing) || any { !is_explained($t, $_, 0) } @$extra)
	{
		push @{ $t->{history} }, '-- missing: ' . $list->(@$missing) . ', extra: ' . $list->(@$extra);
		return 'wrong';
	}
	return 'explained' if @$missing || @$extra;
	@$t{qw(said touched)} = (q{}, {});
	$_->{is_seen} = is_below($_, $t->{root}) for @{ $t->{nodes} };
	return;
}

# ---- rounds ----

sub call
{
	my ($sql, @tables) = @_;

	local *PostgreSQL::Test::BackgroundPsql::note = sub { };
	$here->query($sql);
	my $said = $here->{stderr};

	$here->{stderr} = q{};
	for my $t (@tables)
	{
		my @lines = $said =~ /((?:WARNING|ERROR):.*"$t->{name}".*)/gx;

		$t->{said} .= "@lines";
		push @{ $t->{history} }, map { "-- $_" } @lines;
	}
	return $said =~ /ERROR:/x ? die "$sql: $said" : undef;
}

sub lose_slot
{
	$source->poll_query_until('postgres', 'SELECT NOT bool_or(active) FROM pg_replication_slots');
	return must($there, 'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots');
}

sub round
{
	my ($event, @tables) = @_;
	my @chosen = grep { defined } (shuffle @tables)[ 0 .. ($event eq 'lock' ? 7 : $event eq 'reload' ? 2 : -1) ];

	must($there, join ";\n", 'SELECT', map { splice @{ $_->{due} } } @tables);
	push @{ $_->{history} }, '-- a round' . ($event eq 'slot' ? ', with a new slot' : q{}) for @tables;
	$_->{history}[-1] .= ", with a $event" for @chosen;
	lose_slot() if $event eq 'slot';
	call("SELECT bifang.reload_mirror('copy.$_->{name}')", @tables) for $event eq 'reload' ? @chosen : ();
	if ($event eq 'lock')
	{
		must($locker, join q{;}, 'BEGIN', map { "ALTER FOREIGN TABLE copy.$_->{name} OWNER TO CURRENT_USER" } @chosen);
		call(q{SET lock_timeout = '10ms'; SELECT bifang.ingest_schema('copy'); RESET lock_timeout}, @tables);
		must($locker, 'ROLLBACK');
	}
	else { call(q{SELECT bifang.ingest_schema('copy')}, @tables); }
	my %trouble = map { split /[|]/x, $_, 2 } split /\n/x, must($here, q{SELECT substr(source_name, 6), state, error FROM bifang.mirrors WHERE state <> 'following' OR error IS NOT NULL});
	must($here, accept_all());
	my ($original, $copy) = (contents($there, 'shop', @tables), contents($here, 'copy', @tables));

	for my $t (@tables)
	{
		my $trouble = $trouble{ $t->{name} };

		next if $event eq 'lock' && ($trouble || any { $_ == $t } @chosen);
		diag("$t->{name}: $trouble") if $trouble;
		$t->{end} = $trouble ? 'stopped' : verdict($t, $original->{ $t->{name} }, $copy->{ $t->{name} });
	}
	return;
}

sub batch
{
	my ($seed) = @_;

	srand $seed;
	my @tables = map { new_table("t${seed}_$_") } 1 .. $TABLES;

	must($there, join ";\n", 'CREATE SCHEMA parts', map { splice @{ $_->{due} } } @tables);
	call("SELECT bifang.mirror_schema($arguments, options => '{\"dropped_partitions\": \"keep\"}')");
	round(q{}, @tables);
	must($here, "ALTER FOREIGN TABLE copy.$_->{name} OPTIONS (SET dropped_partitions 'delete')") for grep { !$_->{keeps} } @tables;
	for my $i (1 .. $ROUNDS)
	{
		my @going = grep { !$_->{end} } @tables;

		step($_) for map { ($_) x int rand 6 } @going;
		round(pick(q{}, 'reload', 'reload', $i < $ROUNDS ? (q{}, 'lock', 'lock') : 'slot', 'slot'), @going);
	}
	$count{ $_->{end} // ($_->{has_warned} ? 'exact with a warning' : 'exact') }++ for @tables;
	my @wrong = sort { @{ $a->{history} } <=> @{ $b->{history} } } grep { ($_->{end} // q{}) eq 'wrong' } @tables;

	ok(!@wrong, "$kind, seed $seed: no mirror differs from the model without a warning");
	diag(join "\n", "-- $kind, " . ($_->{keeps} ? 'keep' : 'delete'), map { /\A--/x ? $_ : "$_;" } @{ $_->{history} }) for @wrong;
	must($here, q{SELECT bifang.drop_mirror_schema('copy'); DROP SCHEMA copy CASCADE});
	return must($there, 'DROP SCHEMA shop, parts CASCADE; CREATE SCHEMA shop');
}

my $seed = $ENV{BIFANG_SEED} // 1;

for my $each (split q{ }, $ENV{BIFANG_KINDS} // 'local remote root')
{
	my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', wal_writer_delay => '5ms', max_locks_per_transaction => 512);
	my $lake = new_lake("kept_$each", %settings);

	($kind, %count) = ($each);
	allow_mirrors($lake);
	$lake->restart;
	($source, $arguments) = source_of($lake, $kind, %settings);
	($here, $locker, $there) = map { open_session($_) } $lake, $lake, $source;
	must($there, 'SET client_min_messages = error; SET search_path = shop; ALTER ROLE app SUPERUSER');
	must($there, 'CREATE PUBLICATION p FOR TABLES IN SCHEMA shop WITH (publish_via_partition_root)') if $kind eq 'root';
	$arguments .= q{, 'p'} if $kind eq 'root';
	batch($seed++) for 1 .. $ENV{BIFANG_BATCHES} // 1;
	cmp_ok(($count{explained} // 0) + ($count{stopped} // 0), '<', $TABLES * ($ENV{BIFANG_BATCHES} // 1) / 2, "$kind: most histories stay exact (" . join(', ', map { "$_ $count{$_}" } sort keys %count) . ')');
	$_->quit for $here, $locker, $there;
	$_->stop for $lake, $kind eq 'local' ? () : $source;
}
done_testing();
