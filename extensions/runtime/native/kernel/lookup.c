/*
 * Resolves paths, one name at a time. The host never follows a symbolic link for a program, so no link can
 * lead a write off the disk, or a read into the host's /proc.
 */
#include "paths.h"

enum { MAX_LINKS = 40, CACHED_FOLDERS = 4096 };

/* The layers of the folders that have been passed through, by the hash of their path. */
static struct {
  uint64_t hash, generation;
  int layers;
} folders[CACHED_FOLDERS];
static uint64_t generation = 1;

void forgetFolders(void) { generation++; }

/* The host's devices, sockets and FIFOs do not count. */
static int existsOnHost(const Place *place, struct stat *status) {
  if (!(place->parentLayers & HOST_LAYER) || isHiddenOnHost(place->path)) return 0;
  reportUse(place->path, EXAMINED);
  if (HOST(newfstatat, AT_FDCWD, realPathOf(place->path), status, AT_SYMLINK_NOFOLLOW) < 0) return 0;
  return S_ISREG(status->st_mode) || S_ISDIR(status->st_mode) || S_ISLNK(status->st_mode);
}

static int existsOnDisk(Place *place) {
  if (!(place->parentLayers & DISK_LAYER)) return 0;
  return HOST(newfstatat, AT_FDCWD, place->diskPath, &place->status, AT_SYMLINK_NOFOLLOW) == 0;
}

/* Fills in a place whose path and parent's layers are set. */
static void lookUp(Place *place) {
  struct stat below;
  place->origin = MISSING;
  place->layers = place->isRemoved = 0;
  if (lookUpInProc(place)) return;
  if (deviceAt(place->path)) {
    place->origin = VIRTUAL;
    place->status = (struct stat){.st_mode = S_IFCHR | 0666};
  } else if (existsOnDisk(place)) {
    /* A FIFO marks a file of the host as removed. */
    place->isRemoved = S_ISFIFO(place->status.st_mode);
    place->origin = place->isRemoved ? MISSING : ON_DISK;
    if (!S_ISDIR(place->status.st_mode)) return;
    place->layers = DISK_LAYER | (existsOnHost(place, &below) && S_ISDIR(below.st_mode) ? HOST_LAYER : 0);
  } else if (existsOnHost(place, &place->status)) {
    place->origin = ON_HOST;
    place->layers = S_ISDIR(place->status.st_mode) ? HOST_LAYER : 0;
    followHardLink(place);
  }
}

/* Like lookUp, for a name in the middle of a path. For a folder, only the layers and the type are set. */
static void passThrough(Place *place) {
  uint64_t hash = hashText(place->path);
  __typeof__(*folders) *cached = &folders[hash % CACHED_FOLDERS];
  if (cached->hash == hash && cached->generation == generation) {
    place->layers = cached->layers;
    place->origin = cached->layers & DISK_LAYER ? ON_DISK : ON_HOST;
    place->status.st_mode = S_IFDIR;
    return;
  }
  lookUp(place);
  if (place->layers) *cached = (__typeof__(*cached)){hash, generation, place->layers};
}

long readLink(const Place *place, char target[PATH_MAX]) {
  if (place->origin == VIRTUAL) return readProcLink(place->path, target);
  const char *path = place->origin == ON_DISK ? place->diskPath : realPathOf(place->path);
  long length = HOST(readlinkat, AT_FDCWD, path, target, PATH_MAX - 1);
  if (length >= 0) target[length] = 0;
  return length;
}

/* Replaces `path` with `start`, followed by `rest`, which may point into it. */
static long rewrite(char path[PATH_MAX], const char *start, const char *rest) {
  char joined[3 * PATH_MAX];
  if (format(joined, "%s%s", start, rest) >= PATH_MAX) return -ENAMETOOLONG;
  format(path, "%s", joined);
  return 0;
}

enum { ARRIVED, REWRITTEN, FOLLOWED_LINK };

/* Walks an absolute path from the root, until it ends or has been rewritten because of ".." or a link. */
static long walk(Place *place, char path[PATH_MAX], int followsLast) {
  char *top = place->path, target[PATH_MAX], start[2 * PATH_MAX + 1];
  *top = 0;
  place->layers = HOST_LAYER | DISK_LAYER;
  for (const char *name = path, *rest;; name = rest) {
    while (*name == '/') name++;
    for (rest = name; *rest && *rest != '/';) rest++;
    size_t length = rest - name;
    if (length > NAME_MAX) return -ENAMETOOLONG;
    if (length == 1 && *name == '.') continue;
    if (length == 0) {
      if (top == place->path) format(top, "/"), place->parentLayers = HOST_LAYER | DISK_LAYER;
      lookUp(place);
      return ARRIVED;
    }
    if (length == 2 && afterPrefix(name, "..")) {
      if (top > place->path) *strrchr(place->path, '/') = 0;
      return rewrite(path, place->path, rest) < 0 ? -ENAMETOOLONG : REWRITTEN;
    }
    char *parentsEnd = top;
    *top++ = '/';
    *(top = (char *)memcpy(top, name, length) + length) = 0;
    /* A write must be visible under both names. */
    const char *fixed = fixedNameOf(place->path);
    if (fixed) return rewrite(path, fixed, rest) < 0 ? -ENAMETOOLONG : FOLLOWED_LINK;
    place->parentLayers = place->layers;
    if (*rest) passThrough(place);
    else lookUp(place);
    if (place->origin != MISSING && S_ISLNK(place->status.st_mode) && (*rest || followsLast)) {
      TRY(readLink(place, target));
      /* A link in /proc to a pipe or socket leads to no path. */
      if (place->origin == VIRTUAL && *target != '/') return *rest ? -ENOTDIR : ARRIVED;
      *parentsEnd = 0;
      format(start, "%s/%s", *target == '/' ? "" : place->path, target);
      return rewrite(path, start, rest) < 0 ? -ENAMETOOLONG : FOLLOWED_LINK;
    }
    if (*rest == 0) return ARRIVED;
    if (place->origin == MISSING) {
      while (*rest == '/') rest++;
      return *rest ? -ENOENT : ARRIVED;
    }
    if (!S_ISDIR(place->status.st_mode)) return -ENOTDIR;
  }
}

long locate(Place *place, int folderFd, const char *relative, int flags) {
  char path[PATH_MAX], base[PATH_MAX + 1] = "";
  if (*relative == 0) return -ENOENT;
  if (strlen(relative) >= PATH_MAX) return -ENAMETOOLONG;
  if (*relative != '/' && folderFd != AT_FDCWD && storedFileOf(folderFd) == NULL)
    return fileOf(folderFd) ? -ENOTDIR : -EBADF;
  if (*relative != '/') format(base, "%s/", folderFd == AT_FDCWD ? self->own.folder : storedFileOf(folderFd)->path);
  TRY(rewrite(path, base, relative));
  place->dot = '.';
  for (int links = 0; links <= MAX_LINKS;) {
    long outcome = walk(place, path, !(flags & AT_SYMLINK_NOFOLLOW));
    if (outcome <= ARRIVED) return outcome;
    links += outcome == FOLLOWED_LINK;
  }
  return -ELOOP;
}

long locateExisting(Place *place, int folderFd, const char *path, int flags) {
  TRY(locate(place, folderFd, path, flags));
  return place->origin == MISSING ? -ENOENT : 0;
}
