/*
 * log/pulsar/names.c: names of topics, ledgers and files, and where a ledger's metadata has them.
 */
#include "base/ascii.h"
#include "base/protobuf.h"
#include "log/pulsar/internal.h"

#define SCHEME "persistent://"
#define DOMAIN "/persistent/"
#define PARTITION "-partition-"
#define MANAGED_LEDGER "pulsar/managed-ledger"
#define UUID_CHARS 36
#define NAME_BYTES_MAX 4096

/* Fields of LedgerMetadataFormat. */
enum
{
	LAST_ENTRY = BF_PROTO_NUMBER(4),
	CUSTOM = BF_PROTO_BYTES(11)
};

/* ---- topics ---- */

/* As Java's URLDecoder, in place. */
static void
unescape(char *to)
{
	for (const char *from = to; (*to = *from++) != '\0'; to++)
		if (*to == '+')
			*to = ' ';
		else if (*to == '%' && bf_ascii_hex(from[0]) >= 0 && bf_ascii_hex(from[1]) >= 0)
		{
			*to = (char) (bf_ascii_hex(from[0]) << 4 | bf_ascii_hex(from[1]));
			from += 2;
		}
}

/* Cuts the suffix off. */
static int32_t
take_partition(char *name)
{
	size_t end = strlen(name), digits = end;
	const size_t word = strlen(PARTITION);
	int64_t number;

	while (digits > 0 && bf_ascii_digit(name[digits - 1]))
		digits--;
	if (digits == end || digits < word || memcmp(name + digits - word, PARTITION, word) != 0 ||
		(name[digits] == '0' && end - digits > 1) ||
		bf_ascii_number(name + digits, end - digits, INT32_MAX, &number) == 0 || number < 0)
		return BF_PULSAR_UNPARTITIONED;
	name[digits - word] = '\0';
	return (int32_t) number;
}

/* A managed ledger is called tenant/namespace/persistent/<escaped name>. */
BfStatus
bfi_pulsar_topic(BfArena *a, BfView name, BfiPulsarTopic *out, BfError *err)
{
	char *text, *slash, *domain, *full;

	BF_DATA(err, name.len > 0 && name.len <= NAME_BYTES_MAX && !memchr(name.ptr, 0, name.len), -1,
			"the name of the topic is none");
	BF_TRY_PTR(a, text, bf_arena_strndup(a, (const char *) name.ptr, name.len), err);
	slash = strchr(text, '/');
	domain = slash != NULL ? strstr(slash + 1, DOMAIN) : NULL;
	if (strncmp(text, SCHEME, strlen(SCHEME)) == 0)
		full = text;
	else if (domain != NULL)
	{
		*domain = '\0';
		unescape(domain + strlen(DOMAIN));
		BF_TRY_PTR(a, full, bf_arena_printf(a, SCHEME "%s/%s", text, domain + strlen(DOMAIN)), err);
	}
	else
		BF_TRY_PTR(a, full, bf_arena_printf(a, SCHEME "%s%s", slash ? "" : "public/default/", text),
				   err);
	out->partition = take_partition(full);
	out->name = full;
	BF_ASSERT(full[0] != '\0');
	return BF_OK;
}

BfStatus
bfi_pulsar_metadata(BfArena *a, BfView bytes, BfiPulsarAbout *out, BfError *err)
{
	const BfView wanted = {(const uint8_t *) MANAGED_LEDGER, sizeof MANAGED_LEDGER - 1};

	out->topic = (BfiPulsarTopic){NULL, BF_PULSAR_PARTITION_UNKNOWN};
	out->end = 0;
	for (BfCursor c = bf_cursor(bytes.ptr, bytes.len, 0); bf_cursor_left(&c) > 0;)
	{
		BfProtoField f;
		BfView key, value;

		BF_TRY(bf_proto_next(&c, &f, err));
		if (f.tag == LAST_ENTRY && f.number < BFI_PULSAR_ENTRIES_MAX)
			out->end = (int64_t) f.number + 1;
		if (f.tag != CUSTOM)
			continue;
		BF_TRY(bf_proto_pair(f.bytes, &key, &value, err));
		if (bf_view_equal(key, wanted))
			BF_TRY(bfi_pulsar_topic(a, value, &out->topic, err));
	}
	BF_DATA(err, out->end > 0, -1, "the metadata of the ledger names no last entry");
	return BF_OK;
}

/* ---- ledgers and files ---- */

/* These return what follows; NULL: it is not there. NULL may be given. */
static const char *
after_id(const char *p, int64_t *id)
{
	size_t n = p == NULL ? 0 : bf_ascii_number(p, strlen(p), BF_ENTRY_MAX, id);

	return n > 0 && *id >= 0 ? p + n : NULL;
}

static const char *
after_text(const char *p, const char *text)
{
	return p != NULL && strncmp(p, text, strlen(text)) == 0 ? p + strlen(text) : NULL;
}

static const char *
after_uuid(const char *p)
{
	for (int i = 0; p != NULL && i < UUID_CHARS; i++)
		if (i == 8 || i == 13 || i == 18 || i == 23 ? p[i] != '-' : bf_ascii_hex(p[i]) < 0)
			return NULL;
	return p != NULL ? p + UUID_CHARS : NULL;
}

static bool
is(const char *p, const char *text)
{
	return p != NULL && strcmp(p, text) == 0;
}

BfiPulsarName
bfi_pulsar_name(const char *name, int64_t *ledger)
{
	const char *object = after_id(after_text(after_uuid(name), "-ledger-"), ledger);
	size_t digits = strspn(name, "0123456789abcdef");

	if (is(object, ""))
		return BFI_PULSAR_DATA_OBJECT;
	if (is(object, "-index"))
		return BFI_PULSAR_INDEX_OBJECT;
	if (is(after_uuid(name), "-index"))
		return BFI_PULSAR_STREAMED_INDEX;
	if (is(after_uuid(after_text(after_id(name, ledger), "-")), ""))
		return BFI_PULSAR_MAP_DIRECTORY;
	return digits > 0 && is(name + digits, ".log") ? BFI_PULSAR_ENTRY_LOG : BFI_PULSAR_OTHER;
}

BfStatus
bf_pulsar_ledger_list(BfArena *a, const char *text, BfRangeSet *out, BfError *err)
{
	const char *const blanks = " \t\r\n";
	BfRange *ids;
	int32_t n = 0;

	BF_NEW_RAW(a, ids, strlen(text) / 2 + 1, err);
	for (const char *p = text;; p++)
	{
		int64_t id;

		p = after_id(p + strspn(p, blanks), &id);
		if (p != NULL)
			p += strspn(p, blanks);
		if (p == NULL || (*p != ',' && *p != '\0'))
			BF_FAIL(err, BF_ERR_VALUE, "ids of ledgers with commas between them are expected");
		BF_ASSERT((size_t) n <= strlen(text) / 2);
		ids[n++] = (BfRange){id, id};
		if (*p == '\0')
			return bf_rangeset_make(a, ids, n, out, err);
	}
}
