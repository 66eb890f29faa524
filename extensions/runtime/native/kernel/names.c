/*
 * A DNS server that gives every name an address. A name in /etc/hosts gets that of its machine. Connecting to
 * any other passes the name on to the simulator, which decides who is there.
 */
#include "sockets.h"

/* machine-files.ts puts the server's address, 10.255.255.53, in resolv.conf. Names start at 10.200.0.1. */
enum { SERVER = 0x0affff35, PORT = 53, FIRST_ADDRESS = 0x0ac80001, MAX_NAMES = 4096 };
enum { MAX_QUERY = 512, HEADER = 12, TYPE_A = 1, TYPE_PTR = 12, NO_SUCH_NAME = 3 };

static char *names[MAX_NAMES];

int isNameServer(const Address *address) {
  return address->family == AF_INET && address->inet.sin_addr.s_addr == __builtin_bswap32(SERVER) &&
         address->inet.sin_port == __builtin_bswap16(PORT);
}

const char *nameOfAddress(uint32_t host) {
  uint32_t index = __builtin_bswap32(host) - FIRST_ADDRESS;
  return index < MAX_NAMES ? names[index] : NULL;
}

/* Returns 0 if the name is not listed. machine-files.ts writes one name on each line. */
static uint32_t addressInHosts(const char *name) {
  static char text[1 << 16];
  long fd = HOST(openat, AT_FDCWD, "./etc/hosts", O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  long length = HOST(read, fd, text, sizeof text - 1);
  HOST(close, fd);
  text[MAX(0, length)] = 0;
  for (const char *at = text; *at;) {
    uint32_t host = takeAddress(&at);
    const char *rest = afterPrefix(at, name);
    if (rest && *rest == '\n') return host;
    while (*at && *at++ != '\n') {}
  }
  return 0;
}

static uint32_t addressOfName(const char *name) {
  uint32_t listed = addressInHosts(name);
  if (listed) return listed;
  int index = 0;
  while (index < MAX_NAMES && names[index] && strcmp(names[index], name) != 0) index++;
  if (index == MAX_NAMES) UNSUPPORTED("looked up more than %d host names", MAX_NAMES);
  if (names[index] == NULL) names[index] = copyText(name);
  return __builtin_bswap32(FIRST_ADDRESS + index);
}

/* Joins the labels of the question with dots. Returns the offset after the question, or 0 if it is cut off. */
static size_t readQuestion(char *name, const unsigned char *query, size_t length) {
  size_t at = HEADER;
  for (; at < length && query[at] && at + query[at] < length; at += query[at] + 1) {
    if (at > HEADER) name[at - HEADER - 1] = '.';
    memcpy(name + at - HEADER, query + at + 1, query[at]);
  }
  return at + 5 <= length && query[at] == 0 ? at + 5 : 0;
}

void answerQuery(Socket *socket, const Address *server, Buffers query) {
  unsigned char bytes[MAX_QUERY + 16];
  char name[MAX_QUERY] = "";
  copyFromBuffers(bytes, query, 0, MIN(query.length, MAX_QUERY));
  size_t length = readQuestion(name, bytes, MIN(query.length, MAX_QUERY));
  if (length == 0) return;
  int type = bytes[length - 4] << 8 | bytes[length - 3];
  /* An authoritative response to one question. */
  unsigned char header[] = {0x85, 0x80 | (type == TYPE_PTR ? NO_SUCH_NAME : 0), 0, 1, 0, type == TYPE_A, 0, 0, 0, 0};
  memcpy(bytes + 2, header, sizeof header);
  if (type == TYPE_A) {
    /* The question's name, type A, class IN, a lifetime of 60 seconds, and four bytes of data. */
    static const unsigned char record[] = {0xc0, HEADER, 0, TYPE_A, 0, 1, 0, 0, 0, 60, 0, 4};
    memcpy(bytes + length, record, sizeof record);
    memcpy(bytes + length + sizeof record, &(uint32_t){addressOfName(name)}, 4);
    length += sizeof record + 4;
  }
  Packet *packet = addPacket(socket, length);
  packet->sender = *server;
  memcpy(packet->bytes, bytes, length);
}
