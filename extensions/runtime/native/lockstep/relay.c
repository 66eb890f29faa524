/* The conductor's ends of the program's listening sockets and connections. */
#include "conductor.h"

#include <arpa/inet.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { MAX_CONNECTIONS = 900, PORTS = 65536, SMALL_READ = 1024 };

typedef struct {
  int64_t id;
  int fd, number;
  char *unsent;
  size_t unsentLength;
  /* Set if the peer has half-closed or closed. It takes effect after the unsent bytes. */
  int peerFinished, peerClosed;
} Connection;

static int listeners[PORTS];
static Connection connections[MAX_CONNECTIONS];
static int connectionCount, lastNumber;

void collectListeners(int control) {
  for (; world->newListeners > 0; world->newListeners--) {
    uint16_t port;
    int fd = receiveDescriptor(control, &port, sizeof port);
    if (fd < 0) giveUp("its conductor lost a listening socket");
    if (listeners[port]) close(listeners[port]);
    listeners[port] = fd;
    char address[16];
    sendMessage('L', port, address, snprintf(address, sizeof address, "0.0.0.0 %d", port));
  }
}

/* The body has the listening port, followed by the peer's address. */
static void openConnection(int64_t id, const char *body) {
  uint16_t port;
  memcpy(&port, body, sizeof port);
  int ends[2];
  if (connectionCount == MAX_CONNECTIONS || openSocketPair(ends) < 0) giveUp("it has too many connections");
  Arrival arrival = {++lastNumber, inet_addr(body + sizeof(int64_t))};
  /* If the program no longer listens, this fails and the peer sees the connection close. */
  sendDescriptor(listeners[port], ends[1], &arrival, sizeof arrival);
  close(ends[1]);
  connections[connectionCount++] = (Connection){.id = id, .fd = ends[0], .number = arrival.number};
  wakeFileWaiters(ALL_CONNECTIONS);
}

static void notifyProgram(const Connection *connection) { wakeFileWaiters(connectionBit(connection->number)); }

static void push(Connection *connection) {
  if (connection->unsentLength > 0) {
    ssize_t sent = send(connection->fd, connection->unsent, connection->unsentLength, MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent < 0 && errno == EAGAIN) return;
    if (sent < 0) sent = connection->unsentLength;
    connection->unsentLength -= sent;
    memmove(connection->unsent, connection->unsent + sent, connection->unsentLength);
    notifyProgram(connection);
  }
  if (connection->unsentLength == 0 && connection->peerFinished) {
    connection->peerFinished = 0;
    shutdown(connection->fd, SHUT_WR);
    notifyProgram(connection);
  }
}

void relayInput(char kind, int64_t id, const char *body, uint32_t length) {
  if (kind == 'A') {
    openConnection(id, body);
    return;
  }
  Connection *connection = connections;
  while (connection < connections + connectionCount && connection->id != id) connection++;
  if (connection == connections + connectionCount) return;
  if (kind == 'R') {
    connection->unsent = resize(connection->unsent, connection->unsentLength + length);
    memcpy(connection->unsent + connection->unsentLength, body, length);
    connection->unsentLength += length;
  } else if (kind == 'H') connection->peerFinished = 1;
  else connection->peerClosed = 1;
  push(connection);
}

/* Forwards the program's output. Sets `*more` if there may be more, and returns false at the end. */
static int pull(Connection *connection, short events, int *more) {
  static char bytes[1 << 20];
  ssize_t received = recv(connection->fd, bytes, sizeof bytes, MSG_DONTWAIT);
  if (received <= 0) {
    sendMessage('X', connection->id, NULL, 0);
    return 0;
  }
  sendMessage('W', connection->id, bytes, received);
  /* The program may be waiting for buffer space, or may have closed after its last bytes. */
  if (received > SMALL_READ || events & POLLHUP) {
    notifyProgram(connection);
    *more = 1;
  }
  return 1;
}

int relayBytes(void) {
  static struct pollfd polled[MAX_CONNECTIONS];
  for (int i = 0; i < connectionCount; i++) {
    push(connections + i);
    polled[i] = (struct pollfd){connections[i].fd, POLLIN, 0};
  }
  poll(polled, connectionCount, 0);
  int more = 0, kept = 0;
  for (int i = 0; i < connectionCount; i++) {
    Connection *connection = connections + i;
    int isOpen = !polled[i].revents || pull(connection, polled[i].revents, &more);
    if (isOpen && !(connection->peerClosed && connection->unsentLength == 0)) {
      connections[kept++] = *connection;
      continue;
    }
    close(connection->fd);
    free(connection->unsent);
    notifyProgram(connection);
  }
  connectionCount = kept;
  return more;
}
