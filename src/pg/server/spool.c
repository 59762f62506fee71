/*
 * pg/server/spool.c: see spool.h.
 *
 * The server may close a virtual file at any time, and only the backend may use one. So threads use
 * a descriptor of their own. The server learns the file's size from a byte that the backend writes
 * at its end.
 */
#include "pg/server/spool.h"

#include <fcntl.h>
#include <unistd.h>

#include "commands/tablespace.h"
#include "miscadmin.h"
#include "utils/guc.h"
#include "utils/wait_event.h"

#include "pg/server/host_internal.h"
#include "pg/server/error.h"

#define FILE_NAME "temporary file"

typedef struct Spool
{
	BfSpool spool; /* first: it stands for the whole */
	BfSpoolFile methods;
	MemoryContextCallback callback;
	File file;
	int descriptor; /* -1: there is no file */
	int64 bytes_max;
	int64 bytes_told;
} Spool;

static Spool *
spool_of(BfSpoolFile *f)
{
	return (Spool *) (void *) ((char *) f - offsetof(Spool, methods));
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
		const ssize_t written =
			pwrite(s->descriptor, (const char *) bytes + done, n - done, at + (off_t) done);

		if (written == 0 || (written < 0 && errno != EINTR))
			return bf_error_errno(err, written == 0 ? ENOSPC : errno, FILE_NAME, "write to");
		done += (size_t) Max(written, 0);
	}
	return BF_OK;
}

static BfStatus
read_at(BfSpoolFile *f, int64_t at, void *bytes, size_t n, BfError *err)
{
	return bifang_host_read_with(pread, spool_of(f)->descriptor, at, bytes, n, err);
}

/* After an error, the resource owner deletes the file. */
static void
close_descriptor(void *arg)
{
	Spool *s = arg;

	if (s->descriptor < 0)
		return;
	close(s->descriptor);
	ReleaseExternalFD();
	s->descriptor = -1;
}

static void
create_file(Spool *s)
{
	PrepareTempTablespaces();
	s->file = OpenTemporaryFile(false);
	s->descriptor = fcntl(FileGetRawDesc(s->file), F_DUPFD_CLOEXEC, 0);
	if (s->descriptor < 0)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not open temporary file \"%s\": %m", FilePathName(s->file))));
	ReserveExternalFD();
	s->bytes_max = temp_file_limit < 0 ? PG_INT64_MAX : (int64) temp_file_limit * 1024;
}

static BfStatus
create(void *file, BfError *err)
{
	return spool_of(file)->descriptor < 0 ? BIFANG_GUARD(create_file(spool_of(file)), err) : BF_OK;
}

BfSpool *
bifang_spool_new(MemoryContext cxt)
{
	Spool *s = MemoryContextAllocZero(cxt, sizeof *s);

	s->spool.node_bytes = get_hash_memory_limit();
	s->spool.file = &s->methods;
	s->methods = (BfSpoolFile){create, write_at, read_at};
	s->descriptor = -1;
	s->callback = (MemoryContextCallback){close_descriptor, s};
	MemoryContextRegisterResetCallback(cxt, &s->callback);
	return &s->spool;
}

/* The byte goes into an extent that is new, and so at the end. */
static void
tell_size(Spool *s)
{
	char zero = 0;

	s->bytes_told =
		atomic_fetch_add(&s->spool.file_bytes, (int64) bf_spool_extent_bytes(&s->spool));
	if (FileWrite(s->file, &zero, 1, s->bytes_told, WAIT_EVENT_BUFFILE_WRITE) != 1)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not write to file \"%s\": %m", FilePathName(s->file))));
	bf_spool_give_extent(&s->spool, s->bytes_told);
}

BfStatus
bifang_spool_report_size(BfSpool *spool, BfError *err)
{
	Spool *s = (Spool *) spool;

	if (spool->file_bytes >=
		s->bytes_told + (int64) (bf_spool_extent_bytes(spool) + spool->node_bytes))
		return BIFANG_GUARD(tell_size(s), err);
	return BF_OK;
}

void
bifang_spool_end(BfSpool *spool)
{
	Spool *s = (Spool *) spool;

	if (s->descriptor < 0)
		return;
	close_descriptor(s);

	FileClose(s->file);
}
