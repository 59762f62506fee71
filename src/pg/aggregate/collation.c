/*
 * pg/aggregate/collation.c: the server's order of texts, for the core's picks; see internal.h.
 */
#include "pg/aggregate/internal.h"

#include "utils/varlena.h"

#include "pg/server/error.h"

typedef struct Collation
{
	BfCollation core; /* first: it stands for the whole */
	Oid oid;
} Collation;

static const char *
chars_of(BfView text)
{
	return text.len == 0 ? "" : (const char *) text.ptr;
}

static BfStatus
compare(const BfCollation *c, BfView a, BfView b, int *order, BfError *err)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status,
				   *order = varstr_cmp(chars_of(a), (int) a.len, chars_of(b), (int) b.len,
									   ((const Collation *) c)->oid),
				   err);
	return status;
}

const BfCollation *
bifang_collation_new(Oid collation)
{
	Collation *c = palloc(sizeof *c);

	*c = (Collation){{compare}, collation};
	return &c->core;
}
