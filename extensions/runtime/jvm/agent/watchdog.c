/* Kills a JVM that never finishes its turn, which would block the simulation forever. */
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include "machine.h"

/* The limits in seconds: CPU time within one turn, and real time without any progress. */
enum { BUSY = 30, STILL = 30 };

static volatile uint64_t turns;
static volatile int isWaiting;

void countTurn(int waits) { turns++, isWaiting = waits; }

static double cpuSeconds(void) {
  struct timespec spent;
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &spent);
  return (double)spent.tv_sec + (double)spent.tv_nsec / 1e9;
}

static void *watch(void *nothing) {
  uint64_t turn = 0;
  double began = 0, moved = 0;
  int still = 0;
  for (;;) {
    sleep(1);
    double cpu = cpuSeconds();
    if (turn != turns || isWaiting) turn = turns, began = moved = cpu, still = 0;
    if (cpu - moved > 0.05) moved = cpu, still = 0;
    else still++;
    if (cpu - began < BUSY && still < STILL) continue;
    fprintf(stderr, still < STILL ? "kafka-trial: it used %d s of CPU time without yielding\n"
                                  : "kafka-trial: a thread has waited %d s for something outside the trial\n",
            still < STILL ? BUSY : STILL);
    kill(getpid(), SIGQUIT); /* prints a thread dump */
    sleep(2);
    _exit(71);
  }
  return NULL;
}

void beginWatchdog(void) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, watch, NULL) == 0) pthread_detach(thread);
}
