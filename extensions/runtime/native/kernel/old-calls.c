/* The calls that only older architectures have. Each is a special case of a newer one. */
#include "files.h"

#ifdef SYS_open
#include <linux/sched.h>
#include <sys/time.h>
#include <utime.h>

#define AS(name, ...) CALL_PADDED(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define CALL_PADDED(number, a, b, c, d, e, f, ...) \
  runCall(number, (long[]){(long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f)})

SYSCALL(open, long path, int flags, int mode) { return AS(openat, AT_FDCWD, path, flags, mode); }
SYSCALL(creat, long path, int mode) { return AS(openat, AT_FDCWD, path, O_WRONLY | O_CREAT | O_TRUNC, mode); }
SYSCALL(stat, long path, long status) { return AS(newfstatat, AT_FDCWD, path, status); }
SYSCALL(lstat, long path, long status) { return AS(newfstatat, AT_FDCWD, path, status, AT_SYMLINK_NOFOLLOW); }
SYSCALL(access, long path, int wanted) { return AS(faccessat, AT_FDCWD, path, wanted); }
SYSCALL(readlink, long path, long into, int size) { return AS(readlinkat, AT_FDCWD, path, into, size); }
SYSCALL(mkdir, long path, int mode) { return AS(mkdirat, AT_FDCWD, path, mode); }
SYSCALL(mknod, long path, int mode) { return AS(mknodat, AT_FDCWD, path, mode); }
SYSCALL(rmdir, long path) { return AS(unlinkat, AT_FDCWD, path, AT_REMOVEDIR); }
SYSCALL(unlink, long path) { return AS(unlinkat, AT_FDCWD, path); }
SYSCALL(rename, long from, long to) { return AS(renameat2, AT_FDCWD, from, AT_FDCWD, to); }
SYSCALL(link, long from, long to) { return AS(linkat, AT_FDCWD, from, AT_FDCWD, to); }
SYSCALL(symlink, long target, long path) { return AS(symlinkat, target, AT_FDCWD, path); }
SYSCALL(chmod, long path, int mode) { return AS(fchmodat, AT_FDCWD, path, mode); }
SYSCALL(chown, long path, int user, int group) { return AS(fchownat, AT_FDCWD, path, user, group); }
SYSCALL(lchown, long path, int user, int group) {
  return AS(fchownat, AT_FDCWD, path, user, group, AT_SYMLINK_NOFOLLOW);
}
SYSCALL(pipe, long fds) { return AS(pipe2, fds); }
SYSCALL(dup2, int fd, int target) {
  return fd == target && fileOf(fd) ? fd : fd == target ? -EBADF : AS(dup3, fd, target);
}
SYSCALL(eventfd, unsigned count) { return AS(eventfd2, count); }
SYSCALL(signalfd, int fd, long set, long size) { return AS(signalfd4, fd, set, size); }
SYSCALL(inotify_init, void) { return AS(inotify_init1, 0); }
SYSCALL(epoll_create, int size) { return size > 0 ? AS(epoll_create1, 0) : -EINVAL; }
SYSCALL(epoll_wait, int fd, long events, int limit, int millis) { return AS(epoll_pwait, fd, events, limit, millis); }
SYSCALL(fork, void) { return cloneTask(SIGCHLD, 0, NULL, NULL, 0); }
SYSCALL(vfork, void) { return cloneTask(CLONE_VM | CLONE_VFORK | SIGCHLD, 0, NULL, NULL, 0); }
SYSCALL(getpgrp, void) { return self->group; }
SYSCALL(pause, void) { return BLOCKED_ONCE; }

SYSCALL(poll, long list, unsigned length, int millis) {
  struct timespec timeout = timespecOf(millis * MILLISECOND);
  return AS(ppoll, list, length, millis < 0 ? NULL : &timeout);
}

SYSCALL(select, int length, long reads, long writes, long errors, struct timeval *span) {
  struct timespec timeout =
    timespecOf(span ? nanosOf((struct timespec){span->tv_sec, span->tv_usec * MICROSECOND}) : 0);
  long result = AS(pselect6, length, reads, writes, errors, span ? &timeout : NULL);
  if (span) *span = (struct timeval){timeout.tv_sec, timeout.tv_nsec / MICROSECOND};
  return result;
}

SYSCALL(time, time_t *seconds) {
  struct timeval time;
  AS(gettimeofday, &time);
  if (seconds) *seconds = time.tv_sec;
  return time.tv_sec;
}

SYSCALL(alarm, unsigned seconds) {
  struct itimerval wanted = {.it_value.tv_sec = seconds}, old;
  AS(setitimer, ITIMER_REAL, &wanted, &old);
  return old.it_value.tv_sec + (old.it_value.tv_usec >= (old.it_value.tv_sec ? 500000 : 1));
}

SYSCALL(utimes, long path, const struct timeval *times) {
  struct timespec exact[2] = {0};
  for (int i = 0; times && i < 2; i++) exact[i] = (struct timespec){times[i].tv_sec, times[i].tv_usec * MICROSECOND};
  return AS(utimensat, AT_FDCWD, path, times ? exact : NULL);
}

SYSCALL(utime, long path, const struct utimbuf *times) {
  return sys_utimes(path, times ? (struct timeval[2]){{times->actime, 0}, {times->modtime, 0}} : NULL);
}
#endif
