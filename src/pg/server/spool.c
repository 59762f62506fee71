/*
 * pg/server/spool.c: see spool.h.
 *
 * The server may close a virtual file at any time, and only the backend may use one. So threads use
 * a descriptor of their own. The server learns the file's size from a byte that the backend writes
 * at its end.
 *
 * The kernel lets only one thread at a time write to a file. So many workers get several files,
 * which take the spool's extents in turn.
 */
#include "pg/server/spool.h"

#include <fcntl.h>
#include <unistd.h>

#include "commands/tablespace.h"
#include "miscadmin.h"
#include "utils/guc.h"
#include "utils/wait_event.h"

#include "engine/pipeline/work.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/host_internal.h"

#define FILE_NAME "temporary file"
#define FILES_MAX 16
/* The kernel takes a millisecond to drop the pages of so many bytes. */
#define CLOSED_ALONE_BYTES_MAX (INT64CONST(8) << 20)

typedef struct Spool
{
	BfSpool spool; /* first: it stands for the whole */
	BfSpoolFile methods;
	MemoryContextCallback callback;
	int n_files;
	int n_open;
	File files[FILES_MAX];
	int descriptors[FILES_MAX];
	atomic_int n_closed;
	int64 bytes_max;
	int64 bytes_told;
} Spool;

static Spool *
spool_of(BfSpoolFile *f)
{
	return (Spool *) (void *) ((char *) f - offsetof(Spool, methods));
}

/* The place of some of the spool's bytes in one of its files. */
typedef struct Piece
{
	int file;
	int64 at;
	size_t n;
} Piece;

static Piece
piece_at(const Spool *s, int64 at, size_t n)
{
	const int64 size = (int64) bf_spool_extent_bytes(&s->spool);

	if (s->n_files == 1)
		return (Piece){0, at, n};
	return (Piece){(int) (at / size % s->n_files), at / size / s->n_files * size + at % size,
				   Min(n, (size_t) (size - at % size))};
}

static BfStatus
write_at(BfSpoolFile *f, int64_t at, const void *bytes, size_t n, BfError *err)
{
	const Spool *s = spool_of(f);

	if (at + (int64) n > s->bytes_max)
	{
		bf_error(err, BF_ERR_LIMIT, "temporary file size exceeds temp_file_limit (%lldkB)",
				 (long long) (s->bytes_max / 1024));
		err->sys_errno = EFBIG;
		return BF_ERR_LIMIT;
	}
	for (size_t done = 0; done < n;)
	{
		const Piece p = piece_at(s, at + (int64) done, n - done);
		const ssize_t written =
			pwrite(s->descriptors[p.file], (const char *) bytes + done, p.n, p.at);

		if (written == 0 || (written < 0 && errno != EINTR))
			return bf_error_errno(err, written == 0 ? ENOSPC : errno, FILE_NAME, "write to");
		done += (size_t) Max(written, 0);
	}
	return BF_OK;
}

static BfStatus
read_at(BfSpoolFile *f, int64_t at, void *bytes, size_t n, BfError *err)
{
	const Spool *s = spool_of(f);

	for (size_t done = 0; done < n;)
	{
		const Piece p = piece_at(s, at + (int64) done, n - done);

		BF_TRY(bifang_host_read_with(pread, s->descriptors[p.file], p.at, (char *) bytes + done,
									 p.n, err));
		done += p.n;
	}
	return BF_OK;
}

/* Several threads may call it at once. */
static void
close_descriptors(void *arg, int32_t worker)
{
	Spool *s = arg;

	for (int i; (i = s->n_closed++) < s->n_open;)
		close(s->descriptors[i]);
}

/* After an error, the resource owner deletes the files. */
static void
release_descriptors(void *arg)
{
	Spool *s = arg;

	close_descriptors(s, 0);
	for (; s->n_open > 0; s->n_open--)
		ReleaseExternalFD();
	s->n_closed = 0;
}

static void
create_files(Spool *s)
{
	/* Only threads that write at once gain from several files. */
	if (s->n_open == 0 && s->spool.n_threads < 2)
		s->n_files = 1;
	PrepareTempTablespaces();
	for (; s->n_open < s->n_files; s->n_open++)
	{
		const File file = s->files[s->n_open] = OpenTemporaryFile(false);

		s->descriptors[s->n_open] = fcntl(FileGetRawDesc(file), F_DUPFD_CLOEXEC, 0);
		if (s->descriptors[s->n_open] < 0)
			ereport(ERROR,
					(errcode_for_file_access(),
					 errmsg("could not open temporary file \"%s\": %m", FilePathName(file))));
		ReserveExternalFD();
	}
	s->bytes_max = temp_file_limit < 0 ? PG_INT64_MAX : (int64) temp_file_limit * 1024;
}

static BfStatus
create(void *file, BfError *err)
{
	Spool *s = spool_of(file);

	return s->n_open < s->n_files ? BIFANG_GUARD(create_files(s), err) : BF_OK;
}

BfSpool *
bifang_spool_new(MemoryContext cxt, int n_workers)
{
	Spool *s = MemoryContextAllocZero(cxt, sizeof *s);

	s->spool.node_bytes = get_hash_memory_limit();
	s->spool.file = &s->methods;
	s->methods = (BfSpoolFile){create, write_at, read_at};
	s->n_files = n_workers > 3 ? Min(n_workers, Min(FILES_MAX, max_safe_fds / FILES_MAX + 1)) : 1;
	s->callback = (MemoryContextCallback){release_descriptors, s};
	MemoryContextRegisterResetCallback(cxt, &s->callback);
	return &s->spool;
}

/* The bytes go into extents that are new, and so at the end of each file. */
static void
tell_size(Spool *s)
{
	const int64 size = (int64) bf_spool_extent_bytes(&s->spool);
	char zero = 0;

	s->bytes_told = atomic_fetch_add(&s->spool.file_bytes, size * s->n_files);
	for (int64 at = s->bytes_told; at < s->bytes_told + size * s->n_files; at += size)
	{
		const Piece p = piece_at(s, at, 1);

		if (FileWrite(s->files[p.file], &zero, 1, p.at, WAIT_EVENT_BUFFILE_WRITE) != 1)
			ereport(ERROR, (errcode_for_file_access(), errmsg("could not write to file \"%s\": %m",
															  FilePathName(s->files[p.file]))));
		bf_spool_give_extent(&s->spool, at);
	}
}

BfStatus
bifang_spool_report_size(BfSpool *spool, BfError *err)
{
	Spool *s = (Spool *) spool;

	if (spool->file_bytes >=
		s->bytes_told + (int64) (bf_spool_extent_bytes(spool) + spool->node_bytes) * s->n_files)
		return BIFANG_GUARD(tell_size(s), err);
	return BF_OK;
}

/* The files lose their pages with the last descriptor. */
void
bifang_spool_end(BfSpool *spool)
{
	Spool *s = (Spool *) spool;
	const int n = (int) Min(s->n_open, spool->file_bytes / CLOSED_ALONE_BYTES_MAX);

	for (int i = 0; i < s->n_open; i++)
		FileClose(s->files[i]);
	if (n > 1)
		bf_work_run(bifang_host(), n, close_descriptors, s);
	release_descriptors(s);
}
