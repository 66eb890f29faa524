/*
 * A small kernel that runs unmodified Linux programs in virtual time. docs/design/native-programs.md
 * explains the design.
 *
 * The kernel shares an address space with the program, and the host turns each of the program's system
 * calls into a signal. Only one thread of one process runs at any moment, so nothing here needs a lock.
 * All global variables and the heap are shared between the processes of a machine.
 *
 * The thread pointer belongs to the program, so the kernel uses no libc. Functions that return a `long`
 * report failure as -errno.
 */
#pragma once
#include "primitives.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>

#define UNUSED __attribute__((unused))
#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define MAX(a, b) ((a) > (b) ? (a) : (b))
#define COUNT(array) (sizeof(array) / sizeof *(array))
#define FAILED(result) ((unsigned long)(result) > -4096ul)
/* Returns from the calling function if the expression fails. */
#define TRY(expression) \
  do { \
    long failure = (expression); \
    if (failure < 0) return failure; \
  } while (0)

/* Lists are linked through a field named `next`. */
#define EACH(item, list) for (__auto_type item = (list); item; item = item->next)
#define APPEND(list, item) \
  do { \
    __typeof__(&(list)) link = &(list); \
    while (*link) link = &(*link)->next; \
    *link = (item); \
  } while (0)
#define REMOVE(list, item) \
  do { \
    __typeof__(&(list)) link = &(list); \
    while (*link != (item)) link = &(*link)->next; \
    *link = (*link)->next; \
  } while (0)

/* The address space. The kernel's code is at 0x70000000, and the rest of it is above OWN_START. */
#define PAGE 4096ul
#define PAGE_UP(size) (((size) + PAGE - 1) & -PAGE)
#define BREAK_START 0x100000000000ul
#define MAPPINGS_START 0x200000000000ul
#define PROGRAM_START 0x555555554000ul
#define STACK_SIZE (8ul << 20)
#define LARGEST_STACK (1ul << 30)
#define STACK_END 0x600000000000ul
#define OWN_START 0x610000000000ul
#define TRAP_STACK (OWN_START + PAGE)
#define TRAP_STACK_SIZE (1ul << 20)
#define HEAP_START (TRAP_STACK + TRAP_STACK_SIZE)
#define HEAP_SIZE (4ul << 30)

/* kernel.ld defines these. */
extern char firstInstruction[], lastInstruction[], firstVariable[], lastVariable[];

enum { FIRST_PROCESS = 100, USER_ID = 1000, PROCESSORS = 2, MAX_DESCRIPTORS = 4096 };

/* ---- System calls (calls.c) ---- */

/*
 * A handler returns one of the first two if its thread must wait. The call is attempted again whenever the
 * thread wakes. A signal handler with SA_RESTART restarts a BLOCKED call, and any other ends it with EINTR.
 */
enum { BLOCKED = -512, BLOCKED_ONCE = -513, REGISTERS_SET = -514 };

typedef struct {
  long number;
  const char *name;
  void (*handler)(void);
} Call;

#define REGISTER_CALL(name, handler) \
  static const Call call_##name __attribute__((used, section(".calls"), aligned(8))) = { \
    SYS_##name, #name, (void (*)(void))handler}

