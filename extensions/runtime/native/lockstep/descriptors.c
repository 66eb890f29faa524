/* Opening, reading, writing and waiting for descriptors. */
#include "library.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <unistd.h>

static Descriptor descriptors[MAX_FILES];
uint64_t openConnections;

Descriptor *descriptorOf(int fd) {
  static Descriptor blank;
  if (fd >= 0 && fd < MAX_FILES) return descriptors + fd;
  blank = (Descriptor){0};
  return &blank;
}

/* ---- opening and closing ---- */

/* The real disk only plays the page cache, so the flags that bypass the cache are removed. */
int openat(int directory, const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  if (isRandomDevice(path)) return openRandomDevice();
  if (isAboutHost(path)) return openHostFile(path);
  int fd = RAW(SYS_openat, directory, path, flags & ~(O_SYNC | O_DIRECT), mode);
  *descriptorOf(fd) = (Descriptor){.syncsWrites = (flags & O_DSYNC) != 0};
  return result(fd);
}
ALIAS(openat64, openat);

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  return openat(AT_FDCWD, path, flags, mode);
}
ALIAS(open64, open);

int __open_2(const char *path, int flags) { return open(path, flags, 0); }
ALIAS(__open64_2, __open_2);

FILE *fopen(const char *path, const char *mode) {
  if (path == NULL || !(isRandomDevice(path) || isAboutHost(path))) return REAL(fopen)(path, mode);
  int fd = open(path, O_RDONLY);
  return fd < 0 ? NULL : fdopen(fd, mode);
}
ALIAS(fopen64, fopen);

int fcntl(int fd, int command, ...) {
  va_list rest;
  va_start(rest, command);
  long argument = va_arg(rest, long);
  va_end(rest);
  return result(RAW(SYS_fcntl, fd, command, command == F_SETFL ? argument & ~O_DIRECT : argument));
}
ALIAS(fcntl64, fcntl);

static void forget(int fd) {
  Descriptor closed = *descriptorOf(fd);
  *descriptorOf(fd) = (Descriptor){0};
  if (closed.farEnd) RAW(SYS_close, closed.farEnd);
  if (closed.kind == TCP_SOCKET && closed.peer.number == 0) wakeFileWaiters(ALL_CONNECTIONS);
  if (closed.peer.number == 0) return;
  openConnections = 0;
  for (int other = 0; other < MAX_FILES; other++) {
    if (descriptors[other].peer.number) openConnections |= connectionBit(descriptors[other].peer.number);
  }
}

int close(int fd) {
  if (fd == CONTROL_FD || fd == JOURNAL_FD) return 0;
  forget(fd);
  return result(RAW(SYS_close, fd));
}

int fclose(FILE *file) {
  forget(fileno(file));
  return REAL(fclose)(file);
}

/* ---- waiting ---- */

int epoll_wait(int fd, struct epoll_event *events, int count, int millis) {
  return result(UNTIL_READY(RAW(SYS_epoll_wait, fd, events, count, 0), openConnections, deadlineAfter(millis * 1000ll)));
}

int epoll_pwait(int fd, struct epoll_event *events, int count, int millis, const sigset_t *mask) {
  sigset_t previous;
  pthread_sigmask(SIG_SETMASK, mask, &previous);
  int ready = epoll_wait(fd, events, count, millis);
  pthread_sigmask(SIG_SETMASK, &previous, NULL);
  return ready;
}

/* Another thread may be waiting on this epoll instance. */
int epoll_ctl(int fd, int operation, int target, struct epoll_event *event) {
  if (hasThreads) wakeFileWaiters(ALL_CONNECTIONS);
  return result(RAW(SYS_epoll_ctl, fd, operation, target, event));
}

static long pollUntil(struct pollfd *polled, nfds_t count, int64_t deadline) {
  uint64_t connections = 0;
  for (nfds_t i = 0; i < count; i++) {
    int number = descriptorOf(polled[i].fd)->peer.number;
    if (number) connections |= connectionBit(number);
  }
  return UNTIL_READY(RAW(SYS_poll, polled, count, 0), connections, deadline);
}

int poll(struct pollfd *polled, nfds_t count, int millis) {
  return result(pollUntil(polled, count, deadlineAfter(millis * 1000ll)));
}
ALIAS(__poll_chk, poll);

int ppoll(struct pollfd *polled, nfds_t count, const struct timespec *timeout, const sigset_t *mask) {
  /* A signal that is already pending must interrupt the call, so the kernel applies the mask first. */
  uint64_t bits = mask ? mask->__val[0] & MASKABLE_SIGNALS : 0;
  long ready = RAW(SYS_ppoll, polled, count, &(struct timespec){0}, mask ? &bits : NULL, sizeof bits);
  if (ready != 0) return result(ready);
  sigset_t previous;
  pthread_sigmask(SIG_SETMASK, mask, &previous);
  ready = pollUntil(polled, count, deadlineIn(timeout));
  pthread_sigmask(SIG_SETMASK, &previous, NULL);
  return result(ready);
}
ALIAS(__ppoll_chk, ppoll);

