/*
 * manifest/facts.c: facts about rows; see facts.h.
 */
#include "manifest/facts.h"

BfType
bf_fact_type(BfFact fact)
{
	BF_ASSERT(fact > BF_FACT_NONE && fact < BF_FACT_COUNT);
	switch (fact)
	{
		case BF_FACT_TIMESTAMP: return BF_TYPE(TIMESTAMPTZ);
		case BF_FACT_TIER:
		case BF_FACT_CHANGE:
		case BF_FACT_FILE: return BF_TYPE(STRING);
		default: return BF_TYPE(INT64);
	}
}

const char *
bf_change_name(BfChange change)
{
	static const char *const names[] = {"insert", "delete", "update_before", "update_after"};

	BF_ASSERT((size_t) change < sizeof names / sizeof *names);
	return names[change];
}
