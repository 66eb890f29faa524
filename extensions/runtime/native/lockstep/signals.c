/* Sends, masks and waits for signals among the program's own processes. */
#include "library.h"

#include <pthread.h>
#include <stdlib.h>

int pthread_sigmask(int how, const sigset_t *set, sigset_t *previous) {
  uint64_t mask = set ? set->__val[0] & MASKABLE_SIGNALS : 0;
  return -RAW(SYS_rt_sigprocmask, how, set ? &mask : NULL, previous, sizeof mask);
}

int sigprocmask(int how, const sigset_t *set, sigset_t *previous) { return result(-pthread_sigmask(how, set, previous)); }

/* Reaches only this program's processes. A process group stands for its leader. */
int kill(pid_t target, int signal) {
  EACH_TASK(task) {
    if (task->virtualPid != abs(target)) continue;
    if (signal != 0 && (task->virtualPid != virtualPid || hasThreads)) wakeSignaled(task->virtualPid);
    long error = RAW(SYS_kill, task->pid, signal);
    if (signal == SIGKILL) reapProcess(task->pid);
    return result(error);
  }
  return result(-ESRCH);
}

int pthread_kill(pthread_t thread, int signal) {
  wakeSignaled(virtualPid);
  return REAL(pthread_kill)(thread, signal);
}

int sigtimedwait(const sigset_t *set, siginfo_t *info, const struct timespec *timeout) {
  for (int64_t deadline = deadlineIn(timeout);; parkUntil(deadline)) {
    long signal = RAW(SYS_rt_sigtimedwait, set, info, &(struct timespec){0}, sizeof(uint64_t));
    if (signal != -EAGAIN || world->now >= deadline) return result(signal);
  }
}

int sigwaitinfo(const sigset_t *set, siginfo_t *info) { return sigtimedwait(set, info, NULL); }

int sigwait(const sigset_t *set, int *signal) {
  *signal = sigwaitinfo(set, NULL);
  return *signal < 0 ? errno : 0;
}
