/*
 * Lets the simulator control file I/O: sync latency, full or failing disks, and crashes at a later
 * write, deletion or truncation. Writes reach the file immediately, as with a page cache.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "machine.h"

static jfieldID fdField, streamField, randomAccessField;
static int64_t tickets;

/* The value of the `sync` option for a disk on which memory-mapped files can lose data too. */
enum { SYNCS_WITH_MAPPINGS = 2 };

/* The disk state that the simulator last sent. */
static int full, failing;
static DiskStep crashStep;
static int64_t stepsLeft;  /* before the crash point; 0 for none */
static char *failingBelow; /* absolute paths, one per line; NULL for none */

void receiveDiskState(int64_t steps, uint32_t length) {
  char *message = malloc(length + 1), *state = message;
  take(message, length), message[length] = 0;
  stepsLeft = steps;
  crashStep = *state == DELETE_STEP || *state == TRUNCATE_STEP ? (DiskStep)*state++ : WRITE_STEP;
  full = state[0] == 'f', failing = state[0] == 'e';
  free(failingBelow);
  failingBelow = strlen(state) > 1 ? strdup(state + 1) : NULL;
  free(message);
}

void countDiskStep(JNIEnv *env, DiskStep step) {
  if (!begun || step != crashStep || stepsLeft == 0 || --stepsLeft > 0) return;
  pthread_mutex_lock(&lock);
  observeTurn(env);
  sendMessage('N', 0, NULL, 0);
  flushPipe();
  for (;;) pause(); /* until it is killed */
}

void receiveSyncResult(int64_t ticket, uint32_t length) {
  char skipped;
  while (length-- > 0) take(&skipped, 1);
  for (Thread *t = threads; t; t = t->next)
    if (t->state == SYNCING && t->ticket == ticket) enqueue(t);
}

static void throwIoError(JNIEnv *env, const char *why) {
  (*env)->ThrowNew(env, (*env)->FindClass(env, "java/io/IOException"), why);
}

int64_t takeTicket(void) { return self->ticket = ++tickets; }

int pathOfDescriptor(int fd, char into[PATH_MAX]) {
  char link[40];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, into, PATH_MAX - 1);
  if (length < 0) return 0;
  into[length] = 0;
  return 1;
}

static int isBelowFailing(int fd) {
  char path[PATH_MAX];
  if (!pathOfDescriptor(fd, path)) return 0;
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
  awaitFile(env, fd);
  countDiskStep(env, WRITE_STEP);
  if (full) throwIoError(env, "No space left on device");
  else if (failing || (failingBelow && isBelowFailing(fd))) throwIoError(env, "Input/output error");
  else return 1;
  return 0;
}

/*
 * Reports a sync of the file at `path` and blocks until it completes. The simulator identifies files
 * by inode, so a hard link keeps a deleted file's inode from being reused.
 */
static void syncPath(JNIEnv *env, const char *path) {
  struct stat file;
  if (!isOwn() || stat(path, &file) != 0) return;
  int isFile = S_ISREG(file.st_mode);
  char link[40];
  snprintf(link, sizeof link, INODES "/%llu", (unsigned long long)file.st_ino);
  if (isFile) linkat(AT_FDCWD, path, AT_FDCWD, link, AT_SYMLINK_FOLLOW);
  pthread_mutex_lock(&lock);
  int64_t message[] = {isFile ? file.st_size : 0, takeTicket()};
  sendMessage('F', (int64_t)file.st_ino, message, sizeof message);
  block(env, self, SYNCING, -1);
  pthread_mutex_unlock(&lock);
}

static void syncDescriptor(JNIEnv *env, int fd) {
  awaitFile(env, fd);
  char path[40];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  syncPath(env, path);
}

/* A file that was opened with SYNC, DSYNC, "rws" or "rwd" is synced by every write. */
static void afterWrite(JNIEnv *env, int fd) {
  markWritten(fd);
  if (begun && fcntl(fd, F_GETFL) & O_DSYNC) syncDescriptor(env, fd);
}

/* Converts the result of a write as the JDK's own code does. */
static jlong written(JNIEnv *env, int fd, ssize_t n) {
  enum { UNAVAILABLE = -2, INTERRUPTED = -3, THROWN = -5 };
  if (n > 0) afterWrite(env, fd);
  if (n >= 0) return n;
  if (errno == EAGAIN) return UNAVAILABLE;
  if (errno == EINTR) return INTERRUPTED;
  throwIoError(env, strerror(errno));
  return THROWN;
}

