/*
 * log/ledger/owner_marker.h: the text of the file that says whose a directory is.
 *
 * Whoever makes a ledger's directory, or a lake table's, writes the file `_table` into it:
 *
 *   <uuid of the table>
 *   <system identifier>/<oid of the database>
 *   <name of a lease>           see pg/table/owner/README.md
 *   catalog <id>                what the database's catalog calls itself (pg/catalog/identity.h)
 *   namespace <name>            of the table at that time, UTF-8; % and ends of lines as %25, %0A
 *   name <name>
 *
 * and, said by a catalog that is dropped:
 *
 *   end <entry> <base entry of its segment> <position>   of a ledger: what was acknowledged
 *   lost <ranges>               of a ledger: what is gone
 *   metadata <name of a file>   of a table: its current metadata
 *   guest <name of a catalog>   see pg/maintain/gc/guests.h
 *
 * and by bifang.recover(), until the table is adopted:
 *
 *   heir <system identifier>/<oid of the database>
 *
 * Lines of the second kind may be missing, in files of older versions, and others may come: readers
 * pass over what they don't know. Written as a whole, durable. Version 0.1 called it
 * `table`, which is read too, and renamed by the first who claims the directory.
 */
#ifndef BF_LOG_LEDGER_OWNER_MARKER_H
#define BF_LOG_LEDGER_OWNER_MARKER_H

#include "log/ledger/writer.h"

typedef struct BfOwnerMarker
{
	const char *uuid;
	const char *origin;
	const char *identity;
	const char *catalog_id; /* "" = it does not say */
	const char *ns;			/* likewise */
	const char *name;
	/* Said by a catalog that goes (pg/admin/recovery/leave.c), taken back when it goes on. */
	BfLedgerEnd end;	  /* entry -1 = not said */
	const char *lost;	  /* "" = nothing, or not said */
	const char *metadata; /* likewise */
	const char *guest_of; /* NULL = not said */
	const char *heir;	  /* likewise */
} BfOwnerMarker;

extern BfStatus
bf_owner_marker_write(const BfOwnerMarker *m, BfBuffer *text, BfError *err) BF_MUST_CHECK;
/* Takes the text apart in place, so the result points into it. Returns false if the text, which may
 * be NULL, is no marker; the optional members are set even then. */
extern bool bf_owner_marker_parse(char *text, BfOwnerMarker *out);

#endif
