/* Blocks a thread that reads, writes, truncates or syncs certain files, until the simulator releases it. */
#include <dlfcn.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "machine.h"

static char *pattern; /* for paths relative to the working directory; NULL for none */

void receiveBlockedFiles(uint32_t length) {
  free(pattern);
  pattern = NULL;
  if (length == 0) return;
  pattern = calloc(length + 1, 1);
  if (pattern == NULL) die("out of memory for a pattern");
  take(pattern, length);
}

void awaitFile(JNIEnv *env, int fd) {
  if (!isOwn() || pattern == NULL) return;
  char disk[PATH_MAX] = "", path[PATH_MAX];
  if (readlink("/proc/self/cwd", disk, sizeof disk - 1) < 0 || !pathOfDescriptor(fd, path)) return;
  size_t size = strlen(disk);
  if (strncmp(path, disk, size) != 0 || path[size] != '/') return;
  const char *relative = path + size + 1;
  if (fnmatch(pattern, relative, 0) != 0) return;
  pthread_mutex_lock(&lock);
  sendMessage('B', takeTicket(), relative, (uint32_t)strlen(relative));
  block(env, self, SYNCING, -1);
  pthread_mutex_unlock(&lock);
}

/* disk.c has the writes and syncs. These functions of a FileChannel take at most three more integers. */
typedef long Function(JNIEnv *, jclass, jobject, long, long, long);

/* Symbol suffixes, because newer JDKs have renamed the class. */
#define BLOCKING_FUNCTIONS(X) X(read0) X(pread0) X(readv0) X(truncate0)

#define DEFINE_WRAPPER(name) \
  static Function *wrapped_##name; \
  static long wrapper_##name(JNIEnv *env, jclass class, jobject descriptor, long a, long b, long c) { \
    if (isOwn() && pattern) awaitFile(env, fdOf(env, descriptor)); \
    return wrapped_##name(env, class, descriptor, a, b, c); \
  }
BLOCKING_FUNCTIONS(DEFINE_WRAPPER)

void watchFileAccess(void *address, void **instead) {
  Dl_info function;
  if (!options.syncs || !dladdr(address, &function) || function.dli_sname == NULL) return;
#define WRAP(name) \
  if (strstr(function.dli_sname, "FileDispatcherImpl_" #name)) wrapped_##name = (Function *)*instead, *instead = wrapper_##name;
  BLOCKING_FUNCTIONS(WRAP)
}
