/* Locks, condition variables and futexes. The real locks are used, but only ever tried. */
#include "library.h"

#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>

/* The bits in which glibc stores a condition variable's clock, and that pthread_once is in progress. */
enum { CONDITION_IS_MONOTONIC = 2, ONCE_IN_PROGRESS = 1 };

/* Repeats `attempt` while it returns EBUSY. */
#define ACQUIRE(attempt, lock, deadline) \
  ({ \
    int error; \
    while ((error = (attempt)) == EBUSY) { \
      if (parkOnKey((const void *)(lock), deadline) != TIMED_OUT) continue; \
      error = ETIMEDOUT; \
      break; \
    } \
    error; \
  })

int pthread_mutex_lock(pthread_mutex_t *mutex) {
  countStep();
  return ACQUIRE(pthread_mutex_trylock(mutex), mutex, NEVER);
}

int pthread_mutex_clocklock(pthread_mutex_t *mutex, clockid_t clock, const struct timespec *time) {
  return ACQUIRE(pthread_mutex_trylock(mutex), mutex, deadlineAt(clock, time));
}

int pthread_mutex_timedlock(pthread_mutex_t *mutex, const struct timespec *time) {
  return pthread_mutex_clocklock(mutex, CLOCK_REALTIME, time);
}

int pthread_mutex_unlock(pthread_mutex_t *mutex) {
  wakeKey(mutex, MAX_TASKS, 0);
  return REAL(pthread_mutex_unlock)(mutex);
}

int pthread_rwlock_rdlock(pthread_rwlock_t *lock) { return ACQUIRE(pthread_rwlock_tryrdlock(lock), lock, NEVER); }
int pthread_rwlock_wrlock(pthread_rwlock_t *lock) { return ACQUIRE(pthread_rwlock_trywrlock(lock), lock, NEVER); }

int pthread_rwlock_unlock(pthread_rwlock_t *lock) {
  wakeKey(lock, MAX_TASKS, 0);
  return REAL(pthread_rwlock_unlock)(lock);
}

int pthread_spin_lock(pthread_spinlock_t *lock) {
  while (pthread_spin_trylock(lock) == EBUSY) sched_yield();
  return 0;
}

int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock, const struct timespec *time) {
  pthread_mutex_unlock(mutex);
  Wakeup wakeup = parkOnKey(condition, deadlineAt(clock, time));
  pthread_mutex_lock(mutex);
  return wakeup == TIMED_OUT ? ETIMEDOUT : 0;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *time) {
  clockid_t clock = condition->__data.__wrefs & CONDITION_IS_MONOTONIC ? CLOCK_MONOTONIC : CLOCK_REALTIME;
  return pthread_cond_clockwait(condition, mutex, clock, time);
}

int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
  pthread_mutex_unlock(mutex);
  parkOnKey(condition, NEVER);
  return pthread_mutex_lock(mutex);
}

int pthread_cond_signal(pthread_cond_t *condition) {
  wakeKey(condition, 1, 0);
  return 0;
}

int pthread_cond_broadcast(pthread_cond_t *condition) {
  wakeKey(condition, MAX_TASKS, 0);
  return 0;
}

static int awaitSemaphore(sem_t *semaphore, int64_t deadline) {
  return result(-ACQUIRE(sem_trywait(semaphore) == 0 ? 0 : EBUSY, semaphore, deadline));
}

int sem_wait(sem_t *semaphore) { return awaitSemaphore(semaphore, NEVER); }

int sem_clockwait(sem_t *semaphore, clockid_t clock, const struct timespec *time) {
  return awaitSemaphore(semaphore, deadlineAt(clock, time));
}

int sem_timedwait(sem_t *semaphore, const struct timespec *time) { return sem_clockwait(semaphore, CLOCK_REALTIME, time); }

int sem_post(sem_t *semaphore) {
  wakeKey(semaphore, MAX_TASKS, 1);
  return REAL(sem_post)(semaphore);
}

int pthread_once(pthread_once_t *once, void (*routine)(void)) {
  while (*(volatile int *)once & ONCE_IN_PROGRESS) sched_yield();
  return REAL(pthread_once)(once, routine);
}

long emulateFutex(int *word, int operation, int value, const struct timespec *timeout) {
  int command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET) return wakeKey(word, value, 0);
  if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET) return -ENOSYS;
  if (*word != value) return -EAGAIN;
  clockid_t clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  int64_t deadline = command == FUTEX_WAIT ? deadlineIn(timeout) : deadlineAt(clock, timeout);
  return parkOnKey(word, deadline) == TIMED_OUT ? -ETIMEDOUT : 0;
}
