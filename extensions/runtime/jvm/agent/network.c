/* Buffers each socket's state and data until Java reads them. The Java side is in ../java. */
#include <stdlib.h>
#include <string.h>

#include "machine.h"

enum { CONNECTED = 1, ENDED = 2, FAILED = 4, READABLE = 8, SILENT = 16 };

typedef struct Socket {
  int state;
  uint8_t *data;
  size_t from, to, room;
  int selector;               /* the selector watching it; 0 for any */
  int *waiting, first, count; /* a listener's pending connections */
  char peer[64];              /* address and port */
} Socket;

/* Sockets opened by this machine have odd numbers, and accepted ones have even numbers. */
static Socket **sockets;
static int64_t room;
static int opened;

static Socket *socketOf(int64_t number) {
  if (number >= room) {
    int64_t more = (number + 64) * 2;
    sockets = realloc(sockets, (size_t)more * sizeof *sockets);
    memset(sockets + room, 0, (size_t)(more - room) * sizeof *sockets);
    room = more;
  }
  if (sockets[number] == NULL) sockets[number] = calloc(1, sizeof(Socket));
  return sockets[number];
}

void forgetSockets(void) { sockets = NULL, room = 0, opened = 0; }

static void receive(Socket *s, uint32_t length) {
  if (s->from == s->to) s->from = s->to = 0;
  if (s->to + length > s->room) s->data = realloc(s->data, s->room = (s->to + length) * 2);
  take(s->data + s->to, length);
  s->to += length;
}

/* The message body is the listener's number (8 bytes), followed by the peer's address. */
static Socket *accept(Socket *s, int64_t number, uint32_t length) {
  int64_t listener;
  take(&listener, 8), length -= 8;
  if (length >= sizeof s->peer) die("an address is too long");
  take(s->peer, length), s->peer[length] = 0, s->state = CONNECTED;
  Socket *l = socketOf(listener);
  l->waiting = realloc(l->waiting, (size_t)(l->count + 1) * sizeof(int));
  l->waiting[l->count++] = (int)number;
  return l;
}

void receiveSocketMessage(char kind, int64_t number, uint32_t length) {
  Socket *s = socketOf(number);
  if (kind == 'O') s->state |= CONNECTED;
  else if (kind == 'H') s->state |= SILENT;
  else if (kind == 'Z') s->state |= ENDED;
  else if (kind == 'B') s->state |= FAILED;
  else if (kind == 'R') receive(s, length);
  else if (kind == 'A') s = accept(s, number, length);
  else die("unknown message from the simulator");
  wakeNetwork(s->selector);
}

/* The stream that reports which code has run. That code may never let its turn end. */
enum { PROBES = 9 };

static void sayBytes(JNIEnv *env, char kind, int64_t number, jbyteArray from, jint length) {
  jbyte *bytes = (*env)->GetByteArrayElements(env, from, NULL);
  pthread_mutex_lock(&lock);
  if (kind == 'P' && number == PROBES) sendMessageNow(kind, number, bytes, (uint32_t)length);
  else sendMessage(kind, number, bytes, (uint32_t)length);
  pthread_mutex_unlock(&lock);
  (*env)->ReleaseByteArrayElements(env, from, bytes, JNI_ABORT);
}

static jint openSocket(JNIEnv *env, char kind, jbyteArray address) {
  int number = 2 * opened++ + 1;
  sayBytes(env, kind, number, address, (*env)->GetArrayLength(env, address));
  return number;
}

/* "host port" */
JNIEXPORT jint JNICALL Java_kafkatrial_Machine_connect(JNIEnv *env, jclass class, jbyteArray address) {
  return openSocket(env, 'C', address);
}

JNIEXPORT jint JNICALL Java_kafkatrial_Machine_listen(JNIEnv *env, jclass class, jbyteArray address) {
  return openSocket(env, 'L', address);
}

JNIEXPORT jint JNICALL Java_kafkatrial_Machine_state(JNIEnv *env, jclass class, jint number) {
  Socket *s = socketOf(number);
  return s->state | (s->from < s->to ? READABLE : 0);
}

JNIEXPORT jint JNICALL Java_kafkatrial_Machine_read(JNIEnv *env, jclass class, jint number, jbyteArray into, jint at,
                                                    jint most) {
  Socket *s = socketOf(number);
  size_t length = s->to - s->from;
  if (length > (size_t)most) length = (size_t)most;
  (*env)->SetByteArrayRegion(env, into, at, (jsize)length, (jbyte *)s->data + s->from);
  s->from += length;
  return (jint)length;
}

JNIEXPORT jint JNICALL Java_kafkatrial_Machine_available(JNIEnv *env, jclass class, jint number) {
  Socket *s = socketOf(number);
  return (jint)(s->to - s->from);
}

JNIEXPORT void JNICALL Java_kafkatrial_Machine_write(JNIEnv *env, jclass class, jint number, jbyteArray from, jint length) {
  sayBytes(env, 'W', number, from, length);
}

/* Half-closes the socket. */
JNIEXPORT void JNICALL Java_kafkatrial_Machine_finish(JNIEnv *env, jclass class, jint number) {
  pthread_mutex_lock(&lock);
  sendMessage('H', number, NULL, 0);
  pthread_mutex_unlock(&lock);
}

JNIEXPORT void JNICALL Java_kafkatrial_Machine_close(JNIEnv *env, jclass class, jint number) {
  Socket *s = socketOf(number);
  pthread_mutex_lock(&lock);
  sendMessage('X', number, NULL, 0);
  free(s->data), free(s->waiting);
  int selector = s->selector;
  memset(s, 0, sizeof *s);
  s->state = ENDED;
  wakeNetwork(selector); /* so that waiting threads see the close */
  pthread_mutex_unlock(&lock);
}

/* Returns 0 if no connection is pending. */
JNIEXPORT jint JNICALL Java_kafkatrial_Machine_accept(JNIEnv *env, jclass class, jint listener) {
  Socket *l = socketOf(listener);
  return l->first < l->count ? l->waiting[l->first++] : 0;
}

JNIEXPORT jboolean JNICALL Java_kafkatrial_Machine_isAcceptable(JNIEnv *env, jclass class, jint listener) {
  Socket *l = socketOf(listener);
  return l->first < l->count;
}

JNIEXPORT jstring JNICALL Java_kafkatrial_Machine_peer(JNIEnv *env, jclass class, jint number) {
  return (*env)->NewStringUTF(env, socketOf(number)->peer);
}

JNIEXPORT void JNICALL Java_kafkatrial_Machine_watch(JNIEnv *env, jclass class, jint number, jint selector) {
  socketOf(number)->selector = selector;
}

JNIEXPORT void JNICALL Java_kafkatrial_Machine_print(JNIEnv *env, jclass class, jint stream, jbyteArray text) {
  sayBytes(env, 'P', stream, text, (*env)->GetArrayLength(env, text));
}
