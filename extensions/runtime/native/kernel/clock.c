/* Virtual time. Computation takes none of it. */
#include "tasks.h"

#include <sys/time.h>
#include <sys/times.h>

/* A thread that reads the clock this often in a row is waiting for it, and each read then takes longer. */
enum { CHEAP_READS = 1000 };
/* Times are limited to a century, which keeps sums from overflowing. */
#define MAX_SECONDS 3200000000

int64_t now = UPTIME, simulatedNow = UPTIME;
static int64_t wallOffset;

void setTime(int64_t nanos, int64_t wallNanos) {
  simulatedNow = UPTIME + nanos;
  now = MAX(now, simulatedNow);
  wallOffset = wallNanos - simulatedNow;
}

int64_t readClock(void) {
  int64_t excess = (int64_t)++current->clockReads - CHEAP_READS;
  int64_t step = MIN(MAX(1, excess / 64) * MICROSECOND, LEAD / 4);
  current->cpuTime += step;
  self->cpuTime += step;
  return now += step;
}

int64_t wallTime(void) { return now + wallOffset; }
int64_t nanosOf(struct timespec time) { return MIN(time.tv_sec, MAX_SECONDS) * SECOND + time.tv_nsec; }
struct timespec timespecOf(int64_t nanos) { return (struct timespec){nanos / SECOND, nanos % SECOND}; }

int isValidTime(const struct timespec *time) {
  return time == NULL || (time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < SECOND);
}

static int isClock(int clock) { return clock <= CLOCK_BOOTTIME || clock == CLOCK_TAI; }

int isCpuClock(int clock) { return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID; }

/* A negative ID encodes a process or a thread. */
static int64_t cpuTimeOf(int clock) {
  int id = clock < 0 ? ~(clock >> 3) : 0, isOfThread = clock < 0 ? clock & 4 : clock == CLOCK_THREAD_CPUTIME_ID;
  EACH(thread, threads) {
    if (id ? thread->id == id : thread == current) return isOfThread ? thread->cpuTime : thread->process->cpuTime;
  }
  return 0;
}

static int64_t offsetOf(int clock) {
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI) return wallOffset;
  return isCpuClock(clock) ? cpuTimeOf(clock) - now : 0;
}

int64_t deadlineIn(const struct timespec *span) { return span ? now + nanosOf(*span) : NEVER; }
int64_t deadlineAt(int clock, const struct timespec *time) { return time ? nanosOf(*time) - offsetOf(clock) : NEVER; }

SYSCALL(clock_gettime, int clock, struct timespec *time) {
  if (!isClock(clock)) return -EINVAL;
  mayPreempt();
  readClock();
  *time = timespecOf(now + offsetOf(clock));
  return 0;
}

SYSCALL(clock_getres, int clock, struct timespec *resolution) {
  if (!isClock(clock)) return -EINVAL;
  if (resolution) *resolution = timespecOf(1);
  return 0;
}

SYSCALL(gettimeofday, struct timeval *time, struct timezone *zone) {
  mayPreempt();
  int64_t nanos = readClock() + wallOffset;
  if (time) *time = (struct timeval){nanos / SECOND, nanos % SECOND / MICROSECOND};
  if (zone) *zone = (struct timezone){0};
  return 0;
}

SYSCALL(times, struct tms *usage) {
  if (usage) *usage = (struct tms){.tms_utime = self->cpuTime / (10 * MILLISECOND)};
  return readClock() / (10 * MILLISECOND);
}

SYSCALL(clock_nanosleep, int clock, int flags, const struct timespec *time, struct timespec *left) {
  if (time == NULL) return -EFAULT;
  if (!isClock(clock) || !isValidTime(time)) return -EINVAL;
  if (isCpuClock(clock)) unsupported("slept on a CPU clock, which is not supported");
  int64_t deadline = flags & TIMER_ABSTIME ? deadlineAt(clock, time) : deadlineIn(time);
  if (hasExpired(MAX(now + MICROSECOND, deadline))) return 0;
  if (left && !(flags & TIMER_ABSTIME) && interruption()) *left = timespecOf(current->wait.deadline - now);
  return BLOCKED_ONCE;
}

SYSCALL(nanosleep, const struct timespec *span, struct timespec *left) {
  return sys_clock_nanosleep(CLOCK_MONOTONIC, 0, span, left);
}
