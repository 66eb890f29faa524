/* Processes with virtual IDs, their shared memory, and system calls that are made by number. */
#include "library.h"

#include <stdarg.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

enum { IO_URING_SETUP = 425 };

typedef struct {
  int pid, virtualPid;
} Child;

/* The children that this process has not waited for yet. A free slot has PID 0. */
static Child children[MAX_TASKS];

pid_t getpid(void) { return virtualPid; }
pid_t gettid(void) { return self ? self->virtualTid : virtualPid; }
pid_t getppid(void) { return self ? self->virtualParent : 1; }

static Child *findChild(int pid, int virtual) {
  for (Child *child = children; child < children + MAX_TASKS; child++) {
    if (virtual ? child->pid && child->virtualPid == virtual : child->pid == pid) return child;
  }
  return NULL;
}

/* The child's atfork handlers run before it has the baton, so they get a private world. */
static pid_t forkAside(void) {
  static World aside;
  World *shared = world;
  Task *task = self;
  aside.now = world->now;
  aside.wallOffset = world->wallOffset;
  world = &aside;
  self = NULL;
  pid_t pid = REAL(fork)();
  world = shared;
  self = task;
  return pid;
}

pid_t fork(void) {
  Child *child = findChild(0, 0);
  Task *task = child && self ? newTask() : NULL;
  if (task == NULL) {
    reportFailure("it has too many processes");
    return result(-EAGAIN);
  }
  int childId = task->virtualPid = task->virtualTid;
  task->virtualParent = virtualPid;
  uint64_t mask = setSignalMask(MASKABLE_SIGNALS);
  pid_t pid = forkAside();
  if (pid == 0) {
    RAW(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
    /* The parent may have died before it could record this. */
    task->pid = RAW(SYS_getpid);
    self = task;
    awaitBaton(task, NULL);
    virtualPid = childId;
    hasThreads = 0;
    memset(children, 0, sizeof children);
  } else if (pid > 0) {
    task->pid = task->tid = pid;
    *child = (Child){pid, childId};
  } else task->state = FREE;
  setSignalMask(mask);
  return pid > 0 ? childId : pid;
}

pid_t waitpid(pid_t target, int *status, int flags) {
  Child *child = target > 0 ? findChild(0, target) : NULL;
  if (target > 0 && child == NULL) return result(-ECHILD);
  int64_t deadline = flags & WNOHANG ? 0 : NEVER;
  long ended = UNTIL_READY(RAW(SYS_wait4, child ? child->pid : -1, status, flags | WNOHANG), 0, deadline);
  if (ended <= 0 || (child = findChild(ended, 0)) == NULL) return result(ended);
  child->pid = 0;
  return child->virtualPid;
}

pid_t wait(int *status) { return waitpid(-1, status, 0); }

__attribute__((destructor)) static void endProcess(void) {
  if (self == NULL) return;
  setSignalMask(MASKABLE_SIGNALS);
  world->endingPid = self->pid;
  self = NULL;
  hasEnded = 1;
  passBaton(CONDUCTOR);
}

void _exit(int code) {
  endProcess();
  for (;;) RAW(SYS_exit_group, code);
}
ALIAS(_Exit, _exit);

/* Every process must keep SIGKILL as its parent-death signal, so that none outlives the conductor. */
int prctl(int option, ...) {
  va_list rest;
  va_start(rest, option);
  long a = va_arg(rest, long), b = va_arg(rest, long), c = va_arg(rest, long), d = va_arg(rest, long);
  va_end(rest);
  return option == PR_SET_PDEATHSIG ? 0 : result(RAW(SYS_prctl, option, a, b, c, d));
}

/*
 * System V segments are private and disappear with their last process, so that a kill leaks nothing and
 * parallel trials do not clash. An ID from an earlier incarnation is therefore always stale.
 */
int shmget(key_t key, size_t size, int flags) {
  return result(flags & IPC_CREAT ? RAW(SYS_shmget, IPC_PRIVATE, size, flags) : -ENOENT);
}

void *shmat(int id, const void *address, int flags) {
  long attached = RAW(SYS_shmat, id, address, flags);
  if (attached > 0) RAW(SYS_shmctl, id, IPC_RMID);
  return (void *)result(attached);
}

int shmctl(int id, int command, struct shmid_ds *status) { return command == IPC_RMID ? 0 : result(-EINVAL); }

long syscall(long number, ...) {
  long a[6];
  va_list rest;
  va_start(rest, number);
  for (int i = 0; i < 6; i++) a[i] = va_arg(rest, long);
  va_end(rest);
  switch (number) {
  case SYS_futex:
    return result(emulateFutex((int *)a[0], a[1], a[2], (void *)a[3]));
  case SYS_getrandom:
    return fillRandom((void *)a[0], a[1]);
  case SYS_gettid:
    return gettid();
  /* Asynchronous I/O would complete in real time. */
  case SYS_io_setup:
  case IO_URING_SETUP:
    return result(-ENOSYS);
  default:
    return result(rawCall(number, a[0], a[1], a[2], a[3], a[4], a[5]));
  }
}
