/* Creating and ending threads and processes, and their IDs. */
#include "files.h"

#include <linux/sched.h>

enum {
  THREAD_FLAGS = CLONE_THREAD | CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND,
  VFORK_FLAGS = CLONE_VM | CLONE_VFORK,
  OPTIONAL_FLAGS = CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CLONE_SYSVSEM |
                   CLONE_DETACHED | CLONE_PIDFD,
};
enum { MAX_PROCESSES = 500, MAX_THREADS = 10000 };

Process *processes;
static int nextId = FIRST_PROCESS;

Process *processWithId(int id) {
  if (id == 0) return self;
  EACH(process, processes) {
    if (process->id == id) return process;
  }
  return NULL;
}

static Thread *newThread(Process *process) {
  int count = 0;
  EACH(thread, threads) count++;
  if (count >= MAX_THREADS) UNSUPPORTED("started more than %d threads", MAX_THREADS);
  Thread *thread = allocate(sizeof *thread);
  thread->process = process;
  thread->id = nextId++;
  thread->isReady = 1;
  thread->wait.deadline = NEVER;
  thread->signalStack.ss_flags = SS_DISABLE;
  APPEND(threads, thread);
  return thread;
}

/* The process gets the ID of the next thread. */
static Process *newProcess(Space *space) {
  int count = 0;
  EACH(process, processes) count += process->space != NULL;
  if (count >= MAX_PROCESSES) UNSUPPORTED("started more than %d processes", MAX_PROCESSES);
  Process *process = allocate(sizeof *process);
  process->id = process->group = process->session = nextId;
  process->space = space;
  process->startedAt = now;
  APPEND(processes, process);
  return process;
}

void createFirstProcess(const char *folder) {
  current = newThread(newProcess(here));
  format(self->own.folder, "%s", folder);
  self->own.umask = 022;
  struct rlimit *limits = self->own.limits;
  for (int i = 0; i < RLIM_NLIMITS; i++) limits[i] = (struct rlimit){RLIM_INFINITY, RLIM_INFINITY};
  limits[RLIMIT_NOFILE] = (struct rlimit){MAX_DESCRIPTORS, MAX_DESCRIPTORS};
  limits[RLIMIT_STACK].rlim_cur = STACK_SIZE;
  limits[RLIMIT_CORE].rlim_cur = 0;
}

static Process *newChild(void) {
  Process *child = newProcess(here);
  child->parent = self;
  child->group = self->group;
  child->session = self->session;
  child->own = self->own;
  retainDescriptors(child);
  return child;
}

long cloneTask(unsigned long flags, uintptr_t stack, int *parentsCopy, int *childsCopy, uintptr_t threadPointer) {
  /* The caller of vfork waits here, until releaseVforkCaller finishes its call. */
  if (current->wait.isRetry) return BLOCKED;
  unsigned long kind = flags & ~(unsigned long)OPTIONAL_FLAGS;
  int isFork = kind == SIGCHLD, isVfork = kind == (VFORK_FLAGS | SIGCHLD);
  if (!isFork && !isVfork && kind != THREAD_FLAGS) UNSUPPORTED("called clone with the unsupported flags 0x%lx", flags);
  if (flags & CLONE_PIDFD) return -EINVAL;
  mayPreempt();
  Thread *child = newThread(kind == THREAD_FLAGS ? self : newChild());
  int id = child->id;
  child->cpu = current->cpu;
  child->signalMask = current->signalMask;
  if (kind != THREAD_FLAGS) child->signalStack = current->signalStack;
  cpuSetResult(&child->cpu, 0);
  if (stack) cpuSetStack(&child->cpu, stack);
  if (flags & CLONE_SETTLS) child->cpu.threadPointer = threadPointer;
  if (flags & CLONE_CHILD_CLEARTID) child->idToClear = childsCopy;
  if (flags & CLONE_PARENT_SETTID) *parentsCopy = id;
  Space *space = isFork ? forkSpace() : here;
  if (space == here && flags & CLONE_CHILD_SETTID) *childsCopy = id;
  if (space == here && isFork) joinScheduler();
  child->process->space = space;
  if (!isVfork) return id;
  here->users++;
  child->process->vforkCaller = current->id;
  current->wait.isUninterruptible = 1;
  return BLOCKED;
}

void releaseVforkCaller(void) {
  EACH(thread, threads) {
    if (thread->id == self->vforkCaller) finishCall(thread, self->id);
  }
  self->vforkCaller = 0;
}

static void removeThread(Thread *thread) {
  REMOVE(threads, thread);
  if (thread == current) current = NULL;
  release(thread);
}

void endOtherThreads(void) {
  for (Thread *thread = threads, *next; thread; thread = next) {
    next = thread->next;
    if (thread->process == self && thread != current) removeThread(thread);
  }
}

void exitProcess(int status) {
  Process *process = self;
  int signal = status & 0x7f;
  /* Peers learn from this whether their connections end with a reset. */
  if (process->id == FIRST_PROCESS) closeDescriptors(0);
  if (process->id == FIRST_PROCESS) halt('E', signal ? 128 + signal : status >> 8, "");
  endOtherThreads();
  releaseVforkCaller();
  closeDescriptors(0);
  cancelTimer(&process->alarm);
  deleteSignalTimers(process);
  removeThread(current);
  leaveSpace(process->space);
  process->space = NULL;
  orphanChildren(process);
  reportToParent(process, status);
}

SYSCALL(exit_group, int code) {
  exitProcess((code & 255) << 8);
  return 0;
}

SYSCALL(exit, int code) {
  int count = 0;
  EACH_THREAD(thread, self) count++;
  if (count == 1) return sys_exit_group(code);
  if (current->idToClear) {
    *current->idToClear = 0;
    wakeFutex(current->idToClear, 1);
  }
  removeThread(current);
  return 0;
}

SYSCALL(set_tid_address, int *word) {
  current->idToClear = word;
  return current->id;
}

SYSCALL(gettid, void) { return current->id; }
SYSCALL(getpid, void) { return self->id; }
SYSCALL(getppid, void) { return self->parent ? self->parent->id : 1; }
SYSCALL(getpgid, int id) { return processWithId(id) ? processWithId(id)->group : -ESRCH; }
SYSCALL(getsid, int id) { return processWithId(id) ? processWithId(id)->session : -ESRCH; }

static int hasGroup(int group, int session) {
  EACH(process, processes) {
    if (process->group == group && process->session == session) return 1;
  }
  return 0;
}

SYSCALL(setpgid, int id, int group) {
  Process *process = processWithId(id);
  if (group < 0) return -EINVAL;
  if (process == NULL || (process != self && process->parent != self)) return -ESRCH;
  if (group == 0) group = process->id;
  if (process->session == process->id) return -EPERM;
  if (group != process->id && !hasGroup(group, self->session)) return -EPERM;
  process->group = group;
  return 0;
}

SYSCALL(setsid, void) {
  if (hasGroup(self->id, self->session)) return -EPERM;
  return self->group = self->session = self->id;
}
