/*
 * Puts whatever an application writes under an absolute path on its simulated disk, in the folder ROOT.
 * A path that is not there leads to the host's file, which is copied before it is changed.
 *
 * These functions replace the C library's only if the agent is preloaded. They also serve native code,
 * such as RocksDB.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "machine.h"

#define ROOT "/.root"

/* The real paths of the machine's folder, its disk and ROOT. They are empty until redirection begins. */
static char machine[PATH_MAX], diskFolder[PATH_MAX], root[PATH_MAX];
static size_t rootLength;
static int rootExists;

/* What a call does to a path. */
typedef enum { READS, CREATES, CHANGES, REPLACES, REMOVES } Use;

/* Returns the file's type and permissions, or 0 if it does not exist. */
static mode_t modeOf(const char *path, int flags) {
  struct stat file;
  return syscall(SYS_newfstatat, AT_FDCWD, path, &file, flags) == 0 ? file.st_mode : 0;
}

void beginAbsolutePaths(void) {
  /* The application must not see a path of the host in its environment. */
  unsetenv("LD_PRELOAD");
  hideMounts();
  if (getcwd(machine, sizeof machine - sizeof ROOT) == NULL) die("the working directory has no path");
  rootLength = (size_t)(stpcpy(stpcpy(root, machine), ROOT) - root);
  strcpy(diskFolder, machine);
  *strrchr(machine, '/') = 0;
  rootExists = modeOf(root, 0) != 0;
}

const char *hostPathOf(const char *path) {
  if (rootLength == 0 || !isBelow(path, root)) return NULL;
  return path[rootLength] ? path + rootLength : "/";
}

/* Writes the path's place in ROOT, without "." and "..". Returns 0 if the path is never redirected. */
static int placeInRoot(const char *path, char into[PATH_MAX]) {
  if (rootLength == 0 || path == NULL || *path != '/' || rootLength + strlen(path) >= PATH_MAX) return 0;
  if (isBelow(path, "/proc") || isBelow(path, "/dev") || isBelow(path, "/sys") || isBelow(path, machine)) return 0;
  char *start = stpcpy(into, root), *end = start;
  for (size_t length; *path; path += length) {
    path += strspn(path, "/");
    length = strcspn(path, "/");
    if (length == 2 && !strncmp(path, "..", 2)) {
      while (end > start && *--end != '/') {}
    } else if (length > 1 || (length == 1 && *path != '.')) {
      *end++ = '/';
      end = mempcpy(end, path, length);
    }
  }
  *end = 0;
  return 1;
}

/* Creates the folders above a place in ROOT, as far as the host has them. */
static void makeParents(char *place) {
  for (char *slash = place + rootLength; slash && *slash; slash = strchr(slash + 1, '/')) {
    *slash = 0;
    if (S_ISDIR(modeOf(hostPathOf(place), 0))) syscall(SYS_mkdirat, AT_FDCWD, place, 0755);
    *slash = '/';
  }
  rootExists = 1;
}

static void copy(const char *path, const char *place, mode_t mode) {
  if (S_ISDIR(mode)) {
    syscall(SYS_mkdirat, AT_FDCWD, place, 0755);
    return;
  }
  int from = (int)syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
  int to = (int)syscall(SYS_openat, AT_FDCWD, place, O_WRONLY | O_CREAT | O_CLOEXEC, (mode & 0777) | 0600);
  while (from >= 0 && to >= 0 && sendfile(to, from, NULL, 1 << 30) > 0) {}
  if (from >= 0) close(from);
  if (to >= 0) close(to);
}

/* Returns the path to use instead, which may be `place`. Returns NULL and sets errno if the call must fail. */
static const char *redirect(const char *path, Use use, char place[PATH_MAX]) {
  if ((use == READS && !rootExists) || !placeInRoot(path, place)) return path;
  int earlier = errno, isThere = modeOf(place, AT_SYMLINK_NOFOLLOW) != 0;
  mode_t onHost = isThere || use == READS ? 0 : modeOf(path, 0);
  if (onHost && (use == CREATES || use == REMOVES)) return errno = use == CREATES ? EEXIST : EACCES, NULL;
  if (!isThere && use != READS && use != REMOVES) makeParents(place);
  if (use == CHANGES && (S_ISREG(onHost) || S_ISDIR(onHost))) copy(path, place, onHost);
  errno = earlier;
  return isThere || use != READS ? place : path;
}

int isRedirected(const char *path) {
  char real[PATH_MAX], place[PATH_MAX];
  return redirect(realPathOf(path, real), READS, place) == place;
}

static Use useOfFlags(long flags) {
  if (flags & O_CREAT && flags & O_EXCL) return CREATES;
  return (flags & O_ACCMODE) != O_RDONLY || flags & (O_CREAT | O_TRUNC) ? CHANGES : READS;
}

static Use useOfMode(long mode) { return strpbrk((const char *)mode, "wa+") ? CHANGES : READS; }

/* All of these functions take at most five integers or pointers, which are passed in registers. */
typedef long Function(long, long, long, long, long);

#define DEFINE(name) \
  __attribute__((visibility("default"))) long replaced_##name(long, long, long, long, long) __asm__(#name); \
  long replaced_##name(long a, long b, long c, long d, long e)
