/* The addresses of sockets: which one a socket has, and which socket has an address. */
#include "paths.h"
#include "sockets.h"

enum { FIRST_PORT = 40000, PORTS = 20000, PATH_START = offsetof(struct sockaddr_un, sun_path) };

Address inetAddress(uint32_t host, uint16_t port) {
  return (Address){sizeof(struct sockaddr_in), .inet = {.sin_family = AF_INET, .sin_port = port, .sin_addr = {host}}};
}

int isLoopback(uint32_t host) { return __builtin_bswap32(host) >> 24 == IN_LOOPBACKNET; }
int isOwnAddress(uint32_t host) { return host == INADDR_ANY || host == settings.address || isLoopback(host); }

uint32_t takeAddress(const char **text) {
  uint32_t host = 0;
  for (int shift = 0; shift < 32; shift += 8) {
    host |= takeNumber(text) << shift;
    if (**text) ++*text;
  }
  return host;
}

static int hasPath(const Address *address) { return address->family == AF_UNIX && address->path.sun_path[0]; }

long readAddress(Address *address, const Socket *socket, const void *bytes, socklen_t length) {
  size_t shortest = socket->family == AF_INET ? sizeof address->inet : sizeof address->family;
  if (length < shortest || (socket->family == AF_UNIX && length > sizeof address->path)) return -EINVAL;
  memset(address, 0, sizeof *address);
  address->length = socket->family == AF_INET ? shortest : MIN(length, sizeof address->path);
  memcpy(&address->family, bytes, address->length);
  if (address->family != socket->family) return socket->family == AF_INET ? -EAFNOSUPPORT : -EINVAL;
  /* The struct's padding ends a path that fills its field. */
  if (hasPath(address)) address->length = MIN(PATH_START + strlen(address->path.sun_path) + 1, sizeof address->path);
  return 0;
}

void writeAddress(const Address *address, void *into, socklen_t *length) {
  if (into == NULL) return;
  memcpy(into, &address->family, MIN(*length, address->length));
  *length = address->length;
}

/* Returns true if a bound socket is reached at an address, other than by a path. */
static int isAt(const Socket *socket, int kind, const Address *address) {
  if (!socket->isBound || socket->family != address->family || socket->kind != kind) return 0;
  if (address->family != AF_INET) {
    return socket->local.length == address->length && memcmp(&socket->local.path, &address->path, address->length) == 0;
  }
  uint32_t own = socket->local.inet.sin_addr.s_addr, wanted = address->inet.sin_addr.s_addr;
  return socket->local.inet.sin_port == address->inet.sin_port &&
         (own == wanted || own == INADDR_ANY || wanted == INADDR_ANY);
}

static int bothHave(const Socket *a, const Socket *b, int option) {
  return numberOption(a, SOL_SOCKET, option) && numberOption(b, SOL_SOCKET, option);
}

static int isTaken(const Socket *socket, const Address *address) {
  EACH(other, sockets) {
    if (!isAt(other, socket->kind, address)) continue;
    int isShared =
      bothHave(socket, other, SO_REUSEPORT) || (bothHave(socket, other, SO_REUSEADDR) && other->phase != LISTENING);
    if (socket->family != AF_INET || !isShared) return 1;
  }
  return 0;
}

void assignPort(Socket *socket) {
  static unsigned assigned;
  if (socket->family != AF_INET || socket->isBound) return;
  do socket->local.inet.sin_port = __builtin_bswap16(FIRST_PORT + assigned++ % PORTS);
  while (isTaken(socket, &socket->local));
  socket->isBound = 1;
}

static long bindPath(Socket *socket, const char *path) {
  Place place;
  TRY(locate(&place, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW));
  if (place.origin != MISSING) return -EADDRINUSE;
  TRY(createNode(&place, S_IFSOCK | 0777));
  socket->node = inodeAt(&place)->number;
  return 0;
}

long bindSocket(Socket *socket, const Address *wanted) {
  Address address = *wanted;
  if (socket->isBound) return -EINVAL;
  if (address.family == AF_INET && !isOwnAddress(address.inet.sin_addr.s_addr)) return -EADDRNOTAVAIL;
  if (address.family == AF_UNIX && address.length == PATH_START) {
    address.length += 1 + format(address.path.sun_path + 1, "%lx", 0x10000 + (long)socket->file.inodeNumber % 0xf0000);
  }
  if (hasPath(&address)) TRY(bindPath(socket, address.path.sun_path));
  else if (isTaken(socket, &address)) return -EADDRINUSE;
  socket->local = address;
  if (address.family == AF_INET && address.inet.sin_port == 0) assignPort(socket);
  socket->isBound = 1;
  return 0;
}

long findReceiver(Socket **receiver, int kind, const Address *address) {
  Place place;
  uint64_t node = 0;
  *receiver = NULL;
  if (address->family == AF_INET && !isOwnAddress(address->inet.sin_addr.s_addr)) return 0;
  if (hasPath(address)) {
    TRY(locateExisting(&place, AT_FDCWD, address->path.sun_path, 0));
    if (!S_ISSOCK(place.status.st_mode)) return 0;
    node = inodeAt(&place)->number;
  }
  /* With SO_REUSEPORT there can be several, and each has the same chance. */
  unsigned count = 0;
  EACH(socket, sockets) {
    if (node ? socket->node != node : !isAt(socket, kind, address)) continue;
    if (socket->kind != kind) return -EPROTOTYPE;
    if ((kind == SOCK_DGRAM || socket->phase == LISTENING) && chooseBelow(++count) == 0) *receiver = socket;
  }
  return 0;
}
