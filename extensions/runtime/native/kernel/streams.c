/* Moves bytes through sockets and pipes. A writer waits while the reader's queue is full. */
#include "paths.h"
#include "sockets.h"

enum { PIPE_CAPACITY = 1 << 16, UNIX_CAPACITY = 212992, MAX_DATAGRAM = 65507 };

Socket *sockets;

static int isPipe(const Socket *socket) { return socket->family == AF_UNSPEC; }
static int isTcp(const Socket *socket) { return socket->family == AF_INET && socket->kind == SOCK_STREAM; }
static size_t capacityOf(const Socket *socket) {
  return isPipe(socket) ? PIPE_CAPACITY : isTcp(socket) ? WINDOW : UNIX_CAPACITY;
}

static size_t roomFor(const Socket *sender) {
  size_t used = sender->peer ? sender->peer->unread : sender->undelivered;
  return capacityOf(sender) - MIN(used, capacityOf(sender));
}

int closesAbruptly(const Socket *socket) { return socket->first || (isTcp(socket) && lingersZero(socket)); }
static size_t lowWaterOf(const Socket *socket) { return MIN(numberOption(socket, SOL_SOCKET, SO_RCVLOWAT), WINDOW / 2); }

Socket *newSocket(int family, int kind, int flags) {
  Socket *socket = newFile(family == AF_UNSPEC ? &pipeType : &socketType, sizeof *socket, flags);
  socket->family = family;
  socket->kind = kind;
  socket->local = family == AF_INET ? inetAddress(INADDR_ANY, 0) : (Address){sizeof(sa_family_t), {family}};
  socket->creator = current ? self->id : 0;
  APPEND(sockets, socket);
  return socket;
}

void connectPair(Socket *first, Socket *second) {
  first->peer = second;
  second->peer = first;
  first->phase = second->phase = CONNECTED;
  first->remote = second->local;
  second->remote = first->local;
  first->peersCreator = second->creator;
  second->peersCreator = first->creator;
}

long installPair(Socket *first, Socket *second, int flags, int fds[2]) {
  connectPair(first, second);
  long one = install(&first->file, flags), other = install(&second->file, flags);
  if (other < 0) return sys_close(one), other;
  fds[0] = one;
  fds[1] = other;
  return 0;
}

SYSCALL(pipe2, int fds[2], int flags) {
  if (flags & ~(O_CLOEXEC | O_NONBLOCK)) return -EINVAL;
  Socket *reader = newSocket(AF_UNSPEC, SOCK_STREAM, O_RDONLY | flags);
  return installPair(reader, newSocket(AF_UNSPEC, SOCK_STREAM, O_WRONLY | flags), flags, fds);
}

Packet *addPacket(Socket *receiver, size_t length) {
  Packet *packet = allocate(sizeof *packet + length);
  packet->length = length;
  *(receiver->first ? &receiver->last->next : &receiver->first) = packet;
  receiver->last = packet;
  receiver->unread += length;
  if (receiver->unread >= WINDOW && receiver->unread - length < WINDOW) reportFull(receiver, 1);
  changed(&receiver->file, POLLIN | POLLRDNORM);
  return packet;
}

void dropRights(Queue *rights) {
  for (; queued(rights) > 0; rights->from += sizeof(File *)) drop(*(File **)front(rights));
  release(rights->bytes);
  *rights = (Queue){0};
}

static void removePacket(Socket *socket) {
  Packet *packet = socket->first;
  socket->first = packet->next;
  dropRights(&packet->rights);
  release(packet);
}

void endInput(Socket *socket) {
  socket->inputEnded = 1;
  changed(&socket->file, POLLIN | POLLRDHUP | POLLHUP);
}

long takeError(Socket *socket) {
  int error = socket->error;
  socket->error = 0;
  return -error;
}

static void markRead(Socket *socket, size_t length) {
  size_t before = socket->unread;
  socket->unread -= length;
  if (before >= WINDOW && socket->unread < WINDOW) reportFull(socket, 0);
  if (socket->peer && before > capacityOf(socket) / 2) changed(&socket->peer->file, POLLOUT | POLLWRNORM);
  current->idlePolls = 0;
}

static void takeRights(Transfer *transfer, Packet *packet) {
  if (transfer->flags & MSG_PEEK) return;
  transfer->rights = packet->rights;
  packet->rights = (Queue){0};
}

static long takeDatagram(Socket *socket, Transfer *transfer) {
  Packet *packet = socket->first;
  size_t whole = packet->length, length = MIN(whole, transfer->buffers.length);
  copyToBuffers(transfer->buffers, 0, packet->bytes, length);
  transfer->address = packet->sender;
  transfer->isTruncated = length < whole;
  takeRights(transfer, packet);
  if (!(transfer->flags & MSG_PEEK)) markRead(socket, whole), removePacket(socket);
  return transfer->flags & MSG_TRUNC ? whole : length;
}

