/*
 * The library is loaded into an unmodified program with LD_PRELOAD. It replaces each libc function that
 * could block with one that tries without blocking, and parks if that fails. Clocks, random numbers and
 * process IDs come from the simulation.
 *
 * Everything that is declared here is internal. Every other non-static function replaces one in libc.
 */
#pragma once
#include "world.h"

#include <dlfcn.h>
#include <poll.h>
#include <sys/uio.h>

#pragma GCC visibility push(hidden)

/* The libc function that a wrapper replaces. */
#define REAL(name) \
  ({ \
    static void *function; \
    if (!function) function = dlsym(RTLD_NEXT, #name); \
    (__typeof__(&name))function; \
  })

/* Exports `target` under another of libc's names for it. */
#define ALIAS(name, target) extern __typeof__(target) name##Alias __asm__(#name) __attribute__((alias(#target), copy(target)))

#define THREAD_LOCAL __thread __attribute__((tls_model("initial-exec")))

/* Converts the result of a raw system call to libc's convention. */
static inline long result(long value) {
  if (value >= 0 || value <= -4096) return value;
  errno = -value;
  return -1;
}

/* ---- scheduler.c ---- */

/* All signals except the two that glibc reserves, and SIGSEGV, which traps.c needs. */
#define MASKABLE_SIGNALS (~(3ull << 31 | 1ull << (SIGSEGV - 1)))

/* NULL in a thread that has given up its task, or never had one. */
extern THREAD_LOCAL Task *self;
extern THREAD_LOCAL int hasEnded;
extern int virtualPid, hasThreads;

/* Makes the simulation inconclusive. Only the first reason is kept. */
void reportFailure(const char *reason);
/* Returns the previous mask. */
uint64_t setSignalMask(uint64_t mask);
Wakeup parkOnKey(const void *key, int64_t deadline);
Wakeup parkOnFiles(uint64_t connections, int64_t deadline);
Wakeup parkUntil(int64_t deadline);
/* Wakes up to `limit` tasks, longest waiting first. `isShared` includes other processes. */
int wakeKey(const void *key, int limit, int isShared);
/* Counts a step of a possible busy loop, and lets other tasks run after many of them. */
void countStep(void);

/* Repeats `attempt` until it returns something other than 0, a signal arrives, or the deadline passes. */
#define UNTIL_READY(attempt, connections, deadline) \
  ({ \
    long outcome; \
    int64_t until = (deadline); \
    while ((outcome = (attempt)) == 0 && world->now < until) { \
      if (parkOnFiles((connections), until) != SIGNALED) continue; \
      outcome = -EINTR; \
      break; \
    } \
    outcome; \
  })

/* ---- clock.c ---- */

/* Reads the monotonic clock, which advances it by a microsecond, so that a loop that watches it ends. */
int64_t tick(void);
/* Deadlines on the monotonic clock. A negative or NULL argument means never. */
int64_t deadlineAfter(int64_t micros);
int64_t deadlineIn(const struct timespec *span);
int64_t deadlineAt(clockid_t clock, const struct timespec *time);

/* ---- traps.c, machine.c, random.c ---- */

void installTraps(void);
/* True for the files in /proc and /sys that describe the real machine or process. */
int isAboutHost(const char *path);
int openHostFile(const char *path);
size_t fillRandom(void *bytes, size_t length);
int isRandomDevice(const char *path);
int openRandomDevice(void);

/* ---- descriptors.c ---- */

typedef struct {
  enum { ORDINARY, RANDOM_DEVICE, TCP_SOCKET } kind;
  int syncsWrites; /* opened with O_SYNC or O_DSYNC */
  int farEnd;      /* of a socket that is not connected: the other end of its pair, or 0 */
  uint16_t port;
  int isListening;
  Arrival peer;
} Descriptor;

/* Returns a blank entry for an invalid descriptor. */
Descriptor *descriptorOf(int fd);
/* The connections that this process has open. */
extern uint64_t openConnections;
/* Waits until a blocking descriptor is ready. Returns 0 or -EINTR. */
long awaitDescriptor(int fd, short events);

/* ---- disk.c, locks.c ---- */

/* Writes at `offset`, or at the current position if that is -1. Returns 0 if `fd` is not a file on the disk. */
int writeToDisk(int fd, const struct iovec *parts, int count, off_t offset, long *written);
long emulateFutex(int *word, int operation, int value, const struct timespec *timeout);

#pragma GCC visibility pop
