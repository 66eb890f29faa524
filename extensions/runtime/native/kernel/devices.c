/* The files in /dev, and the console, whose output goes to the simulator. */
#include "files.h"

typedef struct {
  File file;
  int stream;
} Console;

static long readNothing(UNUSED File *file, UNUSED Buffers into) { return 0; }
static long discard(UNUSED File *file, Buffers from) { return from.length; }
static long refuse(UNUSED File *file, UNUSED Buffers from) { return -ENOSPC; }

static long readZeros(UNUSED File *file, Buffers into) {
  for (size_t i = 0; i < into.count; i++) memset(into.parts[i].iov_base, 0, into.parts[i].iov_len);
  return into.length;
}

static long readRandom(UNUSED File *file, Buffers into) {
  for (size_t i = 0; i < into.count; i++) fillRandom(into.parts[i].iov_base, into.parts[i].iov_len);
  return into.length;
}

static long print(File *file, Buffers from) {
  static Queue text;
  text.from = text.to;
  copyFromBuffers(extend(&text, from.length), from, 0, from.length);
  if (from.length > 0) sendMessage('P', ((Console *)file)->stream, front(&text), from.length);
  return from.length;
}

static int consoleEvents(UNUSED File *file) { return POLLOUT; }

const FileType zeroType = {.mode = S_IFCHR, .read = readZeros, .write = discard};
static const FileType nullType = {.mode = S_IFCHR, .read = readNothing, .write = discard};
static const FileType fullType = {.mode = S_IFCHR, .read = readZeros, .write = refuse};
static const FileType randomType = {.mode = S_IFCHR, .read = readRandom, .write = discard};
/* It looks like a pipe, as a container's output does. */
static const FileType consoleType = {.mode = S_IFIFO, .write = print, .events = consoleEvents};

const FileType *deviceAt(const char *path) {
  const char *name = afterPrefix(path, "/dev/");
  if (name == NULL) return NULL;
  if (strcmp(name, "null") == 0) return &nullType;
  if (strcmp(name, "zero") == 0) return &zeroType;
  if (strcmp(name, "full") == 0) return &fullType;
  return strcmp(name, "random") == 0 || strcmp(name, "urandom") == 0 ? &randomType : NULL;
}

void openStandardStreams(void) {
  install(newFile(&nullType, sizeof(File), O_RDWR), 0);
  for (int stream = 1; stream <= 2; stream++) {
    Console *console = newFile(&consoleType, sizeof *console, O_WRONLY);
    console->stream = stream;
    install(&console->file, 0);
  }
}
