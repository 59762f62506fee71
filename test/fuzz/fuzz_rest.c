/* The client of REST catalogs against any answers. The first line has a letter for each operation
 * of one session, and begins with "o" for OAuth. Each other line is an answer: its status, and then
 * its body. No socket is opened. Whatever is answered, requests go to the catalog's own origin, no
 * error shows the secret, and a change is called committed or refused only if the catalog said so.
 */
#include "fuzz/fuzz.h"

#include "catalogs/rest/internal.h"
#include "catalogs/rest/vendor.h"
#include "iceberg/outside/outside.h"
#include "net/lease.h"

#define ROOT "http://catalog.test"
#define OBJECT "http://bucket.test/key"
#define SECRET "s3cr3t"
#define OPERATIONS_MAX 8

typedef struct Session
{
	BfRest *rest;
	BfRestAccess access;
	BfArena *arena;
	BfView script;	   /* the lines to come */
	int32_t status;	   /* of the last answer; 0 = there was none */
	BfIceOutside seen; /* by the last load */
} Session;

static Session session;

static BfView
next_line(BfView *text)
{
	const uint8_t *end = memchr(text->ptr, '\n', text->len);
	const BfView line = {text->ptr, end != NULL ? (uint32_t) (end - text->ptr) : text->len};
	const uint32_t used = line.len + (end != NULL);

	*text = (BfView){text->ptr + used, text->len - used};
	return line;
}

static BfStatus
exchange(BfHttpCall *call, BfArena *a, BfError *err)
{
	const BfView line = next_line(&session.script);
	BfHttpUrl url;
	char *text;

	session.status = 0;
	if (!bf_http_url_split(call->request.url, &url))
		BF_FAIL(err, BF_ERR_VALUE, "the URL is not valid");
	FUZZ_CHECK(bf_http_url_same_origin(ROOT, call->request.url));
	if (call->request.own_connection)
	{
		BfHttpVerdict after_lost_answer = BF_HTTP_RETRY;

		FUZZ_CHECK(call->judge(call, &after_lost_answer, err) == BF_OK &&
				   after_lost_answer == BF_HTTP_FINAL);
	}
	BF_NEW(a, text, (size_t) line.len + 1, err);
	memcpy(text, line.ptr, line.len);
	if (strspn(text, "0123456789") < 3 || text[0] == '0')
	{
		call->n_unknown++;
		return bf_net_unreachable(err, "the connection is closed");
	}
	session.status = (text[0] - '0') * 100 + (text[1] - '0') * 10 + (text[2] - '0');
	call->response =
		(BfHttpResponse){.status = session.status, .body = {(uint8_t *) text + 3, line.len - 3}};
	return BF_OK;
}

/* Of two states at most one is the older, and none is older than itself. */
static BfStatus
load(BfCatalogName name, const char *etag, BfError *err)
{
	BfError ignored = {0};
	BfIceMetadata *metadata;
	BfIceOutside now;
	BfRestTable t;

	BF_TRY(bf_rest_load(session.rest, session.arena, name, etag, &t, err));
	FUZZ_CHECK(session.status == (t.unchanged ? 304 : 200) && (!t.unchanged || etag != NULL));
	if (t.unchanged)
		return BF_OK;
	BF_TRY(bf_rest_vendor_update(session.access.vendor, session.arena, &t, err));
	if (bf_ice_json_metadata(session.arena, t.metadata, &metadata, &ignored) != BF_OK)
		return BF_OK;
	now = (BfIceOutside){metadata, t.location, NULL};
	FUZZ_CHECK(!bf_ice_outside_is_stale(&now, &now));
	FUZZ_CHECK(session.seen.metadata == NULL || !bf_ice_outside_is_stale(&now, &session.seen) ||
			   !bf_ice_outside_is_stale(&session.seen, &now));
	session.seen = now;
	return BF_OK;
}

