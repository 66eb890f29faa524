/* Clocks, sleeps and timers, in virtual time. */
#include "library.h"

#include <string.h>
#include <sys/time.h>
#include <sys/times.h>
#include <unistd.h>

#define MILLION 1000000ll
#define FAR_FUTURE_SECONDS 4000000000000
#define YIELD_MICROS 10
#define TICKS_PER_SECOND 100

int64_t tick(void) {
  if (self == NULL && !hasEnded) reportFailure("it has a thread that runs outside the scheduler");
  return ++world->now;
}

static int64_t offsetOf(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? world->wallOffset : 0;
}

static int64_t microsOf(const struct timespec *time) {
  if (time == NULL || time->tv_sec > FAR_FUTURE_SECONDS) return NEVER;
  return time->tv_sec < 0 ? 0 : time->tv_sec * MILLION + (time->tv_nsec + 999) / 1000;
}

static struct timespec timespecOf(int64_t micros) { return (struct timespec){micros / MILLION, micros % MILLION * 1000}; }

int64_t deadlineAfter(int64_t micros) { return micros < 0 || micros == NEVER ? NEVER : world->now + micros; }
int64_t deadlineIn(const struct timespec *span) { return deadlineAfter(microsOf(span)); }

int64_t deadlineAt(clockid_t clock, const struct timespec *time) {
  int64_t micros = microsOf(time);
  return micros == NEVER ? NEVER : micros - offsetOf(clock);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  *time = timespecOf(tick() + offsetOf(clock));
  return 0;
}

int timespec_get(struct timespec *time, int base) { return clock_gettime(CLOCK_REALTIME, time) == 0 ? base : 0; }

int clock_getres(clockid_t clock, struct timespec *resolution) {
  if (resolution) *resolution = timespecOf(1);
  return 0;
}

int gettimeofday(struct timeval *time, void *zone) {
  int64_t now = tick() + world->wallOffset;
  *time = (struct timeval){now / MILLION, now % MILLION};
  if (zone) memset(zone, 0, sizeof(struct timezone));
  return 0;
}

time_t time(time_t *seconds) {
  time_t now = (tick() + world->wallOffset) / MILLION;
  if (seconds) *seconds = now;
  return now;
}

clock_t times(struct tms *usage) {
  if (usage) *usage = (struct tms){0};
  return tick() / (MILLION / TICKS_PER_SECOND);
}

clock_t clock(void) { return tick(); }

static int sleepUntil(int64_t deadline, struct timespec *remaining) {
  while (self && world->now < deadline) {
    if (parkUntil(deadline) != SIGNALED) continue;
    if (remaining) *remaining = timespecOf(deadline > world->now ? deadline - world->now : 0);
    return -EINTR;
  }
  return 0;
}

int nanosleep(const struct timespec *span, struct timespec *remaining) {
  return result(sleepUntil(deadlineIn(span), remaining));
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *time, struct timespec *remaining) {
  return -sleepUntil(flags & TIMER_ABSTIME ? deadlineAt(clock, time) : deadlineIn(time), remaining);
}

int usleep(useconds_t micros) { return result(sleepUntil(deadlineAfter(micros), NULL)); }

unsigned sleep(unsigned seconds) {
  struct timespec remaining = {0};
  sleepUntil(deadlineAfter(seconds * MILLION), &remaining);
  return remaining.tv_sec;
}

int pause(void) { return result(sleepUntil(NEVER, NULL)); }

/* Yielding takes time, so that a loop that waits for a timer or a client ends. */
int sched_yield(void) {
  sleepUntil(deadlineAfter(YIELD_MICROS), NULL);
  return 0;
}

int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *previous) {
  if (previous) *previous = (struct itimerval){0};
  if (self == NULL || which != ITIMER_REAL) return 0;
  int64_t delay = timer->it_value.tv_sec * MILLION + timer->it_value.tv_usec;
  self->alarm = delay > 0 ? deadlineAfter(delay) : NEVER;
  self->alarmInterval = timer->it_interval.tv_sec * MILLION + timer->it_interval.tv_usec;
  return 0;
}

unsigned alarm(unsigned seconds) { return setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {seconds, 0}}, NULL); }

/* Event loops then fall back on the timeout of epoll_wait. */
int timerfd_create(int clock, int flags) { return result(-ENOSYS); }

/* Programs create POSIX timers that they rarely start, so only starting one is a failure. */
int timer_create(clockid_t clock, struct sigevent *event, timer_t *timer) {
  *timer = NULL;
  return 0;
}

int timer_settime(timer_t timer, int flags, const struct itimerspec *value, struct itimerspec *previous) {
  if (previous) *previous = (struct itimerspec){0};
  if (microsOf(&value->it_value) > 0) reportFailure("it started a POSIX timer, which is not simulated");
  return 0;
}

int timer_delete(timer_t timer) { return 0; }
