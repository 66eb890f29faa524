/* Operations on the shared state, used by both the conductor and the library. */
#include "world.h"

#include <linux/futex.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>

enum { PIDFD_OPEN = 434, EXIT_TIMEOUT_MILLIS = 10000, SOCKET_BUFFER = 100000 };

World *world;

Task *newTask(void) {
  Task *task = world->tasks + 1;
  while (task < world->tasks + world->taskCount && task->state != FREE) task++;
  if (task == world->tasks + MAX_TASKS) return NULL;
  if (task == world->tasks + world->taskCount) world->taskCount++;
  *task = (Task){.state = READY, .virtualTid = world->nextId++, .alarm = NEVER};
  return task;
}

void wake(Task *task, Wakeup wakeup) {
  if (task->state != PARKED) return;
  if (task->key) world->waiters[BUCKET(task->key)]--;
  task->state = READY;
  task->wakeup = wakeup;
}

void wakeFileWaiters(uint64_t connections) {
  EACH_TASK(task) {
    if (task->waitsForFiles && (connections == ALL_CONNECTIONS || task->connections & connections)) wake(task, WOKEN);
  }
}

void wakeSignaled(int virtualPid) {
  EACH_TASK(task) {
    if (task->virtualPid != virtualPid) continue;
    task->signaled = 1;
    wake(task, SIGNALED);
  }
}

Task *pickTask(void) {
  Task *ready[MAX_TASKS];
  int count = 0;
  EACH_TASK(task) {
    if (task->state == READY) ready[count++] = task;
  }
  if (count == 0) return CONDUCTOR;
  return ready[count == 1 ? 0 : nextRandom(&world->schedule) % count];
}

void passBaton(Task *task) {
  task->state = RUNNING;
  world->holder = task - world->tasks;
  world->handovers++;
  __atomic_store_n(&task->baton, 1, __ATOMIC_RELEASE);
  RAW(SYS_futex, &task->baton, FUTEX_WAKE, 1);
}

int awaitBaton(Task *task, const struct timespec *timeout) {
  while (!__atomic_exchange_n(&task->baton, 0, __ATOMIC_ACQUIRE)) {
    if (RAW(SYS_futex, &task->baton, FUTEX_WAIT, 0, timeout) == -ETIMEDOUT) return 0;
  }
  return 1;
}

int hasExited(int pid, int timeoutMillis) {
  struct pollfd process = {RAW(PIDFD_OPEN, pid), POLLIN, 0};
  if (process.fd < 0) return process.fd == -ESRCH;
  long ready;
  do ready = RAW(SYS_poll, &process, 1, timeoutMillis);
  while (ready == -EINTR);
  RAW(SYS_close, process.fd);
  return ready > 0;
}

void reapProcess(int pid) {
  while (!hasExited(pid, EXIT_TIMEOUT_MILLIS)) RAW(SYS_kill, pid, SIGKILL);
  /* This takes the kernel lock that is held while SIGCHLD is sent, so the signal is pending afterward. */
  siginfo_t ignored;
  RAW(SYS_waitid, P_ALL, 0, &ignored, WEXITED | WNOHANG | WNOWAIT);
  int parent = 0;
  EACH_TASK(task) {
    if (task->pid != pid) continue;
    wake(task, WOKEN);
    task->state = FREE;
    parent = task->virtualParent;
  }
  wakeSignaled(parent);
  wakeFileWaiters(ALL_CONNECTIONS);
}

typedef union {
  struct cmsghdr header;
  char space[CMSG_SPACE(sizeof(int))];
} Rights;

long sendDescriptor(int socket, int fd, const void *message, size_t length) {
  Rights rights = {.header = {CMSG_LEN(sizeof fd), SOL_SOCKET, SCM_RIGHTS}};
  memcpy(CMSG_DATA(&rights.header), &fd, sizeof fd);
  struct iovec bytes = {(void *)message, length};
  struct msghdr header = {.msg_iov = &bytes, .msg_iovlen = 1, .msg_control = &rights, .msg_controllen = sizeof rights};
  return RAW(SYS_sendmsg, socket, &header, MSG_DONTWAIT | MSG_NOSIGNAL);
}

long receiveDescriptor(int socket, void *message, size_t length) {
  Rights rights = {0};
  struct iovec bytes = {message, length};
  struct msghdr header = {.msg_iov = &bytes, .msg_iovlen = 1, .msg_control = &rights, .msg_controllen = sizeof rights};
  long received = RAW(SYS_recvmsg, socket, &header, MSG_DONTWAIT);
  if (received <= 0) return received == 0 ? -EINVAL : received;
  if (header.msg_controllen == 0) return -EMFILE;
  int fd;
  memcpy(&fd, CMSG_DATA(&rights.header), sizeof fd);
  return fd;
}

long openSocketPair(int ends[2]) {
  long error = RAW(SYS_socketpair, AF_UNIX, SOCK_STREAM, 0, ends);
  int size = SOCKET_BUFFER;
  for (int i = 0; error == 0 && i < 2; i++) RAW(SYS_setsockopt, ends[i], SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
  return error;
}