/* Continues after the `done` bytes of earlier attempts. A read ends with the bytes that files were sent with. */
static size_t takeBytes(Socket *socket, Transfer *transfer, size_t done) {
  int keeps = transfer->flags & MSG_PEEK;
  for (Packet *packet = socket->first, *next; packet && done < transfer->buffers.length; packet = next) {
    size_t length = MIN(packet->length - packet->taken, transfer->buffers.length - done);
    int hasRights = queued(&packet->rights) > 0;
    copyToBuffers(transfer->buffers, done, packet->bytes + packet->taken, length);
    done += length;
    next = hasRights ? NULL : packet->next;
    if (hasRights) takeRights(transfer, packet);
    if (keeps) continue;
    markRead(socket, length);
    if ((packet->taken += length) == packet->length) removePacket(socket);
  }
  return done;
}

/* Waits, unless the call may not. Bytes that have been moved already are then its result. */
static long awaitTransfer(Socket *socket, const Transfer *transfer, int timeoutName, size_t done) {
  long result = transfer->flags & MSG_DONTWAIT ? -EAGAIN : awaitFile(&socket->file, timeoutOption(socket, timeoutName));
  if (transfer->flags & MSG_DONTWAIT) chargeIdlePoll();
  current->wait.bytesDone = done;
  return done > 0 && (result == -EAGAIN || interruption()) ? (long)done : result;
}

