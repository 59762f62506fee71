/*
 * Tests src/pg/server/syscalls.c on this kernel, and on simulated older ones.
 *
 * libc.sh compiles that file so that its calls of syscall() and renameat2() arrive here. The
 * argument is the inode and birth time of the working directory, as stat(1) prints them.
 */
#include "pg/server/syscalls.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define EXPECT(condition) expect(condition, #condition)
#define STATX_HAS_BIRTH 0x800U
#define STATX_HAS_MOUNT_ID 0x1000U
#define STATX_MOUNT_ID_OFFSET 144

typedef struct Kernel
{
	const char *name;
	int statx_errno;		 /* 0: the call works */
	uint32_t missing_fields; /* the fields that statx does not report */
	int rename_errno;		 /* 0: the call works */
} Kernel;

static Kernel kernel;
static int n_failed;

int
simulated_renameat2(int from_dir, const char *from, int to_dir, const char *to, unsigned flags)
{
	errno = kernel.rename_errno;
	return errno != 0 ? -1 : (int) syscall(SYS_renameat2, from_dir, from, to_dir, to, flags);
}

static long
simulated_statx(int dir, const char *path, int flags, unsigned fields, uint32_t *answer)
{
	errno = kernel.statx_errno;
	if (errno != 0 || syscall(SYS_statx, dir, path, flags, fields, answer) != 0)
		return -1;
	answer[0] &= ~kernel.missing_fields;
	if ((answer[0] & STATX_HAS_MOUNT_ID) == 0)
		memset((char *) answer + STATX_MOUNT_ID_OFFSET, 0, sizeof(uint64_t));
	return 0;
}

/* Both calls begin with a directory, a path and a number. */
long
simulated_syscall(long number, ...)
{
	va_list args;
	const char *path;
	int dir, third;
	long result;

	va_start(args, number);
	dir = va_arg(args, int);
	path = va_arg(args, const char *);
	third = va_arg(args, int);
	if (number == SYS_statx)
	{
		unsigned fields = va_arg(args, unsigned);

		result = simulated_statx(dir, path, third, fields, va_arg(args, void *));
	}
	else
	{
		const char *to = va_arg(args, const char *);

		result = simulated_renameat2(dir, path, third, to, va_arg(args, unsigned));
	}
	va_end(args);
	return result;
}

static void
expect(bool holds, const char *condition)
{
	if (!holds)
		printf("%s: expected %s\n", kernel.name, condition);
	n_failed += !holds;
}

/* Returns 0 if there is no such file. */
static uint64_t
inode_of(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 ? st.st_ino : 0;
}

static uint64_t
create_file(const char *path)
{
	EXPECT(close(creat(path, 0600)) == 0);
	return inode_of(path);
}

static void
test_rename(void)
{
	const uint64_t moved = create_file("moved");
	const uint64_t taken = create_file("taken");

	EXPECT(!bifang_rename_no_replace("moved", "taken") && errno == EEXIST);
	EXPECT(inode_of("moved") == moved && inode_of("taken") == taken);
	EXPECT(bifang_rename_no_replace("moved", "free"));
	EXPECT(inode_of("moved") == 0 && inode_of("free") == moved);
	EXPECT(!bifang_rename_no_replace("moved", "other") && errno == ENOENT);
	EXPECT(unlink("free") == 0 && unlink("taken") == 0);
}

static void
test_birth(const char *by_stat)
{
	BifangFileBirth birth = {0};
	char text[64];

	EXPECT(bifang_file_birth(".", &birth) && birth.inode == inode_of("."));
	snprintf(text, sizeof text, "%llu-%lld.%09u", (unsigned long long) birth.inode,
			 (long long) birth.seconds, birth.nanoseconds);
	if (kernel.statx_errno == 0 && (kernel.missing_fields & STATX_HAS_BIRTH) == 0)
		EXPECT(strcmp(text, by_stat) == 0);
	else
		EXPECT(birth.seconds == 0 && birth.nanoseconds == 0);
	EXPECT(!bifang_file_birth("missing", &birth) && errno == ENOENT);
}

/* `here` is the real kernel's answer for the working directory. */
static void
test_mount(BifangMount here)
{
	BifangMount mount;

	EXPECT(bifang_file_mount(".", &mount) && mount.device == here.device && mount.id == here.id);
	EXPECT(bifang_file_mount("/proc", &mount) && mount.device != here.device &&
		   mount.id != here.id);
	EXPECT(!bifang_file_mount("missing", &mount) && errno == ENOENT);
}

/* A call that exists and fails must not lead to a fallback. */
static void
test_failures(void)
{
	BifangFileBirth birth;
	BifangMount mount;

	kernel = (Kernel){"a failing disk", EIO, 0, EIO};
	EXPECT(!bifang_file_birth(".", &birth) && errno == EIO);
	EXPECT(!bifang_file_mount(".", &mount) && errno == EIO);
	EXPECT(!bifang_rename_no_replace("missing", "other") && errno == EIO);
}

int
main(int argc, char **argv)
{
	static const Kernel kernels[] = {
		{"this kernel", 0, 0, 0},
		{"Linux 4.18", 0, STATX_HAS_MOUNT_ID, 0},
		{"NFS", 0, STATX_HAS_BIRTH, EINVAL},
		{"a kernel with neither call", ENOSYS, 0, ENOSYS},
	};
	BifangMount here;

	if (argc != 2 || !bifang_file_mount(".", &here))
		return EXIT_FAILURE;
	for (size_t i = 0; i < sizeof kernels / sizeof *kernels; i++)
	{
		kernel = kernels[i];
		test_rename();
		test_birth(argv[1]);
		test_mount(here);
	}
	test_failures();
	return n_failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
