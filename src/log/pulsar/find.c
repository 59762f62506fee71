/*
 * log/pulsar/find.c: which files below a path hold ledgers, by their names.
 */
#include "log/pulsar/internal.h"

/* <tenant>/<cluster>/<namespace>/persistent/<topic>/<ledger>, and some to spare. */
#define DEPTH_MAX 12

typedef struct Name
{
	const char *path;
	BfPathKind kind;
	struct Name *next;
} Name;

typedef struct Listing
{
	BfArena *arena;
	const char *dir;
	Name *first;
	Name **last;
	bool rocksdb; /* as bookies have it beside their logs; its own files are called *.log, too */
} Listing;

static BfStatus
add_name(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	BfPathKind kind = info->file.kind;
	Listing *l = arg;
	int64_t ledger;
	Name *n;

	l->rocksdb |= kind == BF_PATH_FILE && strcmp(name, "CURRENT") == 0;
	if (name[0] == '.' || strcmp(name, "lost+found") == 0 ||
		(kind != BF_PATH_DIR && bfi_pulsar_name(name, &ledger) == BFI_PULSAR_OTHER))
		return BF_OK;
	BF_NEW(l->arena, n, 1, err);
	BF_TRY_PTR(l->arena, n->path, bf_arena_printf(l->arena, "%s/%s", l->dir, name), err);
	n->kind = kind;
	*l->last = n;
	l->last = &n->next;
	return BF_OK;
}

static BfStatus
add_copy(BfArena *a, BfiPulsarFound *found, int64_t ledger, BfPulsarForm form, const char *path,
		 BfError *err)
{
	BfiPulsarCopy copy = {ledger, form, path};

	BF_ASSERT(ledger >= 0 && form != BF_PULSAR_ENTRY_LOGS);
	if (path == NULL)
		return bf_arena_fail(a, 0, err);
	return bf_buffer_append(found->copies, &copy, sizeof copy, err);
}

static BfStatus
find(BfArena *a, BfStore *files, const Name *n, int depth, BfiPulsarFound *found, BfError *err);

static BfStatus
find_below(BfArena *a, BfStore *files, const char *dir, int depth, BfiPulsarFound *found,
		   BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	Listing l = {a, dir, NULL, NULL, false};

	l.last = &l.first;
	BF_TRY(bf_check_cancel(host, err));
	if (depth > DEPTH_MAX)
	{
		bf_error(err, BF_ERR_LIMIT, "directories are nested more than %d deep", DEPTH_MAX);
		return bf_error_object(err, dir);
	}
	BF_TRY(bf_store_list(a, files, dir, false, add_name, &l, err));
	for (const Name *n = l.first; n != NULL && !l.rocksdb; n = n->next)
		BF_TRY(find(a, files, n, depth + 1, found, err));
	return BF_OK;
}

/* Either object stands for the ledger, so that the loss of the other one is seen. */
static BfStatus
find(BfArena *a, BfStore *files, const Name *n, int depth, BfiPulsarFound *found, BfError *err)
{
	const char *slash = strrchr(n->path, '/');
	int64_t ledger;
	BfiPulsarName name = bfi_pulsar_name(slash != NULL ? slash + 1 : n->path, &ledger);

	if (n->kind == BF_PATH_DIR && name == BFI_PULSAR_MAP_DIRECTORY)
		return add_copy(a, found, ledger, BF_PULSAR_MAP_FILE,
						bf_arena_printf(a, "%s/data", n->path), err);
	if (n->kind == BF_PATH_DIR)
		return find_below(a, files, n->path, depth, found, err);
	switch (name)
	{
		case BFI_PULSAR_DATA_OBJECT:
			return add_copy(a, found, ledger, BF_PULSAR_OBJECTS, n->path, err);
		case BFI_PULSAR_INDEX_OBJECT:
			return add_copy(a, found, ledger, BF_PULSAR_OBJECTS,
							bf_arena_strndup(a, n->path, strlen(n->path) - strlen("-index")), err);
		case BFI_PULSAR_ENTRY_LOG:
			return bf_buffer_append(found->logs, &n->path, sizeof n->path, err);
		case BFI_PULSAR_STREAMED_INDEX:
			bf_error(err, BF_ERR_UNSUPPORTED, "streaming offload is not supported");
			return bf_error_object(err, n->path);
		default: return BF_OK;
	}
}

BfStatus
bfi_pulsar_find(BfArena *a, BfStore *files, const char *path, BfiPulsarFound *found, BfError *err)
{
	size_t len = strlen(path);
	BfStoreInfo info;
	Name n = {0};

	while (len > 1 && path[len - 1] == '/')
		len--;
	BF_TRY_PTR(a, n.path, bf_arena_strndup(a, path, len), err);
	BF_TRY(bf_store_stat(a, files, n.path, &info, err));
	n.kind = info.file.kind == BF_PATH_MISSING && bf_is_uri(path) ? BF_PATH_DIR : info.file.kind;
	return find(a, files, &n, 0, found, err);
}
