/*
 * The state that the conductor shares with all processes of one program: the clock, the random
 * streams and a table of tasks. A task is a thread.
 *
 * Exactly one task holds the baton and runs, so nothing here needs a lock. A task that would block
 * parks instead and passes the baton on. When no task is ready, the program is quiescent and the baton
 * returns to the conductor, which is the first task in the table.
 */
#pragma once
#ifdef __aarch64__
#include "arm64.h"
#else
#include "x86-64.h"
#endif

#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <time.h>

#pragma GCC visibility push(hidden)

#define MAX_TASKS 1024
#define MAX_FILES 4096
#define NEVER INT64_MAX
#define ALL_CONNECTIONS (~0ull)
#define BUCKETS 1021
#define BUCKET(key) (((uintptr_t)(key) >> 3) % BUCKETS)

/* The descriptors that the program inherits from the conductor. */
enum { WORLD_FD = 4000, LIBRARY_FD, CONTROL_FD, JOURNAL_FD };

typedef enum { FREE, READY, RUNNING, PARKED } State;
typedef enum { WOKEN, TIMED_OUT, SIGNALED } Wakeup;
/* How a read of the CPU's cycle counter affects the clock. */
typedef enum { CYCLES_FREE, CYCLES_TICK } Cycles;

typedef struct {
  int baton; /* a futex, set to 1 when it is this task's turn */
  State state;
  Wakeup wakeup;
  int pid, tid;                              /* the kernel's IDs */
  int virtualPid, virtualTid, virtualParent; /* the IDs that the program sees */
  int signaled;
  uint64_t order;       /* when it parked */
  uintptr_t key;        /* the address of the lock that it waits for, or 0 */
  int waitsForFiles;
  uint64_t connections; /* the connections that it waits for, as a set of their numbers modulo 64 */
  int64_t deadline, alarm, alarmInterval;
  int64_t syncTicket;   /* identifies the sync that it waits for, or 0 */
  int syncIsDurable;    /* false if the disk only pretended to sync */
  uintptr_t thread;
} Task;

typedef struct {
  int64_t now;        /* the monotonic clock, in microseconds */
  int64_t wallOffset; /* the wall clock minus the monotonic clock */
  uint64_t entropy, schedule; /* random streams for the program and for the scheduler */
  uint64_t order, handovers;
  int taskCount, holder, nextId;
  int endingPid, endingTask; /* set by a process or thread that is about to end */
  int newListeners;          /* the number of unread messages on CONTROL_FD */
  int64_t syncTickets;
  int diskError;             /* the errno of every write, or 0 */
  int64_t writesUntilCrash;  /* 0 if there is no crash point */
  int atCrashPoint;
  Cycles cycles;
  int acceptsProbes;         /* set once the conductor may probe for spin loops (traps.c) */
  uint64_t consoleInode;
  char hostname[64];
  char failure[200];         /* why the simulation cannot continue, or empty */
  int waiters[BUCKETS];      /* parked tasks per bucket of keys, so that an unlock rarely searches */
  Task tasks[MAX_TASKS];
} World;

/* Accompanies each connection that is passed to a listening socket. */
typedef struct {
  int number;       /* counts from 1; 0 if the program connected to itself */
  uint32_t address; /* the peer's IPv4 address, in network byte order */
} Arrival;

extern World *world;

#define CONDUCTOR (world->tasks)
#define EACH_TASK(task) \
  for (Task *task = world->tasks + 1; task < world->tasks + world->taskCount; task++) \
    if (task->state != FREE)

static inline uint64_t connectionBit(int number) { return 1ull << number % 64; }

/* ---- world.c ---- */

/* Returns NULL if the table is full. */
Task *newTask(void);
void wake(Task *task, Wakeup wakeup);
/* Makes tasks that wait for descriptors check them again. Waking too many is harmless. */
void wakeFileWaiters(uint64_t connections);
void wakeSignaled(int virtualPid);
/* Picks a ready task with the seed. Returns the conductor if there is none. */
Task *pickTask(void);
void passBaton(Task *task);
/* Returns 0 if the real time `timeout` passes first. */
int awaitBaton(Task *task, const struct timespec *timeout);
int hasExited(int pid, int timeoutMillis);
/* Waits until the kernel has closed an ending process's files and signaled its parent. */
void reapProcess(int pid);
/* Both pass a descriptor along with a message, without blocking. They return -errno on failure. */
long sendDescriptor(int socket, int fd, const void *message, size_t length);
long receiveDescriptor(int socket, void *message, size_t length);
/* Creates a connected pair of sockets whose buffer sizes do not depend on the host. */
long openSocketPair(int ends[2]);

/* ---- sandbox.c ---- */

void enterSandbox(void);
void sealSandbox(void);

#pragma GCC visibility pop
