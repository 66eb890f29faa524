/* TCP connections to other machines, which go through the simulator. */
#include "sockets.h"

#include <netinet/tcp.h>

/* The kernel's IDs are odd, and the simulator's are even. */
static int64_t lastId = -1;

static Socket *socketWithId(int64_t id) {
  Socket *found = NULL;
  unsigned count = 0;
  /* Listeners that share a port also share their ID, and each has the same chance. */
  EACH(socket, sockets) {
    if (socket->id == id && chooseBelow(++count) == 0) found = socket;
  }
  return found;
}

/* Gives the socket an ID if it has none, and sends `host port`. */
static void announce(char kind, Socket *socket, const struct sockaddr_in *address) {
  char text[600];
  const unsigned char *bytes = (const unsigned char *)&address->sin_addr;
  const char *name = nameOfAddress(address->sin_addr.s_addr);
  size_t length = name ? format(text, "%s", name) : format(text, "%d.%d.%d.%d", bytes[0], bytes[1], bytes[2], bytes[3]);
  length += format(text + length, " %d", __builtin_bswap16(address->sin_port));
  if (socket->id == 0) socket->id = lastId += 2;
  sendMessage(kind, socket->id, text, length);
}

void connectRemote(Socket *socket) {
  if (socket->id) closeRemote(socket);
  socket->phase = CONNECTING;
  announce('C', socket, &socket->remote.inet);
  reportTimeouts(socket);
}

void reportTimeouts(const Socket *socket) {
  if (socket->id == 0 || socket->phase == LISTENING) return;
  int values[] = {
    numberOption(socket, SOL_SOCKET, SO_KEEPALIVE) ? numberOption(socket, IPPROTO_TCP, TCP_KEEPIDLE) : 0,
    numberOption(socket, IPPROTO_TCP, TCP_KEEPINTVL), numberOption(socket, IPPROTO_TCP, TCP_KEEPCNT),
    numberOption(socket, IPPROTO_TCP, TCP_USER_TIMEOUT),
  };
  sendMessage('K', socket->id, values, sizeof values);
}

/* A port is announced again if a listener that shares it opens it to other machines. */
void listenRemote(Socket *listener) {
  EACH(other, sockets) {
    if (other->phase != LISTENING || other->family != AF_INET) continue;
    if (other->local.inet.sin_port == listener->local.inet.sin_port) listener->id = other->id;
  }
  if (listener->id == 0 || !isLoopback(listener->local.inet.sin_addr.s_addr)) announce('L', listener, &listener->local.inet);
}

void closeRemote(Socket *socket) {
  int64_t id = socket->id;
  socket->id = 0;
  if (socketWithId(id) == NULL) sendMessage('X', id, "reset", closesAbruptly(socket) ? strlen("reset") : 0);
}

void reportFull(Socket *socket, int isFull) {
  if (socket->id) sendMessage('J', socket->id, "full", isFull ? strlen("full") : 0);
}

/* The body is the listener's ID, followed by `address port`. */
static void arrive(int64_t id, const char *body, uint32_t length) {
  Socket *listener = socketWithId(*(const int64_t *)body);
  if (listener == NULL) {
    sendMessage('X', id, NULL, 0);
    return;
  }
  char text[32] = "";
  memcpy(text, body + sizeof id, MIN(length - sizeof id, sizeof text - 1));
  const char *at = text;
  uint32_t host = takeAddress(&at), own = listener->local.inet.sin_addr.s_addr;
  /* Whoever reaches a loopback address stands for a user of this machine. */
  if (isLoopback(own)) host = __builtin_bswap32(INADDR_LOOPBACK);
  else own = settings.address;
  Address remote = inetAddress(host, __builtin_bswap16(takeNumber(&at)));
  /* The peer has seen the handshake complete, as it can on Linux when the backlog is full. */
  Socket *socket = admit(listener, inetAddress(own, listener->local.inet.sin_port), remote);
  socket->id = id;
  reportTimeouts(socket);
}

void breakConnection(Socket *socket, int error) {
  socket->error = socket->phase == CONNECTING && error == ECONNRESET ? ECONNREFUSED : error;
  socket->phase = UNCONNECTED;
  socket->outputEnded = 1;
  endInput(socket);
}

void handleNetworkInput(char kind, int64_t id, const char *body, uint32_t length) {
  if (kind == 'A') arrive(id, body, length);
  Socket *socket = socketWithId(id);
  if (socket == NULL) return;
  switch (kind) {
  case 'O':
    socket->phase = CONNECTED;
    changed(&socket->file, POLLOUT | POLLWRNORM);
    break;
  case 'G':
    socket->undelivered = 0;
    changed(&socket->file, POLLOUT | POLLWRNORM);
    break;
  case 'R':
    if (length > 0) memcpy(addPacket(socket, length)->bytes, body, length);
    break;
  case 'H': endInput(socket); break;
  case 'B': breakConnection(socket, length > 0 ? ETIMEDOUT : ECONNRESET); break;
  case 'Z':
    socket->isPeerGone = 1;
    if (socket->phase == CONNECTING) breakConnection(socket, ECONNREFUSED);
    else endInput(socket);
  }
}
