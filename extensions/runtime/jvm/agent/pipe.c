/* Exchanges messages with the simulator over two inherited pipes. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "machine.h"

enum { IN = 3, OUT = 4 };

/*
 * Buffers a whole turn's output, because the simulator must not act while this process is still
 * running.
 */
static uint8_t *buffer;
static size_t filled, room;

static uint8_t input[1 << 16];
static size_t inputFrom, inputTo;

void openPipe(void) {
  if (fcntl(IN, F_SETFD, FD_CLOEXEC) < 0 || fcntl(OUT, F_SETFD, FD_CLOEXEC) < 0) die("no simulator");
}

static void put(const void *bytes, size_t length) {
  if (length == 0) return;
  if (filled + length > room) buffer = realloc(buffer, room = (filled + length) * 2);
  if (buffer == NULL) die("out of memory for outgoing messages");
  memcpy(buffer + filled, bytes, length);
  filled += length;
}

void sendMessage(char kind, int64_t number, const void *bytes, uint32_t length) {
  put(&kind, 1), put(&length, 4), put(&number, 8), put(bytes, length);
}

void sendMessageFirst(char kind, const void *bytes, uint32_t length) {
  size_t others = filled;
  sendMessage(kind, 0, bytes, length);
  size_t size = filled - others;
  memmove(buffer + size, buffer, others);
  filled = 0;
  sendMessage(kind, 0, bytes, length);
  filled += others;
}

static void flushFrom(size_t start) {
  size_t at = start;
  while (at < filled) {
    ssize_t n = write(OUT, buffer + at, filled - at);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) _exit(0); /* the simulator is gone */
    at += (size_t)n;
  }
  filled = start;
}

void sendMessageNow(char kind, int64_t number, const void *bytes, uint32_t length) {
  size_t others = filled;
  sendMessage(kind, number, bytes, length);
  flushFrom(others);
}

void flushPipe(void) {
  /* "Files modified" comes first, because the simulator may read files while it handles the rest. */
  if (hasChangedFiles) sendMessageFirst('M', NULL, 0);
  hasChangedFiles = 0;
  flushFrom(0);
}

void take(void *into, size_t length) {
  uint8_t *to = into;
  while (length > 0) {
    if (inputFrom == inputTo) {
      ssize_t n = read(IN, input, sizeof input);
      if (n < 0 && errno == EINTR) continue;
      if (n <= 0) _exit(0);
      inputFrom = 0, inputTo = (size_t)n;
    }
    size_t some = inputTo - inputFrom < length ? inputTo - inputFrom : length;
    memcpy(to, input + inputFrom, some);
    inputFrom += some, to += some, length -= some;
  }
}

void awaitInput(int64_t until) {
  sendMessage('I', until < 0 ? -1 : until < origin ? 0 : until - origin, NULL, 0);
  flushPipe();
  countTurn(1);
  for (;;) {
    char kind;
    uint32_t length;
    int64_t number;
    take(&kind, 1), take(&length, 4), take(&number, 8);
    if (kind == 'T') {
      int64_t wall;
      take(&wall, 8);
      if (origin + number > now) now = origin + number;
      wallOffset = wall - now;
      countTurn(0);
      return;
    }
    if (kind == 'K') terminate();
    else if (kind == 'S') receiveSyncResult(number, length);
    else if (kind == 'D') receiveDiskState(number, length);
    else if (kind == 'F') receiveBlockedFiles(length);
    else if (kind == 'L') receiveStall(number, length);
    else receiveSocketMessage(kind, number, length);
  }
}
