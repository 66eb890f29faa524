/*
 * A JVM as one machine of a simulation: what the files of the agent share.
 *
 * One Java thread of the application runs at a time, and hands over only where it blocks. No byte code is changed: the
 * native methods through which a Java thread can block, wake another one, look at a clock or sync a file are registered
 * anew, and the JIT is told not to replace them. When no thread can run, the simulator is told "idle until T", and
 * answers with the time it is now and with what has come in.
 *
 * Threads that the JVM started for itself (garbage collection, JIT, reference handler) run on in real time: they are
 * "free". Those of the application are "own".
 */
#ifndef MACHINE_H
#define MACHINE_H

#include <jvmti.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>

typedef enum { RUNNABLE, RUNNING, PARKED, WAITING, SLEEPING, BLOCKED, NETWORK, SYNCING, DEAD } State;

typedef struct Thread {
  struct Thread *next;   /* all threads that live, in the order of their start */
  struct Thread *queued; /* next in the queue of those that can run */
  int id, own, daemon, arrived, go, permit;
  State state;
  int64_t deadline;      /* virtual nanoseconds; -1: none */
  uint64_t since;        /* order of equal deadlines and of waiters */
  int notified;
  int64_t ticket;        /* of the sync that it waits for */
  int selector;          /* on the network: whose sockets it looks at; 0: any */
  int slices;            /* that it has used up since it waited last */
  jobject object;        /* waited for or blocked on */
  int isVirtual;
  jobject *held;         /* monitors of a virtual thread, while others run */
  int heldCount;
  jobject thread;
  pthread_cond_t turn;
} Thread;

/* ---- agent.c: what the JVM is told when it starts ---- */

typedef struct Options {
  uint64_t seed;
  int shuffles;          /* which of the threads that can run goes on is the seed's; else the first */
  int syncs;             /* the simulator has a say in files */
  int64_t slack;         /* nanoseconds that a wait may take longer, so that several end together */
  const char *host;      /* name of this machine */
  const char *trace;     /* file for each switch of threads */
} Options;

extern Options options;
extern jvmtiEnv *ti;
extern FILE *trace;
#define TRACE(...) do { if (trace) fprintf(trace, __VA_ARGS__); } while (0)

_Noreturn void die(const char *why);
/* A function of the JVM by its exported name; it must be there. */
void *original(const char *name);
int hasMethod(JNIEnv *env, const char *class, const char *name, const char *signature, int isStatic);
/* Java's native method is `function` from now on. */
void replace(JNIEnv *env, const char *class, const char *name, const char *signature, void *function);

/* ---- pipe.c: messages to and from the simulator. ../protocol.ts says what they mean ---- */

void openPipe(void);
void say(char kind, int64_t number, const void *bytes, uint32_t length);
void flushPipe(void);
/* Says "idle until", and hears what has come in until it is told the time. */
void hear(int64_t until);
void take(void *into, size_t length);

/* ---- threads.c: who runs. Functions with a thread as argument are called with the lock ---- */

extern pthread_mutex_t lock;
extern __thread Thread *self;
extern Thread *threads;
extern int begun;
extern uint64_t steps;

void registerThreads(JNIEnv *env);
void beginThreads(JNIEnv *env);
void enqueue(Thread *thread);
/* The thread waits, at most so long (-1: for ever), and others run. */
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
/* Says how the process ends, and ends it. */
_Noreturn void end(int code);

/* ---- clock.c: virtual time ---- */

extern int64_t now, wallOffset; /* nanoseconds */
#define SLICE 1000000           /* so long a thread runs while others could */
#define LOOK 1000               /* what a look at the clock takes */

void registerClock(JNIEnv *env);
void spend(JNIEnv *env, int64_t nanos);
/* A thread goes on. */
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

/* One message about a socket; what it carries is taken from the pipe. */
void hearOfSocket(char kind, int64_t number, uint32_t length);

/* ---- names.c: names, addresses, numbers of processes ---- */

void beginNames(JNIEnv *env);
void JNICALL onNativeBind(jvmtiEnv *ti, JNIEnv *env, jthread thread, jmethodID method, void *address, void **instead);

/* ---- watchdog.c: ends a JVM that stands still ---- */

void beginWatchdog(void);
/* Another turn, or the wait for one. */
void countTurn(int waits);

/* ---- wall.c: what the kernel refuses this process ---- */

void buildWall(void);

/* ---- folders.c: names and times of files ---- */

void registerFolders(JNIEnv *env);
void markWritten(int fd);

/* ---- disk.c: files ---- */

void registerDisk(JNIEnv *env);
/* Messages of the simulator; what they carry is taken from the pipe. */
void hearOfDisk(int64_t writes, uint32_t length);
void hearOfSync(int64_t ticket, uint32_t length);

#endif
