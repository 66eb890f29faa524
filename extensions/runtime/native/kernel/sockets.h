/* Sockets and pipes. Those between a machine's own processes exist only in the kernel. */
#pragma once
#include "files.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

typedef struct {
  socklen_t length;
  union {
    sa_family_t family;
    struct sockaddr_in inet;
    struct sockaddr_un path;
  };
} Address;

/* The bytes of one write, and the files that were sent with them. */
typedef struct Packet {
  struct Packet *next;
  Address sender;
  Queue rights;
  size_t length, taken;
  char bytes[];
} Packet;

typedef enum { UNCONNECTED, CONNECTING, CONNECTED, LISTENING } Phase;

/* A socket, or one end of a pipe. */
typedef struct Socket {
  File file;
  struct Socket *next;
  /* The family of a pipe is AF_UNSPEC. */
  int family, kind;
  Phase phase;
  Address local, remote;
  int isBound;
  /* The inode that a Unix socket is bound to. */
  uint64_t node;
  /* The other end if it is on this machine, or else the connection's ID in the simulator. */
  struct Socket *peer;
  int64_t id;
  int creator, peersCreator;

  Packet *first, *last;
  /* Bytes that have arrived, and bytes that the simulator has not yet delivered to the peer. */
  size_t unread, undelivered;
  int inputEnded, outputEnded, isPeerGone, error;
  /* True while a blocking connect has not reported its outcome. */
  int isConnectPending;
  /* The connections that a listener has not accepted yet. */
  Queue backlog;
  size_t backlogLimit;
  /* The listener on this machine whose backlog is too full for this connection. */
  struct Socket *awaited;
  struct Option *options;
} Socket;

extern const FileType socketType, pipeType;
extern Socket *sockets;

/* A read or a write, with what only sockets have. */
typedef struct {
  Buffers buffers;
  int flags;
  Address address;
  /* The files that are passed along. The queue holds a reference to each. */
  Queue rights;
  int isTruncated;
} Transfer;

/* ---- streams.c ---- */

Socket *newSocket(int family, int kind, int flags);
void connectPair(Socket *first, Socket *second);
/* Installs both, or neither. */
long installPair(Socket *first, Socket *second, int flags, int fds[2]);
/* Returns a packet at the end of the receiver's queue, for the caller to fill. */
Packet *addPacket(Socket *receiver, size_t length);
void endInput(Socket *socket);
/* Fails a connection, or the attempt to open one. */
void breakConnection(Socket *socket, int error);
/* True if closing it sends a reset. */
int closesAbruptly(const Socket *socket);
long takeError(Socket *socket);
void dropRights(Queue *rights);
long receive(Socket *socket, Transfer *transfer);
long transmit(Socket *socket, Transfer *transfer);

/* ---- socket-calls.c, addresses.c, socket-options.c ---- */

long findSocket(Socket **socket, int fd);
/* Drops the connections that it has not accepted, and refuses those that wait for it. */
void clearBacklog(Socket *listener);

Address inetAddress(uint32_t host, uint16_t port);
int isLoopback(uint32_t host);
int isOwnAddress(uint32_t host);
/* Reads a dotted address, and the character after it. */
uint32_t takeAddress(const char **text);
long readAddress(Address *address, const Socket *socket, const void *bytes, socklen_t length);
void writeAddress(const Address *address, void *into, socklen_t *length);
long bindSocket(Socket *socket, const Address *address);
/* Gives an unbound Internet socket a port. */
void assignPort(Socket *socket);
/* Finds the socket of this machine that takes connections or datagrams for an address. It may be NULL. */
long findReceiver(Socket **receiver, int kind, const Address *address);

/* Returns the default for an option that was never set. */
int numberOption(const Socket *socket, int level, int name);
int lingersZero(const Socket *socket);
int64_t timeoutOption(const Socket *socket, int name);
void copyOptions(Socket *to, const Socket *from);
void freeOptions(Socket *socket);

/* ---- network.c, names.c, interfaces.c ---- */

/* The most that a TCP connection buffers in each direction and on each side. machine-network.ts has the same. */
enum { WINDOW = 1 << 20 };

void connectRemote(Socket *socket);
void listenRemote(Socket *listener);
void closeRemote(Socket *socket);
/* Passes the socket's keepalive and user timeout to the simulator. */
void reportTimeouts(const Socket *socket);
/* Reports to the simulator whether the socket's queue is full. */
void reportFull(Socket *socket, int isFull);
void handleNetworkInput(char kind, int64_t id, const char *body, uint32_t length);
/* Returns the listener's end of a new connection. */
Socket *admit(Socket *listener, Address local, Address remote);

/* Returns the host name that was resolved to this address, or NULL. */
const char *nameOfAddress(uint32_t host);
int isNameServer(const Address *address);
void answerQuery(Socket *socket, const Address *server, Buffers query);

Address netlinkAddress(int port);
void answerNetlink(Socket *socket, Buffers request);