long receive(Socket *socket, Transfer *transfer) {
  size_t done = current->wait.bytesDone;
  if (transfer->flags & MSG_OOB) return -EINVAL;
  if (transfer->flags & MSG_ERRQUEUE) return -EAGAIN;
  if (socket->first && socket->kind != SOCK_STREAM) return takeDatagram(socket, transfer);
  if (socket->first) {
    done = takeBytes(socket, transfer, done);
    int wantsMore = (transfer->flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL && queued(&transfer->rights) == 0;
    wantsMore |= done < lowWaterOf(socket) && !(transfer->flags & MSG_PEEK);
    if (!wantsMore || done == transfer->buffers.length) return done;
  }
  /* EPIPE is from a reset that came after the end of the input, which a reader sees instead. */
  if (socket->error && socket->error != EPIPE && done == 0) return takeError(socket);
  if (socket->inputEnded) return done;
  if (socket->kind != SOCK_DGRAM && (socket->phase == UNCONNECTED || socket->phase == LISTENING)) {
    return socket->family == AF_UNIX ? -EINVAL : -ENOTCONN;
  }
  return transfer->buffers.length == 0 && socket->kind == SOCK_STREAM
           ? 0
           : awaitTransfer(socket, transfer, SO_RCVTIMEO, done);
}

static void deliver(Socket *sender, Socket *receiver, Transfer *transfer, size_t skipped, size_t length) {
  Packet *packet = addPacket(receiver, length);
  copyFromBuffers(packet->bytes, transfer->buffers, skipped, length);
  packet->sender = sender->local;
  if (sender->family == AF_INET && sender->local.inet.sin_addr.s_addr == INADDR_ANY) {
    packet->sender.inet.sin_addr = transfer->address.inet.sin_addr;
  }
  if (skipped > 0) return;
  packet->rights = transfer->rights;
  transfer->rights = (Queue){0};
}

/* Datagrams to other machines are lost, which suits the clients that send metrics. */
static long sendDatagram(Socket *socket, Transfer *transfer) {
  size_t length = transfer->buffers.length;
  if (socket->family == AF_NETLINK) return answerNetlink(socket, transfer->buffers), length;
  Socket *receiver = transfer->address.length == 0 ? socket->peer : NULL;
  if (transfer->address.length == 0 && socket->phase != CONNECTED)
    return socket->family == AF_INET ? -EDESTADDRREQ : -ENOTCONN;
  if (transfer->address.length == 0) transfer->address = socket->remote;
  if (length > (socket->family == AF_INET ? MAX_DATAGRAM : UNIX_CAPACITY)) return -EMSGSIZE;
  if (socket->isPeerGone) return -ECONNREFUSED;
  if (socket->error) return takeError(socket);
  assignPort(socket);
  if (isNameServer(&transfer->address)) return answerQuery(socket, &transfer->address, transfer->buffers), length;
  if (receiver == NULL) TRY(findReceiver(&receiver, SOCK_DGRAM, &transfer->address));
  if (receiver && receiver->unread < UNIX_CAPACITY) deliver(socket, receiver, transfer, 0, length);
  else if (socket->family == AF_UNIX) {
    if (receiver == NULL) return -ECONNREFUSED;
    if (receiver != socket->peer) unsupported("filled the queue of a named datagram socket, which is not supported");
    return awaitTransfer(socket, transfer, SO_SNDTIMEO, 0);
  } else if (!isOwnAddress(transfer->address.inet.sin_addr.s_addr)) lacking("UDP between machines", 0);
  else if (receiver == NULL && socket->phase == CONNECTED) socket->error = ECONNREFUSED, changed(&socket->file, POLLERR);
  return length;
}

static void sendRemote(Socket *socket, Buffers from, size_t skipped, size_t length) {
  static Queue bytes;
  bytes.from = bytes.to;
  copyFromBuffers(extend(&bytes, length), from, skipped, length);
  sendMessage('W', socket->id, front(&bytes), length);
  socket->undelivered += length;
}

static long breakPipe(const Transfer *transfer) {
  if (!(transfer->flags & MSG_NOSIGNAL)) signalThread(current, SIGPIPE, (Cause){SI_USER, self->id, 0});
  return -EPIPE;
}

long transmit(Socket *socket, Transfer *transfer) {
  size_t done = current->wait.bytesDone, total = transfer->buffers.length;
  if (transfer->flags & (MSG_OOB | MSG_FASTOPEN)) unsupported("sent urgent or Fast Open data, which is not supported");
  mayPreempt();
  if (socket->kind == SOCK_DGRAM) return sendDatagram(socket, transfer);
  if (total == 0 && isPipe(socket)) return 0;
  if (socket->error || socket->outputEnded) {
    if (done > 0) return done;
    long error = takeError(socket);
    return error && error != -EPIPE ? error : breakPipe(transfer);
  }
  if (socket->phase == CONNECTING) return awaitTransfer(socket, transfer, SO_SNDTIMEO, 0);
  if (socket->phase != CONNECTED) return isTcp(socket) ? breakPipe(transfer) : -ENOTCONN;
  if (socket->isPeerGone) {
    /* TCP learns that the peer has closed from the reset that follows this write. */
    breakConnection(socket, EPIPE);
    return done > 0 ? done : total;
  }
  int isAtomic = socket->kind == SOCK_SEQPACKET || (isPipe(socket) && total <= PIPE_BUF);
  if (isAtomic && total > capacityOf(socket)) return -EMSGSIZE;
  size_t length = isAtomic && roomFor(socket) < total ? 0 : MIN(total - done, roomFor(socket));
  if (length > 0 && socket->peer) deliver(socket, socket->peer, transfer, done, length);
  else if (length > 0) sendRemote(socket, transfer->buffers, done, length);
  return done + length == total ? (long)total : awaitTransfer(socket, transfer, SO_SNDTIMEO, done + length);
}

static long readSocket(File *file, Buffers into) {
  Transfer transfer = {.buffers = into};
  long result = into.length == 0 ? 0 : receive((Socket *)file, &transfer);
  dropRights(&transfer.rights);
  return result;
}

static long writeSocket(File *file, Buffers from) { return transmit((Socket *)file, &(Transfer){.buffers = from}); }

static int pipeEvents(File *file) {
  const Socket *end = (Socket *)file;
  if ((file->flags & O_ACCMODE) == O_RDONLY) return (end->first ? POLLIN : 0) | (end->peer ? 0 : POLLHUP);
  return (roomFor(end) >= PIPE_BUF ? POLLOUT : 0) | (end->peer ? 0 : POLLERR);
}

static int socketEvents(File *file) {
  const Socket *socket = (Socket *)file;
  if (socket->phase == LISTENING) return queued(&socket->backlog) > 0 ? POLLIN : 0;
  if (socket->phase == CONNECTING) return 0;
  int isWritable = socket->outputEnded || socket->isPeerGone || roomFor(socket) >= capacityOf(socket) / 4;
  int isClosed =
    (socket->inputEnded && socket->outputEnded) || (socket->phase == UNCONNECTED && socket->kind != SOCK_DGRAM);
  int isReadable = isTcp(socket) ? socket->first && socket->unread >= lowWaterOf(socket) : socket->first != NULL;
  return (isReadable ? POLLIN : 0) | (socket->inputEnded ? POLLIN | POLLRDHUP : 0) | (isWritable ? POLLOUT : 0) |
         (socket->error ? POLLERR : 0) | (isClosed ? POLLHUP : 0);
}

static void abandonPeer(Socket *socket) {
  Socket *peer = socket->peer;
  peer->peer = NULL;
  peer->isPeerGone = 1;
  if (socket->kind == SOCK_DGRAM) return;
  if (closesAbruptly(socket) && !isPipe(socket)) peer->error = ECONNRESET;
  peer->outputEnded |= !isTcp(socket) || peer->error;
  if (isTcp(socket) && peer->error) peer->phase = UNCONNECTED;
  endInput(peer);
}

static void closeSocket(File *file) {
  Socket *socket = (Socket *)file;
  REMOVE(sockets, socket);
  if (socket->peer) abandonPeer(socket);
  if (socket->id) closeRemote(socket);
  while (socket->first) removePacket(socket);
  clearBacklog(socket);
  freeOptions(socket);
}

const FileType pipeType = {S_IFIFO, readSocket, writeSocket, pipeEvents, closeSocket};
const FileType socketType = {S_IFSOCK, readSocket, writeSocket, socketEvents, closeSocket};
