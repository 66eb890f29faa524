/*
 * Notes whether a turn has changed any file, so that the simulator need not poll them. disk.c reports
 * writes. This file wraps the JDK's functions that create, truncate, rename or delete, and counts
 * deletions and truncations toward a crash point.
 */
#include <dlfcn.h>
#include <string.h>

#include "machine.h"

int hasChangedFiles;

/* All of these functions take at most six integers or pointers, which are passed in registers. */
typedef long Function(long, long, long, long, long, long);

static int hasSuffix(const char *text, const char *suffix) {
  size_t length = strlen(text), wanted = strlen(suffix);
  return length >= wanted && !strcmp(text + length - wanted, suffix);
}

/* Kafka deletes a segment or a log by renaming it, and unlinks the files a minute later. */
static DiskStep stepOfRename(const char *target) {
  return hasSuffix(target, ".deleted") || hasSuffix(target, "-delete") ? DELETE_STEP : NO_STEP;
}

/* Symbol prefixes, because newer JDKs append a 0 or have renamed the class. */
#define CHANGING_FUNCTIONS(X) \
  X(0, "Java_java_io_UnixFileSystem_delete", DELETE_STEP) \
  X(1, "Java_java_io_UnixFileSystem_rename", NO_STEP) \
  X(2, "Java_java_io_RandomAccessFile_setLength", TRUNCATE_STEP) \
  X(3, "Java_sun_nio_ch_FileDispatcherImpl_truncate0", TRUNCATE_STEP) \
  X(4, "Java_sun_nio_ch_UnixFileDispatcherImpl_truncate0", TRUNCATE_STEP) \
  X(5, "Java_sun_nio_fs_UnixNativeDispatcher_rename0", stepOfRename((const char *)d)) \
  X(6, "Java_sun_nio_fs_UnixNativeDispatcher_renameat0", NO_STEP) \
  X(7, "Java_sun_nio_fs_UnixNativeDispatcher_unlink0", DELETE_STEP) \
  X(8, "Java_sun_nio_fs_UnixNativeDispatcher_unlinkat0", DELETE_STEP) \
  X(9, "Java_sun_nio_fs_UnixNativeDispatcher_open0", NO_STEP)

#define DEFINE_WRAPPER(n, symbol, step) \
  static Function *wrapped##n; \
  static long wrapper##n(long a, long b, long c, long d, long e, long f) { \
    if (isOwn()) countDiskStep((JNIEnv *)a, step); \
    if (isOwn()) hasChangedFiles = 1; \
    return wrapped##n(a, b, c, d, e, f); \
  }
CHANGING_FUNCTIONS(DEFINE_WRAPPER)

void watchFileChanges(void *address, void **instead) {
  Dl_info function;
  if (!options.syncs || !dladdr(address, &function) || function.dli_sname == NULL) return;
#define WRAP(n, symbol, step) \
  if (!strncmp(function.dli_sname, symbol, sizeof symbol - 1)) wrapped##n = (Function *)address, *instead = wrapper##n;
  CHANGING_FUNCTIONS(WRAP)
}
