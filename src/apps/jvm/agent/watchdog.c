/* Ends a JVM that does not give its turn back: the simulation would wait for ever. */
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include "machine.h"

/* Seconds of CPU time that no turn takes, and of real time in which nothing at all happens. */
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
    fprintf(stderr, still < STILL ? "kafka-trial: it ran for %d s of CPU time, and never came to an end\n"
                                  : "kafka-trial: a thread has waited for %d s for something that is not in the trial\n",
            still < STILL ? BUSY : STILL);
    kill(getpid(), SIGQUIT); /* where its threads are */
    sleep(2);
    _exit(71);
  }
  return NULL;
}

void beginWatchdog(void) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, watch, NULL) == 0) pthread_detach(thread);
}
