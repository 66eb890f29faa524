/* The table of descriptors, and the calls that act on a descriptor of any type. */
#include "paths.h"
#include "sockets.h"

#include <sys/ioctl.h>

#define TABLE (self->own.descriptors)

void *newFile(const FileType *type, size_t size, int flags) {
  File *file = allocate(size);
  uint64_t number = newInodeNumber();
  *file = (File){type, 1, flags & ~O_CLOEXEC, 1ull << number % 64, number, NULL};
  return file;
}

File *retain(File *file) {
  file->references++;
  return file;
}

void drop(File *file) {
  if (--file->references > 0) return;
  removeWatchers(file);
  if (file->type->close) file->type->close(file);
  release(file);
}

File *fileOf(int fd) { return fd >= 0 && fd < MAX_DESCRIPTORS ? TABLE[fd].file : NULL; }

static unsigned descriptorLimit(void) { return self->own.limits[RLIMIT_NOFILE].rlim_cur; }

static long installFrom(unsigned fd, File *file, int flags) {
  while (fd < descriptorLimit() && TABLE[fd].file) fd++;
  if (fd >= descriptorLimit()) return drop(file), -EMFILE;
  TABLE[fd] = (Descriptor){file, (flags & O_CLOEXEC) != 0};
  return fd;
}

long install(File *file, int flags) { return installFrom(0, file, flags); }

void retainDescriptors(Process *child) {
  for (int fd = 0; fd < MAX_DESCRIPTORS; fd++) {
    if (child->own.descriptors[fd].file) retain(child->own.descriptors[fd].file);
  }
}

SYSCALL(close, int fd) {
  File *file = fileOf(fd);
  if (file == NULL) return -EBADF;
  if (storedFileOf(fd)) releaseLocks(storedFileOf(fd)->inode, self);
  TABLE[fd].file = NULL;
  drop(file);
  return 0;
}

void closeDescriptors(int flags) {
  for (int fd = 0; fd < MAX_DESCRIPTORS; fd++) {
    if (!(flags & O_CLOEXEC) || TABLE[fd].closesOnExec) sys_close(fd);
  }
}

SYSCALL(close_range, unsigned first, unsigned last, unsigned flags) {
  enum { UNSHARE = 2, ONLY_ON_EXEC = 4 };
  if (first > last || flags & ~(UNSHARE | ONLY_ON_EXEC)) return -EINVAL;
  for (unsigned fd = first; fd <= last && fd < MAX_DESCRIPTORS; fd++) {
    if (flags & ONLY_ON_EXEC) TABLE[fd].closesOnExec = 1;
    else sys_close(fd);
  }
  return 0;
}

SYSCALL(dup, int fd) { return fileOf(fd) ? install(retain(fileOf(fd)), 0) : -EBADF; }

SYSCALL(dup3, int fd, unsigned target, int flags) {
  if ((unsigned)fd == target || flags & ~O_CLOEXEC) return -EINVAL;
  if (fileOf(fd) == NULL || target >= descriptorLimit()) return -EBADF;
  sys_close(target);
  return installFrom(target, retain(fileOf(fd)), flags);
}

SYSCALL(fcntl, int fd, int command, long value) {
  enum { CHANGEABLE = O_NONBLOCK | O_APPEND, PIPE_SIZE = 1 << 16 };
  File *file = fileOf(fd);
  if (file == NULL) return -EBADF;
  switch (command) {
  case F_DUPFD:
  case F_DUPFD_CLOEXEC:
    if ((unsigned)value >= descriptorLimit()) return -EINVAL;
    return installFrom(value, retain(file), command == F_DUPFD ? 0 : O_CLOEXEC);
  case F_GETFD: return TABLE[fd].closesOnExec;
  case F_SETFD: TABLE[fd].closesOnExec = value & FD_CLOEXEC; return 0;
  case F_GETFL: return file->flags;
  case F_SETFL:
    if (value & O_ASYNC) unsupported("asked for SIGIO, which is not supported");
    file->flags = (file->flags & ~CHANGEABLE) | (value & CHANGEABLE);
    return 0;
  case F_SETOWN:
  case F_GETOWN: return 0;
  case F_GETPIPE_SZ: return file->type == &pipeType ? PIPE_SIZE : -EBADF;
  case F_SETPIPE_SZ: return file->type != &pipeType ? -EBADF : (int)value > PIPE_SIZE ? -EPERM : PIPE_SIZE;
  case F_SETLEASE:
  case F_NOTIFY: return lacking("file leases and dnotify", -EINVAL);
  case F_ADD_SEALS: return lacking("file seals", -EINVAL);
  case F_GETLK:
  case F_SETLK:
  case F_SETLKW:
  case F_OFD_GETLK:
  case F_OFD_SETLK:
  case F_OFD_SETLKW: return storedFileOf(fd) ? controlLock(storedFileOf(fd), command, (struct flock *)value) : -EBADF;
  }
  return -EINVAL;
}

/* There are no terminals, so every other request fails as it does for any other file. */
SYSCALL(ioctl, int fd, unsigned request, int *value) {
  File *file = fileOf(fd);
  if (file == NULL) return -EBADF;
  if (request == FIONBIO) return sys_fcntl(fd, F_SETFL, (file->flags & ~O_NONBLOCK) | (*value ? O_NONBLOCK : 0));
  if (request == FIOCLEX || request == FIONCLEX) return sys_fcntl(fd, F_SETFD, request == FIOCLEX);
  if (request == FIOASYNC) return sys_fcntl(fd, F_SETFL, file->flags | (*value ? O_ASYNC : 0));
  if (request == TIOCOUTQ && file->type == &socketType && ((Socket *)file)->family == AF_INET) {
    return ((Socket *)file)->id ? lacking("SIOCOUTQ between machines", -ENOTTY) : (*value = 0);
  }
  if (request >> 8 == SIOCGIFNAME >> 8) return lacking("ioctl requests for network interfaces", -ENOTTY);
  if (request != FIONREAD) return -ENOTTY;
  if (file->type == &storedType) return HOST(ioctl, storedFileOf(fd)->hostFd, request, value);
  if (file->type != &socketType && file->type != &pipeType) return -ENOTTY;
  const Socket *socket = (Socket *)file;
  *value = socket->kind == SOCK_DGRAM && socket->first ? socket->first->length : socket->unread;
  return 0;
}
