/*
 * Shared declarations of the agent that runs a JVM as a simulated machine.
 *
 * Only one application thread runs at a time, and it yields only when it blocks. No bytecode is
 * changed. Instead, the agent re-registers the native methods that block, wake a thread, read a
 * clock or sync a file, and disables their JIT intrinsics. When no thread can run, the agent sends
 * "idle until T", and the simulator responds with the current time and any input.
 *
 * The JVM's internal threads (garbage collector, JIT, reference handler) run in real time and are
 * called "free". Application threads are called "own".
 */
#ifndef MACHINE_H
#define MACHINE_H

#include <jvmti.h>
#include <limits.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>

/* Images and carrier threads depend on the processor's registers and on glibc's thread layout. */
#ifndef HAS_IMAGES
#if defined(__x86_64__) && defined(__GLIBC__)
#define HAS_IMAGES 1
#else
#define HAS_IMAGES 0
#endif
#endif

/* Holds a hard link to each synced file. The simulator creates it before the JVM starts. */
#define INODES "../inodes"

typedef enum { RUNNABLE, RUNNING, PARKED, WAITING, SLEEPING, BLOCKED, NETWORK, SYNCING, STALLED, DEAD } State;

typedef struct Context Context;

typedef struct Thread {
  struct Thread *next;   /* all live threads, in start order */
  struct Thread *queued; /* next in the run queue */
  int id, own, daemon, arrived, go, permit;
  State state;
  int64_t deadline;      /* virtual nanoseconds; -1 for none */
  uint64_t since;        /* breaks ties between deadlines and between waiters */
  int notified;
  int64_t ticket;        /* identifies the sync or the stall that it is waiting for */
  int selector;          /* the selector that it is waiting on; 0 for any socket */
  int slices;            /* time slices used since it last blocked */
  int isPreempted;       /* it gave way to the others without waiting for anything */
  jobject object;        /* the monitor that it is waiting or blocked on */
  int isVirtual;
  jobject *held;         /* a virtual thread's monitors, while other threads run */
  int heldCount;
  jobject thread;
  Context *context;      /* used by thread-switch.c */
  pthread_cond_t turn;
} Thread;

/* ---- agent.c: startup options ---- */

typedef struct Options {
  uint64_t seed;
  int shuffles;          /* if set, the seed picks the next thread; otherwise FIFO */
  int syncs;             /* if set, the simulator controls file I/O */
  int64_t slack;         /* nanoseconds by which waits may be extended to end together */
  int carries;           /* if set, one kernel thread runs all application threads */
  int redirects;         /* if set, the agent is preloaded and redirects absolute paths */
  int savesImage;        /* if set, this JVM will be saved as an image */
  const char *host;      /* name of this machine */
  const char *trace;     /* file that logs each thread switch */
} Options;

extern Options options;
extern jvmtiEnv *ti;
extern FILE *trace;
#define TRACE(...) do { if (trace) fprintf(trace, __VA_ARGS__); } while (0)

_Noreturn void die(const char *why);
void readOptions(char *text);
/* Returns a function that the JVM exports. Exits if it is missing. */
void *original(const char *name);
int hasMethod(JNIEnv *env, const char *class, const char *name, const char *signature, int isStatic);
/* Replaces a Java native method with `function`. */
void replace(JNIEnv *env, const char *class, const char *name, const char *signature, void *function);

/* ---- pipe.c: messages to and from the simulator, as described in ../protocol.ts ---- */

void openPipe(void);
void sendMessage(char kind, int64_t number, const void *bytes, uint32_t length);
/* Puts a message before the others of this turn. */
void sendMessageFirst(char kind, const void *bytes, uint32_t length);
/* Does not wait for the end of the turn, so the message must not affect the simulation. */
void sendMessageNow(char kind, int64_t number, const void *bytes, uint32_t length);
void flushPipe(void);
/* Sends "idle until", then reads input until the simulator sends the time. */
void awaitInput(int64_t until);
void take(void *into, size_t length);

/* ---- thread-scheduler.c: scheduling. Functions that take a thread require the lock ---- */

extern pthread_mutex_t lock;
extern __thread Thread *self;
extern Thread *threads;
extern int begun;
extern uint64_t steps;

void registerThreads(JNIEnv *env);
void beginThreads(JNIEnv *env);
/* Like beginThreads, for a process that was restored from an image. */
void resumeThreads(void);
void enqueue(Thread *thread);
/* Blocks the thread for at most `nanos` (-1 for no limit) and runs the others. */
void block(JNIEnv *env, Thread *thread, State state, int64_t nanos);
Thread *threadOf(JNIEnv *env, jthread thread);
Thread *me(JNIEnv *env);
static inline int isOwn(void) { return self != NULL && self->own; }
int isInterrupted(JNIEnv *env, Thread *thread);
int throwIfInterrupted(JNIEnv *env, Thread *thread);
void wakeNetwork(int selector);
void terminate(void);
void JNICALL onThreadStart(jvmtiEnv *ti, JNIEnv *env, jthread thread);
void JNICALL onThreadEnd(jvmtiEnv *ti, JNIEnv *env, jthread thread);
/* Reports the exit code to the simulator and exits. */
_Noreturn void end(int code);

/* ---- thread-stalls.c: a fault that holds up some threads ---- */

