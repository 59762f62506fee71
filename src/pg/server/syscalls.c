/*
 * pg/server/syscalls.c: see syscalls.h.
 */
#include "pg/server/syscalls.h"

#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

/* The kernel's values of STATX_INO, STATX_BTIME, STATX_MNT_ID and RENAME_NOREPLACE. */
#define FIELD_INODE 0x100U
#define FIELD_BIRTH 0x800U
#define FIELD_MOUNT_ID 0x1000U
#define NO_REPLACE 1U

#define MOUNT_ID_LABEL "\nmnt_id:"

/* The answer of statx(2), whose layout is the same on every architecture. */
typedef struct FileStatus
{
	uint32_t fields; /* which of the optional members are filled */
	uint8_t unused1[28];
	uint64_t inode;
	uint8_t unused2[40];
	int64_t birth_seconds;
	uint32_t birth_nanoseconds;
	uint8_t unused3[44];
	uint32_t device_major;
	uint32_t device_minor;
	uint64_t mount_id;
	uint8_t unused4[104];
} FileStatus;

_Static_assert(sizeof(FileStatus) == 256 && offsetof(FileStatus, birth_seconds) == 80 &&
				   offsetof(FileStatus, mount_id) == 144,
			   "the layout of the kernel's struct statx");

/* Falls back to stat() only if the kernel has no statx. After any other failure, an answer without
 * the birth time would give the file a second identity. */
static bool
read_status(const char *path, unsigned fields, FileStatus *out)
{
	struct stat st;

	memset(out, 0, sizeof *out);
	if (syscall(SYS_statx, AT_FDCWD, path, 0, FIELD_INODE | fields, out) == 0)
		return true;
	if (errno != ENOSYS || stat(path, &st) != 0)
		return false;
	out->inode = st.st_ino;
	out->device_major = major(st.st_dev);
	out->device_minor = minor(st.st_dev);
	return true;
}

bool
bifang_file_birth(const char *path, BifangFileBirth *out)
{
	FileStatus status;

	if (!read_status(path, FIELD_BIRTH, &status))
		return false;
	if ((status.fields & FIELD_BIRTH) != 0)
		*out = (BifangFileBirth){status.inode, status.birth_seconds, status.birth_nanoseconds};
	else
		*out = (BifangFileBirth){.inode = status.inode};
	return true;
}

/* Reads the mount ID of an open file from /proc. Without /proc, *id stays as it is. */
static bool
read_mount_id(int file, uint64_t *id)
{
	char path[64];
	char text[256] = "";
	const char *line;
	ssize_t n;
	int fd;

	snprintf(path, sizeof path, "/proc/self/fdinfo/%d", file);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return errno == ENOENT || errno == EACCES;
	n = read(fd, text, sizeof text - 1);
	close(fd);
	line = strstr(text, MOUNT_ID_LABEL);
	if (line != NULL)
		*id = strtoull(line + strlen(MOUNT_ID_LABEL), NULL, 10);
	return n >= 0;
}

bool
bifang_file_mount(const char *path, BifangMount *out)
{
	FileStatus status;
	bool found;
	int file;

	if (!read_status(path, FIELD_MOUNT_ID, &status))
		return false;
	*out = (BifangMount){.device = makedev(status.device_major, status.device_minor)};
	if ((status.fields & FIELD_MOUNT_ID) != 0)
	{
		out->id = status.mount_id;
		return true;
	}
	file = open(path, O_PATH | O_CLOEXEC);
	if (file < 0)
		return false;
	found = read_mount_id(file, &out->id);
	close(file);
	return found;
}

bool
bifang_rename_no_replace(const char *from, const char *to)
{
#ifdef __GLIBC__
	/* The tests of power failures intercept glibc's function, and would miss a raw call. */
	long result = renameat2(AT_FDCWD, from, AT_FDCWD, to, NO_REPLACE);
#else
	long result = syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, NO_REPLACE);
#endif

	if (result != 0 && (errno == EINVAL || errno == ENOSYS))
		return link(from, to) == 0 && unlink(from) == 0;
	return result == 0;
}
