/*
 * Lets the simulator control file I/O: sync latency, full or failing disks, and crashes at a later
 * write. Writes reach the file immediately, as with a page cache.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "machine.h"

static jfieldID fdField, streamField;
static int64_t tickets;

/* The disk state that the simulator last sent. */
static int full, failing;
static int64_t writesLeft; /* before the crash point; 0 for none */
static char *failingBelow; /* absolute paths, one per line; NULL for none */

void hearOfDisk(int64_t writes, uint32_t length) {
  char *state = malloc(length + 1);
  take(state, length), state[length] = 0;
  writesLeft = writes;
  full = state[0] == 'f', failing = state[0] == 'e';
  free(failingBelow);
  failingBelow = length > 1 ? strdup(state + 1) : NULL;
  free(state);
}

void hearOfSync(int64_t ticket, uint32_t length) {
  char skipped;
  while (length-- > 0) take(&skipped, 1);
  for (Thread *t = threads; t; t = t->next)
    if (t->state == SYNCING && t->ticket == ticket) enqueue(t);
}

static void refuse(JNIEnv *env, const char *why) {
  (*env)->ThrowNew(env, (*env)->FindClass(env, "java/io/IOException"), why);
}

static int isBelowFailing(int fd) {
  char link[40], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) return 0;
  path[length] = 0;
  for (char *line = failingBelow; line && *line;) {
    size_t size = strcspn(line, "\n");
    if (!strncmp(line, path, size)) return 1;
    line += size + (line[size] != 0);
  }
  return 0;
}

/* Returns 0 with a pending Java exception if the write is rejected. */
static int mayWrite(JNIEnv *env, int fd) {
  if (!isOwn() || !begun) return 1;
  if (writesLeft > 0 && --writesLeft == 0) {
    pthread_mutex_lock(&lock);
    say('N', 0, NULL, 0);
    flushPipe();
    for (;;) pause(); /* until it is killed */
  }
  if (full) refuse(env, "No space left on device");
  else if (failing || (failingBelow && isBelowFailing(fd))) refuse(env, "Input/output error");
  else return 1;
  return 0;
}

/* Converts the result of a write as the JDK's own code does. */
static jlong written(JNIEnv *env, int fd, ssize_t n) {
  enum { UNAVAILABLE = -2, INTERRUPTED = -3, THROWN = -5 };
  if (n > 0) markWritten(fd);
  if (n >= 0) return n;
  if (errno == EAGAIN) return UNAVAILABLE;
  if (errno == EINTR) return INTERRUPTED;
  refuse(env, strerror(errno));
  return THROWN;
}

static int fdOf(JNIEnv *env, jobject descriptor) { return (*env)->GetIntField(env, descriptor, fdField); }

static jint writeOne(JNIEnv *env, jclass class, jobject descriptor, jlong from, jint length) {
  int fd = fdOf(env, descriptor);
  return mayWrite(env, fd) ? (jint)written(env, fd, write(fd, (void *)from, (size_t)length)) : -5;
}

static jint writeAt(JNIEnv *env, jclass class, jobject descriptor, jlong from, jint length, jlong at) {
  int fd = fdOf(env, descriptor);
  return mayWrite(env, fd) ? (jint)written(env, fd, pwrite(fd, (void *)from, (size_t)length, at)) : -5;
}

static jlong writeMany(JNIEnv *env, jclass class, jobject descriptor, jlong vectors, jint count) {
  int fd = fdOf(env, descriptor);
  return mayWrite(env, fd) ? written(env, fd, writev(fd, (struct iovec *)vectors, count)) : -5;
}

static void writeStream(JNIEnv *env, jobject stream, jbyteArray bytes, jint at, jint length, jboolean append) {
  jobject descriptor = (*env)->GetObjectField(env, stream, streamField);
  int fd = fdOf(env, descriptor);
  if (fd < 0) { refuse(env, "Stream Closed"); return; }
  if (length <= 0 || !mayWrite(env, fd)) return;
  jbyte *from = malloc((size_t)length);
  (*env)->GetByteArrayRegion(env, bytes, at, length, from);
  for (jint done = 0; done < length && !(*env)->ExceptionCheck(env);) {
    ssize_t n = write(fd, from + done, (size_t)(length - done));
    if (n > 0) done += (jint)n;
    else if (n < 0 && errno != EINTR) refuse(env, strerror(errno));
  }
  markWritten(fd);
  free(from);
}

/*
 * The simulator identifies files by inode. A hard link keeps a deleted file's inode from being
 * reused.
 */
static void keepInode(int fd, ino_t inode) {
  char file[40], name[40];
  snprintf(file, sizeof file, "/proc/self/fd/%d", fd);
  snprintf(name, sizeof name, INODES "/%llu", (unsigned long long)inode);
  linkat(AT_FDCWD, file, AT_FDCWD, name, AT_SYMLINK_FOLLOW);
}

static jint force(JNIEnv *env, jclass class, jobject descriptor, jboolean metadata) {
  struct stat file;
  if (!isOwn() || fstat(fdOf(env, descriptor), &file) != 0) return 0;
  int isFile = S_ISREG(file.st_mode);
  if (isFile) keepInode(fdOf(env, descriptor), file.st_ino);
  pthread_mutex_lock(&lock);
  int64_t told[] = {isFile ? file.st_size : 0, ++tickets};
  self->ticket = tickets;
  say('F', (int64_t)file.st_ino, told, sizeof told);
  block(env, self, SYNCING, -1);
  pthread_mutex_unlock(&lock);
  return 0;
}

static void sync_(JNIEnv *env, jobject descriptor) { force(env, NULL, descriptor, 1); }

/* Syncing a memory-mapped file does nothing. */
static void forceMapped(JNIEnv *env, jclass class, jobject descriptor, jlong address, jlong length) {}

void registerDisk(JNIEnv *env) {
  if (!options.syncs) return;
  registerFolders(env);
  const char *descriptor = "java/io/FileDescriptor", *stream = "java/io/FileOutputStream";
  fdField = (*env)->GetFieldID(env, (*env)->FindClass(env, descriptor), "fd", "I");
  streamField = (*env)->GetFieldID(env, (*env)->FindClass(env, stream), "fd", "Ljava/io/FileDescriptor;");
  const char *newer = "sun/nio/ch/UnixFileDispatcherImpl", *older = "sun/nio/ch/FileDispatcherImpl";
  const char *dispatcher = hasMethod(env, newer, "force0", "(Ljava/io/FileDescriptor;Z)I", 1) ? newer : older;
  replace(env, dispatcher, "force0", "(Ljava/io/FileDescriptor;Z)I", force);
  replace(env, dispatcher, "write0", "(Ljava/io/FileDescriptor;JI)I", writeOne);
  replace(env, dispatcher, "pwrite0", "(Ljava/io/FileDescriptor;JIJ)I", writeAt);
  replace(env, dispatcher, "writev0", "(Ljava/io/FileDescriptor;JI)J", writeMany);
  replace(env, stream, "writeBytes", "([BIIZ)V", writeStream);
  replace(env, descriptor, hasMethod(env, descriptor, "sync0", "()V", 0) ? "sync0" : "sync", "()V", sync_);
  replace(env, "java/nio/MappedMemoryUtils", "force0", "(Ljava/io/FileDescriptor;JJ)V", forceMapped);
}
