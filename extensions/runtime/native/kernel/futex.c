/* Futexes, on which threads and processes build their locks. */
#include "tasks.h"

#include <linux/futex.h>

static int64_t lastTicket;

static FutexKey keyOf(const int *word) {
  uintptr_t address = (uintptr_t)word;
  EACH(range, here->shared) {
    if (address < range->start || address >= range->end) continue;
    return (FutexKey){range->object, range->offset + address - range->start};
  }
  return (FutexKey){(uintptr_t)here, address};
}

static int isSame(FutexKey a, FutexKey b) { return a.object == b.object && a.offset == b.offset; }

static Thread *longestWaiting(FutexKey key, uint32_t bits) {
  Thread *first = NULL;
  EACH(thread, threads) {
    if (!(thread->wait.futexBits & bits) || !isSame(thread->wait.futex, key)) continue;
    if (first == NULL || thread->wait.ticket < first->wait.ticket) first = thread;
  }
  return first;
}

static long wake(FutexKey key, int limit, uint32_t bits) {
  long count = 0;
  for (Thread *thread; count < limit && (thread = longestWaiting(key, bits)); count++) finishCall(thread, 0);
  return count;
}

static long requeue(FutexKey from, FutexKey to, int limit) {
  long count = 0;
  if (isSame(from, to)) return 0;
  for (Thread *thread; count < limit && (thread = longestWaiting(from, -1)); count++) thread->wait.futex = to;
  return count;
}

long wakeFutex(int *word, int limit) { return wake(keyOf(word), limit, -1); }

static long await(const int *word, int expected, uint32_t bits, int64_t deadline) {
  if (!current->wait.isRetry) {
    if (*word != expected) return -EAGAIN;
    current->wait.futex = keyOf(word);
    current->wait.futexBits = bits;
    current->wait.ticket = ++lastTicket;
  }
  if (hasExpired(MAX(now + MICROSECOND, deadline))) return -ETIMEDOUT;
  return deadline == NEVER ? BLOCKED : BLOCKED_ONCE;
}

SYSCALL(futex, int *word, int operation, int value, const struct timespec *timeout, int *other, int third) {
  int command = operation & FUTEX_CMD_MASK;
  int clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  if ((uintptr_t)word % sizeof *word) return -EINVAL;
  if ((command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET) && !isValidTime(timeout)) return -EINVAL;
  mayPreempt();
  switch (command) {
  case FUTEX_WAIT: return await(word, value, -1, deadlineIn(timeout));
  case FUTEX_WAIT_BITSET: return third ? await(word, value, third, deadlineAt(clock, timeout)) : -EINVAL;
  case FUTEX_WAKE: return wakeFutex(word, MAX(value, 1));
  case FUTEX_WAKE_BITSET: return wake(keyOf(word), MAX(value, 1), third);
  case FUTEX_CMP_REQUEUE:
  case FUTEX_REQUEUE: {
    if (command == FUTEX_CMP_REQUEUE && *word != third) return -EAGAIN;
    long woken = wakeFutex(word, value);
    return woken + requeue(keyOf(word), keyOf(other), (intptr_t)timeout);
  }
  }
  UNSUPPORTED("used futex operation %d, which is not supported", command);
}
