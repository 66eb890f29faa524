/* Sockets within one machine. They use only its loopback address, on ports that the system picks. */
#include "show.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/un.h>

#define ADDRESS(value) (struct sockaddr *)&(value), sizeof(value)

static char bytes[1 << 16];

static int optionOf(int fd, int level, int name) {
  int value;
  return getsockopt(fd, level, name, &value, &(socklen_t){sizeof value}) < 0 ? -1 : value;
}

static int peerOf(int fd) { return getpeername(fd, (struct sockaddr *)bytes, &(socklen_t){sizeof bytes}); }

static int bound(int kind, struct sockaddr_in *address) {
  int fd = socket(AF_INET, kind, 0);
  *address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  SHOW(bind(fd, ADDRESS(*address))); SHOW(getsockname(fd, (struct sockaddr *)address, &(socklen_t){sizeof *address}));
  return fd;
}

static void tcp(void) {
  struct sockaddr_in address;
  int listener = bound(SOCK_STREAM, &address), client = socket(AF_INET, SOCK_STREAM, 0), waiting;
  SHOW(bind(client, ADDRESS(address))); SHOW(bind(listener, ADDRESS(address))); SHOW(accept(listener, NULL, NULL));
  SHOW(read(client, bytes, 1)); SHOW(write(client, "x", 1)); SHOW(shutdown(client, SHUT_WR)); SHOW(listen(open("old", O_RDONLY), 1));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(eventsOf(client)); SHOW(connect(client, ADDRESS(address))); SHOW(listen(listener, 9));
  SHOW(connect(client, ADDRESS(address))); SHOW(connect(client, ADDRESS(address)));
  int server = accept(listener, NULL, NULL);
  SHOW(setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int))); SHOW(optionOf(client, IPPROTO_TCP, TCP_NODELAY));
  SHOW(optionOf(listener, SOL_SOCKET, SO_ACCEPTCONN)); SHOW(optionOf(server, SOL_SOCKET, SO_TYPE));
  SHOW(recv(server, bytes, 1, MSG_DONTWAIT)); SHOW(write(client, "abc", 3)); SHOW(recv(server, bytes, 2, MSG_PEEK));
  SHOW(ioctl(server, FIONREAD, &waiting)); SHOW(waiting); SHOW(shutdown(client, SHUT_WR)); SHOW(write(client, "x", 1));
  SHOW(recv(server, bytes, 9, MSG_WAITALL)); SHOW(read(server, bytes, 9)); SHOW(eventsOf(server));
  setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 10000}, sizeof(struct timeval));
  SHOW(read(client, bytes, 1));
  while (send(server, bytes, sizeof bytes, MSG_DONTWAIT) > 0) {}
  SHOW(errno); SHOW(close(client)); SHOW(usleep(50000)); SHOW(write(server, "x", 1) < 0);

  client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect(client, ADDRESS(address))); SHOW(close(accept(listener, NULL, NULL))); SHOW(usleep(50000));
  SHOW(eventsOf(client)); SHOW(optionOf(client, SOL_SOCKET, SO_ERROR)); SHOW(read(client, bytes, 1));
  SHOW(write(client, "x", 1)); SHOW(usleep(50000)); SHOW(eventsOf(client)); SHOW(read(client, bytes, 1));
  SHOW(write(client, "x", 1)); SHOW(eventsOf(client)); SHOW(peerOf(client)); SHOW(shutdown(client, SHUT_RDWR));
}

