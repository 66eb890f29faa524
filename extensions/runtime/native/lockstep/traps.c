/*
 * Handles two instructions that no libc function covers, by making them fault.
 *
 * A read of the CPU's cycle counter gets a virtual value. x86's pause is the body of a spin loop. A
 * thread that spins until another one acts would keep the baton forever, so the conductor probes a
 * long-running thread with a signal. If it is stuck in such a loop, that pause is replaced with hlt,
 * which yields from then on. The loop changes nothing, so it does not matter when it is discovered.
 */
#include "library.h"

#include <sched.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>

/* Far longer than any loop that spins a limited number of times. */
enum { ENDLESS_SPIN_NANOS = 10000000, PAGE = 4096 };

typedef struct {
  uint64_t registers[STATE_WORDS];
  uint64_t handovers;
  int64_t now;
} Snapshot;

/* A copy, because a probe can arrive while fork has swapped the world out. */
static int conductorPid;
static int isInstalled;
/* What the program wants to happen on a real segmentation fault. */
static struct sigaction onRealFault;

static int64_t threadCpuNanos(void) {
  struct timespec used = {0};
  RAW(SYS_clock_gettime, CLOCK_THREAD_CPUTIME_ID, &used);
  return used.tv_sec * 1000000000 + used.tv_nsec;
}

/* A thread is stuck if it has used the CPU for a long time, and is at the same pause in the same state. */
static void probe(const mcontext_t *machine) {
  static Snapshot first;
  static int64_t firstCpuNanos;
  char *previous = self ? pauseBefore(machine) : NULL;
  if (previous == NULL) return;
  Snapshot current = {.handovers = world->handovers, .now = world->now};
  memcpy(current.registers, stateOf(machine), sizeof current.registers);
  if (memcmp(&current, &first, sizeof current) != 0) {
    first = current;
    firstCpuNanos = threadCpuNanos();
  } else if (threadCpuNanos() - firstCpuNanos >= ENDLESS_SPIN_NANOS) {
    if (RAW(SYS_mprotect, (uintptr_t)previous / PAGE * PAGE, PAGE, PROT_READ | PROT_WRITE | PROT_EXEC) < 0) return;
    trapPause(previous);
  }
}

static int64_t counterNanos(void) { return (world->cycles == CYCLES_TICK ? tick() : world->now) * 1000; }

/* Returns false if the instruction is not one of the trapped ones. */
static int emulate(mcontext_t *machine) {
  if (!skipTrappedPause(machine)) return emulateCycleCounter(machine, counterNanos);
  sched_yield();
  return 1;
}

static void onFault(int signal, siginfo_t *info, void *context) {
  mcontext_t *machine = &((ucontext_t *)context)->uc_mcontext;
  if (info->si_code == SI_TKILL && info->si_pid == conductorPid) probe(machine);
  else if (info->si_code != SI_KERNEL || !emulate(machine)) {
    world->acceptsProbes = 0;
    REAL(sigaction)(SIGSEGV, &onRealFault, NULL);
    /* A real fault happens again on return, but a signal that was sent does not. */
    if (info->si_code <= 0) raise(SIGSEGV);
  }
}

void installTraps(void) {
  sigaction(SIGSEGV, &(struct sigaction){.sa_sigaction = onFault, .sa_flags = SA_SIGINFO | SA_NODEFER | SA_RESTART}, NULL);
  conductorPid = CONDUCTOR->pid;
  isInstalled = world->acceptsProbes = 1;
  if (RAW(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV) < 0 && NEEDS_COUNTER_TRAP) {
    reportFailure("this kernel cannot simulate the CPU's cycle counter");
  }
}

int sigaction(int signal, const struct sigaction *action, struct sigaction *previous) {
  if (!isInstalled || signal != SIGSEGV) return REAL(sigaction)(signal, action, previous);
  if (previous) *previous = onRealFault;
  if (action) onRealFault = *action;
  return 0;
}

/* glibc's own signal() would bypass the sigaction above. */
sighandler_t signal(int number, sighandler_t handler) {
  struct sigaction previous;
  if (sigaction(number, &(struct sigaction){.sa_handler = handler, .sa_flags = SA_RESTART}, &previous) < 0) return SIG_ERR;
  return previous.sa_handler;
}
