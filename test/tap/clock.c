/*
 * A clock that a test sets forward, between a server and the C library (LD_PRELOAD). The file
 * CLOCK_FILE has the seconds that it is ahead, as a 64-bit number. A file that is renamed gets that
 * clock's time, so that files are as old as they would be.
 */
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t *ahead;

__attribute__((constructor)) static void
map_file(void)
{
	int fd = open(getenv("CLOCK_FILE"), O_RDONLY);

	ahead = mmap(NULL, sizeof *ahead, PROT_READ, MAP_SHARED, fd, 0);
	if (ahead == MAP_FAILED)
		abort();
	close(fd);
}

int
clock_gettime(clockid_t clock, struct timespec *now)
{
	int result = (int) syscall(SYS_clock_gettime, clock, now);

	if (clock == CLOCK_REALTIME && ahead != NULL)
		now->tv_sec += *ahead;
	return result;
}

int
gettimeofday(struct timeval *out, void *zone)
{
	struct timespec now;

	(void) zone;
	clock_gettime(CLOCK_REALTIME, &now);
	*out = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
	return 0;
}

int
renameat2(int from_dir, const char *from, int to_dir, const char *to, unsigned int flags)
{
	struct timespec now[2];

	clock_gettime(CLOCK_REALTIME, &now[0]);
	now[1] = now[0];
	(void) utimensat(from_dir, from, now, 0);
	return (int) syscall(SYS_renameat2, from_dir, from, to_dir, to, flags);
}
