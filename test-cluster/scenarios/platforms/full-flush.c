// Simulates the syncs of macOS, where Node.js and LevelDB use F_FULLFSYNC. Each sync flushes the cache of the whole
// drive in 5 to 20 ms. All processes share that drive, which runs one flush at a time. The real disk is not synced, so
// that its speed does not change the result.
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#define FLUSH_US_MIN 5000
#define FLUSH_US_MAX 20000

static long long now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

// DRIVE_FILE stores when the drive becomes idle. No lock is held during the wait, because a paused process must not
// block the drive.
int fsync(int fd) {
  if (fcntl(fd, F_GETFD) < 0) return -1;
  int drive = open(getenv("DRIVE_FILE"), O_RDWR | O_CLOEXEC);
  if (drive < 0) return -1;
  flock(drive, LOCK_EX);
  long long idle_us = 0, start_us = now_us();
  if (pread(drive, &idle_us, sizeof idle_us, 0) < 0) abort();
  if (idle_us < start_us) idle_us = start_us;
  idle_us += FLUSH_US_MIN + random() % (FLUSH_US_MAX - FLUSH_US_MIN);
  if (pwrite(drive, &idle_us, sizeof idle_us, 0) < 0) abort();
  flock(drive, LOCK_UN);
  close(drive);
  for (long long left_us; (left_us = idle_us - now_us()) > 0;) usleep(left_us);
  return 0;
}

int fdatasync(int fd) { return fsync(fd); }
