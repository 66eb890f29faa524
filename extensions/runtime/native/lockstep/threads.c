/* Gives each new thread a task, and takes it away when the thread ends. */
#include "library.h"

#include <limits.h>
#include <pthread.h>

typedef struct {
  void *(*routine)(void *);
  void *argument;
  uint64_t signalMask;
} Start;

static Start starts[MAX_TASKS];
static pthread_key_t endKey;

/* Postpones itself to the last round of destructors, so that the program's own ones hold the baton. */
static void endThread(void *round) {
  if ((long)round < PTHREAD_DESTRUCTOR_ITERATIONS) {
    pthread_setspecific(endKey, (char *)round + 1);
    return;
  }
  setSignalMask(MASKABLE_SIGNALS);
  world->endingTask = self - world->tasks;
  self = NULL;
  hasEnded = 1;
  passBaton(CONDUCTOR);
}

static void *runThread(void *task) {
  self = task;
  awaitBaton(self, NULL);
  self->tid = RAW(SYS_gettid);
  Start start = starts[self - world->tasks];
  pthread_setspecific(endKey, (void *)1);
  setSignalMask(start.signalMask);
  return start.routine(start.argument);
}

int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*routine)(void *), void *argument) {
  if (!hasThreads) pthread_key_create(&endKey, endThread);
  hasThreads = 1;
  Task *task = self ? newTask() : NULL;
  if (task == NULL) {
    reportFailure("it has too many threads");
    return EAGAIN;
  }
  task->pid = self->pid;
  task->virtualPid = virtualPid;
  task->virtualParent = self->virtualParent;
  /* The thread must not be picked before it exists: creating it may take locks, and so park. */
  task->state = RUNNING;
  uint64_t mask = setSignalMask(MASKABLE_SIGNALS);
  starts[task - world->tasks] = (Start){routine, argument, mask};
  int error = REAL(pthread_create)(thread, attributes, runThread, task);
  task->state = error ? FREE : READY;
  if (!error) task->thread = *thread;
  setSignalMask(mask);
  return error;
}

static int isAlive(pthread_t thread) {
  EACH_TASK(task) {
    if (task->virtualPid == virtualPid && task->thread == thread) return 1;
  }
  return 0;
}

int pthread_join(pthread_t thread, void **value) {
  while (isAlive(thread)) parkOnKey((void *)thread, NEVER);
  return REAL(pthread_join)(thread, value);
}
