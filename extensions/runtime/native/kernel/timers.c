/* Timers, and the calls for those that send a signal. */
#include "tasks.h"

#include <sys/time.h>

typedef struct SignalTimer {
  struct SignalTimer *next;
  Timer timer;
  Process *process;
  /* `thread` is 0 for a signal to the process, and `signal` is 0 for none. */
  int id, thread, signal, overruns;
  long value;
} SignalTimer;

static Timer *armed;

void cancelTimer(Timer *timer) {
  if (timer->expiry) REMOVE(armed, timer);
  timer->expiry = 0;
}

long setTimer(Timer *timer, int isAbsolute, const struct itimerspec *wanted, struct itimerspec *previous) {
  struct itimerspec old = {timespecOf(timer->interval), timespecOf(timer->expiry ? MAX(1, timer->expiry - now) : 0)};
  if (wanted) {
    if (!isValidTime(&wanted->it_value) || !isValidTime(&wanted->it_interval)) return -EINVAL;
    cancelTimer(timer);
    timer->interval = nanosOf(wanted->it_interval);
    if (nanosOf(wanted->it_value) > 0) {
      timer->expiry = MAX(1, isAbsolute ? deadlineAt(timer->clock, &wanted->it_value) : deadlineIn(&wanted->it_value));
      timer->next = armed;
      armed = timer;
    }
  }
  if (previous) *previous = old;
  return 0;
}

int64_t fireTimers(void) {
  int64_t first = NEVER;
  EACH(timer, armed) {
    if (timer->expiry <= now) {
      int64_t times = timer->interval ? 1 + (now - timer->expiry) / timer->interval : 1;
      if (timer->interval) timer->expiry += times * timer->interval;
      else cancelTimer(timer);
      timer->fire(timer->owner, times);
    }
    if (timer->expiry) first = MIN(first, timer->expiry);
  }
  return first;
}

static void fireAlarm(void *process, UNUSED int64_t times) {
  signalProcess(process, SIGALRM, (Cause){.code = SI_KERNEL});
}

static struct timespec fromTimeval(struct timeval time) {
  return (struct timespec){time.tv_sec, time.tv_usec * MICROSECOND};
}

static struct timeval toTimeval(struct timespec time) {
  return (struct timeval){time.tv_sec, time.tv_nsec / MICROSECOND};
}

/* Computation takes no time, so the timers that count CPU time never fire. */
SYSCALL(setitimer, unsigned which, const struct itimerval *wanted, struct itimerval *previous) {
  struct itimerspec next = {0}, old = {0};
  if (which > ITIMER_PROF) return -EINVAL;
  if (wanted) next = (struct itimerspec){fromTimeval(wanted->it_interval), fromTimeval(wanted->it_value)};
  self->alarm.fire = fireAlarm;
  self->alarm.owner = self;
  if (which == ITIMER_REAL) TRY(setTimer(&self->alarm, 0, wanted ? &next : NULL, &old));
  else if (nanosOf(next.it_value) > 0) lacking("timers of CPU time", 0);
  if (previous) *previous = (struct itimerval){toTimeval(old.it_interval), toTimeval(old.it_value)};
  return 0;
}

SYSCALL(getitimer, unsigned which, struct itimerval *value) { return sys_setitimer(which, NULL, value); }

static void fireSignalTimer(void *owner, int64_t times) {
  SignalTimer *timer = owner;
  Cause cause = {SI_TIMER, timer->id, timer->value};
  timer->overruns = times - 1;
  if (timer->thread == 0) signalProcess(timer->process, timer->signal, cause);
  EACH_THREAD(thread, timer->process) {
    if (thread->id == timer->thread) signalThread(thread, timer->signal, cause);
  }
}

SYSCALL(timer_create, int clock, const struct sigevent *event, int *id) {
  if (event && event->sigev_notify != SIGEV_NONE && (unsigned)event->sigev_signo > SIGNALS) return -EINVAL;
  if (isCpuClock(clock)) lacking("timers of CPU time", 0);
  SignalTimer *timer = allocate(sizeof *timer);
  timer->timer = (Timer){.clock = clock, .fire = fireSignalTimer, .owner = timer};
  timer->process = self;
  timer->id = self->timers ? self->timers->id + 1 : 0;
  timer->signal = event ? event->sigev_signo : SIGALRM;
  timer->value = event ? (long)event->sigev_value.sival_ptr : timer->id;
  if (isCpuClock(clock) || (event && event->sigev_notify == SIGEV_NONE)) timer->signal = 0;
  if (event && event->sigev_notify == SIGEV_THREAD_ID) timer->thread = event->_sigev_un._tid;
  timer->next = self->timers;
  self->timers = timer;
  *id = timer->id;
  return 0;
}

static SignalTimer *timerWithId(int id) {
  EACH(timer, self->timers) {
    if (timer->id == id) return timer;
  }
  return NULL;
}

static void deleteTimer(SignalTimer *timer) {
  cancelTimer(&timer->timer);
  REMOVE(timer->process->timers, timer);
  release(timer);
}

void deleteSignalTimers(Process *process) {
  while (process->timers) deleteTimer(process->timers);
}

SYSCALL(timer_settime, int id, int flags, const struct itimerspec *wanted, struct itimerspec *previous) {
  SignalTimer *timer = timerWithId(id);
  return timer ? setTimer(&timer->timer, flags & TIMER_ABSTIME, wanted, previous) : -EINVAL;
}

SYSCALL(timer_gettime, int id, struct itimerspec *value) { return sys_timer_settime(id, 0, NULL, value); }
SYSCALL(timer_getoverrun, int id) { return timerWithId(id) ? timerWithId(id)->overruns : -EINVAL; }
SYSCALL(timer_delete, int id) { return timerWithId(id) ? (deleteTimer(timerWithId(id)), 0) : -EINVAL; }
