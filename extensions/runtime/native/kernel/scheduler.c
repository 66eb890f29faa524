/*
 * Traps, and the choice of the next thread. A thread runs until it traps. The seed picks another one when
 * it blocks, and sometimes after a call that others can observe. Real time never affects the choice.
 */
#include "tasks.h"

#include <sys/time.h>

/* The seed switches threads after one in this many observable calls. */
enum { PREEMPTION_ODDS = 8 };
/* A thread that makes this many calls without blocking has used up a time slice of this length. */
enum { CALLS_PER_SLICE = 2048, SLICE = 500 * MICROSECOND };
/* A sleep that is shorter than this is not worth a turn. Go's monitor thread takes many. */
enum { SHORT_SLEEP = 100 * MICROSECOND };
enum { LONGEST_COMPUTATION_SECONDS = 10 };

Thread *threads, *current;
static enum { CONTINUE, PICK_ANY, PICK_ANOTHER } nextStep;
static uint64_t traps;

int hasExpired(int64_t deadline) {
  if (!current->wait.isRetry) current->wait.deadline = deadline;
  return now >= current->wait.deadline;
}

void mayPreempt(void) {
  if (!current->wait.isRetry && nextStep == CONTINUE && chooseBelow(PREEMPTION_ODDS) == 0) nextStep = PICK_ANY;
}

void chargeIdlePoll(void) { now += MIN(MICROSECOND + current->idlePolls++ / 64 * 10 * MICROSECOND, LEAD); }

SYSCALL(sched_yield, void) {
  chargeIdlePoll();
  nextStep = PICK_ANOTHER;
  return 0;
}

static void traceCall(const Thread *thread, long result) {
  long a[6];
  char line[200];
  cpuArguments(&thread->cpu, a);
  const char *name = nameOfCall(thread->call);
  size_t length =
    format(line, "%ld %d %s(%lx, %lx, %lx) = %ld\n", now - UPTIME, thread->id, name, a[0], a[1], a[2], result);
  HOST(write, 2, line, length);
}

void finishCall(Thread *thread, long result) {
  if (settings.tracesCalls) traceCall(thread, result);
  if (result != REGISTERS_SET) cpuSetResult(&thread->cpu, result);
  thread->wait = (__typeof__(thread->wait)){.deadline = NEVER};
  thread->isInCall = 0;
  thread->isReady = 1;
}

static void attemptCall(void) {
  unsigned clockReads = current->clockReads;
  long arguments[6];
  cpuArguments(&current->cpu, arguments);
  long result = runCall(current->call, arguments);
  if (current == NULL) return;
  if (current->clockReads == clockReads) current->clockReads = 0;
  if (result == BLOCKED || result == BLOCKED_ONCE) {
    const Action *action = current->wait.isUninterruptible ? NULL : interruption();
    if (action == NULL) {
      current->isReady = current->calls = current->idlePolls = 0;
      current->wait.isRetry = 1;
      return;
    }
    int restarts = result == BLOCKED && action->flags & SA_RESTART;
    if (restarts) cpuRepeatCall(&current->cpu, current->call);
    result = restarts ? REGISTERS_SET : -EINTR;
  }
  finishCall(current, result);
  if (++current->calls % CALLS_PER_SLICE != 0) return;
  now += SLICE;
  nextStep = PICK_ANOTHER;
}

/* Wakes whatever is due, and returns the next deadline. */
static int64_t fireDeadlines(void) {
  int64_t first = fireTimers();
  EACH(thread, threads) {
    if (thread->isReady) continue;
    if (thread->wait.deadline <= now) thread->isReady = 1;
    else first = MIN(first, thread->wait.deadline);
  }
  return first;
}

static int canRun(const Thread *thread) { return thread && thread->isReady && !thread->process->isStopped; }

/* Picks a thread with the seed, and ends the turn if none can run. `lastResort` may be NULL. */
static Thread *pickThread(Thread *lastResort) {
  for (;;) {
    if (now > simulatedNow + LEAD) endTurn(now);
    int64_t deadline = fireDeadlines();
    unsigned count = 0;
    EACH(thread, threads) count += canRun(thread) && thread != lastResort;
    unsigned skipped = chooseBelow(count);
    EACH(thread, threads) {
      if (canRun(thread) && thread != lastResort && skipped-- == 0) return thread;
    }
    if (canRun(lastResort)) return lastResort;
    if (deadline - now <= SHORT_SLEEP) now = deadline;
    else endTurn(deadline);
  }
}

void runThreads(void) {
  for (;;) {
    if (!canRun(current) || nextStep != CONTINUE || now > simulatedNow + LEAD) {
      current = pickThread(nextStep == PICK_ANOTHER ? current : NULL);
      nextStep = CONTINUE;
      /* When this returns, `current` is whichever thread of this space was picked last. */
      switchSpace(self->space);
    }
    if (here->hasStaleRanges) followCopies();
    if (pendingSignals(current) & SIGNAL_BIT(SIGKILL)) exitProcess(SIGKILL);
    else if (current->isInCall) attemptCall();
    else {
      if (current->launch) finishExec();
      deliverSignals();
      if (current) cpuResume(&current->cpu);
    }
  }
}

/* The kernel uses the program's pointers directly, so a bad one faults in the kernel's code. */
static void onKernelFault(const siginfo_t *info) {
  if (current == NULL || current->launch) UNSUPPORTED("crashed the kernel at address %lx", (long)info->si_addr);
  if (current->isInCall) finishCall(current, -EFAULT);
  /* There was no room on the stack for a signal handler. */
  else exitProcess(SIGSEGV);
}

static void onTrap(int signal, siginfo_t *info, ucontext_t *context) {
  uintptr_t instruction = cpuInstructionOf(context);
  traps++;
  if (instruction >= (uintptr_t)firstInstruction && instruction < (uintptr_t)lastInstruction) {
    onKernelFault(info);
    runThreads();
  }
  cpuSave(&current->cpu, context);
  if (signal == SIGSYS) {
    if (info->si_arch != architecture.auditNumber) unsupported("made a 32-bit system call");
    current->call = info->si_syscall;
    current->isInCall = 1;
  } else if (!cpuEmulate(&current->cpu, info)) deliverFault(info);
  runThreads();
}

void handleTraps(void) {
  static const int signals[] = {SIGSYS, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP};
  HOST(sigaltstack, (&(stack_t){.ss_sp = (void *)TRAP_STACK, .ss_size = TRAP_STACK_SIZE}), NULL);
  for (size_t i = 0; i < COUNT(signals); i++) cpuHandleSignal(signals[i], onTrap);
}

/* Runs after each second of CPU time. Interrupting a thread here would not repeat, so it can only give up. */
static void onWatchdog(UNUSED int signal, UNUSED siginfo_t *info, UNUSED ucontext_t *context) {
  static uint64_t trapsBefore, seconds;
  seconds = traps == trapsBefore ? seconds + 1 : 0;
  trapsBefore = traps;
  if (seconds < LONGEST_COMPUTATION_SECONDS) return;
  UNSUPPORTED("ran for %d CPU seconds without a system call, as a spin loop does", LONGEST_COMPUTATION_SECONDS);
}

void startWatchdog(void) {
  cpuHandleSignal(SIGPROF, onWatchdog);
  HOST(setitimer, ITIMER_PROF, (&(struct itimerval){{1, 0}, {1, 0}}), NULL);
}
