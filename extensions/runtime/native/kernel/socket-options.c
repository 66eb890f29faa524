/* Socket options. One that is not listed here is named, and never just accepted. */
#include "sockets.h"

#include <netinet/tcp.h>

enum { DEFAULT_BUFFER = 212992, SEGMENT_SIZE = 1460 };

typedef struct Option {
  struct Option *next;
  int level, name;
  socklen_t length;
  union {
    int number;
    struct timeval time;
    struct linger linger;
    char bytes[32];
  };
} Option;

typedef struct {
  int level, name;
  /* The default, and the largest value if it must be positive. */
  int initial, largest;
} Known;

static const Known knownOptions[] = {
  /* These have their effect. */
  {SOL_SOCKET, SO_REUSEADDR, 0, 0}, {SOL_SOCKET, SO_REUSEPORT, 0, 0}, {SOL_SOCKET, SO_RCVTIMEO, 0, 0},
  {SOL_SOCKET, SO_SNDTIMEO, 0, 0}, {SOL_SOCKET, SO_LINGER, 0, 0}, {SOL_SOCKET, SO_RCVLOWAT, 1, 0},
  {SOL_SOCKET, SO_KEEPALIVE, 0, 0}, {SOL_TCP, TCP_KEEPIDLE, 7200, 32767}, {SOL_TCP, TCP_KEEPINTVL, 75, 32767},
  {SOL_TCP, TCP_KEEPCNT, 9, 127}, {SOL_TCP, TCP_USER_TIMEOUT, 0, 0},
  /* These change how bytes are buffered, split and routed, but not which ones arrive. */
  {SOL_SOCKET, SO_SNDBUF, DEFAULT_BUFFER, 0}, {SOL_SOCKET, SO_RCVBUF, DEFAULT_BUFFER, 0}, {SOL_SOCKET, SO_PRIORITY, 0, 0},
  {SOL_SOCKET, SO_BUSY_POLL, 0, 0}, {SOL_TCP, TCP_NODELAY, 0, 0}, {SOL_TCP, TCP_CORK, 0, 0}, {SOL_TCP, TCP_QUICKACK, 1, 0},
  {SOL_TCP, TCP_MAXSEG, SEGMENT_SIZE, 0}, {SOL_TCP, TCP_CONGESTION, 0, 0}, {SOL_TCP, TCP_NOTSENT_LOWAT, 0, 0},
  {SOL_TCP, TCP_WINDOW_CLAMP, 0, 0}, {SOL_TCP, TCP_FASTOPEN, 0, 0}, {SOL_TCP, TCP_DEFER_ACCEPT, 0, 0},
  {SOL_TCP, TCP_LINGER2, 60, 0}, {SOL_IP, IP_TOS, 0, 0}, {SOL_IP, IP_TTL, 64, 0}, {SOL_IP, IP_MTU_DISCOVER, 1, 0},
  {SOL_IP, IP_BIND_ADDRESS_NO_PORT, 0, 0},
  /* These concern urgent data, ICMP, and datagrams to other machines, none of which the machine has. */
  {SOL_SOCKET, SO_OOBINLINE, 0, 0}, {SOL_SOCKET, SO_BROADCAST, 0, 0}, {SOL_IP, IP_RECVERR, 0, 0},
  {SOL_IP, IP_MULTICAST_TTL, 1, 0}, {SOL_IP, IP_MULTICAST_LOOP, 1, 0},
};

static const Known *knownOption(int level, int name) {
  for (const Known *known = knownOptions; known < knownOptions + COUNT(knownOptions); known++) {
    if (known->level == level && known->name == name) return known;
  }
  return NULL;
}

static Option *findOption(const Socket *socket, int level, int name) {
  EACH(option, socket->options) {
    if (option->level == level && option->name == name) return option;
  }
  return NULL;
}

static void storeOption(Socket *socket, Option option) {
  Option *known = findOption(socket, option.level, option.name);
  option.next = known ? known->next : socket->options;
  if (known) *known = option;
  else socket->options = duplicate(&option, sizeof option);
}

int numberOption(const Socket *socket, int level, int name) {
  const Option *option = findOption(socket, level, name);
  return option ? option->number : knownOption(level, name) ? knownOption(level, name)->initial : 0;
}

