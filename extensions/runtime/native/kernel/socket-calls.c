/* The system calls that create, connect and shut down sockets. */
#include "sockets.h"

#include <linux/netlink.h>

enum { SOCKET_FLAGS = SOCK_NONBLOCK | SOCK_CLOEXEC };

long findSocket(Socket **socket, int fd) {
  *socket = (Socket *)fileOf(fd);
  return *socket == NULL ? -EBADF : (*socket)->file.type == &socketType ? 0 : -ENOTSOCK;
}

/* The machine has no IPv6, like a container by default. */
static long checkKind(int family, int kind, int protocol) {
  if (family == AF_INET6) return lacking("IPv6", -EAFNOSUPPORT);
  if (family != AF_INET && family != AF_UNIX) return lacking("socket families other than IPv4 and Unix", -EAFNOSUPPORT);
  if (kind == SOCK_RAW) return -EPERM;
  if (kind != SOCK_STREAM && kind != SOCK_DGRAM && (kind != SOCK_SEQPACKET || family != AF_UNIX))
    return -ESOCKTNOSUPPORT;
  int usual = family == AF_UNIX ? PF_UNIX : kind == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  return protocol == 0 || protocol == usual ? 0 : -EPROTONOSUPPORT;
}

SYSCALL(socket, int family, int type, int protocol) {
  int kind = type & ~SOCKET_FLAGS;
  if (family == AF_NETLINK && protocol == NETLINK_ROUTE) kind = SOCK_DGRAM;
  else TRY(checkKind(family, kind, protocol));
  return install(&newSocket(family, kind, O_RDWR | (type & O_NONBLOCK))->file, type);
}

SYSCALL(socketpair, int family, int type, int protocol, int fds[2]) {
  int kind = type & ~SOCKET_FLAGS, flags = O_RDWR | (type & O_NONBLOCK);
  TRY(checkKind(family, kind, protocol));
  if (family != AF_UNIX) return -EOPNOTSUPP;
  Socket *first = newSocket(family, kind, flags);
  return installPair(first, newSocket(family, kind, flags), type, fds);
}

SYSCALL(bind, int fd, const void *bytes, socklen_t length) {
  Socket *socket;
  Address address;
  TRY(findSocket(&socket, fd));
  TRY(readAddress(&address, socket, bytes, length));
  if (socket->family != AF_NETLINK) return bindSocket(socket, &address);
  socket->local = netlinkAddress(self->id);
  return 0;
}

SYSCALL(listen, int fd, unsigned backlog) {
  Socket *socket;
  TRY(findSocket(&socket, fd));
  if (socket->kind == SOCK_DGRAM) return -EOPNOTSUPP;
  socket->backlogLimit = MIN(backlog, SOMAXCONN);
  if (socket->phase == LISTENING) return 0;
  if (socket->phase != UNCONNECTED || (socket->family == AF_UNIX && !socket->isBound)) return -EINVAL;
  assignPort(socket);
  if (socket->family == AF_INET) listenRemote(socket);
  socket->phase = LISTENING;
  return 0;
}

Socket *admit(Socket *listener, Address local, Address remote) {
  Socket *socket = newSocket(listener->family, listener->kind, O_RDWR);
  socket->phase = CONNECTED;
  socket->local = local;
  socket->remote = remote;
  socket->creator = listener->creator;
  copyOptions(socket, listener);
  push(&listener->backlog, &socket, sizeof socket);
  changed(&listener->file, POLLIN | POLLRDNORM);
  return socket;
}

static int isFull(const Socket *listener) { return queued(&listener->backlog) / sizeof listener > listener->backlogLimit; }

static void connectLocal(Socket *socket, Socket *listener) {
  socket->awaited = isFull(listener) ? listener : NULL;
  socket->phase = CONNECTING;
  if (socket->awaited) return;
  connectPair(socket, admit(listener, socket->family == AF_INET ? socket->remote : listener->local, socket->local));
  changed(&socket->file, POLLOUT);
}

void clearBacklog(Socket *listener) {
  dropRights(&listener->backlog);
  EACH(socket, sockets) {
    if (socket->awaited == listener) socket->awaited = NULL, breakConnection(socket, ECONNREFUSED);
  }
}

SYSCALL(accept4, int fd, void *address, socklen_t *length, int flags) {
  Socket *listener;
  TRY(findSocket(&listener, fd));
  if (listener->kind == SOCK_DGRAM) return -EOPNOTSUPP;
  if (listener->phase != LISTENING || flags & ~SOCKET_FLAGS) return -EINVAL;
  mayPreempt();
  if (queued(&listener->backlog) == 0) return awaitFile(&listener->file, timeoutOption(listener, SO_RCVTIMEO));
  Socket *socket = *(Socket **)front(&listener->backlog);
  writeAddress(&socket->remote, address, length);
  listener->backlog.from += sizeof socket;
  EACH(waiting, sockets) {
    if (waiting->awaited == listener) connectLocal(waiting, listener);
  }
  socket->file.flags |= flags & O_NONBLOCK;
  return install(&socket->file, flags);
}

