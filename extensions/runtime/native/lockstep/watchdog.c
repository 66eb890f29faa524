/*
 * Detects a program that crashes, spins, hangs or escapes the scheduler. This is the only place where
 * real time matters, and it decides only how soon these are noticed.
 */
#include "conductor.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A thread may sleep in the kernel for this fraction of the turn limit. */
enum { POLL_MILLIS = 20, BLOCKED_FRACTION = 6, TURNS_PER_CENSUS = 256 };

int turnLimitMillis;
static int waitedMillis;
static uint64_t turns;

/* Returns the text of a file in /proc, or "" if it cannot be read. */
static const char *readProcFile(const Task *task, const char *name) {
  static char text[2048];
  char path[80];
  snprintf(path, sizeof path, "/proc/%d/task/%d/%s", task->pid, task->tid, name);
  int fd = open(path, O_RDONLY);
  ssize_t length = fd < 0 ? 0 : read(fd, text, sizeof text - 1);
  if (fd >= 0) close(fd);
  text[length > 0 ? length : 0] = 0;
  return text;
}

static int isSimulatorGone(void) {
  struct pollfd input = {FROM_SIMULATOR, 0, 0};
  return poll(&input, 1, 0) > 0;
}

void startTurn(void) {
  waitedMillis = 0;
  turns++;
}

void awaitReturn(void) {
  uint64_t handovers = 0;
  int blockedMillis = 0;
  while (!awaitBaton(CONDUCTOR, &(struct timespec){0, POLL_MILLIS * 1000000})) {
    uint64_t seen = __atomic_load_n(&world->handovers, __ATOMIC_ACQUIRE);
    Task *holder = world->tasks + __atomic_load_n(&world->holder, __ATOMIC_ACQUIRE);
    if (holder == CONDUCTOR) continue;
    if (isSimulatorGone()) endAll();
    if (hasExited(holder->pid, 0) && holder == world->tasks + world->holder) {
      world->endingPid = holder->pid;
      return;
    }
    int isBlocked = seen == handovers && strstr(readProcFile(holder, "stat"), ") S ");
    blockedMillis = isBlocked ? blockedMillis + POLL_MILLIS : 0;
    if (seen == handovers && !isBlocked && world->acceptsProbes) RAW(SYS_tgkill, holder->pid, holder->tid, SIGSEGV);
    handovers = seen;
    waitedMillis += POLL_MILLIS;
    if (blockedMillis >= turnLimitMillis / BLOCKED_FRACTION) {
      giveUp("a thread is blocked outside the simulation, in system call %d", atoi(readProcFile(holder, "syscall")));
    }
    if (waitedMillis >= turnLimitMillis) giveUp("it ran for %d s of real time without waiting", turnLimitMillis / 1000);
  }
}

/* Compares each process's threads with the task table: often at first, then at intervals. */
void checkForForeignThreads(void) {
  if (turns % TURNS_PER_CENSUS != 0 && (turns & (turns - 1)) != 0) return;
  EACH_TASK(process) {
    if (process->tid != process->pid) continue;
    int known = 0;
    EACH_TASK(task) {
      known += task->pid == process->pid;
    }
    const char *line = strstr(readProcFile(process, "status"), "\nThreads:");
    if (line && atoi(line + strlen("\nThreads:")) > known) giveUp("it has a thread that runs outside the scheduler");
  }
}
