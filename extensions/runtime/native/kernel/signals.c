/* Sending and delivering signals. A handler starts when its thread returns from a trap, so always at the same point. */
#include "files.h"

#include <sys/wait.h>

#define IGNORED_BY_DEFAULT (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGCONT) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH))
#define STOPS_BY_DEFAULT (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) | SIGNAL_BIT(SIGTTOU))

enum { CONTINUED_STATUS = 0xffff, FIRST_QUEUED = 34 };

static int hasDefault(const Process *process, int signal, uint64_t set) {
  return process->own.actions[signal].handler == (uintptr_t)SIG_DFL && SIGNAL_BIT(signal) & set;
}

int isIgnored(const Process *process, int signal) {
  return process->own.actions[signal].handler == (uintptr_t)SIG_IGN || hasDefault(process, signal, IGNORED_BY_DEFAULT);
}

/* Stops or continues a process. Returns true if that is all that the signal does. */
static int controlJob(Process *process, int signal) {
  int stops = hasDefault(process, signal, STOPS_BY_DEFAULT);
  int wasStopped = process->isStopped;
  if (stops || signal == SIGCONT || signal == SIGKILL) process->isStopped = stops;
  if (process->isStopped != wasStopped && signal != SIGKILL) {
    reportToParent(process, stops ? W_STOPCODE(signal) : CONTINUED_STATUS);
  }
  return stops;
}

static void addPending(Pending *pending, int signal, Cause cause) {
  if (signal >= FIRST_QUEUED && cause.code != SI_TIMER && pending->set & SIGNAL_BIT(signal)) {
    UNSUPPORTED("queued real-time signal %d more than once, which is not supported", signal);
  }
  if (!(pending->set & SIGNAL_BIT(signal))) pending->causes[signal] = cause;
  pending->set |= SIGNAL_BIT(signal);
}

void signalThread(Thread *thread, int signal, Cause cause) {
  if (signal == 0 || controlJob(thread->process, signal)) return;
  int isBlocked = (thread->signalMask & SIGNAL_BIT(signal)) != 0;
  if (!isBlocked && isIgnored(thread->process, signal)) return;
  addPending(signal == SIGKILL ? &thread->process->pending : &thread->pending, signal, cause);
  if (!isBlocked || thread->wait.signals & SIGNAL_BIT(signal)) thread->isReady = 1;
  if (isBlocked) wakeSignalFiles();
}

void signalProcess(Process *process, int signal, Cause cause) {
  if (signal == 0 || process->space == NULL) return;
  EACH_THREAD(thread, process) {
    if (!((~thread->signalMask | thread->wait.signals) & SIGNAL_BIT(signal))) continue;
    signalThread(thread, signal, cause);
    return;
  }
  if (controlJob(process, signal)) return;
  addPending(&process->pending, signal, cause);
  wakeSignalFiles();
}

uint64_t pendingSignals(const Thread *thread) { return thread->pending.set | thread->process->pending.set; }

int takeSignal(uint64_t set, siginfo_t *info) {
  int signal = __builtin_ffsl(pendingSignals(current) & set);
  if (signal == 0) return 0;
  Pending *pending = current->pending.set & SIGNAL_BIT(signal) ? &current->pending : &self->pending;
  Cause cause = pending->causes[signal];
  pending->set &= ~SIGNAL_BIT(signal);
  memset(info, 0, sizeof *info);
  info->si_signo = signal;
  info->si_code = cause.code;
  info->si_pid = cause.sender;
  info->si_uid = cause.code == SI_TIMER ? 0 : USER_ID;
  /* A child's status is in the same place. */
  info->si_ptr = (void *)cause.value;
  return signal;
}

const Action *interruption(void) {
  for (uint64_t set = pendingSignals(current) & ~current->signalMask; set; set &= set - 1) {
    if (!isIgnored(self, __builtin_ffsl(set))) return &self->own.actions[__builtin_ffsl(set)];
  }
  return NULL;
}

void maskDuringCall(const uint64_t *mask) {
  if (mask == NULL || current->hasSavedMask) return;
  current->savedMask = current->signalMask;
  current->signalMask = *mask & BLOCKABLE;
  current->hasSavedMask = 1;
}

int isOnSignalStack(void) {
  return cpuStack(&current->cpu) - (uintptr_t)current->signalStack.ss_sp < current->signalStack.ss_size;
}

static void enterHandler(const siginfo_t *info) {
  Action *action = &self->own.actions[info->si_signo];
  const stack_t *stack = &current->signalStack;
  int changesStack = action->flags & SA_ONSTACK && stack->ss_size > 0 && !isOnSignalStack();
  uintptr_t top = changesStack ? (uintptr_t)stack->ss_sp + stack->ss_size : cpuStack(&current->cpu);
  cpuEnterHandler(&current->cpu, top, action, info, current->hasSavedMask ? current->savedMask : current->signalMask);
  current->hasSavedMask = 0;
  current->signalMask |= (action->mask | (action->flags & SA_NODEFER ? 0 : SIGNAL_BIT(info->si_signo))) & BLOCKABLE;
  if (action->flags & SA_RESETHAND) action->handler = (uintptr_t)SIG_DFL;
}

static int hasHandler(int signal) { return self->own.actions[signal].handler > (uintptr_t)SIG_IGN; }

void deliverSignals(void) {
  siginfo_t info;
  while (current) {
    int signal = takeSignal(~current->signalMask, &info);
    if (signal == 0 && !current->hasSavedMask) return;
    if (signal == 0) current->signalMask = current->savedMask, current->hasSavedMask = 0;
    else if (hasHandler(signal)) enterHandler(&info);
    else if (!isIgnored(self, signal)) exitProcess(signal);
  }
}

void deliverFault(const siginfo_t *info) {
  if (hasHandler(info->si_signo) && !(current->signalMask & SIGNAL_BIT(info->si_signo))) enterHandler(info);
  else exitProcess(info->si_signo);
}
