/* The system calls for signals. */
#include "tasks.h"

SYSCALL(rt_sigaction, unsigned signal, const Action *action, Action *previous) {
  if (signal < 1 || signal > SIGNALS || (action && SIGNAL_BIT(signal) & ~BLOCKABLE)) return -EINVAL;
  Action old = self->own.actions[signal];
  if (action) self->own.actions[signal] = *action;
  if (previous) *previous = old;
  if (action == NULL || !isIgnored(self, signal)) return 0;
  self->pending.set &= ~SIGNAL_BIT(signal);
  EACH_THREAD(thread, self) thread->pending.set &= ~SIGNAL_BIT(signal);
  return 0;
}

SYSCALL(rt_sigprocmask, unsigned how, const uint64_t *set, uint64_t *previous) {
  uint64_t old = current->signalMask;
  if (set) {
    uint64_t wanted = *set & BLOCKABLE;
    if (how > SIG_SETMASK) return -EINVAL;
    current->signalMask = how == SIG_BLOCK ? old | wanted : how == SIG_UNBLOCK ? old & ~wanted : wanted;
  }
  if (previous) *previous = old;
  return 0;
}

SYSCALL(rt_sigreturn, void) {
  current->signalMask = cpuLeaveHandler(&current->cpu) & BLOCKABLE;
  return REGISTERS_SET;
}

SYSCALL(sigaltstack, const stack_t *stack, stack_t *previous) {
  stack_t old = current->signalStack;
  if (isOnSignalStack()) old.ss_flags = SS_ONSTACK;
  if (stack && isOnSignalStack()) return -EPERM;
  if (stack) current->signalStack = stack->ss_flags & SS_DISABLE ? (stack_t){.ss_flags = SS_DISABLE} : *stack;
  if (previous) *previous = old;
  return 0;
}

SYSCALL(rt_sigpending, uint64_t *set) {
  *set = pendingSignals(current) & current->signalMask;
  return 0;
}

SYSCALL(rt_sigtimedwait, const uint64_t *set, siginfo_t *info, const struct timespec *timeout) {
  siginfo_t unwanted;
  if (!isValidTime(timeout)) return -EINVAL;
  int signal = takeSignal(*set & BLOCKABLE, info ? info : &unwanted);
  if (signal) return signal;
  current->wait.signals = *set;
  return hasExpired(deadlineIn(timeout)) ? -EAGAIN : BLOCKED_ONCE;
}

SYSCALL(rt_sigsuspend, const uint64_t *mask) {
  maskDuringCall(mask);
  return BLOCKED_ONCE;
}

static int isTarget(const Process *process, int id) {
  if (id == -1) return process != self;
  return id > 0 ? process->id == id : process->group == (id == 0 ? self->group : -id);
}

static long signalProcesses(int id, unsigned signal, Cause cause) {
  long result = -ESRCH;
  if (signal > SIGNALS) return -EINVAL;
  mayPreempt();
  EACH(process, processes) {
    if (!isTarget(process, id)) continue;
    signalProcess(process, signal, cause);
    result = 0;
  }
  return result;
}

SYSCALL(kill, int id, unsigned signal) { return signalProcesses(id, signal, (Cause){SI_USER, self->id, 0}); }

SYSCALL(rt_sigqueueinfo, int id, unsigned signal, const siginfo_t *info) {
  return id > 0 ? signalProcesses(id, signal, (Cause){info->si_code, self->id, (long)info->si_ptr}) : -ESRCH;
}

SYSCALL(tgkill, int process, int id, unsigned signal) {
  if (signal > SIGNALS || id <= 0) return -EINVAL;
  mayPreempt();
  EACH(thread, threads) {
    if (thread->id != id || (process > 0 && thread->process->id != process)) continue;
    signalThread(thread, signal, (Cause){SI_TKILL, self->id, 0});
    return 0;
  }
  return -ESRCH;
}

SYSCALL(tkill, int id, unsigned signal) { return sys_tgkill(0, id, signal); }