/* select overwrites its sets, so each attempt restores them first. */
static long trySelect(int count, fd_set *sets[3], const fd_set wanted[3]) {
  for (int i = 0; i < 3; i++) {
    if (sets[i]) *sets[i] = wanted[i];
  }
  return RAW(SYS_select, count, sets[0], sets[1], sets[2], &(struct timeval){0});
}

int select(int count, fd_set *reading, fd_set *writing, fd_set *failing, struct timeval *timeout) {
  fd_set *sets[3] = {reading, writing, failing}, wanted[3];
  for (int i = 0; i < 3; i++) {
    if (sets[i]) wanted[i] = *sets[i];
  }
  int64_t deadline = timeout ? deadlineAfter(timeout->tv_sec * 1000000 + timeout->tv_usec) : NEVER;
  return result(UNTIL_READY(trySelect(count, sets, wanted), openConnections, deadline));
}

static int isBlocking(int fd) { return !(RAW(SYS_fcntl, fd, F_GETFL) & O_NONBLOCK); }

long awaitDescriptor(int fd, short events) {
  struct pollfd polled = {fd, events, 0};
  if (fd < 0 || RAW(SYS_poll, &polled, 1, 0) != 0 || !isBlocking(fd)) return 0;
  return pollUntil(&polled, 1, NEVER) < 0 ? -EINTR : 0;
}

/* ---- reading and writing ---- */

static ssize_t transfer(long call, int fd, const struct msghdr *message, int flags, short events) {
  for (;;) {
    long count = RAW(call, fd, message, flags | MSG_DONTWAIT);
    /* The other end of an internal socket belongs to one of the program's own tasks. */
    if (count > 0 && descriptorOf(fd)->peer.number == 0) wakeFileWaiters(ALL_CONNECTIONS);
    if (count != -EAGAIN || flags & MSG_DONTWAIT || !isBlocking(fd)) return result(count);
    if (awaitDescriptor(fd, events)) return result(-EINTR);
  }
}

ssize_t recvmsg(int fd, struct msghdr *message, int flags) { return transfer(SYS_recvmsg, fd, message, flags, POLLIN); }

ssize_t sendmsg(int fd, const struct msghdr *message, int flags) {
  return transfer(SYS_sendmsg, fd, message, flags, POLLOUT);
}

ssize_t recv(int fd, void *bytes, size_t length, int flags) {
  return recvmsg(fd, &(struct msghdr){.msg_iov = &(struct iovec){bytes, length}, .msg_iovlen = 1}, flags);
}

ssize_t __recv_chk(int fd, void *bytes, size_t length, size_t size, int flags) { return recv(fd, bytes, length, flags); }

ssize_t send(int fd, const void *bytes, size_t length, int flags) {
  return sendmsg(fd, &(struct msghdr){.msg_iov = &(struct iovec){(void *)bytes, length}, .msg_iovlen = 1}, flags);
}

ssize_t read(int fd, void *bytes, size_t length) {
  if (descriptorOf(fd)->kind == RANDOM_DEVICE) return fillRandom(bytes, length);
  if (descriptorOf(fd)->kind == TCP_SOCKET) return recv(fd, bytes, length, 0);
  return result(awaitDescriptor(fd, POLLIN) ?: RAW(SYS_read, fd, bytes, length));
}
ALIAS(__read_chk, read);

ssize_t writev(int fd, const struct iovec *parts, int count) {
  if (descriptorOf(fd)->kind == TCP_SOCKET) {
    return sendmsg(fd, &(struct msghdr){.msg_iov = (struct iovec *)parts, .msg_iovlen = count}, 0);
  }
  long written;
  if (writeToDisk(fd, parts, count, -1, &written)) return result(written);
  written = awaitDescriptor(fd, POLLOUT) ?: RAW(SYS_writev, fd, parts, count);
  wakeFileWaiters(ALL_CONNECTIONS);
  return result(written);
}

ssize_t write(int fd, const void *bytes, size_t length) { return writev(fd, &(struct iovec){(void *)bytes, length}, 1); }

int eventfd_write(int fd, uint64_t value) { return write(fd, &value, sizeof value) == sizeof value ? 0 : -1; }
int eventfd_read(int fd, uint64_t *value) { return read(fd, value, sizeof *value) == sizeof *value ? 0 : -1; }
