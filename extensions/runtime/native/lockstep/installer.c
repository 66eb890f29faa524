/*
 * A second, much smaller library, for installers that start other programs and so cannot run in
 * lockstep. It freezes the clock, the process ID and the random numbers, which makes the files of a
 * single-threaded installer reproducible.
 */
#include "library.h"

#include <sys/time.h>

/* 2025-12-31, and an ID that is too large for any real process. */
enum { NOW = 1767139200, PID = 5000000 };

int gettimeofday(struct timeval *time, void *zone) {
  *time = (struct timeval){NOW, 0};
  return 0;
}

time_t time(time_t *seconds) {
  if (seconds) *seconds = NOW;
  return NOW;
}

pid_t getpid(void) { return PID; }

/* OpenSSL. */
int RAND_bytes(unsigned char *bytes, int length) {
  static uint64_t state;
  for (int i = 0; i < length; i++) bytes[i] = nextRandom(&state);
  return 1;
}
