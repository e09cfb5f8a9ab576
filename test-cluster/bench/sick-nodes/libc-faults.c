// Preloaded into a node to inject disk and clock faults. libc-faults.ts changes the settings through a shared file.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define BLOCK_BYTES 4096
#define POLL_MS 10
// Declares `next`, the C library's version of a function.
#define NEXT(name)               \
  static __typeof__(name) *next; \
  if (next == NULL) next = dlsym(RTLD_NEXT, #name)

struct faults {
  int64_t sync_delay_ms, clock_offset_seconds, bad_position, bad_inode, failed_reads;
};

static struct faults none;
static volatile struct faults *faults = &none;

__attribute__((constructor)) static void map_settings(void) {
  const char *path = getenv("LIBC_FAULTS_FILE");
  if (path == NULL) return;
  int fd = open(path, O_RDWR);
  faults = mmap(NULL, sizeof none, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (faults == MAP_FAILED) abort();
  close(fd);
}

static void delay_sync(void) {
  for (int64_t waited_ms = 0; waited_ms < faults->sync_delay_ms; waited_ms += POLL_MS) usleep(POLL_MS * 1000);
}

int fsync(int fd) {
  NEXT(fsync);
  delay_sync();
  return next(fd);
}

int fdatasync(int fd) {
  NEXT(fdatasync);
  delay_sync();
  return next(fd);
}

static int fails_to_read(int fd, off64_t position, size_t size) {
  struct stat file;
  if (faults->bad_inode == 0 || fstat(fd, &file) != 0 || (int64_t)file.st_ino != faults->bad_inode) return 0;
  if (position >= faults->bad_position + BLOCK_BYTES || position + (off64_t)size <= faults->bad_position) return 0;
  faults->failed_reads++;
  errno = EIO;
  return 1;
}

ssize_t pread64(int fd, void *target, size_t size, off64_t position) {
  NEXT(pread64);
  return fails_to_read(fd, position, size) ? -1 : next(fd, target, size, position);
}

ssize_t pread(int fd, void *target, size_t size, off_t position) { return pread64(fd, target, size, position); }

// Apache Kafka serves fetches with this call.
ssize_t sendfile64(int socket, int fd, off64_t *position, size_t size) {
  NEXT(sendfile64);
  return position != NULL && fails_to_read(fd, *position, size) ? -1 : next(socket, fd, position, size);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  NEXT(clock_gettime);
  int result = next(clock, now);
  if (result == 0 && clock == CLOCK_REALTIME) now->tv_sec += faults->clock_offset_seconds;
  return result;
}

int gettimeofday(struct timeval *now, void *zone) {
  struct timespec exact;
  int result = clock_gettime(CLOCK_REALTIME, &exact);
  TIMESPEC_TO_TIMEVAL(now, &exact);
  return result;
}