int lingersZero(const Socket *socket) {
  const Option *option = findOption(socket, SOL_SOCKET, SO_LINGER);
  return option && option->linger.l_onoff && option->linger.l_linger == 0;
}

int64_t timeoutOption(const Socket *socket, int name) {
  const Option *option = findOption(socket, SOL_SOCKET, name);
  return option ? nanosOf((struct timespec){option->time.tv_sec, option->time.tv_usec * MICROSECOND}) : 0;
}

void copyOptions(Socket *to, const Socket *from) { EACH(option, from->options) storeOption(to, *option); }

void freeOptions(Socket *socket) {
  for (Option *option = socket->options, *next; option; option = next) {
    next = option->next;
    release(option);
  }
}

static long checkLevel(const Socket *socket, int level) {
  if (level != SOL_SOCKET && socket->family == AF_UNIX) return -EOPNOTSUPP;
  return level == IPPROTO_IPV6 || (level == IPPROTO_TCP && socket->kind != SOCK_STREAM) ? -ENOPROTOOPT : 0;
}

static long checkOption(const Option *option) {
  enum { ZEROCOPY = 60, INQ = 36 };
  int level = option->level, name = option->name;
  const Known *known = knownOption(level, name);
  if (known) return known->largest && (option->number < 1 || option->number > known->largest) ? -EINVAL : 0;
  if (level == SOL_SOCKET && (name == SO_TYPE || name == SO_ERROR || name == SO_SNDLOWAT)) return -ENOPROTOOPT;
  /* Programs expect that Linux may be too old for these. */
  if ((level == SOL_SOCKET && name == ZEROCOPY) || (level == SOL_TCP && (name == INQ || name == TCP_FASTOPEN_CONNECT)))
    return -ENOPROTOOPT;
  if (level == IPPROTO_UDP || level == SOL_NETLINK) return -ENOPROTOOPT;
  if (option->number != 0) UNSUPPORTED("set socket option %d of level %d, which is not supported", name, level);
  return 0;
}

SYSCALL(setsockopt, int fd, int level, int name, const void *value, int length) {
  Socket *socket;
  TRY(findSocket(&socket, fd));
  TRY(checkLevel(socket, level));
  if (length < (level == IPPROTO_IP ? 0 : (int)sizeof(int))) return -EINVAL;
  Option option = {.level = level, .name = name, .length = MIN((size_t)length, sizeof option.bytes)};
  memcpy(option.bytes, value, option.length);
  TRY(checkOption(&option));
  /* Linux doubles these, for its own bookkeeping. */
  if (level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF))
    option.number = 2 * MIN(option.number, DEFAULT_BUFFER);
  storeOption(socket, option);
  if (level == SOL_TCP || name == SO_KEEPALIVE) reportTimeouts(socket);
  return 0;
}

static Option defaultOption(Socket *socket, int level, int name) {
  Option option = {.length = sizeof(int), .number = numberOption(socket, level, name)};
  if (level != SOL_SOCKET) return option;
  switch (name) {
  case SO_ERROR: option.number = -takeError(socket); break;
  case SO_TYPE: option.number = socket->kind; break;
  case SO_DOMAIN: option.number = socket->family; break;
  case SO_PROTOCOL:
    option.number = socket->family != AF_INET ? 0 : socket->kind == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
    break;
  case SO_ACCEPTCONN: option.number = socket->phase == LISTENING; break;
  case SO_SNDTIMEO:
  case SO_RCVTIMEO: option.length = sizeof option.time; break;
  case SO_LINGER: option.length = sizeof(struct linger); break;
  case SO_PEERCRED:
    option.length = sizeof(struct ucred);
    memcpy(option.bytes, &(struct ucred){socket->peersCreator, USER_ID, USER_ID}, option.length);
  }
  return option;
}

SYSCALL(getsockopt, int fd, int level, int name, void *value, socklen_t *length) {
  Socket *socket;
  TRY(findSocket(&socket, fd));
  TRY(checkLevel(socket, level));
  if (level == IPPROTO_TCP && name == TCP_INFO) return -ENOPROTOOPT;
  const Option *stored = findOption(socket, level, name);
  Option option = stored ? *stored : defaultOption(socket, level, name);
  *length = MIN(*length, option.length);
  memcpy(value, option.bytes, *length);
  return 0;
}
