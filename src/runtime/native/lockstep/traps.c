/*
 * Handles two instructions that no libc function covers, by making them fault.
 *
 * rdtsc reads the CPU's cycle counter, and gets a virtual value. pause is the body of a spin loop. A
 * thread that spins until another one acts would keep the baton forever, so the conductor probes a
 * long-running thread with a signal. If it is stuck in such a loop, that pause is replaced with hlt,
 * which yields from then on. The loop changes nothing, so it does not matter when it is discovered.
 */
#include "library.h"

#include <sched.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ucontext.h>

#define RDTSC "\x0f\x31"
#define RDTSCP "\x0f\x01\xf9"
#define PAUSE "\xf3\x90"
#define HLT_NOP "\xf4\x90"
#define IS(code, instruction) (memcmp(code, instruction, sizeof instruction - 1) == 0)

/* Far longer than any loop that spins a limited number of times. */
enum { ENDLESS_SPIN_NANOS = 10000000, PAGE = 4096 };

typedef struct {
  greg_t registers[REG_RIP + 1];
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
static void probe(greg_t *registers) {
  static Snapshot first;
  static int64_t firstCpuNanos;
  char *previous = (char *)registers[REG_RIP] - strlen(PAUSE);
  if (self == NULL || registers[REG_RIP] % PAGE < 2 || !IS(previous, PAUSE)) return;
  Snapshot current = {.handovers = world->handovers, .now = world->now};
  memcpy(current.registers, registers, sizeof current.registers);
  if (memcmp(&current, &first, sizeof current) != 0) {
    first = current;
    firstCpuNanos = threadCpuNanos();
  } else if (threadCpuNanos() - firstCpuNanos >= ENDLESS_SPIN_NANOS) {
    if (RAW(SYS_mprotect, (uintptr_t)previous / PAGE * PAGE, PAGE, PROT_READ | PROT_WRITE | PROT_EXEC) < 0) return;
    memcpy(previous, HLT_NOP, strlen(HLT_NOP));
  }
}

/* Returns false if the instruction is not one of the trapped ones. */
static int emulate(greg_t *registers) {
  const char *code = (const char *)registers[REG_RIP];
  if (IS(code, HLT_NOP)) {
    registers[REG_RIP] += strlen(HLT_NOP);
    sched_yield();
    return 1;
  }
  if (!IS(code, RDTSC) && !IS(code, RDTSCP)) return 0;
  uint64_t cycles = (world->cycles == CYCLES_TICK ? tick() : world->now) * 1000;
  registers[REG_RAX] = (uint32_t)cycles;
  registers[REG_RDX] = cycles >> 32;
  if (IS(code, RDTSCP)) registers[REG_RCX] = 0;
  registers[REG_RIP] += IS(code, RDTSC) ? strlen(RDTSC) : strlen(RDTSCP);
  return 1;
}

static void onFault(int signal, siginfo_t *info, void *context) {
  greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
  if (info->si_code == SI_TKILL && info->si_pid == conductorPid) probe(registers);
  else if (info->si_code != SI_KERNEL || !emulate(registers)) {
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
  if (RAW(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV) < 0) reportFailure("this kernel cannot simulate the CPU's cycle counter");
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
