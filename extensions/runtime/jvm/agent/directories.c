/* Makes directory order and file timestamps deterministic, since they vary between file systems. */
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "machine.h"

static jfieldID pathField;

static void pathOf(JNIEnv *env, jobject file, char into[PATH_MAX]) {
  jstring path = (*env)->GetObjectField(env, file, pathField);
  const char *text = (*env)->GetStringUTFChars(env, path, NULL);
  snprintf(into, PATH_MAX, "%s", *text ? text : ".");
  (*env)->ReleaseStringUTFChars(env, path, text);
}

/* ---- names ---- */

static int isNamed(const struct dirent *entry) { return strcmp(entry->d_name, ".") && strcmp(entry->d_name, ".."); }
static int byName(const struct dirent **a, const struct dirent **b) { return strcmp((*a)->d_name, (*b)->d_name); }

static void freeEntries(struct dirent **entries, int count) {
  while (count > 0) free(entries[--count]);
  free(entries);
}

static int byNameInArray(const void *a, const void *b) { return byName((const struct dirent **)a, (const struct dirent **)b); }

/* Returns the number of sorted entries, or -1. A redirected folder also has those of the host's folder. */
static int scan(int folder, struct dirent ***entries) {
  char link[40], path[PATH_MAX] = "";
  struct dirent **more;
  int count = scandirat(folder, ".", entries, isNamed, byName);
  snprintf(link, sizeof link, "/proc/self/fd/%d", folder);
  if (count < 0 || !options.redirects || readlink(link, path, sizeof path - 1) < 0 || !hostPathOf(path)) return count;
  int added = scandir(hostPathOf(path), &more, isNamed, NULL), total = count;
  if (added < 0) return count;
  *entries = realloc(*entries, sizeof *more * (size_t)(count + added + 1));
  for (int i = 0; i < added; i++) {
    if (bsearch(&more[i], *entries, (size_t)count, sizeof *more, byNameInArray)) free(more[i]);
    else (*entries)[total++] = more[i];
  }
  free(more);
  qsort(*entries, (size_t)total, sizeof *more, byNameInArray);
  return total;
}

/* File.list */
static jobjectArray list(JNIEnv *env, jobject this, jobject folder) {
  char path[PATH_MAX];
  struct dirent **entries;
  pathOf(env, folder, path);
  int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return NULL;
  int count = scan(fd, &entries);
  close(fd);
  if (count < 0) return NULL;
  jobjectArray names = (*env)->NewObjectArray(env, count, (*env)->FindClass(env, "java/lang/String"), NULL);
  for (int i = 0; i < count && names; i++) {
    jstring name = (*env)->NewStringUTF(env, entries[i]->d_name);
    (*env)->SetObjectArrayElement(env, names, i, name);
    (*env)->DeleteLocalRef(env, name);
  }
  freeEntries(entries, count);
  return names;
}

/* A DirectoryStream that is being read. */
typedef struct Listing {
  DIR *folder;
  struct dirent **entries;
  int count, at;
  struct Listing *next;
} Listing;

static Listing *listings;
static pthread_mutex_t listingsLock = PTHREAD_MUTEX_INITIALIZER;

static Listing **placeOf(DIR *folder) {
  Listing **place = &listings;
  while (*place && (*place)->folder != folder) place = &(*place)->next;
  return place;
}

static jbyteArray nextName(JNIEnv *env, jclass class, jlong folder) {
  pthread_mutex_lock(&listingsLock);
  Listing **place = placeOf((DIR *)folder), *listing = *place;
  if (listing == NULL) {
    listing = *place = calloc(1, sizeof *listing);
    listing->folder = (DIR *)folder;
    listing->count = scan(dirfd(listing->folder), &listing->entries);
  }
  pthread_mutex_unlock(&listingsLock);
  if (listing->at >= listing->count) return NULL;
  const char *name = listing->entries[listing->at++]->d_name;
  jbyteArray bytes = (*env)->NewByteArray(env, (jsize)strlen(name));
  if (bytes) (*env)->SetByteArrayRegion(env, bytes, 0, (jsize)strlen(name), (const jbyte *)name);
  return bytes;
}

static void closeListing(JNIEnv *env, jclass class, jlong folder) {
  pthread_mutex_lock(&listingsLock);
  Listing **place = placeOf((DIR *)folder), *listing = *place;
  if (listing) {
    *place = listing->next;
    freeEntries(listing->entries, listing->count);
    free(listing);
  }
  pthread_mutex_unlock(&listingsLock);
  closedir((DIR *)folder);
}

/* ---- times ---- */

/*
 * Virtual timestamps have this many nanoseconds past a whole millisecond, which distinguishes them
 * from real ones.
 */
enum { VIRTUAL = 1 };

#define TIMES(millis) ((struct timespec[]){{0, UTIME_OMIT}, {(millis) / 1000, (millis) % 1000 * 1000000 + VIRTUAL}})

static int64_t wallMillis(void) { return now + wallOffset < 0 ? 0 : (now + wallOffset) / 1000000; }

void markWritten(int fd) {
  if (isOwn()) hasChangedFiles = 1;
  futimens(fd, TIMES(wallMillis()));
}

static int isOnOwnDisk(const char *path) {
  if (isRedirected(path)) return 1;
  return !strstr(path, "..") && (path[0] != '/' || !strncmp(path, "/proc/self/cwd/", 15));
}

/* A file that was created or truncated, but not written since, gets the time of the first query. */
static jlong lastModified(JNIEnv *env, jobject this, jobject file) {
  char path[PATH_MAX];
  struct stat found;
  pathOf(env, file, path);
  if (stat(path, &found) != 0) return 0;
  if (found.st_mtim.tv_nsec % 1000000 == VIRTUAL || !isOnOwnDisk(path))
    return found.st_mtim.tv_sec * 1000LL + found.st_mtim.tv_nsec / 1000000;
  utimensat(AT_FDCWD, path, TIMES(wallMillis()), 0);
  return wallMillis();
}

static jboolean setLastModified(JNIEnv *env, jobject this, jobject file, jlong millis) {
  char path[PATH_MAX];
  pathOf(env, file, path);
  return utimensat(AT_FDCWD, path, TIMES(millis), 0) == 0;
}

/* Newer JDKs append a 0 to the native method's name. */
static void replaceEither(JNIEnv *env, const char *class, const char *name, const char *signature, void *function) {
  char newer[40];
  snprintf(newer, sizeof newer, "%s0", name);
  int isNewer = hasMethod(env, class, newer, signature, 0) || hasMethod(env, class, newer, signature, 1);
  replace(env, class, isNewer ? newer : name, signature, function);
}

void registerDirectories(JNIEnv *env) {
  const char *files = "java/io/UnixFileSystem", *streams = "sun/nio/fs/UnixNativeDispatcher";
  pathField = (*env)->GetFieldID(env, (*env)->FindClass(env, "java/io/File"), "path", "Ljava/lang/String;");
  replaceEither(env, files, "list", "(Ljava/io/File;)[Ljava/lang/String;", list);
  replaceEither(env, files, "getLastModifiedTime", "(Ljava/io/File;)J", lastModified);
  replaceEither(env, files, "setLastModifiedTime", "(Ljava/io/File;J)Z", setLastModified);
  replaceEither(env, streams, "readdir", "(J)[B", nextName);
  replaceEither(env, streams, "closedir", "(J)V", closeListing);
}
