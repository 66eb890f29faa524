/* The programs in this folder print what each call returns. They must print the same on Linux and on the kernel. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static inline long show(const char *text, int line, long result) {
  if (result == -1) dprintf(1, "%d: %s fails: %s\n", line, text, strerror(errno));
  else dprintf(1, "%d: %s = %ld\n", line, text, result);
  return result;
}
#define SHOW(expression) show(#expression, __LINE__, (long)(expression))

/* Runs statements in a child, and gives its ID. */
#define CHILD(...) ({ pid_t id = fork(); if (id == 0) { __VA_ARGS__; _exit(0); } id; })

static inline int statusOf(pid_t child) {
  int status;
  return waitpid(child, &status, 0) == child ? status & ~WCOREFLAG : -1;
}

static inline int eventsOf(int fd) {
  struct pollfd entry = {fd, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&entry, 1, 0);
  return entry.revents;
}
