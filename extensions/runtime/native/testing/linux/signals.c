/* Signals, timers and the files that report them. */
#include "show.h"

#include <setjmp.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>

static volatile int handled, code, wasOnStack;
static char stack[1 << 16];
static sigjmp_buf recovery;

static void note(int signal, siginfo_t *info, void *context) {
  handled++;
  code = info->si_code;
  wasOnStack = (char *)context > stack && (char *)context < stack + sizeof stack;
  if (signal == SIGSEGV) siglongjmp(recovery, (long)info->si_addr);
}

static void handle(int signal, int flags) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = note, .sa_flags = SA_SIGINFO | flags}, NULL);
}

static void soon(void) { setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_usec = 50000}, NULL); }

static void handlers(void) {
  sigset_t set, none, pending;
  sigemptyset(&none);
  set = none;
  sigaddset(&set, SIGUSR1);
  handle(SIGUSR1, 0);
  SHOW(raise(SIGUSR1)); SHOW(handled); SHOW(code); SHOW(signal(SIGKILL, SIG_IGN)); SHOW(kill(getpid(), 99));
  sigprocmask(SIG_BLOCK, &set, NULL);
  SHOW(kill(getpid(), SIGUSR1)); SHOW(kill(getpid(), SIGUSR1)); SHOW(sigpending(&pending)); SHOW(sigismember(&pending, SIGUSR1));
  SHOW(sigsuspend(&none)); SHOW(handled); SHOW(code);
  SHOW(raise(SIGUSR1)); SHOW(handled); SHOW(ppoll(NULL, 0, NULL, &none)); SHOW(handled);
  SHOW(sigtimedwait(&set, NULL, &(struct timespec){0, 1000})); SHOW(raise(SIGUSR1)); SHOW(sigwaitinfo(&set, NULL));
  struct signalfd_siginfo info;
  int fd = signalfd(-1, &set, 0);
  pid_t sender = CHILD(usleep(10000); kill(getppid(), SIGUSR1));
  SHOW(read(fd, &info, sizeof info)); SHOW(info.ssi_pid == (unsigned)sender); SHOW(eventsOf(fd)); SHOW(statusOf(sender));
  sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
  handle(SIGSEGV, SA_ONSTACK);
  int address = sigsetjmp(recovery, 1);
  if (address == 0) *(volatile int *)24 = 0;
  SHOW(address); SHOW(wasOnStack); SHOW(code);
}

static void interruptions(void) {
  int ends[2];
  char byte;
  struct timespec left;
  SHOW(pipe(ends));
  handle(SIGALRM, 0);
  SHOW((soon(), read(ends[0], &byte, 1)));
  handle(SIGALRM, SA_RESTART);
  pid_t writer = CHILD(usleep(200000); _exit(write(ends[1], "x", 1)));
  SHOW((soon(), read(ends[0], &byte, 1))); SHOW(statusOf(writer));
  SHOW((soon(), nanosleep(&(struct timespec){100, 0}, &left))); SHOW(left.tv_sec > 90);
  SHOW((soon(), poll(NULL, 0, -1))); SHOW(nanosleep(&(struct timespec){0, -1}, NULL));
  SHOW(alarm(100)); SHOW(alarm(0));
  timer_t timer;
  SHOW(timer_create(CLOCK_MONOTONIC, NULL, &timer));
  SHOW(timer_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 50000000}, NULL)); SHOW(pause()); SHOW(code);
}

static void events(void) {
  uint64_t count;
  struct epoll_event found;
  int epoll = epoll_create1(0), counter = eventfd(2, EFD_NONBLOCK), timer = timerfd_create(CLOCK_MONOTONIC, 0);
  struct epoll_event edge = {EPOLLIN | EPOLLET, {.u32 = 1}}, once = {EPOLLIN | EPOLLONESHOT, {.u32 = 2}};
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &edge)); SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &edge));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_MOD, timer, &once)); SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, epoll, &once));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, open("old.txt", O_RDONLY), &once)); SHOW(epoll_wait(epoll, &found, 0, 0));
  SHOW(eventsOf(epoll)); SHOW(epoll_wait(epoll, &found, 1, 0)); SHOW(epoll_wait(epoll, &found, 1, 0));
  SHOW(eventfd_write(counter, 3)); SHOW(epoll_wait(epoll, &found, 1, 0)); SHOW(eventfd_read(counter, &count)); SHOW(count);
  SHOW(read(counter, &count, 8)); SHOW(read(counter, &count, 4)); SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, timer, &once));
  SHOW(timerfd_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 1000000}, NULL));
  SHOW(epoll_wait(epoll, &found, 1, -1)); SHOW(found.data.u32); SHOW(epoll_wait(epoll, &found, 1, 5));
  SHOW(read(timer, &count, 8)); SHOW(count);
}

int main(void) {
  handlers();
  interruptions();
  events();
}
