/* Lists the network interfaces, lo and eth0, for getifaddrs and its equivalents. They ask through netlink. */
#include "sockets.h"

#include <linux/if.h>
#include <linux/if_arp.h>
#include <linux/rtnetlink.h>

Address netlinkAddress(int port) {
  Address address = {.length = sizeof(struct sockaddr_nl)};
  memcpy(&address.family, &(struct sockaddr_nl){.nl_family = AF_NETLINK, .nl_pid = port}, address.length);
  return address;
}

static void addAttribute(Queue *body, int type, const void *value, size_t length) {
  push(body, &(struct rtattr){RTA_LENGTH(length), type}, sizeof(struct rtattr));
  memcpy(memset(extend(body, RTA_ALIGN(length)), 0, RTA_ALIGN(length)), value, length);
}

static void describeLink(Queue *body, int index, const char *name) {
  int isLoopback = index == 1;
  struct ifinfomsg link = {.ifi_type = isLoopback ? ARPHRD_LOOPBACK : ARPHRD_ETHER, .ifi_index = index};
  link.ifi_flags = IFF_UP | IFF_RUNNING | (isLoopback ? IFF_LOOPBACK : IFF_BROADCAST);
  unsigned char hardware[6] = {isLoopback ? 0 : 2};
  if (!isLoopback) memcpy(hardware + 2, &settings.address, sizeof settings.address);
  push(body, &link, sizeof link);
  addAttribute(body, IFLA_IFNAME, name, strlen(name) + 1);
  addAttribute(body, IFLA_ADDRESS, hardware, sizeof hardware);
}

static void describeAddress(Queue *body, int index, const char *name) {
  uint32_t host = index == 1 ? __builtin_bswap32(INADDR_LOOPBACK) : settings.address;
  push(body, &(struct ifaddrmsg){.ifa_family = AF_INET, .ifa_prefixlen = 8, .ifa_index = index},
       sizeof(struct ifaddrmsg));
  addAttribute(body, IFA_ADDRESS, &host, sizeof host);
  addAttribute(body, IFA_LOCAL, &host, sizeof host);
  addAttribute(body, IFA_LABEL, name, strlen(name) + 1);
}

/* Sends the body, and empties it. */
static void reply(Socket *socket, struct nlmsghdr header, int type, Queue *body) {
  header = (struct nlmsghdr){NLMSG_LENGTH(queued(body)), type, NLM_F_MULTI, header.nlmsg_seq, self->id};
  Packet *packet = addPacket(socket, header.nlmsg_len);
  packet->sender = netlinkAddress(0);
  memcpy(packet->bytes, &header, sizeof header);
  memcpy(packet->bytes + sizeof header, front(body), queued(body));
  body->from = body->to;
}

void answerNetlink(Socket *socket, Buffers request) {
  static Queue body;
  struct nlmsghdr header = {0};
  copyFromBuffers(&header, request, 0, MIN(request.length, sizeof header));
  int wantsLinks = header.nlmsg_type == RTM_GETLINK;
  if (!wantsLinks && header.nlmsg_type != RTM_GETADDR) {
    UNSUPPORTED("sent netlink request %d, which is not supported", header.nlmsg_type);
  }
  socket->local = netlinkAddress(self->id);
  for (int index = 1; index <= 2; index++) {
    (wantsLinks ? describeLink : describeAddress)(&body, index, index == 1 ? "lo" : "eth0");
    reply(socket, header, wantsLinks ? RTM_NEWLINK : RTM_NEWADDR, &body);
  }
  push(&body, &(int){0}, sizeof(int));
  reply(socket, header, NLMSG_DONE, &body);
}