int fdOf(JNIEnv *env, jobject descriptor) { return (*env)->GetIntField(env, descriptor, fdField); }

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

static void writeAll(JNIEnv *env, jobject descriptor, const jbyte *from, jint length) {
  int fd = fdOf(env, descriptor);
  if (fd < 0) { throwIoError(env, "Stream Closed"); return; }
  if (length == 0 || !mayWrite(env, fd)) return;
  for (jint done = 0; done < length;) {
    ssize_t n = write(fd, from + done, (size_t)(length - done));
    if (n > 0) done += (jint)n;
    else if (n < 0 && errno != EINTR) { throwIoError(env, strerror(errno)); return; }
  }
  afterWrite(env, fd);
}

static void writeArray(JNIEnv *env, jobject descriptor, jbyteArray bytes, jint at, jint length) {
  if (bytes == NULL) {
    (*env)->ThrowNew(env, (*env)->FindClass(env, "java/lang/NullPointerException"), NULL);
    return;
  }
  if (at < 0 || length < 0 || length > (*env)->GetArrayLength(env, bytes) - at) {
    (*env)->ThrowNew(env, (*env)->FindClass(env, "java/lang/IndexOutOfBoundsException"), NULL);
    return;
  }
  jbyte *from = malloc((size_t)length + 1);
  if (from == NULL) die("out of memory for a write");
  (*env)->GetByteArrayRegion(env, bytes, at, length, from);
  writeAll(env, descriptor, from, length);
  free(from);
}

static void writeStream(JNIEnv *env, jobject stream, jbyteArray bytes, jint at, jint length, jboolean append) {
  writeArray(env, (*env)->GetObjectField(env, stream, streamField), bytes, at, length);
}

static void writeRandomAccess(JNIEnv *env, jobject file, jbyteArray bytes, jint at, jint length) {
  writeArray(env, (*env)->GetObjectField(env, file, randomAccessField), bytes, at, length);
}

static void writeRandomAccessByte(JNIEnv *env, jobject file, jint value) {
  writeAll(env, (*env)->GetObjectField(env, file, randomAccessField), &(jbyte){(jbyte)value}, 1);
}

static jint force(JNIEnv *env, jclass class, jobject descriptor, jboolean metadata) {
  syncDescriptor(env, fdOf(env, descriptor));
  return 0;
}

static void sync_(JNIEnv *env, jobject descriptor) { force(env, NULL, descriptor, 1); }

/* A mapping outlives its descriptor, so the file is looked up by address. */
static void forceMapped(JNIEnv *env, jclass class, jobject descriptor, jlong address, jlong length) {
  if (options.syncs != SYNCS_WITH_MAPPINGS) return;
  FILE *mappings = fopen("/proc/self/maps", "re");
  if (mappings == NULL) die("cannot read /proc/self/maps");
  char line[4400];
  int path = 0;
  while (path == 0 && fgets(line, sizeof line, mappings)) {
    long long from, to;
    sscanf(line, "%llx-%llx %*s %*s %*s %*s %n", (unsigned long long *)&from, (unsigned long long *)&to, &path);
    if (address < from || address >= to) path = 0;
  }
  fclose(mappings);
  line[strcspn(line, "\n")] = 0;
  if (path > 0) syncPath(env, line + path);
}

void registerDisk(JNIEnv *env) {
  if (!options.syncs) return;
  registerDirectories(env);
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
  const char *file = "java/io/RandomAccessFile";
  randomAccessField = (*env)->GetFieldID(env, (*env)->FindClass(env, file), "fd", "Ljava/io/FileDescriptor;");
  const char *writeBytes = hasMethod(env, file, "writeBytes0", "([BII)V", 0) ? "writeBytes0" : "writeBytes";
  replace(env, file, writeBytes, "([BII)V", writeRandomAccess);
  replace(env, file, "write0", "(I)V", writeRandomAccessByte);
  replace(env, descriptor, hasMethod(env, descriptor, "sync0", "()V", 0) ? "sync0" : "sync", "()V", sync_);
  replace(env, "java/nio/MappedMemoryUtils", "force0", "(Ljava/io/FileDescriptor;JJ)V", forceMapped);
}
