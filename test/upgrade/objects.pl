# The update from each release leads to the objects of the install script.
use strict;
use warnings;
use Test::More;
use Release qw(versions old_node switch_to);

my $objects = q{
	SELECT string_agg(concat_ws(' | ', pg_describe_object(classid, objid, 0), obj_description(objid, classid::regclass::name),
		(SELECT concat(pg_get_functiondef(oid), proacl) FROM pg_proc WHERE oid = objid),
		(SELECT concat(evtevent, evttags, evtenabled, evtfoid::regproc) FROM pg_event_trigger WHERE oid = objid),
		(SELECT concat(relacl, reloptions, pg_get_viewdef(oid), oid = ANY (e.extconfig)) FROM pg_class WHERE oid = objid),
		(SELECT string_agg(concat_ws(' ', attnum, attname, format_type(atttypid, atttypmod), attnotnull, attstorage, attidentity, attstattarget,
				pg_get_expr(adbin, adrelid), col_description(attrelid, attnum)), E'\n' ORDER BY attnum)
			FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE attrelid = objid AND attnum > 0),
		(SELECT string_agg(d, E'\n' ORDER BY d) FROM (
			SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = objid
			UNION ALL SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = objid
			UNION ALL SELECT pg_get_triggerdef(oid) || tgenabled::text FROM pg_trigger WHERE tgrelid = objid) x (d))),
		E'\n' ORDER BY pg_describe_object(classid, objid, 0))
	FROM pg_depend JOIN pg_extension e ON e.oid = refobjid
	WHERE deptype = 'e' AND refclassid = 'pg_extension'::regclass AND extname = 'bifang_fdw'};

plan skip_all => 'needs a release: make test-upgrade' if !versions();
for my $version (versions())
{
	my $node = old_node("objects_$version", $version);

	$node->safe_psql('postgres', 'CREATE DATABASE fresh; CREATE EXTENSION bifang_fdw');
	switch_to($node, 'today');
	$node->safe_psql('postgres', 'ALTER EXTENSION bifang_fdw UPDATE');
	$node->safe_psql('fresh', 'CREATE EXTENSION bifang_fdw');
	is_deeply((map { [ split /\n/x, $node->safe_psql($_, $objects) ] } qw(postgres fresh)), "$version: the objects of a fresh extension");
	$node->stop;
}
done_testing();
