/* Files that report events: eventfd, timerfd, signalfd and inotify. */
#include "paths.h"

#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>

#define MAX_COUNT (UINT64_MAX - 1)

/* An eventfd or a timerfd. */
typedef struct {
  File file;
  uint64_t count;
  int isSemaphore;
  Timer timer;
} Counter;

typedef struct SignalFile {
  File file;
  struct SignalFile *next;
  uint64_t signals;
} SignalFile;

typedef struct Watch {
  struct Watch *next;
  File *file;
  int id;
  char *path;
} Watch;

static SignalFile *signalFiles;
static Watch *watches;

static long readCounter(File *file, Buffers into) {
  Counter *counter = (Counter *)file;
  if (into.length < sizeof counter->count) return -EINVAL;
  if (counter->count == 0) return awaitFile(file, 0);
  uint64_t taken = counter->isSemaphore ? 1 : counter->count;
  copyToBuffers(into, 0, &taken, sizeof taken);
  counter->count -= taken;
  changed(file, POLLOUT);
  return sizeof taken;
}

static void addToCounter(void *owner, int64_t amount) {
  ((Counter *)owner)->count += amount;
  changed(owner, POLLIN);
}

static long writeCounter(File *file, Buffers from) {
  uint64_t amount;
  if (from.length < sizeof amount) return -EINVAL;
  copyFromBuffers(&amount, from, 0, sizeof amount);
  if (amount > MAX_COUNT) return -EINVAL;
  if (amount > MAX_COUNT - ((Counter *)file)->count) return awaitFile(file, 0);
  mayPreempt();
  addToCounter(file, amount);
  return sizeof amount;
}

static int counterEvents(File *file) {
  uint64_t count = ((Counter *)file)->count;
  return (count > 0 ? POLLIN : 0) | (file->type->write && count < MAX_COUNT ? POLLOUT : 0);
}

static void closeTimer(File *file) { cancelTimer(&((Counter *)file)->timer); }

static const FileType eventType = {.read = readCounter, .write = writeCounter, .events = counterEvents};
static const FileType timerType = {.read = readCounter, .events = counterEvents, .close = closeTimer};

SYSCALL(eventfd2, unsigned count, int flags) {
  Counter *counter = newFile(&eventType, sizeof *counter, O_RDWR | (flags & O_NONBLOCK));
  counter->count = count;
  counter->isSemaphore = flags & EFD_SEMAPHORE;
  return install(&counter->file, flags);
}

SYSCALL(timerfd_create, int clock, int flags) {
  Counter *counter = newFile(&timerType, sizeof *counter, O_RDWR | (flags & O_NONBLOCK));
  counter->timer = (Timer){.clock = clock, .fire = addToCounter, .owner = counter};
  return install(&counter->file, flags);
}

SYSCALL(timerfd_settime, int fd, int flags, const struct itimerspec *wanted, struct itimerspec *previous) {
  Counter *counter = (Counter *)fileOf(fd);
  if (counter == NULL || counter->file.type != &timerType) return counter ? -EINVAL : -EBADF;
  if (wanted) counter->count = 0;
  return setTimer(&counter->timer, flags & TFD_TIMER_ABSTIME, wanted, previous);
}

SYSCALL(timerfd_gettime, int fd, struct itimerspec *value) { return sys_timerfd_settime(fd, 0, NULL, value); }

static long readSignals(File *file, Buffers into) {
  struct signalfd_siginfo entry;
  siginfo_t info;
  size_t length = 0;
  if (into.length < sizeof entry) return -EINVAL;
  for (; length + sizeof entry <= into.length && takeSignal(((SignalFile *)file)->signals, &info);
       length += sizeof entry) {
    entry = (struct signalfd_siginfo){
      .ssi_signo = info.si_signo, .ssi_code = info.si_code, .ssi_pid = info.si_pid, .ssi_uid = info.si_uid,
      .ssi_status = info.si_status, .ssi_int = info.si_int, .ssi_ptr = (uintptr_t)info.si_ptr,
    };
    copyToBuffers(into, length, &entry, sizeof entry);
  }
  return length > 0 ? (long)length : awaitFile(file, 0);
}

static int signalEvents(File *file) { return pendingSignals(current) & ((SignalFile *)file)->signals ? POLLIN : 0; }
static void closeSignals(File *file) { REMOVE(signalFiles, (SignalFile *)file); }

static const FileType signalType = {.read = readSignals, .events = signalEvents, .close = closeSignals};

void wakeSignalFiles(void) { EACH(one, signalFiles) changed(&one->file, POLLIN); }

SYSCALL(signalfd4, int fd, const uint64_t *set, UNUSED size_t size, int flags) {
  uint64_t signals = *set & BLOCKABLE;
  SignalFile *file = (SignalFile *)fileOf(fd);
  if (fd != -1 && (file == NULL || file->file.type != &signalType)) return file ? -EINVAL : -EBADF;
  if (fd == -1) {
    file = newFile(&signalType, sizeof *file, O_RDWR | (flags & O_NONBLOCK));
    APPEND(signalFiles, file);
  }
  file->signals = signals;
  return fd == -1 ? install(&file->file, flags) : fd;
}

/* inotify never has an event. That is right for as long as no watched file changes. */
void checkUnwatched(const char *path) {
  EACH(watch, watches) {
    const char *rest = afterPrefix(path, watch->path);
    if (rest == NULL || (*rest && strrchr(rest, '/') != rest)) continue;
    UNSUPPORTED("changed %s while it was watched with inotify, whose events are not supported", path);
  }
}

/* An ID of 0 selects all of the file's watches. */
static long removeWatches(const File *file, int id) {
  long result = -EINVAL;
  for (Watch *watch = watches, *next; watch; watch = next) {
    next = watch->next;
    if (watch->file != file || (id != 0 && watch->id != id)) continue;
    REMOVE(watches, watch);
    release(watch->path);
    release(watch);
    result = 0;
  }
  return result;
}

static long awaitForever(File *file, UNUSED Buffers into) { return awaitFile(file, 0); }
static int noEvents(UNUSED File *file) { return 0; }
static void closeWatcher(File *file) { removeWatches(file, 0); }

static const FileType watcherType = {.read = awaitForever, .events = noEvents, .close = closeWatcher};

SYSCALL(inotify_init1, int flags) { return install(newFile(&watcherType, sizeof(File), flags), flags); }
SYSCALL(inotify_rm_watch, int fd, int id) { return fileOf(fd) ? removeWatches(fileOf(fd), id ? id : -1) : -EBADF; }

SYSCALL(inotify_add_watch, int fd, const char *path) {
  static int lastId;
  Place place;
  if (fileOf(fd) == NULL || fileOf(fd)->type != &watcherType) return fileOf(fd) ? -EINVAL : -EBADF;
  TRY(locateExisting(&place, AT_FDCWD, path, 0));
  watches = duplicate(&(Watch){watches, fileOf(fd), ++lastId, copyText(place.path)}, sizeof(Watch));
  return lastId;
}
