/*
 * See test_store_peer.h.
 */
#include "unit/test_store_peer.h"

#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/sort.h"
#include "net/http/call.h"
#include "store/driver.h"

#define NAMES_MAX 64

static struct
{
	pid_t pid;
	int input;
	char url[64];
} peer;

static void
stop_peer(void *arg)
{
	(void) arg;
	close(peer.input);
	(void) waitpid(peer.pid, NULL, 0);
	test_net_environment(NULL);
}

static void
spawn_peer(void)
{
	char *argv[] = {"perl", "test/tap/store_peer.pl", NULL};
	posix_spawn_file_actions_t actions;
	int in[2];
	int out[2];

	memset(&peer, 0, sizeof peer);
	if (pipe2(in, O_CLOEXEC) != 0 || pipe2(out, O_CLOEXEC) != 0)
		abort();
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, in[0], 0);
	posix_spawn_file_actions_adddup2(&actions, out[1], 1);
	if (posix_spawnp(&peer.pid, argv[0], &actions, NULL, argv, environ) != 0)
		abort();
	posix_spawn_file_actions_destroy(&actions);
	close(in[0]);
	close(out[1]);
	if (read(out[0], peer.url, sizeof peer.url - 1) <= 0 ||
		!bf_arena_on_cleanup(test_arena(), stop_peer, NULL))
		abort();
	close(out[0]);
	peer.url[strcspn(peer.url, "\n")] = '\0';
	peer.input = in[1];
}

BfStore *
peer_start(void)
{
	static int n_started = 0;
	BfArena *a = test_arena();
	BfStoreHost host = {
		.net = test_net_host(), .schemes = bf_store_schemes, .prefetch_bytes_max = 16 * MIB};
	BfStore store = {.host = bf_arena_memdup(a, &host, sizeof host)};

	spawn_peer();
	store.config.principal = bf_arena_printf(a, "principal %d", ++n_started);
	store.config.settings = (BfStoreSettings){
		.s3_endpoint = peer.url,
		.gcs_endpoint = peer.url,
		.azure_endpoint = bf_arena_printf(a, "%s/account", peer.url),
		.hdfs_namenodes = bf_arena_printf(a, "%s/standby, %s/webhdfs/v1/", peer.url, peer.url),
		.store_timeout = 300};
	store.config.credentials = (BfStoreCredentials){.s3_access_key_id = "key",
													.s3_secret_access_key = "secret",
													.gcs_access_key_id = "key",
													.gcs_secret_access_key = "secret",
													.azure_account_key = "c2VjcmV0",
													.hdfs_user = "lake"};
	return bf_arena_memdup(a, &store, sizeof store);
}

const char *
peer_url(void)
{
	return peer.url;
}

static const char *
tell_peer(const char *path, const char *body)
{
	BfHttpCall call = {.net = test_net_host(),
					   .request = {.method = "POST",
								   .url = bf_arena_printf(test_arena(), "%s/%s", peer.url, path),
								   .body = bf_http_text(body),
								   .settings.bytes_max = 16 * MIB}};
	BfError err;

	if (bf_http_call(&call, test_arena(), &err) != BF_OK || call.response.status != 200)
		abort();
	return (const char *) call.response.body.ptr;
}

void
peer_script(const char *commands)
{
	(void) tell_peer("_script", commands);
}

const char *
peer_log(void)
{
	return tell_peer("_log", "");
}

int
count_of(const char *text, const char *part)
{
	int n = 0;

	for (const char *p = strstr(text, part); p != NULL; p = strstr(p + 1, part))
		n++;
	return n;
}

BfView
some_bytes(int64_t n, uint64_t seed)
{
	uint64_t *words = bf_arena_alloc(test_arena(), (size_t) n + 8);

	for (int64_t i = 0; i <= n / 8; i++)
		words[i] = ((uint64_t) i + (seed << 40) + 1) * UINT64_C(0x9e3779b97f4a7c15) + seed;
	return (BfView){(const uint8_t *) words, (uint32_t) n};
}

static BfStatus
write_all(BfArena *a, BfStore *store, const char *uri, BfStoreCreate how, BfView bytes)
{
	BfStoreWriter *w;

	BF_TRY(bf_store_create(a, store, uri, how, &w, &test_err));
	BF_TRY(bf_store_write(w, bytes.ptr, bytes.len / 3, &test_err));
	BF_TRY(bf_store_write(w, bytes.ptr + bytes.len / 3, bytes.len - bytes.len / 3, &test_err));
	return bf_store_finish(w, &test_err);
}

BfStatus
put_file(BfStore *store, const char *uri, BfStoreCreate how, BfView bytes)
{
	BfArena *a = test_arena();
	BfStatus status = write_all(a, store, uri, how, bytes);

	bf_arena_reset(a);
	return status;
}

static BfStatus
compare_all(BfArena *a, BfFileRef ref, BfView bytes)
{
	BfStoreFile *f;
	uint8_t *got;

	BF_TRY(bf_store_open(a, ref, &f, &test_err));
	BF_NEW_RAW(a, got, bf_store_size(f), &test_err);
	BF_TRY(bf_store_read(f, 0, got, (size_t) bf_store_size(f), &test_err));
	if (!bf_view_equal((BfView){got, (uint32_t) bf_store_size(f)}, bytes))
		test_fail(__FILE__, __LINE__, "%s has other bytes", ref.uri);
	return BF_OK;
}

BfStatus
expect_file(BfFileRef ref, BfView bytes)
{
	BfArena *a = test_arena();
	BfStatus status = compare_all(a, ref, bytes);

	bf_arena_reset(a);
	return status;
}

typedef struct Names
{
	size_t n;
	const char *list[NAMES_MAX];
} Names;

static BfStatus
add_name(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	Names *names = arg;

	BF_DATA(err, names->n < NAMES_MAX, -1, "too many names");
	names->list[names->n++] =
		bf_arena_printf(test_arena(), "%s%s", name, info->file.kind == BF_PATH_DIR ? "/" : "");
	return BF_OK;
}

static int
compare_names(const void *a, const void *b)
{
	return strcmp(*(const char *const *) a, *(const char *const *) b);
}

const char *
listing_of(BfStore *store, const char *prefix, bool recursive)
{
	const char *text = "";
	Names names = {0};

	if (bf_store_list(test_arena(), store, prefix, recursive, add_name, &names, &test_err) != BF_OK)
		return test_err.text;
	bf_sort((void *) names.list, names.n, sizeof *names.list, compare_names);
	for (size_t i = 0; i < names.n; i++)
		text = bf_arena_printf(test_arena(), "%s%s%s", text, i > 0 ? " " : "", names.list[i]);
	return text;
}