static void options(void) {
  struct sockaddr_in address;
  int listener = bound(SOCK_STREAM, &address), clients[3], waiting;
  SHOW(listen(listener, 1));
  for (int i = 0; i < 3; i++) {
    clients[i] = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(clients[i], SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){0, 200000}, sizeof(struct timeval));
    SHOW(connect(clients[i], ADDRESS(address)));
  }
  int server = accept(listener, NULL, NULL), client = clients[0];
  SHOW(poll(&(struct pollfd){clients[2], POLLOUT, 0}, 1, 9000)); SHOW(optionOf(clients[2], SOL_SOCKET, SO_ERROR));
  SHOW(optionOf(server, SOL_SOCKET, SO_RCVLOWAT)); SHOW(setsockopt(server, SOL_SOCKET, SO_RCVLOWAT, &(int){4}, sizeof(int)));
  SHOW(write(client, "ab", 2)); SHOW(usleep(20000)); SHOW(eventsOf(server));
  pid_t child = CHILD(usleep(20000); _exit(write(client, "cdef", 4)));
  SHOW(read(server, bytes, 9)); SHOW(statusOf(child)); SHOW(ioctl(server, TIOCOUTQ, &waiting)); SHOW(waiting);
  SHOW(setsockopt(server, IPPROTO_TCP, TCP_KEEPIDLE, &(int){0}, sizeof(int))); SHOW(setsockopt(server, SOL_SOCKET, SO_TYPE, &(int){1}, sizeof(int)));
  SHOW(setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger)));
  SHOW(close(server)); SHOW(usleep(20000)); SHOW(eventsOf(client)); SHOW(peerOf(client)); SHOW(shutdown(client, SHUT_WR));
  SHOW(read(client, bytes, 1)); SHOW(read(client, bytes, 1));

  SHOW(close(bound(SOCK_DGRAM, &address)));
  client = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(connect(client, ADDRESS(address))); SHOW(write(client, "x", 1)); SHOW(usleep(20000)); SHOW(eventsOf(client));
  SHOW(recv(client, bytes, 1, MSG_DONTWAIT)); SHOW(write(client, "x", 1)); SHOW(usleep(20000)); SHOW(write(client, "x", 1));
}

static void udp(void) {
  struct sockaddr_in address, sender;
  int receiver = bound(SOCK_DGRAM, &address), fd = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(write(fd, "x", 1)); SHOW(sendto(fd, bytes, sizeof bytes, 0, ADDRESS(address))); SHOW(listen(fd, 1));
  SHOW(sendto(fd, "first", 5, 0, ADDRESS(address))); SHOW(sendto(fd, "", 0, 0, ADDRESS(address)));
  SHOW(recvfrom(receiver, bytes, 2, MSG_TRUNC, (struct sockaddr *)&sender, &(socklen_t){sizeof sender}));
  SHOW(read(receiver, bytes, 9)); SHOW(sendto(receiver, "back", 4, 0, ADDRESS(sender))); SHOW(read(fd, bytes, 9));
}

static void passFile(int ends[2]) {
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))] = "";
  struct iovec part = {bytes, 1};
  struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
  struct cmsghdr *header = CMSG_FIRSTHDR(&message);
  SHOW(statusOf(CHILD(
    *header = (struct cmsghdr){.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
    *(int *)CMSG_DATA(header) = open("old.txt", O_RDONLY);
    SHOW(sendmsg(ends[0], &message, 0)))));
  SHOW(recvmsg(ends[1], &message, 0)); SHOW(message.msg_controllen); SHOW(read(*(int *)CMSG_DATA(header), bytes, 99));
}

static void local(void) {
  struct sockaddr_un address = {AF_UNIX, "socket"}, seen;
  socklen_t length = sizeof seen;
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), ends[2] = {socket(AF_UNIX, SOCK_STREAM, 0)};
  SHOW(connect(ends[0], ADDRESS(address))); SHOW(bind(listener, ADDRESS(address))); SHOW(bind(ends[0], ADDRESS(address)));
  SHOW(connect(ends[0], ADDRESS(address))); SHOW(listen(listener, 1)); SHOW(connect(ends[0], ADDRESS(address)));
  SHOW(getpeername(ends[0], (struct sockaddr *)&seen, &length)); SHOW(length); SHOW(open("socket", O_RDONLY));
  ends[1] = accept(listener, NULL, NULL);
  passFile(ends);
  SHOW(write(ends[1], "x", 1)); SHOW(close(ends[0])); SHOW(eventsOf(ends[1]));
  SHOW(read(ends[1], bytes, 1)); SHOW(read(ends[1], bytes, 1)); SHOW(write(ends[1], "x", 1));
  SHOW(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends)); SHOW(write(ends[0], "ab", 2)); SHOW(write(ends[0], "cde", 3));
  SHOW(read(ends[1], bytes, 1)); SHOW(read(ends[1], bytes, 9));
}

int main(void) {
  struct ifaddrs *interfaces;
  signal(SIGPIPE, SIG_IGN);
  tcp();
  options();
  udp();
  local();
  SHOW(getifaddrs(&interfaces)); SHOW(strcmp(interfaces->ifa_name, "lo"));
}
