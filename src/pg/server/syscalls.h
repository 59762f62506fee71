/*
 * pg/server/syscalls.h: the system calls that some supported C libraries or kernels lack.
 *
 * The oldest supported systems have glibc 2.28 or musl 1.2.3, and Linux 4.18. A result depends on
 * the running kernel alone, never on the headers of the build. This matters because ownership
 * markers store a file's birth time: a build that saw none would take its own cluster for a copy.
 *
 * A function that fails returns false and sets errno. None needs the server, so
 * test/platforms/syscalls.c runs them with each C library.
 */
#ifndef BIFANG_PG_SERVER_SYSCALLS_H
#define BIFANG_PG_SERVER_SYSCALLS_H

#include <stdbool.h>
#include <stdint.h>

/* The inode and the birth time of a file, which together tell it from a copy. The time is 0 if the
 * kernel or the file system does not report one. */
typedef struct BifangFileBirth
{
	uint64_t inode;
	int64_t seconds;
	uint32_t nanoseconds;
} BifangFileBirth;

/* The mount that holds a file. */
typedef struct BifangMount
{
	uint64_t device;
	uint64_t id; /* tells bind mounts of one device apart; 0 before Linux 5.8 without /proc */
} BifangMount;

/* Reads a file's inode and birth time. Symbolic links are followed. */
extern bool bifang_file_birth(const char *path, BifangFileBirth *out);
/* Finds the mount that holds a file. Symbolic links are followed. */
extern bool bifang_file_mount(const char *path, BifangMount *out);
/* Renames a regular file, or fails with EEXIST if the new name is taken. Where the file system has
 * no such rename, as on NFS, a crash can leave the file with both names. */
extern bool bifang_rename_no_replace(const char *from, const char *to);

#endif
