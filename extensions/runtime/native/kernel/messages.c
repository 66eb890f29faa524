/* The system calls that send and receive on sockets, with addresses and with passed files. */
#include "sockets.h"

static long collectRights(Queue *rights, const struct msghdr *message) {
  const char *at = message->msg_control, *stop = at + message->msg_controllen;
  for (const struct cmsghdr *header; at + sizeof *header <= stop; at += CMSG_ALIGN(header->cmsg_len)) {
    header = (const struct cmsghdr *)at;
    if (header->cmsg_len < sizeof *header || header->cmsg_len > (size_t)(stop - at)) return -EINVAL;
    if (header->cmsg_level != SOL_SOCKET || header->cmsg_type != SCM_RIGHTS) continue;
    for (const int *fd = (const int *)CMSG_DATA(header); (const char *)(fd + 1) <= at + header->cmsg_len; fd++) {
      if (fileOf(*fd) == NULL) return -EBADF;
      push(rights, &(File *){retain(fileOf(*fd))}, sizeof(File *));
    }
  }
  return 0;
}

/* Installs as many of the files as the message has room for. */
static void installRights(Queue *rights, struct msghdr *message, int flags) {
  struct cmsghdr *header = message->msg_control;
  size_t count = 0;
  for (; queued(rights) > 0 && CMSG_LEN((count + 1) * sizeof(int)) <= message->msg_controllen;
       rights->from += sizeof(File *)) {
    long fd = install(retain(*(File **)front(rights)), flags & MSG_CMSG_CLOEXEC ? O_CLOEXEC : 0);
    if (fd < 0) break;
    drop(*(File **)front(rights));
    ((int *)CMSG_DATA(header))[count++] = fd;
  }
  if (count > 0)
    *header =
      (struct cmsghdr){.cmsg_len = CMSG_LEN(count * sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  message->msg_controllen = count > 0 ? MIN(message->msg_controllen, CMSG_SPACE(count * sizeof(int))) : 0;
  if (queued(rights) > 0) message->msg_flags |= MSG_CTRUNC;
}

SYSCALL(sendmsg, int fd, const struct msghdr *message, int flags) {
  Socket *socket;
  TRY(findSocket(&socket, fd));
  if (message->msg_iovlen > IOV_MAX) return -EMSGSIZE;
  Transfer transfer = {.buffers = buffersOf(message->msg_iov, message->msg_iovlen), .flags = flags};
  if (message->msg_name && message->msg_namelen > 0 && socket->kind == SOCK_DGRAM) {
    TRY(readAddress(&transfer.address, socket, message->msg_name, message->msg_namelen));
  }
  if (socket->family == AF_INET && socket->kind == SOCK_DGRAM && message->msg_controllen > 0) {
    unsupported("sent a control message over UDP, which is not supported");
  }
  long result = socket->family == AF_UNIX ? collectRights(&transfer.rights, message) : 0;
  if (result == 0) result = transmit(socket, &transfer);
  dropRights(&transfer.rights);
  return result;
}

SYSCALL(recvmsg, int fd, struct msghdr *message, int flags) {
  Socket *socket;
  TRY(findSocket(&socket, fd));
  if (message->msg_iovlen > IOV_MAX) return -EMSGSIZE;
  Transfer transfer = {.buffers = buffersOf(message->msg_iov, message->msg_iovlen), .flags = flags};
  mayPreempt();
  long result = receive(socket, &transfer);
  TRY(result);
  if (socket->family == AF_UNIX && socket->kind == SOCK_STREAM) transfer.address = socket->remote;
  /* A sender that has no name is not reported. */
  if (transfer.address.length == sizeof(sa_family_t)) transfer.address.length = 0;
  writeAddress(&transfer.address, message->msg_name, &message->msg_namelen);
  message->msg_flags = transfer.isTruncated ? MSG_TRUNC : 0;
  installRights(&transfer.rights, message, flags);
  dropRights(&transfer.rights);
  return result;
}

SYSCALL(sendto, int fd, void *bytes, size_t length, int flags, void *address, socklen_t addressLength) {
  struct iovec part = {bytes, length};
  return sys_sendmsg(
    fd, &(struct msghdr){.msg_name = address, .msg_namelen = addressLength, .msg_iov = &part, .msg_iovlen = 1}, flags);
}

SYSCALL(recvfrom, int fd, void *bytes, size_t length, int flags, void *address, socklen_t *addressLength) {
  struct iovec part = {bytes, length};
  struct msghdr message = {
    .msg_name = address, .msg_namelen = address ? *addressLength : 0, .msg_iov = &part, .msg_iovlen = 1};
  long result = sys_recvmsg(fd, &message, flags);
  if (result >= 0 && address) *addressLength = message.msg_namelen;
  return result;
}

/* Only the first message may wait, because a call that is attempted again starts with it. */
SYSCALL(sendmmsg, int fd, struct mmsghdr *messages, unsigned count, int flags) {
  for (unsigned i = 0; i < count; i++, flags |= MSG_DONTWAIT, current->wait.bytesDone = 0) {
    long result = sys_sendmsg(fd, &messages[i].msg_hdr, flags);
    if (result < 0) return i > 0 ? i : result;
    messages[i].msg_len = result;
  }
  return count;
}

SYSCALL(recvmmsg, int fd, struct mmsghdr *messages, unsigned count, int flags) {
  for (unsigned i = 0; i < count; i++, flags |= MSG_DONTWAIT, current->wait.bytesDone = 0) {
    long result = sys_recvmsg(fd, &messages[i].msg_hdr, flags);
    if (result < 0) return i > 0 ? i : result;
    messages[i].msg_len = result;
  }
  return count;
}