SYSCALL(accept, int fd, void *address, socklen_t *length) { return sys_accept4(fd, address, length, 0); }

static void chooseLocalAddress(Socket *socket, Address *remote) {
  uint32_t *target = &remote->inet.sin_addr.s_addr, *own = &socket->local.inet.sin_addr.s_addr;
  uint32_t loopback = __builtin_bswap32(INADDR_LOOPBACK);
  if (*target == INADDR_ANY) *target = loopback;
  if (*own == INADDR_ANY) *own = isOwnAddress(*target) && *target != settings.address ? loopback : settings.address;
  assignPort(socket);
}

static long startConnection(Socket *socket, Address address) {
  Socket *receiver;
  if (socket->family == AF_INET) chooseLocalAddress(socket, &address);
  TRY(findReceiver(&receiver, socket->kind, &address));
  if (socket->family == AF_UNIX && receiver == NULL) return -ECONNREFUSED;
  int isLate = receiver && socket->kind != SOCK_DGRAM && isFull(receiver);
  if (isLate && socket->family == AF_UNIX && socket->file.flags & O_NONBLOCK) return -EAGAIN;
  socket->remote = address;
  socket->phase = CONNECTED;
  socket->inputEnded = socket->outputEnded = socket->isPeerGone = 0;
  if (socket->kind == SOCK_DGRAM) return 0;
  socket->isConnectPending = socket->family == AF_INET || isLate;
  /* The simulator decides who is at any other address, even a port of localhost. */
  if (receiver == NULL) connectRemote(socket);
  else connectLocal(socket, receiver);
  changed(&socket->file, POLLOUT);
  return socket->isConnectPending && socket->file.flags & O_NONBLOCK ? -EINPROGRESS : 0;
}

SYSCALL(connect, int fd, const struct sockaddr *bytes, socklen_t length) {
  Socket *socket;
  Address address;
  TRY(findSocket(&socket, fd));
  if (socket->kind == SOCK_DGRAM && bytes->sa_family == AF_UNSPEC) return socket->phase = UNCONNECTED, 0;
  TRY(readAddress(&address, socket, bytes, length));
  mayPreempt();
  if (!socket->isConnectPending) {
    if (socket->kind != SOCK_DGRAM && socket->phase != UNCONNECTED) return -EISCONN;
    TRY(startConnection(socket, address));
  }
  if (socket->phase == CONNECTING) {
    if (socket->file.flags & O_NONBLOCK) return -EALREADY;
    long result = awaitFile(&socket->file, timeoutOption(socket, SO_SNDTIMEO));
    return result == -EAGAIN ? -EINPROGRESS : result;
  }
  socket->isConnectPending = 0;
  return socket->phase == CONNECTED ? 0 : socket->error ? takeError(socket) : -ECONNABORTED;
}

static void stopListening(Socket *listener) {
  listener->phase = UNCONNECTED;
  if (listener->id) closeRemote(listener);
  clearBacklog(listener);
  changed(&listener->file, POLLHUP);
}

SYSCALL(shutdown, int fd, unsigned how) {
  Socket *socket;
  TRY(findSocket(&socket, fd));
  if (how > SHUT_RDWR) return -EINVAL;
  mayPreempt();
  if (socket->phase == LISTENING && how != SHUT_WR) return stopListening(socket), 0;
  /* This also wakes a thread that waits on a datagram socket, although the call fails. */
  if (how != SHUT_WR && (socket->phase == CONNECTED || socket->kind == SOCK_DGRAM)) endInput(socket);
  if (socket->phase != CONNECTED) return -ENOTCONN;
  if (how != SHUT_WR && socket->family == AF_UNIX && socket->peer) socket->peer->outputEnded = 1;
  if (how == SHUT_RD || socket->outputEnded) return 0;
  socket->outputEnded = 1;
  changed(&socket->file, POLLOUT);
  if (socket->peer) endInput(socket->peer);
  else if (socket->id) sendMessage('H', socket->id, NULL, 0);
  return 0;
}

SYSCALL(getsockname, int fd, void *address, socklen_t *length) {
  Socket *socket;
  TRY(findSocket(&socket, fd));
  writeAddress(&socket->local, address, length);
  return 0;
}

SYSCALL(getpeername, int fd, void *address, socklen_t *length) {
  Socket *socket;
  TRY(findSocket(&socket, fd));
  if (socket->phase != CONNECTED) return -ENOTCONN;
  writeAddress(&socket->remote, address, length);
  return 0;
}
