/*
 * Address spaces. Each is a process of the host, and all of them share the kernel's memory and one table
 * of host descriptors. The space that holds the baton runs, and the others sleep.
 *
 * All spaces are children of one process that runs no program. It ends them when the simulator sends
 * SIGTERM or dies, and the host ends them if that process is killed.
 */
#include "paths.h"

#include <linux/futex.h>
#include <linux/sched.h>
#include <sys/prctl.h>

enum { SLEEP, RUN, QUIT };

static int parentOfSpaces;

static void setBaton(Space *space, int state) {
  __atomic_store_n(&space->baton, state, __ATOMIC_RELEASE);
  HOST(futex, &space->baton, FUTEX_WAKE, 1);
}

static void awaitBaton(void) {
  int state;
  while ((state = __atomic_load_n(&here->baton, __ATOMIC_ACQUIRE)) == SLEEP) {
    HOST(futex, &here->baton, FUTEX_WAIT, SLEEP);
  }
  if (state == QUIT) HOST(exit_group, 0);
}

/* Returns true in the new process. */
static int cloneHost(Space *space, int flags) {
  long id = HOST(clone, CLONE_FILES | SIGCHLD | flags);
  if (id < 0) unsupported("needs another process, which the host refused");
  if (id > 0) return 0;
  here = space;
  HOST(prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (HOST(getppid, 0) != parentOfSpaces) HOST(exit_group, 1);
  startWatchdog();
  return 1;
}

/* Reaps the spaces that have ended. Returns false if one of them did not simply quit. */
static int reapSpaces(void) {
  int status;
  while (HOST(wait4, -1, &status, 1 /* WNOHANG */) > 0) {
    if (status != 0) return 0;
  }
  return 1;
}

void startSpaces(void) {
  uint64_t awaited = SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGTERM);
  parentOfSpaces = HOST(getpid, 0);
  HOST(setpgid, 0, 0);
  HOST(prctl, PR_SET_PDEATHSIG, SIGTERM);
  HOST(rt_sigprocmask, SIG_SETMASK, &awaited, NULL, sizeof awaited);
  /* The signal mask is cleared when the first thread starts. */
  if (cloneHost(duplicate(&(Space){.baton = RUN, .users = 1}, sizeof(Space)), 0)) return;
  while (HOST(rt_sigtimedwait, &awaited, NULL, NULL, sizeof awaited) != SIGTERM && reapSpaces()) {}
  HOST(kill, -parentOfSpaces, SIGTERM);
  while (HOST(wait4, -1, NULL, 0) != -ECHILD) {}
  HOST(exit_group, 0);
}

Space *forkSpace(void) {
  Space *copy = duplicate(here, sizeof *here);
  copy->baton = SLEEP;
  copy->users = 1;
  copy->shared = NULL;
  EACH(range, here->shared) {
    SharedRange *same = duplicate(range, sizeof *range);
    same->next = NULL;
    if (same->file) retain(&same->file->file);
    APPEND(copy->shared, same);
  }
  cloneHost(copy, CLONE_PARENT);
  return copy;
}

void joinScheduler(void) {
  awaitBaton();
  runThreads();
}

void switchSpace(Space *next) {
  if (next == here) return;
  here->baton = here->users > 0 ? SLEEP : QUIT;
  setBaton(next, RUN);
  awaitBaton();
}

/* A running space quits when it passes the baton on. Its struct is never freed, because it is read last. */
void leaveSpace(Space *space) {
  if (--space->users > 0) return;
  forgetShared(space, 0, OWN_START);
  if (space != here) setBaton(space, QUIT);
}
