/* Parks and wakes the program's tasks. Signals are blocked while a task is parked, so handlers hold the baton. */
#include "library.h"

#include <sched.h>
#include <string.h>
#include <sys/mman.h>

enum { STEPS_PER_SLICE = 20000 };

THREAD_LOCAL Task *self;
THREAD_LOCAL int hasEnded;
int virtualPid, hasThreads;
static int steps;

/* The library is linked with -z initfirst, so this runs before any other constructor, even libc's. */
__attribute__((constructor)) static void joinWorld(void) {
  long address = RAW(SYS_mmap, 0, sizeof *world, PROT_READ | PROT_WRITE, MAP_SHARED, WORLD_FD, 0);
  if (address < 0) RAW(SYS_exit_group, 70);
  RAW(SYS_close, WORLD_FD);
  RAW(SYS_close, LIBRARY_FD);
  world = (World *)address;
  self = world->tasks + 1;
  awaitBaton(self, NULL);
  virtualPid = self->virtualPid;
  sealSandbox();
  installTraps();
}

void reportFailure(const char *reason) {
  if (world->failure[0] == 0) strncpy(world->failure, reason, sizeof world->failure - 1);
}

uint64_t setSignalMask(uint64_t mask) {
  uint64_t previous = 0;
  RAW(SYS_rt_sigprocmask, SIG_SETMASK, &mask, &previous, sizeof mask);
  return previous;
}

static Wakeup park(const void *key, int waitsForFiles, uint64_t connections, int64_t deadline) {
  Task *task = self;
  if (task == NULL) {
    RAW(SYS_sched_yield);
    return WOKEN;
  }
  uint64_t mask = setSignalMask(MASKABLE_SIGNALS), pending = 0;
  task->key = (uintptr_t)key;
  task->waitsForFiles = waitsForFiles;
  task->connections = connections;
  task->deadline = deadline;
  task->order = ++world->order;
  task->state = PARKED;
  steps = 0;
  if (key) world->waiters[BUCKET(key)]++;
  passBaton(world->atCrashPoint ? CONDUCTOR : pickTask());
  awaitBaton(task, NULL);
  Wakeup wakeup = task->wakeup == SIGNALED ? WOKEN : task->wakeup;
  if (task->signaled) RAW(SYS_rt_sigpending, &pending, sizeof pending);
  task->signaled = 0;
  /* Only a signal that this thread handles interrupts it, and none interrupts the wait for a lock. */
  if (key == NULL && pending & ~mask) wakeup = SIGNALED;
  setSignalMask(mask);
  return wakeup;
}

Wakeup parkOnKey(const void *key, int64_t deadline) { return park(key, 0, 0, deadline); }
Wakeup parkOnFiles(uint64_t connections, int64_t deadline) { return park(NULL, 1, connections, deadline); }
Wakeup parkUntil(int64_t deadline) { return park(NULL, 0, 0, deadline); }

int wakeKey(const void *key, int limit, int isShared) {
  int woken = 0;
  for (; woken < limit && world->waiters[BUCKET(key)] > 0; woken++) {
    Task *first = NULL;
    EACH_TASK(task) {
      int waits = task->state == PARKED && task->key == (uintptr_t)key && (isShared || task->virtualPid == virtualPid);
      if (waits && (first == NULL || task->order < first->order)) first = task;
    }
    if (first == NULL) break;
    wake(first, WOKEN);
  }
  return woken;
}

void countStep(void) {
  if (self && ++steps > STEPS_PER_SLICE) sched_yield();
}
