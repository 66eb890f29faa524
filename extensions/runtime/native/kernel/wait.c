/* How a parent learns that a child has exited, stopped or continued. */
#include "tasks.h"

#include <sys/wait.h>

static void reap(Process *process) {
  REMOVE(processes, process);
  release(process);
}

static Cause causeOf(int child, int status) {
  if (WIFCONTINUED(status)) return (Cause){CLD_CONTINUED, child, SIGCONT};
  if (WIFSTOPPED(status)) return (Cause){CLD_STOPPED, child, WSTOPSIG(status)};
  if (WIFSIGNALED(status)) return (Cause){CLD_KILLED, child, WTERMSIG(status)};
  return (Cause){CLD_EXITED, child, WEXITSTATUS(status)};
}

void reportToParent(Process *process, int status) {
  Process *parent = process->parent;
  int hasExited = process->space == NULL, isAwaited = parent != NULL;
  process->hasNews = 1;
  process->status = status;
  if (parent) {
    const Action *action = &parent->own.actions[SIGCHLD];
    isAwaited = action->handler != (uintptr_t)SIG_IGN && !(action->flags & SA_NOCLDWAIT);
    if (hasExited || !(action->flags & SA_NOCLDSTOP)) signalProcess(parent, SIGCHLD, causeOf(process->id, status));
    EACH_THREAD(thread, parent) thread->isReady |= thread->wait.wantsChild;
  }
  if (hasExited && !isAwaited) reap(process);
}

void orphanChildren(Process *process) {
  Process *guardian = process->parent;
  while (guardian && !guardian->adoptsOrphans) guardian = guardian->parent;
  for (Process *child = processes, *next; child; child = next) {
    next = child->next;
    if (child->parent != process) continue;
    child->parent = guardian;
    if (child->space) signalProcess(child, child->signalAtParentsExit, (Cause){SI_USER, process->id, 0});
    else reportToParent(child, child->status);
  }
}

static int isSelected(const Process *child, idtype_t type, int id) {
  return child->parent == self && (type == P_ALL || (type == P_PID ? child->id : child->group) == id);
}

/* Returns the ID of a child with news, or 0 if there is none yet and the caller does not want to wait. */
static long awaitChild(idtype_t type, int id, int options, int *status) {
  int canHaveNews = 0;
  mayPreempt();
  EACH(child, processes) {
    if (!isSelected(child, type, id)) continue;
    int kind = child->space == NULL ? WEXITED : child->isStopped ? WSTOPPED : WCONTINUED;
    canHaveNews |= child->space != NULL;
    if (!child->hasNews || !(options & kind)) continue;
    int found = child->id;
    *status = child->status;
    if (options & WNOWAIT) return found;
    child->hasNews = 0;
    if (kind == WEXITED) reap(child);
    return found;
  }
  if (!canHaveNews) return -ECHILD;
  if (options & WNOHANG) return chargeIdlePoll(), 0;
  current->wait.wantsChild = 1;
  return BLOCKED;
}

SYSCALL(wait4, int id, int *statusOut, int options, struct rusage *usage) {
  if (options & (WEXITED | WNOWAIT)) return -EINVAL;
  int status = 0;
  idtype_t type = id == -1 ? P_ALL : id > 0 ? P_PID : P_PGID;
  long child = awaitChild(type, id == 0 ? self->group : id < 0 ? -id : id, options | WEXITED, &status);
  if (child > 0 && statusOut) *statusOut = status;
  if (child > 0 && usage) memset(usage, 0, sizeof *usage);
  return child;
}

SYSCALL(waitid, unsigned type, int id, siginfo_t *info, int options, struct rusage *usage) {
  if (type > P_PGID || !(options & (WEXITED | WSTOPPED | WCONTINUED))) return -EINVAL;
  int status = 0;
  long child = awaitChild(type, type == P_PGID && id == 0 ? self->group : id, options, &status);
  TRY(child);
  if (usage) memset(usage, 0, sizeof *usage);
  if (info) memset(info, 0, sizeof *info);
  if (info == NULL || child == 0) return 0;
  Cause cause = causeOf(child, status);
  info->si_signo = SIGCHLD;
  info->si_code = cause.code;
  info->si_pid = child;
  info->si_uid = USER_ID;
  info->si_status = cause.value;
  return 0;
}