/* Defines the handler of a system call. It may leave out parameters at the end that it does not need. */
#define SYSCALL(name, ...) \
  long sys_##name(__VA_ARGS__); \
  REGISTER_CALL(name, sys_##name); \
  long sys_##name(__VA_ARGS__)

/* Older headers lack these. Their numbers are the same on all architectures. */
#ifndef SYS_close_range
#define SYS_close_range 436
#define SYS_faccessat2 439
#endif
#ifndef SYS_epoll_pwait2
#define SYS_epoll_pwait2 441
#endif
#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif

void indexCalls(void);
long runCall(long number, const long arguments[6]);
const char *nameOfCall(long number);

/* Makes a system call on the host. */
#define HOST(name, ...) RAW(SYS_##name, __VA_ARGS__)

/* ---- boot.c, sandbox.c ---- */

typedef struct {
  const char *shown, *real;
} Mount;

typedef struct {
  const char *hostname;
  /* The machine's IPv4 address, in network byte order. */
  uint32_t address;
  /* A folder of the host that programs do not see. */
  const char *hidden;
  /* The first is the working directory. Without any, programs see the host's own paths and permissions. */
  const Mount *mounts;
  size_t mountCount;
  int tracesCalls;
} Settings;
extern Settings settings;

_Noreturn void boot(long *initialStack);
void enterSandbox(void);

/* ---- heap.c, text.c, random.c ---- */

/* Returns zeroed memory that is aligned to 64 bytes. */
void *allocate(size_t size);
void release(void *memory);
void *duplicate(const void *bytes, size_t length);

/* Bytes that are added at one end and taken from the other. */
typedef struct {
  char *bytes;
  size_t from, to, capacity;
} Queue;
static inline size_t queued(const Queue *queue) { return queue->to - queue->from; }
static inline char *front(const Queue *queue) { return queue->bytes + queue->from; }
/* Adds `length` bytes, and returns them for the caller to fill. */
char *extend(Queue *queue, size_t length);
void push(Queue *queue, const void *bytes, size_t length);

char *copyText(const char *text);
/* Returns the text after the prefix, or NULL if it does not start with it. */
const char *afterPrefix(const char *text, const char *prefix);
/* Reads decimal digits, and moves `text` past them. */
uint64_t takeNumber(const char **text);
uint64_t hashText(const char *text);
/* Understands %s, %d, %ld and %lx. Returns the length. */
__attribute__((format(printf, 2, 3))) size_t format(char *into, const char *pattern, ...);

void seedRandom(uint64_t seed);
/* The program's random bytes and the scheduler's choices are separate streams. */
void fillRandom(void *bytes, size_t length);
unsigned chooseBelow(unsigned limit);

/* ---- link.c ---- */

void sendMessage(char kind, int64_t number, const void *body, size_t length);
/* Reports that the machine is idle until `deadline`, and handles the input of the next turn. */
void endTurn(int64_t deadline);
/* Handles the simulator's input, up to the message that starts a turn. */
void awaitTurn(void);
/* Sends a last message, and ends all processes. */
_Noreturn void halt(char kind, int64_t number, const char *text);
/* Halts because the machine cannot be simulated. The reason completes a sentence about the program. */
#define UNSUPPORTED(...) \
  do { \
    char reason[PATH_MAX + 300]; \
    format(reason, __VA_ARGS__); \
    unsupported(reason); \
  } while (0)
_Noreturn void unsupported(const char *reason);
/* Names a feature that the machine lacks, as a Linux machine might, and returns `result`. The run continues. */
long lacking(const char *feature, long result);

/* ---- clock.c, timers.c ---- */

#define MICROSECOND 1000l
#define MILLISECOND 1000000l
#define SECOND 1000000000l
#define NEVER INT64_MAX
/* The monotonic clock at the simulation's start. Some programs take small values to mean "not set". */
#define UPTIME (1000 * SECOND)
/* How far the machine's clock may run ahead of the simulation's within a turn. */
#define LEAD MILLISECOND

/* Nanoseconds on the monotonic clock. */
extern int64_t now, simulatedNow;

void setTime(int64_t nanos, int64_t wallNanos);
/* Reading a clock advances it, so that a loop that watches it ends. */
int64_t readClock(void);
int64_t wallTime(void);
int64_t nanosOf(struct timespec time);
struct timespec timespecOf(int64_t nanos);
int isCpuClock(int clock);
int isValidTime(const struct timespec *time);
/* Both return NEVER for NULL. */
int64_t deadlineIn(const struct timespec *span);
int64_t deadlineAt(int clock, const struct timespec *time);

typedef struct Timer {
  struct Timer *next;
  /* `expiry` is 0 unless the timer is armed. */
  int64_t expiry, interval;
  int clock;
  void (*fire)(void *owner, int64_t times);
  void *owner;
} Timer;

/* Either pointer may be NULL. */
long setTimer(Timer *timer, int isAbsolute, const struct itimerspec *wanted, struct itimerspec *previous);
void cancelTimer(Timer *timer);
/* Fires the timers that are due, and returns the next expiry. */
int64_t fireTimers(void);
