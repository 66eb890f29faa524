/* Everything that depends on the CPU architecture, for arm64. See x86-64.h for the interface. */
#pragma once
#include "../kernel/primitives.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/ucontext.h>
#include <time.h>

#define MACHINE_NAME "aarch64"
#define AUDIT_ARCHITECTURE AUDIT_ARCH_AARCH64
#define CPU_FEATURES "Features\t: fp asimd"
/* Linux has this trap since 6.12. The servers that may run on arm64 do not depend on the counter. */
#define NEEDS_COUNTER_TRAP 0

/* arm64 has only the successors of these calls. */
enum { SYS_open = -100, SYS_stat, SYS_lstat, SYS_poll, SYS_select, SYS_epoll_wait };

static inline long callOrSuccessor(long number, long a, long b, long c, long d, long e, long f) {
  const struct timeval *span = (const struct timeval *)e;
  switch (number) {
  case SYS_open: return RAW(SYS_openat, AT_FDCWD, a, b, c);
  case SYS_stat: return RAW(SYS_newfstatat, AT_FDCWD, a, b);
  case SYS_lstat: return RAW(SYS_newfstatat, AT_FDCWD, a, b, AT_SYMLINK_NOFOLLOW);
  case SYS_poll: return RAW(SYS_ppoll, a, b, (c < 0 ? NULL : &(struct timespec){c / 1000, c % 1000 * 1000000}));
  case SYS_select: return RAW(SYS_pselect6, a, b, c, d, (span ? &(struct timespec){span->tv_sec, span->tv_usec * 1000} : NULL));
  case SYS_epoll_wait: return RAW(SYS_epoll_pwait, a, b, c, d);
  default: return rawCall(number, a, b, c, d, e, f);
  }
}
#define rawCall callOrSuccessor

static inline int emulateCycleCounter(mcontext_t *machine, int64_t (*nanos)(void)) {
  return emulateCounter(machine->regs, &machine->pc, nanos);
}

/* Spin loops are not recognized, so the watchdog reports an endless one. */
enum { STATE_WORDS = 1 };
static inline const void *stateOf(const mcontext_t *machine) { return &machine->pc; }
static inline char *pauseBefore(const mcontext_t *machine) { return NULL; }
static inline void trapPause(char *pause) {}
static inline int skipTrappedPause(mcontext_t *machine) { return 0; }
