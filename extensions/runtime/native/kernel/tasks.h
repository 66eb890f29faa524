/* Address spaces, processes, threads and their signals. */
#pragma once
#include "cpu.h"

#include <sys/resource.h>

typedef struct File File;
typedef struct Process Process;

/* ---- spaces.c, memory.c ---- */

/* Memory that other processes may have mapped too. `object` and `offset` identify its first byte. */
typedef struct SharedRange {
  struct SharedRange *next;
  uintptr_t start, end, offset;
  uint64_t object;
  int protection;
  /* NULL for anonymous memory. The range holds a reference to it. */
  struct StoredFile *file;
  int isOfHostFile;
} SharedRange;

/* An address space, which is a process of the host. After vfork, two processes use the same one. */
typedef struct {
  /* A futex, on which the host's process sleeps while another space runs. */
  int baton;
  int users;
  uintptr_t nextMapping, programBreak, threadPointer;
  SharedRange *shared;
  /* Set when a file of the host that it may have mapped has been copied to the disk. */
  int hasStaleRanges;
} Space;

/* The space that executes this code. It is the only variable that the host's processes do not share. */
#define here (*(Space **)OWN_START)

/* Starts the first space. The calling process stays behind as the parent of all spaces. */
void startSpaces(void);
/* Copies this space. Both return, and `here` tells them apart. The copy must then call joinScheduler. */
Space *forkSpace(void);
_Noreturn void joinScheduler(void);
/* Lets another space run. Returns when it is this one's turn again. */
void switchSpace(Space *next);
void leaveSpace(Space *space);

long mapMemory(uintptr_t address, size_t size, int protection, int flags, int hostFd, off_t offset);
long sys_munmap(uintptr_t address, size_t size);
/* Removes all of the program's mappings from this space. */
void clearMemory(void);
void forgetShared(Space *space, uintptr_t start, size_t size);
/* Lets the current process's main stack grow to its limit. */
void applyStackLimit(void);
/* Maps the disk's copies in place of the host's files that they have replaced. */
void followCopies(void);

/* ---- Processes and threads ---- */

#define SIGNAL_BIT(signal) (1ull << ((signal) - 1))
#define BLOCKABLE (~(SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP)))
enum { SIGNALS = 64 };

/* The fields of a siginfo_t that describe a signal's origin. */
typedef struct {
  int code, sender;
  long value;
} Cause;

typedef struct {
  uint64_t set;
  Cause causes[SIGNALS + 1];
} Pending;

/* Identifies a futex: a word of a space, or of a shared object. */
typedef struct {
  uint64_t object, offset;
} FutexKey;

typedef struct Thread {
  Cpu cpu;
  struct Thread *next;
  Process *process;
  int id, isReady;
  int *idToClear;
  /* Set between an exec and the loading of its program. */
  struct Launch *launch;

  int isInCall;
  long call;
  /* The state that a call keeps between its attempts. It is cleared for each call. */
  struct {
    int isRetry, isUninterruptible;
    int64_t deadline;
    /* The files that it waits for, as a set of their `bit`s. */
    uint64_t files;
    uint64_t signals;
    int wantsChild;
    FutexKey futex;
    uint32_t futexBits;
    /* Its place in the queue of a futex. */
    int64_t ticket;
    int64_t syncTicket;
    size_t bytesDone;
  } wait;

  uint64_t signalMask, savedMask;
  int hasSavedMask;
  Pending pending;
  stack_t signalStack;

  /* These count what the thread has done in a row, to recognize busy loops. */
  unsigned calls, clockReads, idlePolls;
  /* Only reading a clock counts as CPU time. */
  int64_t cpuTime;
} Thread;

typedef struct {
  File *file;
  int closesOnExec;
} Descriptor;

struct Process {
  Process *next;
  /* NULL for the first process and for orphans. */
  Process *parent;
  int id, group, session;
  /* NULL once it has exited. */
  Space *space;
  int isStopped;
  /* The status that wait reports next, if `hasNews` is set. */
  int hasNews, status;
  /* The thread that waits in vfork until this process has called exec or exited. */
  int vforkCaller;
  int signalAtParentsExit, adoptsOrphans;
  int64_t startedAt, cpuTime;
  Pending pending;
  Timer alarm;
  struct SignalTimer *timers;

  /* A child starts with a copy of these. */
  struct Inherited {
    char name[16], executable[PATH_MAX], folder[PATH_MAX];
    char arguments[PATH_MAX];
    size_t argumentsLength;
    mode_t umask;
    struct rlimit limits[RLIM_NLIMITS];
    Action actions[SIGNALS + 1];
    Descriptor descriptors[MAX_DESCRIPTORS];
  } own;
};

extern Process *processes;
extern Thread *threads, *current;
#define self (current->process)
#define EACH_THREAD(thread, owner) EACH(thread, threads) if (thread->process == (owner))

/* ---- scheduler.c ---- */

/* Runs threads for as long as this space exists. */
_Noreturn void runThreads(void);
void handleTraps(void);
void startWatchdog(void);
void finishCall(Thread *thread, long result);
/* Returns true if the deadline that the call gave at its first attempt has passed. */
int hasExpired(int64_t deadline);
/* Marks a call that other threads can observe, after which the seed may switch threads. */
void mayPreempt(void);
/* Charges time for a poll that found nothing, and more with each repeat. */
void chargeIdlePoll(void);

/* ---- processes.c, wait.c, futex.c, exec.c, timers.c ---- */

/* Creates the first process, and makes its thread the current one. */
void createFirstProcess(const char *folder);
/* Returns NULL if there is none. An ID of 0 means the current process. */
Process *processWithId(int id);
long cloneTask(unsigned long flags, uintptr_t stack, int *parentsCopy, int *childsCopy, uintptr_t threadPointer);
/* Ends the current process. `status` is in the format of wait. */
void exitProcess(int status);
void endOtherThreads(void);
void releaseVforkCaller(void);

/* Notifies the parent that a process has exited, stopped or continued. */
void reportToParent(Process *process, int status);
void orphanChildren(Process *process);

long wakeFutex(int *word, int limit);

long sys_execve(const char *path, char **arguments, char **variables);
/* Loads the program that the current thread's exec has chosen. */
void finishExec(void);

void deleteSignalTimers(Process *process);

/* ---- signals.c ---- */

void signalProcess(Process *process, int signal, Cause cause);
void signalThread(Thread *thread, int signal, Cause cause);
int isIgnored(const Process *process, int signal);
uint64_t pendingSignals(const Thread *thread);
/* Removes one of the current thread's pending signals in `set`. Returns its number, or 0. */
int takeSignal(uint64_t set, siginfo_t *info);
/* Returns the action of the signal that interrupts the current thread's call, or NULL. */
const Action *interruption(void);
/* Replaces the signal mask until the current call returns. `mask` may be NULL. */
void maskDuringCall(const uint64_t *mask);
int isOnSignalStack(void);
/* Both may end the current process. */
void deliverSignals(void);
void deliverFault(const siginfo_t *info);
