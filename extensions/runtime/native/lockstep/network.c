/*
 * TCP over IPv4, imitated with pairs of Unix sockets, so that polling works as usual and the kernel
 * can refuse all real sockets.
 *
 * A new socket is one end of a pair. To listen is to give the far end to the conductor, which passes
 * each new connection through it as a descriptor. A program can connect only to itself.
 */
#include "library.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <string.h>
#include <sys/socket.h>

enum { FIRST_CLIENT_PORT = 32768, CLIENT_PORTS = 28000 };

static int isTcp(int fd) { return descriptorOf(fd)->kind == TCP_SOCKET; }

static void applyFlags(int fd, int flags) {
  if (flags & SOCK_NONBLOCK) RAW(SYS_fcntl, fd, F_SETFL, O_NONBLOCK);
}

static uint16_t portOf(const struct sockaddr *address) { return ntohs(((const struct sockaddr_in *)address)->sin_port); }

static int copyAddress(uint32_t host, uint16_t port, struct sockaddr *into, socklen_t *length) {
  if (into == NULL) return 0;
  struct sockaddr_in address = {AF_INET, htons(port), {host}, {0}};
  memcpy(into, &address, *length < sizeof address ? *length : sizeof address);
  *length = sizeof address;
  return 0;
}

int socket(int domain, int type, int protocol) {
  if (domain != AF_INET || (type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != SOCK_STREAM) return result(-EAFNOSUPPORT);
  int ends[2];
  long error = openSocketPair(ends);
  if (error < 0) return result(error);
  applyFlags(ends[0], type);
  *descriptorOf(ends[0]) = (Descriptor){.kind = TCP_SOCKET, .farEnd = ends[1]};
  return ends[0];
}

int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  if (!isTcp(fd)) return result(-ENOTSOCK);
  descriptorOf(fd)->port = portOf(address.__sockaddr__);
  return 0;
}

int listen(int fd, int backlog) {
  Descriptor *socket = descriptorOf(fd);
  if (socket->farEnd == 0) return result(-EINVAL);
  if (socket->isListening) return 0;
  long sent = sendDescriptor(CONTROL_FD, socket->farEnd, &socket->port, sizeof socket->port);
  if (sent < 0) return result(sent);
  socket->isListening = 1;
  world->newListeners++;
  return 0;
}

int accept4(int listener, __SOCKADDR_ARG address, socklen_t *length, int flags) {
  Arrival peer = {0};
  long fd = awaitDescriptor(listener, POLLIN) ?: receiveDescriptor(listener, &peer, sizeof peer);
  if (fd < 0) return result(fd);
  applyFlags(fd, flags);
  *descriptorOf(fd) = (Descriptor){.kind = TCP_SOCKET, .port = descriptorOf(listener)->port, .peer = peer};
  if (peer.number) openConnections |= connectionBit(peer.number);
  /* Threads that wait for any of this process's connections must now include this one. */
  wakeFileWaiters(ALL_CONNECTIONS);
  getpeername(fd, address, length);
  return fd;
}

int accept(int listener, __SOCKADDR_ARG address, socklen_t *length) { return accept4(listener, address, length, 0); }

int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  Descriptor *socket = descriptorOf(fd);
  if (socket->farEnd == 0) return result(isTcp(fd) ? -EISCONN : -ENOTSOCK);
  Arrival loopback = {0, htonl(INADDR_LOOPBACK)};
  if (address.__sockaddr_in__->sin_addr.s_addr != loopback.address) return result(-ENETUNREACH);
  for (int other = 0; other < MAX_FILES; other++) {
    Descriptor *listener = descriptorOf(other);
    if (!listener->isListening || listener->port != portOf(address.__sockaddr__)) continue;
    if (sendDescriptor(listener->farEnd, socket->farEnd, &loopback, sizeof loopback) < 0) break;
    RAW(SYS_close, socket->farEnd);
    *socket = (Descriptor){.kind = TCP_SOCKET, .port = FIRST_CLIENT_PORT + fd, .peer = loopback};
    wakeFileWaiters(ALL_CONNECTIONS);
    return 0;
  }
  return result(-ECONNREFUSED);
}

int shutdown(int fd, int how) {
  wakeFileWaiters(ALL_CONNECTIONS);
  return result(RAW(SYS_shutdown, fd, how));
}

int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *length) {
  if (!isTcp(fd)) return result(RAW(SYS_getsockname, fd, address.__sockaddr__, length));
  return copyAddress(htonl(INADDR_LOOPBACK), descriptorOf(fd)->port, address.__sockaddr__, length);
}

int getpeername(int fd, __SOCKADDR_ARG address, socklen_t *length) {
  if (!isTcp(fd)) return result(RAW(SYS_getpeername, fd, address.__sockaddr__, length));
  Arrival peer = descriptorOf(fd)->peer;
  if (peer.address == 0) return result(-ENOTCONN);
  return copyAddress(peer.address, FIRST_CLIENT_PORT + peer.number % CLIENT_PORTS, address.__sockaddr__, length);
}

/* Options such as keepalives and buffer sizes belong to the simulated network. */
int setsockopt(int fd, int level, int name, const void *value, socklen_t length) {
  return isTcp(fd) ? 0 : result(RAW(SYS_setsockopt, fd, level, name, value, length));
}

int getsockopt(int fd, int level, int name, void *value, socklen_t *length) {
  if (!isTcp(fd) || level == SOL_SOCKET) return result(RAW(SYS_getsockopt, fd, level, name, value, length));
  memset(value, 0, *length);
  return 0;
}

/* The only interface is the loopback one. */
int getifaddrs(struct ifaddrs **interfaces) {
  static struct sockaddr_in address, mask;
  static struct ifaddrs loopback;
  address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
  mask = (struct sockaddr_in){AF_INET, 0, {htonl(IN_CLASSA_NET)}, {0}};
  loopback = (struct ifaddrs){.ifa_name = "lo", .ifa_flags = IFF_UP | IFF_LOOPBACK};
  loopback.ifa_addr = (struct sockaddr *)&address;
  loopback.ifa_netmask = (struct sockaddr *)&mask;
  *interfaces = &loopback;
  return 0;
}

void freeifaddrs(struct ifaddrs *interfaces) {}

/* Only numeric addresses and the machine's own names resolve. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};
  numeric.ai_flags = (numeric.ai_flags | AI_NUMERICHOST) & ~AI_ADDRCONFIG;
  if (numeric.ai_family == AF_UNSPEC) numeric.ai_family = AF_INET;
  int isOwn = name && (strcmp(name, "localhost") == 0 || strcmp(name, world->hostname) == 0);
  return REAL(getaddrinfo)(isOwn ? "127.0.0.1" : name, service, &numeric, found);
}

int getnameinfo(const struct sockaddr *address, socklen_t length, char *host, socklen_t hostSize, char *service,
                socklen_t serviceSize, int flags) {
  return REAL(getnameinfo)(address, length, host, hostSize, service, serviceSize, flags | NI_NUMERICHOST | NI_NUMERICSERV);
}
