/*
 * The kernel's part of a process, which is not in its memory. image-save.c copies it into these
 * variables, so that it becomes part of the image, and image-resume.c recreates it from them.
 */
#ifndef IMAGE_STATE_H
#define IMAGE_STATE_H

#include <setjmp.h>
#include <sys/types.h>

#include "image.h"

enum { MAX_THREADS = 128, SIGNALS = 64, NO_FILE = -1 };

typedef struct StoppedThread {
  jmp_buf inHandler; /* leads back into the signal handler, whose frame holds all registers */
  char *tls;
  int isFirst;
  char name[16];
  char stack[8192] __attribute__((aligned(16))); /* used between clone and the jump */
} StoppedThread;

typedef struct OpenFile {
  int fd;
  int file; /* an index into the header's `files`, or NO_FILE if the warm-up left it behind */
  off_t offset;
} OpenFile;

/* The kernel's struct sigaction, which differs from glibc's. */
typedef struct SignalAction {
  void *handler;
  unsigned long flags;
  void *restorer;
  uint64_t mask;
} SignalAction;

typedef struct SavedProcess {
  ImageHeader header;
  StoppedThread threads[MAX_THREADS];
  int threadCount;
  size_t tidOffset; /* where glibc caches a thread's ID, relative to its thread-local storage */
  OpenFile openFiles[MAX_FILES];
  int openCount;
  SignalAction actions[SIGNALS + 1];
} SavedProcess;

extern SavedProcess saved;

/* Writes the file `image` and exits. The call returns in every process restored from that file. */
void saveImage(void);
/* Waits until all other threads, including the JIT's, have nothing to do. */
void awaitQuiet(void);

void resumeProcess(int count, char **arguments);
/* Returns the Java command line of the restored process. */
char **restoredArguments(int *count);

#endif