/* Starts or ends a stall, reading the message's body from the pipe. */
void receiveStall(int64_t id, uint32_t length);
/* Takes a thread that has left the run queue. Returns 1 if it has to wait for the end of a stall. */
int holdIfStalled(JNIEnv *env, Thread *thread);

/* ---- thread-switch.c: from one thread to the next ---- */

int canCarry(void);
void awaitFirstTurn(Thread *thread);
/* Runs `next`, and returns at this thread's next turn. */
void switchTo(Thread *thread, Thread *next);
/* Lets a thread exit, and runs `next` unless it is NULL. */
void switchOnExit(Context *exiting, Thread *next);

/* ---- clock.c: virtual time ---- */

extern int64_t now, wallOffset; /* nanoseconds */
extern int64_t origin;          /* `now` at the simulator's time 0. A restored clock must not go back */
#define SLICE 1000000           /* how long a thread runs before yielding */
#define CLOCK_READ_COST 1000               /* the cost of reading the clock */

void registerClock(JNIEnv *env);
void spend(JNIEnv *env, int64_t nanos);
/* Starts the time slice of the next thread. */
void beginSlice(void);
int64_t realMillis(JNIEnv *env);

/* ---- monitors.c: synchronized, wait, notify ---- */

void registerMonitors(JNIEnv *env);
void noteMonitors(JNIEnv *env, Thread *thread);
void forgetMonitors(JNIEnv *env, Thread *thread);
void wakeUnblocked(JNIEnv *env);
int wakeWaiters(JNIEnv *env, jobject object, int all);
void JNICALL onContended(jvmtiEnv *ti, JNIEnv *env, jthread thread, jobject object);

/* ---- network.c: sockets of the simulated network ---- */

/* Handles one socket message, reading its body from the pipe. */
void receiveSocketMessage(char kind, int64_t number, uint32_t length);
/* Drops the warm-up's sockets, so that a restored process numbers its own from the start. */
void forgetSockets(void);

/* ---- host-names.c: host names, addresses and process IDs ---- */

void beginHostNames(JNIEnv *env);
void JNICALL onNativeBind(jvmtiEnv *ti, JNIEnv *env, jthread thread, jmethodID method, void *address, void **instead);
/* Returns the replacement for a native method of NetworkInterface, or NULL. */
void *interfaceNative(const char *name);

/* ---- observer.c: calls the kafkatrial.Observer, if there is one ---- */

void observeStart(JNIEnv *env, jthread thread);
/* Sends the observer's report. Requires the lock. */
void observeTurn(JNIEnv *env);

/* ---- watchdog.c: kills a JVM that hangs ---- */

void beginWatchdog(void);
/* Records progress: a new turn, or the wait for one. */
void countTurn(int waits);

/* ---- sandbox.c: the sandbox ---- */

void installSandbox(void);

/* ---- absolute-paths.c: writes outside the working directory ---- */

void beginAbsolutePaths(void);
/* True if the path leads to the simulated disk instead of the host's file. */
int isRedirected(const char *path);
/* Returns the path that the application uses for this real path of a redirected file, or NULL. */
const char *hostPathOf(const char *path);

/* ---- directories.c: directory order and file timestamps ---- */

void registerDirectories(JNIEnv *env);
void markWritten(int fd);

/* ---- file-changes.c ---- */

extern int hasChangedFiles; /* since the last message to the simulator */
/* Called when the JVM binds a native method to `address`. */
void watchFileChanges(void *address, void **instead);

/* ---- disk.c: files ---- */

void registerDisk(JNIEnv *env);
typedef enum { NO_STEP, WRITE_STEP, DELETE_STEP = 'd', TRUNCATE_STEP = 't' } DiskStep;
/* Counts a step toward the crash point. It never returns from the last one. */
void countDiskStep(JNIEnv *env, DiskStep step);
/* Handle messages from the simulator, reading their bodies from the pipe. */
void receiveDiskState(int64_t writes, uint32_t length);
void receiveSyncResult(int64_t ticket, uint32_t length);
/* Gives the thread the ticket with which the simulator ends its wait for the disk. Requires the lock. */
int64_t takeTicket(void);
int fdOf(JNIEnv *env, jobject descriptor);
/* Returns 0 if the descriptor is not open. */
int pathOfDescriptor(int fd, char into[PATH_MAX]);

/* ---- blocked-files.c: I/O that does not return ---- */

void receiveBlockedFiles(uint32_t length);
/* Returns when the simulator allows I/O on this file. */
void awaitFile(JNIEnv *env, int fd);
/* Called when the JVM binds a native method to `address`. It wraps the function in `instead`. */
void watchFileAccess(void *address, void **instead);

#endif

/* ---- mounts.c ---- */

int hasMounts(void);
/* Removes them from the environment. */
void hideMounts(void);
int isBelow(const char *path, const char *folder);
/* Returns 0 unless the path is in the folder `from`. */
int replaceFolder(const char *path, const char *from, const char *to, char into[PATH_MAX]);
/* These return their first argument if no mount applies. `asked` is the path that resolved to `real`. */
const char *realPathOf(const char *path, char into[PATH_MAX]);
const char *shownPathOf(const char *real, const char *asked, char into[PATH_MAX]);
