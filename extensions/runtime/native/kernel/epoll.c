/* epoll. */
#include "files.h"

#include <sys/epoll.h>

typedef struct {
  File file;
  struct Interest *interests;
} Epoll;

typedef struct Interest {
  /* It is in the list of its epoll, and in the list of its file's watchers. */
  struct Interest *next, *nextWatcher;
  Epoll *epoll;
  File *file;
  int fd;
  struct epoll_event event;
  /* `hasEdge` is set if something has happened since the last report. */
  int hasEdge, isDisarmed;
} Interest;

static int wantedEvents(const Interest *interest) { return interest->event.events | POLLERR | POLLHUP; }

static int pendingEvents(const Interest *interest) {
  if (interest->isDisarmed || (interest->event.events & EPOLLET && !interest->hasEdge)) return 0;
  return eventsOf(interest->file) & wantedEvents(interest);
}

void notifyWatchers(File *file, int events) {
  for (Interest *interest = file->watchers; interest; interest = interest->nextWatcher) {
    if (!(events & wantedEvents(interest))) continue;
    interest->hasEdge = 1;
    changed(&interest->epoll->file, POLLIN);
  }
}

static void removeInterest(Interest *interest) {
  Interest **watcher = &interest->file->watchers;
  while (*watcher != interest) watcher = &(*watcher)->nextWatcher;
  *watcher = interest->nextWatcher;
  REMOVE(interest->epoll->interests, interest);
  release(interest);
}

void removeWatchers(File *file) {
  while (file->watchers) removeInterest(file->watchers);
}

static int epollEvents(File *file) {
  EACH(interest, ((Epoll *)file)->interests) {
    if (pendingEvents(interest)) return POLLIN;
  }
  return 0;
}

static void closeEpoll(File *file) {
  while (((Epoll *)file)->interests) removeInterest(((Epoll *)file)->interests);
}

static const FileType epollType = {.events = epollEvents, .close = closeEpoll};

SYSCALL(epoll_create1, int flags) {
  return flags & ~EPOLL_CLOEXEC ? -EINVAL : install(newFile(&epollType, sizeof(Epoll), O_RDWR), flags);
}

static int contains(File *outer, const File *inner) {
  if (outer->type != &epollType) return 0;
  EACH(interest, ((Epoll *)outer)->interests) {
    if (interest->file == inner || contains(interest->file, inner)) return 1;
  }
  return 0;
}

SYSCALL(epoll_ctl, int epollFd, int operation, int fd, const struct epoll_event *event) {
  Epoll *epoll = (Epoll *)fileOf(epollFd);
  File *file = fileOf(fd);
  if (epoll == NULL || file == NULL) return -EBADF;
  if (file->type->events == NULL) return -EPERM;
  if (epoll->file.type != &epollType || file == &epoll->file) return -EINVAL;
  if (operation < EPOLL_CTL_ADD || operation > EPOLL_CTL_MOD) return -EINVAL;
  if (contains(file, &epoll->file)) return -ELOOP;
  Interest *interest = file->watchers;
  while (interest && (interest->epoll != epoll || interest->fd != fd)) interest = interest->nextWatcher;
  if ((operation == EPOLL_CTL_ADD) != (interest == NULL)) return interest ? -EEXIST : -ENOENT;
  if (operation == EPOLL_CTL_DEL) return removeInterest(interest), 0;
  struct epoll_event wanted = *event;
  if (interest == NULL) {
    interest =
      duplicate(&(Interest){.nextWatcher = file->watchers, .epoll = epoll, .file = file, .fd = fd}, sizeof *interest);
    file->watchers = interest;
    APPEND(epoll->interests, interest);
  }
  interest->event = wanted;
  interest->hasEdge = 1;
  interest->isDisarmed = 0;
  if (pendingEvents(interest)) changed(&epoll->file, POLLIN);
  return 0;
}

/* Moves the interests up to `last` to the end, so that they cannot starve the others. */
static void rotate(Epoll *epoll, Interest *last) {
  Interest *first = epoll->interests;
  epoll->interests = last->next;
  last->next = NULL;
  APPEND(epoll->interests, first);
}

static long awaitEvents(int fd, struct epoll_event *events, int limit, int64_t deadline, const uint64_t *mask) {
  Epoll *epoll = (Epoll *)fileOf(fd);
  if (epoll == NULL) return -EBADF;
  if (epoll->file.type != &epollType || limit <= 0) return -EINVAL;
  mayPreempt();
  maskDuringCall(mask);
  long count = 0;
  EACH(interest, epoll->interests) {
    int pending = pendingEvents(interest);
    interest->hasEdge = 0;
    if (pending == 0) continue;
    events[count++] = (struct epoll_event){pending, interest->event.data};
    interest->isDisarmed = (interest->event.events & EPOLLONESHOT) != 0;
    if (count == limit) return rotate(epoll, interest), count;
  }
  current->wait.files |= epoll->file.bit;
  return count ? count : awaitPoll(deadline);
}

SYSCALL(epoll_pwait, int fd, struct epoll_event *events, int limit, int millis, const uint64_t *mask) {
  return awaitEvents(fd, events, limit, deadlineInMillis(millis), mask);
}

SYSCALL(epoll_pwait2, int fd, struct epoll_event *events, int limit, const struct timespec *timeout,
        const uint64_t *mask) {
  return isValidTime(timeout) ? awaitEvents(fd, events, limit, deadlineIn(timeout), mask) : -EINVAL;
}
