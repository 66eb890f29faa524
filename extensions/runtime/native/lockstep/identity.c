/*
 * Every program runs as the same ordinary user, who owns all files. Many servers refuse to run as
 * root, and a trial must not depend on who started it.
 */
#include "library.h"

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

enum { USER = 1000 };

static struct passwd account = {"trial", "x", USER, USER, "", "/nonexistent", "/bin/sh"};

uid_t getuid(void) { return USER; }
ALIAS(geteuid, getuid);
ALIAS(getgid, getuid);
ALIAS(getegid, getuid);

struct passwd *getpwuid(uid_t user) { return &account; }

int getpwuid_r(uid_t user, struct passwd *entry, char *buffer, size_t size, struct passwd **found) {
  *entry = account;
  *found = entry;
  return 0;
}

static int owned(long error, struct stat *status) {
  if (error == 0) status->st_uid = status->st_gid = USER;
  return result(error);
}

int stat(const char *path, struct stat *status) { return owned(RAW(SYS_stat, path, status), status); }
int lstat(const char *path, struct stat *status) { return owned(RAW(SYS_lstat, path, status), status); }
int fstat(int fd, struct stat *status) { return owned(RAW(SYS_fstat, fd, status), status); }
ALIAS(stat64, stat);
ALIAS(lstat64, lstat);
ALIAS(fstat64, fstat);

/* Programs that were built for glibc before 2.33 call these instead. */
int __xstat(int version, const char *path, struct stat *status) { return stat(path, status); }
int __lxstat(int version, const char *path, struct stat *status) { return lstat(path, status); }
int __fxstat(int version, int fd, struct stat *status) { return fstat(fd, status); }
ALIAS(__xstat64, __xstat);
ALIAS(__lxstat64, __lxstat);
ALIAS(__fxstat64, __fxstat);
