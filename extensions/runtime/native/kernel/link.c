/* The pipes to the simulator. src/runtime/protocol.ts defines the messages. */
#include "paths.h"
#include "sockets.h"

enum { FROM_SIMULATOR = 3, TO_SIMULATOR = 4 };

typedef struct __attribute__((packed)) {
  char kind;
  uint32_t length;
  int64_t number;
} Header;

static Queue input, output;

void sendMessage(char kind, int64_t number, const void *body, size_t length) {
  push(&output, &(Header){kind, length, number}, sizeof(Header));
  push(&output, body, length);
}

/* The parent of the spaces ends the others when one exits with this code. */
static _Noreturn void endMachine(void) {
  for (;;) HOST(exit_group, 1);
}

static void flush(void) {
  while (queued(&output) > 0) {
    long written = HOST(write, TO_SIMULATOR, front(&output), queued(&output));
    if (written < 0) endMachine();
    output.from += written;
  }
}

static void awaitInput(size_t length) {
  static char chunk[1 << 16];
  while (queued(&input) < length) {
    long received = HOST(read, FROM_SIMULATOR, chunk, sizeof chunk);
    if (received <= 0) endMachine();
    push(&input, chunk, received);
  }
}

static void handleInput(Header header, const char *body) {
  switch (header.kind) {
  case 'T': setTime(header.number, *(const int64_t *)body); break;
  case 'K':
    if (processes == NULL) halt('E', 128 + header.number, "");
    signalProcess(processWithId(FIRST_PROCESS), header.number, (Cause){.code = SI_USER});
    break;
  case 'S': finishSync(header.number, header.length == 0); break;
  case 'D': setDiskState(header.number, *body); break;
  default: handleNetworkInput(header.kind, header.number, body, header.length);
  }
}

void awaitTurn(void) {
  Header header;
  do {
    awaitInput(sizeof header);
    memcpy(&header, front(&input), sizeof header);
    awaitInput(sizeof header + header.length);
    handleInput(header, front(&input) + sizeof header);
    input.from += sizeof header + header.length;
  } while (header.kind != 'T');
}

void endTurn(int64_t deadline) {
  sendMessage('I', deadline == NEVER ? -1 : deadline - UPTIME, &writesUntilCrash, sizeof writesUntilCrash);
  flush();
  awaitTurn();
}

void halt(char kind, int64_t number, const char *text) {
  sendMessage(kind, number, text, strlen(text));
  flush();
  endMachine();
}

void unsupported(const char *reason) {
  char sentence[PATH_MAX + 400];
  format(sentence, "%s %s", current && *self->own.name ? self->own.name : "it", reason);
  halt('U', 0, sentence);
}

long lacking(const char *feature, long result) {
  sendMessage('Q', 0, feature, strlen(feature));
  return result;
}