#define CALL_LIBRARY(name, failure) \
  static Function *next; \
  if (next == NULL) next = (Function *)dlsym(RTLD_NEXT, #name); \
  return next ? next(a, b, c, d, e) : (errno = ENOSYS, failure)
#define UNMOUNT(path) \
  char realOf_##path[PATH_MAX]; \
  path = (long)realPathOf((const char *)path, realOf_##path)
#define REDIRECT(path, use, failure) \
  UNMOUNT(path); \
  char placeOf_##path[PATH_MAX]; \
  if (path && !(path = (long)redirect((const char *)path, use, placeOf_##path))) return failure

#define ONE_PATH(name, path, use) DEFINE(name) { REDIRECT(path, use, -1); CALL_LIBRARY(name, -1); }
#define OPENS_STREAM(name, use) DEFINE(name) { REDIRECT(a, use, 0); CALL_LIBRARY(name, 0); }
#define TWO_PATHS(name, from, fromUse, to, toUse) \
  DEFINE(name) { REDIRECT(from, fromUse, -1); REDIRECT(to, toUse, -1); CALL_LIBRARY(name, -1); }
/* Which of these the C library exports depends on its version, so they go straight to the kernel. */
#define STATS(name, folder, path, into, flags) \
  DEFINE(name) { REDIRECT(path, READS, -1); return syscall(SYS_newfstatat, folder, path, into, flags); }
/* A file of the host counts as writable, because it can be copied. */
#define TESTS(name, path, mode) \
  DEFINE(name) { \
    REDIRECT(path, READS, -1); \
    if (path != (long)placeOf_##path && placeInRoot((const char *)path, placeOf_##path)) mode &= ~W_OK; \
    CALL_LIBRARY(name, -1); \
  }
#define WITH_64(KIND, name, ...) KIND(name, __VA_ARGS__) KIND(name##64, __VA_ARGS__)

WITH_64(ONE_PATH, open, a, useOfFlags(b))
WITH_64(ONE_PATH, openat, b, useOfFlags(c))
ONE_PATH(__open_2, a, useOfFlags(b))
ONE_PATH(__open64_2, a, useOfFlags(b))
WITH_64(ONE_PATH, creat, a, REPLACES)
WITH_64(OPENS_STREAM, fopen, useOfMode(b))
OPENS_STREAM(opendir, READS)

WITH_64(STATS, stat, AT_FDCWD, a, b, 0)
WITH_64(STATS, lstat, AT_FDCWD, a, b, AT_SYMLINK_NOFOLLOW)
WITH_64(STATS, fstatat, a, b, c, d)
WITH_64(STATS, __xstat, AT_FDCWD, b, c, 0)
WITH_64(STATS, __lxstat, AT_FDCWD, b, c, AT_SYMLINK_NOFOLLOW)
WITH_64(STATS, __fxstatat, b, c, d, e)
DEFINE(statx) { REDIRECT(b, READS, -1); return syscall(SYS_statx, a, b, c, d, e); }
WITH_64(ONE_PATH, statfs, a, READS)
WITH_64(ONE_PATH, statvfs, a, READS)
ONE_PATH(pathconf, a, READS)
ONE_PATH(readlink, a, READS)
TESTS(access, a, b)
TESTS(faccessat, b, c)

ONE_PATH(mkdir, a, CREATES)
ONE_PATH(mkdirat, b, CREATES)
ONE_PATH(symlink, b, CREATES)
TWO_PATHS(link, a, CHANGES, b, CREATES)
TWO_PATHS(rename, a, REMOVES, b, REPLACES)
TWO_PATHS(renameat, b, REMOVES, d, REPLACES)
ONE_PATH(remove, a, REMOVES)
ONE_PATH(rmdir, a, REMOVES)
ONE_PATH(unlink, a, REMOVES)
ONE_PATH(unlinkat, b, REMOVES)

WITH_64(ONE_PATH, truncate, a, CHANGES)
ONE_PATH(chmod, a, CHANGES)
ONE_PATH(fchmodat, b, CHANGES)
ONE_PATH(chown, a, CHANGES)
ONE_PATH(lchown, a, CHANGES)
ONE_PATH(utimes, a, CHANGES)
ONE_PATH(lutimes, a, CHANGES)
ONE_PATH(utimensat, b, CHANGES)

/* The dynamic linker opens a native library without any of the functions above. */
DEFINE(JVM_LoadLibrary) { UNMOUNT(a); CALL_LIBRARY(JVM_LoadLibrary, 0); }

static long resolve(long a, long b, long c, long d, long e) { CALL_LIBRARY(realpath, 0); }

/* The result never shows ROOT. */
static long resolveRedirected(long path, long into) {
  if (modeOf((const char *)path, 0) != 0) return resolve(path, into, 0, 0, 0);
  REDIRECT(path, READS, 0);
  char *found = (char *)resolve(path, into, 0, 0, 0);
  const char *shown = found ? hostPathOf(found) : NULL;
  if (shown) memmove(found, shown, strlen(shown) + 1);
  return (long)found;
}

/* The result shows neither the real folder of a mount nor that of the disk. */
static long resolveMounted(long path, long into) {
  if (!hasMounts()) return resolveRedirected(path, into);
  const char *asked = (const char *)path;
  char found[PATH_MAX], renamed[PATH_MAX];
  UNMOUNT(path);
  if (!resolveRedirected(path, (long)found)) return 0;
  int isOnDisk = *diskFolder && replaceFolder(found, diskFolder, "/proc/self/cwd", renamed);
  const char *shown = isOnDisk ? renamed : shownPathOf(found, asked, renamed);
  return (long)(into ? strcpy((char *)into, shown) : strdup(shown));
}

DEFINE(realpath) { return resolveMounted(a, b); }
DEFINE(__realpath_chk) { return resolveMounted(a, b); }
