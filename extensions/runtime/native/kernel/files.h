/* Open files of every type, and the descriptors that refer to them. */
#pragma once
#include "tasks.h"

#include <poll.h>
#include <sys/stat.h>

/* The memory that a read fills or a write drains. */
typedef struct {
  const struct iovec *parts;
  size_t count, length;
} Buffers;

typedef struct {
  mode_t mode;
  /* These may be NULL if the file cannot do that. They return the result of awaitFile if they must wait. */
  long (*read)(File *file, Buffers into);
  long (*write)(File *file, Buffers from);
  /* Returns the POLL flags that apply now. A file without it is always ready, and epoll rejects it. */
  int (*events)(File *file);
  /* Frees what the file owns. It may be NULL. */
  void (*close)(File *file);
} FileType;

/* An open file description. The struct of each type starts with one. */
struct File {
  const FileType *type;
  int references, flags;
  /* Stands for this file in a set of awaited files. Files share bits, which only causes needless retries. */
  uint64_t bit;
  uint64_t inodeNumber;
  struct Interest *watchers;
};

/* ---- descriptors.c ---- */

/* Returns a struct of the given size, with one reference. */
void *newFile(const FileType *type, size_t size, int flags);
File *retain(File *file);
void drop(File *file);
/* Gives the caller's reference to the lowest free descriptor. Only O_CLOEXEC matters in `flags`. */
long install(File *file, int flags);
/* Returns NULL if the descriptor is not open. */
File *fileOf(int fd);
long sys_close(int fd);
void retainDescriptors(Process *child);
/* Closes the current process's descriptors: all of them, or with O_CLOEXEC those that have that flag. */
void closeDescriptors(int flags);

/* ---- io.c ---- */

Buffers buffersOf(const struct iovec *parts, size_t count);
/* Both start `skipped` bytes into the buffers. */
void copyToBuffers(Buffers into, size_t skipped, const void *bytes, size_t length);
void copyFromBuffers(void *bytes, Buffers from, size_t skipped, size_t length);

/* ---- poll.c, epoll.c ---- */

int eventsOf(File *file);
/* Wakes those who wait for the file. `events` tells edge-triggered watchers what has happened. */
void changed(File *file, int events);
/* Returns -EAGAIN if the file does not block or the timeout has passed. A timeout of 0 is none. */
long awaitFile(File *file, int64_t timeout);
/* Ends a poll that found nothing: returns 0 if the deadline has passed. */
long awaitPoll(int64_t deadline);
int64_t deadlineInMillis(int millis);
void notifyWatchers(File *file, int events);
void removeWatchers(File *file);

/* ---- devices.c, event-files.c ---- */

extern const FileType zeroType;
/* Returns NULL if there is no such device. */
const FileType *deviceAt(const char *path);
void openStandardStreams(void);

void wakeSignalFiles(void);
/* Must be called before the file or folder at this path changes. */
void checkUnwatched(const char *path);
