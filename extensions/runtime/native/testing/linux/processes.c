/* fork, exec, wait, pipes, threads and shared memory. */
#include "show.h"

#include <pthread.h>
#include <semaphore.h>
#include <spawn.h>
#include <sys/mman.h>

static char bytes[200000];

static void children(void) {
  int value = 1, status;
  siginfo_t info;
  SHOW(wait(NULL)); SHOW(statusOf(CHILD(value = 2; _exit(7)))); SHOW(value);
  SHOW(statusOf(CHILD(abort()))); SHOW(statusOf(CHILD(*(volatile int *)8 = 0)));
  pid_t child = CHILD(for (;;) pause());
  SHOW(waitpid(child, NULL, WNOHANG)); SHOW(setpgid(child, child)); SHOW(getpgid(child) == child);
  SHOW(kill(child, SIGSTOP)); SHOW(waitpid(child, &status, WUNTRACED) == child); SHOW(status);
  SHOW(kill(child, SIGCONT)); SHOW(waitpid(child, &status, WCONTINUED) == child); SHOW(status);
  SHOW(kill(-child, SIGKILL)); SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT)); SHOW(info.si_code); SHOW(info.si_status);
  SHOW(kill(child, 0)); SHOW(statusOf(child)); SHOW(kill(child, 0));
  SHOW(statusOf(CHILD(SHOW(setsid() == getpid()); SHOW(setsid()))));
  signal(SIGCHLD, SIG_IGN);
  CHILD(usleep(1000));
  SHOW(wait(NULL));
  signal(SIGCHLD, SIG_DFL);
}

static void programs(char *self) {
  pid_t child;
  int fd = open("script", O_WRONLY | O_CREAT, 0755);
  dprintf(fd, "#!/bin/sh -e\necho $0 $1 $X | tr a-z A-Z\nexit $(expr 2 + 3)\n");
  close(fd);
  SHOW(statusOf(CHILD(execle("./script", "ignored", "one", NULL, (char *[]){"X=two", NULL}))));
  SHOW(execl("none", "none", NULL)); SHOW(execl("old.txt", "old.txt", NULL)); SHOW(execl("old", "old", NULL));
  SHOW(chmod("old.txt", 0755)); SHOW(execl("old.txt", "old.txt", NULL));
  SHOW(posix_spawn(&child, "none", NULL, NULL, (char *[]){"none", NULL}, NULL));
  dup3(1, 20, O_CLOEXEC);
  dup2(1, 21);
  signal(SIGUSR1, SIG_IGN);
  SHOW(posix_spawn(&child, self, NULL, NULL, (char *[]){self, "again", NULL}, NULL) || statusOf(child));
  SHOW(system("echo a b | (read x y; echo $y > /dev/null; echo $y $x)"));
}

static void pipes(void) {
  int ends[2];
  SHOW(pipe2(ends, O_NONBLOCK)); SHOW(read(ends[0], bytes, 1)); SHOW(eventsOf(ends[0])); SHOW(eventsOf(ends[1]));
  SHOW(write(ends[1], bytes, sizeof bytes)); SHOW(write(ends[1], bytes, 1)); SHOW(eventsOf(ends[1]));
  SHOW(write(ends[0], bytes, 1)); SHOW(lseek(ends[0], 0, SEEK_SET)); SHOW(close(ends[1])); SHOW(eventsOf(ends[0]));
  SHOW(read(ends[0], bytes, sizeof bytes)); SHOW(eventsOf(ends[0])); SHOW(read(ends[0], bytes, 1));
  SHOW(pipe(ends));
  pid_t writer = CHILD(_exit(write(ends[1], bytes, sizeof bytes) == sizeof bytes));
  for (size_t total = 0; total < sizeof bytes;) total += read(ends[0], bytes, 999);
  SHOW(statusOf(writer)); SHOW(close(ends[0])); SHOW(eventsOf(ends[1]));
  SHOW(statusOf(CHILD(SHOW(write(ends[1], "x", 1)))));
}

static void *post(void *semaphore) { return usleep(1000), sem_post(semaphore), "posted"; }

static void sharing(void) {
  sem_t *semaphore = mmap(NULL, sizeof *semaphore, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_t thread;
  void *result;
  sem_init(semaphore, 1, 0);
  pid_t child = CHILD(post(semaphore));
  SHOW(sem_wait(semaphore)); SHOW(statusOf(child)); SHOW(sem_timedwait(semaphore, &(struct timespec){1, 0}));
  SHOW(pthread_create(&thread, NULL, post, semaphore)); SHOW(sem_wait(semaphore));
  SHOW(pthread_join(thread, &result)); SHOW(strlen(result));
}

int main(int count, char **words) {
  if (count > 1) {
    SHOW(fcntl(20, F_GETFD)); SHOW(fcntl(21, F_GETFD)); SHOW(raise(SIGUSR1));
    return 9;
  }
  children();
  programs(words[0]);
  pipes();
  sharing();
}
