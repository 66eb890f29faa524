/* Waiting for files, and poll and select. */
#include "files.h"

#include <sys/select.h>

int eventsOf(File *file) {
  int events = file->type->events ? file->type->events(file) : POLLIN | POLLOUT;
  return events | (events & POLLIN ? POLLRDNORM : 0) | (events & POLLOUT ? POLLWRNORM : 0);
}

void changed(File *file, int events) {
  EACH(thread, threads) {
    if (thread->wait.files & file->bit) thread->isReady = 1;
  }
  notifyWatchers(file, events);
}

long awaitFile(File *file, int64_t timeout) {
  if (file->flags & O_NONBLOCK) return chargeIdlePoll(), -EAGAIN;
  current->wait.files |= file->bit;
  if (timeout == 0) return BLOCKED;
  return hasExpired(now + timeout) ? -EAGAIN : BLOCKED_ONCE;
}

long awaitPoll(int64_t deadline) {
  if (!current->wait.isRetry && deadline <= now) chargeIdlePoll();
  return hasExpired(deadline) ? 0 : BLOCKED_ONCE;
}

int64_t deadlineInMillis(int millis) { return millis < 0 ? NEVER : now + millis * MILLISECOND; }

static int pollFile(File *file, int wanted) {
  current->wait.files |= file->bit;
  return eventsOf(file) & wanted;
}

/* Linux reports the time that is left of a timeout. */
static long finishPoll(long count, struct timespec *timeout) {
  long result = count ? count : awaitPoll(deadlineIn(timeout));
  int isOver = result >= 0 || interruption();
  if (timeout && isOver && current->wait.isRetry) *timeout = timespecOf(MAX(0, current->wait.deadline - now));
  return result;
}

SYSCALL(ppoll, struct pollfd *list, unsigned length, struct timespec *timeout, const uint64_t *mask) {
  if (length > MAX_DESCRIPTORS || !isValidTime(timeout)) return -EINVAL;
  mayPreempt();
  maskDuringCall(mask);
  long count = 0;
  for (struct pollfd *entry = list; entry < list + length; entry++) {
    File *file = fileOf(entry->fd);
    entry->revents = file ? pollFile(file, entry->events | POLLERR | POLLHUP) : entry->fd < 0 ? 0 : POLLNVAL;
    count += entry->revents != 0;
  }
  return finishPoll(count, timeout);
}

SYSCALL(pselect6, int length, uint64_t *reads, uint64_t *writes, uint64_t *errors, struct timespec *timeout,
        uint64_t **mask) {
  static const int wanted[] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  uint64_t *sets[] = {reads, writes, errors}, ready[3][MAX_DESCRIPTORS / 64] = {0};
  if (length < 0 || !isValidTime(timeout)) return -EINVAL;
  mayPreempt();
  maskDuringCall(mask ? *mask : NULL);
  length = MIN(length, MAX_DESCRIPTORS);
  long count = 0;
  for (int set = 0; set < 3; set++) {
    for (int fd = 0; sets[set] && fd < length; fd++) {
      uint64_t bit = 1ull << fd % 64;
      if (!(sets[set][fd / 64] & bit)) continue;
      if (fileOf(fd) == NULL) return -EBADF;
      if (pollFile(fileOf(fd), wanted[set])) ready[set][fd / 64] |= bit, count++;
    }
  }
  TRY(finishPoll(count, timeout));
  for (int set = 0; set < 3; set++) {
    if (sets[set]) memcpy(sets[set], ready[set], (length + 63) / 64 * sizeof **sets);
  }
  return count;
}
