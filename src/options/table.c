/*
 * options/table.c: the table of options; see options.h.
 *
 * A row knows its member by its offset, as the server's own reloptions do.
 */
#include "options/internal.h"

/* What the columns of list.h mean here. */
#define ON_SERVER BF_ON_SERVER
#define ON_TABLE BF_ON_TABLE
#define ON_COLUMN BF_ON_COLUMN
#define ON_IMPORT BF_ON_IMPORT
#define ON_MAPPING BF_ON_MAPPING
#define NO_DEFAULT .value = NULL
#define VALUE(text) .value = text
#define TOLD(text) .told = text

#define ROW(target, m, n, t, p, standard, r, k, text) \
	{.name = (n),                                     \
	 .type = &bfi_option_##t,                         \
	 .places = (p),                                   \
	 standard,                                        \
	 .setter = BF_SETTER_##r,                         \
	 .scope = BF_SCOPE_##k,                           \
	 .about = (text),                                 \
	 .offset = offsetof(target, m)},
#define TABLE_ROW(...) ROW(BfTableOptions, __VA_ARGS__)
#define LOGIN_ROW(...) ROW(BfLoginOptions, __VA_ARGS__)
#define COLUMN_ROW(...) ROW(BfColumnOptions, __VA_ARGS__)
#define PART_ROWS(LIST) LIST(TABLE_ROW)

/* clang-format off */
const BfOption bf_options[] = {
	BF_TABLE_OPTION_PARTS(PART_ROWS)
	BF_LOGIN_OPTIONS(LOGIN_ROW)
	BF_STORE_LOGIN_OPTIONS(LOGIN_ROW)
	BF_COLUMN_OPTIONS(COLUMN_ROW)
	{0}
};
/* clang-format on */

/* A row stands only in places whose struct has its member. */
#define PLACES_WITHIN(all, name, places)                                                      \
	_Static_assert((places) != 0 && ((places) & ~(all)) == 0, "option " name " in another's " \
															  "place");
#define TABLE_PLACES(member, name, type, places, ...) \
	PLACES_WITHIN(ON_SERVER | ON_TABLE | ON_IMPORT, name, places)
#define LOGIN_PLACES(member, name, type, places, ...) PLACES_WITHIN(ON_MAPPING, name, places)
#define COLUMN_PLACES(member, name, type, places, ...) PLACES_WITHIN(ON_COLUMN, name, places)
#define PART_PLACES(LIST) LIST(TABLE_PLACES)

BF_TABLE_OPTION_PARTS(PART_PLACES)
BF_LOGIN_OPTIONS(LOGIN_PLACES)
BF_STORE_LOGIN_OPTIONS(LOGIN_PLACES)
BF_COLUMN_OPTIONS(COLUMN_PLACES)

const BfOption *
bf_option_find(const char *name, int places)
{
	for (const BfOption *d = bf_options; d->name != NULL; d++)
		if ((d->places & places) != 0 && strcmp(d->name, name) == 0)
			return d;
	return NULL;
}

const char *
bf_option_place_text(int place)
{
	switch (place)
	{
		case ON_SERVER: return "server";
		case ON_TABLE: return "foreign table";
		case ON_COLUMN: return "column";
		case ON_IMPORT: return "IMPORT FOREIGN SCHEMA";
		case ON_MAPPING: return "user mapping";
		default: return "foreign-data wrapper";
	}
}

/* What other programs call the things that have another name here. */
static const struct
{
	const char *names; /* each between blanks */
	int places;
	const char *hint;
} other_names[] = {
	{" path paths file files filename dir dirname directory uri url ", ON_TABLE | ON_IMPORT,
	 "Perhaps you meant \"location\"."},
	{" path dir directory bucket ", ON_SERVER, "Perhaps you meant \"warehouse\"."},
	{" partitioning partitions ", ON_TABLE, "Perhaps you meant \"partition_by\"."},
	{" sort_by sorted_by sorted sort_order order_by cluster_by ", ON_TABLE,
	 "Call bifang.set_sort_order() once the table exists."},
	{" compression codec ", ON_TABLE | ON_SERVER,
	 "Call bifang.set_property() with \"write.parquet.compression-codec\" once the table exists. "
	 "For a Kafka topic the option is \"broker_compression\"."},
	{" format_version format-version ", ON_TABLE | ON_SERVER,
	 "Call bifang.set_property() with \"format-version\" once the table exists."},
};

/* The hint for a name that no option of this place has. */
static const char *
hint_for(BfArena *a, const char *name, int place)
{
	const BfOption *elsewhere = bf_option_find(name, ~0);
	const char *word = bf_arena_printf(a, " %s ", name);
	BfNearest nearest = {.typed = name};

	if (elsewhere != NULL)
		return bf_arena_printf(a, "\"%s\" is an option of a %s.", name,
							   bf_option_place_text(elsewhere->places & -elsewhere->places));
	if (place == 0)
		return bf_arena_printf(a, "There are no options of a %s.", bf_option_place_text(place));
	for (size_t i = 0; i < sizeof other_names / sizeof *other_names && word != NULL; i++)
		if ((other_names[i].places & place) != 0 && strstr(other_names[i].names, word) != NULL)
			return other_names[i].hint;
	for (const BfOption *d = bf_options; d->name != NULL; d++)
		if ((d->places & place) != 0)
			bf_nearest_offer(&nearest, d->name);
	if (nearest.name != NULL)
		return bf_arena_printf(a, "Perhaps you meant \"%s\".", nearest.name);
	return "The function bifang.options() lists all options.";
}

BfStatus
bf_option_expect(const char *name, int place, const BfOption **out, BfRefusal *r)
{
	*out = bf_option_find(name, place);
	if (*out != NULL)
		return BF_OK;
	return bf_refuse(r, BF_REFUSED_NAME, NULL, hint_for(r->arena, name, place),
					 "invalid option \"%s\"", name);
}