static BfStatus
change(char letter, BfCatalogName name, BfError *err)
{
	BfRest *r = session.rest;
	BfArena *a = session.arena;
	BfCatalogAnswer answer;
	BfRestTable t;

	BF_TRY(letter == 'c'   ? bf_rest_commit(r, a, name, NULL, "{}", &answer, &t, err)
		   : letter == 'n' ? bf_rest_create(r, a, name.ns, "{}", &answer, &t, err)
		   : letter == 'r' ? bf_rest_rename(r, a, name, (BfCatalogName){"x", "u"}, &answer, err)
						   : bf_rest_drop(r, a, name, true, &answer, err));
	FUZZ_CHECK((answer.outcome == BF_CATALOG_COMMITTED) == (session.status / 100 == 2));
	FUZZ_CHECK(answer.outcome != BF_CATALOG_CONFLICT ||
			   (session.status > 0 && session.status < 500));
	FUZZ_CHECK(answer.outcome == BF_CATALOG_COMMITTED || strstr(answer.reason, SECRET) == NULL);
	return BF_OK;
}

static BfStatus
operate(char letter, BfError *err)
{
	static const char *const uris[] = {"s3://b/t/f", "gs://b/t/f", "abfss://c@a.dfs.test/t/f"};
	const BfStoreVendor vendor = bf_rest_store_vendor(&session.access, "");
	const BfCatalogName name = {"a.b", "t"};
	BfHttpRequest attempt = {.url = OBJECT};
	BfStoreCredentials credentials;
	BfCatalogNames names;

	if (letter == 'l' || letter == 'e')
		return load(name, letter == 'e' ? "\"etag\"" : NULL, err);
	if (letter == 'i')
		return bf_rest_list(session.rest, session.arena, name.ns, &names, err);
	if (letter >= '0' && letter <= '5')
		return vendor.get(vendor.arg, session.arena, uris[(letter - '0') % 3], letter > '2',
						  &credentials, err);
	if (letter != 's')
		return letter != '\0' && strchr("cnrd", letter) != NULL ? change(letter, name, err) : BF_OK;
	BF_TRY(vendor.sign(vendor.arg, session.arena, uris[0], "region", false, &attempt, err));
	FUZZ_CHECK(bf_http_url_same_origin(OBJECT, attempt.url));
	for (int32_t i = 0; i < attempt.n_headers; i++)
		FUZZ_CHECK(strpbrk(attempt.headers[i].name, "\r\n:") == NULL &&
				   strpbrk(attempt.headers[i].value, "\r\n") == NULL);
	return BF_OK;
}

static void
no_lock(void)
{
}

int
bf_fuzz_rest(const uint8_t *data, size_t size)
{
	static const BfStoreConfig own;
	static _Alignas(16) uint8_t leases[BF_STASH_BYTES_MIN];
	const BfNetHost net = {.host = fuzz_host(), .lock = no_lock, .unlock = no_lock};
	BfRestSettings settings = {.uri = ROOT "/", .warehouse = "w", .delegation = true};
	BfArena *lasting = fuzz_arena((size_t) 64 << 20);
	BfError err = {0};
	BfView letters;

	session = (Session){.arena = fuzz_arena((size_t) 64 << 20),
						.script = {data, (uint32_t) size},
						.access = {.own = &own, .own_dirs = {"s3://b/own"}}};
	letters = next_line(&session.script);
	if (letters.len > 0 && letters.ptr[0] == 'o')
		settings.login = (BfLogin){.kind = BF_LOGIN_OAUTH, .secret = SECRET};
	else
		settings.token = SECRET;
	/* No token is left from another input. */
	bf_lease_share(&net, bf_stash_init(leases, sizeof leases, 1024));
	FUZZ_CHECK(bf_rest_new(lasting, &net, &settings, &session.rest, &err) == BF_OK);
	session.rest->exchange = exchange;
	FUZZ_CHECK(bf_rest_vendor_new(session.rest, (BfCatalogName){"a.b", "t"}, &session.access.vendor,
								  &err) == BF_OK);
	for (uint32_t i = 0; i < letters.len && i < OPERATIONS_MAX; i++)
	{
		BfStatus status;

		bf_error_clear(&err);
		status = operate((char) letters.ptr[i], &err);
		FUZZ_CHECK(status == BF_OK || (err.code == status && err.text[0] != '\0'));
		/* An endpoint is repeated as the catalog has named it. */
		FUZZ_CHECK(strstr(err.text, SECRET) == NULL || strstr(err.text, "S3 endpoint") != NULL);
	}
	bf_arena_free(session.arena);
	bf_arena_free(lasting);
	return 0;
}
